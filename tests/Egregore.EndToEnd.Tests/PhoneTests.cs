namespace Egregore.EndToEnd.Tests;

/// <summary>A phone that is locked, or changes its network, comes back as the same player.</summary>
[Trait("Suite", "Full")]
public sealed class PhoneTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public Task The_template_resumes_after_a_network_change_and_after_a_locked_screen() => ResumeAsync(Patience.Time);

    // The socket's own timeout is 6.5 s.
    [Fact]
    [Trait("Suite", "Soak")]
    public Task It_resumes_before_the_dead_socket_times_out() => ResumeAsync(TimeSpan.FromSeconds(6));

    private async Task ResumeAsync(TimeSpan within)
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("CoinRush"));
        using var network = new MobileNetwork(new Uri(server.Address));
        await using var ada = await browser.VisitAsync($"{network.Address}/?name=Ada", isPhone: true);
        await using var bob = await browser.PlayAsync(server.Address, "Bob");
        await ada.UntilAsync($"(window.world = await {CoinRushPlayer.World}).hasRuntime");
        await CoinRushPlayer.CollectAsync(ada);

        network.Change();
        await WakesAsync(ada, "dispatchEvent(new Event('online'))", within);
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");

        await using (await ada.FreezeAsync())
        {
            network.Change();
            await bob.UntilAsync($"(await {CoinRushPlayer.World}).players.length === 1");
        }

        await WakesAsync(ada, "document.dispatchEvent(new Event('visibilitychange'))", within);
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");
        await CoinRushPlayer.MovesAsync(bob, ada, "Bob");
        await ada.UntilAsync("world.scores.get(world.self).coins > 0");
    }

    /// <summary>A call into the dead socket is answered.</summary>
    private static async Task WakesAsync(Player player, string signal, TimeSpan within)
    {
        var answer = player.EvaluateAsync<string>($"({signal}, world.take(-1).catch((error) => error.code))");
        Assert.Equal("rejected", await answer.WaitAsync(within));
    }
}
