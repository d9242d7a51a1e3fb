using System.Net.Http.Json;
using Egregore.Client.Internal;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Tests.Support;
using Egregore.World;

namespace Egregore.Client.Tests;

/// <summary>A world of several zones, with a border at x = 256 that players do not notice.</summary>
public sealed class ZoneTests
{
    private static readonly TopDownInput Right = new(127, 0);
    private static readonly TopDownInput Left = new(-127, 0);

    [Fact]
    [Trait("Suite", "Full")]
    public async Task Players_see_across_a_border_and_cross_it_with_their_rows()
    {
        await using var server = await GameServer.StartAsync(() => new Frontier());
        var key = new GameClientOptions { KeyFile = server.FileOf("ada.key") };
        await using var ada = await server.JoinAsync("Ada", key);
        await using var bob = await server.JoinAsync("Bob");
        GameClient[] all = [ada, bob];

        // Ada goes to the left of the border, Bob crosses it.
        await WalkAsync(ada, 235, all);
        await CallAsync(ada, Frontier.Calls.Plant(1, 0), all);
        await CallAsync(ada, Frontier.Calls.Take(1), all);
        await CallAsync(ada, Frontier.Calls.Plant(2, 0), all);
        var session = bob.ClientCore.Session;
        await WalkAsync(bob, 285, all);
        await CallAsync(bob, Frontier.Calls.Plant(3, 0), all);
        Assert.Equal(session, bob.ClientCore.Session);
        Assert.True(Directory.Exists(server.FileOf("data/rooms/z-1-0")));

        // Each sees the other, and the other's flag.
        await GameServer.UntilAsync(
            () =>
                Flags(ada).SequenceEqual([2, 3])
                && Flags(bob).SequenceEqual([2, 3])
                && Sees(ada, bob)
                && Sees(bob, ada),
            all
        );

        // Ada takes a flag on the other side, and keeps her purse.
        await WalkAsync(ada, 250, all);
        await CallAsync(ada, Frontier.Calls.Take(3), all);
        await GameServer.UntilAsync(() => ada.Table<Frontier.Purse, PeerId>().Find(ada.Self)?.Coins == 2, all);
        await GameServer.UntilAsync(() => Flags(bob).SequenceEqual([2]), all);

        // Back again.
        await WalkAsync(bob, 200, all);
        await CallAsync(bob, Frontier.Calls.Take(2), all);
        await GameServer.UntilAsync(() => Flags(ada).Length == 0 && Sees(ada, bob), all);

        // After a restart, the main world sends Ada to the zone in which she disconnected.
        await WalkAsync(ada, 300, all);
        await CallAsync(ada, Frontier.Calls.Plant(4, 0), all);
        await Task.WhenAll(ada.DisposeAsync().AsTask(), bob.DisposeAsync().AsTask());
        await server.StopAsync();
        await server.StartAgainAsync();
        await using var again = await server.JoinAsync("Ada", key);
        Assert.InRange(again.Players[0].X, 290, 310);
        await GameServer.UntilAsync(() => again.Table<Frontier.Purse, PeerId>().Find(again.Self)?.Coins == 2, [again]);

        // A newcomer that asks for a zone by its name is admitted, too.
        await using var cay = await server.JoinAsync("Cay", new GameClientOptions { Room = "z-1-0" });
        Assert.True(cay.IsLive);

        // A spectator is handed to the zone at which it looks.
        await using var sam = await server.JoinAsync("Sam", new GameClientOptions { Spectate = true });
        sam.LookAt(Position.At(300, 8));
        await GameServer.UntilAsync(() => again.Spectators.Contains(sam.Self) && Flags(sam).Contains(4), [again, sam]);
    }

    [Fact]
    public async Task The_socket_to_the_next_zone_is_open_before_the_player_crosses()
    {
        await using var server = await GameServer.StartAsync(
            () => new Frontier(),
            options => options with { DirectLinks = false }
        );
        await using var ada = await server.JoinAsync("Ada");
        await WalkAsync(ada, 280, [ada]);
        await CallAsync(ada, Frontier.Calls.Plant(1, 0), [ada]);

        // She walks less than one cell into the main world, which has her socket but not her session.
        using var http = server.NewOperator();
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (await http.GetFromJsonAsync<WorldStats>("api/stats", limit.Token) is not { Sessions: 0, Connections: 1 })
        {
            await WalkAsync(ada, 250, [ada]);
            await WalkAsync(ada, 280, [ada]);
        }
    }

    private static int[] Flags(GameClient client) =>
        [.. client.Table<Frontier.Flag, int>().Rows.Select(flag => flag.Id)];

    private static bool Sees(GameClient one, GameClient other) =>
        one.Players.Any(player => player.Id == other.Self && Math.Abs(player.X - other.Players[0].X) < 2);

    [Fact]
    public async Task A_player_who_leaves_while_running_returns_at_the_servers_position()
    {
        await using var server = await GameServer.StartAsync(() => new Quarry());
        var key = new GameClientOptions { KeyFile = server.FileOf("ada.key") };
        var ada = await server.JoinAsync("Ada", key);
        await using (ada)
            await WalkAsync(ada, 10, [ada]);

        await using var again = await server.JoinAsync("Ada", key);
        await GameServer.UntilAsync(() => again.ClientCore.Player.HasBegun, [again]);
        // The server is behind her by her lead, which is less than a second's run. Players spawn beyond 85.
        Assert.InRange(again.ClientCore.Player.Position.X, 0, ada.ClientCore.Player.Position.X + 60);
    }

    private static Task WalkAsync(GameClient client, int x, GameClient[] all) =>
        GameServer.UntilAsync(() => Walk(client, x), all);

    /// <summary>Walks towards x, and returns true once the player has arrived.</summary>
    private static bool Walk(GameClient client, int x)
    {
        var offset = x - client.Players[0].X;
        client.Move(
            Math.Abs(offset) < 4 ? default
            : offset > 0 ? Right
            : Left
        );
        return Math.Abs(offset) < 4;
    }

    private static async Task CallAsync(GameClient client, ReducerCall call, GameClient[] all)
    {
        var answer = client.CallAsync(call);
        await GameServer.UntilAsync(() => answer.IsCompleted, all, 20);
        await answer;
    }
}
