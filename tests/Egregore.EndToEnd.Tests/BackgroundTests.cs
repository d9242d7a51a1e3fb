namespace Egregore.EndToEnd.Tests;

/// <summary>A background page alongside a visible one.</summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))] // Pages that lag are drawn from the server's feed, not from the mesh.
public sealed class BackgroundTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    // Emulates a background tab: the page is hidden, and gets no animation frames until it is visible again.
    private const string Hide = """
        () => {
          window.heldFrames = [];
          window.heldRequest = window.requestAnimationFrame;
          window.requestAnimationFrame = callback => window.heldFrames.push(callback);
          Object.defineProperty(document, 'hidden', { configurable: true, get: () => true });
          document.dispatchEvent(new Event('visibilitychange'));
        }
        """;

    private const string Show = """
        () => {
          delete document.hidden;
          window.requestAnimationFrame = window.heldRequest;
          for (const callback of window.heldFrames) window.requestAnimationFrame(callback);
          document.dispatchEvent(new Event('visibilitychange'));
        }
        """;

    [Fact]
    public async Task A_frozen_page_disappears_for_others_a_hidden_one_keeps_running_and_both_recover()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.OpenAsync(server.Address, "Ada");
        await using var bob = await browser.OpenAsync(server.Address, "Bob");
        await using var eve = await browser.OpenAsync(server.Address, "Eve");
        await bob.UntilAsync(Sees("Ada"));
        await bob.UntilAsync(Sees("Eve"));

        await using (await ada.FreezeAsync())
        {
            // While waiting for the server to drop Ada, test a page that is only hidden.
            await AssertHiddenPageRunsAsync(eve, "Eve", bob, "Bob");
            await bob.UntilAsync("!window.egregore.others().some(o => o.name === 'Ada')");
        }

        await bob.UntilAsync(Sees("Ada"));
        await MovesAsync(ada, "Ada", bob);
        await MovesAsync(bob, "Bob", ada);
        await ada.UntilAsync("window.egregore.connection() === 'online'");
        foreach (var player in (Player[])[ada, bob, eve])
            Assert.Empty(player.Errors);
    }

    private static async Task AssertHiddenPageRunsAsync(Player hidden, string name, Player other, string otherName)
    {
        await hidden.Page.EvaluateAsync(Hide);
        var tick = await hidden.EvaluateAsync<double>("window.egregore.stats().tick");
        var sent = await hidden.EvaluateAsync<int>("window.egregore.stats()['socket.messagesOut']");
        await MovesAsync(hidden, name, other);
        // Two seconds at 20 Hz pass, and the connections to the server and the neighbour stay open.
        await hidden.UntilAsync($"window.egregore.stats().tick > {tick + 40}");
        await hidden.UntilAsync($"window.egregore.stats()['socket.messagesOut'] > {sent}");
        await other.UntilAsync(Sees(name));
        Assert.Equal("online", await hidden.EvaluateAsync<string>("window.egregore.connection()"));
        Assert.NotEmpty(await hidden.EvaluateAsync<object[]>("window.heldFrames"));

        await hidden.Page.EvaluateAsync(Show);
        await MovesAsync(other, otherName, hidden);
        await MovesAsync(hidden, name, other);
    }

    private static string Sees(string name) =>
        $"window.egregore.others().some(o => o.name === '{name}' && o.direct && !o.stale)";

    private static async Task MovesAsync(Player walker, string name, Player viewer)
    {
        var position =
            $"(() => {{ const o = window.egregore.others().find(o => o.name === '{name}'); "
            + "return o ? [o.x, o.z] : null; })()";
        await viewer.UntilAsync($"{position} !== null");
        var before = await viewer.EvaluateAsync<double[]?>(position);
        Assert.NotNull(before);
        // The walker keeps turning, in case something stands in its way.
        await walker.Page.EvaluateAsync(
            """
            () => {
              let turns = 0;
              const walk = () => (egregore.look(1.1 * turns++, 0), egregore.press(['forward'], 1500));
              window.walking = setInterval(walk, 2000);
              walk();
            }
            """
        );
        await viewer.UntilAsync(
            $"((at) => at && Math.hypot(at[0] - {before[0]}, at[1] - {before[1]}) > 0.7)({position})"
        );
        await walker.Page.EvaluateAsync("clearInterval(window.walking)");
    }
}
