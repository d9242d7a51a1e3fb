using System.Numerics;
using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>Some views of one audience, with a bit for each. It must not change while it is enumerated.</summary>
/// <remarks>
/// In a crowd, views enter and leave channels all the time. With a hash set in each channel, that took 2 µs, mostly for
/// cache misses.
/// </remarks>
internal sealed class ViewSet(Audience audience)
{
    private ulong[] _bits = new ulong[1 + (audience.Views.Count / 64)];

    public int Count { get; private set; }

    public bool Contains(View view) =>
        view.Audience == audience && view.Slot / 64 < _bits.Length && (_bits[view.Slot / 64] & BitOf(view)) != 0;

    public void Add(View view)
    {
        if (view.Slot / 64 >= _bits.Length)
            Array.Resize(ref _bits, 2 * (view.Slot / 64));
        Count += Contains(view) ? 0 : 1;
        _bits[view.Slot / 64] |= BitOf(view);
    }

    public void Remove(View view)
    {
        Invariant.Check(Contains(view));
        Count--;
        _bits[view.Slot / 64] &= ~BitOf(view);
    }

    public Enumerator GetEnumerator() => Except(null);

    /// <summary>The views that another set of the same audience lacks.</summary>
    public Enumerator Except(ViewSet? other) => new(audience.Views, _bits, other?._bits ?? []);

    private static ulong BitOf(View view) => 1UL << (view.Slot % 64);

    public struct Enumerator(List<View?> views, ulong[] bits, ulong[] excluded)
    {
        private int _word = -1;
        private ulong _left;

        public readonly View Current => views[(64 * _word) + BitOperations.TrailingZeroCount(_left)]!;

        public readonly Enumerator GetEnumerator() => this;

        public bool MoveNext()
        {
            _left &= _left - 1;
            while (_left == 0 && ++_word < bits.Length)
                _left = _word < excluded.Length ? bits[_word] & ~excluded[_word] : bits[_word];
            return _left != 0;
        }
    }
}
