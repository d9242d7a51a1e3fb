using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>The immune system in real browsers, against a speed hack and a liar.</summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))] // Pages that lag are drawn from the server's snapshots.
public sealed class ImmunityTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Incidents = "main";

    /// <summary>Speeds up the clock as a speed hack does, and leaves the page and its rules unchanged.</summary>
    internal const string SpeedHack = """
        const clock = performance.now.bind(performance);
        let last = clock(), told = last;
        window.speed = 1;
        performance.now = () => {
          const now = clock();
          told += (now - last) * window.speed;
          last = now;
          return told;
        };
        """;

    [Fact]
    public async Task A_speed_hack_is_cut_off_by_pages_then_convicted_by_the_server_and_costs_trust()
    {
        using var server = await ServerProcess.StartAsync();
        using var http = server.NewOperator();
        await using var ada = await browser.OpenAsync(server.Address, "Ada", drawn: Player.TakesScreenshots);
        await using var bob = await browser.OpenAsync(server.Address, "Bob");
        await using var host = await browser.VisitAsync(server.Address + "/console" + server.KeyFragment);
        await host.Page.SetViewportSizeAsync(1280, 720);
        using var bot = CommandProcess.Bots(server.Address, "--count", "1", "--cheat", "speed", "--walk-only");
        foreach (var player in (Player[])[ada, bob])
        {
            await player.UntilAsync(
                "window.egregore.others().some(o => o.name === 'Bot 1' && o.corrected && !o.direct)"
            );
        }
        await ShowAsync(ada, "2-corrected-softly");

        var steps = await UntilAsync(http, "Removed");
        // The first page shows it without scrolling.
        await Assertions.Expect(host.Page.Locator("#mesh .node.removed")).ToBeInViewportAsync();
        await Assertions
            .Expect(host.Page.Locator("#suspects .reached"))
            .ToContainTextAsync(["Detected by", "Outvoted", "Isolated", "Removed"]);
        Assert.NotEqual(0, await host.Page.Locator("#mesh .link.vote").CountAsync());
        await host.ScreenshotAsync("immunity-3-mesh");
        await server.WaitForOutputAsync("(Bot 1): Isolated: inputs faster than the tick rate");
        await host.Page.GetByRole(AriaRole.Link, new() { Name = "Anti-cheat" }).ClickAsync();
        foreach (var step in (string[])["corrected", "penalty", "removed"])
        {
            await Assertions.Expect(host.Page.Locator($"#incidents .{step}").First).ToBeVisibleAsync();
            await host.ScreenshotAsync($"immunity-3-{step}", Incidents);
        }

        Assert.Contains(steps, step =>
            step.Text.Contains("inputs faster than the tick rate", StringComparison.Ordinal)
        );
        Assert.Contains(steps, step => step.Type == "Seen" && step.Text.Contains("of the voting weight"));
        var penalties = steps.Where(step => step.Type is "Penalty" or "Removed").Select(step => step.Text).ToArray();
        Assert.Collection(
            penalties,
            text => Assert.StartsWith("peer-to-peer inputs disabled:", text, StringComparison.Ordinal),
            text => Assert.StartsWith("second warning, peer-to-peer inputs disabled", text, StringComparison.Ordinal),
            text => Assert.StartsWith("voting disabled", text, StringComparison.Ordinal),
            text => Assert.StartsWith("removed", text, StringComparison.Ordinal)
        );
        Assert.Matches(@"Trust fell from 5\d % to 5 %$", penalties[0]);
        await ada.UntilAsync("!window.egregore.others().some(o => o.name === 'Bot 1')");
    }

    [Fact]
    public async Task Bots_prove_an_equivocation_and_the_console_shows_the_lost_trust()
    {
        using var server = await ServerProcess.StartAsync();
        using var http = server.NewOperator();
        string[] flags = ["--count", "4", "--side", "8", "--cheat", "equivocate", "--walk-only"];
        using (CommandProcess.Bots(server.Address, flags))
            await UntilAsync(http, "Proved");

        await using var host = await browser.VisitAsync(server.Address + "/console#/players" + server.KeyFragment);
        await host
            .Page.Locator("#players tr:has(.bad)")
            .GetByRole(AriaRole.Link, new() { Name = "Bot 1" })
            .ClickAsync();
        await Assertions.Expect(host.Page.Locator("#trust-changes")).ToContainTextAsync("for cheating");
        await Assertions.Expect(host.Page.Locator("#trust")).ToContainTextAsync("Trust fell from");
        await host.ScreenshotAsync("immunity-trust");
    }

    [Fact]
    public async Task A_page_whose_clock_runs_fast_is_removed_and_can_appeal()
    {
        using var server = await ServerProcess.StartAsync();
        using var http = server.NewOperator();
        await using var ada = await browser.OpenAsync(server.Address, "Ada");
        await using var bob = await browser.OpenAsync(server.Address, "Bob");
        await using var dora = await browser.OpenAsync(server.Address, "Dora", SpeedHack);
        await using var host = await browser.VisitAsync(server.Address + "/console#/anti-cheat" + server.KeyFragment);
        Player[] honest = [ada, bob];

        // As long as nobody cheats, nobody is accused.
        await RunAsync(dora);
        foreach (var player in honest)
        {
            await player.UntilAsync(
                "window.egregore.others().some(o => o.name === 'Dora' && o.direct && !o.corrected)"
            );
        }
        Assert.Empty(await IncidentsAsync(http));

        await dora.EvaluateAsync<int>("(window.speed = 2)");
        await RunAsync(dora);
        var steps = await UntilAsync(http, "Removed");
        Assert.StartsWith("removed: inputs faster than the tick rate", steps.Find(step => step.Type == "Removed").Text);

        // The others play on, and Dora reads why she was removed.
        await dora.UntilAsync("/You were removed/.test(document.body.innerText)");
        foreach (var player in honest)
        {
            await player.UntilAsync("!window.egregore.others().some(o => o.name === 'Dora')");
            Assert.False(await player.EvaluateAsync<bool>("window.egregore.serverGone()"));
            Assert.Empty(player.Errors);
        }

        Assert.Single(await IncidentsAsync(http));
        await ReportAsync(ada, "Bob");
        steps = await UntilAsync(http, "Reported");
        Assert.Contains(steps, step =>
            step.Text.Contains("reported by a player: breaks the rules", StringComparison.Ordinal)
        );
        await bob.UntilAsync("!window.egregore.serverGone()");

        await AppealAsync(dora, host);
        await dora.EnterAsync("Dora");
    }

    [Fact]
    public async Task Without_a_server_the_pages_remove_a_speed_hack_by_their_votes()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.OpenAsync(server.Address, "Ada");
        await using var bob = await browser.OpenAsync(server.Address, "Bob");
        await using var eve = await browser.OpenAsync(server.Address, "Eve");
        await using var dora = await browser.OpenAsync(server.Address, "Dora", SpeedHack);
        Player[] honest = [ada, bob, eve];
        foreach (var player in honest)
        {
            await player.UntilAsync("window.egregore.others().filter(o => o.direct).length === 3");
            // A request throws until the page has started the module.
            await player.UntilAsync(
                $"{CoinRushPlayer.World}.then((w) => !!w.module('judges').request(new Uint8Array())).catch(() => false)"
            );
        }

        await server.KillAsync();
        await dora.EvaluateAsync<int>("(window.speed = 2)");
        foreach (var player in honest)
        {
            await player.UntilAsync("!window.egregore.others().some(o => o.name === 'Dora')");
            await player.UntilAsync("window.egregore.others().filter(o => o.direct).length === 2");
        }
    }

    /// <summary>The removed player objects, the operator agrees, and she goes back to the game.</summary>
    private static async Task AppealAsync(Player player, Player host)
    {
        const string AppealText = "My <b>clock</b> was broken.";
        await player.ScreenshotAsync("immunity-4-removed");
        await player.Page.GetByRole(AriaRole.Button, new() { Name = "Appeal" }).ClickAsync();
        await player.Page.GetByLabel("What happened?").FillAsync(AppealText);
        await player.ScreenshotAsync("immunity-5-appeal", "main");
        await player.Page.GetByRole(AriaRole.Button, new() { Name = "Send the appeal" }).ClickAsync();
        await Assertions.Expect(player.Page.GetByRole(AriaRole.Status)).ToContainTextAsync("has not reviewed");

        await Assertions.Expect(host.Page.Locator("#appeals blockquote")).ToHaveTextAsync(AppealText);
        await host.ScreenshotAsync("immunity-6-appeals", Incidents);
        await host.Page.GetByRole(AriaRole.Button, new() { Name = "Lift the penalty" }).ClickAsync();
        await Assertions.Expect(player.Page.GetByRole(AriaRole.Status)).ToContainTextAsync("You can play again");
        await player.Page.GetByRole(AriaRole.Link, new() { Name = "Back to the game" }).ClickAsync();
        await player.Page.WaitForLoadStateAsync();
        Assert.Empty(host.Errors);
    }

    /// <summary>Turns to the cheater, for a screenshot.</summary>
    private static async Task ShowAsync(Player player, string step)
    {
        await player.EvaluateAsync<JsonElement?>(
            """
            {
              const e = window.egregore, me = e.position(), bot = e.others().find((o) => o.name === 'Bot 1');
              if (bot) e.look(Math.atan2(me.x - bot.x, me.z - bot.z), 0);
            }
            """
        );
        await player.ScreenshotAsync($"immunity-{step}");
    }

    /// <summary>Turns to a player, and presses the report key.</summary>
    private static async Task ReportAsync(Player player, string name)
    {
        await player.EvaluateAsync<JsonElement?>(
            $$"""
            (async () => {
              const e = window.egregore;
              const away = () => {
                const [me, other] = [e.position(), e.others().find((o) => o.name === '{{name}}')];
                return [me.x - other.x, me.z - other.z];
              };
              // Players spawn at the same position, and overlapping players do not see each other.
              while (Math.hypot(...away()) < 1.5) {
                e.press(['forward'], 100);
                await new Promise((walked) => setTimeout(walked, 100));
              }
              // A player who still slides would aim past them.
              for (let before; before !== JSON.stringify(e.position()); ) {
                before = JSON.stringify(e.position());
                for (const tick = e.stats().tick; e.stats().tick < tick + 4; )
                  await new Promise((stands) => setTimeout(stands, 50));
              }
              e.look(Math.atan2(...away()), 0);
            })()
            """
        );
        await player.Page.Keyboard.PressAsync("k");
        await player.UntilAsync($"/You have reported {name}/.test(document.body.innerText)");
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Bots_remove_a_speed_hack_as_well()
    {
        using var server = await ServerProcess.StartAsync();
        using var http = server.NewOperator();
        using var bots = CommandProcess.Bots(server.Address, "--count", "5", "--cheat", "speed", "--walk-only");
        var steps = await UntilAsync(http, "Removed");
        Assert.Contains(steps, step => step.Type == "Corrected");
        Assert.Equal("Bot 1", Assert.Single(await IncidentsAsync(http)).GetProperty("name").GetString());
    }

    /// <summary>Runs in circles, so that the others can read her name.</summary>
    private static async Task RunAsync(Player player) =>
        await player.EvaluateAsync<JsonElement?>(
            """
            {
              window.egregore.press(['forward', 'run'], 60_000);
              window.turning ??= setInterval(() => window.egregore.look(performance.now() / 500, 0), 50);
            }
            """
        );

    private static async Task<List<(string Type, string Text)>> UntilAsync(HttpClient http, string type)
    {
        for (var i = 0; ; i++)
        {
            var steps = (await IncidentsAsync(http))
                .SelectMany(incident => incident.GetProperty("steps").EnumerateArray())
                .Select(step => (step.GetProperty("type").GetString()!, step.GetProperty("text").GetString()!))
                .ToList();
            if (steps.Exists(step => step.Item1 == type))
                return steps;
            Assert.True(i < 600, $"no '{type}' after 120 s: {string.Join('\n', steps)}");
            await Task.Delay(200);
        }
    }

    private static async Task<JsonElement[]> IncidentsAsync(HttpClient http) =>
        [.. (await http.GetFromJsonAsync<JsonElement>("api/incidents")).EnumerateArray()];
}
