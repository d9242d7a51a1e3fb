using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.Client.Core.Mesh;

/// <summary>A node's open links. It encodes and sends the node's envelopes.</summary>
internal sealed class LinkTable(IMeshPlatform platform, MeshStats stats)
{
    public const int EnvelopeBytesMax = 32 * 1024;

    /// <summary>Leaves room for an envelope with all its fields.</summary>
    public const int PayloadBytesMax = EnvelopeBytesMax - 256;

    /// <summary>Holds one outgoing envelope, until the next is encoded.</summary>
    public byte[] Buffer { get; } = new byte[EnvelopeCodec.SizeMax(EnvelopeBytesMax)];

    /// <summary>In the order in which they were opened.</summary>
    public List<PeerLink> All { get; } = [];

    public int Count => All.Count;

    public int DirectCount => CountOf(static link => link.IsDirect);

    public int LongCount => CountOf(static link => link.IsLong);

    public PeerLink? Find(PeerId peer)
    {
        foreach (var link in CollectionsMarshal.AsSpan(All))
        {
            if (link.Peer == peer)
                return link;
        }

        return null;
    }

    public void Send(
        PeerLink link,
        Kind kind,
        ReadOnlySpan<byte> payload,
        Reliability reliability,
        uint sequence = 0
    ) => Send(link, Buffer.AsSpan(0, EnvelopeCodec.Write(Buffer, kind, sequence, payload)), reliability);

    public void Send(PeerLink link, ReadOnlySpan<byte> envelope, Reliability reliability = Reliability.Reliable)
    {
        link.TrafficBytes += envelope.Length;
        stats.BytesOut += envelope.Length;
        platform.Send(link.Peer, envelope, reliability);
    }

    private int CountOf(Func<PeerLink, bool> isCounted)
    {
        var count = 0;
        foreach (var link in All)
            count += isCounted(link) ? 1 : 0;
        return count;
    }
}
