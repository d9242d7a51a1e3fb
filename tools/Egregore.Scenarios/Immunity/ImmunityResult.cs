namespace Egregore.Scenarios.Immunity;

/// <summary>What became of one cheater.</summary>
internal sealed record Outcome(Cheat Cheat, double? CaughtMs, bool IsProved, bool IsFlagged)
{
    /// <summary>See <see cref="ServerPath.Errors"/>.</summary>
    public required List<float> Errors { get; init; }
}

/// <summary>What one run saw, to be put together with others.</summary>
public sealed class ImmunityResult
{
    internal List<Outcome> Cheats { get; } = [];

    internal List<float> HonestErrors { get; } = [];

    internal int IllegalSteps { get; set; }

    internal int Honest { get; set; }

    internal int HonestPenalised { get; set; }

    internal int HonestAccused { get; set; }

    internal int HonestRemoved { get; set; }

    internal double HonestHours { get; set; }

    internal double ColluderWeightBefore { get; set; }

    internal double ColluderWeightAfter { get; set; }

    /// <summary>The figures of all runs together.</summary>
    public static ImmunityReport Sum(IReadOnlyCollection<ImmunityResult> results, string command)
    {
        var cheats = results.SelectMany(result => result.Cheats).ToList();
        var provable = cheats.Where(cheat => cheat.Cheat <= Cheat.Equivocate).ToList();
        var others = cheats.Where(cheat => cheat.Cheat > Cheat.Equivocate).ToList();
        double honest = Math.Max(1, results.Sum(result => result.Honest));
        return new ImmunityReport
        {
            ProvableCaught = Caught(provable),
            ProvableP50Ms = Percentile(provable, 0.5),
            ProvableP99Ms = Percentile(provable, 0.99),
            OtherCaught = Caught(others),
            HonestPenalised = results.Sum(result => result.HonestPenalised) / honest,
            HonestAccused = results.Sum(result => result.HonestAccused) / honest,
            HonestRemoved = results.Sum(result => result.HonestRemoved),
            IllegalSteps = results.Sum(result => result.IllegalSteps),
            HonestErrorP90Blocks = ErrorP90(results.SelectMany(result => result.HonestErrors)),
            Kinds =
            [
                .. cheats
                    .GroupBy(cheat => cheat.Cheat)
                    .OrderBy(kind => kind.Key)
                    .Select(kind => new CheatFigures(
                        kind.Key.ToString(),
                        kind.Count(cheat => cheat.CaughtMs is not null),
                        kind.Count(cheat => cheat.IsProved),
                        kind.Count(cheat => cheat.IsFlagged),
                        kind.Count(),
                        Percentile(kind, 0.5) ?? 0,
                        ErrorP90(kind.SelectMany(cheat => cheat.Errors))
                    )),
            ],
            HonestHours = results.Sum(result => result.HonestHours),
            Runs = results.Count,
            ColluderWeight =
            [
                Math.Round(results.Average(result => result.ColluderWeightBefore), 3),
                Math.Round(results.Average(result => result.ColluderWeightAfter), 3),
            ],
            Command = command,
        };
    }

    private static double? ErrorP90(IEnumerable<float> errors) =>
        errors.Order().ToList() is { Count: > 0 } sorted ? Measures.Percentile(sorted, 0.9) : null;

    private static double? Caught(List<Outcome> cheats) =>
        cheats.Count == 0 ? null : cheats.Count(cheat => cheat.CaughtMs is not null) / (double)cheats.Count;

    private static double? Percentile(IEnumerable<Outcome> cheats, double share)
    {
        var sorted = cheats.Where(cheat => cheat.CaughtMs is not null).Select(cheat => (float)cheat.CaughtMs!).ToList();
        sorted.Sort();
        return sorted.Count == 0 ? null : Measures.Percentile(sorted, share);
    }
}
