using Egregore.WebRtc.Tests.Interop;

namespace Egregore.EndToEnd.Tests;

/// <summary>A key press counts once on the server, although it is shorter than a tick and than a frame.</summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))] // A page that stalls during a tap holds the key for longer than a jump.
public sealed class TapTests(BrowserFixture chromium, FirefoxFixture firefox)
    : IClassFixture<BrowserFixture>,
        IClassFixture<FirefoxFixture>
{
    private const string Join = """
        async (runtime) => {
          window.world = await (await import('/egregore.js')).join({ runtime });
          let isDown = false;
          addEventListener('keydown', () => (isDown = true));
          addEventListener('keyup', () => (isDown = false));
          world.move(() => ({ jump: +isDown }));
          return '';
        }
        """;

    // The pauses outlast a jump, and put the taps at all phases of a tick. It returns the presses and jumps so far.
    private const string Tap = """
        async (taps) => {
          const wait = (ms) => new Promise((waited) => setTimeout(waited, ms));
          const counted = () => world.jumpers.get(world.me.id);
          while (!counted()) await wait(10);
          for (let i = 0; i < taps; i++) {
            const before = counted().jumps;
            dispatchEvent(new KeyboardEvent('keydown', { code: 'Space' }));
            await wait(10);
            dispatchEvent(new KeyboardEvent('keyup', { code: 'Space' }));
            for (let polls = 0; counted().jumps === before && polls < 500; polls++) await wait(10);
            await wait(400 + ((7 * i) % 50));
          }
          return `${counted().presses} ${counted().jumps}`;
        }
        """;

    [Theory]
    [InlineData("first")]
    [InlineData("never")]
    public async Task A_hundred_taps_of_10_ms_give_a_hundred_jumps_in_Chromium(string runtime)
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Trampoline", "tests"));
        await using var ada = await chromium.VisitAsync(server.Address + "/health");
        await TapAsync(ada.Page.EvaluateAsync<string>, runtime);
    }

    [FirefoxTheory]
    [InlineData("first")]
    [InlineData("never")]
    public async Task A_hundred_taps_of_10_ms_give_a_hundred_jumps_in_Firefox(string runtime)
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Trampoline", "tests"));
        await using var page = await firefox.OpenTabAsync(server.Address + "/health");
        await TapAsync(page.CallAsync, runtime);
    }

    private static async Task TapAsync(Func<string, string, Task<string>> call, string runtime)
    {
        await call(Join, runtime);
        for (var taps = 20; taps <= 100; taps += 20)
            Assert.Equal($"{taps} {taps}", await call(Tap, "20"));
    }
}
