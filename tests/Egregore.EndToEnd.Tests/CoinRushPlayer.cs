namespace Egregore.EndToEnd.Tests;

/// <summary>Plays CoinRush with the arrow keys.</summary>
internal static class CoinRushPlayer
{
    /// <summary>A JavaScript expression for the world that the page has joined.</summary>
    public const string World = "(await import('/egregore.js')).join()";

    /// <summary>Whether the page is connected to the server.</summary>
    public const string IsLive = $"(async () => (await {World}).status === 'live')()";

    /// <summary>Whether the page is trying to connect to the server.</summary>
    public const string IsConnecting = $"(async () => (await {World}).status === 'connecting')()";

    private static readonly TimeSpan KeyRepeat = TimeSpan.FromMilliseconds(500);

    /// <summary>Makes the page wait for .NET before it joins, as in a game with queries.</summary>
    public static Task WaitForDotnetAsync(Player player) => player.Page.RouteAsync("**/main.js", async route =>
        {
            var script = await File.ReadAllTextAsync(
                Path.Combine(ServerProcess.Root(), "samples/CoinRush/wwwroot/main.js")
            );
            var body = script.Replace("join({", "join({ runtime: 'first',", StringComparison.Ordinal);
            await route.FulfillAsync(new() { ContentType = "text/javascript", Body = body });
        });

    /// <summary>Walks a little, and waits until another page shows it.</summary>
    public static async Task MovesAsync(Player mover, Player viewer, string name)
    {
        var x = $"(async () => (await {World}).players.find((p) => p.name === '{name}')?.x)()";
        await viewer.UntilAsync($"{x}.then((x) => x !== undefined)");
        var before = await viewer.EvaluateAsync<double>(x);
        // Away from the nearer edge.
        var key = before < 20 ? "ArrowRight" : "ArrowLeft";
        var seen = viewer.UntilAsync($"{x}.then((x) => Math.abs(x - {before:0.###}) > 1)");
        // The key repeats, as a real one does. Others can see a player before its own page listens to keys.
        while (!seen.IsCompleted)
        {
            await mover.Page.Keyboard.DownAsync(key);
            await seen.WaitAsync(KeyRepeat).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await seen;
        await mover.Page.Keyboard.UpAsync(key);
    }

    /// <summary>Walks to and fro, and returns the median speed of its frames, in units per second.</summary>
    /// <remarks>It holds each key. The engine keeps even the shortest release, which can last a whole frame.</remarks>
    public static Task<double> SpeedAsync(Player player) =>
        player
            .EvaluateAsync<double>(
                $$"""
                (async () => {
                  const world = await {{World}};
                  await world.loadRuntime();
                  const speeds = [];
                  while (speeds.length < 60) {
                    const [code, sign] = world.me.x < 20 ? ['ArrowRight', 1] : ['ArrowLeft', -1];
                    dispatchEvent(new KeyboardEvent('keydown', { code }));
                    while (speeds.length < 60 && sign * (world.me.x - 20) < 10) {
                      const [x, timeMs] = [world.me.x, world.timeMs];
                      await new Promise(requestAnimationFrame);
                      if (world.me.x !== x) speeds.push((1000 * Math.abs(world.me.x - x)) / (world.timeMs - timeMs));
                    }
                    dispatchEvent(new KeyboardEvent('keyup', { code }));
                  }
                  return speeds.sort((a, b) => a - b)[speeds.length / 2];
                })()
                """
            )
            .WaitAsync(Patience.Time);

    /// <summary>Walks to the nearest coin, one key at a time, until there is a score.</summary>
    /// <remarks>The page presses the keys itself. Those of the test would come late on a busy machine.</remarks>
    public static Task CollectAsync(Player player) =>
        player
            .Page.EvaluateAsync(
                $$"""
                async () => {
                  const world = await {{World}};
                  const far = (coin) => Math.hypot(coin.x - world.me.x, coin.y - world.me.y);
                  // A score is only predicted while a call waits for its answer.
                  while (!world.scores.get(world.self) || world.waiting > 0) {
                    const [coin] = [...world.coins].sort((a, b) => far(a) - far(b));
                    const [x, y] = [coin.x - world.me.x, coin.y - world.me.y];
                    const [across, along] = [x > 0 ? 'ArrowRight' : 'ArrowLeft', y > 0 ? 'ArrowDown' : 'ArrowUp'];
                    const code = Math.abs(x) > Math.abs(y) ? across : along;
                    if (world.waiting === 0) dispatchEvent(new KeyboardEvent('keydown', { code }));
                    await new Promise(requestAnimationFrame);
                    dispatchEvent(new KeyboardEvent('keyup', { code }));
                  }
                }
                """
            )
            .WaitAsync(Patience.Time);
}
