using Egregore.Authority.Sessions;
using Egregore.World;

namespace Egregore.Authority.Movement;

/// <summary>
/// Finds the steps that cross the game's areas, and runs <c>OnEnter</c> and <c>OnExit</c> in the order of their ticks.
/// </summary>
/// <remarks>
/// A tick counts from the time at which it is due for its player, after the measured delay. Otherwise a client could
/// fake lag, and start a race before the signal.
/// </remarks>
internal sealed class Triggers(IReadOnlyList<Area> areas, IMotion rules, SessionTable sessions, Truth truth)
{
    // A player who is catching up must not hold back everybody else's triggers.
    private const int WaitMsMax = 500;

    private readonly MotionClock _clock = new(rules.TickRateHz);

    // Ordered by time. No crossing waits for long, so the list is short.
    private readonly List<Crossing> _waiting = [];

    public void Start(PlayerMotion motion, bool hasEnteredBefore)
    {
        var position = rules.Position(motion.State);
        motion.IsInside = [.. areas.Select(area => hasEnteredBefore && area.Contains(position))];
        motion.TriggerDistance = areas.Count == 0 ? long.MaxValue : 0;
    }

    /// <summary>Tests the path of the player's newest step.</summary>
    public void OnStep(Session session)
    {
        var motion = session.Motion!;
        if (areas.Count == 0 || motion.Tick <= motion.OutageTick || (motion.IsAtRest && motion.TriggerDistance > 0))
            return;
        var (from, to) = (rules.Position(motion.StateAt(motion.Tick - 1)), rules.Position(motion.State));
        motion.TriggerDistance = long.MaxValue;
        for (var i = 0; i < areas.Count; i++)
        {
            var (area, isInside) = (areas[i], areas[i].Contains(to));
            motion.TriggerDistance = Math.Min(motion.TriggerDistance, Math.Abs(area.DistanceOutside(to, rules.IsFlat)));
            var (enter, exit) = Intersect(area, from, to);
            var isCrossed = isInside || (enter <= exit && !area.Contains(from));
            if (!motion.IsInside[i] && isCrossed)
                Add(session, area, isExit: false, enter);
            if ((motion.IsInside[i] || isCrossed) && !isInside)
                Add(session, area, isExit: true, exit);
            motion.IsInside[i] = isInside;
        }
    }

    /// <summary>The player is no longer where its waiting crossings happened.</summary>
    public void OnTeleport(Session session)
    {
        var motion = session.Motion!;
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            if (_waiting[i] is var crossing && crossing.Session != session)
                continue;
            _waiting.RemoveAt(i);
            for (var area = 0; area < areas.Count; area++)
            {
                motion.IsInside[area] = ReferenceEquals(areas[area], crossing.Area)
                    ? crossing.IsExit
                    : motion.IsInside[area];
            }
        }

        motion.TriggerDistance = areas.Count == 0 ? long.MaxValue : 0;
    }

    /// <summary>Whether the player can cross an area's boundary within that many ticks.</summary>
    public bool CanReach(PlayerMotion motion, long ticks) =>
        areas.Count > 0 && motion.TriggerDistance <= rules.Reach(motion.State) * ticks;

    /// <summary>Runs the crossings that no other player can precede any more. Returns whether others wait.</summary>
    public bool Fire(long nowMs)
    {
        while (_waiting.Count > 0 && (nowMs - _waiting[0].AtMs > WaitMsMax || !MayBePreceded(_waiting[0])))
            FireFirst(nowMs);
        return _waiting.Count > 0;
    }

    /// <summary>Whether one of the player's crossings waits. Its later calls have to wait as well.</summary>
    public bool Waits(Session session)
    {
        foreach (var crossing in _waiting)
        {
            if (crossing.Session == session)
                return true;
        }

        return false;
    }

    /// <summary>A player is leaving, so its crossings cannot wait. Earlier ones of others still run first.</summary>
    public void Flush(Session session, long nowMs)
    {
        while (Waits(session))
            FireFirst(nowMs);
    }

    private void FireFirst(long nowMs)
    {
        var crossing = _waiting[0];
        _waiting.RemoveAt(0);
        if (crossing.Session.IsOpen)
            crossing.Area.Cross(truth, crossing.Session.Peer, crossing.IsExit, crossing.StepMs, nowMs);
    }

    private bool MayBePreceded(in Crossing crossing)
    {
        foreach (var session in sessions.All)
        {
            if (
                session is not { Connection: not null, IsMoving: false, Motion: { } motion }
                || session == crossing.Session
            )
            {
                continue;
            }
            var behindMs = crossing.AtMs - (_clock.TimeOf(motion.Tick) + motion.Delay.Ms);
            if (behindMs > 0 && CanReach(motion, _clock.TickAt((long)behindMs) + 1))
                return true;
        }

        return false;
    }

    /// <param name="session">The player.</param>
    /// <param name="area">The area.</param>
    /// <param name="isExit">Whether it leaves the area.</param>
    /// <param name="fraction">How far into the newest step.</param>
    private void Add(Session session, Area area, bool isExit, double fraction)
    {
        var motion = session.Motion!;
        var (fromMs, toMs) = (_clock.TimeOf(motion.Tick - 1), _clock.TimeOf(motion.Tick));
        var stepMs = fromMs + ((toMs - fromMs) * Math.Clamp(fraction, 0, 1));
        var atMs = stepMs + motion.Delay.Ms;
        // A player's own crossings of one area keep their order, even if its delay falls.
        var index = _waiting.Count;
        while (
            index > 0
            && _waiting[index - 1] is var last
            && last.AtMs > atMs
            && (last.Session != session || !ReferenceEquals(last.Area, area))
        )
        {
            index--;
        }
        _waiting.Insert(index, new Crossing(atMs, (long)stepMs, session, area, isExit));
    }

    /// <summary>
    /// The part of a segment that is inside a box, by the slab method. It is empty if enter exceeds exit.
    /// </summary>
    private static (double Enter, double Exit) Intersect(Area area, Position from, Position to)
    {
        (double Enter, double Exit) part = (0, 1);
        Clip(from.X, to.X, area.Min.X, area.Max.X);
        Clip(from.Y, to.Y, area.Min.Y, area.Max.Y);
        Clip(from.Z, to.Z, area.Min.Z, area.Max.Z);
        return part;

        void Clip(double start, double end, double min, double max)
        {
            if (start != end)
            {
                var (one, other) = ((min - start) / (end - start), (max - start) / (end - start));
                part = (Math.Max(part.Enter, Math.Min(one, other)), Math.Min(part.Exit, Math.Max(one, other)));
            }
            else if (start < min || start > max)
            {
                part.Exit = -1;
            }
        }
    }

    private readonly record struct Crossing(double AtMs, long StepMs, Session Session, Area Area, bool IsExit);
}
