using Egregore.Scenarios.Clusters;

namespace Egregore.Tools;

/// <summary><c>egregore simulate cluster</c>: a day of a large cluster, as a model fed with measured costs.</summary>
internal sealed class SimulateClusterCommand()
    : SummedSimulation<ClusterSettings, (ClusterDay Server, ClusterDay Hybrid)>(
        "cluster",
        "A day with a million players on a hundred nodes, from measured costs: what breaks first, and what a player "
            + "costs; knobs: --players, --worlds, --nodes, --actions, --databases, --node-price, ... "
            + "(docs/concepts/scale.md)"
    )
{
    protected override bool TryParse(IReadOnlyList<string> knobs, out ClusterSettings settings, out string error) =>
        ClusterSettings.TryParse(knobs, out settings, out error);

    protected override (ClusterDay Server, ClusterDay Hybrid) Run(
        ClusterSettings settings,
        ulong seed,
        CancellationToken cancel
    )
    {
        var seeded = settings with { Seed = seed };
        return (
            ClusterRun.Run(seeded, ClusterCosts.Server, cancel),
            ClusterRun.Run(seeded, ClusterCosts.Hybrid, cancel)
        );
    }

    protected override (string Text, bool Passed) Sum(
        (ClusterDay Server, ClusterDay Hybrid)[] results,
        ClusterSettings settings,
        ulong first,
        bool json
    )
    {
        var report = new ClusterReport(
            settings with
            {
                Seed = first,
            },
            [.. results.Select(result => result.Server)],
            [.. results.Select(result => result.Hybrid)]
        );
        return (json ? report.ToJsonLine() : report.ToString(), true);
    }
}
