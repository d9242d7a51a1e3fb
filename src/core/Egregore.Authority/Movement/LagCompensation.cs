using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Movement;

/// <summary>
/// Bounds the positions at which a caller says it drew other players. Clients extrapolate, so a player who has just
/// turned is drawn where it never was. The server repeats that extrapolation from each state that can have been the
/// caller's newest, and clamps the claim to the bounding box of the results.
/// </summary>
internal sealed class LagCompensation(IMotion rules, Database world)
{
    // Beyond both players' delays: the wait for a snapshot, and the client's smoothing of its last error.
    private const int MarginMs = 150;

    // A frame shows the moment of its call, less a tick, a snapshot interval and the frame's own age.
    private const int DrawnBehindMs = 80;

    // For rounding, in 1/256 unit.
    private const int Slack = 16;

    private readonly MotionClock _clock = new(rules.TickRateHz);
    private readonly SeenPlayer[] _seen = new SeenPlayer[ProtocolLimits.SeenPlayersMax];
    private byte[] _state = new byte[rules.StateSizeBytes];
    private byte[] _next = new byte[rules.StateSizeBytes];
    private Session? _caller;
    private int _count;

    /// <summary>Takes the claims of the call that runs next; without a caller, forgets them.</summary>
    public void Begin(Session? caller, ReadOnlySpan<byte> request)
    {
        (_caller, _count) = (caller, 0);
        if (
            rules.RewindMs == 0
            || caller is null
            || ActionRequestView.TryRead(request, out var call) != VerifyError.None
        )
        {
            return;
        }
        for (; _count < Math.Min(call.Seen.Count, _seen.Length); _count++)
            _seen[_count] = call.Seen[_count];
    }

    /// <summary>Where the running call says that its sender drew a player; null if it does not say.</summary>
    public Position? Claimed(Session sender, ushort handle)
    {
        foreach (var seen in _seen.AsSpan(0, sender == _caller ? _count : 0))
        {
            if (seen.Handle == handle)
                return Position.FromRaw(seen.X, seen.Y, seen.Z);
        }

        return null;
    }

    public Position Clamp(Position claimed, PlayerMotion viewer, Session target)
    {
        var motion = target.Motion!;
        var routeMs = viewer.Delay.Ms + motion.Delay.Ms;
        var leadMs = Math.Min(2 * viewer.Delay.Ms, ProtocolLimits.LeadMsMax);
        // The viewer draws between its last two ticks, and its clock may be ahead of the target's.
        var drawn = viewer.Tick + 1;
        // The earliest moment that it can have drawn. However late the call is, the target's recent past bounds it.
        var earliest = Math.Max(
            drawn - 2 - _clock.TickAt(DrawnBehindMs + Math.Max(0, routeMs - leadMs)),
            motion.Tick - 1 - _clock.TickAt(rules.RewindMs)
        );
        // The oldest state from which it can have extrapolated. A target whose inputs were late gave it older ones.
        var oldest = Math.Max(
            drawn - 2 - _clock.TickAt(Math.Min(rules.RewindMs, routeMs) + MarginMs) - motion.RecentLateTicks,
            motion.Tick - 1 - _clock.TickAt(rules.RewindMs + MarginMs)
        );
        oldest = Math.Max(oldest, Math.Max(motion.OldestTick, motion.TeleportTick));
        var (min, max) = (rules.Position(motion.State), rules.Position(motion.State));
        for (var first = Math.Min(oldest, motion.Tick); first <= motion.Tick; first++)
        {
            motion.StateAt(first).CopyTo(_state);
            Include(first, rules.Position(_state));
            for (var tick = first + 1; tick <= Math.Min(Math.Max(drawn, earliest), first + rules.TickRateHz); tick++)
            {
                var step = new StepContext(world, target.Peer, _clock.TimeOf(tick));
                rules.Step(_state, _state.AsSpan(^rules.InputSizeBytes..), step, _next);
                (_state, _next) = (_next, _state);
                Include(tick, rules.Position(_state));
            }
        }

        return Position.FromRaw(
            Within(claimed.RawX, min.RawX, max.RawX),
            Within(claimed.RawY, min.RawY, max.RawY),
            rules.IsFlat ? 0 : Within(claimed.RawZ, min.RawZ, max.RawZ)
        );

        void Include(long tick, Position at)
        {
            if (tick < earliest)
                return;
            min = Position.FromRaw(
                Math.Min(min.RawX, at.RawX),
                Math.Min(min.RawY, at.RawY),
                Math.Min(min.RawZ, at.RawZ)
            );
            max = Position.FromRaw(
                Math.Max(max.RawX, at.RawX),
                Math.Max(max.RawY, at.RawY),
                Math.Max(max.RawZ, at.RawZ)
            );
        }

        static int Within(int value, long low, long high) => (int)Math.Clamp(value, low - Slack, high + Slack);
    }
}
