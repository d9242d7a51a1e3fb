using System.Diagnostics;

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
        await mover.Page.Keyboard.DownAsync(key);
        await viewer.UntilAsync($"{x}.then((x) => Math.abs(x - {before:0.###}) > 1)");
        await mover.Page.Keyboard.UpAsync(key);
    }

    /// <summary>
    /// Walks for eight ticks, and returns the speed in units per 20 ticks, which is a second of game time.
    /// </summary>
    public static Task<double> SpeedAsync(Player player) =>
        player
            .EvaluateAsync<double>(
                $$"""
                (async () => {
                  const world = await {{World}};
                  await world.loadRuntime();
                  const until = async (isDone) => {
                    do await new Promise(requestAnimationFrame);
                    while (!isDone());
                    return { x: world.me.x, tick: world.figures().tick };
                  };
                  // The page presses the key itself: the wall is only a second away.
                  const [start, code] = [world.me.x, world.me.x < 20 ? 'ArrowRight' : 'ArrowLeft'];
                  dispatchEvent(new KeyboardEvent('keydown', { code }));
                  const begin = await until(() => world.me.x !== start);
                  const end = await until(() => world.figures().tick >= begin.tick + 8);
                  dispatchEvent(new KeyboardEvent('keyup', { code }));
                  return (20 * Math.abs(end.x - begin.x)) / (end.tick - begin.tick);
                })()
                """
            )
            .WaitAsync(TimeSpan.FromMinutes(1));

    /// <summary>Walks to the nearest coin, one key at a time, until there is a score.</summary>
    public static async Task CollectAsync(Player player)
    {
        var held = "";
        for (var since = Stopwatch.StartNew(); since.Elapsed.TotalSeconds < 60; )
        {
            var key = await player.EvaluateAsync<string>(
                $$"""
                (async () => {
                  const { me, coins, scores, self } = await {{World}};
                  if (scores.get(self)) return '';
                  const far = (coin) => Math.hypot(coin.x - me.x, coin.y - me.y);
                  const coin = [...coins].sort((a, b) => far(a) - far(b))[0];
                  const [x, y] = [coin.x - me.x, coin.y - me.y];
                  if (Math.abs(x) > Math.abs(y)) return x > 0 ? 'ArrowRight' : 'ArrowLeft';
                  return y > 0 ? 'ArrowDown' : 'ArrowUp';
                })()
                """
            );
            if (key != held && held.Length > 0)
                await player.Page.Keyboard.UpAsync(held);
            // The player may already have collected a coin by chance.
            if (key.Length == 0)
                return;
            if (key != held)
                await player.Page.Keyboard.DownAsync(held = key);
        }

        throw new TimeoutException("no coin within a minute");
    }
}
