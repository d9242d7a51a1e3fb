using Egregore.Tools.Scenarios.Cheats;

namespace Egregore.Tools;

/// <summary><c>egregore simulate cheats</c>: what modified clients gain over honest twins.</summary>
internal sealed class SimulateCheatsCommand()
    : SummedSimulation<CheatsSettings, CheatsResult>(
        "cheats",
        "Modified clients against honest twins with the same strategy: gain, head start, missed shots and triggers; "
            + "select with --games, --cheaters and --links"
    )
{
    protected override bool TryParse(IReadOnlyList<string> knobs, out CheatsSettings settings, out string error) =>
        CheatsSettings.TryParse(knobs, out settings, out error);

    protected override CheatsResult Run(CheatsSettings settings, ulong seed, CancellationToken cancel) =>
        settings.Run(seed, cancel);

    protected override (string, bool) Sum(CheatsResult[] results, CheatsSettings settings, ulong first, bool json)
    {
        var report = CheatsResult.Sum(results);
        return (json ? report.ToJsonLines() : report.ToString(), true);
    }
}
