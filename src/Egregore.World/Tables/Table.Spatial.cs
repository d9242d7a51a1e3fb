using Egregore.World;

namespace Egregore;

/// <content>Finding rows by their position.</content>
public sealed partial class Table<TRow, TKey>
{
    /// <summary>The rows in one interest management cell, in ascending key order.</summary>
    /// <exception cref="InvalidOperationException">The table's rows have no cells.</exception>
    public OrderedMap<TKey, TRow> InCell(Cell cell) =>
        Read(Lookup(_cells ?? throw new InvalidOperationException($"Table {Typed.Name} has no cells."), cell));

    /// <summary>The rows within a circle, or a sphere in a 3D game: the nearest first, and then by key.</summary>
    /// <param name="centre">Its centre.</param>
    /// <param name="radius">Its radius in units, 0 or more.</param>
    /// <exception cref="InvalidOperationException">The table has no <c>[Cell]</c> on a position.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The radius is negative or NaN.</exception>
    public IReadOnlyList<TRow> Near(Position centre, double radius) => Along(centre, centre, radius);

    /// <summary>The nearest row within a radius that passes a test; null if there is none.</summary>
    /// <param name="centre">The point from which distances count.</param>
    /// <param name="radius">In units, 0 or more. Default: any distance.</param>
    /// <param name="where">A test without side effects. Default: every row passes.</param>
    /// <inheritdoc cref="Near" path="/exception"/>
    public TRow? Nearest(Position centre, double radius = double.PositiveInfinity, Func<TRow, bool>? where = null)
    {
        // The search widens, so that it reads few cells if a row is close.
        for (var reach = Math.Min(radius, 8); ; reach = reach < 1_024 ? Math.Min(radius, 4 * reach) : radius)
        {
            (double Measure, TRow Row)? best = null;
            foreach (var match in Matches(new SpatialQuery(centre, centre, reach)))
            {
                if ((best is null || Compare(match, best.Value) < 0) && where?.Invoke(match.Row) != false)
                    best = match;
            }

            if (best is not null || reach == radius)
                return best?.Row;
        }
    }

    /// <summary>The rows near a line segment, as for a shot, in the order in which the line passes them.</summary>
    /// <param name="from">The start.</param>
    /// <param name="to">The end.</param>
    /// <param name="radius">The largest distance between a row and the segment, in units, 0 or more.</param>
    /// <inheritdoc cref="Near" path="/exception"/>
    public IReadOnlyList<TRow> Along(Position from, Position to, double radius)
    {
        var matches = Matches(new SpatialQuery(from, to, radius));
        matches.Sort(Compare);
        return matches.ConvertAll(static match => match.Row);
    }

    private List<(double Measure, TRow Row)> Matches(SpatialQuery query)
    {
        var positionOf = Typed.PositionOf
            ?? throw new InvalidOperationException(
                $"Table {Typed.Name} has no positions: write [Cell] before a field or property of type Position."
            );
        var (cells, matches) = (query.CellsIn(Typed.IsFlat), new List<(double, TRow)>());
        foreach (var rows in cells.Count > Count ? [Rows] : cells.Except(CellRange.None).Select(InCell))
        {
            foreach (var row in rows)
            {
                if (query.Measure(positionOf(row)) is { } measure)
                    matches.Add((measure, row));
            }
        }

        return matches;
    }

    private int Compare((double Measure, TRow Row) left, (double Measure, TRow Row) right) =>
        left.Measure.CompareTo(right.Measure) is not 0 and var order
            ? order
            : Typed.Codec.Compare(_key(left.Row), _key(right.Row));
}
