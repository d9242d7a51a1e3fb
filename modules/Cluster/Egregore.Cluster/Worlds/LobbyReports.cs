using System.Runtime.InteropServices;
using System.Text.Json;
using Egregore.Protocol;
using Egregore.Server.Nodes;

namespace Egregore.Cluster.Worlds;

/// <summary>Tells the lobby of this node's players and rooms. <see cref="NodeUpkeep"/> runs it.</summary>
internal sealed class LobbyReports(INodes nodes, HostedWorlds worlds, IGrainFactory grains)
{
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
}
