using Egregore.Scenarios.Clusters;

namespace Egregore.Tools;

/// <summary><c>egregore simulate cluster</c>: a day of a large cluster, as a model fed with measured costs.</summary>
internal sealed class SimulateClusterCommand()
    : SummedSimulation<ClusterSettings, ClusterDay>(
        "cluster",
        "A day with a million players on a hundred nodes, from measured costs: what breaks first, and what a player "
            + "costs; knobs: --players, --worlds, --nodes, --actions, --databases, --node-price, ... "
            + "(docs/concepts/scale.md)"
    )
{
    protected override bool TryParse(IReadOnlyList<string> knobs, out ClusterSettings settings, out string error) =>
        ClusterSettings.TryParse(knobs, out settings, out error);

    protected override ClusterDay Run(ClusterSettings settings, ulong seed, CancellationToken cancel) =>
        ClusterRun.Run(settings with { Seed = seed }, new ClusterCosts(), cancel);

    protected override (string, bool) Sum(ClusterDay[] results, ClusterSettings settings, ulong first, bool json)
    {
        var report = new ClusterReport(settings with { Seed = first }, results);
        return (json ? report.ToJsonLine() : report.ToString(), true);
    }
}
