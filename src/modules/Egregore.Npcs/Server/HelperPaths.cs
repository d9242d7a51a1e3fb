using System.Collections.Concurrent;
using System.Collections.Immutable;
using Egregore.Modules;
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
    private readonly ConcurrentQueue<(Order Order, ImmutableArray<(int X, int Y)> Cells)> _answers = new();

    /// <summary>Finds an NPC's path at once, or orders it.</summary>
    /// <returns>False if it was ordered.</returns>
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
            area.Orders.Add(new Order(agent, agent.Here, walker.Route, trip));
            return false;
        }

        walker.TryFindPath(navigator, nowMs);
        if (navigator.Visited > TaskSquares && !walker.HasObstacles && AreaOf(trip, nowMs) is null)
            AddArea(trip, nowMs);
        return true;
    }

    /// <summary>Sends this tick's orders.</summary>
    public void Flush(long nowMs)
    {
        for (var i = _areas.Count - 1; i >= 0; i--)
        {
            if (_areas[i].Orders.Count > 0)
                Send(_areas[i]);
            if (nowMs >= _areas[i].UntilMs)
                _areas.RemoveAt(i);
        }
    }

    /// <summary>Applies the paths that have arrived. The server repeats a search whose answer is of no use.</summary>
    public void Collect()
    {
        while (_answers.TryDequeue(out var answer))
        {
            var ((agent, from, route, trip), cells) = answer;
            agent.WaitsForPath = false;
            // The way may lead over ground beyond the area.
            if (cells.IsEmpty)
                ExpireAround(trip.From);
            if (agent.IsRemoved || !agent.Walker.NeedsPath)
                continue;
            if (cells.IsEmpty || Walker.IsNew(route, agent.Walker.Route) || agent.Here.DistanceTo(from) > DriftMax)
            {
                agent.Walker.CanWaitForPath = false;
                continue;
            }

            agent.Walker.Follow(StepsOf(cells), from);
            counters.HelperPaths++;
        }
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

    private void Send(Area area)
    {
        var (ground, grid) = (area.Ground, area.Grid ??= area.Ground.ToGrid(helpers));
        foreach (var orders in area.Orders.Chunk(grid.PathsMax))
        {
            var ends = Array.ConvertAll(orders, order =>
                (ground.CellOf(order.Trip.From), ground.CellOf(order.Trip.To))
            );
            grid.Find(ends, area.SquaresEach, (index, cells) => _answers.Enqueue((orders[index], cells)));
        }

        area.Orders.Clear();
    }

    /// <summary>An NPC has at most one order, which bounds the queue of answers.</summary>
    private readonly record struct Order(Agent Agent, Position From, Route Route, Trip Trip);

    private sealed record Area(GroundPatch Ground, int SquaresEach)
    {
        public long UntilMs { get; set; }

        public IHelperGrid? Grid { get; set; }

        public List<Order> Orders { get; } = [];
    }
}
