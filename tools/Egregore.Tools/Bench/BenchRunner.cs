using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Egregore.Bench.Durability;
using Egregore.Bench.Games;
using Egregore.Bench.Net;
using Egregore.Bench.Nodes;
using Egregore.Bench.Play;
using Egregore.Bench.Work;

namespace Egregore.Bench;

/// <summary>Runs areas and writes their measures: what <c>egregore bench</c> does.</summary>
public sealed class BenchRunner
{
    /// <summary>All went well.</summary>
    public const int ExitOk = 0;

    /// <summary>No area of that name.</summary>
    public const int ExitUnknownArea = 2;

    /// <summary>Something that an area or its peer needs is not there; the other lines are good.</summary>
    public const int ExitMissing = 69;

    /// <summary>Load for each core above which a figure says more about the other programs.</summary>
    private const double BusyShare = 0.25;

    private readonly SortedDictionary<string, IBenchArea> _areas = new(StringComparer.Ordinal);

    /// <summary>Makes a runner of some areas.</summary>
    public BenchRunner(IEnumerable<IBenchArea> areas)
    {
        foreach (var area in areas)
            _areas.Add(area.Name, area);
    }

    /// <summary>A runner of all areas of this project.</summary>
    public static BenchRunner All =>
        new([
            new ClusterArea(),
            new ContentArea(),
            new GamesArea(),
            new ImmunityArea(),
            new KernelsArea(),
            new LedgerArea(),
            new MeshArea(),
            new NetArea(),
            new NpcsArea(),
            new PlayArea(),
            new PreferencesArea(),
            new RoomArea(),
            new RoomsArea(),
            new TabArea(),
            new TransactorArea(),
            new WasmArea(),
            new WireArea(),
            new WorkArea(),
        ]);

    /// <summary>The areas, by name.</summary>
    public IReadOnlyCollection<IBenchArea> Areas => _areas.Values;

    /// <summary>Runs an area, or all of them, and writes a line for each measure as it comes.</summary>
    /// <param name="area">A name, or null for all.</param>
    /// <param name="json">Lines for machines.</param>
    /// <param name="output">Takes the measures.</param>
    /// <param name="errors">Takes what went wrong.</param>
    /// <param name="context">Where peers are, and how often to repeat.</param>
    /// <param name="cancellation">Stops the run.</param>
    /// <returns>An exit code.</returns>
    public async Task<int> RunAsync(
        string? area,
        bool json,
        TextWriter output,
        TextWriter errors,
        BenchContext context,
        CancellationToken cancellation = default
    )
    {
        if (area is not null && !_areas.ContainsKey(area))
        {
            await errors
                .WriteLineAsync($"There is no area '{area}'. There are: {string.Join(", ", _areas.Keys)}.")
                .ConfigureAwait(false);
            return ExitUnknownArea;
        }
        Describe(context);
        var exit = ExitOk;
        foreach (var each in area is null ? [.. _areas.Values] : new[] { _areas[area] })
        {
            try
            {
                await foreach (var measure in each.RunAsync(context, cancellation).ConfigureAwait(false))
                {
                    await WriteAsync(measure).ConfigureAwait(false);
                }
            }
            catch (BenchException missing)
            {
                await WriteAsync(Measure.AreaMissing(each.Name, missing.Message)).ConfigureAwait(false);
            }
        }
        return exit;

        async Task WriteAsync(Measure measure)
        {
            if (measure.Missing is not null)
            {
                exit = ExitMissing;
            }
            await output.WriteLineAsync(json ? measure.ToJson() : measure.ToString()).ConfigureAwait(false);
            await output.FlushAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Says what the figures were measured on, and what makes them worse than they are.</summary>
    private static void Describe(BenchContext context)
    {
        context.Log(
            $"{RuntimeInformation.FrameworkDescription}, {RuntimeInformation.OSDescription}, "
                + $"{Environment.ProcessorCount} cores; each figure is the median of {context.Repeats} runs"
        );
        if (
            typeof(BenchRunner).Assembly.GetCustomAttributes(typeof(DebuggableAttribute), false)
            is [DebuggableAttribute { IsJITOptimizerDisabled: true }]
        )
        {
            context.Log("WARNING: this is a Debug build; figures of a Release build are several times better.");
        }
        if (LoadOfLastMinute() is { } load && load > Environment.ProcessorCount * BusyShare)
        {
            context.Log($"WARNING: the machine was busy in the last minute (load {load:0.0}); wait until it is idle.");
        }
    }

    private static double? LoadOfLastMinute() =>
        OperatingSystem.IsLinux()
            ? double.Parse(File.ReadAllText("/proc/loadavg").Split(' ')[0], CultureInfo.InvariantCulture)
            : null;
}
