namespace Egregore.EndToEnd.Tests;

[Trait("Suite", "Full")]
public sealed class ConsentPageTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string World = $"(await {CoinRushPlayer.World})";
    private const string Question = "Link directly with strangers";

    private const string CountConnections = """
        window.connections = 0;
        window.RTCPeerConnection = class extends RTCPeerConnection {
          constructor(configuration) {
            super(configuration);
            window.connections++;
          }
        };
        """;

    [Fact]
    public async Task Strangers_link_only_while_both_agree_and_the_start_screen_remembers_the_answer()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("CoinRush"), "--proxy", "127.0.0.1");
        await using var ada = await browser.VisitAsync(server.Address);
        await ada.Page.GetByLabel(Question).PressAsync("Space");
        await ada.Page.ReloadAsync();
        Assert.True(await ada.Page.GetByLabel(Question).IsCheckedAsync());
        await using var bob = await browser.VisitAsync(server.Address, CountConnections, isPhone: true);
        foreach (var player in (Player[])[ada, bob])
        {
            await player.Page.ClickAsync("#start .primary");
            await player.UntilAsync("!document.querySelector('#start')");
        }

        foreach (var player in (Player[])[ada, bob])
            await player.UntilAsync($"{World}.hasRuntime && {World}.players.length === 2");
        Assert.Equal(0, await bob.EvaluateAsync<int>("connections"));

        // Bob changes his mind twice, in another tab.
        var tab = await bob.Page.Context.NewPageAsync();
        await tab.GotoAsync(server.Address);
        foreach (var links in (int[])[1, 0])
        {
            await tab.GetByText(Question).TapAsync();
            await bob.UntilAsync($"{World}.figures().direct === {links}");
        }

        Assert.All([ada, bob], player => Assert.Empty(player.Errors));
    }
}
