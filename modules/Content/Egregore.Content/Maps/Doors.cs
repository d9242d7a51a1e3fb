namespace Egregore.Content.Maps;

/// <summary>Connects the rooms of a building by a random spanning tree of doors (Kruskal), and a few loops.</summary>
internal static class Doors
{
    private const int LoopsPerMille = 25;
    private const int FilledRoomMax = 24;

    /// <summary>Opens the doors, and fills some small dead ends. Returns false if a room stays closed.</summary>
    public static bool TryOpen(Grid grid, DeterministicRandom random)
    {
        var rooms = grid.FindRooms(out var roomOf);
        var (groups, doors) = (Enumerable.Range(0, rooms.Count).ToArray(), new int[rooms.Count]);

        // A stride that is coprime to the number of cells visits each once, in an order without a pattern.
        var stride = random.Next(grid.Count / 3, grid.Count / 2) | 1;
        while (Gcd(grid.Count, stride) > 1)
            stride += 2;
        var first = random.Next(grid.Count);
        foreach (var cell in grid.Cells.Select(i => (first + (i * stride)) % grid.Count))
        {
            if (SidesOf(cell) is not var (one, other))
                continue;
            if (groups[one] == groups[other] && !random.Chance(LoopsPerMille, 1000))
                continue;
            groups.AsSpan().Replace(groups[one], groups[other]);
            SetDoor(cell, one, other, isOpen: true);
        }
        if (groups.Distinct().Count() > 1)
            return false;

        foreach (var cell in grid.Cells.Where(cell => grid[cell] == Tile.Door))
        {
            if (SidesOf(cell) is not var (one, other))
                continue;
            var deadEnd = doors[one] == 1 ? one : other;
            if (doors[deadEnd] == 1 && rooms[deadEnd].Count <= FilledRoomMax && random.Chance(1, 3))
                SetDoor(cell, one, other, isOpen: false);
        }
        foreach (var cell in rooms.Where((_, room) => doors[room] == 0).SelectMany(room => room))
            grid[cell] = Tile.Wall;
        return true;

        void SetDoor(int cell, int one, int other, bool isOpen)
        {
            doors[one] += isOpen ? 1 : -1;
            doors[other] += isOpen ? 1 : -1;
            grid[cell] = isOpen ? Tile.Door : Tile.Wall;
        }

        // The rooms on both sides of a piece of straight wall; null for any other cell.
        (int, int)? SidesOf(int cell) =>
            grid.IsEdge(cell) || roomOf[cell] >= 0 ? null : Across(cell, grid.Width, 1) ?? Across(cell, 1, grid.Width);

        (int, int)? Across(int cell, int through, int along) =>
            roomOf[cell - through] >= 0
            && roomOf[cell + through] >= 0
            && grid[cell - along] == Tile.Wall
            && grid[cell + along] == Tile.Wall
                ? (roomOf[cell - through], roomOf[cell + through])
                : null;
    }

    private static int Gcd(int a, int b) => b == 0 ? a : Gcd(b, a % b);
}
