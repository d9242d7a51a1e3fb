using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Egregore.Server.Hosting;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.Configuration;

namespace Egregore.Server.Tests;

/// <summary>A game fetches whatever URL it is given.</summary>
public sealed partial class EffectAddressTests
{
    [Fact]
    public async Task Only_a_configured_url_reaches_a_local_address()
    {
        using var webhook = new Receiver();
        using var secret = new TcpListener(IPAddress.Loopback, 0);
        secret.Start();
        var port = ((IPEndPoint)secret.LocalEndpoint).Port;
        var settings = new ConfigurationBuilder().AddInMemoryCollection([new("Egregore:Config:A:Url", webhook.Url)]);
        var game = new Fetcher();
        await using var server = await TestServer.StartAsync(
            options => options with { Configuration = ServerOptions.Read(settings.Build(), []).Configuration },
            game: game
        );

        foreach (var host in (string[])["127.0.0.1", "localhost", "0x7f.1", "0.0.0.0", "[::1]", "[::ffff:127.0.0.1]"])
            Assert.Contains("private or local address", await FetchAsync($"http://{host}:{port}/"));
        _ = webhook.NextAsync(302, location: $"http://127.0.0.1:{port}/");
        Assert.Contains("private or local address", await FetchAsync(webhook.Url));
        Assert.False(secret.Pending());
        _ = webhook.NextAsync(200);
        Assert.Equal("fetched", await FetchAsync(webhook.Url + "hook"));

        async Task<string> FetchAsync(string url)
        {
            await server.Worlds.CallAsync(Fetcher.Calls.Ask(url));
            return await game.Outcomes.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(60));
        }
    }

    [Theory]
    [InlineData(false, "10.1.2.3 172.31.0.1 192.168.0.1 169.254.169.254 100.100.100.200 255.255.255.255")]
    [InlineData(false, ":: fd00:ec2::254 fe80::1 ff02::1 ::ffff:10.0.0.1 64:ff9b::a00:1 2002:a00:1:: ::10.0.0.1")]
    [InlineData(true, "1.1.1.1 172.32.0.1 2606:4700::1111 ::ffff:1.1.1.1 64:ff9b::101:101")]
    public void Public_addresses_are_distinguished_from_others(bool isPublic, string addresses) =>
        Assert.All(addresses.Split(' '), one =>
            Assert.Equal(isPublic, EffectConnections.IsPublic(IPAddress.Parse(one)))
        );

    public sealed partial class Fetcher : Game
    {
        [Table]
        public partial record Question([Key] string Url);

        public Channel<string> Outcomes { get; } = Channel.CreateUnbounded<string>();

        [Reducer]
        private void Ask(ReducerContext ctx, string url)
        {
            Questions.Put(new(url));
            ctx.Start(Calls.Fetch(url));
        }

        [Effect(OnSuccess = nameof(Fetched), OnFailure = nameof(Failed))]
        private static async Task Fetch(EffectContext ctx, string url) => await ctx.Http.GetAsync(new Uri(url));

        private void Fetched(ReducerContext ctx, string url) => Outcomes.Writer.TryWrite("fetched");

        private void Failed(ReducerContext ctx, string url, string error) => Outcomes.Writer.TryWrite(error);
    }
}
