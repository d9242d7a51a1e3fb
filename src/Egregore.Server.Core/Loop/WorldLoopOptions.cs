namespace Egregore.Server.Core.Loop;

/// <summary>Settings of a world's loop.</summary>
internal sealed record WorldLoopOptions
{
    /// <summary>Ticks per second (scheduled reducers, deltas), 1 to 1,000. Default 20.</summary>
    public int TickRateHz { get; init; } = 20;

    /// <summary>Whether each tick begins when one of the motion's is due. The two rates are then the same.</summary>
    public bool FollowsMotion { get; init; }

    /// <summary>Journal bytes after which a snapshot is made and older records are dropped. Default 64 MiB.</summary>
    public long SnapshotEveryBytes { get; init; } = 64L * 1024 * 1024;
}

/// <summary>What a journal's writer has measured since it started.</summary>
/// <param name="Groups">Groups made durable.</param>
/// <param name="Transactions">The number of transactions in those groups.</param>
/// <param name="Bytes">The total size of those groups.</param>
/// <param name="Failures">Groups and snapshots that could not be stored.</param>
/// <param name="CommitMs">How long the last commit took, in milliseconds.</param>
/// <param name="LastError">Why the last group could not be stored; null after a success.</param>
/// <param name="Snapshots">Snapshots made.</param>
internal readonly record struct JournalStatistics(
    long Groups,
    long Transactions,
    long Bytes,
    long Failures,
    double CommitMs,
    string? LastError,
    long Snapshots
);

/// <summary>The result of writing one group.</summary>
/// <param name="StartedAt">When writing began.</param>
/// <param name="Elapsed">How long it took.</param>
/// <param name="Failure">Why it could not be stored; null if it is durable.</param>
internal readonly record struct GroupCommit(DateTimeOffset StartedAt, TimeSpan Elapsed, string? Failure);
