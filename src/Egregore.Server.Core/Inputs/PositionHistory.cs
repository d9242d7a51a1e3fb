using Egregore.World;

namespace Egregore.Server.Core.Inputs;

/// <summary>An avatar's positions in the newest ticks, back to its last teleport.</summary>
internal sealed class PositionHistory(IMotion motion, int ticks)
{
    private readonly Position[] _positions = new Position[ticks];
    private long _oldestTick;
    private long _newestTick;
    private byte _teleports;

    /// <summary>Null in a game without lag compensation.</summary>
    public static PositionHistory? For(IMotion motion) =>
        motion.RewindMs == 0 ? null : new(motion, (int)new MotionClock(motion.TickRateHz).TickAt(motion.RewindMs) + 2);

    /// <summary>Call it after each tick. A second call for the same tick replaces the first.</summary>
    public void Record(long tick, Avatar avatar)
    {
        if (tick > _newestTick + 1 || avatar.Teleports != _teleports)
            _oldestTick = tick;
        _newestTick = tick;
        _teleports = avatar.Teleports;
        _positions[tick % ticks] = motion.Position(avatar.State);
    }

    /// <summary>The position at a tick with a fraction, clamped to those recorded; null before the first.</summary>
    /// <param name="tick">At most <c>RewindMs</c> before the newest. Older positions have been overwritten.</param>
    public Position? At(double tick)
    {
        if (_newestTick == 0)
            return null;
        tick = Math.Clamp(tick, _oldestTick, _newestTick);
        var (from, to) = (_positions[(long)tick % ticks], _positions[(long)Math.Ceiling(tick) % ticks]);
        var fraction = tick - (long)tick;
        return Position.At(Mix(from.X, to.X), Mix(from.Y, to.Y), Mix(from.Z, to.Z));

        double Mix(double start, double end) => start + ((end - start) * fraction);
    }
}
