namespace Egregore.Content.Maps;

/// <summary>The tiles of a map, row by row. Its searches require that no tile on the edge is walkable.</summary>
internal sealed class Grid(int width, byte[] tiles)
{
    public int Width => width;

    public int Count => tiles.Length;

    public byte[] Bytes => tiles;

    public IEnumerable<int> Cells => Enumerable.Range(0, Count);

    public Tile this[int cell]
    {
        get => (Tile)tiles[cell];
        set => tiles[cell] = (byte)value;
    }

    /// <summary>Whether players can walk on a tile.</summary>
    public static bool IsGround(Tile tile) =>
        tile is Tile.Floor or Tile.Door or Tile.Entry or Tile.Exit or Tile.Treasure or Tile.Grass;

    public bool IsEdge(int cell) =>
        cell < width || cell >= Count - width || cell % width == 0 || cell % width == width - 1;

    public bool IsWalkable(int cell) => IsGround(this[cell]);

    /// <summary>Whether a cell has obstacles on two opposite sides, and ground on the others.</summary>
    public bool IsDoorway(int cell) =>
        IsWalkable(cell - width) == IsWalkable(cell + width)
        && IsWalkable(cell - 1) == IsWalkable(cell + 1)
        && IsWalkable(cell - width) != IsWalkable(cell - 1);

    /// <summary>The number of cells in the square of a radius around a cell whose tiles match.</summary>
    public int CountAround(int cell, int radius, Func<Tile, bool> matches)
    {
        var (y, x) = Math.DivRem(cell, width);
        var count = 0;
        for (var row = Math.Max(0, y - radius); row <= Math.Min((Count / width) - 1, y + radius); row++)
        {
            for (var column = Math.Max(0, x - radius); column <= Math.Min(width - 1, x + radius); column++)
                count += matches(this[(row * width) + column]) ? 1 : 0;
        }
        return count;
    }

    /// <summary>The cells that can be reached from one, in breadth-first order.</summary>
    public List<int> Reach(int from)
    {
        var (reached, isSeen) = (new List<int> { from }, new bool[Count]);
        isSeen[from] = true;
        for (var i = 0; i < reached.Count; i++)
        {
            foreach (
                var next in (ReadOnlySpan<int>)[reached[i] - width, reached[i] - 1, reached[i] + 1, reached[i] + width]
            )
            {
                if (!isSeen[next] && IsWalkable(next))
                    reached.Add(next);
                isSeen[next] = true;
            }
        }
        return reached;
    }

    /// <summary>The connected rooms, and each cell's index among them, or -1.</summary>
    public List<List<int>> FindRooms(out int[] roomOf)
    {
        var rooms = new List<List<int>>();
        Array.Fill(roomOf = new int[Count], -1);
        for (var cell = 0; cell < Count; cell++)
        {
            if (roomOf[cell] >= 0 || !IsWalkable(cell))
                continue;
            rooms.Add(Reach(cell));
            foreach (var inside in rooms[^1])
                roomOf[inside] = rooms.Count - 1;
        }
        return rooms;
    }

    /// <summary>Fills small rooms, digs tunnels between the others, and returns the area of the ground.</summary>
    public int Connect(int roomMin, Tile solid, Tile ground)
    {
        foreach (var cell in FindRooms(out _).Where(room => room.Count < roomMin).SelectMany(room => room))
            this[cell] = solid;
        if (Cells.LastOrDefault(IsWalkable, -1) is not (>= 0 and var start))
            return 0;
        while (TryDig(Reach(start), ground)) { }
        return Reach(start).Count;
    }

    /// <summary>Digs the shortest tunnel from some cells to other ground. Returns false if there is none.</summary>
    private bool TryDig(List<int> reached, Tile ground)
    {
        var from = new int?[Count];
        reached.Sort();
        reached.ForEach(cell => from[cell] = cell);
        for (var queue = new Queue<int>(reached); queue.TryDequeue(out var cell); )
        {
            foreach (var next in (ReadOnlySpan<int>)[cell - width, cell + 1, cell + width, cell - 1])
            {
                if (from[next] is not null || IsEdge(next))
                    continue;
                if (IsWalkable(next))
                {
                    for (; from[cell] != cell; cell = from[cell]!.Value)
                        this[cell] = ground;
                    return true;
                }
                from[next] = cell;
                queue.Enqueue(next);
            }
        }
        return false;
    }
}
