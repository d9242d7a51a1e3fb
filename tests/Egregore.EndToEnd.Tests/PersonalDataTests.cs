using Egregore.Cluster.Tests;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>An operator bans, exports and deletes a player of the sample Labyrinth.</summary>
[Trait("Suite", "Full")]
public sealed class PersonalDataTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task A_ban_shows_on_both_pages_and_the_console_exports_and_deletes_the_player()
    {
        using var server = await ServerProcess.StartAsync([ServerProcess.Game("Labyrinth")]);
        await using var ada = await browser.VisitAsync($"{server.Address}/account");
        await Expect(ada.Page.Locator("#id")).Not.ToBeEmptyAsync();
        var id = await ada.Page.Locator("#id").InnerTextAsync();

        await RunAsync("ban", id, "--minutes", "60", "--reason", "<b>Spam</b>");
        foreach (var path in (string[])["account", "market"])
        {
            await ada.Page.GotoAsync($"{server.Address}/{path}");
            await Expect(ada.Page.Locator("#ban")).ToContainTextAsync("<b>Spam</b>");
        }
        await ada.ScreenshotAsync("market-banned");
        Assert.Contains("\"wallet\"", await RunAsync("export", id), StringComparison.Ordinal);
        Assert.Contains("--yes", await RunAsync("delete", id), StringComparison.Ordinal);

        await using var console = await browser.VisitAsync($"{server.Address}/console#key={server.Key}", isPhone: true);
        await Expect(console.Page.GetByRole(AriaRole.Link, new() { Name = "Players", Exact = true }))
            .ToBeVisibleAsync();
        await console.Page.GotoAsync($"{server.Address}/console#/players/{id}");
        var download = await console.Page.RunAndWaitForDownloadAsync(() => Button("Export").ClickAsync());
        Assert.Contains(id, await File.ReadAllTextAsync(await download.PathAsync()), StringComparison.Ordinal);
        await console.ScreenshotAsync("console-personal-data");
        await Button("Delete").ClickAsync();
        await Button("Delete").Last.ClickAsync();
        await Expect(console.Page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);

        await ada.Page.GotoAsync($"{server.Address}/account");
        await Expect(ada.Page.Locator("#id")).Not.ToBeEmptyAsync();
        await Expect(ada.Page.Locator("#id")).Not.ToHaveTextAsync(id);
        Assert.Equal("", await RunAsync("delete", id, "--yes"));

        ILocator Button(string name) => console.Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

        Task<string> RunAsync(params string[] words) =>
            Node.RunAsync(["players", .. words, "--url", server.Address], server.Key);
    }
}
