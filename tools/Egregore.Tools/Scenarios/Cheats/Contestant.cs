using System.Runtime.InteropServices;
using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// A player who follows its contest's strategy on the production client core. <see cref="Modify"/> makes it a cheater.
/// </summary>
internal sealed class Contestant
{
    // The frame interval of a browser.
    private const double FrameMs = 1_000.0 / 60;

    private readonly TestNetwork _network;
    private readonly byte[] _input;
    private Modification[] _modifications = [];
    private bool _isForging;

    public Contestant(TestWorld world, Contest contest, int seat, TestNetwork network)
    {
        (World, Contest, Seat, _network) = (world, contest, seat, network);
        // Simultaneous events keep their order, so this frame always runs just before the client's own.
        world.Clock.After(0, BeforeFrame);
        Test = Join(world.Random.NextKey());
        Rules = Core.Rules;
        Clock = new MotionClock(Rules.TickRateHz);
        FirstTick = Clock.TickAt(world.NowMs - (world.Clock.NowUs / 1_000));
        _input = new byte[Rules.InputSizeBytes];
        Sightings = new Sightings(this);
    }

    public TestWorld World { get; }

    public Contest Contest { get; }

    public int Seat { get; }

    public TestPlayer Test { get; private set; }

    public ClientCore Core => Test.ClientCore;

    public Database Rows => Core.Cache.Db;

    public IMotion Rules { get; }

    public MotionClock Clock { get; }

    /// <summary>The tick at which the world started.</summary>
    public long FirstTick { get; }

    /// <summary>The ids under which it has played.</summary>
    public HashSet<PeerId> Ids { get; } = [];

    /// <summary>The opponent; null for the bystander.</summary>
    public Contestant? Rival { get; set; }

    /// <summary>Whether the strategy makes its calls.</summary>
    public bool IsPlaying { get; set; }

    public int Calls { get; private set; }

    /// <summary>Calls that the server has accepted.</summary>
    public int Accepted { get; private set; }

    public long CalledMs { get; private set; }

    /// <summary>For each event that it reacted to, the time until the reaction took effect on the server.</summary>
    public List<double> ReactionsMs { get; } = [];

    public Sightings Sightings { get; }

    public void Modify(Modification[] modifications) => _modifications = modifications;

    /// <summary>Changes the held input now, as a key event between two frames does.</summary>
    public void Press<TInput>(Func<TInput, TInput> change)
        where TInput : unmanaged
    {
        MemoryMarshal.Write(_input, change(MemoryMarshal.Read<TInput>(_input)));
        Contest.Move(Test, _input);
    }

    /// <summary>Keeps later changes of input out of the newest tick.</summary>
    public void CloseTick() => Core.Player.TakeCallTick();

    public void Call(ReducerCall call)
    {
        (Calls, CalledMs) = (Calls + 1, World.NowMs);
        Core.Call(call, World.NowMs);
    }

    /// <summary>Disconnects, and immediately joins with a new client.</summary>
    /// <param name="key">The player's current key, or a new one.</param>
    /// <param name="keepsSeat">True to drop the connection, as a reloading page does; false to leave.</param>
    public void Rejoin(EcdsaP256 key, bool keepsSeat = false)
    {
        Core.Leave(World.NowMs, mayReturn: keepsSeat);
        Test.Client.End();
        Test = Join(key);
    }

    /// <summary>Sends a message that the modifications do not see, to a peer or else to the server.</summary>
    public void Send(PeerId to, Kind kind, long sequence, ReadOnlySpan<byte> payload)
    {
        var message = Envelopes.Write(kind, (uint)sequence, payload);
        _isForging = true;
        if (to.IsNone && !(kind == Kind.RollbackInputs && Core.Datagrams.IsOpen))
            Test.Client.SendServer(message);
        else
            Test.Client.SendLink(to, LinkChannel.Motion, message);
        _isForging = false;
    }

