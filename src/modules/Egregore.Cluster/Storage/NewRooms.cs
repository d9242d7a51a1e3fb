using Egregore.Authority.Routing;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>Makes rooms in the database. Addresses share them by the rule of <see cref="AddressSlots"/>.</summary>
/// <remarks>Any thread. Requests at the same moment can each take the last place, one for each connection.</remarks>
internal sealed class NewRooms(NpgsqlDataSource data, TimeProvider time)
{
    private static readonly TimeSpan RememberFor = TimeSpan.FromSeconds(1);

    // A match's room stays for a day, although it is over much sooner: it counts for ten minutes.
    private const string Make = """
        INSERT INTO world (name, epoch, owner, node, maker)
        SELECT $1, 0, gen_random_uuid(), '', $2 FROM world
        WHERE maker IS NOT NULL AND (name NOT LIKE 'm-%' OR taken > now() - interval '10 minutes')
        HAVING count(*) < $3 AND count(*) FILTER (WHERE maker = $2) < greatest($3 - count(*), $4)
          AND ($1 LIKE 'm-%' OR count(*) FILTER (WHERE maker = $2 AND name NOT LIKE 'm-%') < $5)
        ON CONFLICT DO NOTHING
        """;

    private readonly Lock _gate = new();

    // Of the last second: all players of a lost world ask at once, and a flood must not have rooms counted each time.
    private readonly Dictionary<string, Task<bool>> _rooms = new(StringComparer.Ordinal);
    private readonly HashSet<string> _refused = new(StringComparer.Ordinal);
    private long _forgottenAt;

    /// <summary>Whether there is a world of that name.</summary>
    public async Task<bool> ExistsAsync(string world, CancellationToken cancel)
    {
        await using var command = data.CreateCommand("SELECT 1 FROM world WHERE name = $1", world);
        return await command.ExecuteScalarAsync(cancel) is not null;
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
            await using var command = data.CreateCommand(
                Make,
                room,
                address,
                roomsMax,
                AddressSlots.AlwaysGranted,
                perAddressMax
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
