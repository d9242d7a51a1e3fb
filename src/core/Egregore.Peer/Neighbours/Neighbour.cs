using Egregore.Immunity.Detectors;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>How a neighbour's newest state came.</summary>
public enum NeighbourPath : byte
{
    /// <summary>Over a direct link.</summary>
    Direct = 0,

    /// <summary>Relayed by truth, peer to peer in content.</summary>
    Relay = 1,

    /// <summary>In one of truth's motion snapshots.</summary>
    Truth = 2,

    /// <summary>Passed on by others who hear it.</summary>
    RelayedPosition = 3,
}

/// <summary>One other client core that this one sees.</summary>
/// <remarks>Owned by its <see cref="ClientCore"/>; read it between calls.</remarks>
public sealed class Neighbour
{
    private const int ClearAgainMs = 10_000;

    internal Neighbour(PeerId peer, int stateBytes, double tickMs)
    {
        Peer = peer;
        Track = new MotionTrack(stateBytes, tickMs);
        Chain = new ChainVerifier(peer, stateBytesMax: stateBytes);
        _known = new byte[stateBytes];
        LastAccepted = new byte[stateBytes];
    }

    /// <summary>Who.</summary>
    public PeerId Peer { get; }

    /// <summary>As truth or the mesh says; empty until known.</summary>
    public string Name { get; internal set; } = "";

    /// <summary>Whether it is an NPC. Only the server says where an NPC is, and nobody links to one.</summary>
    public bool IsNpc { get; internal set; }

    /// <summary>Short id in truth's motion snapshots; 0 while unknown.</summary>
    public ushort Handle { get; internal set; }

    /// <summary>Its recent states, to be played back.</summary>
    public MotionTrack Track { get; }

    /// <summary>How the newest state came.</summary>
    public NeighbourPath Path { get; internal set; }

    /// <summary>States that the rules accepted.</summary>
    public long Accepted { get; internal set; }

    /// <summary>States that break the rules: not shown.</summary>
    public long Rejected { get; internal set; }

    /// <summary>When it was asked for its signed states.</summary>
    internal long AskedMs { get; set; } = long.MinValue / 2;

    /// <summary>States that could not be judged, after a gap.</summary>
    public long Unjudged { get; internal set; }

    /// <summary>
    /// First states, and first ones after silence, that lie farther from where the neighbour was known to be than the
    /// time allows: not shown, and not held against it.
    /// </summary>
    public long Doubted { get; internal set; }

    /// <summary>Checkpoints whose signature and chain were right.</summary>
    public long CheckpointsVerified { get; internal set; }

    /// <summary>Checkpoints that contradict the states received, or whose signature is wrong.</summary>
    public long CheckpointsWrong { get; internal set; }

    /// <summary>Why the last state was rejected; empty when none was.</summary>
    public string LastRejection { get; internal set; } = "";

    /// <summary>When that was, the host's clock.</summary>
    public long RejectedAtMs { get; internal set; } = long.MinValue / 2;

    /// <summary>Since when no state of it was as the rules allow; null: the last one was.</summary>
    internal long? DoubtedSinceMs { get; set; }

    /// <summary>
    /// Its signed states obey the rules, although it is not where it could have come to: truth or the game put it
    /// there.
    /// </summary>
    internal bool IsCleared { get; private set; }

    private ulong _clearedChain;
    private long _clearedMs = long.MinValue / 2;

    /// <summary>It answered for its steps. Nobody is put somewhere else again and again.</summary>
    internal void Answered(bool isInnocent, ulong chain, long nowMs)
    {
        IsCleared = isInnocent && (chain == _clearedChain || nowMs - _clearedMs >= ClearAgainMs);
        if (IsCleared && chain != _clearedChain)
            (_clearedChain, _clearedMs) = (chain, nowMs);
    }

    /// <summary>Whether somebody passed on another place than it sent here for the same tick.</summary>
    internal bool IsContradicted { get; set; }

