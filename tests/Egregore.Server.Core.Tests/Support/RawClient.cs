using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Tests.Support;

/// <summary>A client that sends hand-made messages. Methods that receive advance the virtual time.</summary>
internal sealed class RawClient : IVirtualClient
{
    private const double TimeoutSeconds = 20;

    private readonly TestWorld _world;
    private readonly Queue<Received> _inbox = [];
    private readonly SnapshotReader _snapshots = new(lookBytes: 7);
    private readonly ReceivedDeltas _deltas = new();
    private uint _sequence;
    private uint _request;
    private bool _isClosed;

    /// <summary>Connects to the main world or to a room, and sends nothing yet.</summary>
    public RawClient(TestWorld world, EcdsaP256? key = null, string? room = null, string? address = null)
    {
        (_world, Key) = (world, key ?? world.Random.NextKey());
        Connection = new(
            world.World(room).Router,
            world.Server!.Port,
            this,
            address ?? world.NextAddress(),
            world.Clock,
            world.Random
        );
    }

    public EcdsaP256 Key { get; }

    public PeerId Id => Key.Peer;

    public VirtualConnection Connection { get; }

    public TestNetwork Network => _world.Options.Network;

    public Welcome Welcome { get; private set; } = new();

    /// <summary>Whether it answers the deltas that ask for it. Otherwise the server soon holds rows back.</summary>
    public bool Acknowledges { get; set; } = true;

    /// <summary>The rows of the table <c>marks</c> that have arrived, whether or not their deltas were read.</summary>
    public Mark[] Marks => _deltas.Marks;

    /// <summary>The newest tick of a <see cref="LineGame"/> that is due.</summary>
    public long Tick => LineGame.Clock.TickAt(_world.NowMs);

    /// <summary>The player's handle on the server.</summary>
    public ushort Handle => _world.Sessions().Find(Id)!.Seat.Handle;

    /// <summary>The player's position on the server.</summary>
    public Position Position => _world.World(null).Definition.Motion!.Position(State);

    /// <summary>The player's state on the server.</summary>
    public byte[] State => _world.Sessions().Find(Id)!.Seat.State;

    /// <summary>Connects, says hello and waits for the welcome.</summary>
    public static RawClient Join(
        TestWorld world,
        EcdsaP256? key = null,
        ulong session = 0,
        string name = "",
        string? address = null
    )
    {
        var client = new RawClient(world, key, address: address);
        client.Send(
            Kind.Hello,
            new Hello
            {
                Ticket = client.Ticket(),
                Protocol = ProtocolLimits.Version,
                Session = session,
                Name = name,
            }
        );
        client.Welcome = client.Receive(Kind.Welcome).As<Welcome>();
        return client;
    }

    /// <summary>Stops the server for three seconds, and resumes on a new connection. Ticks are then owed.</summary>
    public RawClient ResumeAfterOutage()
    {
        _world.StopServer();
        _world.Advance(seconds: 3);
        _world.StartServer();
        return Join(_world, Key, Welcome.Session);
    }

    public string Ticket() => _world.Server!.Services.Tickets.IssueFor(Id);

    public void Send<T>(Kind kind, T value, PeerId target = default, ulong time = 0)
        where T : class, IFlatTable<T> => Send(kind, value.ToArray(), target, time);

    public void Send(Kind kind, byte[] payload, PeerId target = default, ulong time = 0, uint sequence = 0)
    {
        var bytes = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        sequence = sequence == 0 ? ++_sequence : sequence;
        var length = EnvelopeCodec.Write(bytes, kind, sequence, payload, target: target, time: time);
        Connection.SendToServer(bytes[..length]);
    }

    /// <summary>Calls a reducer at a tick; by default at the next one.</summary>
    public void SendCall(uint request, string reducer, byte[] arguments, long? tick = null) =>
        Send(
            Kind.Call,
            new CallRequest
            {
                Request = _request = request,
                Reducer = reducer,
                Arguments = arguments,
                Tick = (uint)(tick ?? Tick + 1),
            }
        );

