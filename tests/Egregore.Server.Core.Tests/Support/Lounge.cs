namespace Egregore.Server.Core.Tests.Support;

/// <summary>A game without tables, for tests of links and chat.</summary>
internal sealed partial class Lounge : Game
{
    /// <summary>The side of the square in whose middle third the players start, in units; 0: no motion.</summary>
    public int Side { get; init; } = 40;

    public int Sight { get; init; } = 64;

    public bool Hides { get; init; }

    public Module[] With { get; init; } = [];

    public override int SightRange => Sight;

    public override bool HidesAddresses => Hides;

    public override IReadOnlyList<Module> Modules => With;

    protected override IMotion Motion =>
        Side == 0
            ? new Still()
            : new TopDown
            {
                Width = Side,
                Height = Side,
                TickRateHz = 10,
            };
}

/// <summary>A module that only asks for the mesh, or not.</summary>
internal sealed class MeshUser(bool needsMesh) : Module
{
    public override bool NeedsMesh => needsMesh;
}
