using System.Runtime.InteropServices;

namespace Egregore.Content.Maps;

/// <summary>A map that is being made, in buffers that are kept for the next one.</summary>
internal sealed class Grid
{
    private const int CountMax = MapRules.SideMax * MapRules.SideMax;

    private readonly Tile[] _tiles = new Tile[CountMax];
    private readonly int[] _steps = new int[CountMax];
    private readonly int[] _queue = new int[CountMax];
    private readonly int[] _from = new int[CountMax];
    private readonly int[] _rooms = new int[CountMax];

    public int Width { get; private set; }

    public int Height { get; private set; }

    public int Count => Width * Height;

    public ref Tile this[int cell] => ref _tiles[cell];

    private ReadOnlySpan<Tile> Tiles => _tiles.AsSpan(0, Count);

    public void Reset(int width, int height) => (Width, Height) = (width, height);

    /// <summary>The tiles as a map has them.</summary>
    public byte[] ToBytes() => MemoryMarshal.AsBytes(Tiles).ToArray();

    /// <summary>Whether a cell lies on the map's edge, which is always closed.</summary>
    public bool IsEdge(int cell) =>
        cell < Width || cell >= Count - Width || cell % Width == 0 || cell % Width == Width - 1;

    /// <summary>Whether a cell can be walked on.</summary>
    public bool IsWalkable(int cell) => MapRules.IsWalkable(_tiles[cell]);

    /// <summary>How many of the nine cells in and around a cell inside the edge can be walked on.</summary>
    public int Openness(int cell)
    {
        var open = 0;
        for (var row = cell - Width; row <= cell + Width; row += Width)
            open += (IsWalkable(row - 1) ? 1 : 0) + (IsWalkable(row) ? 1 : 0) + (IsWalkable(row + 1) ? 1 : 0);
        return open;
    }

    /// <summary>Whether the last <see cref="Walk"/> came to a cell.</summary>
    public bool IsReached(int cell) => _steps[cell] >= 0;

    /// <summary>Walks from a cell wherever steps lead. Gives the cells it came to, the farthest last.</summary>
    public ReadOnlySpan<int> Walk(int from)
    {
        _steps.AsSpan(0, Count).Fill(-1);
        _steps[from] = 0;
        _queue[0] = from;
        var reached = 1;
        for (var i = 0; i < reached; i++)
        {
            var cell = _queue[i];
            foreach (var next in (ReadOnlySpan<int>)[cell - Width, cell - 1, cell + 1, cell + Width])
            {
                if (_steps[next] < 0 && IsWalkable(next))
                {
                    _steps[next] = _steps[cell] + 1;
                    _queue[reached++] = next;
                }
            }
        }
        return _queue.AsSpan(0, reached);
    }

    /// <summary>The number of the room that a cell lies in, as <see cref="Split"/> counted; -1 for none.</summary>
    public int RoomOf(int cell) => _rooms[cell];

    /// <summary>Numbers the rooms, which are what steps lead through. Gives their sizes.</summary>
    public void Split(List<int> sizes)
    {
        sizes.Clear();
        _rooms.AsSpan(0, Count).Fill(-1);
        for (var cell = 0; cell < Count; cell++)
        {
            if (_rooms[cell] >= 0 || !IsWalkable(cell))
                continue;
            var room = Walk(cell);
            foreach (var each in room)
                _rooms[each] = sizes.Count;
            sizes.Add(room.Length);
        }
    }

    /// <summary>
    /// Digs from what the last <see cref="Walk"/> reached to the nearest ground that it did not. False if there is
    /// none.
    /// </summary>
    public bool Dig(Tile ground)
    {
        var seen = 0;
        for (var cell = 0; cell < Count; cell++)
        {
            _from[cell] = IsReached(cell) ? cell : -1;
            if (IsReached(cell))
                _queue[seen++] = cell;
        }
        for (var i = 0; i < seen; i++)
        {
            var cell = _queue[i];
            foreach (var next in (ReadOnlySpan<int>)[cell - Width, cell + 1, cell + Width, cell - 1])
            {
                if (_from[next] >= 0 || IsEdge(next))
                    continue;
                _from[next] = cell;
                if (!IsWalkable(next))
                {
                    _queue[seen++] = next;
                    continue;
                }
                for (var dug = cell; !IsReached(dug); dug = _from[dug])
                    _tiles[dug] = ground;
                return true;
            }
        }
        return false;
    }
}
