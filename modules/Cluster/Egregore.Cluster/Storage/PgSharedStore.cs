using Dapper;
using Egregore.Cluster.Failovers;
using Egregore.Server.Core.Shared;
using Egregore.World.Journal;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>The shared tables of a cluster in PostgreSQL.</summary>
/// <remarks>
/// An exchange is one batch: a transaction that writes, and then one that reads. The database runs a batch without
/// waiting for the node, so a node that freezes holds no lock.
/// </remarks>
internal sealed class PgSharedStore(RedoLog redo) : ISharedStore
{
    // How often a node that waits for the lease asks again.
    private const int LeasePollMs = 5;
    private const int RewriteSecondsMax = 3_600;

    // A takeover of a world waits for this statement, and then reads what it has stored.
    private const string CommitSql = """
        WITH owned AS MATERIALIZED (
          SELECT FROM world JOIN unnest($5::text[], $6::uuid[]) AS w (name, owner) USING (name, owner)
          FOR SHARE OF world),
        head AS (
          UPDATE shared_lease SET next = $3
          WHERE holder = $1 AND next = $2 AND (SELECT count(*) FROM owned) = cardinality($5::text[]) RETURNING 1),
        logged AS (INSERT INTO shared_log SELECT $2, $3, $1, $4 FROM head),
        pruned AS (DELETE FROM shared_log USING head WHERE start < $2 - $10),
        deleted AS (DELETE FROM shared_entry USING head WHERE key = ANY($7::bytea[]))
        INSERT INTO shared_entry SELECT key, value FROM head, unnest($8::bytea[], $9::bytea[]) AS e (key, value)
        ON CONFLICT (key) DO UPDATE SET value = excluded.value
        """;

    private const string AcquireSql = """
        UPDATE shared_lease SET holder = $1, expires = clock_timestamp() + $2, waiting = array_remove(waiting, $1)
        WHERE expires < clock_timestamp() OR (holder = $1 AND expires < clock_timestamp() + $2 * 0.75)
        """;

    private const string QueueSql =
        "UPDATE shared_lease SET waiting = waiting || $1 WHERE holder <> $1 AND NOT $1 = ANY(waiting)";

    // The next node may be dead, so it gets only the time to notice its turn.
    private const string ReleaseSql = """
        UPDATE shared_lease SET holder = waiting[1], waiting = waiting[2:],
          expires = CASE WHEN waiting = '{}' THEN '-infinity' ELSE clock_timestamp() + '1 s' END
        WHERE holder = $1
        """;

    private const string RenameSql = """
        UPDATE shared_lease SET holder = CASE WHEN holder = $1 THEN $2 ELSE holder END,
          waiting = array_replace(waiting, $1, $2)
        """;

    private const string HeadSql =
        "SELECT next, coalesce(holder = $1, false), waiting <> '{}', clock_timestamp() FROM shared_lease";

    private const string LogSql = """
        SELECT start, next, CASE WHEN writer <> $1 OR start <> $3 THEN bytes END, writer FROM shared_log
        WHERE start >= $2 ORDER BY start
        """;

    private const string RangesSql = """
        SELECT r.n, e.key, e.value
        FROM unnest($1::bytea[], $2::bytea[], $3::int[], $4::bool[]) WITH ORDINALITY AS r (low, high, most, down, n),
        LATERAL (
          (SELECT * FROM shared_entry WHERE NOT down AND key >= low AND key < high ORDER BY key LIMIT most)
          UNION ALL
          (SELECT * FROM shared_entry WHERE down AND key >= low AND key < high ORDER BY key DESC LIMIT most)) AS e
        """;

    // It changes after a refused commit, so that a late copy of that commit is refused too.
    private Guid _holder = Guid.NewGuid();
    private Guid? _formerHolder;
    private bool _isWaiting;

    public bool IsCluster => true;

    public SharedReply Exchange(SharedRequest request)
    {
        if (_isWaiting && request is { Write: null, Ranges.Count: 0 })
            Thread.Sleep(LeasePollMs);
        using var connection = PgJournalStore.Translated(redo.Data.OpenConnection);
        using var batch = connection.CreateBatch();
        Add(batch, "BEGIN ISOLATION LEVEL READ COMMITTED");
        if (_formerHolder is { } former)
            Add(batch, RenameSql, former, _holder);
        var commit = request.Write is { } write ? AddCommit(batch, write) : null;
        if (request.LeaseMs > 0)
            Add(batch, AcquireSql, _holder, TimeSpan.FromMilliseconds(request.LeaseMs));
        Add(batch, request.LeaseMs > 0 ? QueueSql : ReleaseSql, _holder);
        var receipt = commit is null ? 0 : redo.AddReceipt(batch);
        Add(batch, "COMMIT");
        AddReads(batch, request);
        try
        {
            var reply = Read(batch, request, receipt);
            _formerHolder = null;
            if (request.Write is not null && !reply.IsStored)
                (_formerHolder, _holder, reply) = (_holder, Guid.NewGuid(), reply with { HasLease = false });
            _isWaiting = request.LeaseMs > 0 && !reply.HasLease;
            return reply;
        }
        catch (NpgsqlException e)
        {
            // Only an error of the commit's own statement shows that it was rolled back.
            var isRolledBack = e is PostgresException { InvariantSeverity: "ERROR" } && e.BatchCommand == commit;
            throw new JournalStoreException($"the cluster's database: {e.Message}", e) { MayBeStored = !isRolledBack };
        }
    }

