using Egregore.Wire;
using Egregore.World;

namespace Egregore;

/// <summary>
/// A trigger: a box that runs the game's <c>OnEnter</c> and <c>OnExit</c> when a player's position crosses its
/// boundary. The server tests the whole path of every step, so a fast player cannot skip a thin area.
/// </summary>
/// <param name="Name">Identifies the area in the journal. It must be unique in the game.</param>
/// <param name="Min">The corner with the lowest coordinates, as in <c>Position.At(2, 3)</c>. It is inside.</param>
/// <param name="Max">The corner with the highest coordinates. It is inside.</param>
public sealed record Area(string Name, Position Min, Position Max)
{
    internal const int CountMax = 1_024;

    private const string ReducerName = "cross_area";

    /// <summary>Whether a position is inside.</summary>
    public bool Contains(Position position) => DistanceOutside(position) <= 0;

    /// <summary>The largest distance beyond one of the faces, in 1/256 unit; not positive inside.</summary>
    internal long DistanceOutside(Position at, bool ignoresZ = false)
    {
        var distance = Math.Max(Beyond(at.RawX, Min.RawX, Max.RawX), Beyond(at.RawY, Min.RawY, Max.RawY));
        return ignoresZ ? distance : Math.Max(distance, Beyond(at.RawZ, Min.RawZ, Max.RawZ));

        static long Beyond(long value, long min, long max) => Math.Max(min - value, value - max);
    }

    /// <exception cref="ArgumentException">There are too many areas, or one is empty or has another's name.</exception>
    internal static void Register(WorldBuilder world, IReadOnlyList<Area> areas, Action<ReducerContext, Area, bool> run)
    {
        if (areas.Count == 0)
            return;
        if (areas.Count > CountMax)
            throw new ArgumentException($"The game has {areas.Count} areas; the limit is {CountMax}.");
        var byName = new Dictionary<string, Area>();
        foreach (var area in areas)
        {
            if (area.Min.RawX > area.Max.RawX || area.Min.RawY > area.Max.RawY || area.Min.RawZ > area.Max.RawZ)
                throw new ArgumentException($"The area '{area.Name}' is empty: no coordinate of Min may exceed Max.");
            if (!byName.TryAdd(area.Name, area))
                throw new ArgumentException($"Two areas are named '{area.Name}'. Give each its own name.");
        }

        world
            .Reducer<AreaCrossing>(ReducerName, (ctx, crossing) =>
            {
                ctx.CrossedAtMs = crossing.AtMs;
                run(ctx, byName.GetValueOrDefault(crossing.Name) ?? throw ctx.Reject("No such area."), crossing.IsExit);
            })
            .Internal();
    }

    /// <summary>Runs the game's <c>OnEnter</c> or <c>OnExit</c> in a transaction of its own.</summary>
    internal void Cross(Truth truth, PeerId player, bool isExit, long atMs, long nowMs)
    {
        var crossing = new AreaCrossing
        {
            Name = Name,
            IsExit = isExit,
            AtMs = atMs - truth.LagMs,
        };
        truth.RunHook(new ReducerCall(ReducerName, crossing.ToArray()), player, nowMs);
    }
}
