namespace Egregore.EndToEnd.Tests;

/// <summary>Several players on one page of Football.</summary>
[Trait("Suite", "Full")]
public sealed class LocalPlayersTests(BrowserFixture chromium) : IClassFixture<BrowserFixture>
{
    private const string Watch = """
        async () => {
          window.world = await (await import('/egregore.js')).join();
          window.named = (name) => world.players.find((player) => player.name === name);
          // The next goal replaces a used power-up.
          const isUsed = ({ player, power }) => player === named('Player 2')?.id && power === 'None';
          world.onChange(() => (window.hasUsedPower ||= [...world.powerUps].some(isUsed)));
          window.pad = { index: 0, axes: [0, 0], buttons: [] };
          navigator.getGamepads = () => [pad];
        }
        """;

    private const string IsPlaying = "document.querySelector('#pings li') !== null";

    [Fact]
    public async Task Two_share_a_keyboard_and_a_third_joins_on_a_gamepad()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"));
        await using var ada = await chromium.VisitAsync(server.Address);
        var (page, keys) = (ada.Page, ada.Page.Keyboard);
        await page.SetViewportSizeAsync(1100, 700);
        await page.FillAsync("[name=name]", "Ada");
        await page.ClickAsync("text=Play with friends");
        await ada.UntilAsync(IsPlaying);
        await page.EvaluateAsync(Watch);

        await keys.PressAsync("Enter");
        await ada.UntilAsync("!!named('Player 2')");
        await page.EvaluateAsync("pad.buttons[9] = { pressed: true }; pad.axes = [1, 0]");
        await keys.DownAsync("KeyW");
        await keys.DownAsync("ArrowDown");
        await ada.UntilAsync("world.me.move.y < 0 && named('Player 2').move.y > 0 && named('Player 3')?.move.x > 0");
        await keys.DownAsync("ShiftRight");
        await ada.UntilAsync("window.hasUsedPower");
        await ada.ScreenshotAsync("football-local");
        var third = await page.EvaluateAsync<string>("named('Player 3').id");

        await keys.PressAsync("Backspace");
        await ada.UntilAsync("!named('Player 2') && [...world.members].length === 2");
        await page.ReloadAsync();
        await ada.UntilAsync(IsPlaying);
        await page.EvaluateAsync(Watch);
        await ada.UntilAsync($"named('Player 3')?.way === null && !!world.powerUps.get('{third}')");
        Assert.Equal("rejected", await page.EvaluateAsync<string>("world.addSeat({ number: 4 }).catch((e) => e.code)"));
        Assert.Empty(ada.Errors);
    }
}
