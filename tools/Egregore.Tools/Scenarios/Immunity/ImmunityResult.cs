namespace Egregore.Tools.Scenarios.Immunity;

/// <summary>The outcome for one player; <see cref="PlayerFigures"/> explains the members.</summary>
internal sealed record Outcome(Cheat Cheat, double? SanctionedMs, (int All, int Direct) Views)
{
    public bool IsProved { get; init; }

    public bool IsFlagged { get; init; }

    public bool IsVotedOut { get; init; }

    public bool IsReported { get; init; }

    public bool HasLostWeight { get; init; }

    public double Hours { get; init; }
}

/// <summary>The raw results of one run, which can be combined with others.</summary>
public sealed class ImmunityResult
{
    private readonly List<Outcome> _players;

    internal ImmunityResult(List<Outcome> players) => _players = players;

    /// <summary>Combines the results of all runs into a report.</summary>
    public static ImmunityReport Sum(IReadOnlyCollection<ImmunityResult> results, string command)
    {
        var kinds = results.SelectMany(result => result._players).ToLookup(player => player.Cheat);
        return new ImmunityReport(
            [.. kinds.OrderBy(kind => kind.Key).Select(FiguresOf)],
            Math.Round(kinds[Cheat.None].Sum(player => player.Hours), 2),
            results.Count,
            command
        );
    }

    private static PlayerFigures FiguresOf(IGrouping<Cheat, Outcome> kind)
    {
        var sanctionedMs = kind.Select(player => (float?)player.SanctionedMs).OfType<float>().Order().ToList();
        var views = Math.Max(1.0, kind.Sum(player => player.Views.All));
        return new PlayerFigures(kind.Key.ToString(), kind.Count())
        {
            Direct = Math.Round(kind.Sum(player => player.Views.Direct) / views, 3),
            VotedOut = kind.Count(player => player.IsVotedOut),
            Reported = kind.Count(player => player.IsReported),
            Flagged = kind.Count(player => player.IsFlagged),
            Proved = kind.Count(player => player.IsProved),
            Sanctioned = sanctionedMs.Count,
            SanctionedP50Ms = sanctionedMs.Count == 0 ? null : Measures.Percentile(sanctionedMs, 0.5),
            LostWeight = kind.Count(player => player.HasLostWeight),
        };
    }
}
