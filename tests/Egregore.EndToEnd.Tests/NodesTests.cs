using System.Net.Http.Json;
using Egregore.Cluster.Tests;
using Egregore.Tools.Bench.Nodes;

namespace Egregore.EndToEnd.Tests;

/// <summary>Pages in one world, each loaded from a different node.</summary>
[Trait("Suite", "Full")]
public sealed class NodesTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task Pages_resume_on_another_node_even_if_the_node_that_served_them_is_gone()
    {
        using var postgres = new Postgres();
        var game = ServerProcess.Game("CoinRush");
        using var first = await Node.StartAsync(postgres.Database, game);
        using var second = await Node.StartAsync(postgres.Database, game);
        // One page comes from the world's node, and the other from a different node.
        await using var ada = await browser.PlayAsync(first.Url, "Ada");
        await using var bob = await browser.PlayAsync(second.Url, "Bob");
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");
        await CoinRushPlayer.CollectAsync(ada);
        await bob.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");

        var self = await ada.EvaluateAsync<string>($"(async () => (await {CoinRushPlayer.World}).self)()");
        await bob.UntilAsync($"(async () => (await (await import('/egregore.js')).find('{self}'))?.room === '')()");

        using var http = new HttpClient();
        var placement = await http.GetFromJsonAsync<Placement>($"{first.Url}/where");
        var (lost, left) = placement!.Node == first.Url ? (first, second) : (second, first);
        // A download of .NET that the kill cuts off would log errors.
        foreach (var player in new[] { ada, bob })
            await player.UntilAsync($"(await {CoinRushPlayer.World}).hasRuntime");
        lost.Kill();
        foreach (var player in new[] { ada, bob })
            await player.UntilAsync(CoinRushPlayer.IsConnecting);
        foreach (var player in new[] { ada, bob })
        {
            await player.UntilAsync(CoinRushPlayer.IsLive);
            await player.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");
        }

        await CoinRushPlayer.MovesAsync(bob, ada, "Bob");
        await using var console = await browser.VisitAsync($"{left.Url}/console{left.KeyFragment}");
        await console.UntilAsync("document.querySelector('#moves td:nth-child(2)')?.innerText === 'Main world'");
        var node = $"/{left.Address.Authority}.*up.*\\t0\\t2\\t/";
        await console.UntilAsync($"{node}.test(document.querySelector('#nodes').innerText)");
        Assert.All([ada, bob, console], player => Assert.Empty(player.Errors));

        await console.Page.GetByText("Orleans' dashboard").ClickAsync();
        await console.UntilAsync("/active silos\\s+1\\b/i.test(document.body.innerText)");
        await console.ScreenshotAsync("orleans");
        using var stranger = await http.GetAsync(new Uri($"{left.Url}/orleans/DashboardCounters"));
        Assert.Equal(System.Net.HttpStatusCode.Unauthorized, stranger.StatusCode);
    }

    [Fact]
    public async Task A_page_of_a_new_node_plays_by_the_rules_of_its_world()
    {
        using var postgres = new Postgres();
        var game = ServerProcess.Game("CoinRush");
        // Another build of the game, which finds the same pages.
        var next = Path.Combine(Directory.CreateDirectory($"{game}.next").FullName, Path.GetFileName(game));
        await File.WriteAllBytesAsync(next, [.. await File.ReadAllBytesAsync(game), 0]);
        using var old = await Node.StartAsync(postgres.Database, game);
        using var http = new HttpClient();
        Assert.Equal(old.Url, (await http.GetFromJsonAsync<Placement>($"{old.Url}/where"))!.Node);
        using var upgraded = await Node.StartAsync(postgres.Database, next);

        await using var ada = await browser.PlayAsync(upgraded.Url, "Ada");
        await ada.UntilAsync(CoinRushPlayer.IsLive);
        await ada.UntilAsync(RunsVersionOf(old));
        old.Stop();
        await ada.UntilAsync(RunsVersionOf(upgraded));
        await ada.UntilAsync(CoinRushPlayer.IsLive);

        static string RunsVersionOf(Node node) =>
            $"fetch('{node.Url}/_egregore/game.json?own').then((answer) => answer.json())"
            + ".then(({ hash }) => document.cookie.includes(hash))";
    }

    private sealed record Placement(string Node);
}
