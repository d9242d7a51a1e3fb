using Egregore.World;

namespace Egregore.Tools.Bench.Nodes;

/// <summary>A world of two zones, with the border at x = 256, for <see cref="ClusterArea"/>.</summary>
/// <remarks>Nodes load it from this assembly, which must therefore have no other public game.</remarks>
public sealed partial class Valley : Game
{
    /// <summary>The X coordinate of the zone border.</summary>
    public const int Border = 256;

    /// <summary>The number of steps that a player has made.</summary>
    [Table]
    public partial record Stride([Key] PeerId Player, int Count);

    /// <inheritdoc/>
    public override int ZoneCells => 32;

    /// <inheritdoc/>
    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 60,
            Width = 2 * Border,
            Height = 16,
        };

    [Reducer]
    private void Step(ReducerContext ctx) =>
        Strides.Put(new Stride(ctx.Sender, (Strides.Find(ctx.Sender)?.Count ?? 0) + 1));
}
