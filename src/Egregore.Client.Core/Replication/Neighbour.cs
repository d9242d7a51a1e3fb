using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>Where a neighbour's drawn position comes from.</summary>
public enum NeighbourPath : byte
{
    /// <summary>Its inputs over a direct link, whenever they arrive before the server's copy.</summary>
    Direct = 0,

    /// <summary>The server's snapshots.</summary>
    Server = 1,
}

/// <summary>Another player or a bot that this client sees.</summary>
/// <remarks>Owned by its <see cref="ClientCore"/>; read it between calls.</remarks>
public sealed class Neighbour
{
    internal Neighbour(ClientContext context, PeerId peer)
    {
        Peer = peer;
        Track = new MotionTrack(context, peer);
        ServerState = new byte[context.Motion.StateSizeBytes];
    }

    /// <summary>The neighbour's id.</summary>
    public PeerId Peer { get; }

    /// <summary>The name that the server or the mesh reports; empty until known.</summary>
    public string Name { get; internal set; } = "";

    /// <summary>Whether it is a bot. Bot positions come only from the server, and bots have no direct links.</summary>
    public bool IsBot { get; internal set; }

    /// <summary>Its short id in the server's snapshots; 0 while unknown.</summary>
    public ushort Handle { get; internal set; }

    /// <summary>The neighbour's recent motion states.</summary>
    public MotionTrack Track { get; }

    /// <summary>Where its drawn position comes from.</summary>
    public NeighbourPath Path =>
        Exchange is ExchangeState.None or ExchangeState.Distrusted ? NeighbourPath.Server : NeighbourPath.Direct;

    /// <summary>What this client gains from its direct inputs.</summary>
    public ExchangeState Exchange { get; internal set; }

    /// <summary>How much sooner its link shows it, as the server was last told.</summary>
    internal short ReportedSoonerMs { get; set; }

    /// <summary>How often its direct stream has contradicted the server, or run too fast.</summary>
    public long Contradictions { get; internal set; }

    /// <summary>When its stream was last forged or too fast, on the platform's clock; null if it never was.</summary>
    public long? CheatedAtMs { get; internal set; }

    /// <summary>
    /// Whether the neighbour is in this client's relevant set. The server then reports every move, so the last known
    /// position is valid regardless of its age.
    /// </summary>
    public bool IsInSight { get; internal set; }

    /// <summary>When the last update about it arrived, on the platform's clock.</summary>
    public long HeardAtMs { get; internal set; }

    /// <summary>The state in the server's newest snapshot of it.</summary>
    internal byte[] ServerState { get; }

    /// <summary>That snapshot's tick; 0 before the first of a connection.</summary>
    internal long ServerTick { get; set; }

    internal AvatarMarks Marks { get; set; }

    /// <summary>Whether its client predicts nobody else, and so needs no direct inputs.</summary>
    internal bool IgnoresInputs { get; set; }
}
