using System.ComponentModel;

namespace Egregore.World.Zones;

/// <summary>
/// The world as one zone knows it: a grid of squares, some of whose quadrants are zones of their own. Square (0, 0) is
/// centred on the world's origin.
/// </summary>
/// <remarks>
/// It is exact for the zone's own region, whose ownership records are in its journal. The rest comes from other zones
/// and may be out of date, but always names a zone that knows more. Use it on the world's thread only.
/// </remarks>
/// <param name="sideCells">The side length of a grid square in cells, at least 1.</param>
/// <param name="here">The zone whose map this is.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ZoneMap(int sideCells, ZoneId here)
{
    private const int RemoteMax = 4_096;

    private readonly Dictionary<ZoneId, uint> _local = [];
    private readonly Dictionary<ZoneId, uint> _remote = [];

    /// <summary>The zone whose map this is.</summary>
    public ZoneId Here => here;

    /// <summary>Increases whenever a border moves.</summary>
    public long Version { get; private set; }

    /// <summary>The quadrants of this zone that are currently separate zones.</summary>
    public IEnumerable<ZoneId> SplitOff => QuadrantsOf(here).Where(IsZone);

    /// <summary>Whether a square is currently a separate zone. Top-level squares always are.</summary>
    public bool IsZone(ZoneId square)
    {
        if (square.Depth == 0)
        {
            return true;
        }
        if (IsLocal(square))
        {
            return NumberOf(square) % 2 == 1;
        }
        var isKnown = _remote.TryGetValue(square, out var number);
        var up = here.Depth - square.Depth;
        // A zone is not merged while one of its quadrants is split off.
        var isAbove = up > 0 && here.X >> up == square.X && here.Z >> up == square.Z;
        return number % 2 == 1 || (isAbove && (!isKnown || IsZone(here)));
    }

    /// <summary>The zone of a cell.</summary>
    public ZoneId Of(Cell cell)
    {
        var zone = SquareOf(cell, 0);
        while (HasQuadrants(zone) && SquareOf(cell, zone.Depth + 1) is var quadrant && IsZone(quadrant))
        {
            zone = quadrant;
        }
        return zone;
    }

    /// <summary>
    /// A cell's distance from a zone's region, in cells: 0 inside, and the largest number if the zone has no region.
    /// </summary>
    public long Outside(ZoneId zone, Cell cell)
    {
        var cells = long.MaxValue;
        if (!IsZone(zone))
        {
            return cells;
        }
        if (Version == 0 || !HasQuadrants(zone))
        {
            return OutsideSquare(zone, cell);
        }
        for (var i = 0; i < ZoneId.Quadrants; i++)
        {
            if (!IsZone(zone.Quadrant(i)))
            {
                cells = Math.Min(cells, OutsideSquare(zone.Quadrant(i), cell));
            }
        }
        return cells;
    }

    /// <summary>The cells of this zone that lie within the given number of cells of another zone.</summary>
    public IEnumerable<Cell> Strip(ZoneId other, int cells) =>
        RegionsOf(here).SelectMany(own => RegionsOf(other).SelectMany(next => Strip(own, next, cells))).Distinct();

    /// <summary>
    /// The other zones whose regions are within a distance of a cell. The distance is at most a square's side.
    /// </summary>
    public IEnumerable<ZoneId> Near(Cell cell, int cells)
    {
        var middle = SquareOf(cell, 0);
        return Enumerable
            .Range(0, 9)
            .SelectMany(i => Within(new ZoneId(middle.X + (i % 3) - 1, middle.Z + (i / 3) - 1)))
            .Where(zone => zone != here && Outside(zone, cell) <= cells);

        IEnumerable<ZoneId> Within(ZoneId square) =>
            IsZone(square) && OutsideSquare(square, cell) <= cells
                ? QuadrantsOf(square).SelectMany(Within).Prepend(square)
                : [];
    }

    /// <summary>
    /// The quadrants that are worth splitting off, starting with the one that has closest to half of the players. Empty
    /// if all players are in one smallest square, since no border could separate them.
    /// </summary>
    /// <param name="players">Each player's cell.</param>
    /// <param name="sideCellsMin">The minimum side length of a zone, in cells.</param>
    public IReadOnlyList<ZoneId> QuadrantsToSplit(IEnumerable<Cell> players, int sideCellsMin)
    {
        var smallest = here;
        while (HasQuadrants(smallest) && SideOf(smallest) / 2 >= sideCellsMin)
        {
            smallest = smallest.Quadrant(0);
        }
        var own = players.Where(cell => Of(cell) == here).ToArray();
        if (own.DistinctBy(cell => SquareOf(cell, smallest.Depth)).Count() < 2)
        {
            return [];
        }
        return
        [
            .. own.GroupBy(cell => SquareOf(cell, here.Depth + 1))
                .OrderBy(quadrant => (Math.Abs(own.Length - (2 * quadrant.Count())), quadrant.Key.X, quadrant.Key.Z))
                .Select(quadrant => quadrant.Key),
        ];
    }

    /// <summary>The side length of a square, in cells.</summary>
    public int SideOf(ZoneId square) => sideCells >> square.Depth;

    /// <summary>
    /// Whether this zone's journal has the ownership record of a square: its own, and those of its quadrants.
    /// </summary>
    internal bool IsLocal(ZoneId square) =>
        square.Depth > 0 && HasQuadrants(square.Parent) && (square == here || square.Parent == here);

    internal uint NumberOf(ZoneId square) => _local.GetValueOrDefault(square);

    /// <summary>Loads the ownership records from this zone's journal.</summary>
    internal void LoadLocal(IReadOnlyCollection<Ownership> ownerships)
    {
        if (
            ownerships.Count == _local.Count
            && ownerships.All(ownership => NumberOf(ownership.Quadrant) == ownership.Number)
        )
        {
            return;
        }
        _local.Clear();
        foreach (var ownership in ownerships)
        {
            _local.Add(ownership.Quadrant, ownership.Number);
        }
        Version++;
    }

    /// <summary>Applies an ownership record of another zone's region, if it is newer than the known one.</summary>
    internal void ApplyRemote(Ownership ownership)
    {
        if (ownership.Number <= _remote.GetValueOrDefault(ownership.Quadrant))
        {
            return;
        }
        if (_remote.Count >= RemoteMax)
        {
            // Neighbours repeat their ownership records with each message.
            _remote.Clear();
        }
        _remote[ownership.Quadrant] = ownership.Number;
        Version++;
    }

    /// <summary>How far a cell lies outside of a square, regardless of which zones own its quadrants.</summary>
    internal long OutsideSquare(ZoneId square, Cell cell)
    {
        var side = SideOf(square);
        var (x, z) = (cell.X - From(square.X, side), cell.Z - From(square.Z, side));
        return Math.Max(0, Math.Max(-Math.Min(x, z), Math.Max(x, z) - side + 1));
    }

    private bool HasQuadrants(ZoneId square) => square.Depth < ZoneId.DepthMax && sideCells % (2 << square.Depth) == 0;

    private IEnumerable<ZoneId> QuadrantsOf(ZoneId square) =>
        HasQuadrants(square) ? Enumerable.Range(0, ZoneId.Quadrants).Select(square.Quadrant) : [];

    private IEnumerable<ZoneId> RegionsOf(ZoneId zone) =>
        !IsZone(zone) ? []
        : QuadrantsOf(zone).Any(IsZone) ? QuadrantsOf(zone).Where(quadrant => !IsZone(quadrant))
        : [zone];

    private ZoneId SquareOf(Cell cell, int depth) => new(Of(cell.X, depth), Of(cell.Z, depth), depth);

    private int Of(int cell, int depth) =>
        (int)Math.Floor(((long)cell + (sideCells / 2)) / (double)(sideCells >> depth));

    private long From(int square, int side) => ((long)square * side) - (sideCells / 2);

    private IEnumerable<Cell> Strip(ZoneId square, ZoneId other, int cells)
    {
        var (side, otherSide) = (SideOf(square), SideOf(other));
        for (var (x, toX) = Span(square.X, other.X); x < toX; x++)
        {
            for (var (z, toZ) = Span(square.Z, other.Z); z < toZ; z++)
            {
                yield return new Cell((int)x, (int)z);
            }
        }

        (long From, long To) Span(int own, int next) =>
            (
                Math.Max(From(own, side), From(next, otherSide) - cells),
                Math.Min(From(own, side) + side, From(next, otherSide) + otherSide + cells)
            );
    }
}
