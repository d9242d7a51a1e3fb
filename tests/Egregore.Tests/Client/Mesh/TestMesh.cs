using Egregore.Client.Core.Mesh;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Client.Core.Tests;

/// <summary>Nodes on links without delay or loss, which the test opens and cuts.</summary>
internal sealed class TestMesh
{
    private readonly SeededRandom _random = new(1);
    private readonly List<MeshPeer> _peers = [];
    private readonly HashSet<(PeerId, PeerId)> _links = [];

    public long NowMs { get; set; } = 1_700_000_000_000;

    /// <summary>Sees each delivered envelope, with its receiver.</summary>
    public Action<MeshPeer, byte[]>? Arriving { get; set; }

    public static byte[] Envelope(
        Kind kind,
        byte[] payload,
        byte ttl = 0,
        PeerId sender = default,
        PeerId target = default,
        ulong time = 0,
        byte[]? signature = null
    )
    {
        var buffer = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        return buffer[..EnvelopeCodec.Write(buffer, kind, 1, payload, ttl, sender, target, time, signature)];
    }

    public MeshPeer Add()
    {
        _peers.Add(new MeshPeer(this, _random.NextKey()));
        return _peers[^1];
    }

    /// <summary>Adds nodes, each of which is linked to the one before it.</summary>
    public MeshPeer[] Line(int count)
    {
        var line = Enumerable.Range(0, count).Select(_ => Add()).ToArray();
        for (var i = 1; i < count; i++)
            Link(line[i - 1], line[i]);
        Deliver();
        return line;
    }

    public void Link(MeshPeer a, MeshPeer b, LinkKind kind = LinkKind.Direct)
    {
        _links.UnionWith([(a.Id, b.Id), (b.Id, a.Id)]);
        Assert.True(a.Node.LinkOpened(b.Id, kind) && b.Node.LinkOpened(a.Id, kind));
    }

    /// <summary>The link loses all messages, and neither end is told.</summary>
    public void Cut(MeshPeer a, MeshPeer b) => _links.ExceptWith([(a.Id, b.Id), (b.Id, a.Id)]);

    /// <summary>Delivers all pending messages, and any messages that they cause.</summary>
    public void Deliver()
    {
        while (_peers.Find(peer => peer.Sent.Count + peer.Crypto.Count > 0) is { } from)
        {
            from.AnswerCrypto();
            var sent = from.Sent.FindAll(one => _links.Contains((from.Id, one.To)));
            from.Sent.Clear();
            foreach (var (to, envelope) in sent)
            {
                var receiver = _peers.Find(peer => peer.Id == to)!;
                Arriving?.Invoke(receiver, envelope);
                receiver.Node.Receive(from.Id, envelope);
            }
        }
    }

    public void Run(long ms, int stepMs = 20)
    {
        for (var endMs = NowMs + ms; NowMs < endMs; )
        {
            NowMs += stepMs;
            _peers.ForEach(peer => peer.Node.Tick());
            Deliver();
        }
    }
}
