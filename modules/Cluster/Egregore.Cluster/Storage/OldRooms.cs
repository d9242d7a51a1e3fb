using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>Deletes rooms from the database, above all those that no player has visited for a long time.</summary>
internal static class OldRooms
{
    public const string DeleteJournals = """
        groups AS (DELETE FROM journal_group USING old WHERE world = name),
        snapshots AS (DELETE FROM snapshot USING old WHERE world = name),
        parts AS (DELETE FROM snapshot_part USING old WHERE world = name)
        """;

    public const string DeleteWorlds = "DELETE FROM world USING old WHERE world.name = old.name";

    /// <summary>
    /// A room is never deleted within this time of being created, opened or used, since players may be joining.
    /// </summary>
    public static readonly TimeSpan Margin = TimeSpan.FromMinutes(2);

    private const int MoveRetentionDays = 30;
    private const int RoomsAtOnce = 100;
    private const string DeleteOld = $"{DeleteJournals} {DeleteWorlds}";

    // A node that opens such a room meanwhile waits, and finds it empty. Zones (ZoneId) are parts of the main world,
    // and other names in parentheses are not rooms either. A room that was opened twice counts as played.
    private const string Old = """
        WITH old AS (
          SELECT name FROM world
          WHERE name NOT LIKE '(%' AND alarm IS NULL AND name !~ '^z-n?[0-9]+-n?[0-9]+$'
            AND greatest(taken, visited) < now() - greatest(@Margin, CASE
              WHEN name LIKE 'm-%' OR epoch = 0 THEN @Margin
              WHEN retention = 2 OR maker = @ServerAddress THEN @kept
              WHEN retention = 0 AND epoch = 1 THEN @unplayed
              ELSE @played END)
          LIMIT @RoomsAtOnce FOR UPDATE SKIP LOCKED),
        """;

    /// <summary>Deletes one room, however new it is.</summary>
    public static void Delete(NpgsqlDataSource data, string room) =>
        data.Execute($"WITH old AS (SELECT @room AS name), {DeleteOld}", new { room });

    /// <summary>Deletes the room of a journal, unless another owner has taken it over.</summary>
    public static void DeleteIfOwned(NpgsqlDataSource data, PgJournalStore journal) =>
        data.Execute(
            $"WITH old AS (SELECT name FROM world WHERE name = @World AND owner = @Owner FOR UPDATE), {DeleteOld}",
            new { journal.World, journal.Owner }
        );

    /// <summary>Deletes the rooms that have expired.</summary>
    /// <param name="data">The database.</param>
    /// <param name="visited">The rooms that have players now.</param>
    /// <param name="retention">Says how long a room is stored without a visit.</param>
    /// <param name="cancel">Cancels the operation.</param>
    public static async Task DeleteAsync(
        NpgsqlDataSource data,
        IEnumerable<string> visited,
        RoomRetention retention,
        CancellationToken cancel
    )
    {
        // A running room has an alarm, unless the database did not answer when it started.
        const string Visit = "UPDATE world SET visited = now() WHERE name = ANY(@names) AND alarm IS NULL";
        await data.ExecuteAsync(Visit, new { names = visited.ToArray() }, cancel);
        await data.ExecuteAsync(
            $"DELETE FROM move WHERE at < now() - interval '{MoveRetentionDays} days'",
            null,
            cancel
        );
        var values = new
        {
            Margin,
            RoomsAtOnce,
            RoomRules.ServerAddress,
            kept = TimeSpan.FromMilliseconds(retention.KeepMs(Retention.Kept)),
            played = TimeSpan.FromMilliseconds(retention.KeepMs(Retention.Played)),
            unplayed = TimeSpan.FromMilliseconds(retention.KeepMs(Retention.Unplayed)),
        };
        while (await data.ExecuteAsync(Old + DeleteOld, values, cancel) == RoomsAtOnce)
        {
            // There may be more.
        }
    }
}
