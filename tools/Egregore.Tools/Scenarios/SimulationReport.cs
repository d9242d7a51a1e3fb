using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Tools.Scenarios;

/// <summary>The metrics of one run. Metrics that the scenario does not measure are null.</summary>
public sealed record SimulationReport
{
    /// <summary>The scenario's name.</summary>
    public required string Scenario { get; init; }

    /// <summary>The run's seed.</summary>
    public required ulong Seed { get; init; }

    /// <summary>The number of peers.</summary>
    public required int Peers { get; init; }

    /// <summary>Whether all targets were met and no invariant was broken.</summary>
    public bool Passed => Failures.Count == 0;

    /// <summary>What failed, one line each, at most 20.</summary>
    public IReadOnlyList<string> Failures { get; init; } = [];

    /// <summary>Messages published.</summary>
    public int Messages { get; init; }

    /// <summary>The share of expected deliveries that happened, counting each pair of message and peer.</summary>
    public double? Delivered { get; init; }

    /// <summary>Share of messages that reached every peer.</summary>
    public double? Everywhere { get; init; }

    /// <summary>The median time from publishing to delivery, in milliseconds.</summary>
    public double? P50Ms { get; init; }

    /// <summary>The 99th percentile of that time, in milliseconds.</summary>
    public double? P99Ms { get; init; }

    /// <summary>The slowest delivery, in milliseconds.</summary>
    public double? MaxMs { get; init; }

    /// <summary>The mean number of copies of a message's body that a peer received.</summary>
    public double? CopiesMean { get; init; }

    /// <summary>The most copies of one message at one peer.</summary>
    public int? CopiesMax { get; init; }

    /// <summary>The time from the end of the partition until all replicas were equal, in seconds.</summary>
    public double? HealS { get; init; }

    /// <summary>The median peer-to-peer delay of an input, in milliseconds.</summary>
    public double? DirectMs { get; init; }

    /// <summary>
    /// The median delay until the server's snapshot with the input's result arrives, in milliseconds.
    /// </summary>
    public double? ServerMs { get; init; }

    /// <summary><see cref="ServerMs"/> divided by <see cref="DirectMs"/>.</summary>
    public double? Ratio { get; init; }

    /// <summary>The mean number of links per peer at the end.</summary>
    public double Links { get; init; }

    /// <summary>The mean bytes sent per peer per second during the measurement.</summary>
    public double BytesPerSecond { get; init; }

    /// <summary>Messages that arrived at clients.</summary>
    public long Events { get; init; }

    /// <summary>A hash of all arrivals in order. The same settings give the same hash on every machine.</summary>
    public required string Hash { get; init; }

    /// <summary>The command line that reproduces this run.</summary>
    public required string Command { get; init; }

    /// <summary>Serializes to one line of JSON, omitting null metrics.</summary>
    public string ToJsonLine() => JsonSerializer.Serialize(this, ReportJson.Default.SimulationReport);

    /// <summary>Formats the report as a short readable summary.</summary>
    public override string ToString()
    {
        var parts = new List<string> { $"{Scenario} seed {Seed}, {Peers} peers" };
        Add("delivered", Delivered * 100, " %");
        Add("everywhere", Everywhere * 100, " %");
        Add("p50", P50Ms, " ms");
        Add("p99", P99Ms, " ms");
        Add("copies", CopiesMean, "");
        Add("copies max", CopiesMax, "");
        Add("healed in", HealS, " s");
        Add("direct", DirectMs, " ms");
        Add("server", ServerMs, " ms");
        Add("ratio", Ratio, "");
        Add("sent", BytesPerSecond, " B/s per peer");
        Add("links", Links, "");
        return string.Join(", ", parts)
            + (Passed ? "" : "\n  FAILED " + string.Join("\n  FAILED ", Failures) + "\n  " + Command);

        void Add(string name, double? value, string unit)
        {
            if (value is { } number)
                parts.Add(string.Create(CultureInfo.InvariantCulture, $"{name} {number:0.###}{unit}"));
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(SimulationReport))]
internal sealed partial class ReportJson : JsonSerializerContext;
