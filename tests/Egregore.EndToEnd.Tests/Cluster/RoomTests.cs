using Egregore.Client;
using Egregore.Games;
using Egregore.Tools.Bench.Nodes;
using Npgsql;

namespace Egregore.Cluster.Tests;

/// <summary>The room list, alarms and closed rooms on two nodes.</summary>
[Trait("Suite", "Full")]
public sealed class RoomTests(Postgres postgres) : IClassFixture<Postgres>
{
    private readonly List<GameClient> _clients = [];

    [Fact]
    public async Task Rooms_are_listed_everywhere_wake_without_their_node_and_are_deleted_when_closed() =>
        Assert.InRange(await RingTwiceAsync(), 30_000, long.MaxValue);

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task An_alarm_is_at_most_five_seconds_late_without_its_node() =>
        Assert.InRange(await RingTwiceAsync(), 30_000, 35_000);

    /// <summary>Sets two alarms 30 s apart, and returns the milliseconds until the second one rang.</summary>
    private async Task<long> RingTwiceAsync()
    {
        using var first = await StartAsync();
        using var second = await StartAsync();
        var ada = await JoinAsync(
            first,
            new() { Room = RoomChoice.NewPublic, RoomOptions = new Parlour.Rules(5, "Friday") }
        );
        var room = ada.Room;
        await JoinAsync(second, new() { Room = room, Spectate = true });
        foreach (var node in (Node[])[first, second])
        {
            await UntilAsync(async () =>
                await GameClient.ListRoomsAsync<Parlour.Lobby>(node.Address)
                    is [{ Players: 1, Spectators: 1, Listing.Title: "Friday" }]
            );
        }

        // It sleeps, and wakes for the first call. Its node then dies, and the other one runs the second.
        Task[] calls = [ada.CallAsync(Parlour.Calls.Remind(15, false)), ada.CallAsync(Parlour.Calls.Remind(45, false))];
        await UntilAsync(() => Task.FromResult(calls.All(call => call.IsCompletedSuccessfully)));
        await LeaveAsync();
        await UntilAsync(async () => await ReadAsync("alarm", room) is > 0L);
        var firstAlarm = (long)(await ReadAsync("alarm", room))!;
        await UntilAsync(async () => await ReadAsync("alarm", room) is 0L);
        var (lost, other) = (string?)await ReadAsync("node", room) == first.Url ? (first, second) : (second, first);
        lost.Kill();
        await UntilAsync(async () => await ReadAsync("has_calls OR idle_since = 0", room) is false);

        var bob = await JoinAsync(other, new() { Room = room });
        var notes = bob.Table<Parlour.Note, int>()
            .Rows.Where(note => note.Who.IsNone || note.Who == bob.Self)
            .ToArray();
        Assert.Equal(["ring", "ring", "join"], notes.Select(note => note.What));

        _ = bob.CallAsync(Parlour.Calls.Finish());
        await UntilAsync(async () => await ReadAsync("node", room) is null);
        Assert.Equal("Ada has won.", bob.Refusal);
        await LeaveAsync();
        return notes[1].AtMs - firstAlarm;
    }

    [Fact]
    public async Task A_lookup_starts_a_room_once_and_not_after_its_node_has_stopped()
    {
        var game = typeof(Parlour).Assembly.Location;
        // Its rooms must not fall asleep, however long the second node takes to start.
        using var first = await Node.StartAsync(postgres.Database, game, "--set", "RoomSleepSeconds=3600");
        Assert.Equal(20, await CountAnswersAsync(first, 20, i => $"old-{i}"));
        using var second = await Node.StartAsync(postgres.Database, game, "--set", "RequestUnitsPerSecond=100");
        first.Stop();
        await first.EndAsync();

        Assert.Equal(20, await CountAnswersAsync(second, 20, i => $"old-{i}"));
        Assert.Equal(30, await CountAnswersAsync(second, 30, _ => "shared"));
        Assert.InRange(await CountAnswersAsync(second, 30, i => $"new-{i}"), 1, 12);

        static async Task<int> CountAnswersAsync(Node node, int requests, Func<int, string> room)
        {
            using var http = new HttpClient { BaseAddress = node.Address };
            var attempts = Enumerable
                .Range(0, requests)
                .Select(i => http.GetAsync(new Uri($"where/{room(i)}", UriKind.Relative)));
            return (await Task.WhenAll(attempts)).Count(response => response.IsSuccessStatusCode);
        }
    }

    private Task<Node> StartAsync() =>
        Node.StartAsync(postgres.Database, typeof(Parlour).Assembly.Location, "--set", "RoomSleepSeconds=2");

    private async Task<GameClient> JoinAsync(Node node, GameClientOptions options)
    {
        _clients.Add(await GameClient.JoinAsync(node.Address, new Parlour(), options with { Direct = false }));
        return _clients[^1];
    }

    private async Task LeaveAsync()
    {
        foreach (var client in _clients)
            await client.DisposeAsync();
        _clients.Clear();
    }

    private async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timeout = new CancellationTokenSource(Patience.Time);
        while (!await condition())
        {
            _clients.ForEach(client => client.Update());
            await Task.Delay(100, timeout.Token);
        }
    }

    private async Task<object?> ReadAsync(string column, string room)
    {
        await using var connection = new NpgsqlConnection(postgres.Database);
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand($"SELECT {column} FROM world WHERE name = $1", connection);
        command.Parameters.AddWithValue(room);
        return await command.ExecuteScalarAsync();
    }
}
