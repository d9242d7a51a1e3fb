namespace Egregore.EndToEnd.Tests;

/// <summary>A new player's first five minutes, with two pages in a real browser on a real server.</summary>
[Trait("Suite", "Full")]
public sealed class WalkInTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task Escape_opens_and_closes_the_menu_without_a_pointer_lock()
    {
        const string refuseLock = "Element.prototype.requestPointerLock = () => Promise.reject()";
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.OpenAsync(server.Address, "Ada", refuseLock);

        await ada.Page.Keyboard.PressAsync("Escape");
        Assert.True(await ada.Page.IsVisibleAsync("#menu"));

        await ada.Page.Keyboard.PressAsync("Escape");
        Assert.False(await ada.Page.IsVisibleAsync("#menu"));
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Two_pages_see_each_other_move_over_a_direct_link_and_a_block_outlives_a_killed_server()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.OpenAsync(server.Address, "Ada");
        await using var bob = await browser.OpenAsync(server.Address, "Bob");

        await SeesAsync(ada, "Bob");
        await SeesAsync(bob, "Ada");
        await MovesAsync(ada, bob, "Ada");
        await MovesAsync(bob, ada, "Bob");

        // getStats() of the browser itself: a direct candidate pair, and bytes on it.
        await ada.UntilAsync(
            "window.egregore.rtc().then(links => links.some(l => l.state === 'Open' && l.localType !== 'relay' "
                + "&& l.remoteType !== 'relay' && l.bytesSent > 2000 && l.bytesReceived > 2000))"
        );

        // A block placed by one is in the other's world.
        var (x, y, z) = await PlaceAsync(ada);
        var placed = await ada.EvaluateAsync<int>($"window.egregore.block({x}, {y}, {z})");
        Assert.NotEqual(0, placed);
        await bob.UntilAsync($"window.egregore.block({x}, {y}, {z}) === {placed}");
        await ada.UntilAsync("window.egregore.stats().pendingActions === 0");

        // The server is killed: both say so, and still see each other move.
        await server.KillAsync();
        await ada.UntilAsync("window.egregore.serverGone()");
        await bob.UntilAsync("window.egregore.serverGone()");
        await MovesAsync(ada, bob, "Ada");
        await MovesAsync(bob, ada, "Bob");
        await ada.UntilAsync("/unreachable/i.test(document.body.innerText)");

        // The server restarts: the pages reconnect automatically, and the block is still there.
        await server.RestartAsync();
        await ada.UntilAsync("!window.egregore.serverGone()");
        await bob.UntilAsync("!window.egregore.serverGone()");
        // The rows that the server resends may still be in flight.
        await bob.UntilAsync($"window.egregore.block({x}, {y}, {z}) === {placed}");
        await using var eve = await browser.OpenAsync(server.Address, "Eve");
        await eve.UntilAsync($"window.egregore.block({x}, {y}, {z}) === {placed}");

        Assert.Empty(ada.Errors);
        Assert.Empty(bob.Errors);
    }

    private static Task SeesAsync(Player viewer, string name) =>
        viewer.UntilAsync($"window.egregore.others().some(o => o.name === '{name}' && o.direct)");

    /// <summary>One player walks towards the middle of the plaza, and the other sees the position change.</summary>
    private static async Task MovesAsync(Player walker, Player viewer, string name)
    {
        const string seen =
            "(name => { const o = window.egregore.others().find(o => o.name === name); return o ? [o.x, o.z] : "
            + "null; })";
        // Wait for the player to appear first, so that this does not count as movement.
        await viewer.UntilAsync($"{seen}('{name}') !== null");
        var before = await viewer.EvaluateAsync<double[]?>($"{seen}('{name}')");
        Assert.NotNull(before);
        await LookAsync(walker, "p.x, p.z", pitch: 0);
        await walker.HoldAsync(
            "w",
            $"(p => Math.hypot(p.x - {before[0]}, p.z - {before[1]}) > 2)(window.egregore.position())"
        );
        await viewer.UntilAsync(
            $"(at => at && Math.hypot(at[0] - {before[0]}, at[1] - {before[1]}) > 0.7)({seen}('{name}'))"
        );
    }

    /// <summary>
    /// Places a block towards the edge of the plaza, where nobody stands or walks, and returns its position.
    /// </summary>
    private static async Task<(int X, int Y, int Z)> PlaceAsync(Player player)
    {
        await LookAsync(player, "-p.x, -p.z", pitch: -0.5);
        await player.UntilAsync("window.egregore.target()?.face === 2");
        var at = await player.EvaluateAsync<int[]>(
            "(t => (window.egregore.act('place'), [t.x, t.y + 1, t.z]))(window.egregore.target())"
        );
        await player.UntilAsync($"window.egregore.block({string.Join(", ", at)}) !== 0");
        return (at[0], at[1], at[2]);
    }

    private static async Task LookAsync(Player player, string backwards, double pitch) =>
        await player.Page.EvaluateAsync(
            $"pitch => (p => window.egregore.look(Math.atan2({backwards}), pitch))(window.egregore.position())",
            pitch
        );
}
