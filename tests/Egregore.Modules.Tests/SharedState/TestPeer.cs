using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.SharedState.Tests;

/// <summary>Peers on links without delay or loss, which the test opens and cuts.</summary>
internal sealed class TestPeers
{
    private readonly List<TestPeer> _all = [];

    public long NowMs { get; private set; } = 1_700_000_000_000;

    public Queue<Action> InFlight { get; } = new();

    public Random Random { get; } = new(1);

    public TestPeer Add()
    {
        _all.Add(new TestPeer(this, new PeerId(1, (ulong)_all.Count)));
        return _all[^1];
    }

    /// <summary>Adds peers, each of which is linked to the one before it.</summary>
    public TestPeer[] Line(int count)
    {
        var line = Enumerable.Range(0, count).Select(_ => Add()).ToArray();
        for (var i = 1; i < count; i++)
            line[i].Link(line[i - 1]);
        return line;
    }

    /// <summary>Delivers all that was sent, and all that this causes.</summary>
    public void Deliver()
    {
        while (InFlight.TryDequeue(out var deliver))
            deliver();
    }

    public void Run(long ms)
    {
        for (var endMs = NowMs + ms; NowMs < endMs; Deliver())
        {
            NowMs += 20;
            _all.ForEach(peer => peer.Client.Tick());
        }
    }
}

/// <summary>Hosts one client part. Its gossip has no cache of ids, so the links must not form a loop.</summary>
internal sealed class TestPeer : IClientModuleContext
{
    private readonly TestPeers _peers;
    private readonly List<TestPeer> _links = [];

    public TestPeer(TestPeers peers, PeerId self)
    {
        (_peers, Self) = (peers, self);
        Client.Start(this);
        Client.Changed += Changed.Add;
    }

    public SharedStateClient Client { get; } = new();

    public List<string> Changed { get; } = [];

    public long ClockAheadMs { get; set; }

    /// <summary>The bytes of direct messages, which anti-entropy alone sends.</summary>
    public int SentBytes { get; set; }

    public PeerId Self { get; }

    public ReadOnlyMemory<byte> PublicKey => default;

    public long NowMs => _peers.NowMs + ClockAheadMs;

    public IReadOnlyList<PeerId> Players => Linked;

    public IReadOnlyList<PeerId> Linked => _links.ConvertAll(peer => peer.Self);

    public void Link(TestPeer other)
    {
        _links.Add(other);
        other._links.Add(this);
    }

    public void Cut(TestPeer other) => Assert.True(_links.Remove(other) && other._links.Remove(this));

    /// <summary>Writes without the rate limit, and without gossip.</summary>
    public void Fill(string key, string value) =>
        Assert.True(Client.Map.Store(Client.Map.NextWrite(key, value, NowMs)!));

    public bool Publish(ReadOnlySpan<byte> message)
    {
        Forward(Self, message.ToArray(), this);
        return true;
    }

    public bool Send(PeerId player, ReadOnlySpan<byte> message)
    {
        var (bytes, to) = (message.ToArray(), _links.Find(peer => peer.Self == player));
        SentBytes += bytes.Length;
        _peers.InFlight.Enqueue(() => to?.Client.Receive(Self, bytes, isDirect: true));
        return true;
    }

    public int Random(int exclusiveMax) => _peers.Random.Next(exclusiveMax);

    public void Emit(ReadOnlySpan<byte> data) { }

    public int WeightOf(PeerId player) => throw new NotSupportedException();

    public bool Route(PeerId player, ReadOnlySpan<byte> message) => throw new NotSupportedException();

    public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then) => throw new NotSupportedException();

    public void Verify(
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    ) => throw new NotSupportedException();

    public void Save(ReadOnlySpan<byte> state) => throw new NotSupportedException();

    private void Forward(PeerId origin, byte[] message, TestPeer from)
    {
        foreach (var next in _links.Where(peer => peer != from))
        {
            _peers.InFlight.Enqueue(() =>
            {
                if (next.Client.Receive(origin, message, isDirect: false))
                    next.Forward(origin, message, this);
            });
        }
    }
}
