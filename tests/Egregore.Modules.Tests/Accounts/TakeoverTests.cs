using System.Net;
using Egregore.Accounts.Tests.Support;
using Microsoft.AspNetCore.Builder;

namespace Egregore.Accounts.Tests;

/// <summary>
/// An attacker sends a victim a link. The server lets a portal's origin play, where the attacker has a page.
/// </summary>
public sealed class TakeoverTests(TakeoverTests.PortalServer club) : IClassFixture<TakeoverTests.PortalServer>
{
    private const string Home = Device.Origin + "/";
    private const string Portal = "https://portal.example";
    private const string Studio = "https://studio.example";

    [Theory]
    [InlineData(Home, Portal + "/attackers-game/index.html")]
    [InlineData(Portal, Portal + "/")]
    [InlineData(Portal, Home)]
    [InlineData(Home, "https://evil.example/")]
    [InlineData(Home, Home + "uploads/page.html")]
    [InlineData(Home, Home + "?redirect=https://evil.example")]
    [InlineData(Home, Home + "account/../redirect")]
    [InlineData(Home, "http://localhost@evil.example/")]
    [InlineData(Home, Studio + "/game/other.html")]
    [InlineData(Studio, Studio + "/")]
    public async Task A_sign_in_returns_only_to_a_listed_page(string home, string page)
    {
        using var eve = club.NewDevice();
        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => BeginAsync(eve, page, home));
        Assert.Matches("cannot sign in at|must be URLs", refusal.Message);
    }

    [Theory]
    [InlineData(Home, "same-origin")]
    [InlineData(Home + "account", "same-origin")]
    [InlineData(Studio + "/game/", "cross-site")]
    public async Task Only_the_device_that_began_a_sign_in_redeems_it_and_only_once(string page, string site)
    {
        using Device victim = club.NewDevice(),
            eve = club.NewDevice();
        var end = await FollowAsync(await BeginAsync(victim, page), site);
        Assert.StartsWith(page + "#egregore-code=", end);

        Assert.Contains(
            "another browser",
            (await Assert.ThrowsAsync<HttpRequestException>(() => RedeemAsync(eve))).Message
        );
        await RedeemAsync(victim);
        Assert.Equal("victim", (string)(await victim.RequestAsync("login"))["account"]!["logins"]![0]!["subject"]!);
        Assert.Contains(
            "used already",
            (await Assert.ThrowsAsync<HttpRequestException>(() => RedeemAsync(victim))).Message
        );

        Task RedeemAsync(Device device) =>
            device.RequestAsync("provider/redeem", new() { ["state"] = end.Split('=')[1] });
    }

    [Theory]
    [InlineData("cross-site")] // on a page
    [InlineData("same-site")] // on a subdomain
    [InlineData("none")] // in a mail
    public async Task A_link_starts_no_sign_in(string site)
    {
        using var eve = club.NewDevice();
        Assert.Equal(nameof(HttpStatusCode.Unauthorized), await FollowAsync(await BeginAsync(eve, Home), site));
    }

    [Fact]
    public async Task A_forged_host_makes_no_other_site_the_servers_own()
    {
        using var eve = club.NewDevice();
        eve.Host = "portal.example";
        var link = await BeginAsync(eve, page: Portal + "/", home: Portal);
        Assert.Equal(nameof(HttpStatusCode.BadRequest), await FollowAsync(link, "same-origin"));
    }

    [Fact]
    public async Task A_strangers_subdomain_gets_no_passkey_of_the_whole_domain()
    {
        var domain = new ClubServer { Settings = { ["Accounts:PasskeyDomain"] = "localhost" } };
        await domain.InitializeAsync();
        try
        {
            using var eve = domain.NewDevice();
            await eve.RequestAsync("passkey/use/begin");
            eve.Host = "uploads.localhost";
            var refusal = await Assert.ThrowsAsync<HttpRequestException>(() =>
                eve.RequestAsync("passkey/use/begin", origin: "http://uploads.localhost")
            );
            Assert.Contains("cannot sign in at", refusal.Message);
        }
        finally
        {
            await domain.DisposeAsync();
        }
    }

    [Theory]
    [InlineData("passkey/add/begin")]
    [InlineData("passkey/use/begin")]
    public async Task An_origin_that_may_only_play_gets_no_passkey(string route)
    {
        using var device = club.NewDevice();
        await device.RequestAsync("login", origin: Portal);
        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => device.RequestAsync(route, origin: Portal));
        Assert.Contains("cannot sign in at " + Portal, refusal.Message);
        await device.RequestAsync(route, origin: Studio);
    }

    private static async Task<string> BeginAsync(Device device, string page, string home = Home)
    {
        var begun = await device.RequestAsync(
            "provider/begin",
            new()
            {
                ["id"] = "silent",
                ["home"] = home,
                ["page"] = page,
            },
            origin: $"http://{device.Host}"
        );
        return $"{Home}api/account/start?state={begun["state"]}";
    }

    /// <summary>
    /// Follows a link as the victim's browser does. Returns where it ends, or the status of a refusal.
    /// </summary>
    private async Task<string> FollowAsync(string link, string site)
    {
        using var browser = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
        browser.DefaultRequestHeaders.Add("Sec-Fetch-Site", site);
        while (!link.Contains('#'))
        {
            browser.DefaultRequestHeaders.Host = link.StartsWith(Home, StringComparison.Ordinal) ? "localhost" : null;
            using var answer = await browser.GetAsync(
                link.StartsWith(Home, StringComparison.Ordinal) ? club.Server.Address + link[Home.Length..] : link
            );
            if (answer.Headers.Location is null)
                return answer.StatusCode.ToString();
            link = answer.Headers.Location.OriginalString;
        }

        return link;
    }

    public sealed class PortalServer : ClubServer
    {
        private WebApplication _provider = null!;

        public override async Task InitializeAsync()
        {
            _provider = await SilentProvider.StartAsync();
            Settings["Accounts:Providers:silent:Authority"] = _provider.Urls.Single();
            Settings["Accounts:Providers:silent:ClientId"] = "club";
            Settings["Accounts:SignInPages:0"] = Studio + "/game/";
            (Settings["AllowedOrigins:0"], Settings["AllowedOrigins:1"]) = (Portal, Studio);
            await base.InitializeAsync();
        }

        public override async Task DisposeAsync()
        {
            await base.DisposeAsync();
            await _provider.StopAsync();
            await _provider.DisposeAsync();
        }
    }
}
