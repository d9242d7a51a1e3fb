using Egregore.Tools.Scenarios.Npcs;

namespace Egregore.Tools;

/// <summary><c>egregore simulate npcs</c>: NPCs whose minds run on hosts that come, go and lie.</summary>
internal sealed class SimulateNpcsCommand()
    : SummedSimulation<NpcsSettings, NpcsResult>(
        "npcs",
        "NPCs on hosts that come, go and lie: whether one is doubled, lost or stuck, or breaks a rule; "
            + "knobs: --npcs, --hosts, --seconds, --liars, --stay"
    )
{
    protected override bool TryParse(IReadOnlyList<string> knobs, out NpcsSettings settings, out string error) =>
        NpcsSettings.TryParse(knobs, out settings, out error);

    protected override NpcsResult Run(NpcsSettings settings, ulong seed, CancellationToken cancel) =>
        NpcsRun.Run(settings with { Seed = seed }, cancel);

    protected override (string, bool) Sum(NpcsResult[] results, NpcsSettings settings, ulong first, bool json)
    {
        var report = NpcsReport.Sum(results, settings);
        return (json ? report.ToJsonLine() : report.ToString(), report.Passed);
    }
}
