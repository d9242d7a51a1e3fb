using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>A board game for two, in rooms that a match fills, played by clicks.</summary>
[Trait("Suite", "Full")]
public sealed class FourInARowTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task A_match_brings_two_together_who_play_until_one_has_won()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("FourInARow"));
        await using var ada = await browser.PlayAsync(server.Address, "Ada");
        await SeesAsync(ada, "Waiting for somebody to play with…", discs: 0);
        await using var bob = await browser.PlayAsync(server.Address, "Bob");
        await SeesAsync(ada, "Your turn: you are red.", discs: 0);
        await SeesAsync(bob, "Ada thinks…", discs: 0);
        await using var eve = await browser.PlayAsync(server.Address, "Eve");
        await SeesAsync(eve, "Waiting for somebody to play with…", discs: 0);

        await DropAsync(ada, 1);
        await SeesAsync(bob, "Your turn: you are yellow.", discs: 1);
        await DropAsync(bob, 2);
        await SeesAsync(ada, "Your turn: you are red.", discs: 2);

        // A page that is loaded again goes on where it was.
        await bob.Page.ReloadAsync();
        await SeesAsync(bob, "Ada thinks…", discs: 2);
        await ada.Page.ReloadAsync();
        await SeesAsync(ada, "Your turn: you are red.", discs: 2);

        for (var i = 0; i < 2; i++)
        {
            await DropAsync(ada, 1);
            await DropAsync(bob, 2);
        }

        await DropAsync(ada, 1);
        await SeesAsync(ada, "You have won!", discs: 7);
        await SeesAsync(bob, "Ada has won.", discs: 7);
        await SeesAsync(eve, "Waiting for somebody to play with…", discs: 0);

        await bob.Page.ClickAsync("text=Play again");
        await SeesAsync(bob, "Your turn: you are yellow.", discs: 0);

        // A player who replaces one who left begins a new match.
        await DropAsync(bob, 3);
        await SeesAsync(ada, "Your turn: you are red.", discs: 1);
        await bob.Page.EvaluateAsync("async () => (await (await import('/egregore.js')).join()).leave()");
        await SeesAsync(ada, "Waiting for somebody to play with…", discs: 1);
        Assert.All([ada, bob, eve], player => Assert.Empty(player.Errors));
    }

    [Fact]
    public async Task A_match_goes_on_after_its_server_was_killed()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("FourInARow"));
        await using var ada = await browser.PlayAsync(server.Address, "Ada");
        await SeesAsync(ada, "Waiting for somebody to play with…", discs: 0);
        await using var bob = await browser.PlayAsync(server.Address, "Bob");
        await DropAsync(ada, 1);
        await SeesAsync(bob, "Your turn: you are yellow.", discs: 1);

        await server.KillAsync();
        await server.RestartAsync(ServerProcess.Game("FourInARow"));
        await DropAsync(bob, 2);
        await SeesAsync(ada, "Your turn: you are red.", discs: 2);
    }

    [Fact]
    public async Task After_a_kill_newcomers_get_the_seats_of_players_who_never_come_back()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("FourInARow"));
        await using (var ada = await EnterBlueAsync(server))
        await using (var bob = await EnterBlueAsync(server))
        {
            await ada.UntilAsync("window.world?.seats.size === 2");
            await server.KillAsync();
        }

        // The room is full until the time to resume is over, and never has more seats than two.
        await server.RestartAsync(ServerProcess.Game("FourInARow"));
        await using var eve = await EnterBlueAsync(server);
        await using var max = await EnterBlueAsync(server);
        await eve.UntilAsync("window.world");
        await max.UntilAsync("window.world");
        await eve.UntilAsync($"world.seats.get('{await max.EvaluateAsync<string>("world.self")}')");
        Assert.Equal("1,2", await eve.EvaluateAsync<string>("`${[...world.seats].map((seat) => seat.number).sort()}`"));
    }

    /// <summary>An empty page that waits for a seat in the room blue.</summary>
    private async Task<Player> EnterBlueAsync(ServerProcess server)
    {
        var player = await browser.VisitAsync(server.Address + "/health");
        await player.Page.EvaluateAsync(
            """
            async () => void (await import('/egregore.js')).join({ room: 'blue', onStatus() {} })
              .then((world) => (window.world = world))
            """
        );
        return player;
    }

    /// <summary>Clicks a column, once it is the player's turn.</summary>
    private static Task DropAsync(Player player, int column) =>
        player.Page.GetByRole(AriaRole.Button, new PageGetByRoleOptions { Name = $"Column {column}" }).ClickAsync();

    private static Task SeesAsync(Player player, string status, int discs) =>
        player.UntilAsync(
            $"document.querySelector('#status').innerText === '{status}' "
                + $"&& document.querySelectorAll('#board i:is(.red, .yellow)').length === {discs}"
        );
}
