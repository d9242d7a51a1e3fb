using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Authority.Tests.Support;

/// <summary>A client that sends hand-made messages. Methods that receive advance the virtual time.</summary>
internal sealed class RawClient : IVirtualClient
{
    private const double PatienceSeconds = 20;

    private readonly TestWorld _world;
    private readonly Queue<Received> _inbox = [];
    private uint _sequence;
    private bool _isClosed;

    /// <summary>Connects to the main world, and sends nothing yet.</summary>
    public RawClient(TestWorld world, EcdsaP256? key = null)
    {
        (_world, Key) = (world, key ?? world.Random.NextKey());
        Connection = new(world.World(null).Router, this, world.NextAddress(), world.Clock, world.Random);
    }

    public EcdsaP256 Key { get; }

    public PeerId Id => Key.Peer;

    public VirtualConnection Connection { get; }

    public TestNetwork Network => _world.Options.Network;

    public Welcome Welcome { get; private set; } = new();

    /// <summary>Connects, says hello and waits for the welcome.</summary>
    public static RawClient Join(
        TestWorld world,
        EcdsaP256? key = null,
        ulong session = 0,
        string name = "",
        ulong lastTransaction = 0
    )
    {
        var client = new RawClient(world, key);
        client.Send(
            Kind.Hello,
            new Hello
            {
                Ticket = client.Ticket(),
                Protocol = 1,
                Session = session,
                Name = name,
                LastTransaction = lastTransaction,
            }
        );
        client.Welcome = client.Receive(Kind.Welcome).As<Welcome>();
        return client;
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

    public void Act(uint request, string reducer, byte[] arguments, byte[]? state = null, uint tick = 0) =>
        Send(
            Kind.Action,
            new ActionRequest
            {
                Request = request,
                Reducer = reducer,
                Arguments = arguments,
                State = state,
                Tick = tick,
            }
        );

    /// <summary>The next message; null once the server has closed the connection.</summary>
    public Received? Receive()
    {
        _world.AdvanceUntil(() => _inbox.Count > 0 || _isClosed, PatienceSeconds);
        return _inbox.TryDequeue(out var message) ? message : null;
    }

    /// <summary>The next message of a kind that meets a condition. Earlier messages are discarded.</summary>
    public Received Receive(Kind kind, Func<Received, bool>? that = null)
    {
        var untilMs = _world.NowMs + (PatienceSeconds * 1_000);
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
        _world.AdvanceUntil(() => _isClosed, PatienceSeconds);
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

    void IVirtualClient.Received(VirtualConnection connection, byte[] message) => _inbox.Enqueue(Received.Of(message));

    void IVirtualClient.Closed(VirtualConnection connection) => _isClosed = true;
}
