using System.Net.Http.Json;
using Egregore.Authority.Telemetry;
using Egregore.Authority.Tests.Support;
using Egregore.Authority.Zones;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Zones;

namespace Egregore.Client.Tests;

/// <summary>Zones of a single server shed load, split and merge while people play.</summary>
public sealed partial class SplitTests
{
    internal sealed partial class Tournament : Game
    {
        [Table]
        public partial record Round([Key] int Id);

        public override int ZoneCells => 32;

        public override int ZoneCellsMin => 8;
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_busy_zone_splits_and_merges_again_and_each_call_counts_once()
    {
        var load = new LoadOptions
        {
            BusyPlayers = 2,
            BusySeconds = 1,
            CalmSeconds = 1,
        };
        await using var server = await GameServer.StartAsync(
            () => new Quarry(),
            options => options with { ZoneLoad = load }
        );
        await using var ada = await server.JoinAsync("Ada");
        await using var bob = await server.JoinAsync("Bob");
        Worker[] workers = [new(ada, 5), new(bob, 10)];

        await WorkAsync(server, workers, zones => zones.Any(zone => zone is { SideCells: 8, Players: 1 }));

        // A newcomer's join writes a row in another zone's region. She is offline when her own zone is merged.
        var key = new GameClientOptions { KeyFile = server.FileOf("cay.key") };
        await using (var cay = await server.JoinAsync("Cay", key))
        {
            var third = new Worker(cay, 6);
            await GameServer.UntilAsync(() => third.Step(stonesMax: 3) && third.HasArrived, [ada, bob, cay]);
        }

        // Without her goodbye, she would return instead of joining. A handoff or the stop could swallow it.
        await WorkAsync(server, workers, zones => zones.Sum(zone => zone.Players) == 2);
        await server.StopAsync();
        load = load with { BusyPlayers = 0 };
        await server.StartAgainAsync();
        await WorkAsync(server, workers, zones => zones is [{ SplitOff: 0, Players: 2 }, ..]);

        await using var again = await server.JoinAsync("Cay", key);
        GameClient[] all = [ada, bob, again];
        await GameServer.UntilAsync(() => workers.Count(worker => worker.Step(stonesMax: 0)) == 2, all);
        Quarry.Pile[] piles = [new(5, workers[0].Stones), new(6, 3), new(7, 4), new(10, workers[1].Stones)];
        await GameServer.UntilAsync(() => ada.Table<Quarry.Pile, int>().Rows.SequenceEqual(piles), all);
        await GameServer.UntilAsync(
            () => all.Select(client => WageOf(client)?.Stones).SequenceEqual([workers[0].Stones, workers[1].Stones, 3]),
            all
        );
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_zone_whose_thread_is_busy_and_that_cannot_split_slows_its_time()
    {
        var load = new LoadOptions { BusyPercent = 10, BusySeconds = 1 };
        await using var server = await GameServer.StartAsync(
            () => new Quarry(),
            options => options with { ZoneLoad = load }
        );
        await using var ada = await server.JoinAsync("Ada");

        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (await ZonesAsync(server) is not [{ Step: nameof(LoadStep.TimeDilation), LagMs: > 400 }, ..])
        {
            limit.Token.ThrowIfCancellationRequested();
            var toil = Task.WhenAll(ada.CallAsync(Quarry.Calls.Toil()), ada.CallAsync(Quarry.Calls.Toil()));
            await GameServer.UntilAsync(() => toil.IsCompleted, [ada]);
        }

        // A reducer that runs later reads an earlier time.
        var calledMs = 0L;
        await GameServer.UntilAsync(() => WageOf(ada) is not null, [ada]);
        for (var stones = 1; WageOf(ada)!.PaidMs >= calledMs - 300; stones++)
        {
            limit.Token.ThrowIfCancellationRequested();
            calledMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            var carry = ada.CallAsync(Quarry.Calls.Carry(1));
            await GameServer.UntilAsync(
                () => carry.IsCompleted && ada.ClientCore.Cache.PendingCount == 0 && WageOf(ada)!.Stones == stones,
                [ada]
            );
        }
    }

    [Fact]
    public async Task A_game_with_rows_that_a_merge_would_leave_behind_does_not_start()
    {
        await using var server = new GameServer(() => new Tournament(), options => options, TimeProvider.System);
        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(server.StartAgainAsync);

        Assert.Contains("the rows of rounds have neither a cell nor a player", refusal.Message);
    }

    private static Quarry.Wage? WageOf(GameClient client) => client.Table<Quarry.Wage, PeerId>().Find(client.Self);

    private static async Task<ZoneInfo[]> ZonesAsync(GameServer server)
    {
        using var http = server.NewOperator();
        return (await http.GetFromJsonAsync<ZoneInfo[]>("api/zones"))!;
    }

    private static async Task WorkAsync(GameServer server, Worker[] workers, Func<ZoneInfo[], bool> isDone)
    {
        for (var round = 0; await ZonesAsync(server) is var zones && !isDone(zones); round++)
        {
            Assert.True(round < 300, string.Join<ZoneInfo>('\n', zones));
            var stones = workers.Max(worker => worker.Stones) + 4;
            await GameServer.UntilAsync(
                () => workers.Count(worker => worker.Step(stones)) == workers.Length,
                [.. workers.Select(worker => worker.Client)]
            );
        }
    }

    /// <summary>Walks to its pile, and adds a stone in every tenth frame.</summary>
    private sealed class Worker(GameClient client, int column)
    {
        private Task _answer = Task.CompletedTask;
        private int _frame;

        public GameClient Client => client;

        public bool HasArrived => client.ClientCore.IsLive && Math.Abs(Offset) < 1;

        private double Offset => (column * 16) + 8 - client.Me.X;

        public int Stones { get; private set; }

        /// <summary>Returns true once it has carried this many stones and all are acknowledged.</summary>
        public bool Step(int stonesMax)
        {
            client.Move(new TopDownInput((sbyte)Math.Clamp(Offset * 10, -127, 127), 0));
            Assert.Null(_answer.Exception);
            if (_answer.IsCompleted && Stones < stonesMax && ++_frame % 10 == 0)
            {
                Stones++;
                _answer = client.CallAsync(Quarry.Calls.Carry(column));
            }

            return _answer.IsCompleted && Stones >= stonesMax;
        }
    }
}
