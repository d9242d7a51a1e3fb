using System.Net;
using System.Net.WebSockets;
using Egregore.Protocol;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

public sealed class SessionTests
{
    [Fact]
    public async Task A_peer_with_a_key_gets_a_ticket_a_session_and_the_worlds_settings()
    {
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                World = "here",
                Seed = 99,
                IceServers = ["stun:127.0.0.1:3478"],
            }
        );
        await using var client = await TestClient.JoinAsync(server);
        Assert.Equal(client.Key.Id, client.Welcome.Peer);
        Assert.Equal(
            ("here", "line/1", 99UL, (byte)20),
            (client.Welcome.World, client.Welcome.Game, client.Welcome.Seed, client.Welcome.TickRateHz)
        );
        Assert.Equal("stun:127.0.0.1:3478", Assert.Single(client.Welcome.IceServers));
        Assert.NotEqual(0UL, client.Welcome.Session);
    }

    [Fact]
    public async Task A_forged_signature_gets_no_ticket()
    {
        await using var server = await TestServer.StartAsync();
        var client = new TestClient();
        using var other = new TestKey();
        var challenge = await client.ChallengeAsync(server);
        using var forged = await client.TicketAsync(server, challenge, other.Sign(TestClient.Login(challenge)));
        Assert.Equal(HttpStatusCode.Unauthorized, forged.StatusCode);
        Assert.Contains("signature does not match", await forged.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        // A challenge for another key, or one that this server did not issue, is also invalid.
        var others = await new TestClient(other).ChallengeAsync(server);
        using var stolen = await client.TicketAsync(server, others, client.Key.Sign(TestClient.Login(others)));
        Assert.Equal(HttpStatusCode.Unauthorized, stolen.StatusCode);
        using var garbage = await client.TicketAsync(server, "AAAA", new byte[64]);
        Assert.Equal(HttpStatusCode.BadRequest, garbage.StatusCode);
    }

    [Fact]
    public async Task A_challenge_works_once()
    {
        await using var server = await TestServer.StartAsync();
        var client = new TestClient();
        var challenge = await client.ChallengeAsync(server);
        var signature = client.Key.Sign(TestClient.Login(challenge));
        using var first = await client.TicketAsync(server, challenge, signature);
        using var second = await client.TicketAsync(server, challenge, signature);
        Assert.Equal(HttpStatusCode.OK, first.StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, second.StatusCode);
    }

    [Fact]
    public async Task A_replayed_ticket_is_refused()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = new TestClient();
        var hello = new Hello { Ticket = await client.TicketAsync(server) };
        await client.ConnectAsync(server);
        await client.SendAsync(Kind.Hello, hello);
        await client.ReceiveAsync(Kind.Welcome);

        await using var thief = new TestClient();
        await thief.ConnectAsync(server);
        await thief.SendAsync(Kind.Hello, hello);
        Assert.Equal(RefusalCode.Replayed, (await thief.ReceiveUntilClosedAsync()).Code);
        Assert.Equal(WebSocketCloseStatus.PolicyViolation, thief.CloseStatus);
        await client.PingAsync(1);
    }

    [Fact]
    public async Task An_expired_ticket_and_an_expired_challenge_are_refused()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = new TestClient();
        var hello = new Hello { Ticket = await client.TicketAsync(server) };
        var challenge = await client.ChallengeAsync(server);
        server.Time.Advance(TimeSpan.FromSeconds(31));
        using var late = await client.TicketAsync(server, challenge, client.Key.Sign(TestClient.Login(challenge)));
        Assert.Equal(HttpStatusCode.Unauthorized, late.StatusCode);
        await client.ConnectAsync(server);
        await client.SendAsync(Kind.Hello, hello);
        Assert.Equal(RefusalCode.Unauthenticated, (await client.ReceiveUntilClosedAsync()).Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_connection_replaces_the_players_previous_one(bool pipes)
    {
        await using var server = await TestServer.StartAsync(pipes: pipes);
        await using var first = await TestClient.JoinAsync(server);
        await using var second = await TestClient.JoinAsync(server, first.Key, first.Welcome.Session);
        Assert.Equal(first.Welcome.Session, second.Welcome.Session);
        await first.ReceiveUntilClosedAsync();
        await second.PingAsync(1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Sessions_are_told_when_the_server_goes_down(bool pipes)
    {
        var server = await TestServer.StartAsync(pipes: pipes);
        await using var client = await TestClient.JoinAsync(server);
        var closed = client.ReceiveUntilClosedAsync();
        await server.DisposeAsync();
        Assert.Contains("going down", (await closed).Text, StringComparison.Ordinal);
        Assert.Equal(WebSocketCloseStatus.EndpointUnavailable, client.CloseStatus);
    }
}
