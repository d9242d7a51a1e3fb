namespace Egregore.EndToEnd.Tests;

/// <summary>The arena on a device without a GPU, with a tab that lends its cores.</summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))] // It draws in software.
public sealed class SceneryTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Stats = "window.egregore.stats()";

    [Fact]
    public async Task A_weak_device_gets_a_panorama_and_chunks_once_a_helper_is_there()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.OpenAsync(server.Address, "Ada", drawn: true);
        await ada.UntilAsync($"{Stats}.panoramaProblem === 'there is no helper' && {Stats}.chunksPending === 0");
        var alone = await ada.EvaluateAsync<int>($"{Stats}.triangles");

        await using var lender = await browser.LendAsync(server.Address);
        await ada.UntilAsync($"{Stats}.panoramaShown && {Stats}.triangles < {alone}");
        await ada.ScreenshotAsync("panorama");

        await ada.EvaluateAsync<object?>("window.egregore.press(['forward', 'jump'], 60_000)");
        // She zigzags, because otherwise a tree in line with her random spawn point would stop her.
        await ada.UntilAsync(
            $"(egregore.look(Math.sin(performance.now() / 900), 0), {Stats}.chunksHelped > 0 && {Stats}.panoramas > 1)"
        );
        Assert.Empty(ada.Errors);
    }
}
