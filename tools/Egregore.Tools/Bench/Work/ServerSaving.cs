using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Egregore.Client.Internal;
using Egregore.Helpers;
using Egregore.Server;
using Egregore.Tasks;
using Egregore.Tasks.Work;
using Egregore.Tools.Bench.Nodes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using VoxelArena;
using VoxelArena.Terrain;

namespace Egregore.Tools.Bench.Work;

/// <summary>
/// <c>work.server_saving</c>: the processor time of the arena's whole server for the same blasts and paths, alone and
/// with <c>egregore lend</c> in another process. <c>work.task_saving.*</c> is the same for tasks of one size.
/// </summary>
internal sealed class ServerSaving(EgregoreServer server, CancellationToken cancellation)
{
    private const int Side = VillageTrips.Side;
    private const int Rooms = 2;
    private const int BlastsEach = 6;
    private const int TripsEach = 256;
    private const int LongPathsEach = 64;
    private const int PathTasks = 400;
    private const int Outstanding = 8;
    private const int ShortPathCells = 16;

    private static readonly (int Paths, int Tasks)[] Sizes = [(1, 4_000), (4, 4_000), (16, 2_000), (64, 800)];
    private static readonly long SentFuel = new WorkOptions().SendFuel + 10_000;
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);
    private static readonly TerrainGenerator Generator = new(seed: 1);

    private readonly WorkService _work = server.Services.GetRequiredService<WorkService>();
    private readonly PathGrid _grid = VillageTrips.Ground();

    public static async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        context.Log("work: blasts and paths without helpers ...");
        var alone = await MeasureAsync(hasHelper: false, cancellation).ConfigureAwait(false);
        context.Log("work: the same with a helper ...");
        var helped = await MeasureAsync(hasHelper: true, cancellation).ConfigureAwait(false);

        var blasts = $"{Rooms * BlastsEach} blasts in {Rooms} rooms of the arena";
        var paths =
            $"{PathTasks} tasks of {TripsEach} trips of the village's NPCs, {helped[1].MegafuelEach} M fuel each";
        yield return Saving("work.server_saving", alone[0] + alone[1], helped[0] + helped[1], $"{blasts}, and {paths}");
        yield return Saving("work.server_saving.physics", alone[0], helped[0], blasts);
        yield return Saving("work.server_saving.paths", alone[1], helped[1], paths);
        yield return Saving(
            "work.task_saving.long",
            alone[2],
            helped[2],
            $"{PathTasks} tasks of {LongPathsEach} paths across the whole grid, {helped[2].MegafuelEach} M fuel each"
        );
        for (var i = 0; i < Sizes.Length; i++)
        {
            var (without, with) = (alone[3 + i], helped[3 + i]);
            yield return Saving(
                $"work.task_saving.{Sizes[i].Paths}",
                without,
                with,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"tasks of {Sizes[i].Paths} short paths, {without.Fuel / without.Tasks / 1e6:0.00} M fuel, "
                        + $"always sent to the helper: {without.Seconds * 1e6 / without.Tasks:0} us each alone, "
                        + $"{with.Seconds * 1e6 / with.Tasks:0} us with the helper"
                )
            );
        }
    }

    private static Measure Saving(string name, Cost alone, Cost helped, string workload) =>
        Measure.Alone(
            name,
            "times",
            alone.Seconds / helped.Seconds,
            string.Create(
                CultureInfo.InvariantCulture,
                $"{workload}; the server's process took {alone.Seconds:0.00} s for {alone.Tasks} tasks alone, and "
                    + $"{helped.Seconds:0.00} s for {helped.Tasks} with one helper, verification included; it answered "
                    + $"{helped.ByServer} of those itself"
            )
        );

    /// <summary>The costs of the blasts, of the village's trips, of the long paths, and of each size.</summary>
    private static async Task<List<Cost>> MeasureAsync(bool hasHelper, CancellationToken cancellation)
    {
        var data = Directory.CreateTempSubdirectory("egregore-bench-");
        try
        {
            var options = new ServerOptions
            {
                Url = "http://127.0.0.1:0",
                DataFolder = data.FullName,
                Log = false,
                PagesFolder = "",
                BrowserFolder = "",
                SilenceSeconds = 120,
                // Guards would arrest the player who blasts. NpcsArea measures what the villagers cost.
                Configuration = new ConfigurationBuilder()
                    .AddInMemoryCollection([new("Config:Village", "off")])
                    .Build(),
            };
            // One helper carries all of the load.
            var helpers = new HelpersOptions { MessagesPerSecond = 1_000_000 };
            await using var server = await EgregoreServer
                .StartAsync(new VoxelArenaGame(), options, services => services.AddSingleton(helpers), cancellation)
                .ConfigureAwait(false);
            await using var helper = hasHelper
                ? ChildProcess.StartCli("lend", $"{server.Address}", "--cores", "2", "--busy", "100", "--on-battery")
                : null;
            return await new ServerSaving(server, cancellation).RunAsync(hasHelper).ConfigureAwait(false);
        }
        finally
        {
            data.Delete(recursive: true);
        }
    }

    private async Task<List<Cost>> RunAsync(bool hasHelper)
    {
        await UntilAsync(
                () => !hasHelper || _work.Read((coordinator, _) => coordinator.ParkedCount) > 0,
                "no helper connected"
            )
            .ConfigureAwait(false);
        // Warm up until the code is compiled and the helper is trusted.
        await FindPathsAsync(paths: 4, ShortEnds, tasks: 3_000).ConfigureAwait(false);
        List<Cost> costs =
        [
            await CostOfAsync(() => FindPathsAsync(TripsEach, VillageTrips.Next, PathTasks)).ConfigureAwait(false),
            await CostOfAsync(() => FindPathsAsync(LongPathsEach, random => Ends(random, Side), PathTasks))
                .ConfigureAwait(false),
        ];
        foreach (var (paths, tasks) in Sizes)
            costs.Add(await CostOfAsync(() => FindPathsAsync(paths, ShortEnds, tasks)).ConfigureAwait(false));
        // The blasts come last, because their rubble moves again when some of it is removed after half a minute.
        await BlastAsync("warm", count: 3).ConfigureAwait(false);
        costs.Insert(0, await CostOfAsync(BlastRoomsAsync).ConfigureAwait(false));
        return costs;
    }

    private async Task<Cost> CostOfAsync(Func<Task<long>> work)
    {
        var before = Now();
        var fuel = await work().ConfigureAwait(false);
        var after = Now();
        return new(after.Seconds - before.Seconds, after.Tasks - before.Tasks, after.ByServer - before.ByServer, fuel);

        Cost Now()
        {
            var levels = _work.Read((coordinator, _) => coordinator.Counters.ByLevel.ToArray());
            return new(Environment.CpuUsage.TotalTime.TotalSeconds, levels.Sum(), levels[^1], 0);
        }
    }

    private async Task<long> BlastRoomsAsync()
    {
        var rooms = Enumerable.Range(0, Rooms).Select(room => BlastAsync($"room{room}", BlastsEach));
        await Task.WhenAll(rooms).ConfigureAwait(false);
        return 0;
    }

    /// <summary>A player blasts a ring around the plaza, and the rubble comes to rest.</summary>
    private async Task BlastAsync(string room, int count)
    {
        using var http = new HttpClient { BaseAddress = server.Address };
        using var sockets = new HttpMessageInvoker(new SocketsHttpHandler());
        var login = new ServerLogin(http);
        var world = await login.FindAsync($"/ws/{room}", cancellation).ConfigureAwait(false);
        using var player = await LeanPlayer
            .JoinAsync(login, world, sockets, "127.0.0.1", cancellation)
            .ConfigureAwait(false);
        for (var i = 0; i < count; i++)
        {
            await Task.Delay(TimeSpan.FromSeconds(2), cancellation).ConfigureAwait(false);
            var (sin, cos) = Math.SinCos(i * Math.Tau / BlastsEach);
            var (x, z) = ((int)(15 * cos), (int)(15 * sin));
            await player
                .CallAsync(Blasting.Calls.Blast(x, Generator.GroundAt(x, z), z, radius: 4), cancellation)
                .ConfigureAwait(false);
        }

        await Task.Delay(TimeSpan.FromSeconds(1), cancellation).ConfigureAwait(false);
        var quiet = 0;
        await UntilAsync(() => (quiet = TaskCount == 0 ? quiet + 1 : 0) == 5, "the rubble did not come to rest")
            .ConfigureAwait(false);
    }

    /// <summary>Finds and decodes paths, as a module's queue does. Returns their fuel.</summary>
    private async Task<long> FindPathsAsync(int paths, Func<Random, ((int, int), (int, int))> ends, int tasks)
    {
        var (random, fuel, failure) = (new Random(1), 0L, (string?)null);
        var answers = Channel.CreateUnbounded<(ComputeTask<GridPaths>, TaskReport)>();
        for (var i = 0; i < tasks + Outstanding; i++)
        {
            if (i >= Outstanding)
            {
                var (answered, report) = await answers.Reader.ReadAsync(cancellation).ConfigureAwait(false);
                failure ??= new TaskResult<GridPaths>(answered, report).Error;
                fuel += report.Fuel;
            }

            if (i >= tasks)
                continue;
            var task = GridPaths.Find(_grid, [.. Enumerable.Range(0, paths).Select(_ => ends(random))]);
            task = task with { FuelExpected = Math.Max(task.FuelExpected, SentFuel), IsSecret = false };
            var isAnswered = false;
            new TaskRun(_work, report => isAnswered = isAnswered || answers.Writer.TryWrite((task, report))).Start(
                task,
                default
            );
        }

        await UntilAsync(() => TaskCount == 0, "the paths were not verified").ConfigureAwait(false);
        return failure is null ? fuel : throw new BenchException($"a task failed: {failure}");
    }

    private int TaskCount => _work.Read((coordinator, _) => coordinator.TaskCount);

    private static ((int, int), (int, int)) ShortEnds(Random random) => Ends(random, ShortPathCells);

    private static ((int, int), (int, int)) Ends(Random random, int distanceMax)
    {
        var (x, y) = (random.Next(Side), random.Next(Side));
        return ((x, y), (Near(x), Near(y)));

        int Near(int at) => random.Next(Math.Max(0, at - distanceMax), Math.Min(Side, at + distanceMax + 1));
    }

    private async Task UntilAsync(Func<bool> condition, string failure)
    {
        for (var started = Stopwatch.GetTimestamp(); !condition(); )
        {
            if (Stopwatch.GetElapsedTime(started) > WaitTimeout)
                throw new BenchException(failure);
            await Task.Delay(100, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The process's processor time, and the tasks that were answered in it.</summary>
    private readonly record struct Cost(double Seconds, long Tasks, long ByServer, long Fuel)
    {
        public long MegafuelEach => Fuel / PathTasks / 1_000_000;

        public static Cost operator +(Cost a, Cost b) =>
            new(a.Seconds + b.Seconds, a.Tasks + b.Tasks, a.ByServer + b.ByServer, a.Fuel + b.Fuel);
    }
}
