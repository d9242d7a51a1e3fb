namespace Egregore.Server.Sqlite;

/// <summary>Settings of a journal in SQLite.</summary>
public sealed record SqliteJournalOptions
{
    /// <summary>
    /// The largest size of the database file in bytes, without its write-ahead log of a few MiB. Above it, appends fail
    /// as on a full disk. Default 0: no limit.
    /// </summary>
    public long JournalSizeBytesMax { get; init; }

    /// <summary>Whether the journal is written or only read. Default <see cref="JournalAccess.Write"/>.</summary>
    public JournalAccess Access { get; init; }

    /// <summary>The clock that dates each group, so that a restore can cut all journals at one instant.</summary>
    internal TimeProvider? Time { get; init; }

    /// <summary>Gets the number of each group.</summary>
    internal EndMark? Mark { get; init; }
}

/// <summary>How a journal is opened.</summary>
public enum JournalAccess
{
    /// <summary>With the lock that keeps other writers out.</summary>
    Write,

    /// <summary>Without the lock, so a server may be running.</summary>
    Read,

    /// <summary>The caller guarantees that no server has it open. SQLite then creates no files beside it.</summary>
    ReadOffline,
}
