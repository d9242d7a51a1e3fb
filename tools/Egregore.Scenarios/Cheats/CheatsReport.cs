using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Scenarios.Cheats;

/// <summary>The figures of <c>simulate cheats</c>. A figure is null if no selected match measures it.</summary>
public sealed record CheatsReport
{
    /// <summary>The highest lower end of the gain of any cheater that tries more than the window.</summary>
    public double? GainMax => Best(isWithinWindow: false)?.Gain.Low;

    /// <summary>That cheater's row, with the mean and the upper end.</summary>
    public CheatRow? GainMaxRow => Best(isWithinWindow: false);

    /// <summary>The same for cheaters that stay within the window for late inputs.</summary>
    public double? GainWindow => Best(isWithinWindow: true)?.Gain.Low;

    /// <summary>That cheater's row.</summary>
    public CheatRow? GainWindowRow => Best(isWithinWindow: true);

    /// <summary><see cref="GainWindow"/> under server authority.</summary>
    public double? GainWindowServer => Best(isWithinWindow: true, "server")?.Gain.Low;

    /// <summary><see cref="GainWindow"/> under hybrid authority.</summary>
    public double? GainWindowHybrid => Best(isWithinWindow: true, "hybrid")?.Gain.Low;

    /// <summary>The largest <see cref="CheatRow.DecoyUnitsP99"/>.</summary>
    public double? DecoyUnitsP99 => Rows.Max(row => row.DecoyUnitsP99);

    /// <summary>
    /// The same without the cheaters that stay within the window. No viewer can know of a turn before its input leaves.
    /// </summary>
    public double? DecoyUnitsP99BeyondWindow => Rows.Where(row => !row.IsWithinWindow).Max(row => row.DecoyUnitsP99);

    /// <summary>Honest players who were sanctioned or lost their connection.</summary>
    public int HonestSanctioned { get; init; }

    /// <summary>The simulated hours of all honest players together.</summary>
    public double HonestHours { get; init; }

    /// <summary>
    /// The share of missed shots between honest players on a near network, under the worse authority.
    /// </summary>
    public double? ShotsMissedNear => ShotsMissed(isFar: false);

    /// <summary>The same on a far network.</summary>
    public double? ShotsMissedFar => ShotsMissed(isFar: true);

    /// <summary>Crossings of a thin area for which <c>OnEnter</c> did not run.</summary>
    public int TriggersMissed { get; init; }

    /// <summary>All crossings of a thin area.</summary>
    public int Triggers { get; init; }

    /// <summary>Steps on the server that break the rules: through a wall, in flight, stunned, or too early.</summary>
    public int IllegalSteps { get; init; }

    /// <summary>Steps at which the server put a batch that strayed too far back onto its dead reckoning.</summary>
    public int SnappedSteps { get; init; }

    /// <summary>The number of paired seeds.</summary>
    public int Seeds { get; init; }

    /// <summary>One for each cheater, game and authority.</summary>
    [JsonIgnore]
    public IReadOnlyList<CheatRow> Rows { get; init; } = [];

    /// <summary>One line of JSON for each row, and a last one with the figures.</summary>
    public string ToJsonLines() =>
        string.Join(
            '\n',
            Rows.Select(row => JsonSerializer.Serialize(row, CheatsJson.Default.CheatRow))
                .Append(JsonSerializer.Serialize(this, CheatsJson.Default.CheatsReport))
        );

    /// <summary>A table of all rows, and the figures.</summary>
    public override string ToString() =>
        string.Join(
            '\n',
            [
                "cheater          game        authority  gain (95 % interval)     decoy  unseen  twin missed",
                .. Rows.Select(row => row.ToString()),
                "",
                $"gain_max           {GainMaxRow?.Summary()}",
                $"gain_window        {GainWindowRow?.Summary()}; server {GainWindowServer}, hybrid {GainWindowHybrid}",
                $"decoy_units_p99    {DecoyUnitsP99}; without the cheats within the window {DecoyUnitsP99BeyondWindow}",
                $"honest_sanctioned  {HonestSanctioned} in {HonestHours} hours",
                $"shots_missed_near  {ShotsMissedNear:P1}",
                $"shots_missed_far   {ShotsMissedFar:P1}",
                $"triggers_missed    {TriggersMissed} of {Triggers}",
                $"illegal_steps      {IllegalSteps}",
                $"snapped_steps      {SnappedSteps}",
                $"{Seeds} paired seeds",
            ]
        );

    private CheatRow? Best(bool isWithinWindow, string? authority = null) =>
        Rows.Where(row => row.Cheater != Cheater.Honest.Name && row.IsWithinWindow == isWithinWindow)
            .Where(row => authority is null || row.Authority == authority)
            .MaxBy(row => row.Gain.Low);

    private double? ShotsMissed(bool isFar) =>
        Rows.Where(row => row.Cheater == Cheater.Honest.Name && row.IsFar == isFar).Max(row => row.TwinShotsMissed);
}

/// <summary>One cheater in one game, under one authority.</summary>
/// <param name="Cheater">Its name.</param>
/// <param name="Game">The game's name.</param>
/// <param name="Authority"><c>server</c> or <c>hybrid</c>.</param>
/// <param name="IsFar">Whether the network was far. Only the control runs there.</param>
/// <param name="IsWithinWindow">Whether it only uses the window for late inputs.</param>
/// <param name="Gain">Its score over its twin's.</param>
/// <param name="DecoyUnitsP99">
/// How much farther than its twin it is drawn from the position that rules see, in units: the difference of the 99th
/// percentiles, from three seconds into the play. Null if the play is shorter.
/// </param>
/// <param name="Unseen">The share of that time in which it was not drawn at all.</param>
/// <param name="TwinShotsMissed">The share of its twin's shots that hit on screen and missed on the server.</param>
public sealed record CheatRow(
    string Cheater,
    string Game,
    string Authority,
    bool IsFar,
    bool IsWithinWindow,
    Gain Gain,
    double? DecoyUnitsP99,
    double Unseen,
    double? TwinShotsMissed
)
{
    /// <summary>A line of the table.</summary>
    public override string ToString() =>
        $"{Cheater + (IsFar ? ", far" : ""), -16} {Game, -11} {Authority, -10} "
        + $"{Gain.Mean:0.000} ({Gain.Low:0.000} to {Gain.High:0.000}) "
        + $"{DecoyUnitsP99, 7:0.0} {Unseen, 7:P0} {TwinShotsMissed, 12:P1}";

    internal string Summary() =>
        $"{Gain.Low:0.000} (mean {Gain.Mean:0.000}, upper end {Gain.High:0.000}): {Cheater}, {Game}, {Authority}";
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(CheatsReport))]
internal sealed partial class CheatsJson : JsonSerializerContext;
