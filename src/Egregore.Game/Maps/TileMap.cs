using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Egregore;

/// <summary>Says whether the door in a tile is open at a step's tick, usually by reading a row.</summary>
/// <param name="step">The tables at that tick.</param>
/// <param name="x">The tile's column.</param>
/// <param name="y">The tile's row.</param>
public delegate bool DoorRule(in StepContext step, int x, int y);

/// <summary>Returns a level's tiles at a step's tick, usually from a row; null for the map's own tiles.</summary>
/// <param name="step">The tables at that tick.</param>
public delegate string? LayoutRule(in StepContext step);

/// <summary>
/// A level for <see cref="TopDown"/> and <see cref="Platformer"/>, drawn as text. Each character is a tile of one unit.
/// </summary>
/// <remarks>
/// <c>#</c> is a wall, <c>+</c> a door, <c>-</c> a platform that only a platformer's falling players land on, and
/// <c>@</c> a spawn point. All other characters are free; the game can give them its own meanings. The build
/// makes one of each Tiled map in the project, as a property of the class <c>TiledMaps</c>.
/// </remarks>
public sealed class TileMap
{
    private const int Unit = 256;
    private const int SideMax = 10_000;

    private readonly string[] _rows;
    private TileMap? _replacement;

    /// <param name="text">The rows from top to bottom, one per line, all equally long.</param>
    /// <exception cref="ArgumentException">
    /// The rows differ in length, a side is not 1 to 10,000 tiles, or no tile is free.
    /// </exception>
    public TileMap(string text)
    {
        Text = text;
        _rows = text.Replace("\r", "", StringComparison.Ordinal).Split('\n');
        (Width, Height) = (_rows[0].Length, _rows.Length);
        if (Width is 0 or > SideMax || Height > SideMax)
            throw new ArgumentException($"The map is {Width} by {Height} tiles; each side must be 1 to {SideMax}.");
        for (var y = 0; y < Height; y++)
        {
            if (_rows[y].Length != Width)
                throw new ArgumentException($"Row {y} of the map has {_rows[y].Length} tiles, but row 0 has {Width}.");
        }

        Spawns = Find('@');
        if (Spawns.Count == 0)
            Spawns = Find(static tile => tile is not ('#' or '+'));
        if (Spawns.Count == 0)
            throw new ArgumentException("The map has no free tile for players to start in.");
    }

    /// <summary>
    /// Copies a map, so that an initializer can add rules: <c>new TileMap(TiledMaps.Cave) { IsOpen = IsDoorOpen }</c>.
    /// </summary>
    public TileMap(TileMap map)
        : this(map.Text) =>
        (Objects, IsOpen, Layout, HasAutomaticDoors) = (map.Objects, map.IsOpen, map.Layout, map.HasAutomaticDoors);

    /// <summary>The tiles in the constructor's format, as a <see cref="Layout"/> returns them.</summary>
    public string Text { get; }

    /// <summary>The objects of a Tiled map, in the order of their layers. Default: none.</summary>
    public IReadOnlyList<MapObject> Objects { get; init; } = [];

    /// <summary>The number of columns.</summary>
    public int Width { get; }

    /// <summary>The number of rows.</summary>
    public int Height { get; }

    /// <summary>Opens doors. Default null: they are closed.</summary>
    public DoorRule? IsOpen { get; init; }

    /// <summary>
    /// Replaces the tiles for players and obstacles, so that each room can have its own level. The world keeps this
    /// map's size and spawn points. Default null: the tiles never change.
    /// </summary>
    public LayoutRule? Layout { get; init; }

    /// <summary>
    /// Set it if your rules open a door when a player comes near. In a <see cref="TopDown"/> game, the paths of bots
    /// then lead through closed doors. Default false: they lead around them.
    /// </summary>
    public bool HasAutomaticDoors { get; init; }

    /// <summary>The centres of the spawn points, or of all free tiles if the map has none.</summary>
    internal IReadOnlyList<Position> Spawns { get; }

