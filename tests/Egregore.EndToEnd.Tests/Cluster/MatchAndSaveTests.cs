using System.Net.Http.Json;
using Egregore.Client;
using Egregore.Client.Internal;
using Egregore.Games;
using Egregore.Server.Nodes;
using Egregore.Tools.Bench.Nodes;

namespace Egregore.Cluster.Tests;

/// <summary>Players ask different nodes, and their rooms run on any of them.</summary>
[Trait("Suite", "Full")]
public sealed class MatchAndSaveTests(Postgres postgres) : IClassFixture<Postgres>
{
    private static readonly GameClientOptions Any = new() { Room = RoomChoice.Match(), Direct = false };

    [Fact]
    public async Task Matches_form_and_saves_load_across_nodes_even_after_the_queues_node_dies()
    {
        var game = typeof(Cellar).Assembly.Location;
        var nodes = await Startup.AllAsync(3, _ => Node.StartAsync(postgres.Database, game));
        var owner = new GameClientOptions { KeyFile = Path.GetTempFileName(), Direct = false };
        File.Delete(owner.KeyFile);
        try
        {
            // The second player comes before the lobby has heard of the room, and the third after that.
            await using var ada = await JoinAsync(nodes[0], Any with { KeyFile = owner.KeyFile });
            await using var bob = await JoinAsync(nodes[1], Any);
            await UpdateUntilAsync(LobbyKnowsAsync(nodes[2], ada.Room!, players: 2), ada, bob);
            await using var cay = await JoinAsync(nodes[2], Any);
            Assert.Equal((ada.Room, ada.Room), (bob.Room, cay.Room));
            await UpdateUntilAsync(
                Task.WhenAll(ada.CallAsync(Cellar.Calls.Fill(40, 1_000)), ada.CallAsync(Cellar.Calls.Save(0, ""))),
                ada
            );
            var file = await GameClient.DownloadSaveAsync(nodes[1].Address, owner, slot: 0);

            var doubles = Any with { RoomOptions = new Cellar.Rules(TeamSize: 2) };
            var party = doubles with { Room = RoomChoice.Match(new MatchParty("our-secret", Size: 2)) };
            using var http = new HttpClient { BaseAddress = nodes[0].Address };
            var main = await new ServerLogin(http).FindAsync("/ws", CancellationToken.None);
            var others = Array.FindAll(nodes, node => node.Address.Port != main.Port);
            List<Task<GameClient>> joins =
            [
                JoinAsync(others[0], doubles),
                JoinAsync(others[0], party),
                JoinAsync(others[1], party),
                JoinAsync(others[1], party),
            ];
            // One is too many, and its refusal shows that the other two are in the queue.
            var extra = await Task.WhenAny(joins).WaitAsync(Patience.Time);
            Assert.Contains("This party is full", (await Assert.ThrowsAnyAsync<Exception>(() => extra)).Message);
            joins.Remove(extra);
            nodes.Except(others).Single().Kill();
            var four = await Task.WhenAll([.. joins, JoinAsync(others[1], doubles)]).WaitAsync(Patience.Time);
            Assert.Single(four.DistinctBy(client => client.Room));
            Array.ForEach(four, client => client.Dispose());

            await using var fromSlot = await JoinAsync(others[0], owner with { Room = RoomChoice.FromSlot(0) });
            await using var fromFile = await JoinAsync(
                others[1],
                new() { Room = RoomChoice.FromFile(file), Direct = false }
            );
            Assert.All([fromSlot, fromFile], client => Assert.Equal(40, client.Table<Cellar.Barrel, int>().Count));
        }
        finally
        {
            Array.ForEach(nodes, node => node.Dispose());
            File.Delete(owner.KeyFile);
        }
    }

    private static Task<GameClient> JoinAsync(Node node, GameClientOptions options) =>
        GameClient.JoinAsync(node.Address, new Cellar(), options);

    private static async Task LobbyKnowsAsync(Node node, string room, int players)
    {
        using var http = new HttpClient { BaseAddress = node.Address };
        http.DefaultRequestHeaders.Authorization = new("Bearer", node.Key);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (await poll.WaitForNextTickAsync())
        {
            var report = await http.GetFromJsonAsync<NodesReport>("api/nodes");
            if (report!.Worlds.Any(world => world.Name == room && world.Players == players))
                return;
        }
    }

    private static async Task UpdateUntilAsync(Task task, params GameClient[] clients)
    {
        for (task = task.WaitAsync(Patience.Time); !task.IsCompleted; await Task.Delay(5))
            Array.ForEach(clients, client => client.Update());
        await task;
    }
}
