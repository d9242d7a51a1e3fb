namespace Egregore.EndToEnd.Tests;

/// <summary>The samples' own pages, while .NET's download hangs and after it has arrived.</summary>
[Trait("Suite", "Full")]
public sealed class LateRuntimeTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Position = "({ x: world.me.x, y: world.me.y, z: world.me.z })";

    [Theory]
    [InlineData("CoinRush", "true")]
    [InlineData("Orchard", "!document.querySelector('#hud').hidden")]
    [InlineData("Skirmish", "/first to 20 kills/i.test(document.querySelector('#goal').textContent)")]
    [InlineData("Scramble", "document.body.dataset.phase === 'Running'")]
    [InlineData("VoxelArena", "window.egregore?.walking()")]
    public async Task A_player_moves_without_dotnet_and_goes_on_when_it_takes_over(string sample, string isShown)
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game(sample));
        var download = new TaskCompletionSource();
        await using var ada = await EnterAsync(server, "Ada", download.Task);
        await ada.UntilAsync(isShown);
        await MovesAsync(ada);
        Assert.False(await ada.EvaluateAsync<bool>("world.hasRuntime"));
        await ada.ScreenshotAsync($"{sample}-thin");

        download.SetResult();
        await ada.UntilAsync("world.hasRuntime");
        await MovesAsync(ada);
        await ada.ScreenshotAsync($"{sample}-dotnet");
        Assert.Empty(ada.Errors);
    }

    [Fact]
    public async Task A_thin_client_has_the_packed_states_and_the_terrain_that_dotnet_has_later()
    {
        const string SeesBob = "world.players.some((one) => one.name === 'Bob' && one.yaw === 49152 && one.pitch < 0)";
        const string Blocks =
            "Array.from({ length: 1 << 14 }, (_, i) => egregore.block(i & 15, i >> 8, (i >> 4) & 15)).join()";
        using var server = await ServerProcess.StartAsync();
        var download = new TaskCompletionSource();
        await using var ada = await EnterAsync(server, "Ada", download.Task);
        await using var bob = await EnterAsync(server, "Bob", new TaskCompletionSource().Task);
        await bob.UntilAsync("window.egregore?.walking()");
        await bob.Page.EvaluateAsync("egregore.look(-Math.PI / 2, -0.5)");
        await ada.UntilAsync($"window.egregore?.walking() && {SeesBob}");
        await ada.Page.EvaluateAsync("void world.onChange(() => (window.queried = world.chunk(0, 0)))");
        Assert.True(await ada.EvaluateAsync<bool>("queried === undefined"));
        Assert.Equal("rejected", await ada.EvaluateAsync<string>("world.chunkRuns(20, 0).catch(({ code }) => code)"));

        download.SetResult();
        await ada.UntilAsync($"queried?.join() === {Blocks} && {SeesBob}");
        Assert.Empty(ada.Errors);
    }

    private async Task<Player> EnterAsync(ServerProcess server, string name, Task download)
    {
        var player = await browser.VisitAsync(server.Address + "/health");
        await player.Page.RouteAsync("**/dotnet.js", async route =>
        {
            await download;
            await route.ContinueAsync();
        });
        // Once the page's own join is under way, a second one gets the same world.
        var socket = player.Page.WaitForWebSocketAsync();
        await player.Page.GotoAsync($"{server.Address}/?name={name}&walk={name}");
        await socket;
        await player.UntilAsync($"window.world = await {CoinRushPlayer.World}");
        return player;
    }

    /// <summary>Tries each direction in turn, since a wall may be in the way.</summary>
    private static async Task MovesAsync(Player player)
    {
        const string HasMoved = "Math.hypot(world.me.x - from.x, world.me.y - from.y, world.me.z - from.z) > 0.5";
        await player.Page.EvaluateAsync($"window.from = {Position}");
        using var patience = new CancellationTokenSource(Patience.Time);
        for (var i = 0; !await player.EvaluateAsync<bool>(HasMoved); i++)
        {
            patience.Token.ThrowIfCancellationRequested();
            await player.Page.Keyboard.PressAsync($"{"wdsa"[i % 4]}", new() { Delay = 500 });
        }
    }
}
