namespace Egregore.Content.Maps;

/// <summary>
/// Generates the floor plan of a building. A wave's state is a piece of wall with the sides on which it continues, or a
/// floor tile with its position between two walls. So walls are one tile thick, and rooms at least three tiles wide.
/// </summary>
internal static class Halls
{
    private const int First = 0;
    private const int Last = 2;
    private const int WallBits = 16;

    // The sides on which a wall continues.
    private const int East = 1;
    private const int South = 2;
    private const int West = 4;
    private const int North = 8;

    // Straight walls, corners, branches and a crossing, then floors by column and row.
    private static readonly int[] States =
    [
        East | West,
        North | South,
        East | South,
        South | West,
        West | North,
        North | East,
        East | South | West,
        South | West | North,
        West | North | East,
        North | East | South,
        East | South | West | North,
        .. Enumerable.Range(WallBits, 9),
    ];

    private static readonly WaveTiles Tiles = new(
        [400, 400, 2, 2, 2, 2, 35, 35, 35, 35, 25, 300, 300, 300, 300, 300, 300, 300, 300, 300],
        (left, right) => Fits(States[left], States[right], East, West, floor => floor % 3),
        (top, bottom) => Fits(States[top], States[bottom], South, North, floor => floor / 3)
    );

    /// <summary>Draws rooms between walls, and doors that connect them. Returns false if that fails.</summary>
    public static bool TryDraw(Grid grid, DeterministicRandom random)
    {
        var wave = new Wave(Tiles, grid.Width, grid.Count);
        for (var x = 0; x < grid.Width; x++)
        {
            Close(x, North);
            Close(grid.Count - 1 - x, South);
        }
        for (var row = 0; row < grid.Count; row += grid.Width)
        {
            Close(row, West);
            Close(row + grid.Width - 1, East);
        }
        if (!wave.Collapse(random, coarse: 1))
            return false;
        foreach (var cell in grid.Cells)
            grid[cell] = IsWall(wave[cell]) ? Tile.Wall : Tile.Floor;
        return Doors.TryOpen(grid, random);

        void Close(int cell, int side) =>
            wave.Restrict(cell, Tiles.Where(state => IsWall(state) && (States[state] & side) == 0));
    }

    private static bool IsWall(int state) => States[state] < WallBits;

    private static bool IsStraight(int wall) => wall is (East | West) or (North | South);

    private static bool Fits(int one, int next, int forward, int back, Func<int, int> position)
    {
        if (one >= WallBits && next >= WallBits)
        {
            // Across a room, the order is a first tile, one or more middle tiles, and a last tile.
            var (from, to) = (position(one - WallBits), position(next - WallBits));
            return from != Last && to != First && (from != First || to != Last);
        }
        if (one >= WallBits)
            return position(one - WallBits) == Last && (next & back) == 0;
        return next >= WallBits
            ? position(next - WallBits) == First && (one & forward) == 0
            : (one & forward) != 0 && (next & back) != 0 && (IsStraight(one) || IsStraight(next));
    }
}
