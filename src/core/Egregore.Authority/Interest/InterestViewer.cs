using Egregore.World.Interest;

namespace Egregore.Authority.Interest;

/// <summary>
/// What one viewer attends to. Arrays are as long as the crowd was, kept with the handle's slot and used again by the
/// next viewer in it.
/// </summary>
internal sealed class InterestViewer
{
    /// <summary>Credit at which an attended body is due; weights are parts of it a tick.</summary>
    public const int Due = 1 << 12;

    public Attended[] List = [];
    public Attended[] Old = [];
    public int Count;

    /// <summary>Bytes the viewer may still be sent, times ticks a second, so that a tick adds whole numbers.</summary>
    public long Tokens;

    /// <summary>The same for the quarter of the budget that other messages cannot take from snapshots.</summary>
    public long Reserve;

    public bool Active;

    /// <summary>One body that the viewer attends to, nearest first.</summary>
    public struct Attended
    {
        public ushort Handle;
        public ushort Life;

        /// <summary>Whether the viewer draws it from its direct inputs, and is sent it in audits only.</summary>
        public bool IsLinked;
        public int Weight;
        public int Credit;

        /// <summary>The snapshots that had a record of it.</summary>
        public SnapshotSet Sent;

        /// <summary>The newest of these that the viewer is known to have; 0 if none.</summary>
        public uint AckedAt;
    }
}
