using System.Diagnostics;
using Egregore.Client;
using Egregore.Markets;
using Egregore.Server.Internal;
using Egregore.Tools.Bench.Nodes;
using Xunit.Abstractions;

namespace Egregore.Cluster.Tests;

/// <summary>Two players, each in six rooms at once, move coins while real servers are killed.</summary>
[Trait("Suite", "Full")]
public sealed class TransferTests(Postgres postgres, ITestOutputHelper output) : IClassFixture<Postgres>, IDisposable
{
    private const int PlayersCount = 2;

    private static readonly string Game = typeof(Market).Assembly.Location;
    private static readonly string?[] Rooms = [null, "a", "b", "c", "d", "e"];

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-transfers-").FullName;
    private readonly Random _random = new(1);
    private readonly List<Node> _nodes = [];
    private readonly List<Trader> _traders = [];

    [Fact]
    public async Task Nothing_is_lost_or_doubled_on_SQLite_by_kills_or_in_backups()
    {
        var server = await StartAsync(database: null);
        await JoinAsync();
        for (var round = 0; round < 6; round++)
        {
            await WaitForProgressAsync();
            server.Kill();
            await PlayUntilAsync(server.StartAsync());
        }

        await WaitForProgressAsync();
        var (moment, copies) = (DateTimeOffset.UtcNow, new List<string>());
        foreach (var until in new DateTimeOffset?[] { moment, null, null })
        {
            await WaitForProgressAsync();
            copies.Add(Path.Combine(_folder, $"copy-{copies.Count}"));
            var copying = Task.Run(() => Assert.Empty(WorldBackup.Copy(server.DataFolder, copies[^1], until)));
            // With snapshots this frequent, more transfers would soon move the start of the journals past the moment.
            await PlayUntilAsync(copying, calls: until is null);
        }

        var all = await CheckAsync();
        foreach (var copy in copies)
        {
            server.Kill();
            Directory.Delete(server.DataFolder, recursive: true);
            Directory.Move(copy, server.DataFolder);
            await server.StartAsync();
            Assert.InRange(await AuditAsync(), 1, all - 1);
        }
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Nothing_is_lost_or_doubled_on_three_nodes_that_die_hang_or_lose_their_database()
    {
        for (var i = 0; i < 3; i++)
            await StartAsync(postgres.Database);
        await JoinAsync();
        foreach (var node in _nodes)
        {
            await WaitForProgressAsync();
            node.Kill();
            await WaitForProgressAsync();
            await PlayUntilAsync(node.StartAsync());
        }

        await WaitForProgressAsync();
        _nodes[0].Pause();
        await WaitForProgressAsync();
        _nodes[0].Resume();
        await WaitForProgressAsync();
        postgres.Kill();
        await PlayUntilAsync(Task.Run(postgres.Restart));
        await WaitForProgressAsync();
        await CheckAsync();
    }

    public void Dispose()
    {
        _nodes.ForEach(node => node.Dispose());
        _traders.ForEach(trader => trader.Client.Dispose());
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<Node> StartAsync(string? database)
    {
        _nodes.Add(await Node.StartAsync(database, Game, "--set", "SnapshotEveryBytes=65536"));
        return _nodes[^1];
    }

    private Task<GameClient> JoinAsync(int player, string? room) =>
        GameClient.JoinAsync(
            _nodes.Last(node => !node.IsDown).Address,
            new Market(),
            new GameClientOptions
            {
                Name = $"P{player}",
                Room = room,
                Direct = false,
                KeyFile = Path.Combine(_folder, $"{player}.key"),
            }
        );

    private async Task JoinAsync()
    {
        foreach (
            var (player, room) in Enumerable
                .Range(0, PlayersCount)
                .SelectMany(player => Rooms.Select(room => (player, room)))
        )
        {
            _traders.Add(new Trader(await JoinAsync(player, room)));
            _traders.ForEach(trader => trader.Client.Update());
        }
    }

    private async Task WaitForProgressAsync()
    {
        var before = _traders.ConvertAll(trader => trader.Transfers);
        await PlayUntilAsync(() => _traders.Zip(before).All(one => one.First.Transfers > one.Second + 5));
    }

    private async Task PlayUntilAsync(Task task, bool calls = true)
    {
        await PlayUntilAsync(() => task.IsCompleted, calls);
        await task;
    }

    private async Task PlayUntilAsync(Func<bool> isDone, bool calls = true)
    {
        for (var started = Stopwatch.GetTimestamp(); !isDone(); await Task.Delay(2))
        {
            if (Stopwatch.GetElapsedTime(started) > Patience.Time)
                Assert.Fail($"The players are stuck:\n{string.Join("\n", _nodes.Select(node => node.Log))}");
            _traders.ForEach(trader => trader.Step(calls ? _random : null));
        }
    }

    /// <summary>Checks that exactly the acknowledged transfers happened.</summary>
    private async Task<long> CheckAsync()
    {
        await PlayUntilAsync(() => _traders.TrueForAll(trader => trader.IsIdle), calls: false);
        var board = _traders[0].Client.Leaderboard("wallets.coins");
        await PlayUntilAsync(() => board.IsLoaded, calls: false);
        Assert.Equal(["P0", "P1"], board.Top.Select(entry => entry.Name).Order());
        _traders.ForEach(trader => trader.Client.Dispose());
        var tokens = _traders.Sum(trader => trader.Tokens);
        output.WriteLine(
            $"{_traders.Sum(one => one.Transfers)} transfers, {_traders.Sum(one => one.Unavailable)} refused"
        );
        _traders.Clear();
        Assert.Equal(tokens, await AuditAsync());
        return tokens;
    }

    /// <summary>
    /// Checks that wallets and pots hold all coins, and agree on the transfers. Returns the sum of their tokens.
    /// </summary>
    private async Task<long> AuditAsync()
    {
        List<Market.Totals> rooms = [];
        foreach (var room in Rooms)
        {
            await using var client = await JoinAsync(player: 0, room);
            var audit = client.CallAsync(Market.Calls.Audit());
            for (; !audit.IsCompleted; await Task.Delay(5))
                client.Update();
            rooms.Add(await audit);
        }

        Assert.Equal(PlayersCount * Market.StartCoins, rooms[^1].WalletCoins + rooms.Sum(room => room.PotCoins));
        Assert.Equal(rooms[^1].WalletTokens, rooms.Sum(room => room.PotTokens));
        return rooms[^1].WalletTokens;
    }

    private sealed class Trader(GameClient client)
    {
        private Task? _call;
        private long _token;

        public GameClient Client => client;

        public int Transfers { get; private set; }

        public int Unavailable { get; private set; }

        public long Tokens { get; private set; }

        public bool IsIdle => _call is null;

        public void Step(Random? random)
        {
            client.Update();
            if (_call is { IsCompleted: false })
                return;
            if (_call is { IsCompletedSuccessfully: true })
                (Transfers, Tokens) = (Transfers + 1, Tokens + _token);
            else if (_call?.Exception!.InnerException!.Message is { } reason and not "Not enough coins.")
                Unavailable += reason.Contains("cannot store", StringComparison.Ordinal) ? 1 : throw _call.Exception;
            _token = random?.Next() ?? 0;
            _call = random is null
                ? null
                : client.CallAsync(Market.Calls.Move(client.Self, random.Next(-10, 11), _token));
        }
    }
}
