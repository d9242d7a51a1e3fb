using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Simulation;

/// <summary>
/// What a virtual peer does beside the mesh. A peer with one signs and verifies gossip, as real ones do.
/// </summary>
internal interface IPeerProgram
{
    /// <summary>How long a signature takes, and its verification. A tab needs about as long.</summary>
    const int SignatureUs = 500;

    VirtualKey Key { get; }

    GossipVerdict Judge(in GossipMessage message);

    void DeliverDirect(PeerId from, Kind kind, ReadOnlySpan<byte> payload);

    /// <summary>A message that others passed on, over so many links.</summary>
    void DeliverRouted(PeerId from, ReadOnlySpan<byte> payload, int hops);

    void StateChanged(string key);
}
