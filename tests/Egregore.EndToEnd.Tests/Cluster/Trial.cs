using System.Diagnostics;
using Egregore.Client;
using Egregore.Tools.Bench.Nodes;
using Npgsql;
using Xunit.Abstractions;

namespace Egregore.Cluster.Tests;

/// <summary>Three nodes and a database as real processes, with players who call continuously.</summary>
internal sealed class Trial : IAsyncDisposable
{
    private const int NodesCount = 3;

    private readonly Postgres _postgres;
    private readonly ITestOutputHelper _output;
    private int _lastWitness;

    private Trial(Postgres postgres, ITestOutputHelper output, Node[] nodes) =>
        (_postgres, _output, Nodes) = (postgres, output, nodes);

    public static string Game => typeof(Tally).Assembly.Location;

    public static string NextGame => typeof(NextVersion.Tally).Assembly.Location;

    public Node[] Nodes { get; }

    public List<Player> Players { get; } = [];

    /// <param name="postgres">The database.</param>
    /// <param name="output">Receives a readable log of the test.</param>
    /// <param name="worlds">The room names; null stands for the main world.</param>
    /// <param name="playersPerWorld">The number of players per world.</param>
    /// <param name="pauseMs">The pause between a response and the player's next call.</param>
    /// <param name="upgraded">The number of nodes that start with the game's next version.</param>
    public static async Task<Trial> StartAsync(
        Postgres postgres,
        ITestOutputHelper output,
        string?[] worlds,
        int playersPerWorld,
        int pauseMs,
        int upgraded = 0
    )
    {
        var nodes = await Startup.AllAsync(NodesCount, i =>
            Node.StartAsync(postgres.Database, i < upgraded ? NextGame : Game)
        );
        var trial = new Trial(postgres, output, nodes);
        try
        {
            await trial.AddPlayersAsync(worlds, playersPerWorld, pauseMs);
            return trial;
        }
        catch
        {
            await trial.DisposeAsync();
            throw;
        }
    }

    private async Task AddPlayersAsync(string?[] worlds, int playersPerWorld, int pauseMs)
    {
        // Worlds that start together spread only roughly, and the nodes even that out just once, at the age of 10 s.
        using var http = new HttpClient { BaseAddress = Nodes[0].Address };
        foreach (var world in worlds)
            await http.GetStringAsync($"/where/{world}");
        for (var i = 0; i < playersPerWorld; i++)
        {
            Players.AddRange(
                await Task.WhenAll(
                    worlds
                        .Select((world, at) => (world, Number: (i * worlds.Length) + at))
                        .Select(async player =>
                        {
                            var node = Nodes[player.Number % NodesCount];
                            return new Player(await JoinAsync(node, player.world), player.Number, pauseMs);
                        })
                )
            );
            Players.ForEach(player => player.Step());
        }
    }

    public Task PlayAsync(TimeSpan time)
    {
        var started = Stopwatch.GetTimestamp();
        return PlayUntilAsync(() => Stopwatch.GetElapsedTime(started) > time);
    }

    public async Task PlayUntilAsync(Func<bool> isDone)
    {
        var started = Stopwatch.GetTimestamp();
        while (!isDone())
        {
            if (Stopwatch.GetElapsedTime(started) > Patience.Time)
            {
                var waiting = Players.Where(player => player.Gap.TotalSeconds > 25);
                var logs = Nodes.Select(node => $"{node.Address}:\n{node.Log}");
                Assert.Fail($"players are stuck: {string.Join(", ", waiting)}\n{string.Join("\n", logs)}");
            }

            Players.ForEach(player => player.Step());
            await Task.Delay(20);
        }
    }

    /// <summary>Plays until the task completes.</summary>
    public async Task PlayUntilAsync(Task task)
    {
        await PlayUntilAsync(() => task.IsCompleted);
        await task;
    }

