using Egregore.World;

namespace Egregore.Content.Maps;

/// <summary>Doors between the rooms of a building.</summary>
internal static class Doors
{
    private const int SparePerMille = 25;
    private const int ClosedRoomMax = 24;

    /// <summary>
    /// Opens doors until every room can be reached, and a few more for ways around. Some small rooms behind a single
    /// door are filled, so that not every building is a full block. False if a room stays closed.
    /// </summary>
    public static bool TryOpen(Grid grid, List<int> sizes, DeterministicRandom random)
    {
        grid.Split(sizes);
        Span<int> groups = stackalloc int[sizes.Count];
        Span<int> doors = stackalloc int[sizes.Count];
        for (var room = 0; room < groups.Length; room++)
            groups[room] = room;
        var closed = sizes.Count - 1;

        // Coprime to the number of cells, so that each cell comes once, in an order without a pattern.
        var step = random.Next(grid.Count / 3, grid.Count / 2) | 1;
        while (grid.Count % step == 0 || Gcd(grid.Count, step) > 1)
            step += 2;
        var cell = random.Next(grid.Count);
        for (var i = 0; i < grid.Count; i++, cell = (cell + step) % grid.Count)
        {
            if (!TrySides(grid, cell, out var one, out var other))
                continue;
            var (from, to) = (GroupOf(groups, one), GroupOf(groups, other));
            if (from == to && !random.Chance(SparePerMille, 1000))
                continue;
            closed -= from == to ? 0 : 1;
            groups[from] = to;
            doors[one]++;
            doors[other]++;
            grid[cell] = Tile.Door;
        }
        if (closed > 0)
            return false;
        for (cell = 0; cell < grid.Count; cell++)
        {
            if (grid[cell] == Tile.Door && TrySides(grid, cell, out var one, out var other))
            {
                var single = doors[one] == 1 ? one : other;
                if (doors[single] == 1 && sizes[single] <= ClosedRoomMax && random.Chance(1, 3))
                {
                    doors[one]--;
                    doors[other]--;
                    grid[cell] = Tile.Wall;
                }
            }
        }
        for (cell = 0; cell < grid.Count; cell++)
        {
            if (grid.RoomOf(cell) is >= 0 and var room && doors[room] == 0)
                grid[cell] = Tile.Wall;
        }
        return true;
    }

    /// <summary>Whether a cell is a piece of wall that a door fits in, and the rooms on its two sides.</summary>
    private static bool TrySides(Grid grid, int cell, out int one, out int other)
    {
        (one, other) = (-1, -1);
        if (grid.IsEdge(cell) || grid.RoomOf(cell) >= 0)
            return false;
        var (up, down) = (grid.RoomOf(cell - grid.Width), grid.RoomOf(cell + grid.Width));
        var (left, right) = (grid.RoomOf(cell - 1), grid.RoomOf(cell + 1));
        var across = up >= 0 && down >= 0;
        if (across == (left >= 0 && right >= 0))
            return false;
        (one, other) = across ? (up, down) : (left, right);
        return across
            ? IsWall(grid, cell - 1) && IsWall(grid, cell + 1)
            : IsWall(grid, cell - grid.Width) && IsWall(grid, cell + grid.Width);
    }

    private static bool IsWall(Grid grid, int cell) => grid[cell] == Tile.Wall && grid.RoomOf(cell) < 0;

    private static int GroupOf(Span<int> groups, int room)
    {
        while (groups[room] != room)
            room = groups[room] = groups[groups[room]];
        return room;
    }

    private static int Gcd(int a, int b) => b == 0 ? a : Gcd(b, a % b);
}
