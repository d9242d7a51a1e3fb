using System.Net;
using Egregore.Protocol;
using Egregore.Server.Security;
using Egregore.Server.Tests.Support;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

public sealed class LocalPlayTests
{
    [Theory]
    [InlineData(true, "", "127.0.0.1", "localhost:5170")]
    [InlineData(true, "lan", "::ffff:192.168.1.9", "192.168.1.2:5171")]
    [InlineData(false, "", "192.168.1.9", "192.168.1.2:5171")]
    [InlineData(false, "lan", "203.0.113.7", "192.168.1.2:5171")]
    [InlineData(false, "lan", "192.168.1.1", "203.0.113.1:5171")]
    [InlineData(false, "", "127.0.0.1", "tunnel.example")]
    [InlineData(false, "header", "127.0.0.1", "localhost")]
    [InlineData(false, "proxy", "127.0.0.1", "localhost")]
    [InlineData(false, "origin", "127.0.0.1", "localhost")]
    [InlineData(false, "url", "127.0.0.1", "localhost")]
    public void Options_and_connection_must_both_be_local(bool isLocal, string with, string remote, string host)
    {
        ServerOptions options = with switch
        {
            "lan" => new() { LanPort = 5171 },
            "proxy" => new() { Proxies = ["127.0.0.1"] },
            "origin" => new() { AllowedOrigins = ["https://play.example"] },
            "url" => new() { Url = "http://0.0.0.0:5170" },
            _ => new(),
        };
        using var services = new ServiceCollection().BuildServiceProvider();
        var context = new DefaultHttpContext { RequestServices = services };
        context.Connection.RemoteIpAddress = IPAddress.Parse(remote);
        context.Connection.LocalIpAddress = IPAddress.Parse("192.168.1.2");
        context.Request.Host = new(host);
        if (with == "header")
            context.Request.Headers["x-forwarded-proto"] = "https";
        Assert.Equal(isLocal, LocalPlay.IsLocal(options, context));
    }

    [Fact]
    public async Task One_proxied_player_makes_the_server_public_even_if_it_claims_to_be_on_loopback()
    {
        await using var server = await TestServer.StartAsync(options => options with { DirectLinks = true });
        await using var ada = await TestClient.JoinAsync(server);
        await using var eve = await TestClient.JoinAsync(server, address: "127.0.0.1");
        await using var bob = await TestClient.JoinAsync(server);
        Assert.Equal([false, true, true], new[] { ada, eve, bob }.Select(client => client.Welcome.HasStrangers));
        await ada.ReceiveAsync(Kind.Strangers);
    }
}
