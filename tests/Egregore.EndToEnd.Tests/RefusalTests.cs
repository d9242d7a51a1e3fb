using Egregore.Server;
using Egregore.World;
using Microsoft.Playwright;
using VoxelArena;

namespace Egregore.EndToEnd.Tests;

/// <summary>The messages that players and operators see when the server refuses a session.</summary>
[Trait("Suite", "Full")]
public sealed class RefusalTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Fatal = "document.getElementById('fatal').innerText";

    [Fact]
    public async Task A_new_game_version_is_reported_with_the_changes_that_were_lost()
    {
        using var server = await ServerProcess.StartAsync();
        await using var player = await browser.OpenAsync(server.Address, "Player");
        await player.UntilAsync("window.egregore.stats().pendingActions === 0");
        await server.KillAsync();
        await player.UntilAsync("window.egregore.serverGone()");
        await player.Page.EvaluateAsync("() => window.egregore.act('throw')");
        await player.UntilAsync("window.egregore.stats().pendingActions === 1");

        await using var next = await EgregoreServer.StartAsync(
            new NextVersion(),
            new ServerOptions
            {
                Url = server.Address,
                DataFolder = server.DataPath,
                PagesFolder = Path.Combine(ServerProcess.Root(), "web/dist"),
                BrowserFolder = Path.Combine(ServerProcess.Root(), "artifacts/browser/wwwroot/_framework"),
                GamePagesFolder = Path.Combine(ServerProcess.Root(), "samples/VoxelArena/wwwroot"),
                Log = false,
            }
        );
        await player.UntilAsync($"/new version of the game/.test({Fatal})");
        Assert.Contains("One of your changes", await player.EvaluateAsync<string>(Fatal), StringComparison.Ordinal);
        await player.Page.GetByRole(AriaRole.Button, new PageGetByRoleOptions { Name = "Reload" }).ClickAsync();
        await player.Page.WaitForSelectorAsync("#start:not([hidden])");
    }

    [Fact]
    public async Task A_proxy_that_hides_its_address_is_named_to_player_and_operator()
    {
        using var server = await ServerProcess.StartAsync();
        using var proxy = await Guide.StartNginxAsync(
            new Uri(server.Address),
            without: "proxy_set_header Host $http_host;"
        );
        var address = $"http://127.0.0.1:{proxy.Port}";
        await using var player = await browser.TryJoinAsync(address, "Player");
        await player.UntilAsync($"/does not accept players from/.test({Fatal})");
        Assert.Contains($"--origin {address}", await player.EvaluateAsync<string>(Fatal), StringComparison.Ordinal);
        Assert.DoesNotContain("unreachable", await player.EvaluateAsync<string>("document.body.innerText"));
        Assert.Contains($"--origin {address}", server.Log, StringComparison.Ordinal);

        // The advice in the message fixes the problem.
        await server.KillAsync();
        await server.RestartAsync("--origin", address);
        await player.Page.GetByRole(AriaRole.Button, new PageGetByRoleOptions { Name = "Try again" }).ClickAsync();
        await player.EnterAsync("Player");
    }

    [Fact]
    public async Task A_full_server_says_so_and_admits_a_waiting_player_later()
    {
        using var server = await ServerProcess.StartAsync("--sessions", "1");
        var first = await browser.OpenAsync(server.Address, "First");
        await using var second = await browser.TryJoinAsync(server.Address, "Second");
        await second.UntilAsync("/The server is full/.test(document.body.innerText)");
        await first.DisposeAsync();
        await second.UntilAsync("window.egregore?.walking() === true");
    }

    /// <summary>The same game, one version later.</summary>
    private sealed class NextVersion : VoxelArenaGame
    {
        public override int Version => base.Version + 1;

        protected override void Register(World.WorldBuilder world) => base.Register(world);
    }
}