    /// <summary>
    /// Fails a node, by default the one with the most worlds. Checks that its players resume, and that no other world
    /// moves unless they were still being spread.
    /// </summary>
    /// <returns>The node, and the longest wait of any player.</returns>
    public async Task<(Node Node, double Seconds)> LoseAsync(Action<Node> lose, Node? chosen = null)
    {
        var before = await OwnersAsync();
        var wasSpread = IsSpread(before);
        var node = chosen
            ?? Nodes.Where(node => !node.IsDown).MaxBy(node => before.Count(world => world.Value.Node == node.Url))!;
        Players.ForEach(player => player.Forget());
        lose(node);
        await PlayUntilAsync(() => node.IsDown);
        await PlayUntilAsync(WaitForFailoverAsync(node));
        var seconds = await WaitForProgressAsync();
        _output.WriteLine(
            $"{before.Count(world => world.Value.Node == node.Url)} worlds recovered after {seconds:0.0} s"
        );
        var after = await OwnersAsync();
        foreach (var (world, owner) in before)
        {
            if (owner.Node == node.Url)
                Assert.True(after[world].Epoch > owner.Epoch, world);
            else if (wasSpread)
                Assert.Equal(owner, after[world]);
        }

        // A node that has just joined also gets some of the worlds.
        if (after.Count >= 30)
            Assert.Equal(NodesCount - 1, after.Values.DistinctBy(owner => owner.Node).Count());
        return (node, seconds);
    }

    /// <summary>One round: a node is lost, and started again as its supervisor would.</summary>
    /// <returns>The longest wait of any player, in seconds.</returns>
    public async Task<double> ReplaceAsync(Action<Node> lose, Node? chosen = null)
    {
        var (node, seconds) = await LoseAsync(lose, chosen);
        if (!node.HasEnded)
            await ResumeAsync(node);
        await PlayUntilAsync(node.StartAsync());
        return seconds;
    }

    /// <summary>
    /// Plays until no node has more than its share of the worlds, as happens soon after one has joined.
    /// </summary>
    public Task SpreadAsync()
    {
        return PlayUntilAsync(WaitAsync());

        async Task WaitAsync()
        {
            for (var evenSeconds = 0; evenSeconds < 2; await Task.Delay(1_000))
                evenSeconds = IsSpread(await OwnersAsync()) ? evenSeconds + 1 : 0;
        }
    }

    private bool IsSpread(SortedDictionary<string, Owner> owners)
    {
        var share = Math.Ceiling((double)owners.Count / Nodes.Count(node => !node.IsDown));
        return owners.Values.CountBy(owner => owner.Node).All(node => node.Value <= share);
    }

    /// <summary>Resumes a hung node, which learns that it was declared dead and exits.</summary>
    private async Task ResumeAsync(Node hung)
    {
        var before = await OwnersAsync();
        hung.Resume();
        await PlayUntilAsync(hung.EndAsync());
        Assert.Equal(before, await OwnersAsync());
    }

    /// <summary>Stops the database for a second. Checks that the players resume on the same nodes.</summary>
    /// <returns>The longest wait of any player.</returns>
    public async Task<double> LoseDatabaseAsync(Action lose)
    {
        var before = await OwnersAsync();
        Players.ForEach(player => player.Forget());
        lose();
        await PlayAsync(TimeSpan.FromSeconds(1));
        await PlayUntilAsync(Task.Run(_postgres.Restart));
        var answers = Stopwatch.GetTimestamp();
        var seconds = await WaitForProgressAsync();
        var since = Stopwatch.GetElapsedTime(answers).TotalSeconds;
        _output.WriteLine($"without a database players waited {seconds:0.0} s, {since:0.0} s of it after its return");
        Assert.Equal(
            before.Select(world => (world.Key, world.Value.Node)),
            (await OwnersAsync()).Select(world => (world.Key, world.Value.Node))
        );
        return seconds;
    }

