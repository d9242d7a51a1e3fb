using System.Runtime.CompilerServices;
using Egregore.World;

namespace Egregore;

/// <summary>Pushes, stuns and boosts, as the built-in motions apply them.</summary>
internal static class MotionEffects
{
    /// <summary>Half the width of a player among tiles, in 1/256 unit.</summary>
    public const int HalfWidth = 96;

    private const int SpeedMax = 100;
    private const int BoostPercentMax = 400;

    // In 2D, a player's box spans the depth of every body.
    private const int Depth = 16 * Extent.PerUnit;

    // The drag on a push, per second, as a multiple of its velocity. A push ends when it falls below a quarter unit per
    // second.
    private const int Drag = 6;
    private const int PushMin = 64;

    /// <summary>The speed after a boost, in 1/256 unit per second.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Boosted(int speed, short boostPercent) =>
        speed * 256 * (100 + Math.Clamp((int)boostPercent, -100, BoostPercentMax)) / 100;

    /// <summary>Limits a speed in units per second, and converts it to 1/256 unit per second.</summary>
    public static int RawSpeed(double speed) => Position.At(Math.Clamp(speed, 0, SpeedMax), 0).RawX;

    /// <summary>A player's box from its centre's x and its upper and lower edges, in 1/256 unit.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Extent Box(int x, int top, int bottom) =>
        new((x - HalfWidth) << 4, top << 4, -Depth, (x + HalfWidth) << 4, bottom << 4, Depth);

    /// <summary>How far obstacles let a box move along x (0) or y (1), in 1/256 unit.</summary>
    public static int Sweep(in StepContext step, in Extent box, int axis, int distance) =>
        step.Sweep(box, axis, distance << 4) / 16;

    /// <summary>
    /// How far the other players let a player of that height move along x (0) or y (1), in 1/256 unit. Players that
    /// overlap already, as after a spawn, pass through each other until they are apart.
    /// </summary>
    public static int SweepPlayers(in StepContext step, int x, int y, int height, int axis, int distance)
    {
        if (distance == 0 || step.Avatars is not { } avatars)
            return distance;
        var (length, width) = axis == 0 ? (2 * HalfWidth, height) : (height, 2 * HalfWidth);
        var (sign, free) = (Math.Sign(distance), (long)Math.Abs(distance));
        foreach (var other in avatars.All)
        {
            if (!other.IsPresent || other.Id == step.Player)
                continue;
            var at = avatars.PositionOf(other.State);
            var (dx, dy) = ((long)at.RawX - x, (long)at.RawY - y);
            var (ahead, lateral) = axis == 0 ? (dx * sign, dy) : (dy * sign, dx);
            if (ahead >= length && Math.Abs(lateral) < width)
                free = Math.Min(free, ahead - length);
        }

        return sign * (int)free;
    }

    public static short Added(int push, int velocity) =>
        (short)Math.Clamp((long)push + velocity, -short.MaxValue, short.MaxValue);

    public static short Slowed(int push, int tickRateHz) =>
        (short)(Math.Abs(push) < PushMin ? 0 : push - (push * Drag / tickRateHz));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ushort Elapsed(ushort stunMs, int tickRateHz) =>
        (ushort)Math.Max(0, stunMs - ((1_000 + (tickRateHz / 2)) / tickRateHz));
}
