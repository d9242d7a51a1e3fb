namespace Egregore;

/// <summary>Pushes, stuns and boosts, as the built-in motions apply them.</summary>
internal static class MotionEffects
{
    /// <summary>Half the width of a player among tiles, in 1/256 unit.</summary>
    public const int HalfWidth = 96;

    private const int BoostPercentMax = 400;

    // A push loses this many times its velocity per second, and ends below a quarter unit per second.
    private const int Drag = 6;
    private const int PushMin = 64;

    /// <summary>The speed after a boost, in 1/256 unit per second.</summary>
    public static int Boosted(int speed, short boostPercent) =>
        speed * 256 * (100 + Math.Clamp((int)boostPercent, -100, BoostPercentMax)) / 100;

    public static short Added(int push, int velocity) =>
        (short)Math.Clamp((long)push + velocity, -short.MaxValue, short.MaxValue);

    public static short Slowed(int push, int tickRateHz) =>
        (short)(Math.Abs(push) < PushMin ? 0 : push - (push * Drag / tickRateHz));

    public static ushort Elapsed(ushort stunMs, int tickRateHz) =>
        (ushort)Math.Max(0, stunMs - ((1_000 + (tickRateHz / 2)) / tickRateHz));
}
