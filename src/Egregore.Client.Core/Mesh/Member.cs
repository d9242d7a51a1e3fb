namespace Egregore.Client.Core.Mesh;

internal enum DialState : byte
{
    None,

    /// <summary>This node wants a link, and waits for the peer, which has the lower id, to dial.</summary>
    Waiting,

    /// <summary>The platform dials.</summary>
    Dialing,
}

/// <summary>What a node knows of another peer, linked or not.</summary>
internal sealed class Member(PeerId id, string name)
{
    public PeerId Id { get; } = id;

    public string Name { get; set; } = name;

    public MeshPosition Position { get; private set; }

    public bool HasPosition { get; private set; }

    public long LastSeenMs { get; set; }

    /// <summary>The number of its direct links, from its last heartbeat.</summary>
    public int DirectLinks { get; set; }

    public PeerLink? Link { get; set; }

    public DialState Dial { get; set; }

    public bool IsDialledAsLong { get; set; }

    /// <summary>When the present <see cref="Dial"/> state times out.</summary>
    public long DialDueMs { get; set; }

    public int Failures { get; set; }

    /// <summary>It is not dialled before this time.</summary>
    public long RetryMs { get; set; }

    /// <summary>It is neither dialled nor accepted before this time.</summary>
    public long BannedUntilMs { get; set; }

    /// <summary>The last neighbour that has claimed a link to it: the first hop of a route.</summary>
    public PeerId IntroducedBy { get; set; }

    public void MoveTo(MeshPosition position) => (Position, HasPosition) = (position, true);

    /// <summary>The squared distance. A member without a position counts as far away.</summary>
    public long DistanceTo(MeshPosition position) =>
        HasPosition ? Position.DistanceSquared(position) : long.MaxValue >> 8;
}
