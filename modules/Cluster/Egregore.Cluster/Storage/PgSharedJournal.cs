using System.Diagnostics;
using Dapper;
using Egregore.Authority.Shared;
using Egregore.World.Journal;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>
/// The journal of the shared tables in PostgreSQL. It has no owner: any node appends the group after the last one, in a
/// single statement, so a node that freezes holds no lock. Thread-safe.
/// </summary>
/// <remarks>Worlds wait for these calls, so they do not wait for a database that is down.</remarks>
internal sealed class PgSharedJournal(NpgsqlDataSource data) : IClusterJournal
{
    /// <summary>No room can have this name.</summary>
    public const string Name = "(shared)";

    // Advisory locks: one for opening the journal, and one for pausing all writers.
    private const long OpenLock = 0x4547_5348_4152_4531;
    private const long PauseLock = OpenLock + 1;

    private const int RetryMs = 100;

    /// <summary>How long a node that starts waits while other nodes load the shared tables.</summary>
    private const int OpenWaitSecondsMax = 120;

    // A takeover of the world waits for this statement, and then reads what it has appended.
    private const string AppendSql = """
        WITH allowed AS MATERIALIZED (
          SELECT @world = '' OR EXISTS (SELECT FROM world WHERE name = @world AND owner = @owner FOR SHARE) AS is_owner,
            @isPausing OR pg_try_advisory_xact_lock_shared(@PauseLock) AS is_open),
        head AS (
          UPDATE shared_head SET number = @number FROM allowed WHERE number = @number - 1 AND is_owner AND is_open
          RETURNING number),
        stored AS (INSERT INTO journal_group SELECT @Shared, number, @bytes FROM head RETURNING 1)
        SELECT is_owner, is_open, EXISTS (SELECT FROM stored) FROM allowed
        """;

    // This deletes the parts of any older snapshot that is still being written, so that one must not complete later.
    // The last 10,000 groups always stay, so that a node that lags can catch up, or at least detect the gap.
    private const string CompleteSql = """
        WITH done AS (
          INSERT INTO snapshot SELECT @Name, @number
          WHERE NOT EXISTS (SELECT FROM snapshot WHERE world = @Name AND number >= @number)
          ON CONFLICT DO NOTHING RETURNING 1),
        snapshots AS (DELETE FROM snapshot USING done WHERE world = @Name AND number < @snapshots),
        parts AS (DELETE FROM snapshot_part USING done WHERE world = @Name AND snapshot < @snapshots)
        DELETE FROM journal_group USING done WHERE world = @Name AND number < least(@groups, @number - 10000)
        """;

    private readonly PgJournalStore _reader = PgJournalStore.OpenToRead(data, Name);
    private volatile bool _isPausing;

    public bool TryAppend(ulong group, ReadOnlySpan<byte> bytes, IJournalStore? world)
    {
        var (name, owner) = world is PgJournalStore own ? (own.World, own.Owner) : ("", Guid.Empty);
        using var connection = PgJournalStore.Translated(data.OpenConnection);
        var values = new
        {
            number = (long)group,
            bytes = bytes.ToArray(),
            world = name,
            owner,
            isPausing = _isPausing,
            PauseLock,
            Shared = Name,
        };
        try
        {
            var (isOwner, isOpen, isStored) = connection.QuerySingle<(bool, bool, bool)>(AppendSql, values);
            return !isOwner ? throw new JournalStoreException($"another node has taken over {name}") { IsTaken = true }
                : !isOpen ? throw new JournalStoreException("another node is changing the shared tables' schema")
                : isStored;
        }
        catch (NpgsqlException e)
        {
            // Only an error that leaves the session alive shows that the statement was rolled back.
            var isRolledBack = e is PostgresException { InvariantSeverity: "ERROR" };
            throw new JournalStoreException($"the cluster's database: {e.Message}", e) { IsTaken = !isRolledBack };
        }
    }

    public void Append(ulong group, ReadOnlySpan<byte> bytes)
    {
        if (!TryAppend(group, bytes, null))
            throw new JournalStoreException("another node has changed the shared tables meanwhile") { IsTaken = true };
    }

    public IDisposable Reserve(bool pausesWriters) =>
        PgJournalStore.Translated(() =>
        {
            var reservation = new Reservation(this, data.OpenConnection());
            try
            {
                reservation.Acquire(pausesWriters);
                return reservation;
            }
            catch
            {
                reservation.Dispose();
                throw;
            }
        });

    public IEnumerable<StoredGroup> ReadGroups(ulong from) => _reader.ReadGroups(from);

    public void WriteSnapshotPart(ulong snapshot, int part, ReadOnlySpan<byte> bytes) =>
        Run(
            """
            INSERT INTO snapshot_part VALUES (@Name, @number, @part, @bytes)
            ON CONFLICT (world, snapshot, part) DO UPDATE SET bytes = excluded.bytes
            """,
            new
            {
                Name,
                number = (long)snapshot,
                part,
                bytes = bytes.ToArray(),
            }
        );

    public void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom) =>
        Run(
            CompleteSql,
            new
            {
                Name,
                number = (long)snapshot,
                groups = (long)keepGroupsFrom,
                snapshots = (long)keepSnapshotsFrom,
            }
        );

    public IReadOnlyList<ulong> Snapshots() => _reader.Snapshots();

    public IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot) => _reader.ReadSnapshot(snapshot);

    /// <summary>Other nodes may be running on the rows that would be dropped.</summary>
    public string SetAside() =>
        throw new JournalStoreException("the journal of the shared tables is damaged: restore the cluster's database");

    public void Dispose() { }

    private void Run(string sql, object values) => PgJournalStore.Translated(() => data.Execute(sql, values));

    /// <summary>An open transaction that holds advisory locks. They end with it, and with its node.</summary>
    private sealed class Reservation(PgSharedJournal journal, NpgsqlConnection connection) : IDisposable
    {
        private NpgsqlTransaction? _transaction;

        public void Acquire(bool pausesWriters)
        {
            _transaction = connection.BeginTransaction();
            var started = Stopwatch.GetTimestamp();
            while (!connection.ExecuteScalar<bool>($"SELECT pg_try_advisory_xact_lock({OpenLock})"))
            {
                if (Stopwatch.GetElapsedTime(started).TotalSeconds > OpenWaitSecondsMax)
                    throw new JournalStoreException("another node is still opening the shared tables");
                Thread.Sleep(RetryMs);
            }

            if (!pausesWriters)
                return;
            connection.Execute($"SELECT pg_advisory_xact_lock({PauseLock})");
            journal._isPausing = true;
        }

        public void Dispose()
        {
            journal._isPausing = false;
            // A pooled connection would roll back only when it is used next.
            _transaction?.Dispose();
            connection.Dispose();
        }
    }
}
