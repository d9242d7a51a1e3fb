using System.Text.RegularExpressions;
using Egregore.Cluster.Tests;
using Egregore.Games;
using Egregore.Tools.Bench.Nodes;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>An operator uses the console, with only clicks and keys.</summary>
[Trait("Suite", "Full")]
public sealed class ConsoleTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Markup = "<img src=x>";

    /// <summary>What the server leaves of <see cref="Markup"/> as a player's name.</summary>
    private const string Name = "img srcx";

    [Fact]
    public async Task A_developer_watches_the_rows_of_a_match_and_calls_a_reducer_in_it()
    {
        using var server = await ServerProcess.StartInDevelopmentAsync(typeof(Parlour).Assembly.Location);
        var link = server.Address + "/console" + server.KeyFragment;
        await server.WaitForOutputAsync(link);
        await using var maker = await browser.VisitAsync(link);
        var page = maker.Page;
        await page.Locator("#rooms a").ClickAsync();

        // A remote player, who waits for an opponent.
        var ada = await page.RunAndWaitForPopupAsync(() => Link(page, "Another continent").ClickAsync());
        var room = await ada.EvaluateAsync<string>(
            "async () => (window.world = await (await import('/egregore.js')).join({ match: true })).room"
        );
        await Link(page, "Rooms").ClickAsync();
        await Link(page, room).ClickAsync();
        await Expect(page.Locator("#players td").Nth(2)).ToHaveTextAsync(new Regex(@"^(1[5-9]\d|[2-9]\d\d) ms$"));

        await Link(page, "Rows").ClickAsync();
        await page.GetByLabel("Table").SelectOptionAsync("notes");
        await Expect(page.Locator("#rows tbody tr")).ToHaveCountAsync(1);
        await ada.EvaluateAsync("world.cheer()");
        await Expect(page.Locator("#rows tbody tr")).ToHaveCountAsync(2);

        await ada.EvaluateAsync("void world.onBang(({ id }) => (document.body.innerText = `bang ${id}`))");
        await page.GetByLabel("Reducer").SelectOptionAsync("go");
        await page.GetByLabel("X", new() { Exact = true }).FillAsync("7");
        await page.Keyboard.PressAsync("Enter");
        await Expect(ada.Locator("body")).ToHaveTextAsync("bang 7");
        Assert.Empty(maker.Errors);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_operator_signs_in_finds_a_player_refunds_an_item_and_bans_it(bool isPhone)
    {
        using var server = await ServerProcess.StartAsync();
        await using var player = await browser.OpenAsync(server.Address, "Ada");
        await using var visit = await browser.VisitAsync(server.Address + "/console", isPhone: isPhone);
        var page = visit.Page;
        await page.GetByLabel("API key").FillAsync("a-wrong-key");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.GetByRole(AriaRole.Alert)).ToHaveTextAsync("That API key is not valid.");
        await page.GetByLabel("API key").FillAsync(server.Key);
        await page.Keyboard.PressAsync("Enter");

        await Link(page, "Players").ClickAsync();
        await page.GetByLabel("Name or id").FillAsync("ad");
        await Link(page, "Ada").ClickAsync();
        await page.GetByLabel("Reducer").SelectOptionAsync("grant");
        await Expect(page.Locator("#call")).Not.ToContainTextAsync(new Regex("Bite|Drop variables"));
        await page.GetByLabel("Ware").SelectOptionAsync("Sword");
        await Button(page, "Run").ClickAsync();
        await Expect(page.Locator("#call")).ToContainTextAsync("Grant has run.");
        using var http = server.NewOperator();
        var rows = await http.GetStringAsync("api/console/rooms/(main)/tables/adventurers");
        Assert.Contains("\"hasSword\":true", rows, StringComparison.Ordinal);

        await ConfirmAsync(page, "Ban", "Cheating");
        await player.UntilAsync("/You are banned for 60 min: Cheating/.test(document.body.innerText)");
        await Expect(page.Locator("#sanctions")).ToContainTextAsync("Ban, active");
        await visit.ScreenshotAsync($"console-player-{isPhone}");
        await Link(page, "Audit log").ClickAsync();
        await Expect(page.Locator("#audit tbody tr").First).ToContainTextAsync("for 60 min: Cheating");
        Assert.True(await visit.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"));
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Any_node_shows_and_moderates_all_rooms_and_no_text_becomes_markup()
    {
        using var postgres = new Postgres();
        var game = ServerProcess.Game("CoinRush");
        using var first = await Node.StartAsync(postgres.Database, game);
        using var second = await Node.StartAsync(postgres.Database, game);
        await using var ada = await browser.VisitAsync($"{first.Url}/?room=red&name={Uri.EscapeDataString(Markup)}");
        await ada.UntilAsync(CoinRushPlayer.IsLive);
        using var http = new HttpClient();
        var isOnFirst = (await http.GetStringAsync($"{first.Url}/where/red")).Contains($"\"node\":\"{first.Url}");
        var (owner, other) = isOnFirst ? (first, second) : (second, first);
        await using var visit = await browser.VisitAsync($"{other.Url}/console{other.KeyFragment}");
        var page = visit.Page;
        await Expect(page.Locator("#nodes tbody tr")).ToHaveCountAsync(2);
        await Expect(page.Locator("#mesh")).ToContainTextAsync(Name);
        await Expect(page.Locator(".tiles")).ToContainTextAsync(new Regex(@"player-hour\$"));
        await visit.ScreenshotAsync("console-cluster");

        await ConfirmAsync(page, "Announce", Markup + " soon");
        await Expect(ada.Page.GetByText(Markup + " soon")).ToBeVisibleAsync();
        await Link(page, "Players").ClickAsync();
        await page.GetByLabel("Name or id").FillAsync("IMG");
        await Link(page, Name).ClickAsync();
        await Expect(page.Locator("#presence")).ToContainTextAsync("Online in red");
        await ConfirmAsync(page, "Mute", Markup);
        await Expect(page.Locator("#sanctions")).ToContainTextAsync(Markup);
        await Expect(page.Locator("img:not([alt])")).ToHaveCountAsync(0);
        await Expect(ada.Page.Locator("img[src=x]")).ToHaveCountAsync(0);

        // The command line reaches the same data through the other node.
        Assert.Matches($@"(?m)^red +1 .*{owner.Url}$", await RunAsync("rooms", "list"));
        Assert.Contains("for 60 min: " + Markup, await RunAsync("audit"), StringComparison.Ordinal);
        var id = (await RunAsync("players", "find", "img")).Split('\n')[1].Split(' ')[0];
        Assert.Equal("", await RunAsync("players", "unmute", id));
        Assert.Contains("no mute to lift", await RunAsync("players", "unmute", id), StringComparison.Ordinal);

        await page.Locator("#presence a").ClickAsync();
        await Link(page, "Rows").ClickAsync();
        await page.GetByLabel("Table").SelectOptionAsync("kept_names");
        await Expect(page.Locator("#rows")).ToContainTextAsync(Name);
        await Expect(page.Locator("img:not([alt])")).ToHaveCountAsync(0);
        await ConfirmAsync(page, "Close the room", "Enough");
        await ada.UntilAsync("/Enough/.test(document.body.innerText)");

        Task<string> RunAsync(params string[] words) => Node.RunAsync([.. words, "--url", owner.Url], owner.Key);
    }

    [Fact]
    public async Task The_replay_that_an_operator_downloads_plays_in_the_game()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"));
        await using var ada = await browser.VisitAsync($"{server.Address}/?name=Ada");
        await ada.UntilAsync("location.search.includes('room=')");
        var room = await ada.EvaluateAsync<string>("new URLSearchParams(location.search).get('room')");
        await using var visit = await browser.VisitAsync($"{server.Address}/console#/rooms/{room}{server.KeyFragment}");
        await Expect(visit.Page.Locator("#players")).ToContainTextAsync(new Regex(@"Ada([3-9]|\d\d) s"));
        var file = await visit.Page.RunAndWaitForDownloadAsync(() =>
            Button(visit.Page, "Download the replay").ClickAsync()
        );
        var bytes = Convert.ToBase64String(await File.ReadAllBytesAsync(await file.PathAsync()));
        var lengthMs = await ada.EvaluateAsync<double>(
            $$"""
            import('/egregore.js')
                .then((client) => client.join())
                .then((world) => world.replay({ file: new Blob([Uint8Array.fromBase64('{{bytes}}')]) }))
                .then((replay) => replay.endMs - replay.startMs)
            """
        );
        Assert.True(lengthMs > 1_000, $"{lengthMs} ms");
    }

    /// <summary>Opens a dialog, fills in its text, and submits it, all with the keyboard.</summary>
    private static async Task ConfirmAsync(IPage page, string button, string text)
    {
        await Button(page, button).PressAsync("Enter");
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Textbox).FillAsync(text);
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
    }

    private static ILocator Link(IPage page, string name) =>
        page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    private static ILocator Button(IPage page, string name) =>
        page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });
}
