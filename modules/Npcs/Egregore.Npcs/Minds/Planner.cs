namespace Egregore.Npcs;

/// <summary>
/// Goal-oriented action planning (Orkin, 2006): Dijkstra's search over the values of a kind's facts. A plan has a byte
/// for each action, its index plus 1, with the first action in the lowest byte.
/// </summary>
/// <remarks>NPCs of one kind meet the same situations, so nearly all plans come from the cache.</remarks>
internal sealed class Planner
{
    private const int ActionsMax = 8;
    private const int StatesMax = 1_024;
    private const int CachedMax = 4_096;

    private readonly Dictionary<(NpcKind Kind, int Goal, ulong Facts), ulong> _cache = [];

    /// <summary>The cheapest plan that reaches a goal, or 0 if none is found.</summary>
    public ulong Find(NpcKind kind, int goal, ulong facts)
    {
        if (kind.Goals[goal].Plan is not 0 and var own)
            return own;
        if (_cache.TryGetValue((kind, goal, facts), out var plan))
            return plan;
        if (_cache.Count == CachedMax)
            _cache.Clear();
        return _cache[(kind, goal, facts)] = Search(kind.Actions, kind.Goals[goal].Wants, facts);
    }

    private static ulong Search(List<ActionRule> actions, Condition wants, ulong start)
    {
        // Actions that serve neither the goal nor another useful action would only multiply the states.
        var (useful, needs) = (0UL, new List<Condition> { wants });
        for (var next = 0; next < needs.Count; next++)
        {
            for (var i = 0; i < actions.Count; i++)
            {
                if (((useful >> i) & 1) != 0 || !actions[i].Causes.Shares(needs[next]))
                    continue;
                useful |= 1UL << i;
                needs.Add(actions[i].Requires);
            }
        }

        // The plan breaks ties, so that every host finds the same one.
        var open = new PriorityQueue<(ulong Facts, int Length), (int Cost, ulong Plan)>();
        var closed = new HashSet<ulong>();
        open.Enqueue((start, 0), default);
        while (closed.Count < StatesMax && open.TryDequeue(out var state, out var path))
        {
            if (wants.Holds(state.Facts))
                return path.Plan;
            if (state.Length == ActionsMax || !closed.Add(state.Facts))
                continue;
            for (var i = 0; i < actions.Count; i++)
            {
                var (action, after) = (actions[i], actions[i].Causes.ApplyTo(state.Facts));
                if (((useful >> i) & 1) == 0 || !action.Requires.Holds(state.Facts) || closed.Contains(after))
                    continue;
                var plan = path.Plan | ((ulong)(i + 1) << (8 * state.Length));
                open.Enqueue((after, state.Length + 1), (path.Cost + action.Cost, plan));
            }
        }

        return 0;
    }
}