    public void Rewrite(LogRecord record, IEnumerable<KeyRange> deleted, IEnumerable<SharedEntry> added) =>
        PgJournalStore.Translated(() =>
        {
            const string AdvanceSql = """
                WITH head AS (
                  UPDATE shared_lease SET next = @End WHERE holder = @holder AND next = @Position RETURNING 1),
                pruned AS (DELETE FROM shared_log USING head)
                INSERT INTO shared_log SELECT @Position, @End, @holder, @Bytes FROM head
                """;
            const string DeleteSql = "DELETE FROM shared_entry WHERE key >= @From AND key < @To";
            using var connection = redo.Data.OpenConnection();
            using var transaction = connection.BeginTransaction();
            var head = new
            {
                record.Position,
                record.End,
                record.Bytes,
                holder = _holder,
            };
            if (connection.Execute(AdvanceSql, head, commandTimeout: RewriteSecondsMax) != 1)
            {
                throw new JournalStoreException(
                    "the migration of the shared tables was too slow; stop the other nodes"
                );
            }
            foreach (var range in deleted)
                connection.Execute(DeleteSql, new { range.From, range.To }, commandTimeout: RewriteSecondsMax);
            using (var copy = connection.BeginBinaryImport("COPY shared_entry FROM STDIN (FORMAT BINARY)"))
            {
                copy.Timeout = TimeSpan.FromSeconds(RewriteSecondsMax);
                foreach (var (key, value) in added)
                    copy.WriteRow(key, value);
                copy.Complete();
            }

            transaction.Commit();
            return true;
        });

    public void Dispose() { }

    private static NpgsqlBatchCommand Add(NpgsqlBatch batch, string sql, params ReadOnlySpan<object> values)
    {
        var command = new NpgsqlBatchCommand(sql);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        batch.BatchCommands.Add(command);
        return command;
    }

    private SharedReply Read(NpgsqlBatch batch, SharedRequest request, long receipt)
    {
        using var rows = batch.ExecuteReader();
        rows.Read();
        var writtenAt = default(DateTime);
        if (request.Write is not null)
        {
            writtenAt = rows.GetDateTime(0);
            rows.NextResult();
            rows.Read();
        }

        var (position, hasLease, isContested) = (rows.GetInt64(0), rows.GetBoolean(1), rows.GetBoolean(2));
        var readAt = rows.GetDateTime(3);
        var (log, isStored) = (new List<LogRecord>(), false);
        for (rows.NextResult(); rows.Read(); )
        {
            var isOwn = rows.IsDBNull(2);
            isStored |= isOwn;
            log.Add(new LogRecord(rows.GetInt64(0), rows.GetInt64(1), rows[2] as byte[] ?? []));
            redo.Keep(
                isOwn
                    ? SharedRedo.Own(receipt, writtenAt, request.Write!.Record, _holder)
                    : SharedRedo.Copy(readAt, log[^1], rows.GetGuid(3))
            );
        }

        List<SharedEntry>[] entries = [.. request.Ranges.Select(_ => new List<SharedEntry>())];
        for (rows.NextResult(); rows.Read(); )
            entries[rows.GetInt64(0) - 1].Add(new SharedEntry((byte[])rows[1], (byte[])rows[2]));
        return new SharedReply(position, log, entries)
        {
            IsStored = isStored,
            HasLease = hasLease,
            IsContested = isContested,
        };
    }

    private NpgsqlBatchCommand AddCommit(NpgsqlBatch batch, SharedWrite write)
    {
        var worlds = write.Worlds.Cast<PgJournalStore>().ToArray();
        var kept = write.Entries.Where(entry => entry.Value is not null).ToArray();
        return Add(
            batch,
            CommitSql,
            _holder,
            write.Record.Position,
            write.Record.End,
            write.Record.Bytes,
            Array.ConvertAll(worlds, world => world.World),
            Array.ConvertAll(worlds, world => world.Owner),
            write.Entries.Where(entry => entry.Value is null).Select(entry => entry.Key).ToArray(),
            Array.ConvertAll(kept, entry => entry.Key),
            Array.ConvertAll(kept, entry => entry.Value),
            ISharedStore.LogLengthMax
        );
    }

    private void AddReads(NpgsqlBatch batch, SharedRequest request)
    {
        var (ranges, own) = (request.Ranges.ToArray(), request.Write?.Record.Position);
        Add(batch, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        // PostgreSQL expects each range to hold a share of the table. If that is large, it would compile the query in
        // every exchange, which takes far longer than the query itself.
        Add(batch, "SET LOCAL jit = off");
        Add(batch, HeadSql, _holder);
        Add(batch, LogSql, _holder, own ?? request.Position, own ?? -1L);
        Add(
            batch,
            RangesSql,
            Array.ConvertAll(ranges, range => range.From),
            Array.ConvertAll(ranges, range => range.To),
            Array.ConvertAll(ranges, range => range.CountMax),
            Array.ConvertAll(ranges, range => range.IsReversed)
        );
        Add(batch, "COMMIT");
    }
}
