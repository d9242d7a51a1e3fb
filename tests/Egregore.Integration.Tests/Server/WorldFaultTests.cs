using System.Diagnostics;
using System.Net;
using Egregore.Client;
using Egregore.Client.Tests;
using Egregore.EndToEnd.Tests;
using Egregore.Faults.Tests;
using Egregore.Server.Hosting;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using VoxelArena;

namespace Egregore.Server.Tests;

/// <summary>Faults of worlds in a real process. All its players have one address.</summary>
[Trait("Suite", "Full")]
public sealed class WorldFaultTests
{
    private const int FaultsPerPlayer = 3;

    [Fact]
    public Task The_main_world_restarts_alone_and_keeps_out_the_player_who_breaks_it() => AttackAsync();

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_fault_pauses_the_players_for_at_most_five_seconds() =>
        Assert.InRange((await AttackAsync()).TotalSeconds, 0, 5);

    [Fact]
    public async Task A_room_restarts_alone_and_turns_health_red_if_it_cannot_recover()
    {
        using var server = await StartAsync();
        using var http = new HttpClient { BaseAddress = new(server.Address) };
        await using var ada = await JoinAsync(server);
        await using var bob = await JoinAsync(server, "attic");
        GameClient[] all = [ada, bob];

        await AwaitAsync(bob.CallAsync(Brittle.Calls.Count(1)), all);
        var refusal = await Record.ExceptionAsync(() => AwaitAsync(bob.CallAsync(Brittle.Calls.Smash()), all));
        Assert.Contains("was dropped", refusal.Message, StringComparison.Ordinal);
        await AwaitAsync(bob.CallAsync(Brittle.Calls.Count(2)), all);
        await GameServer.UntilAsync(() => MarksOf(bob).Length == 2, all);
        Assert.Equal([new(1, 1), new(2, 1)], MarksOf(bob));
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health")).StatusCode);

        _ = bob.CallAsync(Brittle.Calls.Doom());
        await AwaitAsync(server.WaitForOutputAsync("cannot recover"), all);
        using var health = await http.GetAsync("/health");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, health.StatusCode);
        Assert.Contains("cannot recover", await health.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        await AwaitAsync(ada.CallAsync(Brittle.Calls.Count(1)), all);
    }

    [Fact]
    public async Task The_modules_of_a_large_game_start_again_with_its_main_world()
    {
        var log = new TestLog();
        await using var server = await TestServer.StartAsync(game: new VoxelArenaGame(), log: log);
        var main = server.Server.Services.GetRequiredService<MainWorld>();
        await using var ada = await TestClient.JoinAsync(server);
        var faulty = main.World!;
        var modules = (await server.WaitAsync(_ => true)).Modules.Keys;
        log.Lines.Clear();

        faulty.Requests.Post(() => throw new InvalidOperationException(Brittle.Bug), _ => { });
        await GameServer.UntilAsync(() => main.World is { } world && world != faulty, []);

        await using var back = await TestClient.JoinAsync(server, ada.Key, ada.Welcome.Session);
        Assert.Equal(ada.Welcome.Session, back.Welcome.Session);
        Assert.Equal(modules, (await server.WaitAsync(_ => true)).Modules.Keys);
        Assert.DoesNotContain(log.Lines, line => line.Contains("module", StringComparison.Ordinal));
    }

    /// <summary>Returns the longest time that an honest player's call has taken.</summary>
    private static async Task<TimeSpan> AttackAsync()
    {
        using var server = await StartAsync();
        await using var ada = await JoinAsync(server);
        await using var mallory = await JoinAsync(server);
        await using var inRoom = await JoinAsync(server, "attic");
        GameClient[] all = [ada, mallory, inRoom];
        var longest = TimeSpan.Zero;
        var calls = 0;

        for (var fault = 1; fault <= FaultsPerPlayer; fault++)
        {
            await GameServer.UntilAsync(() => mallory.IsLive, all);
            var smash = mallory.CallAsync(Brittle.Calls.Smash());
            // Ada calls all the time, so the fault meets her calls in any state.
            while (!smash.IsCompleted)
            {
                var started = Stopwatch.GetTimestamp();
                var call = ada.CallAsync(Brittle.Calls.Count(++calls));
                await GameServer.UntilAsync(() => call.IsCompleted || !inRoom.IsLive, all);
                Assert.True(inRoom.IsLive);
                await call;
                longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(started).Ticks));
            }

            var refusal = await Assert.ThrowsAnyAsync<Exception>(() => smash);
            var expected = fault < FaultsPerPlayer ? "was dropped" : "minutes";
            Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
        }

        await using var late = await JoinAsync(server);
        await AwaitAsync(late.CallAsync(Brittle.Calls.Count(++calls)), [late, .. all]);
        await GameServer.UntilAsync(() => MarksOf(ada).Length >= calls, all);
        Assert.Equal(Enumerable.Range(1, calls).Select(id => new Brittle.Mark(id, 1)), MarksOf(ada));
        Assert.False(mallory.IsLive);
        Assert.Matches($"call \\d+ of smash from player {mallory.Self}.*{Brittle.Bug}", server.Log);
        using var http = server.NewOperator();
        foreach (var path in (string[])["/health", "/api/sessions"])
            Assert.Equal(HttpStatusCode.OK, (await http.GetAsync(path)).StatusCode);
        return longest;
    }

    private static Task<ServerProcess> StartAsync() =>
        ServerProcess.StartAsync(ServerProcess.Game("Brittle", "tests/games"));

    private static Task<GameClient> JoinAsync(ServerProcess server, string? room = null) =>
        GameClient.JoinAsync(new(server.Address), new Brittle(), new() { Room = room, Direct = false });

    private static Brittle.Mark[] MarksOf(GameClient client) =>
        [.. client.Table<Brittle.Mark, int>().Rows.OrderBy(mark => mark.Id)];

    private static async Task AwaitAsync(Task task, GameClient[] clients)
    {
        await GameServer.UntilAsync(() => task.IsCompleted, clients);
        await task;
    }
}
