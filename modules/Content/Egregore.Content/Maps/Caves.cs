namespace Egregore.Content.Maps;

/// <summary>
/// Generates natural terrain. A wave's state is a height, from solid through open ground to water, and neighbours
/// differ by at most one. So slopes are smooth, and every pond has a shore.
/// </summary>
internal static class Caves
{
    private const int Slope = 1;
    private const int Water = 5;
    private const int ChamberMin = 9;

    private static readonly WaveTiles Tiles = new(
        [34, 6, 12, 70, 5, 30],
        (left, right) => Math.Abs(left - right) <= 1,
        (top, bottom) => Math.Abs(top - bottom) <= 1
    );

    /// <summary>Draws connected chambers with ponds. Returns false if that fails.</summary>
    public static bool TryDraw(Grid grid, DeterministicRandom random)
    {
        var (wave, solid, width) = (
            new Wave(Tiles, grid.Width, grid.Count),
            Tiles.Where(state => state <= Slope),
            grid.Width
        );
        foreach (var cell in grid.Cells.Where(grid.IsEdge))
            wave.Restrict(cell, solid);
        if (!wave.Collapse(random, coarse: 8))
            return false;
        foreach (var cell in grid.Cells)
        {
            grid[cell] = wave[cell] switch
            {
                <= Slope => Tile.Wall,
                // A single tile of water is not a pond.
                Water when new[] { -width, -1, 1, width }.Any(step => wave[cell + step] == Water) => Tile.Water,
                _ => Tile.Floor,
            };
        }
        return grid.Connect(ChamberMin, Tile.Wall, Tile.Floor) > grid.Count / 4;
    }
}
