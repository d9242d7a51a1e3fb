using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using Egregore.Helpers;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>A single address cannot fill the server.</summary>
public sealed class AddressTests
{
    [Fact]
    public async Task One_address_takes_half_of_a_world_at_most()
    {
        await using var server = await TestServer.StartAsync(o => o with { SessionsMax = 20 });
        var crowd = new List<TestClient>();
        try
        {
            for (var i = 0; i < 10; i++)
                crowd.Add(await TestClient.JoinAsync(server, address: "203.0.113.1"));
            await Assert.ThrowsAsync<InvalidOperationException>(() =>
                TestClient.JoinAsync(server, address: "203.0.113.1")
            );
            for (var i = 2; i < 6; i++)
                crowd.Add(await TestClient.JoinAsync(server, address: $"203.0.113.{i}"));
        }
        finally
        {
            foreach (var client in crowd)
                await client.DisposeAsync();
        }
    }

    [Fact]
    public async Task Abandoned_sessions_do_not_lock_their_address_out()
    {
        await using var server = await TestServer.StartAsync(o => o with { SessionsMax = 20 });
        for (var i = 0; i < 25; i++)
            await (await TestClient.JoinAsync(server, address: "203.0.113.1")).DisposeAsync();
        await using var elsewhere = await TestClient.JoinAsync(server, address: "203.0.113.2");
    }

    [Fact]
    public async Task Helpers_do_not_use_player_slots()
    {
        await using var server = await TestServer.StartAsync(
            o => o with { SessionsMax = 4, HelloTimeoutMs = 60_000 },
            configure: services =>
                services.AddSingleton(new HelpersOptions { ConnectionsMax = 300, ConnectionsPerAddressMax = 300 })
        );
        var helpers = Enumerable.Range(0, 300).Select(_ => new TestClient()).ToArray();
        foreach (var helper in helpers)
            await helper.ConnectAsync(server, path: "/work");
        await using (var late = new TestClient())
            await Assert.ThrowsAsync<WebSocketException>(() => late.ConnectAsync(server, path: "/work"));
        await using var player = await TestClient.JoinAsync(server);
        foreach (var helper in helpers)
            helper.Abort();
    }

    [Fact]
    public async Task Idle_connections_keep_nobody_out()
    {
        await using var server = await TestServer.StartAsync(o => o with { HttpConnectionsMax = 32 });
        var from = IPAddress.Parse("127.0.0.2");
        var idle = new List<Socket>();
        try
        {
            for (var i = 0; i < 100; i++)
            {
                var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                idle.Add(socket);
                socket.Bind(new IPEndPoint(from, 0));
                await socket.ConnectAsync(IPAddress.Loopback, server.Server.Address.Port);
            }

            // The oldest connections were closed to make room for the newest.
            Assert.Equal(0, await EndAsync(idle[0]));
            await using var player = await TestClient.JoinAsync(server);
            var answer = await server.RawAsync("GET /health/live", from: from);
            Assert.StartsWith("HTTP/1.1 200 ", answer, StringComparison.Ordinal);
        }
        finally
        {
            foreach (var socket in idle)
                socket.Dispose();
        }
    }

    private static async Task<int> EndAsync(Socket socket)
    {
        try
        {
            return await socket.ReceiveAsync(new byte[1]).WaitAsync(TimeSpan.FromSeconds(20));
        }
        catch (SocketException)
        {
            return 0;
        }
    }
}
