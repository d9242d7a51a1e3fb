using Egregore.Authority.Routing;
using Egregore.Server;
using Egregore.Server.Rooms;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>Makes rooms in the database, and evicts others for them, by the rules of <see cref="GameRooms"/>.</summary>
/// <remarks>Any thread. Requests at the same moment can each take the last place, one for each connection.</remarks>
internal sealed class NewRooms(NpgsqlDataSource data, TimeProvider time)
{
    private static readonly TimeSpan RememberFor = TimeSpan.FromSeconds(1);

    // See GameRooms.IsMadeByServer.
    private const string MadeByServer = "^[pm]-|^r-[2-9][2-9a-hjkmnp-z]{9}$";

    // A running room has an alarm. The victim's conditions are on the locked row, so they are checked again if a node
    // has opened it meanwhile.
    private const string Make = $"""
        WITH room AS MATERIALIZED (
          SELECT name, maker, greatest(taken, visited) AS used, (name LIKE 'm-%') = ($1 LIKE 'm-%') AS same_kind,
            alarm IS NULL AND retention < 2 AND maker <> $8 AND greatest(taken, visited) < now() - $7 AS evictable,
            CASE WHEN maker LIKE '%::' THEN left(maker, $11) ELSE maker END AS site
          FROM world WHERE maker IS NOT NULL),
        total AS (
          SELECT $3 - count(*) AS free, count(*) FILTER (WHERE evictable AND used < now() - $6) AS abandoned FROM room),
        network AS (
          SELECT weight, count(name) AS own, count(name) FILTER (WHERE same_kind) < weight * $5 AS has_quota
          FROM unnest($9, $10) AS prefixes (prefix, weight)
          LEFT JOIN room ON maker = prefix OR (weight > 1 AND starts_with(maker, prefix)) GROUP BY weight),
        share AS (
          SELECT free, bool_and(has_quota) AS within_quota,
            bool_and(has_quota AND own < greatest(weight * (free + abandoned), $4)) AS within_share
          FROM total, network GROUP BY free),
        sites AS (SELECT site, count(*) AS rooms FROM room GROUP BY site),
        old AS (
          SELECT world.name FROM world JOIN room USING (name) JOIN sites USING (site), share
          WHERE evictable AND NOT (within_share AND free > 0) AND NOT EXISTS (SELECT FROM room WHERE name = $1)
            AND (within_share OR (room.maker = $2 AND (within_quota OR same_kind)
              AND (name ~ '{MadeByServer}' OR used < now() - $6)))
            AND alarm IS NULL AND greatest(taken, visited) = used
          ORDER BY CASE WHEN used >= now() - $6 THEN rooms END DESC NULLS FIRST, used
          LIMIT 1 FOR UPDATE OF world SKIP LOCKED),
        {OldRooms.DeleteJournals},
        evicted AS ({OldRooms.DeleteWorlds})
        INSERT INTO world (name, epoch, owner, node, maker)
        SELECT $1, 0, gen_random_uuid(), '', $2 FROM share WHERE (within_share AND free > 0) OR EXISTS (SELECT FROM old)
        ON CONFLICT DO NOTHING
        """;

    private readonly Lock _gate = new();

    // Of the last second: all players of a lost world ask at once, and a flood must not have rooms counted each time.
    private readonly Dictionary<string, Task<bool>> _rooms = new(StringComparer.Ordinal);
    private readonly HashSet<string> _refused = new(StringComparer.Ordinal);
    private long _forgottenAt;

    /// <summary>Whether there is a world of that name. If so, it is not deleted before the caller opens it.</summary>
    public async Task<bool> ExistsAsync(string world, CancellationToken cancel)
    {
        const string Sql = """
            WITH asked AS (
              UPDATE world SET visited = now()
              WHERE name = $1 AND alarm IS NULL AND greatest(taken, visited) < now() - $2 / 2)
            SELECT 1 FROM world WHERE name = $1
            """;
        await using var command = data.CreateCommand(Sql, world, OldRooms.Margin);
        return await command.ExecuteScalarAsync(cancel) is not null;
    }

    /// <summary>Whether a world runs, or will be started without a player.</summary>
    public async Task<bool> IsAwakeAsync(string world, CancellationToken cancel)
    {
        // RoomAlarms postpones the alarms of a failed node's rooms while it restarts them.
        const string Sql = "SELECT 1 FROM world WHERE name = $1 AND alarm IS NOT NULL";
        await using var command = data.CreateCommand(Sql, world);
        return await command.ExecuteScalarAsync(cancel) is not null;
    }

    /// <summary>The rooms that count for <see cref="ServerOptions.RoomsMax"/>.</summary>
    public async Task<long> CountAsync(CancellationToken cancel)
    {
        await using var command = data.CreateCommand("SELECT count(maker) FROM world");
        return (long)(await command.ExecuteScalarAsync(cancel))!;
    }

    /// <summary>Makes a room unless it is there; false: the address gets no more of so many rooms.</summary>
    public Task<bool> TryMakeAsync(string room, string address, int roomsMax, int perAddressMax)
    {
        lock (_gate)
        {
            if (time.GetElapsedTime(_forgottenAt) > RememberFor)
            {
                _forgottenAt = time.GetTimestamp();
                _rooms.Clear();
                _refused.Clear();
            }

            if (!_rooms.TryGetValue(room, out var made))
                _rooms[room] = made = Task.Run(() => MakeAsync(room, address, roomsMax, perAddressMax));
            return made;
        }
    }

    private async Task<bool> MakeAsync(string room, string address, int roomsMax, int perAddressMax)
    {
        if (await ExistsAsync(room, CancellationToken.None))
            return true;
        if (!WasRefused(address))
        {
            List<AddressPrefix> prefixes = [];
            foreach (var prefix in AddressPrefix.Of(address))
                prefixes.Add(prefix);
            await using var command = data.CreateCommand(
                Make,
                room,
                address,
                roomsMax,
                AddressSlots.AlwaysGranted,
                perAddressMax,
                TimeSpan.FromMilliseconds(RoomRetention.AbandonedMs),
                OldRooms.Margin,
                EgregoreWorlds.Address,
                prefixes.Select(prefix => prefix.ToString()).ToArray(),
                prefixes.Select(prefix => prefix.Weight).ToArray(),
                AddressPrefix.Length48
            );
            // Another node may have been faster.
            if (await command.ExecuteNonQueryAsync() == 1 || await ExistsAsync(room, CancellationToken.None))
                return true;
        }

        lock (_gate)
        {
            _refused.Add(address);
            _rooms.Remove(room);
        }

        return false;
    }

    private bool WasRefused(string address)
    {
        lock (_gate)
            return _refused.Contains(address);
    }
}
