using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Scenarios.Cheats;

/// <summary>The metrics of <c>simulate cheats</c>. A metric is null if no selected match measures it.</summary>
public sealed record CheatsReport
{
    /// <summary>The highest mean gain of a cheater without an accomplice, in the races and shooters.</summary>
    public double? GainMax => GainMaxRow?.Gain.Mean;

    /// <summary>The row behind <see cref="GainMax"/>, with its confidence interval.</summary>
    public CheatRow? GainMaxRow => BestGain(Alone.Where(IsRaceOrShooter));

    /// <summary>The highest mean gain in CoinRush, where the first player to reach a coin gets it.</summary>
    public double? GainCoins => GainCoinsRow?.Gain.Mean;

    /// <summary>The row behind <see cref="GainCoins"/>.</summary>
    public CheatRow? GainCoinsRow => BestGain(Alone.Where(row => row.Game == CoinContest.Name));

    /// <summary>The highest mean gain in Football.</summary>
    public double? GainFootball => GainFootballRow?.Gain.Mean;

    /// <summary>The row behind <see cref="GainFootball"/>.</summary>
    public CheatRow? GainFootballRow => BestGain(Alone.Where(row => row.Game == FootballContest.Name));

    /// <summary>The highest mean gain in the fighting game, where a few milliseconds decide each block.</summary>
    public double? GainFight => GainFightRow?.Gain.Mean;

    /// <summary>The row behind <see cref="GainFight"/>.</summary>
    public CheatRow? GainFightRow => BestGain(Alone.Where(row => row.Game == FightContest.Name));

    /// <summary>The largest <see cref="CheatRow.HeadStartMs"/> of a cheater without an accomplice.</summary>
    public double? HeadStartMs => HeadStartRow?.HeadStartMs;

    /// <summary>The row behind <see cref="HeadStartMs"/>.</summary>
    public CheatRow? HeadStartRow => Alone.Where(row => row.HeadStartMs is not null).MaxBy(row => row.HeadStartMs);

    /// <summary><see cref="GainMax"/> with an accomplice who forwards the rival's stream.</summary>
    public double? GainAccomplice => BestGain(Of(Cheater.Accomplice).Where(IsRaceOrShooter))?.Gain.Mean;

    /// <summary><see cref="HeadStartMs"/> with that accomplice.</summary>
    public double? HeadStartAccompliceMs => Of(Cheater.Accomplice).Max(row => row.HeadStartMs);

    /// <summary>The mean <see cref="CheatRow.Visible"/> of the cheater that peeks within one packet.</summary>
    public double? CoverVisible => Of(Cheater.Cover).Average(row => row.Visible);

    /// <summary>The same mean for that cheater's honest twin.</summary>
    public double? CoverTwinVisible => Of(Cheater.Cover).Average(row => row.TwinVisible);

    /// <summary>The largest <see cref="CheatRow.DecoyUnitsP99"/>.</summary>
    public double? DecoyUnitsP99 => Rows.Max(row => row.DecoyUnitsP99);

    /// <summary>How often an exchange of inputs between honest players was paused, on the near network.</summary>
    public long HonestPausesNear => Of(Cheater.Honest).Where(row => !row.IsFar).Sum(row => row.Faults);

    /// <summary>The number of such pauses on the far network.</summary>
    public long HonestPausesFar => Of(Cheater.Honest).Where(row => row.IsFar).Sum(row => row.Faults);

    /// <summary>Honest players who were sanctioned or lost their connection.</summary>
    public int HonestSanctioned { get; init; }

    /// <summary>Honest clients of a rollback room whose hash has ever differed from the server's.</summary>
    public int HonestDesynchronized { get; init; }

    /// <summary>The simulated hours of all honest players together.</summary>
    public double HonestHours { get; init; }

    /// <summary>The share of missed shots between honest players on the near network, with or without links.</summary>
    public double? ShotsMissedNear => ShotsMissed(isFar: false);

    /// <summary>The share of such missed shots on the far network.</summary>
    public double? ShotsMissedFar => ShotsMissed(isFar: true);

    /// <summary>Crossings of a thin area for which <c>OnEnter</c> did not run.</summary>
    public int TriggersMissed { get; init; }

    /// <summary>All crossings of a thin area.</summary>
    public int Triggers { get; init; }

    /// <summary>The number of paired seeds.</summary>
    public int Seeds { get; init; }

    /// <summary>One row per cheater, game and link setting.</summary>
    [JsonIgnore]
    public IReadOnlyList<CheatRow> Rows { get; init; } = [];

    private IEnumerable<CheatRow> Alone => Rows.Except(Of(Cheater.Honest)).Except(Of(Cheater.Accomplice));

    /// <summary>One line of JSON for each row, and a last one with the metrics.</summary>
    public string ToJsonLines() =>
        string.Join(
            '\n',
            Rows.Select(row => JsonSerializer.Serialize(row, CheatsJson.Default.CheatRow))
                .Append(JsonSerializer.Serialize(this, CheatsJson.Default.CheatsReport))
        );

