namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>The matches of one seed.</summary>
public sealed class CheatsResult
{
    internal List<(Pairing Pairing, MatchResult[] Matches)> Pairs { get; } = [];

    /// <summary>Combines the results of all seeds into a report.</summary>
    public static CheatsReport Sum(IReadOnlyCollection<CheatsResult> results)
    {
        var groups = results
            .SelectMany(result => result.Pairs)
            .GroupBy(pair => pair.Pairing, pair => pair.Matches)
            .ToList();
        var matches = groups.SelectMany(group => group).SelectMany(pair => pair).ToList();
        var rows = groups.ToDictionary(group => group.Key, group => RowOf(group.Key, [.. group]));
        return new CheatsReport
        {
            Rows = groups.ConvertAll(group => Compare(rows[group.Key], rows.GetValueOrDefault(group.Key.Rated()))),
            Seeds = results.Count,
            HonestSanctioned = matches.Sum(match => match.HonestSanctioned),
            HonestDesynchronized = matches.Sum(match => match.HonestDesynchronized),
            HonestHours = Math.Round(matches.Sum(match => match.HonestHours), 1),
            Triggers = matches.Sum(match => match.Triggers),
            TriggersMissed = matches.Sum(match => match.TriggersMissed),
        };
    }

    private static CheatRow Compare(CheatRow row, CheatRow? rated) =>
        !row.HasLinks || rated is null
            ? row
            : row with
            {
                ExcessMs = Round(row.HeadStartMs - rated.HeadStartMs, 1),
                VictimDelayMs = Round(row.SeenMs.Mean - rated.SeenMs.Mean, 1),
                VictimDelayWorstMs = Round(row.SeenMs.Worst - rated.SeenMs.Worst, 1),
            };

    private static CheatRow RowOf(Pairing pairing, MatchResult[][] seeds)
    {
        var cheated = seeds.SelectMany(pair => pairing.HasControl ? pair[..1] : pair).ToList();
        var cheaters = cheated.ConvertAll(match => match.Cheater);
        var seen = cheated.Select(match => match.Rival.SeenMs).Where(delays => delays.Count > 0).ToList();
        var twins = seeds
            .SelectMany(pair => pairing.HasControl ? [pair[1].Cheater] : pair.Select(match => match.Rival))
            .ToList();
        var headStartMs = seeds.Average(pair =>
            pairing.HasControl ? pair[0].LeadMs - pair[1].LeadMs : (pair[0].LeadMs + pair[1].LeadMs) / 2
        );
        var shots = twins.Sum(twin => twin.Shots);
        return new CheatRow(pairing.Cheater.Name, pairing.Game, pairing.HasLinks, pairing.IsFar, GainOf(pairing, seeds))
        {
            Kind = pairing.Cheater,
            Wins = Math.Round(
                cheated.Average(match => 1 + Math.Sign(match.Cheater.Points - match.Rival.Points)) / 2,
                3
            ),
            SeenMs = (seen.Average(delays => (double?)delays.Average()), seen.Average(delays => (double?)delays.Max())),
            HeadStartMs = Round(headStartMs, 1),
            DecoyUnitsP99 = Round(ErrorP99(cheaters) - ErrorP99(twins), 1),
            Visible = Round(cheaters.Average(cheater => cheater.Visible), 3),
            TwinVisible = Round(twins.Average(twin => twin.Visible), 3),
            TwinShotsMissed = shots == 0 ? null : Round(1 - (twins.Sum(twin => twin.Score) / shots), 4),
            Load = MeanLoad(cheaters),
            RivalLoad = MeanLoad(cheated.Select(match => match.Rival)),
            Contradictions = seeds.Sum(pair => pair.Sum(match => match.Contradictions)),
        };
    }

    /// <summary>
    /// In unequal seats, each score is relative to the rival's, so that harm to the rival counts too.
    /// </summary>
    private static Gain GainOf(Pairing pairing, MatchResult[][] seeds) =>
        Gain.Of([
            .. seeds.Select(pair =>
                pairing.HasControl
                    ? (OddsOf(pair[0], pair[1]), OddsOf(pair[1], pair[0]))
                    : (pair.Sum(match => match.Cheater.Score), pair.Sum(match => match.Rival.Score))
            ),
        ]);

    private static double OddsOf(MatchResult match, MatchResult other) => match.Cheater.Score * other.Rival.Score;

    private static double? ErrorP99(List<PlayerResult> players) =>
        players.SelectMany(player => player.Errors).Order().ToList() is { Count: > 0 } errors
            ? Measures.Percentile(errors, 0.99)
            : null;

    private static RollbackLoad? MeanLoad(IEnumerable<PlayerResult> players) =>
        players.Select(player => player.Load).OfType<RollbackLoad>().ToList() is { Count: > 0 } loads
            ? new RollbackLoad(
                Math.Round(loads.Average(load => load.ServerBytesPerSecond)),
                Math.Round(loads.Average(load => load.RepeatedTicksPerSecond)),
                Math.Round(loads.Average(load => load.InputDelayMs))
            )
            : null;

    private static double? Round(double? value, int digits) => value is { } number ? Math.Round(number, digits) : null;
}

/// <summary>A cheater's total score divided by its twin's, with the 95 % confidence interval.</summary>
public readonly record struct Gain(double Low, double Mean, double High)
{
    /// <summary>
    /// The ratio estimator over paired seeds, with Student's t. One seed gives no interval, so all three are the same.
    /// </summary>
    /// <remarks>A twin without any score counts as having scored 1, which keeps the ratio finite.</remarks>
    public static Gain Of(IReadOnlyList<(double Cheater, double Twin)> seeds)
    {
        var twin = seeds.Sum(seed => seed.Twin) is > 0 and var sum ? sum : 1;
        var (ratio, freedom) = (seeds.Sum(seed => seed.Cheater) / twin, seeds.Count - 1);
        var squares = seeds.Sum(seed => Math.Pow(seed.Cheater - (ratio * seed.Twin), 2));
        var t = freedom switch
        {
            1 => 12.71,
            2 => 4.30,
            3 => 3.18,
            _ => 1.96 + (2.37 / freedom) + (3.6 / freedom / freedom),
        };
        var margin = freedom == 0 ? 0 : t * Math.Sqrt(squares * seeds.Count / freedom) / twin;
        return new Gain(
            Math.Round(Math.Max(0, ratio - margin), 3),
            Math.Round(ratio, 3),
            Math.Round(ratio + margin, 3)
        );
    }

    /// <summary>The mean, and the interval.</summary>
    public override string ToString() => $"{Mean:0.000} ({Low:0.000} to {High:0.000})";
}
