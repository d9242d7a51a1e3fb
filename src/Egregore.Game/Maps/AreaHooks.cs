using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>The reducer behind a game's <c>OnEnter</c> and <c>OnExit</c>.</summary>
internal static class AreaHooks
{
    private const int CountMax = 1_024;
    private const string ReducerName = "cross_area";

    /// <exception cref="ArgumentException">
    /// There are too many areas, or one is empty or has a duplicate name.
    /// </exception>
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
                throw new ArgumentException($"The area '{area.Name}' is empty: Min must not exceed Max on any axis.");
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
        world.Triggers = new AreaTriggers(areas, CallOf);
    }

    private static ReducerCall CallOf(Area area, bool isExit, long atMs) =>
        new(
            ReducerName,
            new AreaCrossing
            {
                Name = area.Name,
                IsExit = isExit,
                AtMs = atMs,
            }.ToArray()
        );
}
