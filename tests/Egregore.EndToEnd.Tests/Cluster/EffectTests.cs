using System.Net.Http.Json;
using System.Text.Json;
using Egregore.Server.Tests.Support;
using Egregore.Tools.Bench.Nodes;

namespace Egregore.Cluster.Tests;

/// <summary>Calls from outside reach a room through any node, and its effects outlive its node.</summary>
[Trait("Suite", "Full")]
public sealed class EffectTests(Postgres postgres) : IClassFixture<Postgres>
{
    private const string Secret = "a-secret-of-24-characters";

    [Fact]
    public async Task Another_node_finishes_the_effect_of_an_empty_room_and_knows_its_idempotency_keys()
    {
        using var service = new Receiver();
        string[] settings = ["--set", $"Config:Url={service.Url}", "--set", $"ApiKeys=ada:caller={Secret}"];
        using var one = await Node.StartAsync(postgres.Database, Trial.Game, settings);
        using var two = await Node.StartAsync(postgres.Database, Trial.Game, settings);
        Assert.Contains("no such room", await CallAsync(one, "calls_of", "player=1"), StringComparison.Ordinal);
        Assert.Equal("0", await CallAsync(one, "calls_of", "player=1", "--create"));
        using var http = new HttpClient();
        var placement = await http.GetFromJsonAsync<JsonElement>(one.Url + "/where/den");
        var (owner, other) =
            new Uri(placement.GetProperty("node").GetString()!) == one.Address ? (one, two) : (two, one);
        string[] report = ["report", "player=1", "--idempotency-key", "once"];
        Assert.Equal("", await CallAsync(other, report));
        var key = await service.NextAsync(status: null);

        owner.Kill();

        Assert.Equal(key, await service.NextAsync(200));
        Assert.Equal("", await CallAsync(other, report));
        using var timeout = new CancellationTokenSource(Patience.Time);
        while (await CallAsync(other, "calls_of", "player=1") != "1")
            timeout.Token.ThrowIfCancellationRequested();
        Assert.Equal("", await CallAsync(other, "report", "player=2"));
        Assert.NotEqual(key, await service.NextAsync(200));
        Assert.Equal("1", await CallAsync(other, "calls_of", "player=1"));
    }

    /// <summary>Runs <c>egregore call</c>, and returns its output.</summary>
    private static Task<string> CallAsync(Node node, params string[] arguments) =>
        Node.RunAsync(["call", .. arguments, "--room", "den", "--url", node.Url], Secret);
}
