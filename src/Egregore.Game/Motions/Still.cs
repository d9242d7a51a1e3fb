namespace Egregore;

/// <summary>A motion for board and card games: no player moves, and all players are near each other.</summary>
public sealed class Still : Motion<byte, byte>
{
    /// <inheritdoc/>
    protected override double ReachPerTick => 0;

    /// <inheritdoc/>
    protected override byte Start(PeerId peer) => 0;

    /// <inheritdoc/>
    protected override byte Step(byte state, byte input) => 0;

    /// <inheritdoc/>
    protected override Position Position(in byte state) => default;
}
