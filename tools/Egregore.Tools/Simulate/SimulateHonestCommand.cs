using System.Globalization;
using Egregore.Tools.Scenarios.Honesty;

namespace Egregore.Tools;

/// <summary><c>egregore simulate honest</c>: fails if an honest player is sanctioned or disconnected.</summary>
internal sealed class SimulateHonestCommand()
    : SummedSimulation<int, HonestReport>(
        "honest",
        "Four honest players in each run, with loss, jitter, stalls, changing rows and hostile keys; "
            + "--minutes sets the length of a run (15)"
    )
{
    protected override bool TryParse(IReadOnlyList<string> knobs, out int minutes, out string error)
    {
        (minutes, error) = (15, "the only other option of simulate honest is --minutes, from 1 to 1440");
        return knobs.Count == 0
            || (
                knobs is ["--minutes", var text]
                && int.TryParse(text, CultureInfo.InvariantCulture, out minutes)
                && minutes is >= 1 and <= 1_440
            );
    }

    protected override HonestReport Run(int minutes, ulong seed, CancellationToken cancel) =>
        HonestRun.Run(seed, minutes, cancel);

    protected override (string, bool) Sum(HonestReport[] results, int minutes, ulong first, bool json)
    {
        var report = HonestReport.Sum(results);
        return (json ? report.ToJsonLine() : report.ToString(), report.FailedSeeds.Count == 0);
    }
}
