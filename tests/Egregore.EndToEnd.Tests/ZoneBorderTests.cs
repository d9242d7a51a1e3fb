namespace Egregore.EndToEnd.Tests;

/// <summary>A world of several zones, in the browser: its border is at 256.</summary>
[Trait("Suite", "Full")]
public sealed class ZoneBorderTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string World = CoinRushPlayer.World;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_player_crosses_a_zone_border_without_noticing(bool hasDotnet)
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Grove", "tests/games"));
        await using var ada = await browser.VisitAsync(server.Address + "/icon.svg");
        if (!hasDotnet)
            await ada.Page.RouteAsync("**/dotnet.js", route => route.AbortAsync());
        await ada.Page.GotoAsync(server.Address + "/?name=Ada");
        if (hasDotnet)
            await ada.UntilAsync($"(await {World}).hasRuntime");
        await ada.EvaluateAsync<string>(
            $$"""
            (async () => {
              window.told = [];
              (await {{World}}).onStatus(({ text }) => window.told.push(text));
              // Record for each new socket whether the current one was still open when it was created.
              const { send } = WebSocket.prototype;
              WebSocket.prototype.send = function (bytes) {
                window.used = this;
                send.call(this, bytes);
              };
              window.WebSocket = class extends WebSocket {
                constructor(url) {
                  super(url);
                  this.isAhead = window.used?.readyState === WebSocket.OPEN;
                  if (this.isAhead) window.used.hasNext = true;
                }
              };
            })()
            """
        );
        await WalkAsync(ada, 275);
        await ada.Page.Keyboard.PressAsync(" ");
        await ada.UntilAsync($"(async () => (await {World}).trees.size === 1)()");
        // The next zone wakes up one step beyond the border, which may take longer than her walk there.
        await WalkAsync(ada, 255);
        await ada.UntilAsync("window.used.hasNext");
        await WalkAsync(ada, 235);
        await ada.Page.Keyboard.PressAsync(" ");
        await ada.UntilAsync($"(async () => (await {World}).trees.size === 2)()");
        Assert.True(Directory.Exists(Path.Combine(server.DataPath, "rooms", "z-1-0")));
        await ada.UntilAsync("window.used.isAhead");
        Assert.Equal("", await ada.EvaluateAsync<string>("window.told.join()"));

        // Bob comes from the other side, and sees her and her tree beyond the border.
        await using var bob = await browser.PlayAsync(server.Address, "Bob");
        await WalkAsync(bob, 262);
        await bob.UntilAsync($"(async () => (await {World}).players.some((p) => p.name === 'Ada'))()");
        await bob.UntilAsync($"(async () => (await {World}).trees.size === 2)()");
        Assert.Empty(ada.Errors);
        Assert.Empty(bob.Errors);
    }

    private static async Task WalkAsync(Player player, int x)
    {
        await player.UntilAsync(CoinRushPlayer.IsLive);
        await player.HoldAsync("ArrowLeft", $"(await {World}).me.x < {x}");
    }
}
