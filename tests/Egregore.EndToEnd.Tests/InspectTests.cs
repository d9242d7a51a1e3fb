using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>The maker of a game looks into it, with clicks and keys alone.</summary>
[Trait("Suite", "Full")]
public sealed class InspectTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task A_maker_watches_a_match_and_plays_in_it_by_calling_a_reducer()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("FourInARow"));
        var link = server.Address + "/inspect" + server.KeyFragment;
        await server.SaysAsync(link);
        await using var maker = await browser.VisitAsync(link);
        var page = maker.Page;

        // A player from far away, who waits for another one.
        var ada = await page.RunAndWaitForPopupAsync(() =>
            page.GetByRole(AriaRole.Link, new() { Name = "Another continent" }).ClickAsync()
        );
        var room = page.Locator("#rooms a");
        var name = await room.TextContentAsync();
        await room.ClickAsync();
        await Assertions.Expect(page.Locator("#place")).ToContainTextAsync(name!);
        await Assertions
            .Expect(page.Locator("#players td").Last)
            .ToHaveTextAsync(new Regex(@"^(1[5-9]\d|[2-9]\d\d) ms$"));

        // The first call makes the maker the second player, who does not begin.
        await page.GetByLabel("column").FillAsync("3");
        await page.Keyboard.PressAsync("Enter");
        var history = page.Locator("#history li").First;
        await Assertions.Expect(history).ToHaveTextAsync("drop(3) It is not your turn.");

        // Two may play. Others can still look, and are told why they cannot call.
        await using var third = await browser.VisitAsync(page.Url.Split('#')[0] + server.KeyFragment);
        await Assertions.Expect(third.Page.Locator("#players tbody tr")).ToHaveCountAsync(2);
        await third.Page.GetByLabel("column").FillAsync("3");
        await third.Page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(third.Page.Locator("#history")).ToHaveTextAsync("drop(3) The room is full.");

        // A disc of Ada's shows up, and the answer to it on her board.
        await page.GetByRole(AriaRole.Link, new() { Name = "discs" }).ClickAsync();
        await ada.Locator("#board button").First.ClickAsync();
        await Assertions.Expect(page.Locator("#rows-note")).ToHaveTextAsync("1 row");
        await page.GetByRole(AriaRole.Button, new() { Name = "Call" }).ClickAsync();
        await Assertions.Expect(history).ToContainTextAsync("done in");
        await Assertions.Expect(ada.Locator("#status")).ToContainTextAsync("Your turn");
        Assert.Empty(maker.Errors);
    }
}
