using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

[Trait("Suite", "Full")]
public sealed class AmoebaPageTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Own = "world.blobs.filter((blob) => blob.owner === world.self)";

    // Points at the nearest pellet, with the given kind of pointer.
    private const string Graze = $$"""
        async (pointerType) => {
          const world = (window.world = await {{CoinRushPlayer.World}});
          world.onFrame(() => {
            const at = {{Own}}[0]?.at;
            const ways = at ? [...world.pellets].map((one) => [one.at.x - at.x, one.at.y - at.y]) : [];
            const [x, y] = ways.sort((a, b) => Math.hypot(...a) - Math.hypot(...b))[0] ?? [0, 0];
            const [clientX, clientY] = [innerWidth / 2 + 300 * x, innerHeight / 2 + 300 * y];
            const event = new PointerEvent('pointermove', { clientX, clientY, pointerType });
            document.querySelector('canvas').dispatchEvent(event);
          });
        }
        """;

    [Fact]
    public async Task Players_graze_and_split_with_a_mouse_and_with_a_finger()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Amoeba"));
        await using var ada = await EnterAsync(server.Address, "Ada", isPhone: false);
        await using var bob = await EnterAsync(server.Address, "Bob", isPhone: true);

        await GrowAsync(ada);
        await ada.Page.Mouse.ClickAsync(700, 300);
        await ada.UntilAsync($"{Own}.length > 1");
        await ada.ScreenshotAsync("amoeba");

        await GrowAsync(bob);
        await bob.Page.TapAsync("#split");
        await bob.UntilAsync($"{Own}.length > 1");
        await bob.ScreenshotAsync("amoeba-phone");

        await Expect(bob.Page.Locator("#leaders li")).ToHaveCountAsync(10);
        Assert.All([ada, bob], player => Assert.Empty(player.Errors));
    }

    /// <summary>A bot may eat the player meanwhile, so this waits for each pellet, and not for the goal.</summary>
    private static async Task GrowAsync(Player player)
    {
        const string Mass = $"({Own}[0]?.mass ?? 0)";
        for (var pellets = 0; await player.EvaluateAsync<int>(Mass) is < 34 and var mass; pellets++)
        {
            Assert.InRange(pellets, 0, 500);
            await player.UntilAsync($"{Mass} !== {mass}");
        }
    }

    private async Task<Player> EnterAsync(string address, string name, bool isPhone)
    {
        var player = await browser.VisitAsync(address, isPhone: isPhone);
        if (!isPhone)
            await player.Page.SetViewportSizeAsync(800, 500);
        await player.Page.FillAsync("#name", name);
        await player.Page.ClickAsync("#start .primary");
        await Expect(player.Page.Locator("#mass")).ToContainTextAsync("Mass");
        await player.Page.EvaluateAsync(Graze, isPhone ? "touch" : "mouse");
        return player;
    }
}
