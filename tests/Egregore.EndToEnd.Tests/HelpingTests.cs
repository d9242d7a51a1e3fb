using System.Text.Json;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// Helpers that run in a page's background: a player's, and the four of the console's demonstration.
/// </summary>
[Trait("Suite", "Full")]
public sealed class HelpingTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Battery = """
        window.battery = { charging: true };
        navigator.getBattery = async () => window.battery;
        """;

    private const string Status = "document.querySelector('egregore-help')?.dataset.status";

    [Fact]
    public async Task A_player_computes_tasks_after_agreeing_and_disconnects_on_battery()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.OpenAsync(server.Address, "Ada", Battery);
        await ada.UntilAsync($"{Status} === 'unasked'");
        Assert.Equal(0, await ada.EvaluateAsync<int>($"{server.WorkScript}.then(({{ helpers: all }}) => all.length)"));

        await ada.Page.Keyboard.PressAsync("Escape");
        await ada.Page.Locator("#menu-helping summary").ClickAsync();
        await ada.ScreenshotAsync("helping-asked");
        await ada.Page.Locator("#menu-helping #agree").ClickAsync();
        await ada.UntilAsync($"{server.WorkScript}.then(({{ helpers: all }}) => all[0]?.name === 'player')");
        // A page that loses frames pauses its helper, and the server computes the blasts meanwhile.
        var blast = $"fetch('/api/demo/blast', {{ method: 'POST', ...{Authorized(server)} }})";
        await ada.UntilAsync($"(await {blast}, await {server.WorkScript}).helpers[0]?.accepted > 0");
        await ada.UntilAsync(
            "/credits\\s*physics\\d+ task/.test(document.querySelector('egregore-help').shadowRoot.textContent)"
        );

        await ada.EvaluateAsync<object?>("void (window.battery.charging = false)");
        await ada.UntilAsync($"{server.WorkScript}.then(({{ helpers: all }}) => all.length === 0)");
        await Assertions.Expect(ada.Page.Locator("#helping #status")).ToHaveTextAsync("Paused on battery power");
        Assert.Empty(ada.Errors);
    }

    [Fact]
    public async Task A_tab_runs_an_NPCs_mind_only_while_its_player_agrees_and_is_plugged_in()
    {
        // A sheep's thoughts are cheaper to run than to send.
        using var server = await ServerProcess.StartAsync(
            ServerProcess.Game("Meadow", "tests/games"),
            "--set",
            "Helpers:Coordinator:SendFuel=0"
        );
        await using var ada = await browser.VisitAsync(server.Address + "/health", Battery);
        await ada.Page.EvaluateAsync(
            """
            async () => {
              const { join, helping } = await import('/egregore.js');
              [window.world, window.help] = [await join(), await helping()];
              help.host(world.module('npcs'));
            }
            """
        );
        var host = $"fetch('/api/npcs/minds', {Authorized(server)}).then(r => r.json()).then(all => all.npcs[0]?.host)";
        await ada.UntilAsync("world.meals.size > 0");
        Assert.Equal("server", await ada.EvaluateAsync<string>(host));

        await ada.EvaluateAsync<object?>("help.agree()");
        await ada.UntilAsync($"{host}.then(host => host === `player ${{world.self}}`)");
        // Only results that match the server's own earn credits.
        await ada.UntilAsync($"world.meals.size > {await ada.EvaluateAsync<int>("world.meals.size + 5")}");
        await ada.UntilAsync("help.credits > 0");

        await ada.EvaluateAsync<object?>("void (window.battery.charging = false)");
        await ada.UntilAsync($"{host}.then(host => host === 'server')");
        Assert.Empty(ada.Errors);
    }

    [Fact]
    public async Task The_consoles_blast_moves_away_from_a_machine_with_other_load()
    {
        using var server = await ServerProcess.StartAsync();
        await using var console = await browser.VisitAsync(server.Address + "/console#/modules" + server.KeyFragment);
        const string rows = "[...document.querySelectorAll('#demo-machines li')].map(row => row.dataset)";
        await console.Page.ClickAsync("#demo-start");
        await console.UntilAsync($"{server.WorkScript}.then(work => work.stats.parked === 4)");
        await console.Page.ClickAsync("#demo-blast");
        // On a busy machine, a blast can end before a state is reached.
        const string keepBlasting = "document.querySelector('#demo-blast').click()";
        await console.UntilAsync($"{keepBlasting}, {rows}.every(row => row.tasks > 0)");
        await console.UntilAsync(
            $"{keepBlasting}, new Set([...document.querySelectorAll('#demo-rubble figure')]"
                + ".map(pile => getComputedStyle(pile).color)).size > 2"
        );

        await console.Page.GetByLabel("Other load of the High-end PC").FillAsync("90");
        await console.UntilAsync($"{rows}[0].load === '0.90'");
        var before = await console.EvaluateAsync<JsonElement>($"{rows}.map(row => +row.tasks)");
        await console.UntilAsync($"{keepBlasting}, {rows}[1].tasks > {before[1]}");
        await console.ScreenshotAsync("load-balancing", "#demo");
        Assert.Equal(before[0].GetInt32(), await console.EvaluateAsync<int>($"+{rows}[0].tasks"));

        await console.Page.ClickAsync("#demo-start");
        await console.UntilAsync($"{server.WorkScript}.then(({{ helpers: all }}) => all.length === 0)");
        Assert.Empty(console.Errors);
    }

    private static string Authorized(ServerProcess server) =>
        $"{{ headers: {{ authorization: 'Bearer {server.KeyFragment["#key=".Length..].Trim()}' }} }}";
}