    /// <summary>Sends the inputs up to a tick, bypassing the modifications; see <see cref="InputRuns"/>.</summary>
    public void SendInputs(PeerId to, long lastTick, uint header, IEnumerable<byte[]> inputs)
    {
        var payload = new byte[InputRuns.SizeMax(Rules.InputSizeBytes)];
        var length = InputRuns.Begin(payload, header);
        foreach (var input in inputs)
            length = InputRuns.Append(payload, length, input);
        if (to.IsNone && Core.Rollback is { } rollback)
            Send(to, Kind.RollbackInputs, lastTick, rollback.WithDigest(payload.AsSpan(0, length)));
        else
            Send(to, Kind.Inputs, lastTick, payload.AsSpan(0, length));
    }

    /// <summary>Runs a frame between the regular ones. Its first calls are still in time for the next tick.</summary>
    public void RunExtraFrame(bool isShown)
    {
        if (isShown)
            Watch();
        Act();
        Steer();
        Test.RunFrame();
        AfterFrame(isShown);
    }

    /// <summary>Computes one tick in place.</summary>
    public void Step(Span<byte> state, ReadOnlySpan<byte> input, long tick)
    {
        Span<byte> next = stackalloc byte[state.Length];
        Rules.Step(state, input, new StepContext(Rows, Test.Id, Clock.TimeOf(tick)), next);
        next.CopyTo(state);
    }

    private TestPlayer Join(EcdsaP256 key)
    {
        var player = World.Add($"seat {Seat}", "", _network, key);
        player.FrameMs = FrameMs;
        player.Client.Filter = Filter;
        player.Client.Drops = IsDropped;
        player.ClientCore.Cache.Settled += result => Accepted += result.Code == RefusalCode.None ? 1 : 0;
        Ids.Add(player.Id);
        return player;
    }

    private void BeforeFrame()
    {
        World.Clock.After(FrameMs, BeforeFrame);
        foreach (var modification in _modifications)
            modification.BeforeFrame();
        if (!Core.Player.HasBegun)
            return;
        Steer();
        World.Clock.After(0, () => AfterFrame(isShown: true));
    }

    private void Steer()
    {
        CloseTick();
        Contest.Steer(this, Core.Player.Now, Core.Player.Tick + 1, _input);
        foreach (var modification in _modifications)
            modification.Steer(_input);
        Contest.Move(Test, _input);
    }

    private void AfterFrame(bool isShown)
    {
        foreach (var modification in _modifications)
            modification.AfterFrame();
        if (isShown)
            Watch();
        Act();
    }

    private void Watch()
    {
        if (!IsPlaying || !Test.IsConnected || Rival is null)
            return;
        Sightings.Watch();
        Contest.Watch(this);
    }

    private void Act()
    {
        if (IsPlaying && Test.IsConnected)
            Contest.Act(this);
        Test.Client.Flush();
    }

    private void Filter(PeerId to, byte[] message, Action<byte[]> send)
    {
        EnvelopeCodec.TryRead(message, out var envelope);
        foreach (var modification in _isForging ? [] : _modifications)
        {
            if (!modification.MaySend(envelope, to))
                return;
        }

        send(message);
    }

    private bool IsDropped(byte[] message) =>
        Array.Exists(_modifications, modification =>
            EnvelopeCodec.TryRead(message, out var envelope) == VerifyError.None && !modification.MayReceive(envelope)
        );
}

/// <summary>One change to a client. It knows only what that client receives.</summary>
internal abstract class Modification
{
    public virtual void BeforeFrame() { }

    /// <summary>Changes the input that the strategy has chosen.</summary>
    public virtual void Steer(Span<byte> input) { }

    /// <summary>The client has predicted the ticks that were due.</summary>
    public virtual void AfterFrame() { }

    /// <summary>Whether a message from the client core is sent.</summary>
    /// <param name="envelope">The message.</param>
    /// <param name="to">The other end of a direct link; none for the server.</param>
    public virtual bool MaySend(in EnvelopeView envelope, PeerId to) => true;

    /// <summary>Whether the client core receives a message from the server.</summary>
    public virtual bool MayReceive(in EnvelopeView envelope) => true;

    protected static bool HasInputs(in EnvelopeView envelope) =>
        envelope.Header.Kind is Kind.Inputs or Kind.RollbackInputs;
}
