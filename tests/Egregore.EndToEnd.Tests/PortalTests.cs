using System.IO.Compression;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>docs/guides/portals.md, from the packages.</summary>
[Trait("Suite", "Full")]
public sealed class PortalTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string World = $"(await {CoinRushPlayer.World})";

    [Fact]
    public async Task A_published_game_plays_in_a_portals_frame_in_an_app_and_in_WebKit()
    {
        using var maker = new Maker();
        var (published, assets) = await BuildAppAsync(maker);
        var upload = Path.Combine(maker.Folder, "upload");
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(published, "static.zip"), upload);
        await using var portal = await ServeAsync(upload, "/html/42");
        await using var app = await ServeAsync(assets, "");
        var game = $"{portal.Urls.Single()}/html/42/index.html";
        var site = portal.Urls.Single().Replace("127.0.0.1", "localhost", StringComparison.Ordinal);

        await using var ada = await browser.VisitAsync($"{site}/store");
        await ada.Page.SetContentAsync($"<iframe width=460 height=280 src='{game}?name=Ada'></iframe>");
        var frame = ada.Page.FrameLocator("iframe");
        await Assertions.Expect(frame.Locator("dialog")).ToContainTextAsync("does not answer");
        using (await StartAsync())
        {
            await frame.GetByText("Try again").ClickAsync();
            await Assertions.Expect(frame.Locator("dialog")).ToContainTextAsync($"--origin {portal.Urls.Single()}");
            await ada.ScreenshotAsync("portal-refused");
        }

        using var server = await StartAsync("--origin", portal.Urls.Single(), "--origin", app.Urls.Single());
        await frame.GetByText("Try again").ClickAsync();
        await using var bob = await browser.VisitAsync($"{app.Urls.Single()}/index.html?name=Bob", isPhone: true);
        await bob.UntilAsync($"{World}.players.length === 2");
        await frame.Locator("h3").ClickAsync();
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");

        using var webKit = await WebKit.StartAsync();
        await webKit.OpenAsync($"{game}?name=Kim");
        // The page has to join first, since only it knows the name.
        await webKit.UntilAsync("/\\d ms/.test(document.body.innerText)");
        await webKit.UntilAsync($"{World}.players.length === 3 && {World}.hasRuntime");
        const string KimsX = $"{World}.players.find((player) => player.name === 'Kim')?.x";
        await bob.UntilAsync($"{World}.players.length === 3");
        await bob.UntilAsync($"(window.start = {KimsX}) !== undefined");
        var start = await bob.EvaluateAsync<double>("start");
        // Players spawn in the middle third.
        Assert.InRange(start, 13, 27);
        await webKit.HoldAsync(start < 20 ? WebKit.ArrowRight : WebKit.ArrowLeft);
        await bob.UntilAsync($"Math.abs({KimsX} - start) > 5");
        await CoinRushPlayer.CollectAsync(bob);
        await webKit.UntilAsync("document.body.innerText.includes('Bob: ')");
        await bob.ScreenshotAsync("portal-app");

        async Task<MakerCommand> StartAsync(params string[] flags)
        {
            var started = new MakerCommand(maker.Folder, published, ["egregore.dll", "--url", maker.Address, .. flags]);
            await started.WaitForOutputAsync($":{new Uri(maker.Address).Port}");
            return started;
        }
    }

    [Theory]
    [InlineData("CoinRush")]
    [InlineData("Skirmish")]
    [InlineData("Eights")]
    public async Task A_template_is_an_installable_web_app(string game)
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game(game));
        // Chromium installs nothing from a private window, and checks nothing else there.
        await using var profile = await browser.LaunchProfileAsync();
        var page = await profile.NewPageAsync();
        var protocol = await profile.NewCDPSessionAsync(page);

        Assert.Contains("no-manifest", await ObstaclesAsync("appeal"), StringComparison.Ordinal);
        Assert.Equal("[]", await ObstaclesAsync("?name=Ada"));
        Assert.Equal(
            game,
            await page.EvaluateAsync<string>("fetch('app.webmanifest').then(async (r) => (await r.json()).name)")
        );

        async Task<string> ObstaclesAsync(string path)
        {
            await page.GotoAsync($"{server.Address}/{path}");
            return $"{(await protocol.SendAsync("Page.getInstallabilityErrors"))?.GetProperty("installabilityErrors")}";
        }
    }

    /// <summary>Returns the published folder, and the page in the Android project.</summary>
    private static async Task<(string Published, string Assets)> BuildAppAsync(Maker maker)
    {
        await maker.NewGameAsync();
        using (var create = maker.Start("new", "egregore-app", "--server", maker.Address))
            await create.EndsAsync();
        var app = Path.Combine(maker.Game, "app");
        foreach (var arguments in (string[])["install", "run build", "exec cap add android"])
        {
            using var npm = new MakerCommand(maker.Folder, app, arguments.Split(' '), "npm", new() { ["CI"] = "true" });
            await npm.EndsAsync();
        }

        return (Path.Combine(maker.Game, "bin/app"), Path.Combine(app, "android/app/src/main/assets/public"));
    }

    internal static async Task<WebApplication> ServeAsync(string folder, string path)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var host = builder.Build();
        host.Urls.Add("http://127.0.0.1:0");
        host.UseStaticFiles(
            new StaticFileOptions
            {
                FileProvider = new PhysicalFileProvider(folder),
                RequestPath = path,
                ServeUnknownFileTypes = true,
            }
        );
        host.MapGet("/store", () => Results.Content("<!doctype html><body>", "text/html"));
        await host.StartAsync();
        return host;
    }
}
