using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Scenarios.Immunity;

/// <summary>The figures of some runs of <c>simulate immunity</c>. Shares are 0 to 1; null: there was nobody.</summary>
public sealed record ImmunityReport
{
    /// <summary>Cheats whose own signature proves it: caught.</summary>
    public double? ProvableCaught { get; init; }

    /// <summary>From the first forbidden state until the first penalty, median, milliseconds.</summary>
    public double? ProvableP50Ms { get; init; }

    /// <summary>99th percentile.</summary>
    public double? ProvableP99Ms { get; init; }

    /// <summary>All other cheats: caught.</summary>
    public double? OtherCaught { get; init; }

    /// <summary>Honest players that the server opened an incident about.</summary>
    public double HonestAccused { get; init; }

    /// <summary>Honest players with any penalty, for whatever reason.</summary>
    public double HonestPenalised { get; init; }

    /// <summary>Honest players that were removed: a number.</summary>
    public int HonestRemoved { get; init; }

    /// <summary>Steps on the server that break the rules or are ahead of its clock: a number.</summary>
    public int IllegalSteps { get; init; }

    /// <summary>The same as <see cref="CheatFigures.ErrorP90Blocks"/>, for honest players.</summary>
    public double? HonestErrorP90Blocks { get; init; }

    /// <summary>Of each kind of cheat: caught, all, and the median time, milliseconds.</summary>
    public IReadOnlyList<CheatFigures> Kinds { get; init; } = [];

    /// <summary>Hours that honest players played, together.</summary>
    public double HonestHours { get; init; }

    /// <summary>Runs.</summary>
    public int Runs { get; init; }

    /// <summary>
    /// Share of the total weight held by players who lie but do not cheat, at the start and at the end.
    /// </summary>
    public IReadOnlyList<double> ColluderWeight { get; init; } = [];

    /// <summary>The command of the first run.</summary>
    public string Command { get; init; } = "";

    /// <summary>One line of JSON.</summary>
    public string ToJsonLine() => JsonSerializer.Serialize(this, ImmunityReportJson.Default.ImmunityReport);

    /// <summary>For people.</summary>
    public override string ToString()
    {
        var lines = Kinds
            .Select(kind =>
                $"  {kind.Cheat, -12} {kind.Caught} of {kind.All} caught, median {kind.P50Ms} ms; "
                + $"{kind.Proved} proved, {kind.Flagged} flagged; drawn {kind.ErrorP90Blocks} blocks off"
            )
            .Prepend($"immunity, {Runs} runs, {HonestHours:0.#} hours of honest play")
            .Append($"  provable     {ProvableCaught:P1} caught, p50 {ProvableP50Ms} ms, p99 {ProvableP99Ms} ms")
            .Append($"  other        {OtherCaught:P1} caught")
            .Append(
                $"  server       {IllegalSteps} illegal steps; honest players drawn {HonestErrorP90Blocks} blocks off"
            )
            .Append(
                $"  honest       {HonestAccused:P2} accused, {HonestPenalised:P2} penalised, {HonestRemoved} removed"
            )
            .Append($"  {Command}");
        return string.Join('\n', lines);
    }
}

/// <summary>One kind of cheat in a report.</summary>
/// <param name="Cheat">Which.</param>
/// <param name="Caught">How many were convicted.</param>
/// <param name="Proved">Against how many the server has a proof with their own signature.</param>
/// <param name="Flagged">About how many the server opened an incident, or closed the connection.</param>
/// <param name="All">How many there were.</param>
/// <param name="P50Ms">Median time from the first offence, milliseconds.</param>
/// <param name="ErrorP90Blocks">
/// The distance from the server's position to where honest players within 16 blocks draw the cheater, from three
/// seconds after its first offence; 90th percentile. Null if it was caught earlier, or there is no server.
/// </param>
public sealed record CheatFigures(
    string Cheat,
    int Caught,
    int Proved,
    int Flagged,
    int All,
    double P50Ms,
    double? ErrorP90Blocks
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(ImmunityReport))]
internal sealed partial class ImmunityReportJson : JsonSerializerContext;
