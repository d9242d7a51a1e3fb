namespace Egregore.Storage.Sqlite;

/// <summary>Settings of a journal in SQLite.</summary>
public sealed record SqliteJournalOptions
{
    /// <summary>
    /// Largest database file, in bytes (the write-ahead log, at most a few MiB, comes on top); above it appends fail as
    /// on a full disk. 0: no bound. Default 0.
    /// </summary>
    public long JournalSizeBytesMax { get; init; }

    /// <summary>
    /// Opens without the lock and writes nothing: for a replay beside a running server. Default false.
    /// </summary>
    public bool ReadOnly { get; init; }

    /// <summary>
    /// With <see cref="ReadOnly"/>: the caller guarantees that no server has the journal open. SQLite then creates no
    /// files beside it. Default false.
    /// </summary>
    public bool Offline { get; init; }

    /// <summary>
    /// Pages of 4 KiB in the write-ahead log after which they are moved into the database. Default 2,000.
    /// </summary>
    public int CheckpointPages { get; init; } = 2000;
}
