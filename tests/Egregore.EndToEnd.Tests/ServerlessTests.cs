using System.IO.Compression;
using System.Net;
using System.Text.Json.Nodes;
using Egregore.Cli.Portals;
using Egregore.Server;
using Egregore.Tools.Bench.Nodes;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>The files with which players host a game: from its server, from a zip, and without a network.</summary>
public sealed class ServerlessTests(BrowserFixture browser) : IClassFixture<BrowserFixture>, IDisposable
{
    private const string Practice = "index.html?name=Ada&host=device";
    private const string IsStored = "navigator.serviceWorker.controller !== null";
    private const string World = "(await (await import('./egregore.js')).join())";
    private const StringComparison Ordinal = StringComparison.Ordinal;

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-serverless-").FullName;

    /// <summary>Football, as the documentation site has published it from the packages.</summary>
    private static string Published =>
        Path.Combine(ServerProcess.Root(), "artifacts/football/published") is var folder && Directory.Exists(folder)
            ? folder
            : throw new InvalidOperationException("Football is not published: run node build/make.mjs site first");

    [Fact]
    public async Task A_game_that_has_not_opted_in_gives_away_no_server_code()
    {
        var game = ServerProcess.Game("CoinRush");
        using var server = await ServerProcess.StartAsync(game);
        using var http = new HttpClient { BaseAddress = new(server.Address) };

        Assert.Null(JsonNode.Parse(await http.GetStringAsync("_egregore/game.json"))!["hosts"]);
        foreach (var path in (string[])["_egregore/host/CoinRush.dll", "modules/hosts.js", "egregore-offline.js"])
            Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync(path)).StatusCode);
        var error = Assert.Throws<EgregoreEnvironmentException>(() => StaticSite.WriteServerless(game, _folder));
        Assert.Contains("dotnet add package Egregore.Hosts", error.Message, Ordinal);
    }

    [Fact]
    public void A_folder_has_the_relays_and_none_of_the_operators_pages()
    {
        var game = ServerProcess.Game("Football");
        var error = Assert.Throws<EgregoreEnvironmentException>(() =>
            StaticSite.WriteServerless(game, _folder, "relay.example")
        );
        Assert.Contains("wss://", error.Message, Ordinal);

        var warnings = StaticSite.WriteServerless(game, _folder, "wss://relay.example");

        Assert.Contains("Hosts:IceServers", Assert.Single(warnings), Ordinal);
        var hosts = JsonNode.Parse(File.ReadAllText(Path.Combine(_folder, "_egregore/game.json")))!["hosts"]!;
        Assert.False((bool)hosts["server"]!);
        Assert.Equal("wss://relay.example", (string?)hosts["relays"]![0]);
        Assert.All(Directory.GetFiles(_folder, "*", SearchOption.AllDirectories), file =>
            Assert.DoesNotMatch(
                @"^(console|appeal|appsettings|Egregore\.Server(?!\.Core))|\.(br|gz)$",
                Path.GetFileName(file)
            )
        );
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task The_zip_plays_in_a_portals_frame_and_without_a_network_once_it_is_installed()
    {
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(Published, "static.zip"), _folder);
        await using var portal = await PortalTests.ServeAsync(_folder, "/html/my game");
        var game = $"{portal.Urls.Single()}/html/my%20game/";
        var store = portal.Urls.Single().Replace("127.0.0.1", "localhost", Ordinal) + "/store";
        await using (var visitor = await browser.VisitAsync(store))
        {
            await visitor.Page.SetContentAsync(
                $"<iframe sandbox='allow-scripts allow-same-origin' src='{game}{Practice}'></iframe>"
            );
            await Assertions.Expect(visitor.Page.FrameLocator("iframe").Locator("#invite")).ToHaveTextAsync("Pause");
            Assert.Empty(visitor.Errors);
        }

        await using var ada = await browser.VisitAsync(game + "index.html");
        await ada.Page.EvaluateAsync("dispatchEvent(new Event('appinstalled'))");
        await ada.UntilAsync(IsStored);
        await portal.StopAsync();
        await PlaysOfflineAsync(ada, game);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_published_servers_game_plays_without_it_after_one_practice()
    {
        var address = $"http://127.0.0.1:{Postgres.FreePort()}";
        await using var ada = await browser.VisitAsync("about:blank");
        using (var server = new MakerCommand(_folder, _folder, [$"{Published}/egregore.dll", "--url", address]))
        {
            await server.WaitForOutputAsync(address);
            await ada.Page.GotoAsync($"{address}/{Practice}");
            await ada.UntilAsync(IsStored);
            Assert.Empty(ada.Errors);
        }

        await PlaysOfflineAsync(ada, address + "/");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static async Task PlaysOfflineAsync(Player player, string game)
    {
        var protocol = await player.Page.Context.NewCDPSessionAsync(player.Page);
        await protocol.SendAsync("Network.clearBrowserCache");
        await player.Page.GotoAsync(game + "?name=Ada&host=device");
        await Assertions.Expect(player.Page.Locator("#invite")).ToHaveTextAsync("Pause");
        await player.UntilAsync($"{World}.hasRuntime && {World}.discs.get(8).at.x !== 0");
        await player.UntilAsync("`${await (await import('./egregore.js')).listHosts()}` === 'device'");
    }
}
