using System.Diagnostics;
using Egregore.Games;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>Matchmaking, saves and hidden rows, as pages and operators use them.</summary>
[Trait("Suite", "Full")]
public sealed class CellarTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private static readonly string Game = typeof(Cellar).Assembly.Location;

    [Fact]
    public async Task Pages_cancel_a_search_find_a_match_and_load_a_slot_and_a_file()
    {
        using var server = await ServerProcess.StartAsync(Game);
        await using var ada = await OpenAsync(server);
        await using var bob = await OpenAsync(server);
        const string Duel = "match: true, options: { teamSize: 1 }";
        await RunAsync(ada, "await api.load()");
        Assert.Equal(
            "cancelled",
            await RunAsync(
                ada,
                $"await api.join({{ {Duel}, signal: AbortSignal.timeout(1500) }}).catch((error) => error.code)"
            )
        );
        Assert.Equal(
            "bad-arguments",
            await RunAsync(
                bob,
                $"await api.join({{ {Duel}, party: {{ code: 'our-secret', size: 2 }} }}).catch((error) => error.code)"
            )
        );
        var rooms = await Task.WhenAll(JoinAsync(ada, Duel), JoinAsync(bob, Duel));
        Assert.Equal(rooms[0], rooms[1]);

        await RunAsync(ada, "await world.hold('ace'), await world.save(1, 'Day 3'), world.leave()");
        Assert.Equal(
            "1 Day 3",
            await RunAsync(ada, "(await api.listSaves()).map((save) => `${save.slot} ${save.title}`)")
        );
        var loaded = await JoinAsync(ada, "load: 1");
        Assert.Equal("ace", await RunAsync(ada, "world.hands.get(world.self).card"));
        await ada.Page.ReloadAsync();
        await ImportAsync(ada);
        Assert.Equal(loaded, await JoinAsync(ada, "load: 1"));

        await RunAsync(ada, "window.file = await api.downloadSave(1), world.leave()");
        Assert.Equal(
            "bad-save",
            await RunAsync(ada, "await api.join({ load: file.slice(0, -1) }).catch((error) => error.code)")
        );
        Assert.NotEqual(loaded, await JoinAsync(ada, "load: file"));
        Assert.Equal("ace", await RunAsync(ada, "world.hands.get(world.self).card"));
        Assert.All([ada, bob], player => Assert.Empty(player.Errors));
    }

    [Fact]
    public async Task An_operator_copies_a_room_and_inspects_it_as_one_player()
    {
        using var server = await ServerProcess.StartAsync(Game);
        await using var ada = await OpenAsync(server);
        await JoinAsync(ada, "name: 'Ada', room: 'blue'");
        await RunAsync(ada, "await world.hold('ace of spades'), await world.light(1, 600), world.leave()");
        var file = Path.Combine(server.DataPath, "blue.save");
        await CommandAsync(server, "save", "blue", file);
        var room = await CommandAsync(server, "load", file);
        await JoinAsync(ada, $"name: 'Ada', room: '{room}'");

        await using var maker = await browser.VisitAsync(
            $"{server.Address}/console#/rooms/{room}/rows{server.KeyFragment}"
        );
        var page = maker.Page;
        await page.SetViewportSizeAsync(1280, 720);
        await page.GetByLabel("Reducer").SelectOptionAsync("hold");
        await page.Locator("#call [name=card]").FillAsync("two of hearts");
        await page.Keyboard.PressAsync("Enter");
        await page.GetByLabel("Table").SelectOptionAsync("hands");
        await Assertions.Expect(page.Locator("#rows-note")).ToContainTextAsync("2 of 2 rows");
        await page.GetByLabel("View as").SelectOptionAsync(new SelectOptionValue { Label = "Ada" });
        await Assertions.Expect(page.Locator("#rows-note")).ToContainTextAsync("1 of 2 rows");
        await Assertions.Expect(page.Locator("#rows tbody")).ToHaveTextAsync("Adaace of spades");

        await page.GetByLabel("Reducer").SelectOptionAsync("cut");
        await page.Locator("#call input").FillAsync("1");
        await page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(page.Locator("#call")).ToContainTextAsync("Cut has run. It returned true.");
        await maker.ScreenshotAsync("console-as-a-player");
        Assert.Empty(maker.Errors);
    }

    private static Task<string> RunAsync(Player player, string expression) =>
        player.Page.EvaluateAsync<string>($"async () => String(({expression}))");

    private static Task<string> JoinAsync(Player player, string options) =>
        RunAsync(player, $"(window.world = await api.join({{ {options} }})).room");

    private static Task<string> ImportAsync(Player player) =>
        RunAsync(player, "void (window.api = await import('/egregore.js'))");

    private static async Task<string> CommandAsync(ServerProcess server, params string[] arguments)
    {
        var key = Path.Combine(server.DataPath, "operator.key");
        using var process = Process.Start(
            new ProcessStartInfo(
                "dotnet",
                [ServerProcess.Cli, .. arguments, "--url", server.Address, "--api-key-file", key]
            )
            {
                RedirectStandardOutput = true,
            }
        )!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.Equal(0, process.ExitCode);
        return output.Trim();
    }

    /// <summary>An empty page with the client in <c>api</c>.</summary>
    private async Task<Player> OpenAsync(ServerProcess server)
    {
        var player = await browser.VisitAsync(server.Address + "/health");
        await ImportAsync(player);
        return player;
    }
}
