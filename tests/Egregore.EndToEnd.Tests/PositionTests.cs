using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>The server knows where players are when it validates their calls, with or without direct links.</summary>
[Trait("Suite", "Soak")]
public sealed class PositionTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    /// <summary>The height of the plaza's ground, where players spawn.</summary>
    private const int Ground = 20;

    // Script functions with which a test walks and builds, without looking at the screen.
    private const string Hands = """
        (patienceMs) => {
          const e = window.egregore, wait = (ms) => new Promise((r) => setTimeout(r, ms));
          const until = async (is) => {
            for (const end = performance.now() + patienceMs; !is(); await wait(10)) {
              if (performance.now() > end)
                throw new Error(`never true: ${is} ${JSON.stringify([e.position(), e.target(), e.stats()])}`);
            }
          };
          // The server learns a player's position four ticks after the last move.
          const rest = () => {
            let place, tick;
            return until(() => {
              const now = JSON.stringify(e.position());
              if (now !== place) [place, tick] = [now, e.stats().tick];
              return e.stats().tick > tick + 12;
            });
          };
          window.go = async (x, z) => {
            for (const end = performance.now() + patienceMs; performance.now() < end; await wait(40)) {
              const p = e.position(), dx = x - p.x, dz = z - p.z;
              if (Math.hypot(dx, dz) < 0.3) {
                await rest();
                // A page that has paused makes several steps at once, and may have to go back.
                if (Math.hypot(x - e.position().x, z - e.position().z) < 0.45) return;
                continue;
              }
              e.look(Math.atan2(-dx, -dz), 0);
              e.press(['forward'], 60);
            }
            throw new Error(`no path to ${x}, ${z}`);
          };
          const aim = (x, y, z) => {
            const p = e.position(), dx = x + 0.5 - p.x, dz = z + 0.5 - p.z;
            e.look(Math.atan2(-dx, -dz), Math.atan2(y - p.y - 1.62, Math.hypot(dx, dz)));
          };
          const sees = (x, y, z) => until(() => {
            const t = e.target();
            return t && t.x === x && t.y === y && t.z === z;
          });
          const answered = async () => {
            const tick = e.stats().tick;
            await until(() => e.stats().tick > tick + 2 && e.stats().pendingActions === 0);
          };
          // Places a block, and returns whether the server accepted it.
          window.put = async (x, y, z) => {
            aim(x, y, z);
            await sees(x, y - 1, z);
            e.act('place');
            await answered();
            return e.block(x, y, z) !== 0;
          };
          // Removes a block, and returns whether the server accepted that.
          window.dig = async (x, y, z) => {
            aim(x, y + 0.5, z);
            await sees(x, y, z);
            e.act('dig');
            await answered();
            return e.block(x, y, z) === 0;
          };
          // Jumps and places blocks underneath, and returns the block that the player ends up on.
          window.pillar = async (height) => {
            e.look(0, -1.56);
            const top = Math.round(e.position().y) + height;
            // A long frame can miss the top of a jump, so the player jumps until it stands high enough.
            for (let base; (base = e.position().y) < top; await rest()) {
              await until(() => e.position().y > base || e.press(['jump'], 50));
              await until(() => e.position().y >= base + 1.05 || e.position().y === base);
              if (e.position().y > base) e.act('place');
              await answered();
            }
            return [Math.floor(e.position().x), top - 1, Math.floor(e.position().z)];
          };
        }
        """;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Players_build_on_free_ground_return_onto_it_and_build_again_after_running_away(bool directLinks)
    {
        // With this seed, the terrain has no obstacle for thirty blocks.
        using var server = await ServerProcess.StartAsync([
            "--seed",
            "562",
            .. directLinks ? [] : (string[])["--no-direct-links"],
        ]);
        await using var ada = await ComeToAsync(server, "Ada", 3.5);
        await using var bob = await ComeToAsync(server, "Bob", 0.5);
        await AssertNoBuildingInsidePlayerAsync(ada, bob);
        await SeesBobAsync(ada, directLinks, 3.5, 13.5);
        await AssertBlocksSupportRejoinerAsync(ada, bob);
        await AssertBuildsAfterRunningAsync(bob);
    }

    private static async Task SeesBobAsync(Player viewer, bool directLinks, double x, double z)
    {
        await viewer.UntilAsync(
            $"window.egregore.others().some(o => o.name === 'Bob' && Math.hypot(o.x - {x}, o.z - {z}) < 0.5) "
                + $"&& window.egregore.stats().peersDirect === {(directLinks ? 1 : 0)}"
        );
    }

    private static async Task AssertNoBuildingInsidePlayerAsync(Player builder, Player other)
    {
        Assert.False(await builder.EvaluateAsync<bool>($"window.put(0, {Ground + 1}, 10)"), "built inside a player");
        await other.Page.EvaluateAsync("() => window.go(3.5, 13.5)");
        Assert.True(await builder.EvaluateAsync<bool>($"window.put(0, {Ground + 1}, 10)"), "the position is free");
    }

    private static async Task AssertBlocksSupportRejoinerAsync(Player owner, Player helper)
    {
        var floor = await owner.EvaluateAsync<int[]>("window.pillar(2)").WaitAsync(Patience.Time);
        Assert.True(await helper.Page.EvaluateAsync<bool>("([x, y, z]) => window.dig(x, y - 1, z)", floor));
        const string Feet = "(p => `${p.x} ${p.y} ${p.z}`)(window.egregore.position())";
        var stood = await owner.EvaluateAsync<string>(Feet);
        Assert.Contains($" {Ground + 3} ", stood, StringComparison.Ordinal);

        // Rows arrive 200 ms after the welcome.
        var protocol = await owner.Page.Context.NewCDPSessionAsync(owner.Page);
        await protocol.SendAsync("Network.enable");
        await protocol.SendAsync(
            "Network.emulateNetworkConditions",
            new Dictionary<string, object>
            {
                ["offline"] = false,
                ["latency"] = 200,
                ["downloadThroughput"] = 1e7,
                ["uploadThroughput"] = 1e7,
            }
        );
        await owner.Page.AddInitScriptAsync(
            $$"""
            window.stood = new Set();
            setInterval(() => { if (window.egregore?.position().y) window.stood.add({{Feet}}); }, 5);
            """
        );
        await owner.Page.ReloadAsync();
        await owner.EnterAsync("Ada");
        var tick = await owner.EvaluateAsync<double>("window.egregore.stats().tick");
        await owner.UntilAsync($"window.egregore.stats().tick > {tick + 20}");
        Assert.Equal([stood], await owner.EvaluateAsync<string[]>("[...window.stood]"));
    }

    private static async Task AssertBuildsAfterRunningAsync(Player runner)
    {
        await runner.Page.EvaluateAsync("() => window.egregore.look(Math.PI, 0)");
        var (keys, mouse) = (runner.Page.Keyboard, runner.Page.Mouse);
        // Look down at the feet, and then up to the ground one step ahead.
        await mouse.MoveAsync(240, 1500);
        await mouse.MoveAsync(240, 1150);
        var start = await runner.EvaluateAsync<double[]>("(p => [p.x, p.z])(window.egregore.position())");
        await keys.DownAsync("Shift");
        await runner.HoldAsync(
            "w",
            $"(p => Math.hypot(p.x - {start[0]}, p.z - {start[1]}) > 25)(window.egregore.position())"
        );
        await keys.UpAsync("Shift");
        // A player who still slides looks at another block a moment later.
        const string Where = "JSON.stringify(window.egregore.position())";
        await runner.UntilAsync(
            $"(async (place) => (await new Promise((wait) => setTimeout(wait, 250)), place === {Where}))({Where})"
        );

        // Build on the block that the runner aims at, and then remove the new block and the one below it.
        var built = await runner.EvaluateAsync<int[]>(
            """
            (({ x, y, z, face }) => {
              const to = face % 2 === 0 ? 1 : -1;
              return [x + (face >> 1 === 0 ? to : 0), y + (face >> 1 === 1 ? to : 0), z + (face >> 1 === 2 ? to : 0)];
            })(window.egregore.target())
            """
        );
        await ClickAsync(MouseButton.Right, built, "!==");
        // The first click also requests pointer lock. Until the page has it, the left button turns the view.
        await runner.UntilAsync("document.pointerLockElement !== null");
        await ClickAsync(MouseButton.Left, built, "===");
        var under = await runner.EvaluateAsync<int[]>("(t => [t.x, t.y, t.z])(window.egregore.target())");
        await ClickAsync(MouseButton.Left, under, "===");

        // The page predicts the change immediately, and the server confirms it.
        async Task ClickAsync(MouseButton button, int[] at, string isAir)
        {
            var changed = $"window.egregore.block({string.Join(", ", at)}) {isAir} 0";
            // Press and release together: a button that a busy machine holds for 250 ms acts twice.
            await Task.WhenAll(mouse.DownAsync(new() { Button = button }), mouse.UpAsync(new() { Button = button }));
            await runner.UntilAsync(changed);
            await runner.UntilAsync("window.egregore.stats().pendingActions === 0");
            await StepsAsync(runner);
            Assert.True(await runner.EvaluateAsync<bool>(changed), $"the server reverted: {changed}");
        }
    }

    /// <summary>A player with <see cref="Hands"/>, who has walked to a position on the plaza.</summary>
    private async Task<Player> ComeToAsync(ServerProcess server, string name, double x)
    {
        var player = await browser.OpenAsync(server.Address, name);
        await player.Page.EvaluateAsync(Hands, Patience.Ms);
        await player.Page.EvaluateAsync("x => window.go(x, 10.5)", x);
        return player;
    }

    /// <summary>Waits a few ticks, until the player has stopped and the page shows the server's updates.</summary>
    private static async Task StepsAsync(Player player)
    {
        var tick = await player.EvaluateAsync<double>("window.egregore.stats().tick");
        await player.UntilAsync($"window.egregore.stats().tick > {tick + 5}");
    }
}
