using Egregore.Protocol;

namespace Egregore.World;

/// <summary>A circle that moves in a straight line during one tick.</summary>
internal readonly record struct MovingCircle(Position From, Position To, double Radius);

/// <summary>Lag compensation for touches: finds the rows that a seat touches where its player has drawn them.</summary>
/// <remarks>
/// The table's index has only the present positions. So the search widens by how far the fastest row may have moved
/// since, and each candidate is then tested in the past, along its own step.
/// </remarks>
internal sealed class DrawnTouches(IRowHistory history, MotionClock clock)
{
    // It bounds the search after a teleport. A faster row is touched only near its present position.
    private const double ReachUnitsMax = 32;

    private readonly List<(double Progress, object Row)> _matches = [];

    /// <summary>The present versions of the rows, in the order in which they are touched.</summary>
    public IReadOnlyList<object> Find(Table table, PeerId seat, long tick, in MovingCircle sweep)
    {
        if (history.DelayMsOf(seat) is not { } delayMs)
            return table.RowsTouching(sweep.From, sweep.To, sweep.Radius);
        var startMs = clock.TimeOf(tick) - delayMs;
        var endMs = clock.TimeOf(tick + 1) - delayMs;
        var reach = Math.Min(ReachUnitsMax, history.SpeedMaxOf(table) * (delayMs + endMs - startMs));
        _matches.Clear();
        foreach (var row in table.RowsTouching(sweep.From, sweep.To, sweep.Radius + reach))
        {
            // A player draws its own rows in the present.
            var isOwn = table.SeatOf(row) == seat;
            var start = table.PlaceOf(isOwn ? row : history.At(table, row, startMs));
            var end = table.PlaceOf(isOwn ? row : history.At(table, row, endMs));
            if (ProgressAtTouch(sweep, start, end, table.RadiusOf(row)) is { } progress)
                _matches.Insert(IndexAfter(progress), (progress, row));
        }

        return _matches.Count == 0 ? [] : _matches.ConvertAll(static match => match.Row);
    }

    /// <summary>Tests the sweep as the other circle sees it, while that moves too. Null if they do not touch.</summary>
    private static double? ProgressAtTouch(in MovingCircle sweep, Position start, Position end, double radius)
    {
        if (start.DistanceTo(end) > SeatRules.SweepUnitsMax)
            start = end;
        var to = Position.At(sweep.To.X + start.X - end.X, sweep.To.Y + start.Y - end.Y, sweep.To.Z + start.Z - end.Z);
        return new SpatialQuery(sweep.From, to, sweep.Radius + radius).Measure(start);
    }

    private int IndexAfter(double progress)
    {
        var index = _matches.Count;
        while (index > 0 && _matches[index - 1].Progress > progress)
            index--;
        return index;
    }
}
