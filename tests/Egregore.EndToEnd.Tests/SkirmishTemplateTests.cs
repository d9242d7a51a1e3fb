using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>The shooter template, created and built from the packages alone.</summary>
[Trait("Suite", "Soak")]
public sealed class SkirmishTemplateTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string World = $"(await {CoinRushPlayer.World})";

    [Fact]
    public async Task A_developer_creates_a_shooter_and_players_fight_in_it_and_paint_a_map_for_it()
    {
        using var maker = new Maker();
        await maker.NewFromTemplateAsync("egregore-skirmish");
        Assert.Contains("data/", await File.ReadAllLinesAsync(Path.Combine(maker.Game, ".gitignore")));
        Assert.All(Directory.GetFiles(maker.Game, "*", SearchOption.AllDirectories), file =>
            Assert.DoesNotContain("Skirmish", file + File.ReadAllText(file), StringComparison.OrdinalIgnoreCase)
        );
        Assert.DoesNotMatch(@"\.\./|<!--", await File.ReadAllTextAsync(Path.Combine(maker.Game, "README.md")));
        await maker.RunAsync("build", "MyGame", "-warnaserror");
        using var server = maker.Start("run", "--no-build", "--", "--url", maker.Address);
        await server.WaitForOutputAsync("Open it in two windows");

        await FightAsync(maker);
        await PaintAsync(maker);
    }

    /// <summary>The content module stays interpreted, so calls go from one kind of code to the other.</summary>
    [Fact]
    public async Task They_do_the_same_in_the_compiled_game()
    {
        var compiled = await CompiledSample.PublishAsync("Skirmish");
        using var maker = new Maker();
        using var server = await compiled.ServeAsync(maker);

        await FightAsync(maker);
        await PaintAsync(maker);
    }

    private async Task PaintAsync(Maker maker)
    {
        var studio = maker.Address + "/studio?room=studio";
        await using var cid = await browser.VisitAsync(studio);
        await using (
            Player one = await browser.VisitAsync(studio),
                two = await browser.VisitAsync(studio),
                three = await browser.VisitAsync(studio)
        )
        {
            var key = await File.ReadAllTextAsync(Path.Combine(maker.Game, "data", "operator.key"));
            await StudioTests.EstablishAsync(maker.Address, key.Trim(), [cid, one, two, three]);
            var editor = await StudioTests.NewAsync(cid, "Battle");
            await StudioTests.Field(cid, "name").FillAsync("Pillar");
            foreach (var press in (string[])["ArrowDown", "ArrowRight", "ArrowRight", "2", "Space"])
                await editor.Locator(".board").PressAsync(press);
            await StudioTests.PressAsync(editor, "Share");
            await Assertions.Expect(cid.Page.Locator("#library .state")).ToContainTextAsync("of 3 votes");
        }

        await using var dora = await EnterAsync(maker.Address, "Dora", isPhone: true);
        var match = dora.Page.Url;
        await dora.Page.TapAsync("#open-menu");
        await dora.Page.SelectOptionAsync("[name=map]", new SelectOptionValue { Label = "Pillar" });
        await dora.ScreenshotAsync("skirmish-picker");
        await StudioTests.PressAsync(dora.Page.Locator("#picker"), "Start");
        await dora.Page.WaitForURLAsync(address =>
            address != match && address.Contains("?room=", StringComparison.Ordinal)
        );
        await dora.UntilAsync(
            $"(await {World}.brief()).tiles.split('\\n')[1].startsWith('#.#.') && {World}.rounds.get(0)"
        );

        // Alone now, Cid plays a new draft straight from the editor.
        var weapon = await StudioTests.NewAsync(cid, "Weapon");
        await StudioTests.Field(cid, "name").FillAsync("Pea shooter");
        await StudioTests.PressAsync(weapon, "Play");
        await cid.Page.WaitForURLAsync(address => address.Contains("?weapon=", StringComparison.Ordinal));
        await cid.Page.ClickAsync("#start .primary");
        await cid.Page.WaitForURLAsync(address => address.Contains("?room=", StringComparison.Ordinal));
        Assert.All([cid, dora], player => Assert.Empty(player.Errors));
    }

    private async Task FightAsync(Maker maker)
    {
        await using var ada = await EnterAsync(maker.Address, "Ada", isPhone: false);
        await using var bob = await EnterAsync(maker.Address, "Bob", isPhone: true);
        await ada.UntilAsync($"{World}.players.some((p) => p.name.endsWith('(bot)'))");
        await bob.Page.EvaluateAsync(
            $$"""
            async () => {
              const world = {{World}};
              window.shooters = new Set();
              world.onShot(({ seat }) => shooters.add(world.nameOf(world.fighters.get(seat)?.player ?? '')));
              world.onHit(() => (window.hasHit = true));
            }
            """
        );

        // Ada walks up and shoots with the mouse. Bob shoots with his right thumb.
        await ada.Page.Keyboard.DownAsync("w");
        await bob.UntilAsync($"{World}.players.some((p) => p.name === 'Ada' && p.y < 9)");
        await ada.Page.Keyboard.UpAsync("w");
        await ada.Page.Mouse.MoveAsync(900, 300);
        await ada.Page.Mouse.DownAsync();
        var screen = await bob.Page.Context.NewCDPSessionAsync(bob.Page);
        await screen.SendAsync(
            "Input.dispatchTouchEvent",
            new() { ["type"] = "touchStart", ["touchPoints"] = new[] { new { x = 280, y = 560 } } }
        );
        await bob.UntilAsync("shooters.has('Ada') && shooters.has('Bob') && window.hasHit");
        await ada.Page.Mouse.UpAsync();
        await ada.UntilAsync(
            $"(document.body.dispatchEvent(new KeyboardEvent('keydown', {{ code: 'KeyG', bubbles: true }})), "
                + $"[...{World}.grenades].some((g) => g.body.movedAtMs > 0))"
        );
        await ada.ScreenshotAsync("skirmish-Ada-fight");
        await bob.ScreenshotAsync("skirmish-Bob-fight");

        await ada.Page.Keyboard.DownAsync("Tab");
        await Assertions.Expect(ada.Page.Locator("#scores")).ToContainTextAsync("Bob");
        await ada.ScreenshotAsync("skirmish-Ada-scores");
        Assert.All([ada, bob], player => Assert.Empty(player.Errors));
    }

    private async Task<Player> EnterAsync(string address, string name, bool isPhone)
    {
        var player = await browser.VisitAsync(address, isPhone: isPhone);
        if (!isPhone)
            await player.Page.SetViewportSizeAsync(1280, 720);
        await player.Page.FillAsync("#name", name);
        await player.Page.ClickAsync("#start .primary");
        await player.UntilAsync("/Shoot the (red|blue) team/.test(document.querySelector('#banner').innerText)");
        await player.ScreenshotAsync($"skirmish-{name}-briefing");
        return player;
    }
}
