using Egregore.Npcs.Protocol;
using Egregore.World;

namespace Egregore.Npcs;

/// <summary>
/// A* (Hart, Nilsson and Raphael, 1968) over the squares of <see cref="IMotion.GroundHeight"/>, within a window of 256
/// by 256. A path is a direction for each step. Diagonal steps do not cut corners.
/// </summary>
/// <param name="motion">Describes the ground.</param>
/// <param name="world">The rows on which the ground depends.</param>
internal sealed class Navigator(IMotion motion, Database world)
{
    public const int Side = 256;
    public const int StepsMax = 1_024;
    public const int SquaresMax = 32_768;
    public const int TileLifeMs = 10_000;

    private const short Wall = short.MinValue;

    // A target beyond this distance is approached in stages.
    private const int ReachMax = 160;
    private const int StageWithin = 8;

    // The ground is sampled in tiles of 16 by 16 squares.
    private const int Tiles = Side / 16;
    private const int TilesMax = 4_096;

    [ThreadStatic]
    private static Scratch? _s_scratch;

    private readonly Dictionary<(int X, int Z, int Level), Tile> _tiles = [];
    private readonly short[]?[] _window = new short[Tiles * Tiles][];
    private (int X, int Z) _origin;
    private int _level;
    private long _nowMs;

    /// <summary>The eight directions, the four straight ones first.</summary>
    public static (int X, int Z)[] Directions { get; } =
    [(1, 0), (0, 1), (-1, 0), (0, -1), (1, 1), (-1, 1), (-1, -1), (1, -1)];

    /// <summary>The number of squares that it has visited or sampled so far.</summary>
    public long Work { get; set; }

    /// <summary>The number of squares that the last search has visited.</summary>
    public int Visited { get; private set; }

    public static (int X, int Z) SquareOf(IMotion motion, Position at) =>
        (at.RawX >> 8, (motion.IsFlat ? at.RawY : at.RawZ) >> 8);

    /// <summary>
    /// The path to a route's target, or to the nearest square that can be reached. Empty if a straight line is free.
    /// Null if no step leads any closer.
    /// </summary>
    /// <param name="from">Where the NPC is.</param>
    /// <param name="route">Where it goes.</param>
    /// <param name="nowMs">The server's clock.</param>
    /// <param name="obstacles">Squares that count as walls in this search.</param>
    /// <param name="squaresMax">The search ends when it has visited this many.</param>
    public ReadOnlyMemory<byte>? Find(
        Position from,
        Route route,
        long nowMs,
        ReadOnlySpan<(int X, int Z)> obstacles = default,
        int squaresMax = SquaresMax
    )
    {
        var (start, (goalX, goalZ)) = (SquareOf(motion, from), motion.Ground(route.Target.ToPosition()));
        var within = (route.Within / (double)Position.RawPerUnit) - Walker.Slack;
        var stages = Math.Max(Math.Abs(goalX - start.X), Math.Abs(goalZ - start.Z)) / ReachMax;
        if (stages > 1)
        {
            (goalX, goalZ) = (start.X + ((goalX - start.X) / stages), start.Z + ((goalZ - start.Z) / stages));
            within = StageWithin;
        }

        var middle = (X: (int)((start.X + goalX) / 2), Z: (int)((start.Z + goalZ) / 2));
        Open(
            (middle.X - (Side / 2)) & ~15,
            (middle.Z - (Side / 2)) & ~15,
            LevelOf(from, route.Target.ToPosition()),
            nowMs
        );
        foreach (var square in obstacles)
        {
            if (square != start)
                Block(square.X - _origin.X, square.Z - _origin.Z);
        }

        var (x, z) = motion.Ground(from);
        var goal = new Disc(goalX - _origin.X, goalZ - _origin.Z, within);
        if (stages <= 1 && IsStraight(x - _origin.X, z - _origin.Z, goal.X, goal.Z))
            return ReadOnlyMemory<byte>.Empty;
        // A search for a target inside a wall would visit everything.
        if (!HasGround(goal))
            return null;
        return Search(start.X - _origin.X, start.Z - _origin.Z, goal, squaresMax);
    }

    public Trip TripOf(Position from, Route route)
    {
        var target = route.Target.ToPosition();
        return new Trip(SquareOf(motion, from), SquareOf(motion, target), LevelOf(from, target));
    }

