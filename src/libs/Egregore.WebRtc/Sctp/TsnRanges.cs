namespace Egregore.WebRtc.Sctp;

/// <summary>
/// A set of TSNs as sorted, disjoint, non-adjacent ranges. Both sides of the selective acknowledgement keep one. Grows
/// by doubling.
/// </summary>
internal sealed class TsnRanges
{
    private (uint First, uint Last)[] _ranges = [];

    public int Count { get; private set; }

    public (uint First, uint Last) this[int index] => _ranges[index];

    public void Clear()
    {
        Count = 0;
        if (_ranges.Length > 64)
            _ranges = [];
    }

    public bool Contains(uint tsn)
    {
        var at = FirstEndingAtOrAfter(tsn);
        return at < Count && Serial.LessOrEqual(_ranges[at].First, tsn);
    }

    /// <summary>
    /// The first range whose last TSN is the given one or later; <see cref="Count"/> if there is none.
    /// </summary>
    public int FirstEndingAtOrAfter(uint tsn)
    {
        if (Count == 0 || Serial.Less(_ranges[Count - 1].Last, tsn))
            return Count;
        var low = 0;
        var high = Count - 1;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (Serial.Less(_ranges[middle].Last, tsn))
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }

    /// <summary>Adds a TSN that is not in the set.</summary>
    /// <returns>False if that would take more than <paramref name="countMax"/> ranges.</returns>
    public bool TryAdd(uint tsn, int countMax)
    {
        if (Count > 0 && _ranges[Count - 1].Last + 1 == tsn)
        {
            _ranges[Count - 1].Last = tsn;
            return true;
        }
        var at = FirstEndingAtOrAfter(tsn);
        var touches = (at > 0 && _ranges[at - 1].Last + 1 == tsn) || (at < Count && _ranges[at].First == tsn + 1);
        if (!touches && Count >= countMax)
            return false;
        Add(tsn, tsn);
        return true;
    }

    /// <summary>Adds a range, which may overlap others.</summary>
    public void Add(uint first, uint last)
    {
        var from = FirstEndingAtOrAfter(first - 1);
        var to = from;
        while (to < Count && Serial.LessOrEqual(_ranges[to].First, last + 1))
        {
            first = Serial.Min(first, _ranges[to].First);
            last = Serial.Max(last, _ranges[to].Last);
            to++;
        }
        if (to == from)
        {
            if (Count == _ranges.Length)
                Array.Resize(ref _ranges, Math.Max(8, Count * 2));
            Array.Copy(_ranges, from, _ranges, from + 1, Count - from);
            Count++;
        }
        else if (to > from + 1)
        {
            Array.Copy(_ranges, to, _ranges, from + 1, Count - to);
            Count -= to - from - 1;
        }
        _ranges[from] = (first, last);
    }

    /// <summary>Removes a TSN and all before it.</summary>
    public void RemoveThrough(uint tsn)
    {
        var gone = 0;
        while (gone < Count && Serial.LessOrEqual(_ranges[gone].Last, tsn))
            gone++;
        if (gone > 0)
        {
            Count -= gone;
            Array.Copy(_ranges, gone, _ranges, 0, Count);
        }
        if (Count > 0 && Serial.LessOrEqual(_ranges[0].First, tsn))
            _ranges[0].First = tsn + 1;
    }
}