    /// <summary>The tile in a column and a row; a space outside the map.</summary>
    public char this[int x, int y]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => (uint)x < Width && (uint)y < Height ? _rows[y][x] : ' ';
    }

    /// <summary>
    /// Returns this map with different tiles, for rules that use a <see cref="Layout"/>. The last result is cached.
    /// </summary>
    /// <param name="text">The tiles, in the constructor's format; null returns this map.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public TileMap With(string? text) =>
        text is null ? this
        : _replacement is { } cached && cached.Text == text ? cached
        : _replacement = new TileMap(text);

    /// <summary>The tiles at a step's tick.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal TileMap At(in StepContext step) => With(Layout?.Invoke(step));

    /// <summary>The centres of all tiles with a character, row by row.</summary>
    public IReadOnlyList<Position> Find(char tile) => Find(one => one == tile);

    /// <summary>The objects that have this name, class or layer. Case matters.</summary>
    public IReadOnlyList<MapObject> FindObjects(string name)
    {
        List<MapObject> found = [];
        foreach (var one in Objects)
        {
            if (one.Name == name || one.Class == name || one.Layer == name)
                found.Add(one);
        }

        return found;
    }

    /// <summary>
    /// Whether a straight line touches no blocking tile, for line of sight and hitscan. It includes both ends' tiles.
    /// </summary>
    /// <param name="from">One end.</param>
    /// <param name="to">The other end.</param>
    /// <param name="isDoorOpen">Takes a door's column and row. Default null: all doors block the line.</param>
    public bool IsClear(Position from, Position to, Func<int, int, bool>? isDoorOpen = null) =>
        Raycast(from, to, isDoorOpen) is null;

    /// <summary>Finds where a straight line first meets a wall or a closed door, as for a shot's impact.</summary>
    /// <param name="from">The start.</param>
    /// <param name="to">The end.</param>
    /// <param name="isDoorOpen">Takes a door's column and row. Default null: all doors block the line.</param>
    /// <returns>
    /// The line's last free point, at most 1/256 unit from that tile; the start if its own tile blocks. Null if the
    /// line is clear.
    /// </returns>
    public Position? Raycast(Position from, Position to, Func<int, int, bool>? isDoorOpen = null)
    {
        // Amanatides and Woo, 1987, in integers: the line's next crossing of a column or of a row comes first.
        var (x, y) = (from.RawX >> 8, from.RawY >> 8);
        var (dx, dy) = (Math.Abs((long)to.RawX - from.RawX), Math.Abs((long)to.RawY - from.RawY));
        var (signX, signY) = (to.RawX > from.RawX ? 1 : -1, to.RawY > from.RawY ? 1 : -1);
        var toColumn = signX > 0 ? ((x + 1L) * Unit) - from.RawX : from.RawX - ((long)x * Unit);
        var toRow = signY > 0 ? ((y + 1L) * Unit) - from.RawY : from.RawY - ((long)y * Unit);
        var lead = (toColumn * dy) - (toRow * dx);
        // The last free tile, and the fraction of the line at which it leaves that tile.
        var (freeX, freeY, fraction) = (x, y, 0.0);
        while (this[x, y] != '#' && (this[x, y] != '+' || isDoorOpen?.Invoke(x, y) == true))
        {
            if ((x, y) == (to.RawX >> 8, to.RawY >> 8))
                return null;
            (freeX, freeY) = (x, y);
            if (y == to.RawY >> 8 || (x != to.RawX >> 8 && lead < 0))
                (x, lead, fraction, toColumn) = (x + signX, lead + (Unit * dy), toColumn / (double)dx, toColumn + Unit);
            else
                (y, lead, fraction, toRow) = (y + signY, lead - (Unit * dx), toRow / (double)dy, toRow + Unit);
        }

        return Position.FromRaw(Within(freeX, from.RawX, to.RawX), Within(freeY, from.RawY, to.RawY), from.RawZ);

        int Within(int tile, double start, double end) =>
            (int)Math.Clamp(Math.Round(start + ((end - start) * fraction)), tile * Unit, (tile * Unit) + (Unit - 1));
    }

    /// <summary>
    /// Moves a body as <see cref="TopDown"/> moves a player, for monsters, bots and a motion's step: a square of 3/4
    /// unit goes along x and then along y, and slides along walls and closed doors. It stays on the map.
    /// </summary>
    /// <param name="from">The body's centre.</param>
    /// <param name="to">Where it would be without walls.</param>
    /// <param name="isDoorOpen">Takes a door's column and row. Default null: all doors are closed.</param>
    /// <returns>Its new centre.</returns>
    public Position Slide(Position from, Position to, Func<int, int, bool>? isDoorOpen = null)
    {
        isDoorOpen ??= static (_, _) => false;
        var ((x, y), (toX, toY)) = (OnMap(from), OnMap(to));
        x += Sweep(default, Around(x), Around(y), toX - x, isVertical: false, isDoorOpen: isDoorOpen);
        y += Sweep(default, Around(y), Around(x), toY - y, isVertical: true, isDoorOpen: isDoorOpen);
        return Position.FromRaw(x, y, from.RawZ);

        (int, int) OnMap(Position at) => (Math.Clamp(at.RawX, 0, Width * Unit), Math.Clamp(at.RawY, 0, Height * Unit));
        static (int, int) Around(int centre) => (centre - MotionEffects.HalfWidth, centre + MotionEffects.HalfWidth);
    }

    /// <summary>Finds a short path for a body of the size of a player, as for the units of a strategy game.</summary>
    /// <param name="from">The start.</param>
    /// <param name="to">The goal.</param>
    /// <param name="isDoorOpen">Takes a door's column and row. Default null: all doors are closed.</param>
    /// <returns>
    /// The points to walk to in straight lines; at least one. The last is the goal. If that cannot be reached within a
    /// search of 2,048 tiles, it is the centre of the nearest tile that was found.
    /// </returns>
    public IReadOnlyList<Position> FindPath(Position from, Position to, Func<int, int, bool>? isDoorOpen = null)
    {
        var paths = new TilePaths(this, default, isDoorOpen ?? (static (_, _) => false));
        var (tiles, corners) = (paths.Search(from, to), new List<Position>());
        for (var i = 0; i < tiles.Count; i++)
            corners.Add(from = tiles[i = paths.Pull(from, tiles, i)]);
        return corners;
    }

    /// <summary>The first and the last point of a path within a step, and the work of finding them.</summary>
    internal (Position First, Position Last, int Reads) FindWay(in StepContext step, Position from, Position to)
    {
        var paths = new TilePaths(this, step);
        var tiles = paths.Search(from, to);
        return (tiles[paths.Pull(from, tiles, 0)], tiles[^1], paths.Reads);
    }

    internal bool IsWalkable(in StepContext step, Position from, Position to) =>
        new TilePaths(this, step).IsWalkable(from, to);

    /// <summary>
    /// For a point inside a wall, as after a change of the map: a move of at most a distance along one axis towards the
    /// nearest free tile. Null for any other point. All values are in 1/256 unit.
    /// </summary>
    internal (int X, int Y)? FindWayOut(in StepContext step, int x, int y, int distance)
    {
        const int TilesMax = 64;
        var (map, column, row) = (At(step), x >> 8, y >> 8);
        for (var tiles = 1; map[column, row] == '#' && tiles <= TilesMax; tiles++)
        {
            for (var dy = -tiles; dy <= tiles; dy++)
            {
                var dx = tiles - Math.Abs(dy);
                if (
                    (
                        IsFree(column - dx, row + dy) ? -dx
                        : IsFree(column + dx, row + dy) ? dx
                        : (int?)null
                    ) is
                    { } side
                )
                {
                    return side != 0 ? (Math.Sign(side) * distance, 0) : (0, Math.Sign(dy) * distance);
                }
            }
        }

        return null;

        bool IsFree(int tileX, int tileY) => (uint)tileX < Width && (uint)tileY < Height && map[tileX, tileY] != '#';
    }

    /// <summary>Whether a path may lead through a tile. <paramref name="isDoorOpen"/> replaces the step.</summary>
    internal bool IsWalkable(in StepContext step, int x, int y, Func<int, int, bool>? isDoorOpen = null) =>
        (uint)x < Width
        && (uint)y < Height
        && (isDoorOpen is null ? At(step) : this)[x, y] switch
        {
            '#' => false,
            '+' => isDoorOpen?.Invoke(x, y) ?? (HasAutomaticDoors || IsOpen?.Invoke(step, x, y) == true),
            _ => true,
        };

    /// <summary>Mixes the tiles into a motion's fingerprint, as in <c>Map.Hash(base.Fingerprint)</c>.</summary>
    /// <param name="hash">The fingerprint without the map.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ushort Hash(int hash)
    {
        foreach (var row in _rows)
        {
            foreach (var tile in row)
                hash = (hash * 251) + tile;
        }

        return (ushort)hash;
    }

    /// <summary>
    /// Returns how far a box can move along one axis, at most <paramref name="distance"/>. Tiles that it overlaps
    /// already do not stop it, so a player can leave a door that has closed on it. All lengths are in 1/256 unit.
    /// </summary>
    /// <param name="step">The context in which doors are evaluated.</param>
    /// <param name="along">The box on the axis of movement; the end is exclusive.</param>
    /// <param name="across">The box on the other axis.</param>
    /// <param name="distance">Negative for left and up.</param>
    /// <param name="isVertical">Whether the axis of movement is y.</param>
    /// <param name="landsOnPlatforms">Whether platforms stop it.</param>
    /// <param name="isDoorOpen">Replaces <see cref="IsOpen"/>, outside of a step.</param>
    internal int Sweep(
        in StepContext step,
        (int Start, int End) along,
        (int Start, int End) across,
        int distance,
        bool isVertical,
        bool landsOnPlatforms = false,
        Func<int, int, bool>? isDoorOpen = null
    )
    {
        var (direction, edge) = distance > 0 ? (1, along.End - 1) : (-1, along.Start);
        for (var line = edge >> 8; line != (edge + distance) >> 8; )
        {
            line += direction;
            for (var other = across.Start >> 8; other <= (across.End - 1) >> 8; other++)
            {
                var (x, y) = isVertical ? (other, line) : (line, other);
                var isSolid = (isDoorOpen is null ? At(step) : this)[x, y] switch
                {
                    '#' => true,
                    '+' => (isDoorOpen?.Invoke(x, y) ?? IsOpen?.Invoke(step, x, y)) != true,
                    '-' => landsOnPlatforms,
                    _ => false,
                };
                if (isSolid)
                    return distance > 0 ? (line * Unit) - along.End : ((line + 1) * Unit) - along.Start;
            }
        }

        return distance;
    }

    /// <summary>
    /// Corner correction: the smallest shift to the side that takes a box past the corner that has stopped it; 0 if
    /// none within <paramref name="shiftMax"/> does. The other parameters are those of <see cref="Sweep"/>.
    /// </summary>
    internal int Sidestep(
        in StepContext step,
        (int Start, int End) along,
        (int Start, int End) across,
        int distance,
        bool isVertical,
        int shiftMax
    )
    {
        // These put the box's edges on the borders of tiles.
        var (forward, back) = (-across.Start & (Unit - 1), -(across.End & (Unit - 1)));
        var stopped = Sweep(step, along, across, distance, isVertical);
        if (stopped == distance)
            return 0;
        foreach (var shift in (ReadOnlySpan<int>)(forward <= -back ? [forward, back] : [back, forward]))
        {
            if (
                Math.Abs(shift) <= shiftMax
                && Sweep(step, across, along, shift, !isVertical) == shift
                && Sweep(step, along, (across.Start + shift, across.End + shift), distance, isVertical) != stopped
            )
            {
                return shift;
            }
        }

        return 0;
    }

    /// <summary>Whether a tile stops obstacles: a wall, a closed door, or a platform if those count.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool StopsObstacles(in StepContext step, int x, int y, bool hasPlatforms) =>
        At(step)[x, y] switch
        {
            '#' => true,
            '+' => IsOpen?.Invoke(step, x, y) != true,
            '-' => hasPlatforms,
            _ => false,
        };

    private List<Position> Find(Func<char, bool> isWanted)
    {
        List<Position> found = [];
        for (var y = 0; y < Height; y++)
        {
            for (var x = 0; x < Width; x++)
            {
                if (isWanted(_rows[y][x]))
                    found.Add(Position.FromRaw((x * Unit) + (Unit / 2), (y * Unit) + (Unit / 2), 0));
            }
        }

        return found;
    }
}
