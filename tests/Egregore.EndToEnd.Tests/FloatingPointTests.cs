using Egregore.Games;

namespace Egregore.EndToEnd.Tests;

[Trait("Suite", "Full")]
public sealed class FloatingPointTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task The_operations_allowed_in_rules_give_the_same_bits_in_a_browser()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Meadow", "tests/games"));
        await using var ada = await browser.VisitAsync(server.Address + "/health");
        var inBrowser = await ada.Page.EvaluateAsync<string>(
            "async () => (await (await import('/egregore.js')).join({ runtime: 'first' })).mathHashes()"
        );
        Assert.Equal($"{MathSamples.Deterministic()}\n{MathSamples.Allowed()}".Split('\n'), inBrowser.Split('\n'));
    }
}
