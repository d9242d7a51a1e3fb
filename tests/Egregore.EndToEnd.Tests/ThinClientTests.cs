using System.Text.RegularExpressions;
using Xunit.Abstractions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Playing before .NET has loaded, the switch to it, and playing without it.</summary>
[Trait("Suite", "Full")]
public sealed class ThinClientTests(BrowserFixture browser, ITestOutputHelper output) : IClassFixture<BrowserFixture>
{
    public const string HasRequestedDotnet =
        "performance.getEntriesByType('resource').some(({ name }) => /dotnet|runtime/.test(name))";

    private const string World = $"(await {CoinRushPlayer.World})";

    // Walks in a circle at 8 units a second, calls a reducer ten times a second, and records each frame.
    private const string Play = """
        async (runtime) => {
          const world = (window.world = await (await import('/egregore.js')).join({ runtime }));
          Object.assign(window, { shots: [], answers: [], calls: 0, changes: [] });
          world.move(() => ({ x: 127 * Math.cos(Date.now() / 500), y: 127 * Math.sin(Date.now() / 500) }));
          window.caller = setInterval(() => {
            calls++;
            world.take(99).catch((error) => answers.push(error.message));
          }, 100);
          world.onStatus(({ status }) => changes.push(status));
          world.onLeave(() => changes.push('left'));
          world.coins.onChange((_, before) => before && changes.push('coin'));
          world.onFrame(() => {
            const { hasRuntime, timeMs, players } = world;
            shots.push({ hasRuntime, timeMs, players: players.map((player) => ({ ...player })) });
          });
        }
        """;

    // The first frame in which the page runs .NET, or shows the other player from the mesh.
    private const string Switch =
        "shots.findIndex(({ hasRuntime, players }) => hasRuntime > shots[0].hasRuntime "
        + "|| players[1]?.way === 'direct')";

    // The longest move of a switching player in one frame of the next five seconds, beyond the motion's reach.
    private const string Jump = $$"""
        Math.max(...shots.slice({{Switch}} - 1).flatMap((from, i, rest) => {
          const to = rest[i + 1];
          if (!to || to.timeMs > rest[0].timeMs + 5000) return [];
          const moves = to.players.map(({ x, y }, n) => Math.hypot(x - from.players[n].x, y - from.players[n].y));
          return moves.slice(shots[0].hasRuntime ? 1 : 0).map((move) => move - 0.0082 * (to.timeMs - from.timeMs));
        }))
        """;

    [Fact]
    public Task Dotnet_takes_the_session_over_without_a_lost_call_or_another_socket() =>
        TakeOverAsync(async player =>
            await player.UntilAsync($"answers.length > {await player.EvaluateAsync<int>("calls + 20")}")
        );

    [Fact]
    [Trait("Suite", "Soak")]
    public Task Dotnet_takes_the_session_over_without_a_jump() =>
        TakeOverAsync(async player =>
        {
            await player.UntilAsync("shots.at(-1).players[1].way === 'direct'");
            await player.UntilAsync($"world.timeMs > shots[{Switch}].timeMs + 5000");
            var jump = await player.EvaluateAsync<double>(Jump);
            output.WriteLine($"jump: {jump:0.000} units");
            Assert.InRange(jump, double.MinValue, 0.25);
        });

    private async Task TakeOverAsync(Func<Player, Task> playOn)
    {
        using var server = await ServerProcess.StartInDevelopmentAsync(ServerProcess.Game("CoinRush"));
        await using var bob = await browser.VisitAsync(server.Address + "/health");
        await bob.Page.EvaluateAsync(Play, "first");
        await using var ada = await browser.VisitAsync(server.Address + "/health?delay=150");
        var sockets = 0;
        ada.Page.WebSocket += (_, _) => sockets++;
        await ada.Page.EvaluateAsync(Play, "never");
        foreach (var player in new[] { ada, bob })
            await player.UntilAsync("answers.length > 20 && world.players[1]?.way === 'server'");
        Assert.False(await ada.EvaluateAsync<bool>(HasRequestedDotnet));

        await ada.Page.EvaluateAsync("world.loadRuntime()");
        foreach (var player in new[] { ada, bob })
        {
            await playOn(player);
            await player.UntilAsync("(clearInterval(caller), answers.length === calls)");
            Assert.Equal("Somebody was faster.", await player.EvaluateAsync<string>("[...new Set(answers)].join()"));
            Assert.Empty(await player.EvaluateAsync<string[]>("changes"));
            Assert.Empty(player.Errors);
        }

        Assert.Equal(1, sockets);
    }

    [Theory]
    [InlineData(@"/assets/runtime-")]
    [InlineData(@"/dotnet\.native.*\.wasm")]
    [InlineData(@"/CoinRush\.dll")]
    public async Task The_game_continues_if_dotnet_fails_to_load_even_through_a_server_crash(string broken)
    {
        var game = ServerProcess.Game("CoinRush");
        using var server = await ServerProcess.StartAsync(game);
        await using var bob = await browser.PlayAsync(server.Address, "Bob");
        await using var ada = await browser.VisitAsync(server.Address + "/icon.svg");
        await ada.Page.RouteAsync(new Regex(broken), route => route.FulfillAsync(new() { Body = "<!doctype html>" }));
        await ada.Page.GotoAsync(server.Address + "/?name=Ada");
        await ada.UntilAsync($"{World}.loadRuntime().catch((error) => error.code === 'load-failed')");
        await bob.UntilAsync($"{World}.hasRuntime");
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");

        await server.KillAsync();
        await ada.UntilAsync(CoinRushPlayer.IsConnecting);
        await server.RestartAsync(game);
        foreach (var player in new[] { ada, bob })
            await player.UntilAsync(CoinRushPlayer.IsLive);
        await CoinRushPlayer.MovesAsync(bob, ada, "Bob");
        await CoinRushPlayer.CollectAsync(ada);
        await bob.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");
    }

    [Fact]
    public async Task Two_players_and_their_room_run_in_one_Node_process()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("CoinRush"));
        string[] arguments = ["web/test/node-players.mjs", server.Address];
        using var node = new MakerCommand(server.DataPath, ServerProcess.Root(), arguments, "node");
        await node.EndsAsync();
        Assert.Contains("Ada says: 1 coin", node.Output, StringComparison.Ordinal);
    }
}
