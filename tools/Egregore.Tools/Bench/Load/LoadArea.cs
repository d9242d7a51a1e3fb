using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using Egregore.Bench.Banking;

namespace Egregore.Tools.Bench.Load;

/// <summary>A part of <see cref="LoadArea"/> that can run alone.</summary>
public enum LoadPart
{
    /// <summary>Rooms of Football.</summary>
    Football,

    /// <summary>Players of Orchard, spread over its valley.</summary>
    Rpg,

    /// <summary>The same in one place.</summary>
    Crowd,

    /// <summary>Players of Amoeba.</summary>
    Amoeba,

    /// <summary>Durable calls.</summary>
    Transfers,

    /// <summary>The traffic of rigid bodies.</summary>
    Bodies,

    /// <summary>What Colyseus holds of <see cref="Rpg"/> and <see cref="Crowd"/>.</summary>
    Colyseus,
}

/// <summary>What a real server holds on one core, with TLS and DTLS, and how far that is from the floor.</summary>
public sealed class LoadArea : IBenchArea
{
    // The load at which the evenness of ticks is measured, as a share of the limit.
    private const double CalmShare = 0.7;
    private const int CalmSeconds = 30;
    private const int QuickSeconds = 10;

    // One given load is measured this long for each repeat.
    private const int RepeatSeconds = 20;

