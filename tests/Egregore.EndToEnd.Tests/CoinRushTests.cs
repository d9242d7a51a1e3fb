namespace Egregore.EndToEnd.Tests;

/// <summary>A game of one class and one page, played with the arrow keys.</summary>
[Collection(nameof(Journeys))]
public sealed class CoinRushTests(BrowserFixture browser)
{
    [Fact]
    [Trait("Suite", "Full")]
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

        // They chat, and the other page shows markup as plain text.
        const string ChatText = "<img src=x onerror=alert(1)> Grüße!";
        await bob.EvaluateAsync<string>(
            $"(async () => void (await {CoinRushPlayer.World}).onSay((said) => (window.said = said)))()"
        );
        Assert.True(await ada.EvaluateAsync<bool>($"(async () => (await {CoinRushPlayer.World}).say('{ChatText}'))()"));
        await bob.UntilAsync($"window.said?.name === 'Ada' && window.said.text === '{ChatText}'");

        // The server is killed: both are notified, and still see each other move.
        foreach (var player in new[] { ada, bob })
            await player.UntilAsync("/1 direct link/.test(document.body.innerText)");
        await server.KillAsync();
        foreach (var player in new[] { ada, bob })
        {
            await player.UntilAsync(CoinRushPlayer.IsConnecting);
            await player.UntilAsync("/Trying again/.test(document.body.innerText)");
        }

        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");

        // The server restarts: the pages reconnect automatically, and a new player also sees the score.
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
    public async Task One_player_gives_a_name_and_uses_wasd_and_another_wins_a_round_by_touch()
    {
        const string World = $"(await {CoinRushPlayer.World})";
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("CoinRush"));
        await using var ada = await browser.VisitAsync(server.Address);
        await ada.Page.SetViewportSizeAsync(1280, 720);
        await ada.Page.GetByLabel("Your name").FillAsync("Ada");
        await ada.Page.Keyboard.PressAsync("Enter");
        await ada.UntilAsync("!document.querySelector('#start')");
        // A reload asks nothing.
        await ada.Page.ReloadAsync();
        await using var bob = await browser.VisitAsync(server.Address + "/?name=Bob", isPhone: true);
        await bob.UntilAsync($"{World}.players.some((p) => p.name === 'Ada')");
        await ada.UntilAsync("/\\d+ ms · 1 direct link/.test(document.body.innerText)");

        await ada.Page.Keyboard.DownAsync("w");
        await bob.UntilAsync($"{World}.players.some((p) => p.name === 'Ada' && p.y < 12)");
        await ada.Page.Keyboard.UpAsync("w");

        // Bob keeps a finger on the nearest coin.
        var screen = await bob.Page.Context.NewCDPSessionAsync(bob.Page);
        for (var (type, isPictured) = ("touchStart", false); ; type = "touchMove")
        {
            var at = await bob.EvaluateAsync<double[]>(
                $$"""
                (async () => {
                  const { me, coins, scores, self } = {{World}};
                  const far = (coin) => Math.hypot(coin.x - me.x, coin.y - me.y);
                  const [coin] = [...coins].sort((a, b) => far(a) - far(b));
                  const { left, top, width } = document.querySelector('canvas').getBoundingClientRect();
                  if (performance.now() > 180_000) throw new Error('no win within three minutes');
                  if (/won/.test(document.querySelector('#news').innerText)) return [];
                  return [left + (coin.x * width) / 40, top + (coin.y * width) / 40, scores.get(self)?.coins ?? 0];
                })()
                """
            );
            if (at is not [var x, var y, var coins])
                break;
            await screen.SendAsync(
                "Input.dispatchTouchEvent",
                new() { ["type"] = type, ["touchPoints"] = new[] { new { x, y } } }
            );
            if (coins < 3 || isPictured)
                continue;
            await ada.ScreenshotAsync("coin-rush-desktop");
            await bob.ScreenshotAsync("coin-rush-phone");
            isPictured = true;
        }

        await ada.UntilAsync("/Bob won/.test(document.body.innerText)");
        Assert.All([ada, bob], player => Assert.Empty(player.Errors));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_page_that_loads_while_the_server_restarts_begins_when_it_is_back()
    {
        var game = ServerProcess.Game("CoinRush");
        using var server = await ServerProcess.StartAsync(game);
        await using var ada = await browser.VisitAsync(server.Address + "/icon.svg");
        await CoinRushPlayer.WaitForDotnetAsync(ada);
        await ada.Page.RouteAsync("**/_egregore/Egregore.Client.Core*", async route =>
        {
            await server.KillAsync();
            await route.AbortAsync();
        });
        await ada.Page.GotoAsync(server.Address + "/?name=Ada");
        await ada.UntilAsync("/start when it is back/.test(document.body.innerText)");

        await ada.Page.UnrouteAllAsync();
        await server.RestartAsync(game);
        await ada.UntilAsync(CoinRushPlayer.IsLive);
    }
}
