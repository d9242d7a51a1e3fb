using System.Numerics;

namespace Egregore.Content.Maps;

/// <summary>The states of a wave's cells, at most 64. A set of states is a bit mask.</summary>
/// <param name="weights">The relative probability of each state.</param>
/// <param name="leftToRight">Whether the second state may be to the right of the first.</param>
/// <param name="topToBottom">Whether the second state may be below the first.</param>
internal sealed class WaveTiles(int[] weights, Func<int, int, bool> leftToRight, Func<int, int, bool> topToBottom)
{
    public int[] Weights { get; } = weights;

    /// <summary>For right, down, left and up: the states that each state allows on that side.</summary>
    public ulong[][] Allowed { get; } =
    [
        .. new[] { leftToRight, topToBottom, (a, b) => leftToRight(b, a), (a, b) => topToBottom(b, a) }.Select(fits =>
            weights.Select((_, state) => Mask(weights, other => fits(state, other))).ToArray()
        ),
    ];

    public ulong Where(Func<int, bool> matches) => Mask(Weights, matches);

    private static ulong Mask(int[] weights, Func<int, bool> matches) =>
        Enumerable.Range(0, weights.Length).Where(matches).Aggregate(0UL, (mask, state) => mask | (1UL << state));
}

/// <summary>
/// Wave function collapse (Gumin, 2016) in the simple tiled model: each cell holds the states that it may still take.
/// Cells are decided in a fixed order. Each decision removes the incompatible states from the cells around it, and a
/// contradiction undoes the last decision.
/// </summary>
internal sealed class Wave(WaveTiles tiles, int width, int count)
{
    private const int BacktracksMax = 400;

    private readonly ulong[] _cells = [.. Enumerable.Repeat(tiles.Where(_ => true), count)];
    private readonly Stack<(int Cell, ulong Before)> _trail = new();
    private readonly Stack<int> _changed = new();

    /// <summary>The state of a decided cell.</summary>
    public int this[int cell] => BitOperations.TrailingZeroCount(_cells[cell]);

    /// <summary>Restricts a cell to some states, and returns whether any is left.</summary>
    public bool Restrict(int cell, ulong states)
    {
        if ((_cells[cell] & ~states) != 0)
        {
            _trail.Push((cell, _cells[cell]));
            _cells[cell] &= states;
            _changed.Push(cell);
        }
        return _cells[cell] != 0;
    }

    /// <summary>Decides every cell. Returns false if it gives up.</summary>
    /// <param name="random">The source of the choices.</param>
    /// <param name="coarse">
    /// A power of two. Cells this far apart come first and those between them later, so that no direction shows. With
    /// 1, cells come row by row.
    /// </param>
    public bool Collapse(DeterministicRandom random, int coarse)
    {
        var order = Enumerable
            .Range(0, count)
            .OrderByDescending(cell => BitOperations.TrailingZeroCount((cell % width) | (cell / width) | coarse))
            .ToArray();
        var decisions = new Stack<(int Index, ulong Choice, int TrailLength)>();
        if (!Propagate())
            return false;
        for (int i = 0, backtracks = 0; i < count; i++)
        {
            if (BitOperations.IsPow2(_cells[order[i]]))
                continue;
            decisions.Push((i, Choose(_cells[order[i]], random), _trail.Count));
            Restrict(order[i], decisions.Peek().Choice);
            while (!Propagate())
            {
                if (!decisions.TryPop(out var failed) || ++backtracks > BacktracksMax)
                    return false;
                while (_trail.Count > failed.TrailLength && _trail.TryPop(out var change))
                    _cells[change.Cell] = change.Before;
                _changed.Clear();
                Restrict(order[failed.Index], ~failed.Choice);
                i = failed.Index - 1;
            }
        }
        return true;
    }

    private ulong Choose(ulong states, DeterministicRandom random)
    {
        var sum = 0;
        for (var left = states; left != 0; left &= left - 1)
            sum += tiles.Weights[BitOperations.TrailingZeroCount(left)];
        var drawn = random.Next(sum);
        while ((drawn -= tiles.Weights[BitOperations.TrailingZeroCount(states)]) >= 0)
            states &= states - 1;
        return 1UL << BitOperations.TrailingZeroCount(states);
    }

    /// <summary>Removes the states that no longer fit. Returns false if a cell has none left.</summary>
    private bool Propagate()
    {
        while (_changed.TryPop(out var cell))
        {
            if (
                _cells[cell] == 0
                || (cell % width + 1 < width && !Narrow(cell, cell + 1, side: 0))
                || (cell + width < count && !Narrow(cell, cell + width, side: 1))
                || (cell % width > 0 && !Narrow(cell, cell - 1, side: 2))
                || (cell >= width && !Narrow(cell, cell - width, side: 3))
            )
            {
                return false;
            }
        }
        return true;
    }

    private bool Narrow(int cell, int neighbour, int side)
    {
        var (allowed, byState) = (0UL, tiles.Allowed[side]);
        for (var left = _cells[cell]; left != 0; left &= left - 1)
            allowed |= byState[BitOperations.TrailingZeroCount(left)];
        return Restrict(neighbour, allowed);
    }
}
