using Egregore.Hosts;
using Egregore.Protocol;
using Egregore.Server.Core.Routing;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>A device's server and its disk. The players of a <see cref="TestWorld"/> connect to it.</summary>
internal sealed class TestDevice
{
    public const string Room = "friends";

    private readonly List<VirtualConnection> _connections = [];
    private readonly Queue<Commit> _unstored = [];
    private readonly ITimer _timer;
    private long? _pausedAtMs;

    public TestDevice(Func<Game> newGame)
    {
        World = new TestWorld(newGame) { Endpoint = client => new Bridge(this, client) };
        _timer = World.Clock.CreateTimer(_ => Run(), null, Timeout.InfiniteTimeSpan, default);
        var key = World.Random.NextKey();
        Start(key.Peer);
        Assert.Null(Failure);
        Owner = World.Add("Ada", Room, null, key).WaitUntilJoined();
    }

    public TestWorld World { get; }

    public TestPlayer Owner { get; }

    public DeviceServer Server { get; private set; } = null!;

    public Dictionary<string, byte[]> Files { get; set; } = [];

    /// <summary>The stored commits of the current run.</summary>
    public List<Commit> Commits { get; } = [];

    public Exception? Failure { get; private set; }

    /// <summary>Whether commits wait, as while there is no successor.</summary>
    public bool IsStalled { get; set; }

    public IReadOnlyList<TRow> Rows<TRow>()
        where TRow : class, IFlatTable<TRow> => Server.World!.Transactor.Db.Rows<TRow>();

    /// <summary>Kills the server, and starts another one from the stored commits.</summary>
    public void Start(PeerId owner, Func<DeviceSetup, DeviceSetup>? change = null)
    {
        Server?.Stop();
        _connections.ForEach(connection => connection.Break());
        _unstored.Clear();
        Commits.Clear();
        (Failure, IsStalled, _pausedAtMs) = (null, false, null);
        var setup = new DeviceSetup(
            World.NewGame,
            Room,
            owner,
            Files,
            World.NowMs,
            World.Random.NextBytes(32),
            EcdsaP256.FromScalar,
            _unstored.Enqueue,
            failure => Failure = failure
        )
        {
            Log = World.Logger,
        };
        Server = new DeviceServer(change?.Invoke(setup) ?? setup);
        Run();
    }

    public void Pause() => _pausedAtMs = World.NowMs;

    private void Run()
    {
        Wake(Server.Run(_pausedAtMs ?? World.NowMs, _pausedAtMs is not null));
        while (!IsStalled && _unstored.TryDequeue(out var commit))
        {
            foreach (var (key, bytes) in commit.Writes)
            {
                if (bytes is null)
                    Files.Remove(key);
                else
                    Files[key] = bytes;
            }

            Commits.Add(commit);
            Server.Stored(commit.Number);
            Wake(1);
        }
    }

    private void Wake(int afterMs) => _timer.Change(TimeSpan.FromMilliseconds(afterMs), default);

    private sealed class Bridge(TestDevice device, VirtualClient client) : IConnectionTransport, IPipeListener
    {
        private VirtualConnection _connection = null!;
        private DevicePipe _pipe = null!;

        public AuthorityOptions Limits { get; } = new();

        public long NowMs => device.World.NowMs;

        public AddressSlots Slots => throw new NotSupportedException();

        public AddressRate Messages => throw new NotSupportedException();

        public bool NeedsImmediateReads => false;

        public void OnOpened(Connection connection)
        {
            device._connections.Add(_connection = (VirtualConnection)connection);
            _pipe = device.Server.Connect(client.Key.Peer, this);
            // The connection passes all datagrams on, and says nothing itself.
            _connection.IsStalled = true;
            _connection.Datagrams!.OnSignal(new Signal { Type = SignalType.Offer });
        }

        public void Receive(Connection connection, ReadOnlySpan<byte> message, int frameBytes)
        {
            _pipe.Send(message.ToArray(), connection.IsInDatagram);
            device.Wake(0);
        }

        public void OnReadCompleted(Connection connection) { }

        public void OnClosed(Connection connection) => _pipe.Close();

        public void Message(ReadOnlySpan<byte> bytes, bool isDatagram)
        {
            var copy = bytes.ToArray();
            Action<VirtualConnection, byte[]> receive = isDatagram ? client.ReceivedDatagram : client.Received;
            device.World.Clock.After(client.Network.LatencyMs, () => receive(_connection, copy));
        }

        public void Closed() => _connection.Break();
    }
}
