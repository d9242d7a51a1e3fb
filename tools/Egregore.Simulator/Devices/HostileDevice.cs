using Egregore.Protocol;
using Egregore.Simulator.Checkers;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Immunity;
using Egregore.World.Replication;

namespace Egregore.Simulator.Devices;

/// <summary>
/// An attacker without a client core. It sends valid messages in any order, claims what it likes in its hello, and
/// does only as much as keeps it connected.
/// </summary>
internal sealed class HostileDevice(string name, EcdsaP256 key, string address, DeviceContext context)
    : Device(name, key, context),
        IVirtualClient
{
    private const int FloodMessages = 400;
    private const int FloodEveryMs = 6;
    private const int RejoinEveryMs = 400;
    private const int PingEveryMs = 2_000;

    // Calls of this session: a request number that is sent again must not run again.
    private readonly Dictionary<uint, (CallRequest Request, Ledger.Entry? Entry)> _calls = [];
    private readonly HashSet<uint> _answered = [];
    private readonly Dictionary<uint, long> _calledMs = [];
    private readonly Queue<byte[]> _unsent = [];
    private readonly DeterministicRandom _random = new(key.Peer.Low);
    private VirtualConnection? _connection;
    private string _world = "";
    private Hello _hello = new() { Ticket = "" };
    private bool _isWelcome;
    private Welcome _welcome = new();
    private long _welcomedMs;
    private uint _sequence;

    public override bool IsIn => _connection is { IsClosing: false };

    public override bool IsSpectator => _hello.IsSpectator;

    public override string WorldName => _world;

    public string Address => address;

    /// <summary>The number of its newest call.</summary>
    public uint Request { get; private set; }

    /// <summary>A tick near the present one.</summary>
    public uint Tick => (uint)((World.NowMs * MatrixGame.TickRateHz / 1_000) + _random.Next(-3, 8));

    public override void Leave(bool mayReturn) =>
        Send(HostileMessage.Of(Kind.PeerLeave, new PeerLeave { Peer = Id, Reason = mayReturn ? "reload" : "" }));

    public override void Cut(DeterministicRandom random)
    {
        var stalls = random.Chance(1, 3);
        Tell(stalls ? "stop reading" : "break the connection");
        if (stalls)
            _connection!.IsStalled = true;
        else
            _connection!.Break();
    }

    public override void Move(DeterministicRandom random) => Send(HostileMessages.Inputs(Motion, random));

    public override void AddSeat(int number) => SendForSeat(number, Kind.Hello, new Hello { Ticket = "" }.ToArray());

    public override void RemoveSeat(int number) => SendForSeat(number, Kind.PeerLeave, []);

    public override void Predict(PredictionLevel level) => Send(HostileMessage.Of(Kind.Prediction, [(byte)level]));

    public override void RequestReplay(uint seconds) =>
        Send(HostileMessage.Of(Kind.Replay, BitConverter.GetBytes(seconds)));

    public override void LookAt(Position place) =>
        Send(HostileMessage.Of(Kind.Camera, new Camera { X = place.RawX, Y = place.RawY }));

    public override void Consent(bool linksWithStrangers) =>
        Send(HostileMessage.Of(Kind.Strangers, [linksWithStrangers ? (byte)1 : (byte)0]));

    public override void Say() => Send(HostileMessage.Of(Kind.Chat, [.. "hello"u8]));

    public override void SendToRadio() =>
        Send(HostileMessage.Of(Kind.Module, new ModuleMessage { Name = Radio.ModuleName, Body = Radio.Jam }));

    /// <summary>Sends inputs, and then others for the same ticks as signed evidence against a device.</summary>
    /// <param name="accused">Itself, or a device whose signature it cannot make.</param>
    /// <param name="inputBytes">The size of one input.</param>
    public void Equivocate(Device accused, int inputBytes)
    {
        var tick = World.NowMs * MatrixGame.TickRateHz / 1_000;
        var signed = new SignedInputs
        {
            ConnectionId = _welcome.ConnectionId,
            LastTick = tick + 4,
            Inputs = Runs(1),
            PublicKey = World.PlayerKeyOf(accused.Key),
        };
        Send(Kind.Inputs, Runs(0), sequence: (uint)signed.LastTick);
        Send(Kind.SignedInputs, (signed with { Signature = Key.Sign(InputProof.SigningBytes(signed)) }).ToArray());

        byte[] Runs(byte value) => [0, 0, 0, 0, 4, .. Enumerable.Repeat(value, inputBytes)];
    }

    public void Disconnect()
    {
        HasSettled = true;
        Break();
    }

    public void Break() => _connection?.Break();

    public void Send(HostileMessage message)
    {
        Tell(message.Text);
        message.Send(this);
    }

    /// <summary>Repeats a message for some seconds, while the script goes on.</summary>
    /// <param name="message">The message.</param>
    /// <param name="rejoins">Whether it leaves and joins again all the while, in the hope of fresh limits.</param>
    public void Flood(HostileMessage message, bool rejoins)
    {
        Tell($"flood with {message.Text}{(rejoins ? ", and rejoin" : "")}");
        Context.Log.Count("floods");
        for (var i = 0; i < FloodMessages; i++)
            World.Clock.After(i * FloodEveryMs, () => message.Send(this));
        for (var ms = RejoinEveryMs; rejoins && ms < FloodMessages * FloodEveryMs; ms += RejoinEveryMs)
            World.Clock.After(ms, Rejoin);
    }

    /// <summary>Sends a message, or holds it until the welcome. Anything earlier would end the connection.</summary>
    public void Send(Kind kind, byte[] payload, PeerId target = default, uint? sequence = null)
    {
        var bytes = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        var length = EnvelopeCodec.Write(bytes, kind, sequence ?? ++_sequence, payload, target: target);
        if (_isWelcome || kind == Kind.Hello)
            _connection!.SendToServer(bytes[..length]);
        else if (IsIn)
            _unsent.Enqueue(bytes[..length]);
    }

    public void SendCall(CallRequest request, Ledger.Entry? entry = null)
    {
        request = request with { Request = ++Request, Tick = request.Tick == 0 ? Tick : request.Tick };
        _calledMs[Request] = World.NowMs;
        if (_isWelcome)
            _calls[Request] = (request, entry);
        Send(Kind.Call, request.ToArray());
    }

    /// <summary>Sends some of this session's calls again.</summary>
    public void RepeatCalls()
    {
        foreach (var (request, _) in _calls.Values.TakeLast(3).Where(_ => _isWelcome))
            Send(Kind.Call, request.ToArray());
    }

    void IVirtualClient.Received(VirtualConnection connection, byte[] message)
    {
        // An earlier connection may be to another room, which has limits of its own.
        if (connection != _connection || EnvelopeCodec.TryRead(message, out var view) != VerifyError.None)
        {
            Context.Wiretap.Secrets.Search(this, message);
            return;
        }

        Context.Wiretap.Hear(this, from: default, message);
        switch (view.HasSender ? Kind.None : view.Header.Kind)
        {
            case Kind.Welcome:
                OnWelcome(Read<Welcome>(view.Payload));
                break;
            case Kind.CallResult:
                OnResult(Read<CallResult>(view.Payload));
                break;
            case Kind.Delta:
                Acknowledge(view.Payload);
                break;
            case Kind.Handoff when Read<Handoff>(view.Payload) is { IsAhead: false } next && _random.Chance(9, 10):
                Context.Log.Count("hostile handoffs");
                Open(next.Path["/ws".Length..].TrimStart('/'), _hello with { Session = _welcome.Session });
                break;
        }
    }

    void IVirtualClient.Closed(VirtualConnection connection) { }

    protected override void Connect(bool isSpectator, DeterministicRandom random)
    {
        var hello = new Hello
        {
            Ticket = "",
            Protocol = ProtocolLimits.Version,
            Session = random.Chance(1, 2) ? _welcome.Session : 0,
            Name = Names.Draw(random),
            IsSpectator = isSpectator,
            IsThin = random.Chance(1, 3),
            LinksWithStrangers = random.Chance(1, 2),
            Prediction = random.Pick(Enum.GetValues<PredictionLevel>()),
        };
        Tell($"  resumes {hello.Session != 0}, thin {hello.IsThin}, predicts {hello.Prediction}");
        _unsent.Clear();
        // Its earlier connection stays open.
        Open(Room, hello);
    }

    protected override void Send(ReducerCall call, Ledger.Entry entry, DeterministicRandom random)
    {
        var seat = random.Chance(1, 6) ? random.Next(MatrixGame.SeatsMax) : 0;
        var request = new CallRequest
        {
            Reducer = call.Reducer,
            Arguments = call.Arguments,
            Seat = (byte)seat,
        };
        SendCall(request, entry);
    }

    private IMotion Motion => (IMotion)World.Server!.Definition.Motion!;

    private static T Read<T>(ReadOnlySpan<byte> payload)
        where T : class, IFlatTable<T> =>
        T.TryRead(payload, out var value) == VerifyError.None
            ? value!
            : throw new InvalidDataException($"The server has sent an invalid {typeof(T).Name}.");

    private void Open(string world, Hello hello)
    {
        _world = world;
        _hello = hello;
        _isWelcome = false;
        _connection = null;
        if (HasSettled || World.Server?.TryOpen(world) is not { } authority)
            return;
        var connection = _connection = new(
            authority.Router,
            World.Server!.Port,
            this,
            address,
            World.Clock,
            World.Random
        );
        Send(Kind.Hello, (hello with { Ticket = World.Server.Services.Tickets.IssueFor(Id) }).ToArray());
        KeepAlive(connection);
    }

    private void Rejoin()
    {
        Send(Kind.PeerLeave, new PeerLeave { Peer = Id }.ToArray());
        _unsent.Clear();
        Open(_world, _hello with { Session = 0 });
    }

    private void KeepAlive(VirtualConnection connection) => World.Clock.After(PingEveryMs, () =>
        {
            if (connection != _connection || connection.IsClosing)
                return;
            Send(Kind.Ping, new Ping { Id = 1 }.ToArray());
            KeepAlive(connection);
        });

    private void OnWelcome(Welcome welcome)
    {
        if (welcome.Session != _welcome.Session)
        {
            _calls.Clear();
            _answered.Clear();
        }

        _welcome = welcome;
        _welcomedMs = World.NowMs;
        _isWelcome = true;
        RepeatCalls();
        while (_unsent.TryDequeue(out var message))
            _connection!.SendToServer(message);
    }

    private void OnResult(CallResult result)
    {
        // A call from before the welcome is sent after it.
        var sentMs = Math.Max(_welcomedMs, _calledMs.GetValueOrDefault(result.Request, World.NowMs));
        if (result.Code is RefusalCode.None or RefusalCode.Internal && _answered.Add(result.Request))
            Context.Wiretap.Limits.OnCallRun(this, result, sentMs);
        // It repeats refused calls too, which may then run.
        if (result.Code == RefusalCode.None && _calls.GetValueOrDefault(result.Request).Entry is { } entry)
            Context.Ledger.Settle(entry, result.Code, result.Text);
    }

    private void Acknowledge(ReadOnlySpan<byte> delta)
    {
        var reader = new PartReader(delta);
        if (DeltaHeader.Read(ref reader).Ack is > 0 and var number)
            Send(Kind.DeltaAck, BitConverter.GetBytes(number));
    }

    private void SendForSeat(int number, Kind kind, byte[] payload) =>
        Send(HostileMessage.Of(Kind.Seat, [(byte)number, (byte)_random.Next(2), (byte)kind, .. payload]));
}
