using System.Net;
using Egregore.Client.Core;
using Egregore.Client.Internal;
using Egregore.Protocol;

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
        client.ClientCore.ServerUnreachable(new Refusal { Code = RefusalCode.Internal });
        Assert.Equal(ConnectionState.Refused, client.ClientCore.ConnectionState);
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
        await using var ada = await server.JoinAsync(
            "Ada",
            new GameClientOptions { Room = RoomChoice.NewPrivate, Direct = false }
        );
        await server.StopAsync();
        Directory.Delete(server.FileOf($"data/rooms/{ada.Room}"), recursive: true);
        File.Delete(server.FileOf($"data/acknowledged/{ada.Room}"));
        var call = ada.CallAsync(CoinRush.Calls.Take(0));
        await server.StartAgainAsync();

        await GameServer.UntilAsync(() => call.IsCompleted, [ada]);
        Assert.Equal("there is no such room (any more)", ada.Refusal);
        // Unlike a rejection, it does not promise that the call has not run.
        await Assert.ThrowsAsync<InvalidOperationException>(() => call);
    }

    [Fact]
    public async Task A_program_with_swapped_parameters_is_told_to_update()
    {
        await using var server = await GameServer.StartAsync(() => new Market());
        await (await server.JoinAsync("Ada")).DisposeAsync();
        var error = await Assert.ThrowsAsync<HttpRequestException>(() =>
            GameClient.JoinAsync(server.Address, new OldMarket())
        );
        Assert.Equal("reducer offer of market/1 has changed: update the program", error.Message);
    }

    [Fact]
    public async Task A_call_that_is_awaited_without_updates_says_so()
    {
        await using var server = await GameServer.StartAsync(() => new Market());
        var time = new HandTimers();
        await using var ada = await GameClient.JoinAsync(server.Address, new Market(), time: time);
        var call = ada.CallAsync(Market.Calls.Offer(1, 2));
        for (var seconds = 0; seconds < 20; seconds += 5)
        {
            Assert.False(call.IsCompleted);
            time.Fire(null);
        }

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => call);
        Assert.Contains("GameClient.Update", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Addresses_keep_a_path_prefix_and_html_is_reported_with_its_address()
    {
        using var site = new Site();
        using var http = new HttpClient(site) { BaseAddress = new Uri("https://play.example/game") };
        var login = new ServerLogin(http);
        Assert.Equal(new Uri("wss://play.example/game/ws/blue"), login.Turn("", "/ws/blue"));
        var error = await Assert.ThrowsAsync<HttpRequestException>(() => login.SeedAsync(CancellationToken.None));
        Assert.StartsWith("https://play.example/game/api/world answers with", error.Message, StringComparison.Ordinal);
    }

    private sealed partial class BrokenGame : Game
    {
        protected override void OnJoin(ReducerContext ctx) => throw new InvalidOperationException("no rows");
    }

    private sealed partial class Market : Game
    {
        protected override IMotion Motion => new TopDown { Width = 1_000 };

        [Reducer]
        private void Offer(ReducerContext ctx, int take, int give) => _ = Name;
    }

    private sealed partial class OldMarket : Game
    {
        public override string Name => "market";

        protected override IMotion Motion => new TopDown { Width = 1_000 };

        [Reducer]
        private void Offer(ReducerContext ctx, int give, int take) => _ = Name;
    }

    /// <summary>The system clock, with a timer that the test fires manually.</summary>
    private sealed class HandTimers : TimeProvider
    {
        public TimerCallback Fire { get; private set; } = null!;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Fire = callback;
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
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
