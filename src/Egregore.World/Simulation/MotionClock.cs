using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Egregore.World;

/// <summary>
/// Converts between the server's time and motion ticks. Ticks count from the Unix epoch, so a tick is the same moment
/// in every session, room and zone, and a player cannot get more of them by reconnecting.
/// </summary>
/// <param name="rateHz">The motion's tick rate.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct MotionClock(int rateHz)
{
    /// <summary>The last tick that is due at a time, or the number of whole ticks in a duration.</summary>
    public long TickAt(long ms) => ms * rateHz / 1_000;

    /// <summary>The time at which a tick becomes due, in milliseconds.</summary>
    public long TimeOf(long tick) => ((tick * 1_000) + rateHz - 1) / rateHz;

    /// <summary>Limits an untrusted time or tick to a range in which no calculation overflows.</summary>
    public static long Bound(long value) => Math.Clamp(value, -(1L << 46), 1L << 46);

    /// <summary>The index of any tick in a ring buffer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int IndexOf(long tick, int length) => (int)((tick & long.MaxValue) % length);

    /// <summary>Restores a tick from its low 32 bits, as the one closest to a known tick.</summary>
    public static long Expand(uint low, long near) => near + (int)(low - (uint)near);
}
