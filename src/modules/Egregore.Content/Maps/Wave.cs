using System.Numerics;
using Egregore.World;

namespace Egregore.Content.Maps;

/// <summary>
/// Wave function collapse (Gumin, 2016) in the simple tiled model: each cell holds the states that it may still take.
/// Cells are decided in a fixed order; each decision removes what no longer fits from the cells around it, and a
/// contradiction takes the last decision back.
/// </summary>
/// <remarks>Keeps its buffers, so that one wave makes many maps without garbage.</remarks>
internal sealed class Wave
{
    private const int BackstepsMax = 400;

    private readonly ulong[] _cells = new ulong[MapRules.SideMax * MapRules.SideMax];
    private readonly int[] _order = new int[MapRules.SideMax * MapRules.SideMax];
    private readonly Stack<(int Cell, ulong Before)> _trail = new();
    private readonly Stack<(int Place, ulong Choice, int Trail)> _decisions = new();
    private readonly Stack<int> _changed = new();
    private WaveTiles _tiles = null!;
    private int _width;
    private int _count;

    /// <summary>Begins anew with all states in all cells.</summary>
    public void Reset(WaveTiles tiles, int width, int height)
    {
        _tiles = tiles;
        _width = width;
        _count = width * height;
        _cells.AsSpan(0, _count).Fill(tiles.All);
        _trail.Clear();
        _decisions.Clear();
        _changed.Clear();
    }

    /// <summary>The state of a decided cell.</summary>
    public int this[int cell] => BitOperations.TrailingZeroCount(_cells[cell]);

    /// <summary>Leaves a cell only some states. For the time before <see cref="Collapse"/>.</summary>
    public void Allow(int cell, ulong states)
    {
        _cells[cell] &= states;
        _changed.Push(cell);
    }

    /// <summary>Decides every cell. False if it gave up: begin anew, with other chances.</summary>
    /// <param name="random">Where choices come from.</param>
    /// <param name="coarse">
    /// A power of two. Cells this far apart come first and those between them later, so that no direction shows. With
    /// 1, cells come row by row.
    /// </param>
    public bool Collapse(DeterministicRandom random, int coarse)
    {
        Order(coarse);
        if (!Spread())
            return false;
        var backsteps = 0;
        for (var place = 0; place < _count; place++)
        {
            var cell = _order[place];
            if (BitOperations.IsPow2(_cells[cell]))
                continue;
            var choice = Choose(_cells[cell], random);
            _decisions.Push((place, choice, _trail.Count));
            Set(cell, choice);
            while (!Spread())
            {
                if (_decisions.Count == 0 || ++backsteps > BackstepsMax)
                    return false;
                place = TakeBack();
            }
        }
        return true;
    }

    private void Order(int coarse)
    {
        var next = 0;
        for (var step = coarse; step > 0; step /= 2)
        {
            for (var y = 0; y < _count / _width; y += step)
            {
                for (var x = 0; x < _width; x += step)
                {
                    if (step == coarse || ((x | y) & step) != 0)
                        _order[next++] = (y * _width) + x;
                }
            }
        }
    }

    private ulong Choose(ulong states, DeterministicRandom random)
    {
        var sum = 0;
        for (var left = states; left != 0; left &= left - 1)
            sum += _tiles.Weights[BitOperations.TrailingZeroCount(left)];
        var drawn = random.Next(sum);
        while (true)
        {
            drawn -= _tiles.Weights[BitOperations.TrailingZeroCount(states)];
            if (drawn < 0)
                return states & (0 - states);
            states &= states - 1;
        }
    }

    /// <summary>Undoes the last decision and rules its choice out. Gives the place before it.</summary>
    private int TakeBack()
    {
        var (place, choice, trail) = _decisions.Pop();
        while (_trail.Count > trail)
        {
            var (changed, before) = _trail.Pop();
            _cells[changed] = before;
        }
        _changed.Clear();
        Set(_order[place], _cells[_order[place]] & ~choice);
        return place - 1;
    }

    private void Set(int cell, ulong states)
    {
        _trail.Push((cell, _cells[cell]));
        _cells[cell] = states;
        _changed.Push(cell);
    }

    /// <summary>Removes what no longer fits. False if a cell has no state left.</summary>
    private bool Spread()
    {
        while (_changed.TryPop(out var cell))
        {
            var states = _cells[cell];
            var x = cell % _width;
            if (
                states == 0
                || (x + 1 < _width && !Narrow(cell + 1, WaveTiles.Right, states))
                || (cell + _width < _count && !Narrow(cell + _width, WaveTiles.Down, states))
                || (x > 0 && !Narrow(cell - 1, WaveTiles.Left, states))
                || (cell >= _width && !Narrow(cell - _width, WaveTiles.Up, states))
            )
            {
                return false;
            }
        }
        return true;
    }

    private bool Narrow(int cell, int side, ulong states)
    {
        var narrowed = _cells[cell] & _tiles.Beside(side, states);
        if (narrowed != _cells[cell])
            Set(cell, narrowed);
        return narrowed != 0;
    }
}
