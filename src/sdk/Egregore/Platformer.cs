using System.Collections.Immutable;
using Egregore.Wire;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Players run and jump in a world seen from the side. They stand on the ground and on platforms, which they can jump
/// onto from below.
/// </summary>
public sealed class Platformer : Motion<PlatformerState, PlatformerInput>
{
    private const int Unit = 256;
    private const int FallSecondsMax = 1;

    /// <summary>The horizontal speed in units per second, 1 to 100. Default 8.</summary>
    public int Speed { get; init; } = 8;

    /// <summary>The height of a jump in units, 1 to 100. Default 4.</summary>
    public int JumpHeight { get; init; } = 4;

    /// <summary>The downward acceleration in units per second squared, 2 to 1,000. Default 40.</summary>
    public int Gravity { get; init; } = 40;

    /// <summary>The world's width in units, 1 to 10,000. Default 100.</summary>
    public int Width { get; init; } = 100;

    /// <summary>The distance from the top edge to the ground in units, 1 to 10,000. Default 20.</summary>
    public int Height { get; init; } = 20;

    /// <summary>The platforms that players can stand on, besides the ground. Default: none.</summary>
    public ImmutableArray<Platform> Platforms { get; init; } = [];

    /// <inheritdoc/>
    public override ushort Fingerprint
    {
        get
        {
            int hash = base.Fingerprint;
            foreach (var (x, y, width) in Platforms)
                hash = (((((hash * 251) + x) * 251) + y) * 251) + width;
            return (ushort)hash;
        }
    }

    /// <inheritdoc/>
    protected override int ReachPerTick => (Speed * Unit / TickRateHz) + Math.Max(JumpSpeed, FallSpeedMax) + 1;

    // All speeds are in 1/256 unit a tick.
    private int GravityPerTick => Math.Max(1, Gravity * Unit / (TickRateHz * TickRateHz));

    // What v + (v - g) + (v - 2g) + ... needs to come to the height.
    private int JumpSpeed =>
        ((int)IntegerMath.Sqrt((ulong)(GravityPerTick * (GravityPerTick + (8L * JumpHeight * Unit)))) - GravityPerTick)
        / 2;

    private int FallSpeedMax => GravityPerTick * TickRateHz * FallSecondsMax;

    /// <summary>Spawns a player on the ground in the middle third, at a position derived from its id.</summary>
    protected override PlatformerState Start(PeerId peer) =>
        new((Width * Unit / 3) + (int)((uint)peer.Low % (uint)Math.Max(1, Width * Unit / 3)), Height * Unit, 0);

    /// <inheritdoc/>
    protected override PlatformerState Step(PlatformerState state, PlatformerInput input)
    {
        var x = Math.Clamp(state.X, 0, Width * Unit);
        var y = Math.Clamp(state.Y, 0, Height * Unit);
        var fall = Math.Clamp(state.Fall, -JumpSpeed, FallSpeedMax);
        if (fall < 0 || Ground(x, y) != y)
            fall = Math.Min(fall + GravityPerTick, FallSpeedMax);
        else
            fall = input.Jump == 0 ? 0 : -JumpSpeed;

        var wish = Math.Max(input.X, (sbyte)-sbyte.MaxValue);
        x = Math.Clamp(x + (wish * Speed * Unit / (sbyte.MaxValue * TickRateHz)), 0, Width * Unit);
        var ground = Ground(x, y);
        if (fall < 0 || y + fall < ground)
            return new PlatformerState(x, Math.Max(0, y + fall), y + fall < 0 ? 0 : fall);
        return new PlatformerState(x, ground, 0);
    }

    /// <inheritdoc/>
    protected override Position Position(in PlatformerState state) => new(state.X, state.Y, 0);

    /// <summary>The Y of the first platform or ground at or below a position.</summary>
    private int Ground(int x, int y)
    {
        var ground = Height * Unit;
        foreach (var platform in Platforms)
        {
            var top = platform.Y * Unit;
            if (top >= y && top < ground && x >= platform.X * Unit && x <= (platform.X + platform.Width) * Unit)
                ground = top;
        }

        return ground;
    }
}

/// <summary>A platform that players can stand on. All values are in whole units.</summary>
/// <param name="X">The position of its left end.</param>
/// <param name="Y">The position of its surface, measured down from the top edge of the world.</param>
/// <param name="Width">Its width.</param>
public readonly record struct Platform(int X, int Y, int Width);

/// <summary>
/// The position of a player's feet, in 1/256 unit from the top left corner, and the downward velocity, in 1/256 unit
/// per tick. The velocity is negative while the player rises.
/// </summary>
public readonly record struct PlatformerState(int X, int Y, int Fall);

/// <summary>A player's input. X is -127 (left) to 127 (right); set Jump to 1 to jump.</summary>
public readonly record struct PlatformerInput(sbyte X, byte Jump);
