using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Egregore.Helpers;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>Short browser tests, such as the quick gate's. They run one after another, on one Chromium.</summary>
[CollectionDefinition(nameof(Journeys))]
public sealed class Journeys : ICollectionFixture<BrowserFixture>;

/// <summary>
/// One short path through each part that only a browser can show; <see cref="CoinRushTests"/> has the killed server.
/// The full suite tests each part in depth.
/// </summary>
[Collection(nameof(Journeys))]
public sealed class JourneyTests(BrowserFixture browser)
{
    private const string World = CoinRushPlayer.World;

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_developer_creates_a_game_from_the_packages_and_two_players_play_it()
    {
        using var maker = new Maker();
        await maker.NewGameAsync();
        Assert.Contains("data/", await File.ReadAllLinesAsync(Path.Combine(maker.Game, ".gitignore")));
        var page = await File.ReadAllTextAsync(Path.Combine(maker.Game, "wwwroot", "index.html"));
        Assert.Contains("<title>MyGame</title>", page, StringComparison.Ordinal);
        await File.WriteAllTextAsync(
            Path.Combine(maker.Game, "Greeting.cs"),
            """
            using Egregore;

            public sealed partial class MyGame
            {
                [Reducer]
                private string Greet(ReducerContext ctx, string name) => ctx.Random.Pick(["Hello, "]) + name;
            }
            """
        );
        using var server = maker.Start("run", "--", "--url", maker.Address);
        await server.WaitForOutputAsync("Open it in two windows");

        await using var ada = await browser.PlayAsync(maker.Address, "Ada");
        await using var bob = await browser.PlayAsync(maker.Address, "Bob");
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");
        await CoinRushPlayer.CollectAsync(ada);
        await bob.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");
        Assert.Equal("Hello, Ada", await ada.Page.EvaluateAsync<string>($"async () => (await {World}).greet('Ada')"));
        Assert.All([ada, bob], player => Assert.Empty(player.Errors));
    }

    [Fact]
    public async Task In_the_arena_a_player_sees_another_one_build_and_walk()
    {
        const string Ada = "window.egregore.others().find(o => o.name === 'Ada')";
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.OpenAsync(server.Address, "Ada");
        await using var bob = await browser.OpenAsync(server.Address, "Bob", BrowserFixture.WithoutPixels, drawn: true);
        await bob.UntilAsync($"{Ada} && egregore.stats().peersDirect === 1 && egregore.stats().triangles > 0");

        // Build on the floor of the plaza, a few blocks ahead. Spawn points are random, so she turns her back on Bob.
        var z = await ada.EvaluateAsync<int>("Math.floor(window.egregore.position().z)");
        var back = await bob.EvaluateAsync<bool>($"window.egregore.position().z >= {z}") ? 1 : -1;
        await ada.EvaluateAsync<JsonElement?>($"window.egregore.look({back} > 0 ? 0 : Math.PI, -0.5)");
        await ada.UntilAsync("window.egregore.target()?.face === 2");
        var at = await ada.EvaluateAsync<string>(
            "{ const { x, y, z } = window.egregore.target(); window.egregore.act('place'); return `${[x, y + 1, z]}` }"
        );
        await bob.UntilAsync($"window.egregore.block({at}) !== 0");

        await ada.HoldAsync("s", $"(window.egregore.position().z - ({z})) * {back} > 4");
        await bob.UntilAsync($"({Ada}?.z - ({z})) * {back} > 3");
        Assert.All([ada, bob], player => Assert.Empty(player.Errors));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_speed_hack_is_removed_and_the_honest_player_stays()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("CoinRush"));
        await using var ada = await browser.PlayAsync(server.Address, "Ada");
        await using var dora = await browser.VisitAsync(server.Address + "/?name=Dora", ImmunityTests.SpeedHack);
        await ada.UntilAsync($"(await {World}).players.some((p) => p.name === 'Dora' && p.way === 'direct')");

        // The page sets its input from the keys in every step, and an idle player sends no inputs.
        await dora.Page.EvaluateAsync(
            """
            () => {
              window.speed = 2;
              dispatchEvent(new KeyboardEvent('keydown', { code: 'KeyD' }));
            }
            """
        );
        await dora.UntilAsync("/You were removed/.test(document.body.innerText)");
        await ada.UntilAsync($"(await {World}).players.length === 1");
        await ada.UntilAsync(CoinRushPlayer.IsLive);
        Assert.Empty(ada.Errors);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task In_the_studio_players_share_and_rate_an_item_without_the_server()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.VisitAsync(server.Address + "/studio");
        await using var bob = await browser.VisitAsync(server.Address + "/studio");
        await using var cid = await browser.VisitAsync(server.Address + "/studio");
        await using var eve = await browser.VisitAsync(server.Address + "/studio");
        await StudioTests.EstablishAsync(server, ada, bob, cid, eve);
        await server.KillAsync();

        await StudioTests.ShareAsync(ada, "Item", bob);
        await bob.Page.Locator("#library li").GetByLabel("4 stars").ClickAsync();
        await Assertions.Expect(ada.Page.Locator("#library .state")).ToContainTextAsync("4.0 of 5 stars by 1");
        Assert.All([ada, bob], player => Assert.Empty(player.Errors));
    }

    [Fact]
    public async Task A_tab_that_lends_its_cores_computes_a_task_and_is_paid()
    {
        const string Key = "the-api-key-of-the-helper-journey";
        using var server = await ServerProcess.StartAsync(
            new Dictionary<string, string> { ["EGREGORE_API_KEYS"] = "tests=" + Key },
            ServerProcess.Game("CoinRush")
        );
        using var http = new HttpClient { BaseAddress = new Uri(server.Address) };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Key);
        var probe = Path.Combine(ServerProcess.Root(), "tests/Egregore.Integration.Tests/Lend/Kernels/probe.wasm");
        using var module = new ByteArrayContent(await File.ReadAllBytesAsync(probe));
        using var uploaded = await http.PostAsync("api/kernels?name=probe&price=1000000", module);
        var kernel = await uploaded.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<KernelUploaded>();

        await using var tab = await browser.VisitAsync(server.Address + "/lend");
        await tab.Page.ClickAsync("#start");
        await tab.Page.UncheckAsync("#pause-use");
        await tab.UntilAsync($"{ServerProcess.WorkScriptFor(Key)}.then((work) => work.stats.parked > 0)");

        // The kernel counts to the number that follows a 6. The deadline is the longest that a task can have.
        var count = BitConverter.GetBytes(100_000);
        var task = new TaskSubmitted(kernel!.Hash, Convert.ToBase64String([6, .. count]), null, DeadlineMs: 60_000);
        using var answered = await http.PostAsJsonAsync("api/tasks", task);
        var answer = await answered.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<TaskAnswer>();
        Assert.Equal(("peer", Convert.ToBase64String(count)), (answer!.Level, answer.Output));
        await tab.UntilAsync("/[1-9]/.test(document.querySelector('#credits').textContent)");
        Assert.Empty(tab.Errors);
    }
}
