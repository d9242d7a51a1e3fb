using Egregore.Server.Core.Tests.Support;

namespace Egregore.Client.Tests;

/// <summary>Matchmaking over HTTP, with rooms on SQLite.</summary>
public sealed class MatchTests
{
    private static readonly GameClientOptions Doubles = new()
    {
        Room = RoomChoice.Match(),
        RoomOptions = new Ladder.Mode(TeamSize: 2, Map: "isle"),
        Direct = false,
    };

    [Fact]
    public async Task A_party_and_two_strangers_meet_although_one_cancels_and_the_server_restarts()
    {
        await using var server = await GameServer.StartAsync(() => new Ladder());
        var party = Doubles with { Room = RoomChoice.Match(new MatchParty("our-secret", Size: 2)) };
        Task<GameClient>[] joins = [server.JoinAsync("Ada", party), server.JoinAsync("Bob", party)];
        using (var cancel = new CancellationTokenSource(TimeSpan.FromSeconds(1)))
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
                GameClient.JoinAsync(server.Address, new Ladder(), Doubles, cancellationToken: cancel.Token)
            );
        }

        var cay = server.JoinAsync("Cay", Doubles);
        await Assert.ThrowsAsync<TimeoutException>(() => cay.WaitAsync(TimeSpan.FromSeconds(1)));
        await server.StopAsync();
        await server.StartAgainAsync();

        var clients = await Task.WhenAll([.. joins, cay, server.JoinAsync("Dan", Doubles)]);
        var seats = clients[0].Table<Ladder.Seat, PeerId>();
        await GameServer.UntilAsync(() => seats.Count == 4, clients);
        Assert.Equal(seats.Find(clients[0].Self)!.Team, seats.Find(clients[1].Self)!.Team);
        Assert.Equal(new Ladder.Setup(0, "isle", Expected: 4), clients[3].Table<Ladder.Setup, int>().Find(0));
        Array.ForEach(clients, client => client.Dispose());
    }

    [Fact]
    public async Task Players_that_a_running_match_rejects_search_again()
    {
        await using var server = await GameServer.StartAsync(() => new Ladder());
        var small = Doubles with { RoomOptions = new Ladder.Mode(TeamSize: 4, IsCasual: true, Map: "small") };

        var first = await Task.WhenAll(server.JoinAsync("Ada", small), server.JoinAsync("Bob", small));
        var second = await Task.WhenAll(server.JoinAsync("Cay", small), server.JoinAsync("Dan", small));

        Assert.NotEqual(first[0].Room, second[0].Room);
        Assert.Equal(second[0].Room, second[1].Room);
        Array.ForEach([.. first, .. second], client => client.Dispose());
    }

    [Fact]
    public async Task A_rejection_is_the_error_of_the_join()
    {
        await using var server = await GameServer.StartAsync(() => new Ladder());
        var error = await Assert.ThrowsAsync<HttpRequestException>(() =>
            server.JoinAsync("Ada", Doubles with { RoomOptions = new Ladder.Mode(TeamSize: 0) })
        );
        Assert.Equal("A team needs a player.", error.Message);
    }
}
