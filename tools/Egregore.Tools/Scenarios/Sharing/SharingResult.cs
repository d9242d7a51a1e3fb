namespace Egregore.Tools.Scenarios.Sharing;

/// <summary>The raw results of one run, which can be combined with others.</summary>
public sealed class SharingResult
{
    internal List<float> ConsensusMs { get; } = [];

    internal List<float> StateMs { get; } = [];

    internal List<float> StateAllMs { get; } = [];

    internal List<float> SeekMs { get; } = [];

    /// <summary>One entry per honest player.</summary>
    internal List<SharingRole> Roles { get; } = [];

    internal int Seeks { get; set; }

    internal int Found { get; set; }

    internal long RoutedMessages { get; set; }

    internal long RoutedLinks { get; set; }

    internal double BytesPerSecond { get; set; }

    internal int InvalidAccepted { get; set; }

    internal int ValidBlocked { get; set; }

    internal double? Correlation { get; set; }

    internal int WinnersChanged { get; set; }

    internal int Assets { get; set; }

    internal int Attacks { get; set; }

    internal List<string> Failures { get; } = [];

    /// <summary>Combines the results of all runs into a report.</summary>
    public static SharingReport Sum(IReadOnlyCollection<SharingResult> results, string command) =>
        new()
        {
            ContentConsensusP50Ms = Percentile(results.SelectMany(result => result.ConsensusMs), 0.5),
            ContentConsensusP99Ms = Percentile(results.SelectMany(result => result.ConsensusMs), 0.99),
            ContentStateP50Ms = Percentile(results.SelectMany(result => result.StateMs), 0.5),
            ContentStateAllP50Ms = Percentile(results.SelectMany(result => result.StateAllMs), 0.5),
            ContentInvalidAccepted = results.Sum(result => result.InvalidAccepted),
            ContentValidBlocked = results.Sum(result => result.ValidBlocked),
            Assets = results.Sum(result => result.Assets),
            Attacks = results.Sum(result => result.Attacks),
            ContestCorrelation = results.Average(result => result.Correlation),
            ContestWinnersChanged = results.Sum(result => result.WinnersChanged),
            Runs = results.Count,
            Seeks = results.Sum(result => result.Seeks),
            Found = results.Sum(result => result.Found),
            SeekP50Ms = Percentile(results.SelectMany(result => result.SeekMs), 0.5),
            SeekP99Ms = Percentile(results.SelectMany(result => result.SeekMs), 0.99),
            SeekLinks = Math.Round(
                results.Sum(result => result.RoutedLinks)
                    / (double)Math.Max(1, results.Sum(result => result.RoutedMessages)),
                2
            ),
            BytesPerSecond = Math.Round(results.Average(result => result.BytesPerSecond)),
            Roles =
            [
                .. results
                    .SelectMany(result => result.Roles)
                    .GroupBy(one => one.Role)
                    .Select(SharingRole.Mean)
                    .OrderBy(one => one.Role, StringComparer.Ordinal),
            ],
            Failures = [.. results.SelectMany(result => result.Failures).Take(20)],
            Command = command,
        };

    private static double Percentile(IEnumerable<float> times, double share) =>
        Measures.Percentile([.. times.Order()], share);
}
