using Egregore.World;

namespace Egregore.Content.Maps;

/// <summary>
/// The floor plan of a building. A state is a piece of wall, told by the sides on which it goes on, or floor, told by
/// its place between two walls: so walls are one tile thick, and every room is at least three tiles wide and high.
/// </summary>
internal static class Halls
{
    private const int First = 0;
    private const int Last = 2;
    private const int WallBits = 16;

    // A wall goes on to these sides.
    private const int East = 1;
    private const int South = 2;
    private const int West = 4;
    private const int North = 8;

    // Straight walls, corners, branches and a crossing, then floors by column and row.
    private static readonly int[] _s_states =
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

    private static readonly WaveTiles _s_tiles = new(
        [400, 400, 2, 2, 2, 2, 35, 35, 35, 35, 25, 300, 300, 300, 300, 300, 300, 300, 300, 300],
        (left, right) => Fits(_s_states[left], _s_states[right], East, West, floor => floor % 3),
        (top, bottom) => Fits(_s_states[top], _s_states[bottom], South, North, floor => floor / 3)
    );

    private static readonly ulong _s_notUp = _s_tiles.Where(state => IsWall(state) && (_s_states[state] & North) == 0);
    private static readonly ulong _s_notDown = _s_tiles.Where(state =>
        IsWall(state) && (_s_states[state] & South) == 0
    );
    private static readonly ulong _s_notLeft = _s_tiles.Where(state => IsWall(state) && (_s_states[state] & West) == 0);
    private static readonly ulong _s_notRight = _s_tiles.Where(state =>
        IsWall(state) && (_s_states[state] & East) == 0
    );

    /// <summary>Draws rooms between walls, and doors that connect them. False if the wave gave up.</summary>
    public static bool TryDraw(Wave wave, Grid grid, List<int> sizes, DeterministicRandom random)
    {
        wave.Reset(_s_tiles, grid.Width, grid.Height);
        for (var x = 0; x < grid.Width; x++)
        {
            wave.Allow(x, _s_notUp);
            wave.Allow(grid.Count - 1 - x, _s_notDown);
        }
        for (var row = 0; row < grid.Count; row += grid.Width)
        {
            wave.Allow(row, _s_notLeft);
            wave.Allow(row + grid.Width - 1, _s_notRight);
        }
        if (!wave.Collapse(random, coarse: 1))
            return false;
        for (var cell = 0; cell < grid.Count; cell++)
            grid[cell] = IsWall(wave[cell]) ? Tile.Wall : Tile.Floor;
        return Doors.TryOpen(grid, sizes, random);
    }

    private static bool IsWall(int state) => _s_states[state] < WallBits;

    private static bool IsStraight(int wall) => wall is (East | West) or (North | South);

    private static bool Fits(int one, int next, int forward, int back, Func<int, int> place)
    {
        if (one >= WallBits && next >= WallBits)
        {
            // A room's first tile is followed by one in the middle, and so is each of these, or by the last.
            var (from, to) = (place(one - WallBits), place(next - WallBits));
            return from != Last && to != First && (from != First || to != Last);
        }
        if (one >= WallBits)
            return place(one - WallBits) == Last && (next & back) == 0;
        return next >= WallBits
            ? place(next - WallBits) == First && (one & forward) == 0
            : (one & forward) != 0 && (next & back) != 0 && (IsStraight(one) || IsStraight(next));
    }
}
