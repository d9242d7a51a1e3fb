using System.Diagnostics;
using Egregore.WebRtc.Tests.Interop;

namespace Egregore.EndToEnd.Tests;

/// <summary>A sample's page in any browser. Scripts have <c>$</c> for a selector, and later <c>world</c>.</summary>
internal sealed class Friend(IBrowserPage page) : IAsyncDisposable
{
    private const int PollMs = 100;

    public Friend(Player player)
        : this(new PlaywrightPage(player)) { }

    /// <summary>The player's id, once it has entered.</summary>
    public string Id { get; private set; } = "";

    /// <summary>Waits until the page shows an element, by which time it has joined.</summary>
    public async Task EnterAsync(string selector)
    {
        await UntilAsync($"$('{selector}')");
        Id = await ReadAsync(
            $$"""
            (async () => {
              {{BrowserFixture.WithoutPixels}}
              window.problems = [];
              addEventListener('error', ({ message }) => problems.push(message));
              window.world = await (await import(new URL('egregore.js', location))).join();
              world.host.onChange(() => world.host.warning && problems.push(world.host.warning));
              return world.self;
            })()
            """
        );
    }

    /// <summary>The value of an expression, as text.</summary>
    public Task<string> ReadAsync(string expression) =>
        page.CallAsync($"async (_, $ = (one) => document.querySelector(one)) => `${{await ({expression})}}`", "")
            .WaitAsync(Patience.Time);

    public async Task ClickAsync(string text)
    {
        var button = $"[...document.querySelectorAll('button:enabled')].find((one) => one.innerText === '{text}')";
        await UntilAsync($"{button}?.checkVisibility()");
        await ReadAsync($"{button}.click()");
    }

    public async Task UntilAsync(string expression)
    {
        for (var since = Stopwatch.StartNew(); await ReadAsync($"!!({expression})") != "true"; await Task.Delay(PollMs))
        {
            if (since.Elapsed < Patience.Time)
                continue;
            const string State = "[window.world?.self, window.world?.host, window.problems, document.body.innerText]";
            throw new TimeoutException($"never true: {expression}\n{await ReadAsync($"JSON.stringify({State})")}");
        }
    }

    public ValueTask DisposeAsync() => page.DisposeAsync();

    private sealed class PlaywrightPage(Player player) : IBrowserPage
    {
        public Task<string> CallAsync(string function, string argument) =>
            player.Page.EvaluateAsync<string>(function, argument);

        public ValueTask DisposeAsync() => player.DisposeAsync();
    }
}
