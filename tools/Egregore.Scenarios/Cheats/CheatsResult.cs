namespace Egregore.Scenarios.Cheats;

/// <summary>The matches of one seed.</summary>
public sealed class CheatsResult
{
    internal List<(Pairing Pairing, MatchResult[] Matches)> Pairs { get; } = [];

    /// <summary>The figures of all seeds together.</summary>
    public static CheatsReport Sum(IReadOnlyCollection<CheatsResult> results)
    {
        var groups = results
            .SelectMany(result => result.Pairs)
            .GroupBy(pair => pair.Pairing, pair => pair.Matches)
            .ToList();
        var matches = groups.SelectMany(group => group).SelectMany(pair => pair).ToList();
        return new CheatsReport
        {
            Rows = groups.ConvertAll(group => RowOf(group.Key, [.. group])),
            Seeds = results.Count,
            HonestSanctioned = matches.Sum(match => match.HonestSanctioned),
            HonestHours = Math.Round(matches.Sum(match => match.HonestHours), 1),
            IllegalSteps = matches.Sum(match => match.IllegalSteps),
            SnappedSteps = matches.Sum(match => match.SnappedSteps),
            Triggers = matches.Sum(match => match.Triggers),
            TriggersMissed = matches.Sum(match => match.TriggersMissed),
        };
    }

    private static CheatRow RowOf(Pairing pairing, MatchResult[][] seeds)
    {
        var matches = seeds.SelectMany(pair => pair).ToList();
        var errors = matches.SelectMany(match => match.CheaterErrors).Order().ToList();
        var twinErrors = matches.SelectMany(match => match.TwinErrors).Order().ToList();
        var (shots, unseen) = (matches.Sum(match => match.TwinShots), matches.Sum(match => match.Unseen));
        return new CheatRow(
            pairing.Cheater.Name,
            pairing.Game,
            pairing.Authority.ToString().ToLowerInvariant(),
            pairing.IsFar,
            pairing.Cheater.IsWithinWindow,
            Gain.Of([
                .. seeds.Select(pair => (pair.Sum(match => match.CheaterScore), pair.Sum(match => match.TwinScore))),
            ]),
            errors.Count == 0
                ? null
                : Math.Round(Measures.Percentile(errors, 0.99) - Measures.Percentile(twinErrors, 0.99), 1),
            Math.Round(unseen / Math.Max(1.0, unseen + errors.Count), 3),
            shots == 0 ? null : Math.Round(1 - (matches.Sum(match => match.TwinScore) / shots), 4)
        );
    }
}

/// <summary>A cheater's total score over its twin's, with the 95 % confidence interval.</summary>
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
}
