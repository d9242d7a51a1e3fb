namespace Egregore.EndToEnd.Tests;

/// <summary>A game of one class and one page, played with the arrow keys.</summary>
[Collection(nameof(Journeys))]
public sealed class CoinRushTests(BrowserFixture browser)
{
    [Fact]
    public async Task Players_see_each_other_move_and_a_score_outlives_a_killed_server()
    {
        var game = ServerProcess.Game("CoinRush");
        using var server = await ServerProcess.StartAsync(game);
        await using var ada = await browser.PlayAsync(server.Address, "Ada");
        await using var bob = await browser.PlayAsync(server.Address, "Bob");
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");
        await CoinRushPlayer.MovesAsync(bob, ada, "Bob");

        await CoinRushPlayer.CollectAsync(ada);
        foreach (var player in new[] { ada, bob })
            await player.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");

        // They talk, and what one writes is a text to the other.
        const string Words = "<img src=x onerror=alert(1)> Grüße!";
        await bob.EvaluateAsync<string>(
            $"(async () => void (await {CoinRushPlayer.World}).onSay((said) => (window.said = said)))()"
        );
        Assert.True(await ada.EvaluateAsync<bool>($"(async () => (await {CoinRushPlayer.World}).say('{Words}'))()"));
        await bob.UntilAsync($"window.said?.name === 'Ada' && window.said.text === '{Words}'");

        // The server is killed: both are told, and still see each other move.
        foreach (var player in new[] { ada, bob })
            await player.UntilAsync($"(await {CoinRushPlayer.World}).players.some((p) => p.way === 'direct')");
        await server.KillAsync();
        foreach (var player in new[] { ada, bob })
        {
            await player.UntilAsync(CoinRushPlayer.IsConnecting);
            await player.UntilAsync("/Trying again/.test(document.body.innerText)");
        }

        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");

        // It comes back: the pages go on by themselves, and who comes now sees the score as well.
        await server.RestartAsync(game);
        foreach (var player in new[] { ada, bob })
            await player.UntilAsync(CoinRushPlayer.IsLive);
        await using var eve = await browser.PlayAsync(server.Address, "Eve");
        foreach (var player in new[] { ada, bob, eve })
            await player.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");
        Assert.All([ada, bob, eve], player => Assert.Empty(player.Errors));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_page_that_loads_while_the_server_restarts_begins_when_it_is_back()
    {
        var game = ServerProcess.Game("CoinRush");
        using var server = await ServerProcess.StartAsync(game);
        await using var ada = await browser.VisitAsync(server.Address + "/icon.svg");
        await ada.Page.RouteAsync("**/_egregore/Egregore.Mesh*", async route =>
        {
            await server.KillAsync();
            await route.AbortAsync();
        });
        await ada.Page.GotoAsync(server.Address + "/?name=Ada");
        await ada.UntilAsync("/begins when it is back/.test(document.body.innerText)");

        await ada.Page.UnrouteAllAsync();
        await server.RestartAsync(game);
        await ada.UntilAsync(CoinRushPlayer.IsLive);
    }
}