    /// <summary>Copies the rectangle around the tiles that the last search has used.</summary>
    public GroundPatch CopyGround()
    {
        var used = Enumerable.Range(0, _window.Length).Where(tile => _window[tile] is not null).ToArray();
        var (left, right) = (used.Min(tile => tile % Tiles) * 16, (used.Max(tile => tile % Tiles) + 1) * 16);
        var (top, bottom) = (used[0] / Tiles * 16, ((used[^1] / Tiles) + 1) * 16);
        var width = right - left;
        var heights = new byte[width * (bottom - top)];
        for (var i = 0; i < heights.Length; i++)
        {
            var height = Height(left + (i % width), top + (i / width)) + 128;
            heights[i] = (byte)(height is > 0 and <= byte.MaxValue ? height : 0);
        }

        return new GroundPatch((_origin.X + left, _origin.Z + top), width, _level, heights);
    }

    /// <summary>Samples the ground around an NPC again, since it may have changed.</summary>
    public void Invalidate(Position here, Position target)
    {
        var (x, z) = SquareOf(motion, here);
        for (var corner = 0; corner < 4; corner++)
        {
            var (dx, dz) = Directions[4 + corner];
            _tiles.Remove(((x + (2 * dx)) >> 4, (z + (2 * dz)) >> 4, LevelOf(here, target)));
        }
    }

    private static bool CanStep(int from, int to) =>
        to != Wall && (from == Wall || (to - from <= GroundPatch.ClimbMax && from - to <= GroundPatch.DropMax));

    private static int Estimate(int dx, int dz) =>
        (10 * Math.Max(Math.Abs(dx), Math.Abs(dz))) + (4 * Math.Min(Math.Abs(dx), Math.Abs(dz)));

    /// <summary>The lower end selects the floor. Two heights share their tiles.</summary>
    private int LevelOf(Position from, Position to) => motion.IsFlat ? 0 : (Math.Min(from.RawY, to.RawY) >> 8) & ~1;

    private void Open(int x, int z, int level, long nowMs)
    {
        Array.Clear(_window);
        (_origin, _level, _nowMs, Visited) = ((x, z), level, nowMs, 0);
    }

    private void Block(int x, int z)
    {
        if (Height(x, z) == Wall)
            return;
        // The cached tile is shared with other searches.
        ref var tile = ref _window[((z >> 4) * Tiles) + (x >> 4)];
        tile = [.. tile!];
        tile[((z & 15) << 4) | (x & 15)] = Wall;
    }

    /// <summary>Whether a body can follow a line. It tests the body's corners at every half unit.</summary>
    private bool IsStraight(double x, double z, double toX, double toZ)
    {
        const double HalfWidth = 0.37;
        var samples = 1 + (int)(2 * Math.Max(Math.Abs(toX - x), Math.Abs(toZ - z)));
        var height = Height((int)x, (int)z);
        for (var i = 1; i <= samples; i++)
        {
            var (atX, atZ) = (x + ((toX - x) * i / samples), z + ((toZ - z) * i / samples));
            Work++;
            for (var corner = 4; corner < 8; corner++)
            {
                var (dx, dz) = Directions[corner];
                if (!CanStep(height, Height((int)(atX + (dx * HalfWidth)), (int)(atZ + (dz * HalfWidth)))))
                    return false;
            }

            height = Height((int)atX, (int)atZ);
        }

        return true;
    }

    private bool HasGround(Disc goal)
    {
        var reach = (int)Math.Min(goal.Radius + 1, StageWithin + 1);
        for (var z = (int)goal.Z - reach; z <= (int)goal.Z + reach; z++)
        {
            for (var x = (int)goal.X - reach; x <= (int)goal.X + reach; x++)
            {
                if (goal.Contains(x, z) && Height(x, z) != Wall)
                    return true;
            }
        }

        return goal.Radius >= StageWithin;
    }

