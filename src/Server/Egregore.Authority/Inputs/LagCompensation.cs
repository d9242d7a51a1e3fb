using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Inputs;

/// <summary>
/// Rewinds other players to the moments at which the sender of a call drew them (Bernier, GDC 2001). The call chooses
/// only those moments. The positions are the server's own, and at most the motion's <c>RewindMs</c> older than the
/// positions that the call finds, however late it is.
/// </summary>
internal sealed class LagCompensation(IMotion motion, WorldAuthority world, Simulation simulation) : IRewind
{
    private readonly MotionClock _clock = new(motion.TickRateHz);
    private readonly SeenPlayer[] _seen = new SeenPlayer[ProtocolLimits.SeenPlayersMax];
    private Session? _caller;
    private long _callTick;
    private int _count;

    /// <summary>Null in a game without lag compensation.</summary>
    public PositionHistory? NewHistory() =>
        motion.RewindMs == 0 ? null : new PositionHistory(motion, (int)_clock.TickAt(motion.RewindMs) + 2);

    /// <summary>Reads the claimed view times of the call that runs next.</summary>
    public void Begin(Session caller, ReadOnlySpan<byte> request)
    {
        if (motion.RewindMs == 0 || CallRequestView.TryRead(request, out var call) != VerifyError.None)
            return;
        (_caller, _callTick) = (caller.FindSeat(call.Seat), MotionClock.Expand(call.Tick, simulation.Tick));
        for (_count = 0; _count < Math.Min(call.Seen.Count, _seen.Length); _count++)
            _seen[_count] = call.Seen[_count];
    }

    public void End() => _caller = null;

    public Position? SeenBy(PeerId sender, PeerId target)
    {
        if (_caller?.Peer != sender || _count == 0 || FindTarget(target) is not { History: { } history } other)
            return null;

        // An unlisted player was drawn at about the same time as the last listed one.
        var index = 0;
        while (index < _count - 1 && _seen[index].Handle != other.Handle)
            index++;
        var ticksPerMs = motion.TickRateHz / 1_000.0;
        var oldest = simulation.Tick - (motion.RewindMs * ticksPerMs);
        return history.At(Math.Max(_callTick - (_seen[index].AgoMs * ticksPerMs), oldest));
    }

    public Position? SeenInTick(PeerId player, PeerId target)
    {
        if (world.Sessions.Find(player) is not { DetachedMs: 0 } viewer || FindTarget(target) is not { } other)
            return null;
        // Players are drawn one snapshot behind the newest.
        var behindMs = (1_000.0 / world.SendRateHz) + ProtocolLimits.JitterMs;
        var agoMs = Math.Min(motion.RewindMs, ViewDelayMsOf(player)!.Value + behindMs);
        foreach (var linked in (viewer.Owner ?? viewer).DrawnSooner)
            agoMs -= linked.Handle == other.Handle ? Math.Max(0, (int)linked.AgoMs) : 0;
        return other.History?.At(simulation.Tick - (agoMs * motion.TickRateHz / 1_000));
    }

    public int? ViewDelayMsOf(PeerId player) =>
        _caller?.Peer == player && _count > 0 && _seen[0].Handle == 0
            ? (int)
                Math.Clamp(
                    _clock.TimeOf(simulation.Tick + 1) - _clock.TimeOf(_callTick) + _seen[0].AgoMs,
                    0,
                    motion.RewindMs
                )
            : world.Sessions.Find(player)?.ViewDelayMs;

    /// <summary>Null also if an earlier transaction of this tick has teleported it.</summary>
    private Session? FindTarget(PeerId target) =>
        (world.Sessions.FindBody(target) ?? world.Zone?.Ghosts.Find(target))
            is { Handle: not 0, Avatar: { } body } found
        && !body.Changes.HasFlag(AvatarChanges.Teleported)
            ? found
            : null;
}

/// <summary>An avatar's positions in the newest ticks, back to its last teleport.</summary>
internal sealed class PositionHistory(IMotion motion, int ticks)
{
    private readonly Position[] _positions = new Position[ticks];
    private long _oldestTick;
    private long _newestTick;
    private byte _teleports;

    /// <summary>Call it after each tick. A second call for the same tick replaces the first.</summary>
    public void Record(long tick, Avatar avatar)
    {
        if (tick > _newestTick + 1 || avatar.Teleports != _teleports)
            _oldestTick = tick;
        (_newestTick, _teleports) = (tick, avatar.Teleports);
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