    /// <summary>A table of all rows, followed by the metrics.</summary>
    public override string ToString() =>
        string.Join(
            '\n',
            [
                "cheater           game        links  gain (95 % interval)  head start  decoy  faults"
                    + "  twin missed  visible",
                .. Rows.Select(row => row.ToString()),
                "",
                $"gain_max           {GainMaxRow?.Gain}: {GainMaxRow?.Title()}",
                $"gain_coins         {GainCoinsRow?.Gain}: {GainCoinsRow?.Title()}",
                $"gain_football      {GainFootballRow?.Gain}: {GainFootballRow?.Title()}",
                $"gain_fight         {GainFightRow?.Gain}: {GainFightRow?.Title()}",
                $"head_start_ms      {HeadStartMs}: {HeadStartRow?.Title()}",
                $"accomplice         gain {GainAccomplice:0.000}, head start {HeadStartAccompliceMs} ms",
                $"cover_visible      {CoverVisible:P1}, its twin {CoverTwinVisible:P1}",
                $"decoy_units_p99    {DecoyUnitsP99}",
                $"honest_pauses      {HonestPausesNear} near, {HonestPausesFar} far",
                $"honest_sanctioned  {HonestSanctioned} in {HonestHours} hours",
                $"honest_desynchronized {HonestDesynchronized}",
                $"shots_missed_near  {ShotsMissedNear:P1}",
                $"shots_missed_far   {ShotsMissedFar:P1}",
                $"triggers_missed    {TriggersMissed} of {Triggers}",
                $"{Seeds} paired seeds",
            ]
        );

    private static bool IsRaceOrShooter(CheatRow row) =>
        row.Game is not (CoinContest.Name or ReflexContest.Name or FootballContest.Name or FightContest.Name);

    private static CheatRow? BestGain(IEnumerable<CheatRow> rows) => rows.MaxBy(row => row.Gain.Mean);

    private IEnumerable<CheatRow> Of(Cheater cheater) => Rows.Where(row => row.Cheater == cheater.Name);

    private double? ShotsMissed(bool isFar) =>
        Of(Cheater.Honest).Where(row => row.IsFar == isFar).Max(row => row.TwinShotsMissed);
}

/// <summary>One cheater in one game.</summary>
/// <param name="Cheater">The cheater's name.</param>
/// <param name="Game">The game's name.</param>
/// <param name="HasLinks">Whether the server allowed direct links.</param>
/// <param name="IsFar">Whether the network was far. Only the control runs there.</param>
/// <param name="Gain">The cheater's score divided by its honest twin's.</param>
public sealed record CheatRow(string Cheater, string Game, bool HasLinks, bool IsFar, Gain Gain)
{
    /// <summary>
    /// How much sooner than its twin's its reactions take effect on the server, on average. Null if the game has no
    /// event to react to.
    /// </summary>
    public double? HeadStartMs { get; init; }

    /// <summary>
    /// How much farther than its twin it is drawn from the server's position, in units: the difference of the 99th
    /// percentiles, from three seconds into the play. Null if the play is shorter.
    /// </summary>
    public double? DecoyUnitsP99 { get; init; }

    /// <summary>The share of frames in which the holder of a corner drew it outside its cover.</summary>
    public double? Visible { get; init; }

    /// <summary>The same share for the honest twin.</summary>
    public double? TwinVisible { get; init; }

    /// <summary>The share of its twin's shots that hit on screen and missed on the server.</summary>
    public double? TwinShotsMissed { get; init; }

    /// <summary>How often any player paused or closed an exchange of inputs.</summary>
    public long Faults { get; init; }

    /// <summary>The cheater's load, in a rollback room.</summary>
    public RollbackLoad? Load { get; init; }

    /// <summary>The honest rival's load.</summary>
    public RollbackLoad? RivalLoad { get; init; }

    /// <summary>A line of the table.</summary>
    public override string ToString() =>
        $"{Cheater + (IsFar ? ", far" : ""), -17} {Game, -11} {(HasLinks ? "on" : "off"), -5} {Gain} "
        + $"{HeadStartMs, 11:0} {DecoyUnitsP99, 6:0.0} {Faults, 7} {TwinShotsMissed, 12:P1}"
        + (Visible is null ? "" : $"  {Visible:P1}, its twin {TwinVisible:P1}")
        + (Load is null ? "" : $"  gets {Load.ServerBytesPerSecond} B/s; its rival {RivalLoad}");

    internal string Title() => $"{Cheater} in {Game}, links {(HasLinks ? "on" : "off")}";
}

/// <summary>What a match of a rollback room costs one player.</summary>
/// <param name="ServerBytesPerSecond">The IP bytes that the server sends it.</param>
/// <param name="RepeatedTicksPerSecond">The ticks that its rollbacks resimulate.</param>
/// <param name="InputDelayMs">Its input delay at the end.</param>
public sealed record RollbackLoad(double ServerBytesPerSecond, double RepeatedTicksPerSecond, double InputDelayMs)
{
    /// <summary>Formats all three values with their units.</summary>
    public override string ToString() =>
        $"{ServerBytesPerSecond} B/s, {RepeatedTicksPerSecond} repeated ticks/s, {InputDelayMs} ms of input delay";
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(CheatsReport))]
internal sealed partial class CheatsJson : JsonSerializerContext;
