using Egregore.Tools.Scenarios.Sharing;

namespace Egregore.Tools;

/// <summary>
/// <c>egregore simulate content</c>: players who share assets, and malicious players who attack them.
/// </summary>
internal sealed class SimulateContentCommand()
    : SummedSimulation<SharingSettings, SharingResult>(
        "content",
        "Players share and vote on assets: how fast they spread, and what a malicious third can do; "
            + "knobs: --peers, --malicious, --loss, --latency-min, --latency-max, --things, --interval, --warmup, "
            + "--old, --room, --seeks, --churn, --super-peers, --specialists, --entries, --fresh"
    )
{
    protected override bool TryParse(IReadOnlyList<string> knobs, out SharingSettings settings, out string error) =>
        SharingSettings.TryParse(knobs, out settings, out error);

    protected override SharingResult Run(SharingSettings settings, ulong seed, CancellationToken cancel) =>
        SharingRun.Run(settings with { Seed = seed }, cancel);

    protected override (string, bool) Sum(SharingResult[] results, SharingSettings settings, ulong first, bool json)
    {
        var report = SharingResult.Sum(results, (settings with { Seed = first }).ToCommandLine());
        return (json ? report.ToJsonLine() : report.ToString(), report.Passed);
    }
}
