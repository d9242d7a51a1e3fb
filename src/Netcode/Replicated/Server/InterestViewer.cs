using Egregore.World.Interest;

namespace Egregore.Authority.Interest;

/// <summary>
/// One viewer's relevant set and byte budget. The next viewer with the same handle reuses the arrays.
/// </summary>
internal sealed class InterestViewer
{
    /// <summary>The credit at which a body is due. Each tick adds the body's weight.</summary>
    public const int Due = 1 << 12;

    public Relevant[] List = [];
    public Relevant[] Old = [];
    public int Count;

    /// <summary>The remaining bytes, multiplied by the snapshot rate so that each tick adds a whole number.</summary>
    public long Tokens;

    /// <summary>
    /// The remaining bytes, in the same unit, of the quarter of the budget that other messages cannot take from
    /// snapshots.
    /// </summary>
    public long Reserve;

    /// <summary>Whether its client has no game rules, and extrapolates along straight lines.</summary>
    public bool IsThin;

    /// <summary>One body of the relevant set.</summary>
    public struct Relevant
    {
        public ushort Handle;
        public ushort Generation;

        /// <summary>Whether a refresh has found it changed, so that it is sent even if it moves as predicted.</summary>
        public bool IsStale;
        public int Weight;
        public int Credit;

        /// <summary>The snapshots that had a record of it.</summary>
        public SnapshotSet Sent;

        /// <summary>The newest of these that the viewer is known to have; 0 if none.</summary>
        public uint AckedAt;
    }
}
