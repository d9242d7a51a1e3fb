using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>The metrics of <c>simulate cheats</c>. A metric is null if no selected match measures it.</summary>
public sealed record CheatsReport
{
    /// <summary>The highest mean gain of a cheater in the races and shooters.</summary>
    public double? GainMax => GainMaxRow?.Gain.Mean;

    /// <summary>The row behind <see cref="GainMax"/>, with its confidence interval.</summary>
    public CheatRow? GainMaxRow => BestGain(Cheating.Where(IsRaceOrShooter));

    /// <summary>The highest mean gain in CoinRush, where the first player to reach a coin gets it.</summary>
    public double? GainCoins => GainCoinsRow?.Gain.Mean;

    /// <summary>The row behind <see cref="GainCoins"/>.</summary>
    public CheatRow? GainCoinsRow => BestGain(Cheating.Where(row => row.Game == CoinContest.Name));

    /// <summary>The highest mean gain in Football.</summary>
    public double? GainFootball => GainFootballRow?.Gain.Mean;

    /// <summary>The row behind <see cref="GainFootball"/>.</summary>
    public CheatRow? GainFootballRow => BestGain(Cheating.Where(row => row.Game == FootballContest.Name));

    /// <summary>The highest mean gain in the fighting game, where a few milliseconds decide each block.</summary>
    public double? GainFight => GainFightRow?.Gain.Mean;

    /// <summary>The row behind <see cref="GainFight"/>.</summary>
    public CheatRow? GainFightRow => BestGain(Cheating.Where(row => row.Game == FightContest.Name));

    /// <summary>The largest <see cref="CheatRow.HeadStartMs"/> of a cheater.</summary>
    public double? HeadStartMs => HeadStartRow?.HeadStartMs;

    /// <summary>The row behind <see cref="HeadStartMs"/>.</summary>
    public CheatRow? HeadStartRow => Cheating.Where(row => row.HeadStartMs is not null).MaxBy(row => row.HeadStartMs);

    /// <summary>The largest head start without links, under rollback, on the twin's line and screen.</summary>
    public double? RatedHeadStartMs => RatedHeadStartRow?.HeadStartMs;

    /// <summary>The row behind <see cref="RatedHeadStartMs"/>.</summary>
    public CheatRow? RatedHeadStartRow =>
        Cheating
            .Where(row => row is { HasLinks: false, HeadStartMs: not null, Kind.IsBesideServer: false })
            .Where(row => Contest.NetcodeOf(row.Game) == Netcode.Rollback && row.Kind != Cheater.FastScreen)
            .MaxBy(row => row.HeadStartMs);

    /// <summary>The largest <see cref="CheatRow.ExcessMs"/> of a cheater who has a head start.</summary>
    public double? ExcessMs => Cheating.Where(row => row.HeadStartMs > 0).Max(row => row.ExcessMs);

    /// <summary>The largest <see cref="CheatRow.VictimDelayMs"/>, apart from feints and rare withholding.</summary>
    public double? VictimDelayMs => VictimDelayRow?.VictimDelayMs;

    /// <summary>The row behind <see cref="VictimDelayMs"/>.</summary>
    public CheatRow? VictimDelayRow =>
        Cheating.Except(Occasional).Where(row => row.VictimDelayMs is not null).MaxBy(row => row.VictimDelayMs);

    /// <summary>The largest <see cref="CheatRow.VictimDelayMs"/> of feints and rare withholding.</summary>
    public double? OccasionalVictimDelayMs => Occasional.Max(row => row.VictimDelayMs);

    /// <summary>Their largest <see cref="CheatRow.VictimDelayWorstMs"/>.</summary>
    public double? OccasionalVictimDelayWorstMs => Occasional.Max(row => row.VictimDelayWorstMs);

    /// <summary>The mean <see cref="CheatRow.Visible"/> of the cheater that peeks within one packet.</summary>
    public double? CoverVisible => Of(Cheater.Cover).Average(row => row.Visible);

    /// <summary>The same mean for that cheater's honest twin.</summary>
    public double? CoverTwinVisible => Of(Cheater.Cover).Average(row => row.TwinVisible);

    /// <summary>The largest <see cref="CheatRow.DecoyUnitsP99"/>.</summary>
    public double? DecoyUnitsP99 => Rows.Max(row => row.DecoyUnitsP99);

