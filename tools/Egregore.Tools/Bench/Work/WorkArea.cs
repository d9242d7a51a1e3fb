using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using Egregore.Helpers;
using Egregore.Kernels.Work;
using Egregore.Server;
using Egregore.Tools.Bench.Physics;
using Egregore.World;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Tools.Bench.Work;

/// <summary>
/// <c>work.*</c>: the coordinator in its server, with helpers in a separate process over loopback. The kernel is empty
/// and helpers answer without running it, so only the coordinator and its sockets are measured. The peer, bullmq, has
/// empty jobs, an empty worker and an in-memory redis-server. The area then runs <c>physics.*</c>, the most important
/// workload.
/// </summary>
public sealed class WorkArea : IBenchArea
{
    private const int Helpers = 8;
    private const int Slots = 64;
    private const int IdleHelpers = 10_000;
    private const int DispatchTasks = 4_000;
    private const int Outstanding = 400;
    private const double WarmSeconds = 2;
    private const double RunSeconds = 3;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan SettledWithin = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public string Name => "work";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "coordinator throughput, against bullmq; CPU saved by helpers; physics, against Rapier",
            "Node, redis-server, Chromium, built pages",
            Seconds: 360
        );

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await foreach (var measure in ServerSaving.RunAsync(context, cancellation).ConfigureAwait(false))
            yield return measure;
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        BullPeer? bull = null;
        var missing = "";
        try
        {
            bull = await BullPeer.StartAsync(context, Outstanding, cancellation).ConfigureAwait(false);
        }
        catch (BenchException exception)
        {
            missing = exception.Message;
        }
        var data = Directory.CreateTempSubdirectory("egregore-bench-").FullName;
        try
        {
            await using var server = await StartAsync(data, cancellation).ConfigureAwait(false);
            using var driver = new WorkDriver(server.Services.GetRequiredService<WorkService>());
            var fuel = driver.AddKernel();
            await using (
                var helpers = await HelpersAsync(server, Helpers, Slots, fuel, cancellation).ConfigureAwait(false)
            )
            {
                // Warm up until the helpers are trusted and the code is compiled.
                context.Log($"work: {Helpers} helpers connected, warming up ...");
                await OnThread(() => driver.Run(WarmSeconds, Outstanding, cancellation)).ConfigureAwait(false);
                await foreach (var measure in DispatchAsync(driver, cancellation).ConfigureAwait(false))
                    yield return measure;
                await foreach (
                    var measure in ThroughputAsync(context, driver, bull, missing, cancellation).ConfigureAwait(false)
                )
                {
                    yield return measure;
                }
            }
            if (bull is not null)
                await bull.DisposeAsync().ConfigureAwait(false);
            yield return await MeasureIdleAsync(context, server, driver, fuel, cancellation).ConfigureAwait(false);
        }
        finally
        {
            if (bull is not null)
                await bull.DisposeAsync().ConfigureAwait(false);
            Directory.Delete(data, recursive: true);
        }
        await foreach (var measure in PhysicsMeasures.RunAsync(context, cancellation).ConfigureAwait(false))
            yield return measure;
        yield return await WeakFrame.RunAsync(context, cancellation).ConfigureAwait(false);
    }

    private static async IAsyncEnumerable<Measure> DispatchAsync(
        WorkDriver driver,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var times = await OnThread(() =>
                driver.RunSequentially(DispatchTasks, VerificationClass.Simulated, cancellation)
            )
            .ConfigureAwait(false);
        yield return Measure.Alone(
            "work.dispatch_p50_ms",
            "ms",
            Sampling.Middle(times),
            $"from submit to the answer with its lease, fuel, hash and form checked, over loopback, "
                + $"{DispatchTasks} empty tasks one after the other; {Tail(times)}"
        );
        await driver.SettledAsync(SettledWithin, cancellation).ConfigureAwait(false);
        times = await OnThread(() => driver.RunSequentially(DispatchTasks, VerificationClass.Critical, cancellation))
            .ConfigureAwait(false);
        yield return Measure.Alone(
            "work.verified_p50_ms",
            "ms",
            Sampling.Middle(times),
            $"the same for critical tasks, until the server has confirmed the result with its own run; {Tail(times)}"
        );
    }

    private static async IAsyncEnumerable<Measure> ThroughputAsync(
        BenchContext context,
        WorkDriver driver,
        BullPeer? bull,
        string missing,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        using var self = Process.GetCurrentProcess();
        var rates = new List<double>();
        var peers = new List<double>();
        (var answers, var byServer, var failed) = (driver.Answers, driver.ByServer, driver.Failed);
        var bytes = new List<double>();
        var cpu = new List<double>();
        for (var i = 0; i < context.Repeats; i++)
        {
            (var bytesBefore, var cpuBefore, var answersBefore) = (
                GC.GetTotalAllocatedBytes(),
                CpuSeconds(self),
                driver.Answers
            );
            rates.Add(await OnThread(() => driver.Run(RunSeconds, Outstanding, cancellation)).ConfigureAwait(false));
            bytes.Add((GC.GetTotalAllocatedBytes() - bytesBefore) / (double)(driver.Answers - answersBefore));
            cpu.Add((CpuSeconds(self) - cpuBefore) * 1e6 / (driver.Answers - answersBefore));
            if (bull is not null)
                peers.Add(await bull.RunAsync(WaitTimeout, cancellation).ConfigureAwait(false));
        }
        (answers, byServer, failed) = (driver.Answers - answers, driver.ByServer - byServer, driver.Failed - failed);
        await driver.SettledAsync(SettledWithin, cancellation).ConfigureAwait(false);
        var note = string.Create(
            CultureInfo.InvariantCulture,
            $"{Outstanding} outstanding, {Helpers} helpers in a separate process; {answers:#,0} tasks, "
                + $"{byServer} answered by the server, {failed} failed"
        );
        yield return bull is null
            ? Measure.PeerMissing("work.throughput", "tasks/s", Figure.Of(rates), "bullmq", missing, note)
            : Measure.MoreIsBetter(
                "work.throughput",
                "tasks/s",
                Figure.Of(rates),
                NodePeers.Named(context, "bullmq"),
                Figure.Of(peers),
                $"{note}; alternating with bullmq: {bull.Redis} in memory only, empty jobs added in bulk, msgpackr "
                    + "with its native part, worker and producer in separate processes"
            );
        yield return Measure.Alone(
            "work.cpu_us",
            "us",
            Figure.Of(cpu),
            "server CPU time per task, including the submitting thread"
        );
        yield return Measure.Alone(
            "work.alloc",
            "bytes",
            Figure.Of(bytes),
            "server allocations per task, including its own runs of 1 % of the tasks"
        );
    }

    private static async Task<Measure> MeasureIdleAsync(
        BenchContext context,
        EgregoreServer server,
        WorkDriver driver,
        ulong fuel,
        CancellationToken cancellation
    )
    {
        using var self = Process.GetCurrentProcess();
        var before = Resident(self);
        context.Log($"work: {IdleHelpers} helpers are logging in ...");
        await using var idleHelpers = await HelpersAsync(server, IdleHelpers, 1, fuel, cancellation)
            .ConfigureAwait(false);
        await driver.WaitForIdleAsync(IdleHelpers, WaitTimeout, cancellation).ConfigureAwait(false);
        var after = Resident(self);
        return Measure.Alone(
            "work.parked_mb",
            "MB",
            after / 1e6,
            string.Create(
                CultureInfo.InvariantCulture,
                $"resident memory of the server's process, including this benchmark, with {IdleHelpers} idle "
                    + $"helpers connected; {(after - before) / 1e6:0} MB of that is due to the helpers"
            )
        );
    }

    private static Task<EgregoreServer> StartAsync(string data, CancellationToken cancellation) =>
        EgregoreServer.StartAsync(
            new EmptyGame(),
            new ServerOptions
            {
                Url = "http://127.0.0.1:0",
                DataFolder = data,
                Log = false,
                PagesFolder = "",
                BrowserFolder = "",
                RequestUnitsPerSecond = 100_000_000,
                HelloTimeoutMs = 60_000,
                IdleSeconds = 3_600,
            },
            // The per-helper limit is meant for untrusted helpers. Here, eight helpers carry all of the load.
            services =>
                services.AddSingleton(
                    new HelpersOptions { ConnectionsPerAddressMax = 12_000, MessagesPerSecond = 1_000_000 }
                ),
            cancellation
        );

    private static async Task<ChildProcess> HelpersAsync(
        EgregoreServer server,
        int count,
        int slots,
        ulong fuel,
        CancellationToken cancellation
    )
    {
        var child = ChildProcess.StartCli(
            "bench-helpers",
            server.Address.ToString(),
            $"{count}",
            $"{slots}",
            $"{fuel}"
        );
        try
        {
            await child.ReadAsync("ready", WaitTimeout, cancellation).ConfigureAwait(false);
            return child;
        }
        catch
        {
            await child.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Uses a dedicated thread, because the function blocks.</summary>
    private static Task<T> OnThread<T>(Func<T> run) =>
        Task.Factory.StartNew(run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static string Tail(double[] times)
    {
        double[] sorted = [.. times.Order()];
        return string.Create(
            CultureInfo.InvariantCulture,
            $"90 %: {sorted[sorted.Length * 9 / 10]:0.000} ms, 99 %: {sorted[sorted.Length * 99 / 100]:0.000} ms"
        );
    }

    private static double CpuSeconds(Process self)
    {
        self.Refresh();
        return self.TotalProcessorTime.TotalSeconds;
    }

    private static long Resident(Process self)
    {
        GC.Collect();
        self.Refresh();
        return self.WorkingSet64;
    }

    private sealed class EmptyGame : Game
    {
        public override string Name => "bench";

        protected override void Register(WorldBuilder world) { }
    }
}
