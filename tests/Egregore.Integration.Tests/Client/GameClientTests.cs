using Egregore.EndToEnd.Tests;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Client.Tests;

/// <summary>Native programs in a world of CoinRush, with a real server and real links.</summary>
public sealed class GameClientTests
{
    [Fact]
    public async Task A_joined_player_has_a_position_a_name_and_all_rows()
    {
        await using var server = await GameServer.StartAsync();
        await using var ada = await server.JoinAsync("Ada");
        Assert.True(ada.IsLive);
        Assert.Equal((ada.Self, "Ada"), (ada.Me.Id, ada.Me.Name));
        Assert.Equal("Ada", ada.NameOf(ada.Self));
        Assert.InRange(ada.Me.X, 1, 39);
        Assert.Equal(20, ada.Table<CoinRush.Coin, int>().Count);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_client_that_cannot_link_says_why_and_plays_through_the_server()
    {
        await using var server = await GameServer.StartAsync(change: options =>
            options with
            {
                IceServers = ["turn:127.0.0.1:9"],
                TurnSecret = "north",
            }
        );
        // Their only way to each other is a TURN server that is down.
        var hidden = new GameClientOptions { HideAddress = true };
        await using var ada = await server.JoinAsync("Ada", hidden);
        await using var bob = await server.JoinAsync("Bob", hidden);

        await GameServer.UntilAsync(() => ada.LinkProblem is not null && ada.Players.Count == 2, [ada, bob]);

        Assert.Matches("^No direct link to a player, so the server relays: no address answered", ada.LinkProblem);
    }

    [Fact]
    public async Task A_refused_call_reports_its_reason_on_the_programs_own_thread()
    {
        await using var server = await GameServer.StartAsync();
        await using var ada = await server.JoinAsync("Ada");
        var far = ada.Table<CoinRush.Coin, int>().Rows.First(coin => Distance(ada.Me, coin) > 3);
        await Task.Run(() =>
            {
                var (reason, thread) = ("", 0);
                _ = TakeAsync();
                while (thread == 0)
                    ada.Update();
                Assert.Equal(("Too far away.", Environment.CurrentManagedThreadId), (reason, thread));

                async Task TakeAsync()
                {
                    reason = (
                        await Assert.ThrowsAsync<ReducerRejectedException>(() =>
                            ada.CallAsync(CoinRush.Calls.Take(far.Id))
                        )
                    ).Message;
                    thread = Environment.CurrentManagedThreadId;
                }
            })
            .WaitAsync(TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task A_player_can_collect_a_coin_within_reach()
    {
        await using var server = await GameServer.StartAsync();
        await using var ada = await server.JoinAsync("Ada");
        var coin = ada.Table<CoinRush.Coin, int>().Rows.MinBy(coin => Distance(ada.Me, coin))!;
        await GameServer.UntilAsync(
            () =>
            {
                ada.Move(new TopDownInput(Towards(ada.Me.X, coin.X), Towards(ada.Me.Y, coin.Y)));
                return Distance(ada.Me, coin) < 0.5;
            },
            [ada]
        );
        ada.Move(default(TopDownInput));
        // The server receives a step slightly later than the client shows it.
        var taken = Task.CompletedTask;
        await GameServer.UntilAsync(
            () =>
            {
                if (taken.IsCompleted)
                    taken = ada.CallAsync(CoinRush.Calls.Take(coin.Id));
                return ada.Table<CoinRush.Score, PeerId>().Find(ada.Self) is { Coins: > 0 };
            },
            [ada]
        );
    }

    [Fact]
    public async Task Two_programs_are_linked_directly_and_see_each_other_move()
    {
        await using var server = await GameServer.StartAsync();
        await using var ada = await server.JoinAsync("Ada");
        await using var bob = await server.JoinAsync("Bob");
        await GameServer.UntilAsync(() => ada.DirectLinkCount == 1 && bob.DirectLinkCount == 1, [ada, bob]);
        await MovesAsync(ada, bob);
        await MovesAsync(bob, ada);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)] // through the server
    public async Task Players_talk(bool isDirect)
    {
        await using var server = await GameServer.StartAsync();
        var options = new GameClientOptions { Direct = isDirect };
        await using var ada = await server.JoinAsync("Ada", options);
        await using var bob = await server.JoinAsync("Bob", options);
        await GameServer.UntilAsync(
            () => ada.DirectLinkCount == (isDirect ? 1 : 0) && bob.Players.Count == 2,
            [ada, bob]
        );
        var received = new List<(PeerId, string)>();
        bob.Said += (speaker, text) => received.Add((speaker, text));
        Assert.True(ada.Say("Hello!"));
        await GameServer.UntilAsync(() => received.Count > 0, [ada, bob]);
        Assert.Equal([(ada.Self, "Hello!")], received);
    }

    [Fact]
    public async Task A_player_who_leaves_is_gone_at_once()
    {
        await using var server = await GameServer.StartAsync(() => new Football());
        await using var ada = await server.JoinAsync("Ada");
        var bob = await server.JoinAsync("Bob");
        var seats = ada.Table<Seating.Member, PeerId>();
        await GameServer.UntilAsync(() => seats.Count == 2 && SeesBob(), [ada, bob]);

        bob.Dispose();
        // The seat of a player whose connection is lost is kept for 30 seconds.
        await GameServer.UntilAsync(() => seats.Count == 1 && !SeesBob(), [ada], seconds: 20);
        Assert.Equal("Bob", ada.NameOf(bob.Self));

        bool SeesBob() => ada.Players.Any(player => player.Id == bob.Self);
    }

    [Fact]
    public async Task Without_the_server_players_see_each_other_move_and_calls_wait_for_it()
    {
        await using var server = await GameServer.StartAsync();
        await using var ada = await server.JoinAsync("Ada");
        await using var bob = await server.JoinAsync("Bob");
        await GameServer.UntilAsync(() => ada.DirectLinkCount == 1 && bob.DirectLinkCount == 1, [ada, bob]);

        await server.StopAsync();
        await GameServer.UntilAsync(() => !ada.IsLive && !bob.IsLive, [ada, bob]);
        await MovesAsync(ada, bob);
        var call = ada.CallAsync(CoinRush.Calls.Take(-1));

        await server.StartAgainAsync();
        await GameServer.UntilAsync(() => ada.IsLive && bob.IsLive && call.IsCompleted, [ada, bob]);
        var refused = await Assert.ThrowsAsync<ReducerRejectedException>(() => call);
        Assert.Equal("Somebody was faster.", refused.Message);
        await MovesAsync(bob, ada);
    }

    [Fact]
    public async Task With_a_key_file_a_player_keeps_its_identity_and_has_only_one_session()
    {
        await using var server = await GameServer.StartAsync();
        var options = new GameClientOptions { KeyFile = server.FileOf("ada.key") };
        await using var first = await server.JoinAsync("Ada", options);
        await using var second = await server.JoinAsync("Ada", options);
        Assert.Equal(first.Self, second.Self);

        await GameServer.UntilAsync(() => first.Refusal is not null, [first]);
        Assert.Equal("this player has joined somewhere else", first.Refusal);
        await Assert.ThrowsAsync<ReducerRejectedException>(() => first.CallAsync(CoinRush.Calls.Take(1)));
        Assert.True(second.IsLive);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_program_plays_through_nginx()
    {
        await using var server = await GameServer.StartAsync();
        using var nginx = await Guide.StartNginxAsync(server.Address);
        var options = new GameClientOptions { Name = "Ada", Room = "blue" };
        var address = new Uri($"http://127.0.0.1:{nginx.Port}");
        await using var ada = await GameClient.JoinAsync(address, new CoinRush(), options);
        await using var bob = await server.JoinAsync("Bob", options);
        await GameServer.UntilAsync(() => ada.Players.Count == 2 && bob.Players.Count == 2, [ada, bob]);
    }

    [Fact]
    public async Task A_private_room_is_joined_with_its_code()
    {
        await using var server = await GameServer.StartAsync();
        await using var ada = await server.JoinAsync("Ada", new GameClientOptions { Room = RoomChoice.NewPrivate });
        await using var bob = await server.JoinAsync("Bob", new GameClientOptions { Room = ada.Room });
        await using var eve = await server.JoinAsync("Eve");
        await GameServer.UntilAsync(() => ada.Players.Count == 2, [ada, bob, eve]);
        Assert.Equal(["Ada", "Bob"], ada.Players.Select(player => player.Name));
        Assert.Single(eve.Players);
    }

    [Fact]
    public async Task A_player_who_cannot_join_is_told_why()
    {
        var server = await GameServer.StartAsync();
        var other = await Assert.ThrowsAsync<HttpRequestException>(() =>
            GameClient.JoinAsync(server.Address, new Football())
        );
        Assert.Contains("coin-rush", other.Message, StringComparison.Ordinal);

        var https = new UriBuilder(server.Address) { Scheme = "https" }.Uri;
        var insecure = await Assert.ThrowsAsync<HttpRequestException>(() => GameClient.ListRoomsAsync(https));
        Assert.Contains("Check that it serves HTTPS", insecure.Message, StringComparison.Ordinal);

        await server.DisposeAsync();
        var unreachable = await Assert.ThrowsAsync<HttpRequestException>(() => server.JoinAsync("Ada"));
        Assert.Equal(
            $"Cannot reach the server at {server.Address} (Connection refused). "
                + "Check the address and your network, and that the server is running.",
            unreachable.Message
        );
        var unlisted = await Assert.ThrowsAsync<HttpRequestException>(() => GameClient.ListRoomsAsync(server.Address));
        Assert.Equal(unreachable.Message, unlisted.Message);
    }

    private static async Task MovesAsync(GameClient mover, GameClient viewer)
    {
        GamePlayer? Seen() =>
            viewer.Players.Cast<GamePlayer?>().FirstOrDefault(player => player!.Value.Id == mover.Self);

        await GameServer.UntilAsync(() => Seen() is not null, [mover, viewer]);
        var before = Seen()!.Value.X;
        mover.Move(new TopDownInput(before < 20 ? sbyte.MaxValue : sbyte.MinValue, 0));
        await GameServer.UntilAsync(() => Seen() is { } seen && Math.Abs(seen.X - before) > 1, [mover, viewer]);
        mover.Move(default(TopDownInput));
    }

    private static double Distance(GamePlayer player, CoinRush.Coin coin) =>
        Math.Sqrt(Math.Pow(player.X - coin.X, 2) + Math.Pow(player.Y - coin.Y, 2));

    private static sbyte Towards(double from, double to) => (sbyte)Math.Clamp((to - from) * 127, -127, 127);
}
