using System.Net;
using Egregore.Peer;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Client.Tests;

public sealed partial class JoinFailureTests
{
    [Fact]
    public async Task An_exception_in_OnJoin_is_reported_and_not_retried()
    {
        await using var server = await GameServer.StartAsync(() => new BrokenGame());
        var error = await Assert.ThrowsAsync<HttpRequestException>(() => server.JoinAsync("Ada"));
        Assert.Contains("OnJoin failed", error.Message, StringComparison.Ordinal);

        // Pages have the same client core, and stop when it says that the refusal is final.
        await using var other = await GameServer.StartAsync();
        await using var client = await other.JoinAsync("Bob");
        client.Participant.TruthMissed(new Refusal { Code = RefusalCode.Internal });
        Assert.Equal(TruthState.Refused, client.Participant.TruthState);
    }

    [Fact]
    public async Task A_full_server_is_not_reported_as_a_broken_socket()
    {
        await using var server = await GameServer.StartAsync(change: o => o with { ConnectionsPerAddressMax = 1 });
        await using var ada = await server.JoinAsync("Ada");
        var error = await Assert.ThrowsAsync<HttpRequestException>(() => server.JoinAsync("Bob"));
        Assert.Equal("too many connections from this address", error.Message);
    }

    [Fact]
    public async Task A_room_that_was_deleted_during_an_outage_ends_the_session_and_its_calls()
    {
        await using var server = await GameServer.StartAsync();
        await using var ada = await server.JoinAsync("Ada", new GameClientOptions { Private = true, Direct = false });
        await server.StopAsync();
        Directory.Delete(server.FileOf($"data/rooms/{ada.Room}"), recursive: true);
        var call = ada.CallAsync(CoinRush.Calls.Take(0));
        await server.StartAgainAsync();

        await GameServer.UntilAsync(() => call.IsCompleted, [ada]);
        Assert.Equal("there is no such room (any more)", ada.Refusal);
        await Assert.ThrowsAsync<ReducerRejectedException>(() => call);
    }

    [Fact]
    public async Task Addresses_keep_a_path_prefix_and_html_is_reported_with_its_address()
    {
        using var site = new Site();
        using var http = new HttpClient(site) { BaseAddress = new Uri("https://play.example/game") };
        var login = new TruthLogin(http);
        Assert.Equal(new Uri("wss://play.example/game/ws/blue"), login.Turn("", "/ws/blue"));
        var error = await Assert.ThrowsAsync<HttpRequestException>(() => login.SeedAsync(CancellationToken.None));
        Assert.StartsWith("https://play.example/game/api/world answers with", error.Message, StringComparison.Ordinal);
    }

    private sealed partial class BrokenGame : Game
    {
        protected override void OnJoin(ReducerContext ctx) => throw new InvalidOperationException("no rows");
    }

    /// <summary>Answers every request with its start page.</summary>
    private sealed class Site : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        ) =>
            Task.FromResult(
                new HttpResponseMessage(HttpStatusCode.OK)
                {
                    Content = new StringContent("<!doctype html>"),
                    RequestMessage = request,
                }
            );
    }
}
