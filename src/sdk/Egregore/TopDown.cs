using Egregore.Wire;
using Egregore.World;

namespace Egregore;

/// <summary>Players walk on a plane seen from above, in any direction, at one speed.</summary>
public sealed class TopDown : Motion<TopDownState, TopDownInput>
{
    private const int Unit = 256;

    /// <summary>The speed in units per second, 1 to 100. Default 6.</summary>
    public int Speed { get; init; } = 6;

    /// <summary>The world's width in units, 1 to 10,000. Default 100.</summary>
    public int Width { get; init; } = 100;

    /// <summary>The world's height in units, 1 to 10,000. Default 100.</summary>
    public int Height { get; init; } = 100;

    /// <inheritdoc/>
    /// <remarks>A step rounds the input's length down, which makes some directions up to 1/127 faster.</remarks>
    protected override int ReachPerTick => (Speed * Unit * 128 / (127 * TickRateHz)) + 1;

    /// <summary>Spawns a player in the middle third of the world, at a position derived from its id.</summary>
    protected override TopDownState Start(PeerId peer) =>
        new(Middle(Width, (uint)peer.Low), Middle(Height, (uint)(peer.Low >> 32)));

    /// <inheritdoc/>
    protected override TopDownState Step(TopDownState state, TopDownInput input)
    {
        // A key gives 127 in one direction; two keys are no faster than one.
        var length = (int)IntegerMath.Sqrt((ulong)((input.X * input.X) + (input.Y * input.Y)));
        var full = Math.Max(length, sbyte.MaxValue) * TickRateHz;
        return new TopDownState(
            Math.Clamp(state.X, 0, Width * Unit) + (input.X * Speed * Unit / full),
            Math.Clamp(state.Y, 0, Height * Unit) + (input.Y * Speed * Unit / full)
        ).Within(Width * Unit, Height * Unit);
    }

    /// <inheritdoc/>
    protected override Position Position(in TopDownState state) => new(state.X, state.Y, 0);

    private static int Middle(int size, uint random) =>
        (size * Unit / 3) + (int)(random % (uint)Math.Max(1, size * Unit / 3));
}

/// <summary>A player's position, in 1/256 unit from the top left corner.</summary>
public readonly record struct TopDownState(int X, int Y)
{
    internal TopDownState Within(int width, int height) => new(Math.Clamp(X, 0, width), Math.Clamp(Y, 0, height));
}

/// <summary>A player's direction of movement. Each axis is -127 to 127; positive is right and down.</summary>
public readonly record struct TopDownInput(sbyte X, sbyte Y);
