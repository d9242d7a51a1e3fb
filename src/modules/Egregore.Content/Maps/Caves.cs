using Egregore.World;

namespace Egregore.Content.Maps;

/// <summary>
/// Ground that nobody built. A state is a height from solid over open to water, and neighbours differ by one at most:
/// so slopes are smooth, and every pond has a shore.
/// </summary>
internal static class Caves
{
    private const int Slope = 1;
    private const int Water = 5;
    private const int ChamberMin = 9;

    private static readonly WaveTiles _s_tiles = new(
        [34, 6, 12, 70, 5, 30],
        (left, right) => Math.Abs(left - right) <= 1,
        (top, bottom) => Math.Abs(top - bottom) <= 1
    );

    private static readonly ulong _s_closed = _s_tiles.Where(state => state <= Slope);

    /// <summary>Draws connected chambers with ponds. False if the wave gave up or left too little ground.</summary>
    public static bool TryDraw(Wave wave, Grid grid, List<int> sizes, DeterministicRandom random)
    {
        wave.Reset(_s_tiles, grid.Width, grid.Height);
        for (var cell = 0; cell < grid.Count; cell++)
        {
            if (grid.IsEdge(cell))
                wave.Allow(cell, _s_closed);
        }
        if (!wave.Collapse(random, coarse: 8))
            return false;
        for (var cell = 0; cell < grid.Count; cell++)
        {
            grid[cell] = wave[cell] switch
            {
                <= Slope => Tile.Wall,
                Water when HasWaterBeside(wave, cell, grid.Width) => Tile.Water,
                _ => Tile.Floor,
            };
        }
        return Connect(grid, sizes);
    }

    // Water never lies on the edge. A single tile of it is no pond.
    private static bool HasWaterBeside(Wave wave, int cell, int width) =>
        wave[cell - width] == Water
        || wave[cell - 1] == Water
        || wave[cell + 1] == Water
        || wave[cell + width] == Water;

    /// <summary>Fills the smallest chambers, and digs tunnels between the others.</summary>
    private static bool Connect(Grid grid, List<int> sizes)
    {
        grid.Split(sizes);
        var start = -1;
        for (var cell = 0; cell < grid.Count; cell++)
        {
            if (grid.RoomOf(cell) is >= 0 and var room)
            {
                if (sizes[room] < ChamberMin)
                    grid[cell] = Tile.Wall;
                else
                    start = cell;
            }
        }
        if (start < 0)
            return false;
        int ground;
        do ground = grid.Walk(start).Length;
        while (grid.Dig(Tile.Floor));
        return ground > grid.Count / 4;
    }
}
