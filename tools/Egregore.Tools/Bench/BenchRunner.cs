using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Egregore.Tools.Bench.Games;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Nodes;
using Egregore.Tools.Bench.Play;
using Egregore.Tools.Bench.Work;

namespace Egregore.Tools.Bench;

/// <summary>Implements <c>egregore bench</c>: runs benchmark areas and writes their measures.</summary>
public sealed class BenchRunner
{
    /// <summary>The exit code for success.</summary>
    public const int ExitOk = 0;

    /// <summary>The exit code for an unknown area name.</summary>
    public const int ExitUnknownArea = 2;

    /// <summary>The exit code for a missing dependency of an area or its peer. The other results are valid.</summary>
    public const int ExitMissing = 69;

    /// <summary>The load per core above which other programs distort the results.</summary>
    private const double BusyShare = 0.25;

    private readonly SortedDictionary<string, IBenchArea> _areas = new(StringComparer.Ordinal);

    /// <summary>Creates a runner for the given areas.</summary>
    public BenchRunner(IEnumerable<IBenchArea> areas)
    {
        foreach (var area in areas)
            _areas.Add(area.Name, area);
    }

    /// <summary>A runner for all areas in this project.</summary>
    public static BenchRunner All =>
        new([
            new ClusterArea(),
            new ContentArea(),
            new EditArea(),
            new Drawing.FramesArea(),
            new GamesArea(),
            new Hosts.HostsArea(),
            new ImmunityArea(),
            new KernelsArea(),
            new LedgerArea(),
            new Lines.LinesArea(),
            new Load.LoadArea(),
            new NetArea(),
            new NpcsArea(),
            new Phones.PhoneArea(),
            new PlayArea(),
            new Worlds.WorldArea(),
            new PreferencesArea(),
            new Regions.RegionsArea(),
            new RoomsArea(),
            new TabArea(),
            new WireArea(),
            new WorkArea(),
        ]);

    /// <summary>The areas, by name.</summary>
    public IReadOnlyCollection<IBenchArea> Areas => _areas.Values;

    /// <summary>Runs an area, or all of them, and writes a line for each measure as soon as it is ready.</summary>
    /// <param name="area">A name, or null for all.</param>
    /// <param name="json">Whether to write JSON lines.</param>
    /// <param name="output">Receives the measures.</param>
    /// <param name="errors">Receives error messages.</param>
    /// <param name="context">The location of the peer libraries, and the number of repetitions.</param>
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
                .WriteLineAsync(
                    $"There is no area '{area}'. Available: {string.Join(", ", _areas.Keys)}.",
                    cancellation
                )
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
            await output
                .WriteLineAsync(json ? measure.ToJson() : measure.ToString(), cancellation)
                .ConfigureAwait(false);
            await output.FlushAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Logs the machine's specification, and warns of conditions that distort the results.</summary>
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
            context.Log("WARNING: this is a Debug build; a Release build is several times faster.");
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
