using System.Text.RegularExpressions;
using Egregore.Games;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>A developer inspects a running game, using only clicks and keys.</summary>
[Trait("Suite", "Full")]
public sealed class InspectTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task A_developer_watches_a_match_and_plays_in_it_by_calling_a_reducer()
    {
        using var server = await ServerProcess.StartAsync(typeof(Parlour).Assembly.Location);
        var link = server.Address + "/inspect" + server.KeyFragment;
        await server.WaitForOutputAsync(link);
        await using var maker = await browser.VisitAsync(link);
        var page = maker.Page;

        // A remote player, who waits for an opponent.
        var ada = await page.RunAndWaitForPopupAsync(() =>
            page.GetByRole(AriaRole.Link, new() { Name = "Another continent" }).ClickAsync()
        );
        await ada.EvaluateAsync(
            "async () => void (window.world = await (await import('/egregore.js')).join({ match: true }))"
        );
        var room = page.Locator("#rooms a");
        var name = await room.TextContentAsync();
        await room.ClickAsync();
        await Assertions.Expect(page.Locator("#place")).ToContainTextAsync(name!);
        await Assertions
            .Expect(page.Locator("#players td").Last)
            .ToHaveTextAsync(new Regex(@"^(1[5-9]\d|[2-9]\d\d) ms$"));

        // The first call makes the developer the second player.
        await GoAsync(page, "3");
        var history = page.Locator("#history li").First;
        await Assertions.Expect(history).ToContainTextAsync("go(3) done in");

        // Two may play. Others can still look, and are told why they cannot call.
        await using var third = await browser.VisitAsync(page.Url.Split('#')[0] + server.KeyFragment);
        await Assertions.Expect(third.Page.Locator("#players tbody tr")).ToHaveCountAsync(2);
        await GoAsync(third.Page, "3");
        await Assertions.Expect(third.Page.Locator("#history")).ToHaveTextAsync("go(3) The room is full.");

        // A row of Ada's shows up, and the developer's next call reaches her page.
        await page.GetByRole(AriaRole.Link, new() { Name = "notes" }).ClickAsync();
        await Assertions.Expect(page.Locator("#rows-note")).ToHaveTextAsync("2 rows");
        await ada.EvaluateAsync("world.cheer()");
        await Assertions.Expect(page.Locator("#rows-note")).ToHaveTextAsync("3 rows");
        await ada.EvaluateAsync("void world.onBang(({ id }) => (document.body.innerText = `bang ${id}`))");
        await page.GetByLabel("x", new() { Exact = true }).FillAsync("7");
        await page.GetByRole(AriaRole.Button, new() { Name = "Call" }).ClickAsync();
        await Assertions.Expect(ada.Locator("body")).ToHaveTextAsync("bang 7");
        Assert.Empty(maker.Errors);
    }

    private static async Task GoAsync(IPage page, string x)
    {
        await page.Locator("#reducer").SelectOptionAsync("go");
        await page.GetByLabel("x", new() { Exact = true }).FillAsync(x);
        await page.Keyboard.PressAsync("Enter");
    }
}
