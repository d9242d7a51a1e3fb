using Egregore.World.Replication;

namespace Egregore.Server.Core.Replication;

/// <summary>The bodies that a snapshot considers.</summary>
internal enum SnapshotScope
{
    /// <summary>All relevant bodies, as in every snapshot of this viewer.</summary>
    All,

    /// <summary>Only the near bodies. The distant ones wait for their turn.</summary>
    Near,

    /// <summary>All relevant bodies, after the distant ones have waited.</summary>
    Turn,
}

/// <summary>A body from which a viewer looks, and how far at most, in 1/256 unit.</summary>
internal readonly record struct Eye(ushort Handle, long RangeRaw);

/// <summary>One viewer's relevant set and byte budget.</summary>
internal sealed class InterestViewer
{
    /// <summary>The credit at which a body is due. Each tick adds the body's weight.</summary>
    public const int Due = 1 << 12;

    public Relevant[] List = [];
    public int Count;

    /// <summary>The rank of the farthest of its near bodies, at the last update.</summary>
    public long NearRank;

    /// <summary>The indices of its near bodies in <see cref="List"/>, ascending.</summary>
    public readonly List<ushort> Near = [];

    /// <summary>The number of consecutive snapshots that have left out its distant bodies.</summary>
    public int Skipped;

    /// <summary>The remaining bytes, multiplied by the snapshot rate so that each tick adds a whole number.</summary>
    public long Tokens;

    /// <summary>
    /// The remaining bytes, in the same unit, of the quarter of the budget that other messages cannot take from
    /// snapshots.
    /// </summary>
    public long Reserve;

    /// <summary>Whether its client has no game rules, and extrapolates along straight lines.</summary>
    public bool IsThin;

    /// <summary>The relevant set, in the order of the handles, which is that of a snapshot.</summary>
    public Span<Relevant> Members => List.AsSpan(0, Count);

    /// <summary>One body of the relevant set.</summary>
    public struct Relevant
    {
        public ushort Handle;
        public ushort Generation;

        /// <summary>Whether a refresh has found it changed, so that it is sent even if it moves as predicted.</summary>
        public bool IsStale;

        /// <summary>Whether it is beyond the <see cref="InterestManager.NearBodies"/> nearest.</summary>
        public bool IsDistant;
        public int Weight;
        public int Credit;

        /// <summary>The snapshots that had a record of it.</summary>
        public SnapshotSet Sent;

        /// <summary>The newest of these that the viewer is known to have; 0 if none.</summary>
        public uint AckedAt;

        public void Acknowledge(SnapshotSet acked) => AckedAt = Math.Max(AckedAt, Sent.NewestCommon(acked));
    }
}
