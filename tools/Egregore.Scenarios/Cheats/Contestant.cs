using Egregore.Peer;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Scenarios.Cheats;

/// <summary>
/// A player who follows its contest's strategy on the production client core. <see cref="Modify"/> makes it a cheater.
/// </summary>
internal sealed class Contestant
{
    // As in a browser.
    private const double FrameMs = 1_000.0 / 60;

    private readonly byte[] _input;
    private Modification[] _modifications = [];
    private bool _isForging;

    public Contestant(TestWorld world, Contest contest, int seat, EcdsaP256 key)
    {
        (World, Contest, Seat) = (world, contest, seat);
        // Events of one time keep their order, so this frame always runs just before the client's own.
        world.Clock.After(0, BeforeFrame);
        Test = Join(key);
        Rules = Core.Rules;
        Clock = new MotionClock(Rules.TickRateHz);
        FirstTick = Clock.TickAt(world.NowMs - (world.Clock.NowUs / 1_000));
        Path = new ServerPath(world, Rules);
        _input = new byte[Rules.InputSizeBytes];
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

    public ServerPath Path { get; }

    /// <summary>The ids under which it has played.</summary>
    public HashSet<PeerId> Ids { get; } = [];

    /// <summary>Null for the bystander.</summary>
    public Contestant? Rival { get; set; }

    /// <summary>Whether the strategy makes its calls.</summary>
    public bool IsPlaying { get; set; }

    /// <summary>Whether the server allows it to batch its inputs.</summary>
    public InputMode Mode { get; private set; } = new();

    public int Calls { get; private set; }

    /// <summary>Calls that the server has accepted.</summary>
    public int Accepted { get; private set; }

    public long CalledMs { get; private set; }

    public void Modify(Modification[] modifications) => _modifications = modifications;

    public void Call(ReducerCall call)
    {
        (Calls, CalledMs) = (Calls + 1, World.NowMs);
        Core.Act(call, World.NowMs);
    }

    /// <summary>Says goodbye, and joins at once with a new client.</summary>
    /// <param name="key">Its own, or a new one.</param>
    /// <param name="keepsSeat">True: it only drops, as a reloading page does. False: it leaves.</param>
    public void Rejoin(EcdsaP256 key, bool keepsSeat = false)
    {
        Core.Leave(World.NowMs, mayReturn: keepsSeat);
        Test.Client.End();
        Test = Join(key);
    }

    /// <summary>Sends a message that the modifications do not see.</summary>
    public void SendToServer(Kind kind, long sequence, ReadOnlySpan<byte> payload) =>
        Test.Client.Batch(Envelopes.Write(kind, (uint)sequence, payload));

    /// <inheritdoc cref="SendToServer"/>
    public void SendToPeer(PeerId peer, Kind kind, long sequence, ReadOnlySpan<byte> payload)
    {
        _isForging = true;
        var channel = kind == Kind.Motion ? LinkChannel.Motion : LinkChannel.Reliable;
        Test.Client.SendLink(peer, channel, Envelopes.Write(kind, (uint)sequence, payload));
        _isForging = false;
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
        var player = World.Add($"seat {Seat}", "", null, key);
        player.FrameMs = FrameMs;
        player.Client.Filter = Send;
        player.Client.Drops = message => !MayReceive(default, message);
        player.Client.Arriving = (from, message) => _ = from.IsNone || MayReceive(from, message);
        player.ClientCore.Cache.Settled += result => Accepted += result.Code == RefusalCode.None ? 1 : 0;
        Ids.Add(player.Id);
        Mode = new InputMode();
        return player;
    }

    private void BeforeFrame()
    {
        World.Clock.After(FrameMs, BeforeFrame);
        foreach (var modification in _modifications)
            modification.BeforeFrame();
        if (!Core.Player.HasBegun)
            return;
        Contest.Steer(this, Core.Player.Now, Core.Player.Tick + 1, _input);
        Contest.Move(Test, _input);
        World.Clock.After(0, AfterFrame);
    }

    private void AfterFrame()
    {
        foreach (var modification in _modifications)
            modification.AfterFrame();
        if (IsPlaying && Test.IsConnected && Array.TrueForAll(_modifications, one => one.MayCall))
            Contest.Act(this);
        Test.Client.Flush();
    }

    private void Send(PeerId to, byte[] message, Action<byte[]> send)
    {
        EnvelopeCodec.TryRead(message, out var envelope);
        var isForPeer = !to.IsNone || envelope.HasTarget;
        foreach (var modification in _isForging ? [] : _modifications)
        {
            if (!modification.MaySend(envelope, isForPeer))
                return;
        }

        send(message);
    }

    private bool MayReceive(PeerId from, byte[] message)
    {
        EnvelopeCodec.TryRead(message, out var envelope);
        if (
            envelope.Header.Kind == Kind.InputMode
            && InputMode.TryRead(envelope.Payload, out var mode) == VerifyError.None
        )
        {
            Mode = mode!;
        }
        var mayReceive = true;
        foreach (var modification in _modifications)
            mayReceive &= modification.MayReceive(from.IsNone && envelope.HasSender ? envelope.Sender : from, envelope);
        return mayReceive;
    }
}

/// <summary>One change to a client. It knows only what that client and its accomplices receive.</summary>
internal abstract class Modification
{
    /// <summary>Whether the strategy may call reducers in this frame.</summary>
    public virtual bool MayCall => true;

    public virtual void BeforeFrame() { }

    /// <summary>The client has predicted the ticks that were due.</summary>
    public virtual void AfterFrame() { }

    /// <summary>Whether a message of the client core leaves.</summary>
    public virtual bool MaySend(in EnvelopeView envelope, bool isForPeer) => true;

    /// <summary>Whether the client core gets a message. Those of direct links cannot be dropped.</summary>
    /// <param name="from">None for the server.</param>
    /// <param name="envelope">The message.</param>
    public virtual bool MayReceive(PeerId from, in EnvelopeView envelope) => true;
}
