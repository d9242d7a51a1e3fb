using System.Runtime.InteropServices;
using System.Text.Json;
using Egregore.Cluster.Storage;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Npgsql;

namespace Egregore.Cluster.Worlds;

/// <summary>The periodic work for rooms, which <see cref="NodeUpkeep"/> runs.</summary>
internal sealed class RoomUpkeep(
    INodes nodes,
    HostedWorlds worlds,
    NewRooms rooms,
    RoomRetention retention,
    ServerOptions options,
    IGrainFactory grains,
    NpgsqlDataSource data,
    TimeProvider time
)
{
    private const int WokenAtOnce = 16;
    private const int WakeRetryMs = 30_000;

    // Postponing its alarm claims a room, and causes a retry if it does not start.
    private const string Claim = """
        UPDATE world SET alarm = @retryMs WHERE name IN (
          SELECT name FROM world WHERE alarm <= @dueMs AND node <> ALL(@others) AND name <> ALL(@running)
          ORDER BY alarm LIMIT @WokenAtOnce FOR UPDATE SKIP LOCKED)
        RETURNING name
        """;

    private bool _hadPlayers;

    /// <summary>Reports this node's worlds to the lobby, unless they are empty and were so before.</summary>
    public async Task ReportAsync(CancellationToken cancel)
    {
        var players = worlds.Players().Select(world => (world.World, Bytes(world.Players))).ToArray();
        var matches = worlds
            .Matches()
            .Select(one =>
                (one.Room, Bytes(one.Players), one.Members is { } ids ? Bytes(ids) : null, one.Vacancy?.ToArray())
            )
            .ToArray();
        var listed = worlds.Listed();
        var hasPlayers = players.Length + matches.Length + listed.Count > 0;
        if (!hasPlayers && !_hadPlayers)
            return;
        _hadPlayers = hasPlayers;
        await grains
            .GetGrain<ILobbyGrain>(0)
            .ReportAsync(nodes.Here, players, matches, JsonSerializer.SerializeToUtf8Bytes(listed))
            .WaitAsync(TimeSpan.FromMilliseconds(ClusterNodes.CallMs), cancel);

        static byte[] Bytes(PeerId[] ids) => MemoryMarshal.AsBytes<PeerId>(ids).ToArray();
    }

    /// <summary>Wakes rooms for their scheduled calls: those that ran here last, and those of failed nodes.</summary>
    public async Task WakeAsync(CancellationToken cancel)
    {
        List<string> due;
        do
        {
            var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
            var values = new
            {
                dueMs = nowMs + RoomRules.WakeEarlyMs,
                retryMs = nowMs + WakeRetryMs,
                others = nodes.All.Select(node => node.OriginalString).Where(node => node != nodes.Here).ToArray(),
                running = worlds.Rooms().ToArray(),
                WokenAtOnce,
            };
            due = await data.QueryAsync<string>(Claim, values, cancel);
            await Task.WhenAll(due.Select(room => nodes.FindAsync(room, cancel)));
        } while (due.Count == WokenAtOnce);
    }

    /// <summary>Deletes expired rooms, and counts the others.</summary>
    public async Task ExpireAsync(CancellationToken cancel)
    {
        await OldRooms.DeleteAsync(data, worlds.Players().Select(world => world.World), retention, cancel);
        retention.Report(await rooms.CountAsync(cancel), options.RoomsMax * Math.Max(1L, nodes.All.Count));
    }
}
