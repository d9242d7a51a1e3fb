using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>The arena's controls (overlapping keys, panels and touch), and a browser without WebGL.</summary>
[Trait("Suite", "Full")]
public sealed class ArenaControlsTests(BrowserFixture browser, ServerFixture fixture)
    : IClassFixture<BrowserFixture>,
        IClassFixture<ServerFixture>
{
    private const string PositionScript = "(({ x, z }) => [x, z])(window.egregore.position())";

    private readonly string _address = fixture.Server.Address;

    [Fact]
    public async Task A_player_stops_when_the_last_key_for_a_direction_is_released_even_if_others_are_held()
    {
        await using var ada = await browser.OpenAsync(_address, "Ada");
        var keyboard = ada.Page.Keyboard;
        foreach (var held in (string[])["Control", "Alt", "Meta", "Shift"])
        {
            // Walk back and forth, to stay clear of obstacles.
            foreach (var key in (string[])["KeyW", "KeyS"])
            {
                await keyboard.DownAsync(key);
                await WalksAsync(ada);
                await keyboard.DownAsync(held);
                await keyboard.UpAsync(key);
                await keyboard.UpAsync(held);
                await RestsAsync(ada);
            }
        }

        // Two keys with the same binding.
        await keyboard.DownAsync("KeyS");
        await keyboard.DownAsync("ArrowDown");
        await keyboard.UpAsync("KeyS");
        await WalksAsync(ada);
        await keyboard.UpAsync("ArrowDown");
        await RestsAsync(ada);

        // Release the key where the page gets no event: in a menu's list, or in another window.
        await keyboard.DownAsync("KeyW");
        await WalksAsync(ada);
        await ada.Page.DispatchEventAsync("#open-menu", "click");
        await ada.Page.FocusAsync("#set-view");
        await keyboard.UpAsync("KeyW");
        await ada.Page.ClickAsync("#menu button.main");
        await RestsAsync(ada);
        // Until the pointer is locked again, a late unlock event could still release all keys.
        await ada.UntilAsync("document.pointerLockElement !== null");
        await keyboard.DownAsync("KeyS");
        await WalksAsync(ada);
        await ada.Page.EvaluateAsync("() => window.dispatchEvent(new Event('blur'))");
        await RestsAsync(ada);
        Assert.Empty(ada.Errors);
    }

    [Fact]
    public async Task Keys_choose_blocks_and_open_panels_and_settings_are_kept()
    {
        await using var ada = await browser.OpenAsync(_address, "Ada");
        await ada.Page.Keyboard.PressAsync("3");
        Assert.Equal("Sand", await ada.Page.TextContentAsync("[data-hud='block']"));
        await ada.Page.Keyboard.PressAsync("h");
        Assert.True(await ada.Page.IsVisibleAsync("#help"));
        await ada.Page.ClickAsync("#help button.main");
        Assert.False(await ada.Page.IsVisibleAsync("#help"));
        // Back in the world, the pointer is locked again. On Escape the browser itself releases the lock, which opens
        // the menu.
        await ada.UntilAsync("document.pointerLockElement !== null");
        await ada.Page.EvaluateAsync("() => document.exitPointerLock()");
        await ada.Page.WaitForSelectorAsync("#menu[open]");
        await ada.Page.CheckAsync("#set-invert");
        Assert.True(await ada.EvaluateAsync<bool>("JSON.parse(localStorage.getItem('egregore.settings')).invertY"));
    }

    [Fact]
    public async Task A_phone_has_buttons_and_nothing_is_off_screen()
    {
        await using var ada = await browser.OpenOnPhoneAsync(_address, "Ada");
        Assert.True(await ada.Page.IsVisibleAsync("#touch-jump"));
        var before = await ada.EvaluateAsync<int>("window.egregore.bodies().length");
        await ada.Page.TapAsync("#touch-more");
        await ada.Page.TapAsync("#touch-throw");
        await ada.UntilAsync($"window.egregore.bodies().length > {before}");
        Assert.InRange(await ada.EvaluateAsync<int>("document.documentElement.scrollWidth"), 1, 390);
    }

    [Fact]
    public async Task A_name_entered_before_the_script_loads_is_kept_and_the_player_joins_once_it_has_loaded()
    {
        await using var ada = await browser.VisitAsync(_address + "/icon.svg");
        var typed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await ada.Page.RouteAsync("**/egregore.js", async route =>
        {
            await typed.Task;
            await route.ContinueAsync();
        });
        await ada.Page.GotoAsync(_address + "/?draw=off", new() { WaitUntil = WaitUntilState.Commit });
        await ada.Page.FillAsync("#name", "Quick");
        await ada.Page.Keyboard.PressAsync("Enter");
        typed.SetResult();
        await ada.Page.ClickAsync("#walk-in");
        await ada.UntilAsync("window.egregore?.walking()");
        Assert.Equal(
            "Quick",
            await ada.EvaluateAsync<string>($"(async () => (await {CoinRushPlayer.World}).me.name)()")
        );
    }

    [Fact]
    public async Task The_start_screen_shows_the_village_and_progress_while_the_runtime_downloads()
    {
        const string Progress = "document.querySelector('#start progress').value";
        await using var ada = await browser.VisitAsync(_address + "/icon.svg");
        var runtime = new TaskCompletionSource<IRoute>(TaskCreationOptions.RunContinuationsAsynchronously);
        await ada.Page.RouteAsync("**/dotnet.native*.wasm", runtime.SetResult);
        var image = ada.Page.WaitForResponseAsync("**/village-*.webp");
        await ada.Page.GotoAsync(_address + "/?draw=off");

        Assert.Equal("image/webp", (await image).Headers["content-type"]);
        await ada.UntilAsync($"{Progress} > 0.5 && {Progress} < 1");
        await (await runtime.Task).ContinueAsync();
        await ada.UntilAsync($"{Progress} === 1");
    }

    [Fact]
    public async Task A_browser_without_WebGL_is_told_so()
    {
        await using var ada = await browser.VisitAsync(_address, "HTMLCanvasElement.prototype.getContext = () => null");
        await ada.UntilAsync("document.querySelector('#fatal:not([hidden])')?.innerText.includes('WebGL 2')");
    }

    private static async Task WalksAsync(Player player)
    {
        var from = await player.EvaluateAsync<double[]>(PositionScript);
        await player.UntilAsync($"(([x, z]) => Math.hypot(x - {from[0]}, z - {from[1]}) > 0.3)({PositionScript})");
    }

    /// <summary>Waits until the player is where they were a quarter of a second before.</summary>
    private static Task RestsAsync(Player player) =>
        player.UntilAsync(
            $"(async (from) => (await new Promise((on) => setTimeout(on, 250)), String({PositionScript}) === from))"
                + $"(String({PositionScript}))"
        );
}
