using System.Numerics;

namespace Egregore.Content.Maps;

/// <summary>The states of a wave's cells: how likely each is, and which may stand beside which. At most 64.</summary>
internal sealed class WaveTiles
{
    private const int Sides = 4;

    // What may stand beside a set of states: for each side and each byte of the set, the union for its 256 values.
    private readonly ulong[] _beside;
    private readonly int _bytes;

    /// <summary>Makes a set of states.</summary>
    /// <param name="weights">How likely each state is.</param>
    /// <param name="leftToRight">Whether the second state may stand to the right of the first.</param>
    /// <param name="topToBottom">Whether the second state may stand below the first.</param>
    public WaveTiles(int[] weights, Func<int, int, bool> leftToRight, Func<int, int, bool> topToBottom)
    {
        Weights = weights;
        _bytes = (weights.Length + 7) / 8;
        _beside = new ulong[Sides * _bytes * 256];
        for (var side = 0; side < Sides; side++)
        {
            for (var part = 0; part < _bytes; part++)
            {
                for (var set = 1; set < 256; set++)
                {
                    var first = (part * 8) + BitOperations.TrailingZeroCount(set);
                    var union = _beside[Index(side, part, set & (set - 1))];
                    for (var other = 0; first < weights.Length && other < weights.Length; other++)
                    {
                        var fits = side switch
                        {
                            Right => leftToRight(first, other),
                            Down => topToBottom(first, other),
                            Left => leftToRight(other, first),
                            _ => topToBottom(other, first),
                        };
                        union |= fits ? 1UL << other : 0;
                    }
                    _beside[Index(side, part, set)] = union;
                }
            }
        }
    }

    public const int Right = 0;
    public const int Down = 1;
    public const int Left = 2;
    public const int Up = 3;

    /// <summary>How likely each state is.</summary>
    public int[] Weights { get; }

    /// <summary>All states.</summary>
    public ulong All => ulong.MaxValue >> (64 - Weights.Length);

    /// <summary>The states that some state of a set allows on a side.</summary>
    public ulong Beside(int side, ulong set)
    {
        ulong union = 0;
        for (var part = 0; part < _bytes; part++)
            union |= _beside[Index(side, part, (int)(set >> (part * 8)) & 255)];
        return union;
    }

    /// <summary>The states that pass a test.</summary>
    public ulong Where(Func<int, bool> test)
    {
        ulong set = 0;
        for (var state = 0; state < Weights.Length; state++)
            set |= test(state) ? 1UL << state : 0;
        return set;
    }

    private int Index(int side, int part, int set) => (((side * _bytes) + part) * 256) + set;
}
