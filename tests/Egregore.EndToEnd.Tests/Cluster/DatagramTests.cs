using System.Net.Http.Json;
using System.Text.Json;
using Egregore.Client;
using Egregore.Games;
using Egregore.Tools.Bench.Nodes;

namespace Egregore.Cluster.Tests;

/// <summary>Each node has a UDP port of its own.</summary>
[Trait("Suite", "Full")]
public sealed class DatagramTests(Postgres postgres) : IClassFixture<Postgres>
{
    private readonly List<GameClient> _clients = [];

    [Fact]
    public async Task Datagrams_go_to_the_worlds_node_even_after_a_failover()
    {
        using var first = await StartAsync();
        await using var ada = await JoinAsync(first, "one");
        using var second = await StartAsync();
        await using var bob = await JoinAsync(second, "one");
        await UntilAsync(() => ada.ClientCore.UsesDatagrams && bob.ClientCore.UsesDatagrams);

        // Ten seconds after the second node has joined, the first may give it the room.
        using var http = new HttpClient();
        var placement = await http.GetFromJsonAsync<JsonElement>($"{second.Url}/where/one");
        var (owner, visitor) = placement.GetProperty("node").GetString() == first.Url ? (first, bob) : (second, ada);

        owner.Kill();

        await UntilAsync(() => !visitor.IsLive);
        await UntilAsync(() => visitor.IsLive && visitor.ClientCore.UsesDatagrams);
    }

    private Task<Node> StartAsync() =>
        Node.StartAsync(postgres.Database, typeof(Grove).Assembly.Location, "--udp-port", "0");

    private async Task<GameClient> JoinAsync(Node node, string room)
    {
        _clients.Add(await GameClient.JoinAsync(node.Address, new Grove(), new() { Room = room }));
        return _clients[^1];
    }

    private async Task UntilAsync(Func<bool> condition)
    {
        using var timeout = new CancellationTokenSource(Patience.Time);
        for (; !condition(); await Task.Delay(10, timeout.Token))
            _clients.ForEach(client => client.Update());
    }
}
