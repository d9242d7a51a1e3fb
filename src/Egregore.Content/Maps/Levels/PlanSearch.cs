namespace Egregore.Content.Maps.Levels;

/// <summary>The rules of a game in which a player walks on a grid.</summary>
internal interface IGame<TState>
    where TState : struct, IEquatable<TState>
{
    /// <summary>How far from won a state looks.</summary>
    int Distance(TState state);

    bool IsWon(TState state);

    bool IsLost(TState state);

    /// <summary>The state after a step to the left, right, up or down. False if nobody would take it.</summary>
    bool TryStep(TState state, int direction, out TState next);
}

/// <summary>
/// Finds how a game is won, as the benchmark's players do: step by step, the most promising state first. States of the
/// same promise come in the order of Python's heapq, since a level counts as the solution that was found.
/// </summary>
internal sealed class PlanSearch<TState>(IGame<TState> game)
    where TState : struct, IEquatable<TState>
{
    /// <summary>Steps cost nothing, half of what a distance does, or the same.</summary>
    public const int Greedy = 0;
    public const int Half = 1;
    public const int Full = 2;

    /// <summary>The fewest steps first.</summary>
    public const int Breadth = -1;

    private const int StatesMax = 5_000;

    private readonly List<Node> _nodes = [];
    private readonly List<int> _heap = [];
    private readonly HashSet<TState> _seen = [];
    private readonly List<int> _plan = [];

    /// <summary>The directions of the last solution.</summary>
    public IReadOnlyList<int> Plan => _plan;

    /// <summary>Tries ways to search, one after the other, until one solves the game.</summary>
    public bool TrySolve(TState start, ReadOnlySpan<int> ways)
    {
        foreach (var way in ways)
        {
            if (TrySolve(start, way))
                return true;
            // It has seen every state, so no other order finds a solution.
            if (_nodes.Count < StatesMax)
                break;
        }
        return false;
    }

    private bool TrySolve(TState start, int way)
    {
        _nodes.Clear();
        _heap.Clear();
        _seen.Clear();
        _plan.Clear();
        Add(new Node(start, -1, 0, 0, 0), way);
        for (var taken = 0; taken < StatesMax; taken++)
        {
            if (way == Breadth ? taken == _nodes.Count : _heap.Count == 0)
                return false;
            var index = way == Breadth ? taken : Pop();
            var node = _nodes[index];
            if (game.IsLost(node.State))
                continue;
            if (game.IsWon(node.State))
            {
                for (; node.Parent >= 0; node = _nodes[node.Parent])
                    _plan.Add(node.Direction);
                _plan.Reverse();
                return true;
            }
            if (!_seen.Add(node.State))
                continue;
            for (var direction = 0; direction < 4; direction++)
            {
                if (game.TryStep(node.State, direction, out var next))
                {
                    var cost = way == Breadth ? 0 : (2 * game.Distance(next)) + (way * (node.Steps + 1));
                    Add(new Node(next, index, direction, node.Steps + 1, cost), way);
                }
            }
        }
        return false;
    }

    private void Add(Node node, int way)
    {
        _nodes.Add(node);
        if (way == Breadth)
            return;
        _heap.Add(_nodes.Count - 1);
        Raise(_heap.Count - 1);
    }

    private int Pop()
    {
        var last = _heap[^1];
        _heap.RemoveAt(_heap.Count - 1);
        if (_heap.Count == 0)
            return last;
        var first = _heap[0];
        // The hole goes down to a leaf, and the last one rises from there.
        var hole = 0;
        for (var child = 1; child < _heap.Count; child = (2 * hole) + 1)
        {
            if (child + 1 < _heap.Count && !IsBetter(_heap[child], _heap[child + 1]))
                child++;
            _heap[hole] = _heap[child];
            hole = child;
        }
        _heap[hole] = last;
        Raise(hole);
        return first;
    }

    private void Raise(int place)
    {
        var raised = _heap[place];
        while (place > 0 && IsBetter(raised, _heap[(place - 1) / 2]))
        {
            _heap[place] = _heap[(place - 1) / 2];
            place = (place - 1) / 2;
        }
        _heap[place] = raised;
    }

    private bool IsBetter(int one, int other) => _nodes[one].Cost < _nodes[other].Cost;

    private readonly record struct Node(TState State, int Parent, int Direction, int Steps, int Cost);
}
