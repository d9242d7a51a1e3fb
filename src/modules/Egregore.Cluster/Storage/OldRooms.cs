using Egregore.Server;
using Egregore.Server.Rooms;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>Takes rooms out of the database in which nobody was for a long time.</summary>
internal static class OldRooms
{
    public const string DeleteJournals = """
        groups AS (DELETE FROM journal_group USING old WHERE world = name),
        snapshots AS (DELETE FROM snapshot USING old WHERE world = name),
        parts AS (DELETE FROM snapshot_part USING old WHERE world = name)
        """;

    public const string DeleteWorlds = "DELETE FROM world USING old WHERE world.name = old.name";

    /// <summary>No room is deleted sooner after it was made, opened or used: its players may be on their way.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromMinutes(2);

    private const int MoveKeepDays = 30;
    private const int RoomsAtOnce = 100;
    private const string Delete = $"{DeleteJournals} {DeleteWorlds}";

    // A node that opens such a room meanwhile waits, and finds it empty. Zones (ZoneId) are parts of the main world,
    // and other names in parentheses are no rooms either. A room that was opened twice counts as played.
    private const string Old = """
        WITH old AS (
          SELECT name FROM world
          WHERE name NOT LIKE '(%' AND alarm IS NULL AND name !~ '^z-n?[0-9]+-n?[0-9]+(-[1-8])?$'
            AND greatest(taken, visited) < now() - greatest($1, CASE
              WHEN name LIKE 'm-%' OR epoch = 0 THEN $1
              WHEN retention = 2 OR maker = $2 THEN $3
              WHEN retention = 0 AND epoch = 1 THEN $5
              ELSE $4 END)
          LIMIT $6 FOR UPDATE SKIP LOCKED),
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
    /// <param name="retention">Says how long a room is stored without a visit.</param>
    /// <param name="cancel">Gives up.</param>
    public static async Task DeleteAsync(
        NpgsqlDataSource data,
        IEnumerable<string> visited,
        RoomRetention retention,
        CancellationToken cancel
    )
    {
        // A running room has an alarm, unless the database did not answer when it started.
        await RunAsync("UPDATE world SET visited = now() WHERE name = ANY($1) AND alarm IS NULL", [visited.ToArray()]);
        await RunAsync("DELETE FROM move WHERE at < now() - make_interval(days => $1)", MoveKeepDays);
        var (kept, played, unplayed) = (Keep(Retention.Kept), Keep(Retention.Played), Keep(Retention.Unplayed));
        object[] values = [Margin, EgregoreWorlds.Address, kept, played, unplayed, RoomsAtOnce];
        while (await RunAsync(Old + Delete, values) == RoomsAtOnce)
        {
            // There may be more.
        }

        TimeSpan Keep(Retention worth) => TimeSpan.FromMilliseconds(retention.KeepMs(worth));

        async Task<int> RunAsync(string sql, params object[] values)
        {
            await using var command = data.CreateCommand(sql, values);
            return await command.ExecuteNonQueryAsync(cancel);
        }
    }
}