    /// <inheritdoc/>
    public string Name => "load";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "the rooms, players and durable calls that one core holds, against a floor in C and Colyseus",
            "Linux, two cores, gcc, libssl-dev, Node",
            Seconds: 2_400
        );

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        if (!OperatingSystem.IsLinux() || Environment.ProcessorCount < 2)
            throw new BenchException("the server and its clients need a core each: run this on Linux, with two cores.");
        foreach (var part in context.Parts<LoadPart>())
        {
            foreach (var measure in await MeasureAsync(part, context, cancellation))
                yield return measure;
        }
    }

    [SupportedOSPlatform("linux")]
    private static Task<Measure[]> MeasureAsync(LoadPart part, BenchContext context, CancellationToken cancellation)
    {
        var bench = new Bench(context, cancellation);
        return part switch
        {
            LoadPart.Football => bench.LimitAsync(new FootballRooms(), "football", "rooms"),
            LoadPart.Rpg => bench.LimitAsync(new OrchardHeroes(isCrowd: false), "rpg", "players"),
            LoadPart.Crowd => bench.LimitAsync(new OrchardHeroes(isCrowd: true), "crowd", "players"),
            LoadPart.Amoeba => bench.LimitAsync(new Amoebas(), "amoeba", "players"),
            LoadPart.Transfers => bench.TransfersAsync(),
            LoadPart.Bodies => Task.FromResult<Measure[]>([.. BodyBytes.Measure(context)]),
            _ => bench.ColyseusAsync(),
        };
    }

    [SupportedOSPlatform("linux")]
    private sealed class Bench(BenchContext context, CancellationToken cancellation)
    {
        public async Task<Measure[]> LimitAsync(Scenario scenario, string name, string unit)
        {
            await Floor.BuildAsync(context, cancellation);
            var limit = await FindLimitAsync(scenario);
            var floor = await CompareWithFloorAsync($"load.{name}_floor", scenario, limit);
            var isSearch = FixedLoad(scenario) is null;
            var calm = isSearch ? await MeasureAsync(scenario, (int)(CalmShare * limit.Load), CalmSeconds) : limit;
            var evenness = calm.Ticks.Percentile(99) / calm.Ticks.Percentile(50);
            return
            [
                Held($"load.{name}_{unit}", unit, limit),
                floor,
                Measure.Alone(
                    $"load.{name}_tail",
                    "x",
                    evenness,
                    $"a tick's 99th percentile over its median, at {calm}"
                ),
            ];
        }

        public async Task<Measure[]> ColyseusAsync()
        {
            await NodePeers.InstallAsync(context, cancellation);
            return [await HeldAsync("rpg", isCrowd: false), await HeldAsync("crowd", isCrowd: true)];

            async Task<Measure> HeldAsync(string name, bool isCrowd)
            {
                var limit = await FindLimitAsync(new ColyseusHeroes(context, isCrowd));
                return Held($"load.colyseus_{name}_players", "players", limit);
            }
        }

        public async Task<Measure[]> TransfersAsync()
        {
            await Floor.BuildAsync(context, cancellation);
            var scenario = new Transfers();
            var (step, latencies, lost) = await RunAsync(scenario, async (run, server, crowd) =>
                (
                    await run.MeasureAsync(Bank.Tellers, context.IsQuick ? QuickSeconds : LoadRun.ResultSeconds),
                    scenario.Latencies.Take(),
                    await Transfers.CountLostAsync(server, crowd, cancellation)
                )
            );
            if (step.Complaint is { } complaint)
                throw new BenchException(complaint);
            var note = $"{Bank.Tellers} clients with {Teller.CallsInFlight} calls in flight each; {step}";
            var median = $"the median is {latencies.Percentile(50):0.#}";
            return
            [
                Measure.Alone("load.transfers", "1/s", step.Answers / step.Seconds, note),
                Measure.Alone("load.transfers_p99_ms", "ms", latencies.Percentile(99), median),
                Measure.Alone("load.transfers_lost", "calls", lost, "acknowledged, but missing after kill -9"),
                await CompareWithFloorAsync("load.transfers_floor", scenario, step),
            ];
        }

        private static Measure Held(string name, string unit, LimitStep step) =>
            Measure.Alone(name, unit, step.Problem is null ? step.Load : 0, $"without load shedding; {step}");

        private int? FixedLoad(Scenario scenario) => context.Load ?? (context.IsQuick ? scenario.FirstLoad : null);

        /// <summary>
        /// From the end of a ramp, lowers the load until a step holds for a whole minute. Returns that step, or the
        /// last that has failed.
        /// </summary>
        private async Task<LimitStep> FindLimitAsync(Scenario scenario)
        {
            if (FixedLoad(scenario) is { } fixedLoad)
            {
                var seconds = context.IsQuick ? QuickSeconds : context.Repeats * RepeatSeconds;
                return await MeasureAsync(scenario, fixedLoad, seconds);
            }

            var load = await RunAsync(scenario, (run, _, _) => run.RampAsync());
            var step = await MeasureAsync(scenario, load, LoadRun.ResultSeconds);
            while (step.Problem is not null && step.Load > scenario.FirstLoad)
                step = await MeasureAsync(scenario, (int)(step.Load / LoadRun.Growth), LoadRun.ResultSeconds);
            return step;
        }

        private Task<LimitStep> MeasureAsync(Scenario scenario, int load, int seconds) =>
            RunAsync(scenario, (run, _, _) => run.MeasureAsync(load, seconds));

        private async Task<Measure> CompareWithFloorAsync(string name, Scenario scenario, LimitStep step)
        {
            var floor = await Floor.MeasureAsync(context, scenario, step, cancellation);
            var note =
                $"our CPU time over the floor's, at {step.Load}: {step.Cpu.Server:0.#%} and {floor:0.#%} of a core";
            return Measure.Alone(name, "x", step.Cpu.Server / floor, note);
        }

        private async Task<T> RunAsync<T>(Scenario scenario, Func<LoadRun, LoadedServer, LightCrowd, Task<T>> measure)
        {
            await using var server = new LoadedServer(context, scenario.Command);
            await using (scenario)
            {
                await server.StartAsync(cancellation);
                await scenario.OnStartedAsync(server, cancellation);
                await using var crowd = new LightCrowd(LoadedServer.ClientsCore);
                return await measure(new LoadRun(context, scenario, server, crowd, cancellation), server, crowd);
            }
        }
    }
}
