using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The network overlay and the simulated network, on pages that know nothing of them.</summary>
[Trait("Suite", "Full")]
public sealed class NetworkOverlayTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    // Counts at the browser's own interfaces. A player who is alone has no channel but the server's.
    private const string CountBytes = """
        window.wire = { bytesIn: 0, bytesOut: 0 };
        for (const { prototype } of [WebSocket, RTCDataChannel]) {
          const [{ send }, { set }] = [prototype, Object.getOwnPropertyDescriptor(prototype, 'onmessage')];
          prototype.send = function (data) {
            wire.bytesOut += data.byteLength;
            send.call(this, data);
          };
          const counted = (listener) => (event) => ((wire.bytesIn += event.data.byteLength), listener(event));
          Object.defineProperty(prototype, 'onmessage', {
            set(listener) { set.call(this, listener && counted(listener)); },
          });
        }
        """;

    private const string Join = """
        async (runtime) => {
          window.world = await (await import('/egregore.js')).join({ runtime, name: runtime, room: 'field' });
          const circle = () => ({ x: 127 * Math.cos(Date.now() / 500), y: 127 * Math.sin(Date.now() / 500) });
          world.move(world.discs ? () => ({ move: { x: Math.floor(Date.now() / 300) % 2 ? 127 : -127 } }) : circle);
        }
        """;

    private const string StartMonitor = """
        async () => {
          window.monitor = await world.monitorNetwork();
          window.cause = (name) => monitor.report().traffic.find((one) => one.name === name);
          window.gap = ({ drawn, server }) => Math.hypot(drawn.x - server.x, drawn.y - server.y);
          const total = (name) => monitor.report().traffic.reduce((sum, one) => sum + one.total[name], 0);
          const missing = () => ['bytesIn', 'bytesOut'].map((name) => window.wire?.[name] - total(name));
          const before = missing();
          window.unaccounted = () => missing().map((bytes, i) => bytes - before[i]);
        }
        """;

    private const string HasLoadedOverlay =
        "performance.getEntriesByType('resource').some(({ name }) => name.includes('/network-'))";

    private static readonly string Pasture = ServerProcess.Game("Pasture", "tests/games");

    [Theory]
    [InlineData("never", "WebSocket · thin client")]
    [InlineData("first", "UDP + WebSocket · replicated")]
    public async Task A_wasteful_table_tops_the_list_and_every_byte_is_accounted_for(string runtime, string transport)
    {
        using var server = await ServerProcess.StartAsync(Pasture, "--udp-port", "0");
        await using var ada = await browser.VisitAsync(server.Address + "/health?delay=2000", CountBytes);
        var page = ada.Page;
        await page.SetViewportSizeAsync(800, 900);
        await page.EvaluateAsync(Join, runtime);
        // The overlay opens long after the tables' layouts have arrived.
        await ada.UntilAsync("world.sheeps.size > 0 && world.bells.get(0)?.rings > 1");
        Assert.False(await ada.EvaluateAsync<bool>(HasLoadedOverlay));

        await page.Keyboard.PressAsync("F3");
        await Expect(page.Locator(".brief")).ToHaveTextAsync(transport);
        await page.EvaluateAsync(StartMonitor);
        await ada.UntilAsync("cause('bleat')?.total.count > 4 && cause('bells')?.total.count > 4");
        await Expect(page.Locator(".traffic tbody tr").First)
            .ToHaveTextAsync(new Regex(@"^sheepstablethoughtMs \d+ %"));
        Assert.Equal("sheeps", await ada.EvaluateAsync<string>("monitor.report().traffic[0].name"));
        await ada.ScreenshotAsync($"network-{runtime}", ".panel");

        await page.EvaluateAsync("world.putUpSigns()");
        Assert.InRange(await ada.EvaluateAsync<int>("cause('signs').fields[0].bytes"), 100_000, 102_000);
        Assert.Equal(1, await ada.EvaluateAsync<int>("cause('putUpSigns').total.count"));
        Assert.Equal("0,0", await ada.EvaluateAsync<string>("unaccounted().join()"));
        Assert.False(await ada.EvaluateAsync<bool>("!!cause('Other')"));
        await ada.UntilAsync("monitor.ghosts().length === 101 && monitor.ghosts().every((one) => gap(one) < 5)");
        await ada.UntilAsync("gap(monitor.ghosts()[0]) > 0 && gap(monitor.ghosts()[1]) > 0");

        // This server is in production, so it has ignored the address, and the map is no radar.
        await ada.UntilAsync("monitor.report().rttMs <= 1000");
        await Expect(page.GetByText("Simulate a slow network")).ToHaveCountAsync(0);
        await page.GetByText("Positions", new() { Exact = true }).ClickAsync();
        await ada.UntilAsync(MapHas("95,220,154"));
        Assert.False(await ada.EvaluateAsync<bool>(MapHas("108,184,255")));

        await page.Keyboard.PressAsync("Shift+F3");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".traffic")).ToBeHiddenAsync();
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".panel")).ToHaveCountAsync(0);
        Assert.Empty(ada.Errors);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_parent_frame_slows_the_server_connection_and_the_direct_links_of_a_rollback_room()
    {
        string[] arguments = [ServerProcess.Game("Football"), "--udp-port", "0", "--frame-ancestor", "'self'"];
        using var server = await ServerProcess.StartInDevelopmentAsync(arguments);
        await using var ada = await browser.VisitAsync(server.Address + "/icon.svg");
        await ada.Page.RouteAsync("**/frames", route =>
            route.FulfillAsync(
                new()
                {
                    ContentType = "text/html",
                    Body = "<iframe src='/?name=first&room=field' width=780 height=880 data-delay=0 data-network>",
                }
            )
        );
        await ada.Page.SetViewportSizeAsync(800, 900);
        await ada.Page.GotoAsync(server.Address + "/frames");
        var frame = ada.Page.MainFrame.ChildFrames[0];
        await Expect(frame.Locator(".brief")).ToHaveTextAsync("UDP + WebSocket · rollback");
        await frame.EvaluateAsync(Join, "first");
        await frame.EvaluateAsync(StartMonitor);

        await using var bob = await browser.VisitAsync(server.Address + "/health?network&delay=180", isPhone: true);
        await bob.Page.EvaluateAsync(Join, "first");
        await UntilAsync("cause('members')?.total.bytesIn > 0 && cause('Inputs').total.bytesIn > 0");
        await UntilAsync("monitor.report().rttMs < 180 && monitor.report().links[0]?.rttMs >= 180");

        await ada.Page.EvaluateAsync(
            "Object.assign(document.querySelector('iframe').dataset, { delay: 200, loss: 10 })"
        );
        await UntilAsync("[monitor.report(), ...monitor.report().links].every((one) => one.rttMs >= 200 && one.loss)");
        await UntilAsync("monitor.report().leadMs > 100 && monitor.report().rollback.depthTicks > 5");
        await UntilAsync("monitor.ghosts().some((one) => one.table === 'discs' && gap(one) > 0.5)");
        Assert.False(await frame.EvaluateAsync<bool>("!!cause('Other')"));
        await frame.GetByText("Positions", new() { Exact = true }).ClickAsync();
        await UntilAsync(MapHas("108,184,255"));
        await ada.ScreenshotAsync("network-rollback");

        // Drawing the match in software would delay the other page's messages.
        await ada.Page.CloseAsync();
        await bob.Page.GetByText("Simulate a slow network").TapAsync();
        await bob.Page.GetByLabel("Delay").FillAsync("400");
        await Expect(bob.Page.Locator("dd b").First).ToHaveTextAsync(new Regex(@"^[4-9]\d\d ms$"));
        await bob.ScreenshotAsync("network-phone");
        await bob.Page.EvaluateAsync("world.leave()");
        await Expect(bob.Page.Locator(".panel")).ToHaveCountAsync(0);
        Assert.Empty(ada.Errors.Concat(bob.Errors));

        Task UntilAsync(string expression) =>
            ada.UntilAsync($"(({{ monitor, cause, gap, document }}) => {expression})(frames[0])");
    }

    /// <summary>An expression: whether the overlay's map has a pixel of a colour.</summary>
    private static string MapHas(string colour) =>
        "document.querySelector('egregore-network').shadowRoot.querySelectorAll('canvas')[1].getContext('2d')"
        + $".getImageData(0, 0, 400, 200).data.join().includes('{colour},255')";
}
