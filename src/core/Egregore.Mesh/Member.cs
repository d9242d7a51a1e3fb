using Egregore.Wire;

namespace Egregore.Mesh;

internal enum DialState : byte
{
    None,

    /// <summary>We want a link, and wait for the peer with the lower id to dial.</summary>
    Grace,

    /// <summary>The host dials.</summary>
    Dialing,
}

/// <summary>What a node knows of another peer.</summary>
internal sealed class Member(PeerId id, string name)
{
    public PeerId Id { get; } = id;

    public string Name { get; set; } = name;

    public MeshPosition Position { get; set; }

    public bool HasPosition { get; set; }

    public long HeardMs { get; set; }

    /// <summary>Direct links of its own, as it said last.</summary>
    public int DirectLinks { get; set; }

    public Link? Link { get; set; }

    /// <summary>Until this time, the peer may not have noticed that its last link has closed.</summary>
    public long HalfOpenUntilMs { get; set; }

    /// <summary>How long answers took on the last link to it, milliseconds; -1: there was none.</summary>
    public int AnswerMs { get; set; } = -1;

    public DialState Dial { get; set; }

    /// <summary>Dialled as a long link.</summary>
    public bool DialLong { get; set; }

    /// <summary>Grace: when we dial ourselves. Dialing: when it has failed.</summary>
    public long DialDueMs { get; set; }

    public int Failures { get; set; }

    /// <summary>Not dialled before.</summary>
    public long RetryMs { get; set; }

    /// <summary>Neither dialled nor accepted before.</summary>
    public long BannedUntilMs { get; set; }

    /// <summary>Who said last that it is linked to this peer: the first hop of a route.</summary>
    public PeerId IntroducedBy { get; set; }

    /// <summary>Squared blocks; far away when nobody said where.</summary>
    public long DistanceTo(MeshPosition position) =>
        HasPosition ? Position.DistanceSquared(position) : long.MaxValue >> 8;
}
