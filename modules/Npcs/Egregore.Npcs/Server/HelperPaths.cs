using System.Collections.Immutable;
using Egregore.Npcs.Protocol;

namespace Egregore.Npcs;

/// <summary>
/// Hands one world's long searches to helpers. The server finishes the first long search in an area itself, and copies
/// the ground that it has covered. Later searches on that ground start on the server too, and move to a helper once
/// they have cost as much as a task does. See docs/decisions/0091-long-paths-go-to-helpers.md.
/// </summary>
internal sealed class HelperPaths(IPathHelpers helpers, Navigator navigator, NpcCounters counters)
{
    // What a task costs the server, and each further path in it, in squares of a search.
    private const int TaskSquares = 2_048;
    private const int PathSquares = 256;
    private const int AreasMax = 8;

    // An NPC that has been moved farther than this while it waited cannot use its path, in units.
    private const double DriftMax = 2;

    private readonly List<Area> _areas = [];

    /// <summary>Finds an NPC's path at once, or requests it from a helper.</summary>
    /// <returns>False if it was requested from a helper.</returns>
    public bool TryFind(Agent agent, long nowMs)
    {
        var walker = agent.Walker;
        if (!agent.Kind.HelpersFindPaths || !helpers.IsAnyConnected)
            return walker.TryFindPath(navigator, nowMs);
        var trip = navigator.TripOf(agent.Here, walker.Route);
        if (walker.HasStalled)
            ExpireAround(trip.From);
        if (walker.CanWaitForPath && AreaOf(trip, nowMs) is { } area)
        {
            if (walker.TryFindPath(navigator, nowMs, area.Orders.Count == 0 ? TaskSquares : PathSquares))
                return true;
            var (from, route, ground) = (agent.Here, walker.Route, area.Ground);
            area.Orders.Add(
                new(ground.CellOf(trip.From), ground.CellOf(trip.To), cells => Apply(agent, from, route, trip, cells))
            );
            return false;
        }

        walker.TryFindPath(navigator, nowMs);
        if (navigator.Visited > TaskSquares && !walker.HasObstacles && AreaOf(trip, nowMs) is null)
            AddArea(trip, nowMs);
        return true;
    }

    /// <summary>Sends this tick's requests.</summary>
    public void Flush(long nowMs)
    {
        foreach (var area in _areas)
        {
            helpers.Find(area.Ground, area.Orders, area.SquaresEach);
            area.Orders.Clear();
        }

        _areas.RemoveAll(area => nowMs >= area.UntilMs);
    }

    /// <summary>Applies a helper's path. The server repeats a search whose answer is of no use.</summary>
    private void Apply(Agent agent, Position from, Route route, Trip trip, ImmutableArray<(int X, int Y)> cells)
    {
        agent.WaitsForPath = false;
        // The path may lead over ground beyond the area.
        if (cells.IsEmpty)
            ExpireAround(trip.From);
        if (agent.IsRemoved || !agent.Walker.NeedsPath)
            return;
        if (cells.IsEmpty || Walker.IsNew(route, agent.Walker.Route) || agent.Here.DistanceTo(from) > DriftMax)
        {
            agent.Walker.CanWaitForPath = false;
            return;
        }

        agent.Walker.Follow(StepsOf(cells), from);
        counters.HelperPaths++;
    }

    private static byte[] StepsOf(ImmutableArray<(int X, int Y)> cells)
    {
        var steps = new byte[Math.Min(cells.Length - 1, Navigator.StepsMax)];
        for (var i = 0; i < steps.Length; i++)
        {
            var step = (cells[i + 1].X - cells[i].X, cells[i + 1].Y - cells[i].Y);
            steps[i] = (byte)Array.IndexOf(Navigator.Directions, step);
        }

        return steps;
    }

    private Area? AreaOf(Trip trip, long nowMs) =>
        _areas.FindLast(area => nowMs < area.UntilMs && area.Ground.Covers(trip));

    private void AddArea(Trip trip, long nowMs)
    {
        if (_areas.Count < AreasMax && navigator.CopyGround() is var ground && ground.Covers(trip))
            _areas.Add(new Area(ground, navigator.Visited) { UntilMs = nowMs + Navigator.TileLifeMs });
    }

    private void ExpireAround((int X, int Z) square)
    {
        foreach (var area in _areas)
        {
            if (area.Ground.IsWalkable(square))
                area.UntilMs = 0;
        }
    }

    private sealed record Area(GroundPatch Ground, int SquaresEach)
    {
        public long UntilMs { get; set; }

        public List<PathOrder> Orders { get; } = [];
    }
}
