using System.Globalization;
using System.Runtime.Versioning;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Load;

/// <summary>Builds and runs <c>tools/bench/floor.c</c>, which moves a step's packets and does nothing else.</summary>
[SupportedOSPlatform("linux")]
internal static class Floor
{
    private const int Seconds = 10;

    /// <summary>Compiles the program, and returns its path.</summary>
    /// <exception cref="BenchException">The compiler or OpenSSL's headers are missing.</exception>
    public static async Task<string> BuildAsync(BenchContext context, CancellationToken cancellation)
    {
        var folder = Path.GetDirectoryName(context.PeersDirectory)!;
        var program = Path.Combine(Directory.CreateDirectory(Path.Combine(folder, "obj")).FullName, "floor");
        await using var compiler = ChildProcess.Start("gcc", ["-O2", "floor.c", "-o", program, "-lcrypto"], folder);
        try
        {
            await compiler.EndsAsync(cancellation);
            return program;
        }
        catch (BenchException failure)
        {
            throw new BenchException($"the floor needs: apt-get install gcc libssl-dev. {failure.Message}", failure);
        }
    }

    /// <summary>The share of a core that the floor needs for a step's traffic.</summary>
    public static async Task<double> MeasureAsync(
        BenchContext context,
        Scenario scenario,
        LimitStep step,
        CancellationToken cancellation
    )
    {
        var traffic = step.Traffic;
        Packets[] flows = [traffic.DatagramsDown, traffic.RecordsDown, traffic.DatagramsUp, traffic.RecordsUp];
        long[] arguments =
        [
            step.Load * scenario.ClientsPerLoad,
            scenario.TickRateHz,
            context.Scaled(Seconds),
            .. flows.SelectMany(flow => new[] { (long)(flow.Count / step.Seconds), flow.MeanBytes }),
        ];
        var program = await BuildAsync(context, cancellation);
        await using var floor = ChildProcess.Start(program, arguments.Select(number => $"{number}"));
        var share = await floor.ReadAsync("", NetProgram.WaitTimeout, cancellation);
        return double.Parse(share, CultureInfo.InvariantCulture);
    }
}
