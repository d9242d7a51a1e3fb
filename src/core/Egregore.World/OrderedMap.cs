using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Egregore;

/// <summary>
/// A map sorted by key. The iteration order depends only on the content, so the server, client caches, recovery and
/// replays all see rows in the same order. Strings are ordered by UTF-16 code unit, other keys by
/// <see cref="IComparable{T}"/>.
/// </summary>
/// <remarks>
/// A list of sorted chunks of up to 128 entries (a two-level B+ tree): a lookup costs two binary searches, and an
/// insert moves at most 128 entries. The map may be modified during iteration, which then continues after the last key
/// returned. Not thread-safe.
/// </remarks>
public sealed class OrderedMap<TKey, TValue> : IEnumerable<TValue>
    where TKey : notnull, IComparable<TKey>
    where TValue : class
{
    private const int ChunkEntriesMax = 128;

    private readonly List<Chunk> _chunks = [];
    private int _version;

    /// <summary>The number of entries.</summary>
    public int Count { get; private set; }

    /// <summary>The value of a key, or null.</summary>
    public TValue? Find(TKey key)
    {
        if (_chunks.Count == 0)
        {
            return null;
        }
        var chunk = _chunks[ChunkOf(key)];
        var at = chunk.Search(key);
        return at >= 0 ? chunk.Values[at] : null;
    }

    /// <summary>
    /// Sets a key's value, or removes the key if the value is null. Returns the previous value, or null.
    /// </summary>
    public TValue? Set(TKey key, TValue? value)
    {
        if (value is null)
        {
            return Remove(key);
        }
        if (_chunks.Count == 0)
        {
            _chunks.Add(new Chunk(4));
        }
        var index = ChunkOf(key);
        var chunk = _chunks[index];
        var at = chunk.Search(key);
        if (at >= 0)
        {
            var before = chunk.Values[at];
            chunk.Values[at] = value;
            return before;
        }
        _version++;
        Count++;
        at = ~at;
        if (chunk.Count == ChunkEntriesMax)
        {
            // Rising keys fill chunks to the brim; all others split in half.
            var append = index == _chunks.Count - 1 && at == chunk.Count;
            var upper = chunk.SplitAt(append ? chunk.Count : ChunkEntriesMax / 2);
            _chunks.Insert(index + 1, upper);
            if (append || at > chunk.Count)
            {
                at -= chunk.Count;
                chunk = upper;
            }
        }
        chunk.Insert(at, key, value);
        return null;
    }

    /// <summary>Copies all values in order: references, 8 bytes each, about 4 ns a row.</summary>
    public TValue[] ToArray()
    {
        var copy = new TValue[Count];
        var at = 0;
        foreach (var chunk in _chunks)
        {
            Array.Copy(chunk.Values, 0, copy, at, chunk.Count);
            at += chunk.Count;
        }
        return copy;
    }

    /// <summary>Enumerates the values in ascending key order.</summary>
    public Enumerator GetEnumerator() => new(this, hasFrom: false, default!);

    /// <summary>The values in ascending key order, starting at <paramref name="from"/> (inclusive).</summary>
    public Range From(TKey from) => new(this, from);

    IEnumerator<TValue> IEnumerable<TValue>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private TValue? Remove(TKey key)
    {
        if (_chunks.Count == 0)
        {
            return null;
        }
        var index = ChunkOf(key);
        var chunk = _chunks[index];
        var at = chunk.Search(key);
        if (at < 0)
        {
            return null;
        }
        var before = chunk.Values[at];
        chunk.RemoveAt(at);
        if (chunk.Count == 0)
        {
            _chunks.RemoveAt(index);
        }
        Count--;
        _version++;
        return before;
    }

    /// <summary>
    /// The last chunk whose first key is not above <paramref name="key"/>; the first chunk when there is none.
    /// </summary>
    private int ChunkOf(TKey key)
    {
        var low = 1;
        var high = _chunks.Count - 1;
        while (low <= high)
        {
            var middle = (low + high) >> 1;
            if (Compare(_chunks[middle].Keys[0], key) <= 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }
        return low - 1;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Compare(TKey left, TKey right)
    {
        if (typeof(TKey) == typeof(string))
        {
            return string.CompareOrdinal((string)(object)left, (string)(object)right);
        }
        return left.CompareTo(right);
    }

    private sealed class Chunk(int capacity)
    {
        public TKey[] Keys = new TKey[capacity];
        public TValue[] Values = new TValue[capacity];
        public int Count;

        public int Search(TKey key)
        {
            var low = 0;
            var high = Count - 1;
            while (low <= high)
            {
                var middle = (low + high) >> 1;
                var order = Compare(Keys[middle], key);
                if (order == 0)
                {
                    return middle;
                }
                if (order < 0)
                {
                    low = middle + 1;
                }
                else
                {
                    high = middle - 1;
                }
            }
            return ~low;
        }

        public void Insert(int at, TKey key, TValue value)
        {
            if (Count == Keys.Length)
            {
                var capacity = Math.Min(ChunkEntriesMax, Count * 2);
                Array.Resize(ref Keys, capacity);
                Array.Resize(ref Values, capacity);
            }
            Array.Copy(Keys, at, Keys, at + 1, Count - at);
            Array.Copy(Values, at, Values, at + 1, Count - at);
            Keys[at] = key;
            Values[at] = value;
            Count++;
        }

        public void RemoveAt(int at)
        {
            Count--;
            Array.Copy(Keys, at + 1, Keys, at, Count - at);
            Array.Copy(Values, at + 1, Values, at, Count - at);
            Keys[Count] = default!;
            Values[Count] = null!;
        }

        public Chunk SplitAt(int at)
        {
            var moved = Count - at;
            var upper = new Chunk(ChunkEntriesMax);
            Array.Copy(Keys, at, upper.Keys, 0, moved);
            Array.Copy(Values, at, upper.Values, 0, moved);
            Array.Clear(Keys, at, moved);
            Array.Clear(Values, at, moved);
            upper.Count = moved;
            Count = at;
            return upper;
        }
    }

    /// <summary>A key range of a map, for <c>foreach</c>.</summary>
    public readonly struct Range : IEnumerable<TValue>
    {
        private readonly OrderedMap<TKey, TValue> _map;
        private readonly TKey _from;

        internal Range(OrderedMap<TKey, TValue> map, TKey from)
        {
            _map = map;
            _from = from;
        }

        public Enumerator GetEnumerator() => new(_map, hasFrom: true, _from);

        IEnumerator<TValue> IEnumerable<TValue>.GetEnumerator() => GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    /// <summary>Enumerates a map. A <c>foreach</c> directly over the map allocates nothing.</summary>
    public struct Enumerator : IEnumerator<TValue>
    {
        private readonly OrderedMap<TKey, TValue> _map;
        private readonly bool _hasFrom;
        private readonly TKey _from;
        private TKey _last;
        private bool _started;
        private int _version;
        private int _chunk;
        private int _at;

        internal Enumerator(OrderedMap<TKey, TValue> map, bool hasFrom, TKey from)
        {
            _map = map;
            _hasFrom = hasFrom;
            _from = from;
            _last = default!;
            Current = null!;
        }

        public TValue Current { get; private set; }

        readonly object IEnumerator.Current => Current;

        public bool MoveNext()
        {
            if (!_started)
            {
                _started = true;
                _version = _map._version;
                if (_hasFrom)
                {
                    Seek(_from, inclusive: true);
                }
            }
            else if (_version == _map._version)
            {
                _at++;
            }
            else
            {
                _version = _map._version;
                Seek(_last, inclusive: false);
            }
            var chunks = _map._chunks;
            if (_chunk < chunks.Count && _at >= chunks[_chunk].Count)
            {
                _chunk++;
                _at = 0;
            }
            if (_chunk >= chunks.Count)
            {
                Current = null!;
                return false;
            }
            _last = chunks[_chunk].Keys[_at];
            Current = chunks[_chunk].Values[_at];
            return true;
        }

        public void Reset()
        {
            _started = false;
            _chunk = 0;
            _at = 0;
        }

        public readonly void Dispose() { }

        private void Seek(TKey key, bool inclusive)
        {
            _chunk = 0;
            _at = 0;
            if (_map._chunks.Count == 0)
            {
                return;
            }
            _chunk = _map.ChunkOf(key);
            var at = _map._chunks[_chunk].Search(key);
            _at =
                at < 0 ? ~at
                : inclusive ? at
                : at + 1;
        }
    }
}
