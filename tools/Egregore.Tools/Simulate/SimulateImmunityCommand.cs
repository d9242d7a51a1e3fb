using Egregore.Tools.Scenarios.Immunity;

namespace Egregore.Tools;

/// <summary>
/// <c>egregore simulate immunity</c>: cheaters and honest players on the production server and clients.
/// </summary>
internal sealed class SimulateImmunityCommand()
    : SummedSimulation<ImmunitySettings, ImmunityResult>(
        "immunity",
        "Every kind of cheat, with bad links and colluders: detection rate, detection time and false positives; "
            + "knobs: --peers, --seconds, --cheats, --colluders, --sybils, --loss, --jitter, --tick-rate, --server, ..."
    )
{
    protected override bool TryParse(IReadOnlyList<string> knobs, out ImmunitySettings settings, out string error) =>
        ImmunitySettings.TryParse(knobs, out settings, out error);

    protected override ImmunityResult Run(ImmunitySettings settings, ulong seed, CancellationToken cancel) =>
        ImmunityRun.Run(settings with { Seed = seed }, cancel);

    protected override (string, bool) Sum(ImmunityResult[] results, ImmunitySettings settings, ulong first, bool json)
    {
        var report = ImmunityResult.Sum(results, (settings with { Seed = first }).ToCommandLine());
        return (json ? report.ToJsonLine() : report.ToString(), true);
    }
}
