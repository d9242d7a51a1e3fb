using System.Net;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Presses the tour's buttons, and reads each outcome from the server's API or from a client.</summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))] // Clients that lag stop exchanging inputs.
public sealed class TourTests(BrowserFixture browser, TourProcess tour)
    : IClassFixture<BrowserFixture>,
        IClassFixture<TourProcess>
{
    /// <summary>A tab helps only on mains power and at a steady frame rate, which a test machine may lack.</summary>
    private const string IdleDesktop = """
        navigator.getBattery = async () => ({ charging: true });
        const request = requestAnimationFrame;
        let frames = 0, lastMs;
        window.requestAnimationFrame = (callback) => request((nowMs) => {
          if (nowMs !== lastMs) frames++;
          lastMs = nowMs;
          callback(frames * 20);
        });
        """;

    private const string Work = "(await get('api/work'))";

    [Fact]
    public async Task Moves_take_the_direct_link_while_it_is_on_and_the_slider_moves_the_server()
    {
        const string Direct = "tour.worlds.bob?.players[1]?.way === 'direct' && tour.samples.direct.length >= 3";
        await using var visitor = await OpenAsync("latency");
        await visitor.UntilAsync(Direct);

        await visitor.Page.UncheckAsync("#link");
        await visitor.UntilAsync("tour.samples.server.length >= 3 && tour.worlds.bob?.figures().direct === 0");
        await visitor.UntilAsync("tour.worlds.bob?.players[1]?.way === 'server' && tour.worlds.bob.latencyMs >= 150");

        await visitor.Page.CheckAsync("#link");
        await visitor.UntilAsync(Direct);
        await Expect(visitor.Page.Locator("#direct b")).ToContainTextAsync(" ms");
        await KeepPicturesAsync(visitor, "1-latency");

        await visitor.Page.FillAsync("#distance", "300");
        await Expect(visitor.Page.Locator("#server b")).ToHaveTextAsync("–");
        await visitor.UntilAsync("tour.worlds.ada?.latencyMs >= 290");
        Assert.Empty(visitor.Errors);
    }

    [Theory]
    [InlineData("speed")]
    [InlineData("liar")]
    public async Task A_cheater_goes_through_all_five_steps(string cheat)
    {
        const string Room = "(await get(`api/console/rooms/${tour.scene.room}`))";
        await using var visitor = await OpenAsync("cheater");
        await visitor.Page.ClickAsync($"#{cheat}");

        await visitor.UntilAsync("tour.scene.players.filter((player) => player.hasCorrected).length >= 3");
        await visitor.UntilAsync(
            $"{Room}.suspects.some(({{ peer, stages }}) => peer === tour.scene.cheater.id "
                + "&& ['Detected', 'Outvoted', 'Isolated'].every((stage) => stages.includes(stage)))"
        );
        await visitor.UntilAsync("(await get(`api/console/players/${tour.scene.cheater.id}`)).entry.trust < 0.1");
        await visitor.UntilAsync("(await get(`api/console/players/${tour.scene.players[0].id}`)).entry.trust >= 0.5");
        if (cheat == "liar")
            await visitor.UntilAsync($"{Room}.incidents.some(({{ steps }}) => steps.some((s) => s.type === 'Proved'))");
        await Expect(visitor.Page.Locator(".steps .done")).ToHaveCountAsync(5);
        await KeepPicturesAsync(visitor, $"2-{cheat}");
        Assert.Empty(visitor.Errors);

        // The bots leave with the scene.
        var room = await visitor.EvaluateAsync<string>("tour.scene.room");
        await visitor.Page.ClickAsync("#next");
        await AttachAsync(visitor, "physics");
        await visitor.UntilAsync($"(await get('api/console/rooms/{room}')).players.every((one) => !one.connected)");
    }

    [Fact]
    public async Task Physics_fails_over_through_four_levels_bans_a_liar_and_pays_helpers()
    {
        await using var visitor = await OpenAsync("physics", IdleDesktop);
        var page = visitor.Page;
        await page.ClickAsync("#help");
        await page.ClickAsync("#blast");
        foreach (var name in (string[])["Gaming PC", "Laptop", "Old PC", "player"])
            await visitor.UntilAsync($"{Work}.helpers.some((one) => one.name === '{name}' && one.accepted > 0)");
        await visitor.UntilAsync($"{Work}.stats.byPeers > 0 && {Work}.helpers.some((one) => one.credits > 0)");

        await page.ClickAsync("#machine-1 .lie");
        await visitor.UntilAsync($"{Work}.helpers.some((one) => one.name === 'Laptop' && one.bannedSeconds > 0)");
        await Expect(page.Locator("#machine-1")).ToContainTextAsync("banned");
        await KeepPicturesAsync(visitor, "3-physics");
        await page.ClickAsync("#machine-0 .plug");
        await visitor.UntilAsync($"{Work}.stats.byOtherPeers > 0");

        await page.ClickAsync("#machine-2 .plug");
        await page.ClickAsync("#help");
        await GrowsAsync(visitor, $"{Work}.stats.byCloud");
        await page.ClickAsync("#machine-3 .plug");
        await visitor.UntilAsync($"{Work}.helpers.every((one) => one.name === 'Laptop')");
        await GrowsAsync(visitor, $"{Work}.stats.byServer");
        await page.ClickAsync("#machine-0 .plug");
        await GrowsAsync(visitor, $"{Work}.stats.byPeers");
        Assert.Empty(visitor.Errors);

        // The machines leave with the scene.
        await page.ClickAsync("#next");
        await AttachAsync(visitor, "npcs");
        await visitor.UntilAsync($"{Work}.helpers.length === 0 && {Work}.stats.tasks === 0");
    }

    [Fact]
    public async Task Npcs_think_in_the_tab_and_live_on_without_it()
    {
        const string Minds = "(await get(`api/npcs/minds?room=${tour.world.room}`)).npcs";
        const string OnServer = $"{Minds}.filter((npc) => npc.host === 'server').length === 4";
        const string Visits = "[...tour.world.harvests].reduce((sum, bee) => sum + bee.visits, 0)";
        await using var visitor = await OpenAsync("npcs", IdleDesktop);
        await visitor.UntilAsync(OnServer);

        await visitor.Page.ClickAsync("#help");
        await visitor.UntilAsync($"{Minds}.some((npc) => npc.host.startsWith('player'))");
        await GrowsAsync(visitor, Visits);
        await Expect(visitor.Page.Locator("#status")).ToContainTextAsync("Your tab is thinking");
        await KeepPicturesAsync(visitor, "4-npcs");

        await visitor.Page.ClickAsync("#help");
        await visitor.UntilAsync(OnServer);
        await GrowsAsync(visitor, Visits);
        Assert.Empty(visitor.Errors);
    }

    [Fact]
    public async Task Content_follows_ratings_and_peers_vote_on_it_without_the_server()
    {
        const string BobsItems = "tour.bob.client.newestAssets(tour.bob.content, 20).map((item) => item.name)";
        const string SeaDraftsOf240 = """
            Array.from({ length: 20 }, (_, i) => tour.ada.ask('Generate', 'item', '', 5, BigInt(12 * i), 12, false))
              .flatMap((answer) => answer.assets).filter((draft) => draft.tags.includes('theme:sea')).length
            """;
        await using var visitor = await OpenAsync("content");
        var page = visitor.Page;
        for (var i = 0; i < 5; i++)
            await page.Locator(".like").Nth(i).ClickAsync();
        await Expect(page.Locator("#learned")).ToContainTextAsync("after your 5 ratings");

        await page.ClickAsync("#cut");
        await visitor.UntilAsync("[tour.ada, tour.bob].every(({ world }) => world.status === 'connecting')");
        await page.Locator(".share").First.ClickAsync();
        await Expect(page.Locator("#offers .green")).ToContainTextAsync("own vote");
        await page.ClickAsync("#cheat");
        await Expect(page.Locator("#offers .red")).ToContainTextAsync("1 for, 1 against");
        Assert.Equal(
            await page.Locator("#drafts b").First.TextContentAsync(),
            Assert.Single(await visitor.EvaluateAsync<string[]>(BobsItems))
        );
        await KeepPicturesAsync(visitor, "5-content");

        await page.ClickAsync("#cut");
        await visitor.UntilAsync("[tour.ada, tour.bob].every(({ world }) => world.status === 'live')");
        // Without ratings, each of the six themes has about 40.
        Assert.InRange(await visitor.EvaluateAsync<int>(SeaDraftsOf240), 65, 240);
        Assert.Empty(visitor.Errors);
    }

    [Fact]
    public async Task The_room_outlives_two_hosts_and_the_first_returns_as_a_guest()
    {
        const string AllPlay =
            "tour.friends.every(({ world, answeredBy }) => !world "
            + "|| tour.friends.find(({ id }) => id === answeredBy)?.world)";
        await using var visitor = await OpenAsync("hosts");
        await visitor.Page.ClickAsync("#unplug");
        await Expect(visitor.Page.Locator("#pause")).ToContainTextAsync(" s");
        await visitor.Page.ClickAsync("#return");
        await visitor.UntilAsync($"tour.friends[0].world && {AllPlay}");
        await KeepPicturesAsync(visitor, "6-hosts");

        await visitor.Page.ClickAsync("#unplug");
        await visitor.UntilAsync($"tour.friends[0].world && {AllPlay}");
        await GrowsAsync(visitor, "tour.points.confirmed");
        Assert.Equal(0, await visitor.EvaluateAsync<int>("tour.points.wrong"));
        Assert.Empty(visitor.Errors);
    }

    [Fact]
    public async Task A_stranger_can_read_the_guides_but_press_no_button()
    {
        Assert.True(tour.Link.IsLoopback);
        using var http = new HttpClient { BaseAddress = new(tour.Address) };
        foreach (var key in (string?[])[null, new('0', 32)])
        {
            http.DefaultRequestHeaders.Authorization = key is null ? null : new("Bearer", key);
            foreach (var path in (string[])["tour/scenes/cheater", "tour/buttons/cut/1", "api/demo/blast"])
                Assert.Equal(HttpStatusCode.Unauthorized, (await http.PostAsync(path, null)).StatusCode);
        }

        foreach (var path in (string[])["guide/global.json", "guide/.git/config", "guide/..%2f..%2fetc/passwd"])
            Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync(path)).StatusCode);

        await using var stranger = await browser.VisitAsync(tour.Address);
        var page = stranger.Page;
        foreach (var scene in (string[])["latency", "cheater", "physics", "npcs", "content", "hosts"])
        {
            await page.GotoAsync($"{tour.Address}/?scene={scene}");
            await Expect(page.Locator("#problem")).ToContainTextAsync("Only the person who started");
            await Expect(page.Locator("#scene :enabled:is(button, input)")).ToHaveCountAsync(0);
            await page.GotoAsync($"{tour.Address}/{await page.GetAttributeAsync("#guide", "href")}");
            await Expect(page.Locator(".guide h1")).ToBeVisibleAsync();
        }

        await KeepPicturesAsync(stranger, "guide");
    }

    private async Task<Player> OpenAsync(string scene, string script = "")
    {
        var visitor = await browser.VisitAsync($"{tour.Address}/?scene={scene}{tour.Link.Fragment}", script);
        await AttachAsync(visitor, scene);
        return visitor;
    }

    /// <summary>Waits for a scene. Scripts then have its module as <c>tour</c>, and the API as <c>get</c>.</summary>
    private static async Task AttachAsync(Player visitor, string scene)
    {
        await visitor.UntilAsync($"location.search === '?scene={scene}' && document.querySelector('#scene:enabled')");
        await visitor.Page.EvaluateAsync(
            $$"""
            async () => {
              window.tour = await import('/scenes/{{scene}}.js');
              const { get } = await import('/host.js');
              // The pause keeps a polling test within the address's budget of requests.
              window.get = (path) => new Promise((resume) => setTimeout(resume, 200)).then(() => get(path));
            }
            """
        );
    }

    private static async Task GrowsAsync(Player visitor, string count) =>
        await visitor.UntilAsync($"{count} > {await visitor.Page.EvaluateAsync<int>($"async () => {count}")}");

    /// <summary>Also checks that the page fits a desktop's width and a phone's.</summary>
    private static async Task KeepPicturesAsync(Player visitor, string name)
    {
        foreach (var (device, width) in ((string, int)[])[("desktop", 1280), ("phone", 390)])
        {
            await visitor.Page.SetViewportSizeAsync(width, 800);
            await visitor.UntilAsync("document.documentElement.scrollWidth <= innerWidth");
            await visitor.ScreenshotAsync($"tour-{name}-{device}", "body");
        }
    }
}
