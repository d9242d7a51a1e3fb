using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Inputs;

/// <summary>
/// Rewinds other players to the moments at which the sender of a call drew them (Bernier, GDC 2001). The call chooses
/// only those moments. The positions are the server's own, and at most the motion's <c>RewindMs</c> older than the
/// positions that the call finds, however late it is.
/// </summary>
internal sealed class LagCompensation(
    WorldSettings settings,
    Simulation simulation,
    SessionTable sessions,
    SeatTable seats
) : IRewind
{
    private readonly IMotion _motion = settings.Motion;
    private readonly MotionClock _clock = settings.Clock;
    private readonly SeenPlayer[] _seen = new SeenPlayer[ProtocolLimits.SeenPlayersMax];
    private Session? _caller;
    private long _callTick;
    private int _count;

    /// <summary>Reads the claimed view times of the call that runs next.</summary>
    public void Begin(Session caller, ReadOnlySpan<byte> request)
    {
        if (_motion.RewindMs == 0 || CallRequestView.TryRead(request, out var call) != VerifyError.None)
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
        var ticksPerMs = _motion.TickRateHz / 1_000.0;
        var oldest = simulation.Tick - (_motion.RewindMs * ticksPerMs);
        return history.At(Math.Max(_callTick - (_seen[index].AgoMs * ticksPerMs), oldest));
    }

    public Position? SeenInTick(PeerId player, PeerId target)
    {
        if (sessions.Find(player) is not { DetachedMs: 0 } viewer || FindTarget(target) is not { } other)
            return null;
        // Players are drawn one snapshot behind the newest.
        var behindMs = (1_000.0 / settings.SendRateHz) + ProtocolLimits.JitterMs;
        var agoMs = Math.Min(_motion.RewindMs, viewer.Device.Report.ViewDelayMs + behindMs);
        foreach (var linked in viewer.Device.Report.DrawnSooner)
            agoMs -= linked.Handle == other.Handle ? Math.Max(0, (int)linked.AgoMs) : 0;
        return other.History?.At(simulation.Tick - (agoMs * _motion.TickRateHz / 1_000));
    }

    public int? RowDelayMsOf(PeerId player)
    {
        var hasClaimedOwn = _caller?.Peer == player && _count > 0 && _seen[0].Handle == 0;
        if (!hasClaimedOwn)
            return sessions.Find(player)?.Device.Report.RowDelayMs;
        var lateMs = _clock.TimeOf(simulation.Tick + 1) - _clock.TimeOf(_callTick);
        return (int)Math.Clamp(lateMs + _seen[0].AgoMs, 0, _motion.RewindMs);
    }

    /// <summary>Null also if an earlier transaction of this tick has teleported it.</summary>
    private Seat? FindTarget(PeerId target) =>
        seats.Find(target) is { Handle: not 0, Avatar: { } body } found
        && !body.Changes.HasFlag(AvatarChanges.Teleported)
            ? found
            : null;
}
