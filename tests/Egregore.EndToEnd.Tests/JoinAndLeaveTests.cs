using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>Players joining and leaving one server: closed tabs, a second tab, and a wrong clock.</summary>
[Trait("Suite", "Full")]
public sealed class JoinAndLeaveTests(BrowserFixture browser, ServerFixture fixture)
    : IClassFixture<BrowserFixture>,
        IClassFixture<ServerFixture>
{
    // An init script that sets the clock five minutes ahead, and removes WebRTC so that peer messages go through the
    // server.
    private const string FiveMinutesFast = """
        const origin = performance.timeOrigin, now = Date.now, fastMs = 5 * 60 * 1000;
        Object.defineProperty(performance, 'timeOrigin', { configurable: true, get: () => origin + fastMs });
        Date.now = () => now() + fastMs;
        window.RTCPeerConnection = undefined;
        window.said = [];
        document.addEventListener('DOMContentLoaded', () => {
          const toasts = document.getElementById('toasts');
          const keep = (changes) =>
            changes.forEach((c) => c.addedNodes.forEach((n) => window.said.push(n.textContent)));
          new MutationObserver(keep).observe(toasts, { childList: true });
        });
        """;

    private readonly string _address = fixture.Server.Address;

    [Fact]
    public Task A_player_who_closes_the_tab_is_gone() => CloseTabAsync(Patience.Ms);

    // It lingers for five seconds. A neighbour that fell silent would stay for ten.
    [Fact]
    [Trait("Suite", "Soak")]
    public Task A_player_who_closes_the_tab_is_gone_once_it_has_lingered() => CloseTabAsync(goneMsMax: 9_000);

    private async Task CloseTabAsync(int goneMsMax)
    {
        await using var stays = await browser.OpenAsync(_address, "Stays");
        await using var leaver = await browser.OpenAsync(_address, "Goes");
        await stays.UntilAsync("window.egregore.others().some(o => o.name === 'Goes' && o.direct)");
        await leaver.Page.CloseAsync(new PageCloseOptions { RunBeforeUnload = true });
        await stays.Page.WaitForFunctionAsync(
            "() => !window.egregore.others().some(o => o.name === 'Goes')",
            null,
            new PageWaitForFunctionOptions { Timeout = goneMsMax }
        );
    }

    [Fact]
    public async Task A_page_in_the_back_forward_cache_leaves_and_rejoins()
    {
        await using var stays = await browser.OpenAsync(_address, "Stays");
        await using var cached = await browser.OpenAsync(_address, "Kept");
        const string SeesCached = "window.egregore.others().some(o => o.name === 'Kept' && o.direct)";
        await stays.UntilAsync(SeesCached);
        await cached.Page.EvaluateAsync(
            "() => dispatchEvent(new PageTransitionEvent('pagehide', { persisted: true }))"
        );
        await stays.UntilAsync("!window.egregore.others().some(o => o.name === 'Kept')");
        await cached.Page.EvaluateAsync(
            "() => dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }))"
        );
        await cached.UntilAsync("window.egregore.connection() === 'online'");
        await stays.UntilAsync(SeesCached);
        Assert.Empty(cached.Errors);
    }

    [Fact]
    public async Task The_newer_tab_of_an_identity_stays_and_the_older_one_waits_until_the_player_resumes_it()
    {
        await using var older = await browser.OpenAsync(_address + "/?identity=shared", "Player");
        await using var newer = await Player.WalkInAsync(older.Page.Context, older.Page.Url, "Player");
        await older.UntilAsync("/is open in another tab/.test(document.getElementById('fatal').innerText)");
        // If the older tab tried to reclaim the session, it would have it back within a second.
        var tick = await newer.EvaluateAsync<double>("window.egregore.stats().tick");
        await newer.UntilAsync($"window.egregore.stats().tick > {tick + 50}");
        Assert.Equal("online", await newer.EvaluateAsync<string>("window.egregore.connection()"));
        Assert.Equal("refused", await older.EvaluateAsync<string>("window.egregore.connection()"));

        await older.Page.GetByRole(AriaRole.Button, new PageGetByRoleOptions { Name = "Play here" }).ClickAsync();
        await older.EnterAsync("Player");
        await newer.UntilAsync("window.egregore.connection() === 'refused'");
    }

    [Fact]
    public async Task A_reload_is_the_same_player_and_a_copied_tab_is_another_one()
    {
        await using var player = await browser.OpenAsync(_address, "Player");
        const string Identity = "sessionStorage.getItem('egregore.identity')";
        var identity = await player.EvaluateAsync<string>(Identity);
        // Simulates the previous page on a machine so busy that it takes a second to close.
        var slow = await player.Page.Context.NewPageAsync();
        await slow.GotoAsync(fixture.Server.Address + "/icon.svg");
        await slow.EvaluateAsync(
            "name => void navigator.locks.request(name, () => new Promise((gone) => setTimeout(gone, 1000)))",
            $"egregore.{identity}"
        );
        await player.Page.ReloadAsync();
        await player.EnterAsync("Player");
        Assert.Equal(identity, await player.EvaluateAsync<string>(Identity));

        var copy = await player.Page.RunAndWaitForPopupAsync(() =>
            player.Page.EvaluateAsync("() => void window.open(location.href)")
        );
        await copy.WaitForFunctionAsync($"mine => ![null, mine].includes({Identity})", identity);
    }

    [Fact]
    public async Task A_clock_that_is_fast_is_not_held_against_the_player()
    {
        await using var other = await browser.OpenAsync(_address, "Other");
        await using var player = await browser.OpenAsync(_address, "Fast", FiveMinutesFast);
        await player.UntilAsync("window.egregore.others().some(o => o.name === 'Other' && o.relay)");
        // Each player gossips its state to the other within a second.
        var tick = await player.EvaluateAsync<double>("window.egregore.stats().tick");
        await player.UntilAsync($"window.egregore.stats().tick > {tick + 60}");
        var messages = await player.EvaluateAsync<string[]>("window.said");
        Assert.DoesNotContain(messages, text => text.Contains("clock", StringComparison.Ordinal));
    }
}
