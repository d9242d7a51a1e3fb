using Egregore.Server;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>
/// Creates rooms in the database, and evicts old ones to make space, by the same rules as a single server.
/// </summary>
/// <remarks>Thread-safe. Concurrent requests can exceed the limit, by one room for each connection.</remarks>
internal sealed class NewRooms(NpgsqlDataSource data, TimeProvider time)
{
    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(1);

    // See RoomNames.IsReservedName.
    private const string ServerRoomPattern = "^[pm]-|^r-[2-9][2-9a-hjkmnp-z]{9}$";

    // A running room has an alarm. The victim's conditions are on the locked row, so they are checked again if a node
    // has opened it meanwhile.
    private const string CreateSql = $"""
        WITH room AS MATERIALIZED (
          SELECT name, maker, greatest(taken, visited) AS used, (name LIKE 'm-%') = (@room LIKE 'm-%') AS same_kind,
            alarm IS NULL AND retention < 2 AND maker <> @ServerAddress
              AND greatest(taken, visited) < now() - @Margin AS evictable,
            CASE WHEN maker LIKE '%::' THEN left(maker, @SiteLength) ELSE maker END AS site
          FROM world WHERE maker IS NOT NULL),
        total AS (
          SELECT @roomsMax - count(*) AS free,
            count(*) FILTER (WHERE evictable AND used < now() - @abandonedAfter) AS abandoned
          FROM room),
        network AS (
          SELECT weight, count(name) AS own, count(name) FILTER (WHERE same_kind) < weight * @perAddressMax AS has_quota
          FROM unnest(@prefixes, @weights) AS prefixes (prefix, weight)
          LEFT JOIN room ON maker = prefix OR (weight > 1 AND starts_with(maker, prefix)) GROUP BY weight),
        share AS (
          SELECT free, bool_and(has_quota) AS within_quota,
            bool_and(has_quota AND own < greatest(weight * (free + abandoned), @AlwaysGranted)) AS within_share
          FROM total, network GROUP BY free),
        sites AS (SELECT site, count(*) AS rooms FROM room GROUP BY site),
        old AS (
          SELECT world.name FROM world JOIN room USING (name) JOIN sites USING (site), share
          WHERE evictable AND NOT (within_share AND free > 0) AND NOT EXISTS (SELECT FROM room WHERE name = @room)
            AND (within_share OR (room.maker = @address AND (within_quota OR same_kind)
              AND (name ~ '{ServerRoomPattern}' OR used < now() - @abandonedAfter)))
            AND alarm IS NULL AND greatest(taken, visited) = used
          ORDER BY CASE WHEN used >= now() - @abandonedAfter THEN rooms END DESC NULLS FIRST, used
          LIMIT 1 FOR UPDATE OF world SKIP LOCKED),
        {OldRooms.DeleteJournals},
        evicted AS ({OldRooms.DeleteWorlds})
        INSERT INTO world (name, epoch, owner, node, maker)
        SELECT @room, 0, gen_random_uuid(), '', @address FROM share
        WHERE (within_share AND free > 0) OR EXISTS (SELECT FROM old)
        ON CONFLICT DO NOTHING
        """;

    private readonly Lock _gate = new();

    // Caches the results of the last second. A failed world's players all ask at once, and counting rooms is expensive.
    private readonly Dictionary<string, Task<bool>> _rooms = new(StringComparer.Ordinal);
    private readonly HashSet<string> _refused = new(StringComparer.Ordinal);
    private long _clearedAt;

    /// <summary>Whether a world exists. If so, it is not deleted before the caller opens it.</summary>
    public async Task<bool> ExistsAsync(string world, CancellationToken cancel)
    {
        const string Sql = """
            WITH asked AS (
              UPDATE world SET visited = now()
              WHERE name = @world AND alarm IS NULL AND greatest(taken, visited) < now() - @Margin / 2)
            SELECT 1 FROM world WHERE name = @world
            """;
        return await data.QueryAsync<int>(Sql, new { world, OldRooms.Margin }, cancel) is not [];
    }

    /// <summary>Whether a world runs, or will be started without a player.</summary>
    public async Task<bool> IsAwakeAsync(string world, CancellationToken cancel)
    {
        // RoomUpkeep postpones the alarms of a failed node's rooms while it restarts them.
        const string Sql = "SELECT 1 FROM world WHERE name = @world AND alarm IS NOT NULL";
        return await data.QueryAsync<int>(Sql, new { world }, cancel) is not [];
    }

    /// <summary>The rooms that count for <see cref="ServerOptions.RoomsMax"/>.</summary>
    public async Task<long> CountAsync(CancellationToken cancel) =>
        (await data.QueryAsync<long>("SELECT count(maker) FROM world", null, cancel))[0];

    /// <summary>Creates a room unless it exists. Returns false if the address has used up its share.</summary>
    public Task<bool> TryCreateAsync(string room, string address, int roomsMax, int perAddressMax)
    {
        lock (_gate)
        {
            if (time.GetElapsedTime(_clearedAt) > CacheLifetime)
            {
                _clearedAt = time.GetTimestamp();
                _rooms.Clear();
                _refused.Clear();
            }

            if (!_rooms.TryGetValue(room, out var creation))
                _rooms[room] = creation = Task.Run(() => CreateAsync(room, address, roomsMax, perAddressMax));
            return creation;
        }
    }

    private async Task<bool> CreateAsync(string room, string address, int roomsMax, int perAddressMax)
    {
        if (await ExistsAsync(room, CancellationToken.None))
            return true;
        if (!WasRefused(address))
        {
            var values = new
            {
                room,
                address,
                roomsMax,
                perAddressMax,
                prefixes = RoomRules.NetworksOf(address).Select(network => network.Prefix).ToArray(),
                weights = RoomRules.NetworksOf(address).Select(network => network.Weight).ToArray(),
                abandonedAfter = TimeSpan.FromMilliseconds(RoomRetention.AbandonedMs),
                OldRooms.Margin,
                RoomRules.AlwaysGranted,
                RoomRules.ServerAddress,
                RoomRules.SiteLength,
            };
            // Another node may have been faster.
            if (await data.ExecuteAsync(CreateSql, values) == 1 || await ExistsAsync(room, CancellationToken.None))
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
