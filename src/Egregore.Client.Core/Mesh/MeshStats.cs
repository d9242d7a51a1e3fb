namespace Egregore.Client.Core.Mesh;

/// <summary>A node's counters since its creation.</summary>
public sealed class MeshStats
{
    private readonly long[] _received = new long[(int)ReceiveResult.BadTime + 1];

    /// <summary>The bytes sent over all links.</summary>
    public long BytesOut { get; internal set; }

    /// <summary>The gossip messages that the platform has accepted, other than joins.</summary>
    public long GossipDelivered { get; internal set; }

    /// <summary>The number of envelopes that were received with a result.</summary>
    public long Received(ReceiveResult result) => _received[(int)result];

    internal void Count(ReceiveResult result) => _received[(int)result]++;
}
