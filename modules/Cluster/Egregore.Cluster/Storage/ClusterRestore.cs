using Dapper;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>
/// Rewinds a cluster's game: it replaces the worlds and the shared tables with those of another database, in one
/// transaction. Bans, accounts and the ledger stay as they are.
/// </summary>
internal static class ClusterRestore
{
    /// <summary>Advisory locks belong to a database, so this one also tells whether two names mean the same.</summary>
    private const long RestoreLock = 0x5245_5354_4f52_4521;

    // Each node writes to this table every second.
    private const string Running = "SELECT url FROM redo_node WHERE seen > now() - interval '15 s' ORDER BY 1";

    private static readonly string[] GameTables =
    [
        "world",
        "journal_group",
        "snapshot",
        "snapshot_part",
        "shared_entry",
        "shared_log",
        "shared_lease",
        "ended_call",
    ];

    /// <param name="from">A database into which a backup was loaded. It is upgraded to this version.</param>
    /// <param name="database">The cluster's.</param>
    /// <param name="cancel">Cancels the operation.</param>
    /// <returns>Sentences for the operator.</returns>
    /// <exception cref="EgregoreEnvironmentException">It cannot be done, and the game is as it was.</exception>
    public static async Task<IReadOnlyList<string>> RunAsync(string from, string database, CancellationToken cancel)
    {
        await using var backup = await OpenAsync(from, cancel);
        await using var live = await OpenAsync(database, cancel);
        try
        {
            await using var source = await backup.OpenConnectionAsync(cancel);
            await using var target = await live.OpenConnectionAsync(cancel);
            await using var reading = await source.BeginTransactionAsync(
                System.Data.IsolationLevel.RepeatableRead,
                cancel
            );
            await using var writing = await target.BeginTransactionAsync(cancel);
            if (FindProblem(source, target) is { } problem)
                throw new EgregoreEnvironmentException(problem);
            var summary = Replace(source, target);
            await writing.CommitAsync(cancel);
            return summary;
        }
        catch (NpgsqlException e)
        {
            throw new EgregoreEnvironmentException($"the cluster's database: {ClusterDatabase.Reason(e)}", e);
        }
    }

    private static async Task<NpgsqlDataSource> OpenAsync(string database, CancellationToken cancel)
    {
        // This refuses an empty database, which opening would fill.
        var seed = ClusterDatabase.Read(database, (_, stored) => stored);
        var options = new ClusterOptions { Database = $"{database};Command Timeout=0" };
        return (await ClusterDatabase.OpenAsync(options, seed, cancel)).Data;
    }

    private static string? FindProblem(NpgsqlConnection source, NpgsqlConnection target)
    {
        const string Key = "SELECT key FROM egregore";
        target.Execute($"SELECT pg_advisory_xact_lock({RestoreLock})");
        if (!source.ExecuteScalar<bool>($"SELECT pg_try_advisory_xact_lock({RestoreLock})"))
            return "load the backup into a new database, and name that one first";
        if (!source.ExecuteScalar<byte[]>(Key)!.SequenceEqual(target.ExecuteScalar<byte[]>(Key)!))
            return "the backup is of another cluster. If the cluster's database is lost, start the nodes on the backup";
        return target.Query<string>(Running).AsList() is [_, ..] nodes
            ? $"stop all nodes first; these were running in the last 15 s: {string.Join(", ", nodes)}"
            : null;
    }

    /// <summary>The table of ended calls exists only after its first use.</summary>
    private static bool Has(NpgsqlConnection database, string table) =>
        database.ExecuteScalar<bool>("SELECT to_regclass(@table) IS NOT NULL", new { table });

    private static string[] Replace(NpgsqlConnection source, NpgsqlConnection target)
    {
        var number = target.ExecuteScalar<int>("UPDATE egregore SET restores = restores + 1 RETURNING restores");
        var replaced = $"replaced_{number}";
        foreach (var table in GameTables.Where(table => Has(target, table)))
        {
            target.Execute($"CREATE TABLE {replaced}_{table} AS TABLE {table}; TRUNCATE {table}");
            if (!Has(source, table))
                continue;
            using var rows = source.BeginRawBinaryCopy($"COPY {table} TO STDOUT (FORMAT BINARY)");
            using var copy = target.BeginRawBinaryCopy($"COPY {table} FROM STDIN (FORMAT BINARY)");
            rows.CopyTo(copy);
        }

        // A node that only hangs must not write when it wakes.
        target.Execute(
            $"""
            UPDATE world SET epoch = epoch + (SELECT coalesce(max(epoch), 0) FROM {replaced}_world),
              owner = gen_random_uuid() WHERE epoch > 0;
            UPDATE shared_lease SET holder = NULL, expires = '-infinity', waiting = ARRAY[]::uuid[];
            TRUNCATE place, redo_node
            """
        );
        var worlds = target.ExecuteScalar<long>("SELECT count(*) FROM world WHERE epoch > 0");
        return
        [
            $"Restored {worlds} {(worlds == 1 ? "world" : "worlds")} and the shared tables from {source.Database} "
                + $"into {target.Database}.",
            "Bans, accounts and the ledger stay as they were. The next start repeats deletions, purchases and refunds.",
            $"The data that it replaces is in the tables {replaced}_*. Drop them once the game is right.",
        ];
    }
}