    private ReadOnlyMemory<byte>? Search(int startX, int startZ, Disc goal, int squaresMax)
    {
        var scratch = _s_scratch ??= new Scratch();
        var (open, squares, search) = (scratch.Open, scratch.Squares, ++scratch.Search);
        var (start, goalX, goalZ) = ((startZ * Side) + startX, (int)goal.X, (int)goal.Z);
        var (best, bestLeft) = (start, Estimate(goalX - startX, goalZ - startZ));
        open.Clear();
        squares[start] = new Square(search, 0, 0, IsClosed: false);
        open.Enqueue(start, 0);
        Span<bool> isFree = stackalloc bool[4];
        while (Visited < squaresMax && open.TryDequeue(out var at, out _))
        {
            if (squares[at].IsClosed)
                continue;
            squares[at] = squares[at] with { IsClosed = true };
            var (x, z) = (at % Side, at / Side);
            (Visited, Work) = (Visited + 1, Work + 1);
            if (goal.Contains(x, z))
                return at == start ? ReadOnlyMemory<byte>.Empty : Trace(squares, start, at);
            if (Estimate(goalX - x, goalZ - z) is var remaining && remaining < bestLeft)
                (best, bestLeft) = (at, remaining);
            var height = Height(x, z);
            for (var direction = 0; direction < 8; direction++)
            {
                var (toX, toZ) = (x + Directions[direction].X, z + Directions[direction].Z);
                var canStep =
                    direction < 4
                        ? isFree[direction] = CanStep(height, Height(toX, toZ))
                        : isFree[direction & 3] && isFree[(direction + 1) & 3] && CanStep(height, Height(toX, toZ));
                var (next, cost) = ((toZ * Side) + toX, squares[at].Cost + (direction < 4 ? 10 : 14));
                if (!canStep || (squares[next].Search == search && squares[next].Cost <= cost))
                    continue;
                squares[next] = new Square(search, cost, (byte)direction, IsClosed: false);
                // No two priorities are equal, so that the path does not depend on the queue.
                var left = Estimate(goalX - toX, goalZ - toZ);
                open.Enqueue(next, ((long)(cost + left) << 32) | ((long)left << 16) | (uint)next);
            }
        }

        if (best == start)
            return null;
        return Trace(squares, start, best);
    }

    private static ReadOnlyMemory<byte> Trace(Square[] squares, int start, int end)
    {
        var count = 0;
        for (var at = end; at != start; at = Before(at))
            count++;
        var path = new byte[count];
        for (var at = end; at != start; at = Before(at))
            path[--count] = squares[at].Direction;
        return path.AsMemory(0, Math.Min(path.Length, StepsMax));

        int Before(int at) => at - Directions[squares[at].Direction].X - (Directions[squares[at].Direction].Z * Side);
    }

    private short Height(int x, int z) =>
        (uint)(x | z) >= Side
            ? Wall
            : (_window[((z >> 4) * Tiles) + (x >> 4)] ??= Load(x >> 4, z >> 4))[((z & 15) << 4) | (x & 15)];

    private short[] Load(int column, int line)
    {
        var key = (X: (_origin.X >> 4) + column, Z: (_origin.Z >> 4) + line, _level);
        if (!_tiles.TryGetValue(key, out var tile) || _nowMs - tile.SampledMs > TileLifeMs)
        {
            if (_tiles.Count == TilesMax)
                _tiles.Clear();
            _tiles[key] = tile = Sample(key.X << 4, key.Z << 4);
        }

        return tile.Heights;
    }

    private Tile Sample(int x, int z)
    {
        var step = new StepContext(world, default, _nowMs);
        using var scope = world.Meter.Begin();
        var heights = new short[256];
        for (var i = 0; i < heights.Length; i++)
        {
            heights[i] = motion.GroundHeight(step, x + (i & 15), z + (i >> 4), _level) is { } height
                ? (short)Math.Clamp((long)height - _level, Wall + 1, short.MaxValue)
                : Wall;
        }

        // A column of blocks takes about as long as four squares of a search.
        Work += motion.IsFlat ? heights.Length / 4 : heights.Length * 4;
        return new Tile(heights, _nowMs);
    }

    private readonly record struct Tile(short[] Heights, long SampledMs);

    private readonly record struct Square(int Search, int Cost, byte Direction, bool IsClosed);

    /// <summary>The squares at which a search ends: the target's own, and those whose centres are near it.</summary>
    private readonly record struct Disc(double X, double Z, double Radius)
    {
        public bool Contains(int x, int z) =>
            (x == (int)X && z == (int)Z)
            || (Radius > 0 && ((x + 0.5 - X) * (x + 0.5 - X)) + ((z + 0.5 - Z) * (z + 0.5 - Z)) <= Radius * Radius);
    }

    /// <summary>It takes 768 KB, so the worlds of one thread share it.</summary>
    private sealed class Scratch
    {
        public Square[] Squares { get; } = new Square[Side * Side];

        public PriorityQueue<int, long> Open { get; } = new();

        public int Search { get; set; }
    }
}
