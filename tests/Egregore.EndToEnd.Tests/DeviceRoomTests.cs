using Egregore.Games;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Rooms that run in a worker of the player's own browser.</summary>
[Trait("Suite", "Full")]
public sealed class DeviceRoomTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Card = "world.hands.get(world.self)?.card";
    private const string Device = "{ host: 'device' }";

    private static readonly string Game = typeof(Cellar).Assembly.Location;

    [Fact]
    public async Task A_room_pauses_saves_and_resumes_in_one_tab_at_a_time_and_never_reaches_the_server()
    {
        using var server = await ServerProcess.StartAsync(Game);
        await using var ada = await browser.VisitAsync(server.Address + "/health");
        var page = ada.Page;
        List<string> contacts = [];
        page.WebSocket += (_, socket) => contacts.Add(socket.Url);
        page.Request += (_, request) => contacts.AddRange(request.Method == "GET" ? [] : [request.Url]);
        Assert.Equal("no-server", await JoinAsync(page, "match: true"));
        Assert.Equal("bad-save", await JoinAsync(page, "load: 0"));
        Assert.Equal("live", await JoinAsync(page));

        await page.ClickAsync(".egregore-host-button");
        await RunAsync(page, "await world.hold('ace'), await world.light(1, 1), await world.save(1, 'Day 3')");
        var pausedAtMs = await RunAsync(page, "window.since = Date.now(), world.timeMs");
        await ada.UntilAsync("Date.now() > since + 1500");
        Assert.Equal($"{pausedAtMs},1", await RunAsync(page, "[world.timeMs, world.notes.size]"));
        await page.ClickAsync("text=Back to the game");
        await ada.UntilAsync("world.notes.some(({ text }) => text === 'bang 1')");

        await RunAsync(page, "await world.hold('king')");
        await page.ReloadAsync();
        await JoinAsync(page);
        Assert.Equal("king", await RunAsync(page, Card));

        var second = await page.Context.NewPageAsync();
        await second.GotoAsync(page.Url);
        Assert.Equal("storage-unavailable", await JoinAsync(second));
        await RunAsync(page, "world.leave()");
        await ada.UntilAsync("!(await navigator.locks.query()).held.some(({ name }) => name.endsWith('/device'))");
        Assert.Equal("live", await JoinAsync(second));
        Assert.Equal("king 1", await RunAsync(second, $"{Card} + ' ' + (await api.listSaves({Device})).length"));
        await second.CloseAsync();

        Assert.Equal("Day 3", await RunAsync(page, $"(await api.listSaves({Device})).map(({{ title }}) => title)"));
        await RunAsync(page, $"window.file = await api.downloadSave(1, {Device})");
        Assert.Equal("bad-save", await JoinAsync(page, "load: file.slice(0, 20)"));
        await JoinAsync(page, "load: file");
        Assert.Equal("ace", await RunAsync(page, Card));
        await JoinAsync(page, "create: true");
        Assert.Equal("undefined", await RunAsync(page, Card));
        Assert.Empty(contacts);

        // A room among friends uses the same slots.
        await JoinAsync(page, "host: 'friends', load: 1");
        Assert.Equal("ace", await RunAsync(page, $"await world.save(0, 'Party'), {Card}"));
        Assert.Equal("2", await RunAsync(page, $"world.leave(), (await api.listSaves({Device})).length"));
        Assert.Equal("0", await RunAsync(page, "(await api.listSaves()).length"));
        Assert.Empty(ada.Errors);
    }

    [Fact]
    public async Task Full_or_blocked_storage_is_reported_and_leaves_no_gap_in_the_journal()
    {
        const string Faults = """
            const { put } = IDBObjectStore.prototype;
            IDBObjectStore.prototype.put = function (...values) {
              if (window.isFull) throw new DOMException('', 'QuotaExceededError');
              return put.apply(this, values);
            };
            """;
        using var server = await ServerProcess.StartAsync(Game);
        await using var ada = await browser.VisitAsync(server.Address + "/health", Faults);
        var (page, alert) = (ada.Page, ada.Page.GetByRole(AriaRole.Alert));
        await JoinAsync(page);

        await RunAsync(page, "window.isFull = true, await world.hold('ace')");
        await Expect(alert).ToContainTextAsync("no storage left");
        await RunAsync(page, "window.isFull = false, await world.fill(1, 1)");
        await Expect(alert).ToBeHiddenAsync();
        await page.ReloadAsync();
        await JoinAsync(page);
        Assert.Equal("ace,1", await RunAsync(page, $"[{Card}, world.barrels.size]"));

        await RunAsync(page, "indexedDB.open = () => { throw new DOMException('Denied', 'SecurityError') }");
        await JoinAsync(page);
        await Expect(alert).ToContainTextAsync("cannot store the game");
        Assert.Equal("two", await RunAsync(page, $"await world.hold('two'), {Card}"));
        Assert.Empty(ada.Errors);
    }

    [Fact]
    public async Task Football_has_bots_datagrams_a_second_seat_and_replays_in_practice()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"));
        await using var ada = await browser.VisitAsync(server.Address);
        await ada.Page.ClickAsync("text=Practice");
        await ada.UntilAsync("location.search === '?host=device'");
        await RunAsync(ada.Page, "window.world = await api.join(), await world.addSeat({ name: 'Bob' })");
        await RunAsync(ada.Page, "world.onKick(async (_, confirmed) => (await confirmed) && (window.hasKick = true))");
        // The two players are the strikers. The bots only defend, so they leave a resting ball alone.
        await ada.Page.EvaluateAsync(
            """
            void world.move(() => {
              const toward = (axis) => 127 * Math.sign(world.discs.get(8).at[axis] - world.discs.get(0).at[axis]);
              return { move: { x: toward('x'), y: toward('y') }, kick: true };
            })
            """
        );
        await ada.UntilAsync("window.hasKick && world.figures().datagrams && world.members.size === 2");
        await ada.ScreenshotAsync("football-practice");
        Assert.Equal("true", await RunAsync(ada.Page, "await world.replay().then((one) => one.endMs > one.startMs)"));
        Assert.Empty(ada.Errors);
    }

    private static Task<string> RunAsync(IPage page, string expression) =>
        page.EvaluateAsync<string>(
                $"async () => {{ const api = await import('/egregore.js'); return String(({expression})); }}"
            )
            .WaitAsync(Patience.Time);

    /// <summary>Leaves the current world first. Returns the new one's status, or the error's code.</summary>
    private static Task<string> JoinAsync(IPage page, string options = "") =>
        RunAsync(
            page,
            $"window.world?.leave(), await api.join({{ host: 'device', {options} }})"
                + ".then((joined) => (window.world = joined).status, (error) => error.code)"
        );
}
