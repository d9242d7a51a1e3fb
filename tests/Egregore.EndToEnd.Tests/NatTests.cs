using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>Players in two homes, and a server behind a reverse proxy.</summary>
[Trait("Suite", "Full")]
public sealed class NatTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Address = $"http://{NatNetwork.PublicAddress}";

    [Fact]
    public async Task Pages_and_a_native_client_behind_two_nats_link_directly_and_use_datagrams()
    {
        var game = ServerProcess.Game("CoinRush");
        using var network = new NatNetwork();
        using var server = await ServerProcess.StartInsideAsync(
            network.OnPublicHost,
            game,
            "--udp-host",
            NatNetwork.PublicAddress
        );
        network.Run([.. network.OnPublicHost, "caddy", "reverse-proxy", "--from", ":80", "--to", server.Address]);
        await using var first = await LaunchAsync(network, home: 1);
        await using var second = await LaunchAsync(network, home: 2);
        await using var ada = await Player.PlayAsync(await first.NewContextAsync(), $"{Address}/?name=Ada");
        await using var bob = await Player.PlayAsync(await second.NewContextAsync(), $"{Address}/?name=Bob");
        foreach (var player in (Player[])[ada, bob])
            await player.Page.EvaluateAsync("async () => (await import('/egregore.js')).linkWithStrangers(true)");
        await ada.UntilAsync(HasLinksThroughNats(1));
        await bob.UntilAsync(HasLinksThroughNats(1));
        await ada.UntilAsync($"(async () => (await {CoinRushPlayer.World}).figures().datagrams)()");

        network.Run([.. network.AtHome(2), "dotnet", ServerProcess.Cli, "bots", Address, "--count=1", "--game", game]);
        await ada.UntilAsync(HasLinksThroughNats(2));

        await server.KillAsync();
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");
    }

    /// <summary>A reflexive candidate is the public address of a NAT.</summary>
    private static string HasLinksThroughNats(int count) =>
        $"(async () => (await (await {CoinRushPlayer.World}).links())"
        + $".filter((link) => link.state === 'Open' && link.remoteType.endsWith('flx')).length === {count})()";

    // The flag stands in for the proxy's certificate.
    private Task<IBrowser> LaunchAsync(NatNetwork network, int home) =>
        browser.LaunchAsync(
            network.Launcher(home, BrowserFixture.Chromium),
            $"--unsafely-treat-insecure-origin-as-secure={Address}",
            "--no-proxy-server"
        );
}
