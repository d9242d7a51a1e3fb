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

    /// <summary>
    /// The rows whose own circle overlaps or touches a circle, or a sphere in a 3D game: the nearest centre first, and
    /// then by key. A row's size is its <c>[Radius]</c>, or 0 if the table has none.
    /// </summary>
    /// <inheritdoc cref="Near" path="/param"/>
    /// <inheritdoc cref="Near" path="/exception"/>
    /// <example><code>foreach (var coin in Coins.Touching(ctx.Here, radius: 1)) Coins.Delete(coin.Id);</code></example>
    public IReadOnlyList<TRow> Touching(Position centre, double radius) => Touching(centre, centre, radius);

    /// <summary>
    /// The rows whose own circle a moving circle overlaps or touches, in the order in which it passes their centres.
    /// </summary>
    /// <param name="from">Where the moving circle starts.</param>
    /// <param name="to">Where it ends.</param>
    /// <param name="radius">Its radius in units, 0 or more.</param>
    /// <inheritdoc cref="Near" path="/exception"/>
    public IReadOnlyList<TRow> Touching(Position from, Position to, double radius)
    {
        _ = PositionOf;
        var query = new SpatialQuery(from, to, radius);
        List<(double Measure, TRow Row)>? matches = null;
        if (_radii is null)
            AddTouching(query, _cells!, query.CellsIn(Typed.IsFlat), ref matches);
        for (var level = 0; _radii is not null && level < LooseGrid.Levels; level++)
        {
            if (_radii[level].Buckets.Count == 0)
                continue;
            var cells = query.CellsIn(Typed.IsFlat, LooseGrid.MarginRawOf(level));
            AddTouching(query, _radii[level], LooseGrid.CellsOn(level, cells), ref matches);
        }

        var reads = BeginRead(matches?.Count ?? 0);
        if (matches is null)
            return Array.Empty<TRow>();
        matches.Sort(Compare);
        // A replay finds the same rows without those that did not match.
        foreach (var (_, row) in matches)
            reads?.Record(_key(row), row);
        return matches.ConvertAll(static match => match.Row);
    }

    internal override double RadiusOf(object row) => Typed.RadiusOf?.Invoke((TRow)row) ?? 0;

    internal override Position PlaceOf(object row) => PositionOf((TRow)row);

    internal override IReadOnlyList<object> RowsTouching(Position from, Position to, double radius) =>
        Touching(from, to, radius);

    private Func<TRow, Position> PositionOf =>
        Typed.PositionOf
        ?? throw new InvalidOperationException(
            $"Table {Typed.Name} has no positions: write [Cell] before a field or property of type Position."
        );

    private void AddTouching(
        in SpatialQuery query,
        TableIndex<TRow, TKey, Cell> index,
        CellRange cells,
        ref List<(double, TRow)>? matches
    )
    {
        if (cells.Count > index.Buckets.Count)
        {
            foreach (var rows in index.Buckets)
                AddTouching(query, rows, ref matches);
            return;
        }

        for (var x = cells.LowX; x <= cells.HighX; x++)
        {
            for (var z = cells.LowZ; z <= cells.HighZ; z++)
                AddTouching(query, index.Rows(new Cell((int)x, (int)z)), ref matches);
        }
    }

    private void AddTouching(in SpatialQuery query, OrderedMap<TKey, TRow> rows, ref List<(double, TRow)>? matches)
    {
        var (positionOf, radiusOf) = (PositionOf, Typed.RadiusOf);
        foreach (var row in rows)
        {
            var shape = radiusOf is null ? query : query.Widened(radiusOf(row));
            if (shape.Measure(positionOf(row)) is { } measure)
                (matches ??= []).Add((measure, row));
        }
    }

    private List<(double Measure, TRow Row)> Matches(SpatialQuery query)
    {
        var positionOf = PositionOf;
        var (cells, matches) = (query.CellsIn(Typed.IsFlat), new List<(double, TRow)>());
        if (cells.Count > Count)
        {
            AddMatches(Rows);
            return matches;
        }

        foreach (var cell in cells)
            AddMatches(InCell(cell));
        return matches;

        void AddMatches(OrderedMap<TKey, TRow> rows)
        {
            foreach (var row in rows)
            {
                if (query.Measure(positionOf(row)) is { } measure)
                    matches.Add((measure, row));
            }
        }
    }

    private int Compare((double Measure, TRow Row) left, (double Measure, TRow Row) right) =>
        left.Measure.CompareTo(right.Measure) is not 0 and var order
            ? order
            : Typed.Codec.Compare(_key(left.Row), _key(right.Row));
}