    /// <summary>How often one honest player distrusted another, on the near network.</summary>
    public long HonestDistrustedNear => Of(Cheater.Honest).Where(row => !row.IsFar).Sum(row => row.Contradictions);

    /// <summary>The same count on the far network.</summary>
    public long HonestDistrustedFar => Of(Cheater.Honest).Where(row => row.IsFar).Sum(row => row.Contradictions);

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

    private IEnumerable<CheatRow> Cheating => Rows.Except(Of(Cheater.Honest));

    private IEnumerable<CheatRow> Occasional => Rows.Where(row => row.Kind.IsOccasional);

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
                "cheater           game        links  gain (95 % interval)   wins  head start  excess"
                    + "  victim delay  worst  decoy  distrusted  twin missed  visible",
                .. Rows.Select(row => row.ToString()),
                "",
                $"gain_max           {GainMaxRow?.Gain}: {GainMaxRow?.Title()}",
                $"gain_coins         {GainCoinsRow?.Gain}: {GainCoinsRow?.Title()}",
                $"gain_football      {GainFootballRow?.Gain}: {GainFootballRow?.Title()}",
                $"gain_fight         {GainFightRow?.Gain}: {GainFightRow?.Title()}",
                $"head_start_ms      {HeadStartMs}: {HeadStartRow?.Title()}",
                $"rated_head_start_ms {RatedHeadStartMs}: {RatedHeadStartRow?.Title()}",
                $"excess_ms          {ExcessMs}",
                $"victim_delay_ms    {VictimDelayMs}: {VictimDelayRow?.Title()}",
                $"  feints and rare withholding: {OccasionalVictimDelayMs}, at worst {OccasionalVictimDelayWorstMs}",
                $"cover_visible      {CoverVisible:P1}, its twin {CoverTwinVisible:P1}",
                $"decoy_units_p99    {DecoyUnitsP99}",
                $"honest_distrusted  {HonestDistrustedNear} near, {HonestDistrustedFar} far",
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
/// <param name="HasLinks">True for a casual room with direct links; false for one without, as rated rooms are.</param>
/// <param name="IsFar">Whether the network was far. Only the control runs there.</param>
/// <param name="Gain">The cheater's score divided by its honest twin's.</param>
public sealed record CheatRow(string Cheater, string Game, bool HasLinks, bool IsFar, Gain Gain)
{
    /// <summary>
    /// How much sooner than its twin's its reactions take effect on the server, on average. Null if the game has no
    /// event to react to.
    /// </summary>
    public double? HeadStartMs { get; init; }

    /// <summary>The share of its matches that it won. A draw counts half.</summary>
    public double Wins { get; init; }

    /// <summary>Its head start with links, minus that without. Null unless both were played.</summary>
    public double? ExcessMs { get; init; }

    /// <summary>
    /// How much later than without links its rival sees its changes of input, on average. Null unless both were played,
    /// with rollback or in <c>reflex</c>.
    /// </summary>
    public double? VictimDelayMs { get; init; }

    /// <summary>The same for the slowest change of each match.</summary>
    public double? VictimDelayWorstMs { get; init; }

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

    /// <summary>How often any player began to distrust a stream.</summary>
    public long Contradictions { get; init; }

    /// <summary>The cheater's load, in a rollback room.</summary>
    public RollbackLoad? Load { get; init; }

    /// <summary>The honest rival's load.</summary>
    public RollbackLoad? RivalLoad { get; init; }

    internal Cheater Kind { get; init; } = Cheats.Cheater.Honest;

    /// <summary>The rival's <see cref="PlayerResult.SeenMs"/>, averaged over the matches.</summary>
    internal (double? Mean, double? Worst) SeenMs { get; init; }

    /// <summary>A line of the table.</summary>
    public override string ToString() =>
        $"{Cheater + (IsFar ? ", far" : ""), -17} {Game, -11} {(HasLinks ? "on" : "off"), -5} {Gain} "
        + $"{Wins, 6:P0} {HeadStartMs, 11:0.0} {ExcessMs, 7:0.0} {VictimDelayMs, 13:0.0} {VictimDelayWorstMs, 6:0} "
        + $"{DecoyUnitsP99, 6:0.0} {Contradictions, 11} {TwinShotsMissed, 12:P1}"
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
