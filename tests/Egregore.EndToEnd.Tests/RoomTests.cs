using Egregore.Games;

namespace Egregore.EndToEnd.Tests;

/// <summary>A lobby in a browser: options, the live list, spectators, matches, reloads, and changing rooms.</summary>
[Trait("Suite", "Full")]
public sealed class RoomTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Friday = "create: true, options: { handSize: 5, title: 'Friday', pace: 'Fast' }";
    private const string Notes = "[...world.notes].sort((a, b) => a.id - b.id).map((note) => note.what).join()";

    private static readonly string Game = typeof(Parlour).Assembly.Location;

    [Fact]
    public async Task One_page_creates_a_room_and_another_finds_it_watches_it_and_moves_on()
    {
        using var server = await ServerProcess.StartAsync(Game);
        await using var ada = await browser.VisitAsync(server.Address + "/health");
        await using var sam = await browser.VisitAsync(server.Address + "/health");
        await sam.Page.EvaluateAsync(
            "async () => void (await import('/egregore.js')).watchRooms((rooms) => (window.rooms = rooms))"
        );
        await sam.UntilAsync("window.rooms?.length === 0");

        Assert.StartsWith(
            "bad-arguments: OnCreate takes handSize,",
            await JoinAsync(ada, "create: true, options: { size: 1 }")
        );
        Assert.StartsWith("room-not-found", await JoinAsync(ada, "room: 'nobody', spectate: true"));
        Assert.Equal(
            "rejected: A hand has 1 to 10 cards.",
            await JoinAsync(ada, "create: true, options: { handSize: 11 }")
        );
        var room = await JoinAsync(ada, $"name: 'Ada', {Friday}");
        await ada.Page.EvaluateAsync("world.play(true)");
        await sam.UntilAsync("rooms[0]?.isLocked && rooms[0].listing.isPlaying && rooms[0].listing.title === 'Friday'");

        Assert.StartsWith("room-locked", await JoinAsync(sam, "room: rooms[0].room"));
        Assert.Equal(room, await JoinAsync(sam, "room: rooms[0].room, spectate: true, name: 'Sam'"));
        await sam.Page.EvaluateAsync("world.lookAt({ x: 12, y: 20 })");
        await sam.UntilAsync("world.me.x === 12 && world.players.map((one) => one.name + one.x).join() === 'Ada10'");
        Assert.Equal("rejected", await sam.EvaluateAsync<string>("world.finish().catch((error) => error.code)"));
        await ada.UntilAsync("world.spectators[0]?.name === 'Sam'");

        await ada.Page.ReloadAsync();
        Assert.Equal(room, await JoinAsync(ada, Friday));
        await sam.UntilAsync("[...world.notes].map((note) => note.what).sort().join() === 'drop,join,return,watch'");

        await sam.Page.EvaluateAsync("void world.onStatus(({ code }) => (window.code = code))");
        await ada.Page.EvaluateAsync("world.finish()");
        await sam.UntilAsync("window.code === 'room-closed' && world.notes.find((note) => note.what === 'finish')");
        Assert.Equal("red", await JoinAsync(sam, "room: 'red'"));
        await sam.UntilAsync("!world.isSpectator && world.hands.get(world.self).cards === 7 && world.notes.size === 1");
        await sam.UntilAsync("rooms.map(({ room }) => room).join() === 'red'");
    }

    [Fact]
    public async Task A_match_pairs_two_players_and_survives_a_reload_and_a_kill()
    {
        using var server = await ServerProcess.StartAsync(Game);
        await using var ada = await browser.VisitAsync(server.Address + "/health");
        await using var bob = await browser.VisitAsync(server.Address + "/health");
        await using var eve = await browser.VisitAsync(server.Address + "/health");
        var room = await JoinAsync(ada, "match: true");
        Assert.Equal(room, await JoinAsync(bob, "match: true"));
        Assert.NotEqual(room, await JoinAsync(eve, "match: true"));
        await eve.UntilAsync("world.hands.get(world.self)");

        await bob.Page.ReloadAsync();
        Assert.Equal(room, await JoinAsync(bob, "match: true"));
        // A download that the kill cuts off would cause an error in the page.
        foreach (var player in new[] { ada, bob, eve })
            await player.Page.EvaluateAsync("world.loadRuntime()");
        await server.KillAsync();
        await server.RestartAsync(Game);
        await bob.UntilAsync("world.play(true).then(() => true)");
        await ada.UntilAsync("world.setups.get(0).isPlaying");
        Assert.All([ada, bob, eve], player => Assert.Empty(player.Errors));
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task After_a_kill_newcomers_get_the_seats_of_players_who_never_come_back()
    {
        using var server = await ServerProcess.StartAsync(Game);
        await using (var ada = await WaitForSeatAsync())
        await using (var bob = await WaitForSeatAsync())
        {
            await ada.UntilAsync($"window.world && {Notes} === 'join,join'");
            await server.KillAsync();
        }

        // The room is full until the grace period is over.
        await server.RestartAsync(Game);
        await using var eve = await WaitForSeatAsync();
        await using var max = await WaitForSeatAsync();
        await max.UntilAsync("window.world");
        await eve.UntilAsync($"window.world && {Notes} === 'join,join,drop,drop,leave,leave,join,join'");

        async Task<Player> WaitForSeatAsync()
        {
            var player = await browser.VisitAsync(server.Address + "/health");
            await player.Page.EvaluateAsync(
                """
                async () => void (await import('/egregore.js')).join({ room: 'blue', onStatus() {} })
                  .then((world) => (window.world = world))
                """
            );
            return player;
        }
    }

    /// <summary>Returns the room's name, or the error.</summary>
    private static Task<string> JoinAsync(Player player, string options) =>
        player.Page.EvaluateAsync<string>(
            $$"""
            async () => (await import('/egregore.js')).join({ {{options}} })
              .then((world) => (window.world = world).room, (error) => `${error.code}: ${error.message}`)
            """
        );
}
