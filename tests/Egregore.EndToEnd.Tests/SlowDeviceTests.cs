using Microsoft.Playwright;
using Xunit.Abstractions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Skirmish without drawing, in a Chromium whose CPU is throttled.</summary>
[Trait("Suite", "Soak")]
public sealed class SlowDeviceTests(BrowserFixture browser, ITestOutputHelper output) : IClassFixture<BrowserFixture>
{
    private const string Join = """
        async (name) => {
          const { join, linkWithStrangers } = await import('/egregore.js');
          linkWithStrangers(true);
          window.world = await join({ name });
          window.drops = 0;
          world.setPrediction('auto');
          world.onStatus(() => (drops += world.status !== 'live'));
          world.move(() => ({ y: performance.now() % 2000 < 1000 ? 127 : -127 }));
        }
        """;

    // The frames a second, how often Ada has turned round, and the longest frame, in 20 seconds.
    private const string Watch = """
        async () => {
          let [frames, turns, way, y, longestMs, lastMs] = [0, 0, 0, 0, 0, performance.now()];
          const stop = world.onFrame(() => {
            [longestMs, lastMs] = [Math.max(longestMs, performance.now() - lastMs), performance.now()];
            frames++;
            const step = world.players.find(({ name }) => name === 'Ada').y - y;
            if (Math.abs(step) < 1) return;
            turns += Math.sign(step) !== way;
            [way, y] = [Math.sign(step), y + step];
          });
          await new Promise((resolve) => setTimeout(resolve, 20_000));
          stop();
          return [frames / 20, turns, Math.round(longestMs)];
        }
        """;

    [Theory]
    [InlineData(20)]
    [InlineData(1)]
    public async Task A_throttled_player_stays_in_control_and_slows_nobody(int throttleWhileLoading)
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Skirmish"));
        await using var bob = await browser.VisitAsync(server.Address + "/health");
        await bob.Page.EvaluateAsync(Join, "Bob");
        await bob.UntilAsync("world.hasRuntime");
        await using var ada = await browser.VisitAsync(server.Address + "/health");
        var device = await ada.Page.Context.NewCDPSessionAsync(ada.Page);
        await ThrottleAsync(device, throttleWhileLoading);
        await ada.Page.EvaluateAsync(Join, "Ada");
        await ada.Page.EvaluateAsync("world.loadRuntime()").WaitAsync(TimeSpan.FromMinutes(5));

        await ThrottleAsync(device, 20);
        await ada.UntilAsync("world.prediction !== 'full'");
        var seen = await Task.WhenAll(ada.Page.EvaluateAsync<double[]>(Watch), bob.Page.EvaluateAsync<double[]>(Watch));
        output.WriteLine($"Ada: {string.Join(", ", seen[0])}. Bob: {string.Join(", ", seen[1])}.");
        // She turns once a second, but not while she waits for a respawn.
        Assert.All(seen, figures => Assert.InRange(figures[1], 10, 30));
        Assert.InRange(seen[1][0], 50, 70);
        Assert.Equal("full", await bob.EvaluateAsync<string>("world.prediction"));

        await ThrottleAsync(device, 1);
        await ada.UntilAsync("world.prediction === 'full'");
        Assert.Equal(0, await ada.EvaluateAsync<int>("drops") + await bob.EvaluateAsync<int>("drops"));
        Assert.Empty(ada.Errors);
    }

    [Fact]
    public async Task A_player_who_is_fixed_to_full_prediction_gets_bounded_frames_and_recovers()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Skirmish"));
        await using var ada = await browser.VisitAsync(server.Address + "/health");
        var device = await ada.Page.Context.NewCDPSessionAsync(ada.Page);
        await ada.Page.EvaluateAsync(Join, "Ada");
        await ada.Page.EvaluateAsync("world.setPrediction('full')");
        await ada.UntilAsync("world.hasRuntime && world.prediction === 'full'");
        await WatchAsync("unthrottled");

        await ThrottleAsync(device, 40);
        var (first, second) = (await WatchAsync("throttled"), await WatchAsync("still throttled"));
        await ThrottleAsync(device, 1);
        var recovered = await WatchAsync("recovered");

        // Without the throttle, the longest frame takes about 70 ms.
        Assert.InRange(Math.Max(first[2], second[2]), 0, 40 * 75);
        Assert.InRange(recovered[0], 50, 70);
        Assert.InRange(recovered[1], 10, 30);
        Assert.Equal("full 0", await ada.EvaluateAsync<string>("`${world.prediction} ${drops}`"));
        Assert.Empty(ada.Errors);

        async Task<double[]> WatchAsync(string phase)
        {
            var figures = await ada.Page.EvaluateAsync<double[]>(Watch);
            output.WriteLine($"{phase}: {string.Join(", ", figures)}");
            return figures;
        }
    }

    private static async Task ThrottleAsync(ICDPSession device, int rate) =>
        await device.SendAsync("Emulation.setCPUThrottlingRate", new() { ["rate"] = rate });
}