    /// <summary>
    /// Until when its position comes from the server, because the relaying peers contradict each other.
    /// </summary>
    internal long DisputedUntilMs { get; set; }

    /// <summary>What its stream looks like; null while it does not come over a direct link.</summary>
    internal Watch? Watch { get; set; }

    /// <summary>
    /// Round trip over the direct link, the least of the last samples, milliseconds; -1 while unknown.
    /// </summary>
    public double DirectRttMs => Direct.LeastMs;

    /// <summary>
    /// What a round trip through truth would take although a direct link is open: both ways to truth together,
    /// milliseconds; -1 while unknown.
    /// </summary>
    public double ViaTruthRttMs { get; internal set; } = -1;

    /// <summary>
    /// Whether truth has it in sight, and would say if it moved or left: then it is where it was last seen, however
    /// long ago that was.
    /// </summary>
    public bool IsInSight { get; internal set; }

    /// <summary>Whether the mesh did not deliver it at the last check.</summary>
    internal bool IsMissing { get; set; }

    /// <summary>When truth said so.</summary>
    internal long SightedMs { get; set; }

    /// <summary>When it was heard itself, not by others.</summary>
    internal long HeardItselfMs { get; set; } = long.MinValue / 2;

    /// <summary>The newest state that was passed on, and when.</summary>
    internal uint PassedTick { get; set; }

    internal long PassedMs { get; set; }

    internal ChainVerifier Chain { get; private set; }

    /// <summary>
    /// A direct link has opened. The page behind it may be a new one, which counts from the beginning: what came before
    /// is no evidence.
    /// </summary>
    internal void LinkOpened() => (Chain, Watch) = (new ChainVerifier(Peer, stateBytesMax: _known.Length), null);

    private readonly byte[] _known;

    /// <summary>Where it was last known to be: from truth, or from its last accepted state.</summary>
    internal ReadOnlySpan<byte> Known => _known;

    /// <summary>When that was; null while nothing is known.</summary>
    internal long? KnownAtMs { get; private set; }

    internal void KnowNothing() => KnownAtMs = null;

    internal void Know(ReadOnlySpan<byte> state, long nowMs)
    {
        state.CopyTo(_known);
        KnownAtMs = nowMs;
    }

    /// <summary>
    /// Truth's newest frame came while the neighbour itself was heard; it is shown if nothing more comes from there.
    /// </summary>
    internal bool CrowdWaits { get; set; }

    /// <summary>That frame's tick.</summary>
    internal uint CrowdTick { get; set; }

    /// <summary>Until this time, the server's snapshots are drawn instead of what the mesh says.</summary>
    internal long OverruledUntilMs
    {
        get => IsNpc ? long.MaxValue : field;
        set;
    }

    /// <summary>The newest of its own states that the rules accepted. The next one is validated against it.</summary>
    internal byte[] LastAccepted { get; }

    /// <summary>That state's tick; null if there is none, or if others have said where it is since.</summary>
    internal uint? LastAcceptedTick { get; set; }

    internal long LastAcceptedMs { get; set; }

    /// <summary>The tick of its newest own state, accepted or not.</summary>
    internal uint HeardTick { get; set; }

    /// <summary>Null until it is drawn.</summary>
    internal Interpolation? Interpolation { get; set; }

    /// <summary>Where it was drawn last, and when.</summary>
    internal (ShownPosition Place, double AtMs) Drawn { get; set; }

    /// <summary>The least recent delay of its own states, by the server's clock.</summary>
    internal long LeastLateMs { get; set; }

    internal MeshClaim Claim;

    internal RttWindow Direct;

    internal uint ProbeId { get; set; }

    internal long ProbeSentMs { get; set; }

    internal long ReportedBytes { get; set; }

    /// <summary>When anything of it arrived last, the host's clock.</summary>
    public long HeardAtMs { get; internal set; }

    internal long MeshAtMs { get; set; } = long.MinValue / 2;
}
