namespace Egregore.EndToEnd.Tests;

/// <summary>Scramble's page.</summary>
[Trait("Suite", "Full")]
public sealed class ScramblePageTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task A_player_finds_a_race_with_bots_and_runs_in_it()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Scramble"));
        await using var ada = await browser.VisitAsync(server.Address);
        await ada.Page.SetViewportSizeAsync(320, 480);
        await ada.Page.FillAsync("#name", "Ada");
        await ada.Page.ClickAsync("#play");

        await ada.UntilAsync("document.body.dataset.phase === 'Running'");
        await ada.Page.Keyboard.DownAsync("w");

        await ada.UntilAsync("parseFloat(document.querySelector('#track .own').style.left) > 3");
        Assert.Equal("/ 12", await ada.Page.TextContentAsync("#field"));
        await ada.ScreenshotAsync("scramble");
        Assert.Empty(ada.Errors);
    }
}
