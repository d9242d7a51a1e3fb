using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>Pages on other origins, in frames and under a prefix, and what <c>join</c> says when it fails.</summary>
[Trait("Suite", "Full")]
public sealed class HostingTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Join =
        "window.join ??= async (client, options) => (await import(client)).join(options)"
        + ".then((world) => ((window.world = world), 'joined ' + world.room), (error) => error.code)";

    [Fact]
    public async Task A_portal_joins_from_its_own_page_and_in_a_sandboxed_frame()
    {
        await using var portal = await StartPortalAsync();
        var site = portal.Urls.Single();
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"));
        await using var ada = await browser.VisitAsync(site, Join);
        var options = $"server: '{server.Address}'";
        Assert.Equal("origin-refused", await JoinAsync(ada, options, "/npm.js"));

        await server.KillAsync();
        await server.RestartAsync(
            ServerProcess.Game("Football"),
            "--origin",
            site,
            "--origin",
            "null",
            "--frame-ancestor",
            site
        );
        Assert.Equal("joined red", await JoinAsync(ada, $"{options}, room: 'red'", "/npm.js"));
        Assert.Equal("already-joined", await JoinAsync(ada, "room: 'blue'", "/npm.js"));
        const string UsesTwoPowerUps = "world.usePower().then(() => world.usePower()).catch((error) => error.code)";
        Assert.Equal("rejected", await ada.EvaluateAsync<string>(UsesTwoPowerUps));
        const string LeavesDuringACall =
            "Promise.all([world.usePower(), (window.old = world).leave()]).catch((error) => error.code)";
        Assert.Equal("outcome-unknown", await ada.EvaluateAsync<string>(LeavesDuringACall));
        Assert.Equal("joined blue", await JoinAsync(ada, "room: 'blue'", "/npm.js"));
        Assert.Equal("left", await ada.EvaluateAsync<string>("old.usePower().catch((error) => error.code)"));
        await ada.UntilAsync("world.status === 'live' && world.members.get(world.self)");

        // The game's own page asks for a match, and has no storage here.
        await ada.Page.SetContentAsync($"<iframe sandbox='allow-scripts' src='{server.Address}/?name=Bob'></iframe>");
        await Assertions.Expect(ada.Page.FrameLocator("iframe").Locator("#power")).ToContainTextAsync("Use ");

        await ada.Page.ReloadAsync();
        Assert.Equal("bad-room-name", await JoinAsync(ada, $"{options}, room: 'no way!'", "/npm.js"));
    }

    [Fact]
    public async Task A_reloaded_page_returns_to_its_private_room_until_it_leaves()
    {
        await using var portal = await StartPortalAsync();
        var site = portal.Urls.Single();
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"), "--origin", site);
        await using var ada = await browser.VisitAsync(site, Join);
        var options = $"server: '{server.Address}', private: true";
        var first = await JoinAsync(ada, options, "/npm.js");
        Assert.StartsWith("joined p-", first, StringComparison.Ordinal);
        await ada.Page.ReloadAsync();
        Assert.Equal(first, await JoinAsync(ada, options, "/npm.js"));

        await ada.Page.EvaluateAsync("world.leave()");
        var second = await JoinAsync(ada, options, "/npm.js");
        Assert.StartsWith("joined p-", second, StringComparison.Ordinal);
        Assert.NotEqual(first, second);
    }

    [Fact]
    public async Task The_template_and_the_engines_pages_work_under_a_path_prefix()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("CoinRush"));
        using var proxy = await Guide.StartNginxAsync(new Uri(server.Address), prefix: "/game/");
        var address = $"http://127.0.0.1:{proxy.Port}/game/";
        await using var ada = await browser.VisitAsync(address, Join);
        Assert.Equal("joined null", await JoinAsync(ada, "", address + "egregore.js"));
        var outside = new List<string>();
        ada.Page.Request += (_, request) =>
        {
            if (
                !request.Url.StartsWith(address, StringComparison.Ordinal)
                && !request.Url.StartsWith("blob:", StringComparison.Ordinal)
            )
            {
                outside.Add(request.Url);
            }
        };
        foreach (
            var (page, apiPath) in new[]
            {
                ("console#key=none", "api/console/me"),
                ("lend", "app.webmanifest"),
                ("appeal", "api/penalty"),
                ("studio", "where"),
            }
        )
        {
            await ada.Page.RunAndWaitForRequestAsync(
                () => ada.Page.GotoAsync(address + page),
                request => request.Url.StartsWith(address + apiPath, StringComparison.Ordinal)
            );
        }

        Assert.Empty(outside);
    }

    [Theory]
    [InlineData("/where$", 200, "bad-response")]
    [InlineData(@"/dotnet\.native.*\.wasm", 404, "load-failed")]
    [InlineData(@"/dotnet\.runtime.*\.js", 404, "load-failed")]
    [InlineData(@"/Egregore\.Client\.Core", 200, "load-failed")]
    [InlineData(@"/CoinRush\.dll", 200, "load-failed")]
    public async Task A_bad_response_rejects_the_join_and_is_shown(string path, int status, string code)
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("CoinRush"));
        await using var ada = await browser.VisitAsync(
            server.Address + "/icon.svg",
            "console.warn = (error) => void (window.failure ??= error?.code)"
        );
        await CoinRushPlayer.WaitForDotnetAsync(ada);
        await ada.Page.RouteAsync(new Regex(path), route => route.FulfillAsync(
                new()
                {
                    Status = status,
                    ContentType = "text/html",
                    Body = "<!doctype html>",
                }
            ));
        await ada.Page.GotoAsync(server.Address + "/?name=Ada");
        await ada.UntilAsync("window.failure && document.querySelector('#start .problem')?.textContent");
        Assert.Equal(code, await ada.EvaluateAsync<string>("window.failure"));
    }

    [Fact]
    public async Task A_proxy_that_drops_websockets_is_named()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("CoinRush"));
        using var proxy = await Guide.StartNginxAsync(
            new Uri(server.Address),
            "proxy_set_header Upgrade $http_upgrade;"
        );
        await using var ada = await browser.VisitAsync($"http://127.0.0.1:{proxy.Port}", Join);
        Assert.Equal("no-websocket", await JoinAsync(ada, ""));
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_server_that_never_answers_is_waited_for_visibly()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("CoinRush"));
        await using var ada = await browser.VisitAsync(server.Address + "/icon.svg", Join);
        await ada.Page.RouteAsync("**/where", _ => Task.CompletedTask);
        await ada.Page.GotoAsync(server.Address + "/?name=Ada");
        await ada.UntilAsync("/Server unreachable. Trying again/.test(document.body.innerText)");
    }

    private static Task<string> JoinAsync(Player player, string options, string client = "/egregore.js") =>
        player.EvaluateAsync<string>($"window.join('{client}', {{ timeoutMs: 120_000, {options} }})");

    /// <summary>Another site: an empty page, and the npm package's script.</summary>
    private static async Task<WebApplication> StartPortalAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var portal = builder.Build();
        portal.Urls.Add("http://127.0.0.1:0");
        portal.MapGet("/", () => Results.Content("<!doctype html><body>", "text/html"));
        portal.MapGet("/npm.js", () => Results.File(Path.Combine(Guide.Root(), "web/npm/index.js"), "text/javascript"));
        await portal.StartAsync();
        return portal;
    }
}
