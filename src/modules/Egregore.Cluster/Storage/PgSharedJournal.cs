using System.Diagnostics;
using Egregore.Authority.Shared;
using Egregore.World.Journal;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>
/// The journal of the shared tables in PostgreSQL. It has no owner: any node appends the group after the last one, in a
/// single statement, so a node that freezes holds no lock. Thread-safe.
/// </summary>
/// <remarks>Worlds wait for these calls, so they do not wait for a database that is down.</remarks>
internal sealed class PgSharedJournal(NpgsqlDataSource data, ClusterOptions options) : IClusterJournal
{
    /// <summary>No room can have this name.</summary>
    public const string Name = "(shared)";

    // Advisory locks: of the node that opens the journal, and of one that pauses all writers.
    private const long OpenLock = 0x4547_5348_4152_4531;
    private const long PauseLock = OpenLock + 1;

    private const int RetryMs = 100;

    // A takeover of the world waits for this statement, and then reads what it has appended.
    private const string AppendSql = """
        WITH allowed AS MATERIALIZED (
          SELECT $3 = '' OR EXISTS (SELECT FROM world WHERE name = $3 AND owner = $4 FOR SHARE) AS is_owner,
            $5 OR pg_try_advisory_xact_lock_shared($6) AS is_open),
        head AS (
          UPDATE shared_head SET number = $1 FROM allowed WHERE number = $1 - 1 AND is_owner AND is_open
          RETURNING number),
        stored AS (INSERT INTO journal_group SELECT $7, number, $2 FROM head RETURNING 1)
        SELECT is_owner, is_open, EXISTS (SELECT FROM stored) FROM allowed
        """;

    // The parts of an older snapshot that is still being written go, so that one must not be completed afterwards.
    // The last groups always stay: for a node that lags, and so that one which has missed deleted ones finds the gap.
    private const string CompleteSql = """
        WITH done AS (
          INSERT INTO snapshot SELECT $1, $2 WHERE NOT EXISTS (SELECT FROM snapshot WHERE world = $1 AND number >= $2)
          ON CONFLICT DO NOTHING RETURNING 1),
        snapshots AS (DELETE FROM snapshot USING done WHERE world = $1 AND number < $4),
        parts AS (DELETE FROM snapshot_part USING done WHERE world = $1 AND snapshot < $4)
        DELETE FROM journal_group USING done WHERE world = $1 AND number < least($3, $2 - 10000)
        """;

    private readonly PgJournalStore _reader = PgJournalStore.OpenToRead(
        data,
        Name,
        options with
        {
            DatabasePatienceSeconds = 0,
        }
    );
    private volatile bool _isPausing;

    public bool TryAppend(ulong group, ReadOnlySpan<byte> bytes, IJournalStore? world)
    {
        var (name, owner) = world is PgJournalStore own ? (own.World, own.Owner) : ("", Guid.Empty);
        using var connection = PgJournalStore.Translated(data.OpenConnection);
        using var command = Command(
            connection,
            AppendSql,
            (long)group,
            bytes.ToArray(),
            name,
            owner,
            _isPausing,
            PauseLock,
            Name
        );
        bool isOwner,
            isOpen,
            isStored;
        try
        {
            using var reader = command.ExecuteReader();
            reader.Read();
            (isOwner, isOpen, isStored) = (reader.GetBoolean(0), reader.GetBoolean(1), reader.GetBoolean(2));
            // The commit follows the row.
            reader.NextResult();
        }
        catch (NpgsqlException e)
        {
            // Only an error that leaves the session alive shows that the statement was rolled back.
            var isRolledBack = e is PostgresException { InvariantSeverity: "ERROR" };
            throw new JournalStoreException($"the cluster's database: {e.Message}", e) { IsTaken = !isRolledBack };
        }

        return !isOwner ? throw new JournalStoreException($"another node has taken {name} over") { IsTaken = true }
            : !isOpen ? throw new JournalStoreException("another node is changing their schema")
            : isStored;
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
                reservation.Take(pausesWriters, TimeSpan.FromSeconds(options.SharedOpenSeconds));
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
            "INSERT INTO snapshot_part VALUES ($1, $2, $3, $4) ON CONFLICT (world, snapshot, part) DO UPDATE SET "
                + "bytes = excluded.bytes",
            Name,
            (long)snapshot,
            part,
            bytes.ToArray()
        );

    public void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom) =>
        Run(CompleteSql, Name, (long)snapshot, (long)keepGroupsFrom, (long)keepSnapshotsFrom);

    public IReadOnlyList<ulong> Snapshots() => _reader.Snapshots();

    public IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot) => _reader.ReadSnapshot(snapshot);

    /// <summary>Other nodes may be running on the rows that would be dropped.</summary>
    public string SetAside() =>
        throw new JournalStoreException("the journal of the shared tables is damaged: restore the cluster's database");

    public void Dispose() { }

    private static NpgsqlCommand Command(NpgsqlConnection connection, string sql, params ReadOnlySpan<object> values)
    {
        var command = new NpgsqlCommand(sql, connection);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }

    private void Run(string sql, params object[] values)
    {
        using var command = data.CreateCommand(sql, values);
        PgJournalStore.Translated(command.ExecuteNonQuery);
    }

    /// <summary>An open transaction that holds advisory locks. They end with it, and with its node.</summary>
    private sealed class Reservation(PgSharedJournal journal, NpgsqlConnection connection) : IDisposable
    {
        private NpgsqlTransaction? _transaction;

        public void Take(bool pausesWriters, TimeSpan patience)
        {
            _transaction = connection.BeginTransaction();
            using var open = Command(connection, "SELECT pg_try_advisory_xact_lock($1)", OpenLock);
            for (var started = Stopwatch.GetTimestamp(); open.ExecuteScalar() is false; Thread.Sleep(RetryMs))
            {
                if (Stopwatch.GetElapsedTime(started) > patience)
                {
                    throw new JournalStoreException(
                        "another node is still opening the shared tables (Cluster:SharedOpenSeconds)"
                    );
                }
            }

            if (!pausesWriters)
                return;
            using var pause = Command(connection, "SELECT pg_advisory_xact_lock($1)", PauseLock);
            pause.ExecuteNonQuery();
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
