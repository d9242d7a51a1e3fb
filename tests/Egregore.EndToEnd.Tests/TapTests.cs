using Egregore.WebRtc.Tests.Interop;

namespace Egregore.EndToEnd.Tests;

/// <summary>A key press counts once on the server, although it is shorter than a tick and than a frame.</summary>
[Trait("Suite", "Full")]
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

    // Ten taps. The pauses outlast a jump, and put the taps at all phases of a tick. It returns the counts so far.
    private const string Tap = """
        async (holdMs) => {
          const wait = (ms) => new Promise((waited) => setTimeout(waited, ms));
          const counted = () => world.jumpers.get(world.me.id);
          while (!counted()) await wait(10);
          for (let i = 0; i < 10; i++) {
            const before = counted().jumps;
            dispatchEvent(new KeyboardEvent('keydown', { code: 'Space' }));
            if (holdMs > 0) await wait(holdMs);
            dispatchEvent(new KeyboardEvent('keyup', { code: 'Space' }));
            while (counted().jumps === before) await wait(10);
            await wait(400 + ((7 * before) % 50));
          }
          return `${counted().presses} ${counted().jumps}`;
        }
        """;

    // The key goes down and up in one task, because a page that stalls in between would hold it for several jumps.
    [FirefoxTheory]
    [InlineData("first")]
    [InlineData("never")]
    public Task Ten_instant_taps_give_ten_jumps_in_Chromium_and_in_Firefox(string runtime) =>
        TapAsync(runtime, count: 10, holdMs: 0);

    [FirefoxTheory]
    [Trait("Suite", "Soak")]
    [InlineData("first")]
    [InlineData("never")]
    public Task A_hundred_taps_of_10_ms_give_a_hundred_jumps_in_Chromium_and_in_Firefox(string runtime) =>
        TapAsync(runtime, count: 100, holdMs: 10);

    private async Task TapAsync(string runtime, int count, int holdMs)
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Trampoline", "tests/games"));
        await using (var ada = await chromium.VisitAsync(server.Address + "/health"))
            await InAsync(ada.Page.EvaluateAsync<string>);
        await using var bob = await firefox.OpenTabAsync(server.Address + "/health");
        await InAsync(bob.CallAsync);

        async Task InAsync(Func<string, string, Task<string>> call)
        {
            await call(Join, runtime);
            for (var taps = 10; taps <= count; taps += 10)
                Assert.Equal($"{taps} {taps}", await call(Tap, $"{holdMs}").WaitAsync(Patience.Time));
        }
    }
}
