using System.Runtime.CompilerServices;

namespace Egregore;

/// <summary>
/// Paths on a <see cref="TileMap"/>: A* over its tiles (Hart, Nilsson and Raphael, 1968), and then string pulling,
/// which drops each corner that a straight line can skip. It uses only integers, and no two candidates rank equally, so
/// all machines find the same path.
/// </summary>
/// <param name="map">The tiles.</param>
/// <param name="step">The tables that open doors in a motion's step.</param>
/// <param name="isDoorOpen">Opens doors outside of a step; otherwise null.</param>
internal ref struct TilePaths(TileMap map, StepContext step, Func<int, int, bool>? isDoorOpen = null)
{
    /// <summary>A search ends after this many tiles, which takes about 0.3 ms on a server.</summary>
    public const int VisitedMax = 2_048;

    private const int Straight = 10;
    private const int Diagonal = 14;

    // Null while a search uses it. The rule of a door may begin another.
    [ThreadStatic]
    private static Scratch? _spare;

    private readonly StepContext _step = step;

    /// <summary>How often it has looked at a tile, as a measure of its work that is the same on all machines.</summary>
    public int Reads { get; private set; }

    /// <summary>
    /// The centres of the tiles of a path, without the start. The last point is the goal, if reached.
    /// </summary>
    public List<Position> Search(Position from, Position to)
    {
        if (IsWalkable(from, to))
            return [to];
        var (start, goal) = (TileOf(from), TileOf(to));
        var scratch = _spare ?? new([], new());
        _spare = null;
        var (reached, open) = scratch;
        reached[start] = (0, start);
        var best = start;
        open.Enqueue(start, 0);
        var nearest = DepthOf(goal);
        for (var visited = 0; visited < VisitedMax && Estimate(best, goal) > nearest && open.Count > 0; visited++)
        {
            var tile = open.Dequeue();
            best = Estimate(tile, goal) < Estimate(best, goal) ? tile : best;
            var (x, y, cost) = (tile % map.Width, tile / map.Width, reached[tile].Cost);
            for (var i = 0; i < 9; i++)
            {
                var (dx, dy) = ((i % 3) - 1, (i / 3) - 1);
                var (next, nextCost) = (tile + (dy * map.Width) + dx, cost + (dx * dy == 0 ? Straight : Diagonal));
                var isCheaper = !reached.TryGetValue(next, out var known) || nextCost < known.Cost;
                if (
                    !isCheaper
                    || !IsFree(x + dx, y + dy)
                    || (dx * dy != 0 && !(IsFree(x + dx, y) && IsFree(x, y + dy)))
                )
                {
                    continue;
                }
                reached[next] = (nextCost, tile);
                // Among equal totals, the tile nearest to the goal comes first.
                var left = Estimate(next, goal);
                open.Enqueue(next, ((long)(nextCost + left) << 44) | ((long)Math.Min(left, 0xFFFF) << 28) | (uint)next);
            }
        }

        List<Position> path = [best == goal && IsFree(to.RawX >> 8, to.RawY >> 8) ? to : CentreOf(best)];
        for (var tile = reached[best].Previous; tile != start; tile = reached[tile].Previous)
            path.Add(CentreOf(tile));
        path.Reverse();
        reached.Clear();
        open.Clear();
        _spare = scratch;
        return path;
    }

    /// <summary>The index of the last point of a path that a straight walk reaches, from a given index on.</summary>
    public int Pull(Position from, List<Position> path, int first)
    {
        while (first + 1 < path.Count && IsWalkable(from, path[first + 1]))
            first++;
        return first;
    }

    /// <summary>Whether a player's box touches only free tiles on a straight walk.</summary>
    public bool IsWalkable(Position from, Position to)
    {
        const int Half = MotionEffects.HalfWidth - 1;
        (from, to) = from.RawX <= to.RawX ? (from, to) : (to, from);
        for (var x = (from.RawX - Half) >> 8; x <= (to.RawX + Half) >> 8; x++)
        {
            // The heights of the box's centre when it begins and ends to overlap this column.
            var (first, last) = (HeightAt((x << 8) - Half, from.RawY), HeightAt((x << 8) + 255 + Half, to.RawY));
            for (var y = (Math.Min(first, last) - Half) >> 8; y <= (Math.Max(first, last) + Half) >> 8; y++)
            {
                if (!IsFree(x, y))
                    return false;
            }
        }

        return true;

        int HeightAt(int x, int ifVertical) =>
            from.RawX == to.RawX
                ? ifVertical
                : from.RawY
                    + (int)(
                        ((long)to.RawY - from.RawY)
                        * (Math.Clamp(x, from.RawX, to.RawX) - (long)from.RawX)
                        / ((long)to.RawX - from.RawX)
                    );
    }

    /// <summary>
    /// A lower bound of the distance from a tile to a free one. No path gets nearer, so a search can end there.
    /// </summary>
    private int DepthOf(int tile)
    {
        const int TilesMax = 12;
        var (x, y, depth) = (tile % map.Width, tile / map.Width, TilesMax * Straight);
        for (var ring = 0; ring * Straight < depth; ring++)
        {
            for (var i = -ring; i <= ring; i++)
            {
                var isFree =
                    IsFree(x + i, y - ring)
                    || IsFree(x + i, y + ring)
                    || IsFree(x - ring, y + i)
                    || IsFree(x + ring, y + i);
                if (isFree)
                    depth = Math.Min(depth, (Straight * ring) + ((Diagonal - Straight) * Math.Abs(i)));
            }
        }

        return depth;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool IsFree(int x, int y)
    {
        Reads++;
        return map.IsWalkable(_step, x, y, isDoorOpen);
    }

    private readonly int TileOf(Position at) =>
        (Math.Clamp(at.RawY >> 8, 0, map.Height - 1) * map.Width) + Math.Clamp(at.RawX >> 8, 0, map.Width - 1);

    private readonly Position CentreOf(int tile) => Position.At((tile % map.Width) + 0.5, (tile / map.Width) + 0.5);

    /// <summary>The octile distance.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly int Estimate(int from, int to)
    {
        var (dx, dy) = (
            Math.Abs((from % map.Width) - (to % map.Width)),
            Math.Abs((from / map.Width) - (to / map.Width))
        );
        return (Straight * Math.Max(dx, dy)) + ((Diagonal - Straight) * Math.Min(dx, dy));
    }

    private sealed record Scratch(Dictionary<int, (int Cost, int Previous)> Reached, PriorityQueue<int, long> Open);
}
