using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text;
using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Client.Tests;

public sealed class ServerLoginTests
{
    private static readonly Uri[] Nodes = [new("http://a"), new("http://b"), new("http://c")];

    [Fact]
    public async Task A_node_that_was_down_for_a_while_is_asked_again()
    {
        using var cluster = new Cluster();
        using var http = new HttpClient(cluster) { BaseAddress = Nodes[0] };
        var login = new ServerLogin(http);
        foreach (var up in (Uri[][])[Nodes, Nodes[..2], Nodes[2..]])
        {
            cluster.Up = up;
            Assert.Equal(up[^1].Host, (await login.FindAsync("/ws", CancellationToken.None)).Host);
        }
    }

    [Theory]
    [InlineData("play.example", "play.example", null)]
    [InlineData("evil.example", "evil.example", HttpStatusCode.Forbidden)]
    [InlineData("evil.example", "play.example", HttpStatusCode.Unauthorized)]
    [InlineData("evil.example", null, HttpStatusCode.BadRequest)]
    public async Task A_login_is_valid_only_at_the_server_that_the_client_chose(
        string chosen,
        string? claimed,
        HttpStatusCode? refusal
    )
    {
        await using var server = await GameServer.StartAsync(change: o => o with { HostNames = ["play.example"] });
        using var relay = new Relay(server.Address, claimed);
        using var http = new HttpClient(relay) { BaseAddress = new Uri($"http://{chosen}") };
        using var key = EcdsaP256.Create();
        var error = await Record.ExceptionAsync(() => new ServerLogin(http).TicketAsync(key, CancellationToken.None));
        Assert.Equal(refusal, ((HttpRequestException?)error)?.StatusCode);
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(60, HttpStatusCode.TooManyRequests)]
    public async Task A_short_rate_limit_is_waited_out_and_a_long_one_is_reported(int seconds, HttpStatusCode? refusal)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var http = ServerLogin.CreateHttpClient(new Uri($"http://{server.LocalEndpoint}"));
        var seed = new ServerLogin(http).SeedAsync(CancellationToken.None);
        await AnswerAsync($"429 Too Many Requests\r\nRetry-After: {seconds}", "{}");
        await Task.WhenAny(seed, AnswerAsync("200 OK", """{"seed":"7"}"""));
        Assert.Equal(refusal, ((HttpRequestException?)await Record.ExceptionAsync(() => seed))?.StatusCode);

        async Task AnswerAsync(string head, string body)
        {
            using var client = await server.AcceptTcpClientAsync();
            using var request = new StreamReader(client.GetStream());
            while (await request.ReadLineAsync() is { Length: > 0 }) { }
            var response = $"HTTP/1.1 {head}\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}";
            await request.BaseStream.WriteAsync(Encoding.ASCII.GetBytes(response));
        }
    }

    /// <summary>Forwards a login to a server, with a host name of its own choice.</summary>
    private sealed class Relay(Uri server, string? host) : HttpClientHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            var body = (await request.Content!.ReadFromJsonAsync<Dictionary<string, string?>>(cancellationToken))!;
            body["host"] = host;
            request.Content = JsonContent.Create(body);
            request.RequestUri = new Uri(server, request.RequestUri!.AbsolutePath);
            return await base.SendAsync(request, cancellationToken);
        }
    }

    /// <summary>The last node that is up runs the world.</summary>
    private sealed class Cluster : HttpMessageHandler
    {
        public Uri[] Up { get; set; } = [];

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        ) =>
            Up.Any(node => node.Host == request.RequestUri!.Host)
                ? Task.FromResult(
                    new HttpResponseMessage(HttpStatusCode.OK)
                    {
                        Content = JsonContent.Create(new { node = Up[^1], nodes = Up }),
                    }
                )
                : Task.FromException<HttpResponseMessage>(new HttpRequestException("gone"));
    }
}
