using System.Net.Http.Json;
using Egregore.Bench.Nodes;
using Egregore.Cluster.Tests;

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
        lost.Kill();
        foreach (var player in new[] { ada, bob })
            await player.UntilAsync(CoinRushPlayer.IsConnecting);
        foreach (var player in new[] { ada, bob })
        {
            await player.UntilAsync(CoinRushPlayer.IsLive);
            await player.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");
        }

        await CoinRushPlayer.MovesAsync(bob, ada, "Bob");
        await using var dashboard = await browser.VisitAsync($"{left.Url}/dashboard{left.KeyFragment}");
        await dashboard.UntilAsync("document.querySelector('#moves td:nth-child(2)')?.innerText === 'main world'");
        var node = $"/{left.Address.Authority}.*up.*1.*2$/m";
        await dashboard.UntilAsync($"{node}.test(document.querySelector('#nodes').innerText)");
        Assert.All([ada, bob, dashboard], player => Assert.Empty(player.Errors));

        await dashboard.Page.GetByText("Orleans' dashboard").ClickAsync();
        await dashboard.UntilAsync("/active silos\\s+1\\b/i.test(document.body.innerText)");
        await dashboard.ScreenshotAsync("orleans");
        using var stranger = await http.GetAsync(new Uri($"{left.Url}/orleans/DashboardCounters"));
        Assert.Equal(System.Net.HttpStatusCode.Unauthorized, stranger.StatusCode);
    }

    [Fact]
    public async Task A_page_of_a_new_node_waits_until_its_world_has_the_new_rules_too()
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
        await ada.UntilAsync($"performance.getEntriesByName('{old.Url}/_egregore/game.json').length >= 2");
        old.Stop();
        await ada.UntilAsync(CoinRushPlayer.IsLive);
        Assert.Equal("navigate", await ada.EvaluateAsync<string>("performance.getEntriesByType('navigation')[0].type"));
    }

    private sealed record Placement(string Node);
}