    /// <summary>Sends one input for the <paramref name="ticks"/> ticks that end with <paramref name="last"/>.</summary>
    public void SendInputs(long last, LineInput input, int ticks = 1, uint checksum = 0) =>
        Send(Kind.Inputs, LineGame.Inputs(input, ticks, checksum), sequence: (uint)last);

    /// <summary>Holds an input for some ticks, and releases it for one more. It sends each one on time.</summary>
    public void Walk(LineInput input, int ticks = 1)
    {
        for (var i = 0; i <= ticks; i++)
        {
            SendInputs(Tick + 1, i < ticks ? input : default);
            _world.NextTick();
        }
    }

    /// <summary>Has a reducer move the player, with the next request number, and waits for the answer.</summary>
    public void Teleport(int x, int z = 0)
    {
        SendCall(_request + 1, "teleport", new Teleport { X = x, Z = z }.ToArray());
        Assert.Equal(RefusalCode.None, Receive(Kind.CallResult).As<CallResult>().Code);
    }

    /// <summary>
    /// Reads all messages, and returns whether the newest snapshot of a player marks it as suspected.
    /// </summary>
    public bool WasWarnedOf(RawClient player)
    {
        var marks = AvatarMarks.None;
        _snapshots.Add(player.Handle);
        foreach (var snapshot in Drain().Where(message => message.Kind == Kind.Snapshot))
        {
            foreach (var body in snapshot.Records(_snapshots))
                marks = body.Handle == player.Handle ? (AvatarMarks)body.Look[^1] : marks;
        }

        return marks.HasFlag(AvatarMarks.Suspected);
    }

    /// <summary>The next message; null once the server has closed the connection.</summary>
    public Received? Receive()
    {
        _world.AdvanceUntil(() => _inbox.Count > 0 || _isClosed, TimeoutSeconds);
        return _inbox.TryDequeue(out var message) ? message : null;
    }

    /// <summary>The next message of a kind that meets a condition. Earlier messages are discarded.</summary>
    public Received Receive(Kind kind, Func<Received, bool>? that = null)
    {
        var untilMs = _world.NowMs + (TimeoutSeconds * 1_000);
        while (_world.NowMs < untilMs && Receive() is { } received)
        {
            if (received.Kind == kind && (that is null || that(received)))
                return received;
        }

        throw new InvalidOperationException($"No such {kind} has arrived. Close status: {Connection.Status}.");
    }

    /// <summary>The messages that have arrived and were not read yet. No time passes.</summary>
    public Received[] Drain()
    {
        var messages = _inbox.ToArray();
        _inbox.Clear();
        return messages;
    }

    /// <summary>Waits until the server closes the connection, and returns its last refusal.</summary>
    public Refusal ReceiveUntilClosed()
    {
        _world.AdvanceUntil(() => _isClosed, TimeoutSeconds);
        return Drain().LastOrDefault(message => message.Kind == Kind.Refusal)?.As<Refusal>() ?? new Refusal();
    }

    /// <summary>Waits for the answer to a ping. By then the server has read all earlier messages.</summary>
    /// <param name="id">Identifies the answer.</param>
    /// <param name="before">Gets the messages that arrive before it.</param>
    public void Ping(uint id, Action<Received>? before = null)
    {
        Send(Kind.Ping, new Ping { Id = id, Sent = 7 });
        while (Receive() is var received && (received?.Kind != Kind.Pong || received.As<Pong>().Id != id))
        {
            Assert.True(received is not null, "The server has closed the connection.");
            before?.Invoke(received);
        }
    }

    /// <summary>The connection is lost without a goodbye.</summary>
    public void Abort() => Connection.Break();

    void IVirtualClient.Received(VirtualConnection connection, byte[] message)
    {
        var received = Received.Of(message);
        _inbox.Enqueue(received);
        if (_deltas.Add(received) is > 0 and var number && Acknowledges)
            Send(Kind.DeltaAck, BitConverter.GetBytes(number));
    }

    void IVirtualClient.Closed(VirtualConnection connection) => _isClosed = true;
}
