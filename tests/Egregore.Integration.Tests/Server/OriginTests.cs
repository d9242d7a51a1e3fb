using System.Net;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

/// <summary>Host names, CORS, frames and the content security policy.</summary>
public sealed class OriginTests
{
    private const string AllowOrigin = "Access-Control-Allow-Origin";

    [Theory]
    [InlineData("evil.example:PORT", "", false)]
    [InlineData("evil.example:PORT", "X-Forwarded-For", false)]
    [InlineData("evil.example", "", false)]
    [InlineData("evil.example", "X-Original-For", false)]
    [InlineData("play.example", "X-Forwarded-For", true)]
    [InlineData("named.example:PORT", "", true)]
    [InlineData("evil.portal.example", "", false)]
    [InlineData("localhost:PORT", "", true)]
    [InlineData("192.168.1.7:PORT", "", true)]
    [InlineData("[::1]:PORT", "", true)]
    [InlineData("node-a:PORT", "", true)]
    public async Task A_name_that_may_have_been_rebound_is_refused(string host, string header, bool isServed)
    {
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                AllowedOrigins = ["https://named.example", "https://*.portal.example"],
            }
        );
        foreach (var path in (string[])["/api/world", "/ws", "/_egregore/game.json"])
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path);
            request.Headers.Host = host.Replace("PORT", $"{server.Server.Address.Port}", StringComparison.Ordinal);
            if (header.Length > 0)
                request.Headers.Add(header, "203.0.113.1");
            using var response = await server.Http.SendAsync(request);
            Assert.Equal(isServed, response.StatusCode != HttpStatusCode.Forbidden);
        }
    }

    [Theory]
    [InlineData("https://portal.example")]
    [InlineData("capacitor://localhost")]
    [InlineData("null")]
    public async Task An_allowed_origin_may_play_but_not_read_operator_data(string origin)
    {
        await using var server = await TestServer.StartAsync(o => o with { AllowedOrigins = [origin] });
        using var where = await RequestAsync(server, HttpMethod.Get, "/where", origin);
        Assert.Equal([origin], where.Headers.GetValues(AllowOrigin));
        using var preflight = await RequestAsync(server, HttpMethod.Options, "/api/session/challenge", origin);
        Assert.Equal([origin], preflight.Headers.GetValues(AllowOrigin));
        await using var client = new TestClient();
        await client.ConnectAsync(server, origin);

        using var sessions = await RequestAsync(server, HttpMethod.Get, "/api/sessions", origin);
        Assert.False(sessions.Headers.Contains(AllowOrigin));
        using var foreign = await RequestAsync(server, HttpMethod.Get, "/api/world", "https://evil.example");
        Assert.False(foreign.Headers.Contains(AllowOrigin));
        using var refused = await RequestAsync(server, HttpMethod.Get, "/where", "https://evil.example");
        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        Assert.Contains("origin-refused", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wildcard_allows_the_subdomains_of_one_site_but_no_frames()
    {
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                AllowedOrigins = ["https://*.portal.example"],
            }
        );
        foreach (var origin in (string[])["https://x7.portal.example", "https://a.b.portal.example"])
        {
            using var where = await RequestAsync(server, HttpMethod.Get, "/where", origin);
            Assert.Equal([origin], where.Headers.GetValues(AllowOrigin));
            await using var client = new TestClient();
            await client.ConnectAsync(server, origin);
        }

        string[] others =
        [
            "https://portal.example",
            "https://evilportal.example",
            "https://x.portal.example.evil.example",
            "https://evil.example/.portal.example",
            "http://x.portal.example",
            "https://x.portal.example:8443",
        ];
        foreach (var origin in others)
        {
            using var refused = await RequestAsync(server, HttpMethod.Get, "/where", origin);
            Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
            using var read = await RequestAsync(server, HttpMethod.Get, "/api/world", origin);
            Assert.False(read.Headers.Contains(AllowOrigin));
        }

        using var page = await server.Http.GetAsync("/");
        Assert.Equal(["DENY"], page.Headers.GetValues("X-Frame-Options"));
    }

    [Theory]
    [InlineData("*")]
    [InlineData("https://*")]
    [InlineData("https://*.com")]
    [InlineData("https://*.com.")]
    [InlineData("https://*.co.uk")]
    [InlineData("https://*.GitHub.io")]
    [InlineData("https://*.amazonaws.com")]
    [InlineData("https://*.co.ck")]
    [InlineData("https://*portal.example")]
    [InlineData("https://*.*.portal.example")]
    [InlineData("https://*.0.0.1")]
    [InlineData("*.portal.example")]
    public async Task A_wildcard_for_more_than_one_site_is_refused(string origin)
    {
        var error = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            TestServer.StartAsync(o => o with { AllowedOrigins = [origin] })
        );
        Assert.Contains("subdomains of one site", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Options_widen_the_policy_of_the_game_but_not_of_the_console()
    {
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                FrameAncestors = ["https://portal.example"],
                ContentSecurityPolicy = ["img-src https://cdn.example; frame-src https://ads.example"],
            }
        );
        using var game = await server.Http.GetAsync("/");
        var policy = Assert.Single(game.Headers.GetValues("Content-Security-Policy")).Split("; ");
        Assert.Contains("frame-ancestors https://portal.example", policy);
        Assert.Contains("img-src 'self' data: blob: https://cdn.example", policy);
        Assert.Contains("frame-src https://ads.example", policy);
        Assert.False(game.Headers.Contains("X-Frame-Options"));

        using var console = await server.Http.GetAsync("/console");
        policy = Assert.Single(console.Headers.GetValues("Content-Security-Policy")).Split("; ");
        Assert.Contains("frame-ancestors 'none'", policy);
        Assert.Contains("img-src 'self' data: blob:", policy);
    }

    private static async Task<HttpResponseMessage> RequestAsync(
        TestServer server,
        HttpMethod method,
        string path,
        string origin
    )
    {
        using var request = new HttpRequestMessage(method, path) { Headers = { { "Origin", origin } } };
        if (method == HttpMethod.Options)
            request.Headers.Add("Access-Control-Request-Method", "POST");
        return await server.Http.SendAsync(request);
    }
}
