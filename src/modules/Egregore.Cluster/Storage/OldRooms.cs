using Egregore.Server.Nodes;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>Takes rooms out of the database in which nobody was for a long time.</summary>
internal static class OldRooms
{
    /// <summary>A match's room is over when it is empty: after a day it is gone, as one never opened is.</summary>
    private const int MatchKeepDays = 1;

    private const int MoveKeepDays = 30;
    private const int RoomsAtOnce = 100;

    // A node that opens such a room meanwhile waits, and finds it empty. Zones (ZoneId) are parts of the main world.
    private const string Old = """
        WITH old AS (
          SELECT name FROM world
          WHERE name <> $1 AND alarm IS NULL AND name !~ '^z-n?[0-9]+-n?[0-9]+(-[1-8])?$'
            AND greatest(taken, visited) < now() - make_interval(days =>
            CASE WHEN name LIKE 'm-%' OR epoch = 0 THEN least($2, $3) ELSE $2 END)
          LIMIT $4 FOR UPDATE SKIP LOCKED),
        """;

    private const string Delete = """
        groups AS (DELETE FROM journal_group USING old WHERE world = name),
        snapshots AS (DELETE FROM snapshot USING old WHERE world = name),
        parts AS (DELETE FROM snapshot_part USING old WHERE world = name)
        DELETE FROM world USING old WHERE world.name = old.name
        """;

    /// <summary>Deletes one room, however new it is.</summary>
    public static async Task DeleteAsync(NpgsqlDataSource data, string room, CancellationToken cancel)
    {
        await using var command = data.CreateCommand("WITH old AS (SELECT $1 AS name), " + Delete, room);
        await command.ExecuteNonQueryAsync(cancel);
    }

    /// <summary>Deletes the room of a journal, unless another owner has taken it over.</summary>
    public static void DeleteIfOwned(NpgsqlDataSource data, PgJournalStore journal)
    {
        const string Owned = "WITH old AS (SELECT name FROM world WHERE name = $1 AND owner = $2 FOR UPDATE), ";
        using var command = data.CreateCommand(Owned + Delete, journal.World, journal.Owner);
        command.ExecuteNonQuery();
    }

    /// <summary>Deletes them.</summary>
    /// <param name="data">The database.</param>
    /// <param name="visited">Rooms in which somebody is now. What wakes a room is known already.</param>
    /// <param name="keepDays">How long a room is kept without a visit.</param>
    /// <param name="cancel">Gives up.</param>
    public static async Task DeleteAsync(
        NpgsqlDataSource data,
        IEnumerable<string> visited,
        int keepDays,
        CancellationToken cancel
    )
    {
        // One after the other: who locks several rows at once may wait for somebody who waits for it.
        foreach (var name in visited)
            await RunAsync("UPDATE world SET visited = now() WHERE name = $1", name);
        await RunAsync("DELETE FROM move WHERE at < now() - make_interval(days => $1)", MoveKeepDays);
        while (await RunAsync(Old + Delete, HostedWorlds.Main, keepDays, MatchKeepDays, RoomsAtOnce) == RoomsAtOnce)
        {
            // There may be more.
        }

        async Task<int> RunAsync(string sql, params object[] values)
        {
            await using var command = data.CreateCommand(sql, values);
            return await command.ExecuteNonQueryAsync(cancel);
        }
    }
}
