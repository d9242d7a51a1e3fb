using Egregore.SharedState;
using Egregore.Testing;

namespace Egregore.Tools.Scenarios;

/// <summary>A game without tables, whose players walk on a plain.</summary>
internal sealed partial class Plain : Game
{
    public SimulationSettings Settings { get; init; } = new();

    public IReadOnlyList<Module> Features { get; init; } = [];

    public override IReadOnlyList<Module> Modules => [new SharedStateModule(), .. Features];

    public static SharedStateClient SharedOf(TestPlayer player) =>
        (SharedStateClient)player.ClientCore.Modules.Find("shared-state")!;

    // Players start in the middle third.
    protected override IMotion Motion =>
        new TopDown
        {
            Width = 3 * Settings.AreaBlocks,
            Height = 3 * Settings.AreaBlocks,
            TickRateHz = Settings.TickRateHz,
        };
}
