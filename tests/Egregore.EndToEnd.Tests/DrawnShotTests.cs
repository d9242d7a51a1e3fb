namespace Egregore.EndToEnd.Tests;

/// <summary>What <c>bench frames</c> measures on the virtual clock, in Chromium's frames.</summary>
[Trait("Suite", "Soak")]
public sealed class DrawnShotTests(BrowserFixture browser, Xunit.Abstractions.ITestOutputHelper output)
    : IClassFixture<BrowserFixture>
{
    private const int Shots = 300;

    // A shot ends well if the frame of its event, or the one before, is its last, within a tick's travel of the hit.
    private const string Watch = """
        async (runtime) => {
          const world = await (await import('/egregore.js')).join({ runtime });
          const STRIDE = 20 / 30;
          let [before, hits, gone] = [new Map(), [], []];
          window.endings = [];
          await new Promise((resolve) => setTimeout(resolve, 3000));
          world.onHit((hit) => hits.push(hit));
          world.onFrame(() => {
            const now = new Map([...world.shots].map((shot) => [shot.id, { ...shot.at }]));
            for (const { hit, last } of gone.splice(0)) {
              const isThere = last && Math.hypot(last.x - hit.at.x, last.y - hit.at.y) <= STRIDE;
              endings.push(Boolean(isThere) && !now.has(hit.shot));
            }
            for (const hit of hits.splice(0)) gone.push({ hit, last: now.get(hit.shot) ?? before.get(hit.shot) });
            before = now;
          });
        }
        """;

    [Theory]
    [InlineData("never", "good", 0.99)]
    [InlineData("never", "rough", 0.95)]
    [InlineData("first", "good", 0.99)]
    [InlineData("first", "rough", 0.95)]
    public async Task A_shot_vanishes_where_it_hits_with_its_event(string runtime, string line, double shareMin)
    {
        var game = ServerProcess.Game("Egregore.Bench.Swarm", "tools/bench");
        using var server = await ServerProcess.StartAsync(game, "--udp-port", "0");
        await using var ada = await browser.VisitAsync($"{server.Address}/health?line={line}");
        await ada.Page.EvaluateAsync(Watch, runtime);

        for (var shots = Shots / 10; shots <= Shots; shots += Shots / 10)
            await ada.UntilAsync($"endings.length >= {shots}");

        var share = await ada.EvaluateAsync<double>("endings.filter(Boolean).length / endings.length");
        output.WriteLine($"{share:P1} of the shots end well");
        Assert.InRange(share, shareMin, 1);
    }
}
