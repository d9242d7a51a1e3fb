using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Egregore.EndToEnd.Tests;

/// <summary>Skirmish, which has a kernel, behind honest and hostile CDNs.</summary>
[Trait("Suite", "Full")]
public sealed class CdnTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Prefix = "/my-game";

    // The page gives up on a slow CDN, and on a busy machine every CDN is slow.
    private const string WithoutDeadline = """
        const every = setInterval;
        window.setInterval = (run, ms) => every(run, ms === 4000 ? 1e9 : ms);
        """;

    private static readonly string Game = ServerProcess.Game("Skirmish");

    private readonly ConcurrentDictionary<string, bool> _asked = [];
    private Func<HttpResponse, string, Task> _answer = (_, _) => Task.CompletedTask;

    [Fact]
    public async Task A_CDN_that_pulls_spares_the_server_all_WebAssembly_and_an_upload_has_the_same_files()
    {
        await using var cdn = await StartCdnAsync();
        using var server = await ServerProcess.StartAsync(Game, "--cdn", $"{cdn.Urls.Single()}{Prefix}/");
        using var origin = new HttpClient { BaseAddress = new(server.Address) };
        origin.DefaultRequestHeaders.Host = "cdn.example";
        _answer = async (response, path) =>
        {
            using var pulled = await origin.GetAsync(path);
            Assert.Contains("immutable", $"{pulled.Headers.CacheControl}", StringComparison.Ordinal);
            response.Headers.AccessControlAllowOrigin = pulled
                .Headers.GetValues("Access-Control-Allow-Origin")
                .Single();
            await pulled.Content.CopyToAsync(response.Body);
        };

        Assert.Empty(await LoadAsync(server, WithoutDeadline));

        var upload = Path.Combine(server.DataPath, "upload");
        using var command = Run("cdn", Game, "--out", upload);
        await command.EndsAsync();
        Assert.NotEmpty(_asked);
        foreach (var path in _asked.Keys)
            Assert.Equal(await origin.GetByteArrayAsync(path), await File.ReadAllBytesAsync(upload + path));
        using var miss = await origin.GetAsync("/_egregore/cdn/00.wasm");
        Assert.Equal((HttpStatusCode.NotFound, true), (miss.StatusCode, miss.Headers.CacheControl!.NoStore));
        using var other = await origin.GetAsync("/_egregore/game.json");
        Assert.Equal(HttpStatusCode.Forbidden, other.StatusCode);
    }

    [Fact]
    public async Task A_page_uses_nothing_from_a_hostile_CDN_and_still_starts()
    {
        await using var cdn = await StartCdnAsync();
        using var server = await ServerProcess.StartAsync(Game, "--cdn", cdn.Urls.Single() + Prefix);
        using var origin = new HttpClient { BaseAddress = new(server.Address) };
        _answer = async (response, path) =>
        {
            // With another last byte of data, most of these files would still run.
            var bytes = await origin.GetByteArrayAsync(path);
            bytes[^1] ^= 1;
            await response.Body.WriteAsync(bytes);
        };
        var files = await LoadAsync(server, WithoutDeadline);
        Assert.Equal(_asked.Count, files.Length);
        Assert.Contains("/modules/physics/physics.wasm", files);

        // Endless files, errors and broken connections.
        var requests = 0;
        _answer = async (response, _) =>
        {
            var (kind, aborted) = (Interlocked.Increment(ref requests) % 3, response.HttpContext.RequestAborted);
            response.StatusCode = kind == 0 ? StatusCodes.Status404NotFound : StatusCodes.Status200OK;
            if (kind == 1)
                response.HttpContext.Abort();
            while (kind == 2)
                await response.Body.WriteAsync(new byte[4_096], aborted);
        };
        Assert.Equal(files, await LoadAsync(server, WithoutDeadline));

        _answer = (response, _) => Task.Delay(Timeout.Infinite, response.HttpContext.RequestAborted);
        Assert.Equal(files, await LoadAsync(server, script: ""));

        using var page = await origin.GetAsync("/");
        var policy = page.Headers.GetValues("Content-Security-Policy").Single().Split("; ");
        var widened = Assert.Single(policy, one => one.Contains(cdn.Urls.Single(), StringComparison.Ordinal));
        Assert.StartsWith("connect-src", widened, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("cdn.example")]
    [InlineData("http://cdn.example")]
    [InlineData("https://cdn.example/?key=1")]
    [InlineData("https://cdn.example; script-src *")]
    public async Task An_address_that_pages_cannot_use_is_refused(string address)
    {
        using var serve = Run("serve", Game, "--cdn", address);

        Assert.NotEqual(0, await serve.ExitAsync());
        Assert.Contains("such as https://cdn.example", serve.Output, StringComparison.Ordinal);
    }

    private static MakerCommand Run(params string[] arguments) =>
        new(Maker.Shared, Maker.Shared, [ServerProcess.Cli, .. arguments]);

    private async Task<WebApplication> StartCdnAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var cdn = builder.Build();
        cdn.Urls.Add("http://127.0.0.1:0");
        cdn.Run(context =>
        {
            var path = context.Request.Path.Value![Prefix.Length..];
            _asked[path] = true;
            context.Response.Headers.AccessControlAllowOrigin = "*";
            return _answer(context.Response, path);
        });
        await cdn.StartAsync();
        return cdn;
    }

    /// <summary>Starts .NET with an empty cache. Returns the WebAssembly files that came from the server.</summary>
    private async Task<string[]> LoadAsync(ServerProcess server, string script)
    {
        await using var ada = await browser.VisitAsync(server.Address + "/?name=Ada", script);
        await ada.UntilAsync("document.querySelector('main:not([hidden])') !== null");
        await ada.UntilAsync($"(await {CoinRushPlayer.World}).hasRuntime");
        return await ada.EvaluateAsync<string[]>(
            """
            [...new Set(performance.getEntriesByType('resource').map(({ name }) => name))]
              .filter((name) => name.startsWith(`${origin}/`) && name.endsWith('.wasm'))
              .map((name) => new URL(name).pathname).sort()
            """
        );
    }
}