    /// <summary>
    /// Checks that each acknowledged call was applied exactly once, and that no player lost its session.
    /// </summary>
    public async Task CheckAsync()
    {
        await PlayUntilAsync(Task.WhenAll(Players.Select(player => player.StopAsync())));
        Assert.All(Players, player => Assert.Equal(player.Session, player.Client.ClientCore.Session));
        await CheckAsync(Nodes.First(node => !node.IsDown));
    }

    /// <summary>Checks, through the given node, that each acknowledged call was applied exactly once.</summary>
    public async Task CheckAsync(Node node)
    {
        foreach (var world in Players.GroupBy(player => player.Client.Room))
        {
            await using var witness = await JoinAsync(node, world.Key.Length == 0 ? null : world.Key);
            var marks = await MarksAsync(witness);
            if (world.Key.Length == 0)
                marks = [.. marks, .. await MarksBeyondAsync(witness)];
            foreach (var expected in world.Select(player => player.Acknowledged))
            {
                var counted = marks.Where(mark => mark.Player == expected.Player).ToArray();
                Assert.Equal(expected.Calls, counted.Sum(mark => mark.Calls));
                Assert.Equal(expected.Tokens, counted.Aggregate(0L, (tokens, mark) => tokens ^ mark.Tokens));
            }
        }

        _output.WriteLine($"{Players.Sum(player => player.Acknowledged.Calls)} acknowledged calls, each applied once");
    }

    /// <summary>The counts from the other side of the main world's zone border.</summary>
    private async Task<Tally.Mark[]> MarksBeyondAsync(GameClient witness)
    {
        var walker = new Player(witness, number: 0, pauseMs: 0);
        await walker.StopAsync();
        while (walker.Crossings.Count == 0)
        {
            walker.Step();
            await Task.Delay(5);
        }

        witness.Move(default(TopDownInput));
        return await MarksAsync(witness);
    }

    /// <summary>Reads all rows. They have all arrived once a newly written row has.</summary>
    private async Task<Tally.Mark[]> MarksAsync(GameClient witness)
    {
        var number = --_lastWitness;
        var counted = witness.CallAsync(Tally.Calls.Count(number, 0));
        var marks = witness.Table<Tally.Mark, int>();
        while (!counted.IsCompleted || !marks.Contains(number))
        {
            witness.Update();
            await Task.Delay(5);
        }

        await counted;
        return [.. marks.Rows];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
            node.Dispose();
        foreach (var player in Players)
            await player.Client.DisposeAsync();
    }

    /// <summary>Waits for the failover. No player would wait for a lost zone while all are in the other one.</summary>
    private async Task WaitForFailoverAsync(Node lost)
    {
        while ((await OwnersAsync()).Values.Any(owner => owner.Node == lost.Url))
            await Task.Delay(500);
    }

    private async Task<double> WaitForProgressAsync()
    {
        var acknowledged = Players.ConvertAll(player => player.Acknowledged.Calls);
        await PlayUntilAsync(() => Players.Zip(acknowledged).All(one => one.First.Acknowledged.Calls > one.Second + 1));
        return Players.Max(player => player.Gap).TotalSeconds;
    }

    private static Task<GameClient> JoinAsync(Node node, string? room) =>
        GameClient.JoinAsync(node.Address, new Tally(), new GameClientOptions { Room = room, Direct = false });

    private async Task<SortedDictionary<string, Owner>> OwnersAsync()
    {
        // Bypass the pool, whose connections may lead to a database process that was killed.
        await using var connection = new NpgsqlConnection($"{_postgres.Database};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand("SELECT name, node, epoch FROM world", connection);
        await using var reader = await command.ExecuteReaderAsync();
        var owners = new SortedDictionary<string, Owner>(StringComparer.Ordinal);
        while (await reader.ReadAsync())
            owners.Add(reader.GetString(0), new Owner(reader.GetString(1), reader.GetInt64(2)));
        return owners;
    }

    private sealed record Owner(string Node, long Epoch);
}
