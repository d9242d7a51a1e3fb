using Egregore.Markets;

namespace Egregore.EndToEnd.Tests;

[Trait("Suite", "Full")]
public sealed class SharedTableTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Top = "board.top.map((one) => `${one.rank} ${one.name} ${one.score}`).join()";

    [Fact]
    public async Task A_page_sees_its_wallet_and_a_leaderboard_change_in_another_room_even_after_a_kill()
    {
        var game = typeof(Market).Assembly.Location;
        using var server = await ServerProcess.StartAsync(game);
        await using var ada = await JoinAsync(server, "Ada", room: "a");
        await using var bob = await JoinAsync(server, "Bob", room: "b");
        var adasId = await ada.EvaluateAsync<string>("world.self");

        await bob.Page.EvaluateAsync("(player) => world.reducers.move(player, 30, 1)", adasId);
        await ada.UntilAsync($"world.wallets.get(world.self).coins === 70 && {Top} === '1 Bob 100,2 Ada 70'");
        Assert.Equal(1, await ada.EvaluateAsync<int>("world.wallets.size"));

        await server.KillAsync();
        await server.RestartAsync(game);
        await bob.Page.EvaluateAsync("() => world.reducers.move(world.self, 50, 1)");
        await ada.UntilAsync($"{Top} === '1 Ada 70,2 Bob 50' && board.own.rank === 1 && board.count === 2");
    }

    private async Task<Player> JoinAsync(ServerProcess server, string name, string room)
    {
        var player = await browser.VisitAsync(server.Address + "/health");
        await player.Page.EvaluateAsync(
            """
            async (options) => {
              window.world = await (await import('/egregore.js')).join(options);
              window.board = world.leaderboard('wallets.coins');
            }
            """,
            new { name, room }
        );
        return player;
    }
}
