using System.ComponentModel;

namespace Egregore.World.Zones;

/// <summary>The world as a grid of square zones. Zone (0, 0) is centred on the world's origin.</summary>
/// <param name="sideCells">The side length of a zone in cells, at least 1.</param>
/// <param name="here">The zone whose map this is.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ZoneMap(int sideCells, ZoneId here)
{
    /// <summary>The zone whose map this is.</summary>
    public ZoneId Here => here;

    /// <summary>The zone of a cell.</summary>
    public ZoneId Of(Cell cell) => new(SquareOf(cell.X), SquareOf(cell.Z));

    /// <summary>A cell's distance from a zone, in cells; 0 inside.</summary>
    public long Outside(ZoneId zone, Cell cell)
    {
        var (x, z) = (cell.X - FirstCellOf(zone.X), cell.Z - FirstCellOf(zone.Z));
        return Math.Max(0, Math.Max(-Math.Min(x, z), Math.Max(x, z) - sideCells + 1));
    }

    /// <summary>The cells of this zone that lie within the given number of cells of another zone.</summary>
    public IEnumerable<Cell> Strip(ZoneId other, int cells)
    {
        for (var (x, toX) = Span(here.X, other.X); x < toX; x++)
        {
            for (var (z, toZ) = Span(here.Z, other.Z); z < toZ; z++)
                yield return new Cell((int)x, (int)z);
        }

        (long From, long To) Span(int own, int next) =>
            (
                Math.Max(FirstCellOf(own), FirstCellOf(next) - cells),
                Math.Min(FirstCellOf(own), FirstCellOf(next) + cells) + sideCells
            );
    }

    /// <summary>The other zones within a distance of a cell. The distance is at most a zone's side.</summary>
    public IEnumerable<ZoneId> Near(Cell cell, int cells)
    {
        var middle = Of(cell);
        return Enumerable
            .Range(0, 9)
            .Select(i => new ZoneId(middle.X + (i % 3) - 1, middle.Z + (i / 3) - 1))
            .Where(zone => zone != here && Outside(zone, cell) <= cells);
    }

    private int SquareOf(int cell) => (int)Math.Floor(((long)cell + (sideCells / 2)) / (double)sideCells);

    private long FirstCellOf(int square) => ((long)square * sideCells) - (sideCells / 2);
}
