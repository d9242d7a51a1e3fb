using System.Net;
using System.Net.Http.Json;
using System.Net.WebSockets;
using Egregore.EndToEnd.Tests;
using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Routing;
using Egregore.Server.Rooms;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>Behind nginx, as docs/guides/operations.md sets it up: limits count players, not the proxy.</summary>
[Trait("Suite", "Full")]
public sealed class ProxyTests
{
    private const string School = "203.0.113.1";
    private const string Attacker = "203.0.113.2";
    private const string Home = "203.0.113.3";

    [Fact]
    public async Task Three_hundred_players_of_one_address_get_in_and_a_flood_from_another_keeps_nobody_out()
    {
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                SessionsMax = 640,
                RequestUnitsPerSecond = new ServerOptions().RequestUnitsPerSecond,
                HelloTimeoutMs = 60_000,
            }
        );
        using var nginx = await Guide.StartNginxAsync(server.Server.Address, client: "$http_x_forwarded_for");
        server.HideBehind(new Uri($"http://127.0.0.1:{nginx.Port}"));
        var school = await Task.WhenAll(
            Enumerable.Range(0, 300).Select(_ => TestClient.JoinAsync(server, address: School))
        );

        using var over = new CancellationTokenSource();
        var refused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var silent = new List<TestClient>();
        while (await TryConnectAsync(server) is { } socket)
            silent.Add(socket);
        Assert.InRange(silent.Count, 100, 300);
        var requests = Enumerable.Range(0, 400).Select(_ => FloodAsync(server, refused, over.Token)).ToArray();
        await refused.Task.WaitAsync(TimeSpan.FromSeconds(60));

        for (var i = 0; i < 5; i++)
        {
            await using var player = await TestClient.JoinAsync(server, address: Home);
            await player.PingAsync(1);
        }

        await school[0].PingAsync(1);
        await over.CancelAsync();
        await Task.WhenAll(requests);
        foreach (var client in silent.Concat(school))
            client.Abort();
    }

    [Fact]
    public async Task Caddy_forwards_players_over_tls_and_ignores_the_addresses_that_they_claim()
    {
        await using var server = await TestServer.StartAsync(o => o with { ConnectionsPerAddressMax = 1 });
        using var caddy = await Guide.StartCaddyAsync(server.Server.Address);
        var at = new Uri($"wss://localhost:{caddy.Port}");
        await using var player = await TestClient.JoinAsync(server, at: at, address: Home);
        await player.PingAsync(1);
        await using var same = new TestClient();
        await Assert.ThrowsAsync<WebSocketException>(() => same.ConnectAsync(server, at: at, address: School));
    }

    [Fact]
    public async Task One_clients_requests_do_not_abort_another_clients()
    {
        await using var server = await TestServer.StartAsync(o => o with { HttpConnectionsMax = 32 });
        using var home = await StreamAsync(server, Home);
        var streams = new List<HttpResponseMessage>();
        for (var i = 0; i < 30; i++)
            streams.Add(await StreamAsync(server, Attacker));
        using var reader = new StreamReader(await home.Content.ReadAsStreamAsync());
        for (var line = 0; line < 6; line++)
            Assert.NotNull(await reader.ReadLineAsync());
        foreach (var stream in streams)
            stream.Dispose();
    }

    [Fact]
    public async Task Calls_from_one_address_do_not_fill_the_worlds_queue()
    {
        await using var server = await TestServer.StartAsync();
        await using var attacker = await TestClient.JoinAsync(server, address: Attacker);
        await using var home = await TestClient.JoinAsync(server, address: Home);
        var sessions = server.Server.Services.GetRequiredService<WorldSupervisor>().Latest.Sessions;
        var queue = new CommandQueue(100, server.Server.Services.GetRequiredService<AuthorityServices>().Budgets);
        Assert.Equal(50, Enumerable.Range(0, 200).Count(_ => TryQueueCall(attacker)));
        Assert.True(TryQueueCall(home));
        Assert.True(queue.TryTake(out _));
        Assert.True(TryQueueCall(attacker));

        bool TryQueueCall(TestClient client)
        {
            var session = sessions.Find(client.Key.Id)!;
            return queue.TryAdd(Command.Message(session.Connection!, session, Kind.Call, []));
        }
    }

    [Fact]
    public async Task One_address_cannot_create_all_rooms()
    {
        await using var server = await TestServer.StartAsync(o => o with { RoomsMax = 10 }, game: new MarkGame());
        for (var i = 0; i < 5; i++)
            Assert.Equal(HttpStatusCode.OK, await CreateRoomAsync(server, $"203.0.113.{i + 9}, {Attacker}"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await CreateRoomAsync(server, Attacker));
        Assert.Equal(HttpStatusCode.OK, await CreateRoomAsync(server, Home));
    }

    private static Task<HttpResponseMessage> StreamAsync(TestServer server, string address) =>
        server.Operator.SendAsync(
            new HttpRequestMessage(HttpMethod.Get, "/api/stream") { Headers = { { "X-Forwarded-For", address } } },
            HttpCompletionOption.ResponseHeadersRead
        );

    private static async Task<HttpStatusCode> CreateRoomAsync(TestServer server, string address)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/rooms")
        {
            Headers = { { "X-Forwarded-For", address } },
            Content = JsonContent.Create(new RoomRequest(Private: true)),
        };
        using var answer = await server.Http.SendAsync(request);
        return answer.StatusCode;
    }

    /// <summary>Sends requests as fast as possible, and signals when it is first rate-limited.</summary>
    private static async Task FloodAsync(TestServer server, TaskCompletionSource refused, CancellationToken over)
    {
        while (!over.IsCancellationRequested)
        {
            if (await CreateRoomAsync(server, Attacker) == HttpStatusCode.TooManyRequests)
                refused.TrySetResult();
        }
    }

    private static async Task<TestClient?> TryConnectAsync(TestServer server)
    {
        var client = new TestClient();
        try
        {
            await client.ConnectAsync(server, address: Attacker);
            return client;
        }
        catch (WebSocketException)
        {
            await client.DisposeAsync();
            return null;
        }
    }
}
