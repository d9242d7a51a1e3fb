using System.Collections;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Egregore;

/// <summary>
/// A map sorted by key. The iteration order depends only on the content, so the server, client caches, recovery and
/// replays all see rows in the same order. Strings are ordered by UTF-16 code unit, and composite keys part by part.
/// </summary>
/// <remarks>
/// A list of sorted chunks of up to 128 entries (a two-level B+ tree): a lookup costs two binary searches, or one
/// comparison if keys come in order, and an insert moves at most 128 entries. Snapshots share the chunks, which are
/// copied on write. The map may be modified during iteration, which then continues after the last key returned. Not
/// thread-safe.
/// </remarks>
[method: EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OrderedMap<TKey, TValue>(World.KeyCodec<TKey> keys) : IEnumerable<TValue>
    where TKey : notnull
    where TValue : class
{
    private const int ChunkEntriesMax = 128;

    // While there is a snapshot, it shares this array.
    private Chunk[] _chunks = [];
    private int _chunkCount;
    private OrderedMap<TKey, TValue>? _snapshot;
    private int _version;

    // The chunk in which the last key was found, or null.
    private Chunk? _lastChunk;
    private int _lastAt;

    /// <summary>The number of entries.</summary>
    public int Count { get; private set; }

    /// <summary>The value of a key, or null.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public TValue? Find(TKey key)
    {
        // Game loops visit rows in order, and a call costs as much as a search in a browser's interpreter.
        if (_lastChunk is { } chunk)
        {
            var at = _lastAt;
            if (at < chunk.Count && Compare(chunk.Keys[at], key) == 0)
                return chunk.Values[at];
            if (++at < chunk.Count && Compare(chunk.Keys[at], key) == 0)
                return chunk.Values[_lastAt = at];
        }

        return Search(key);
    }

    /// <summary>Sets a key's value, or removes the key if the value is null.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void Set(TKey key, TValue? value)
    {
        var (chunk, at) = (_lastChunk, _lastAt);
        if (value is null)
            Remove(key);
        else if (chunk is { IsShared: false } && at < chunk.Count && Compare(chunk.Keys[at], key) == 0)
            chunk.Values[at] = value;
        else
            SearchAndSet(key, value);
    }

    private void SearchAndSet(TKey key, TValue value)
    {
        if (Count == 0)
            (_chunks, _chunkCount) = ([new Chunk(4)], 1);
        var index = ChunkOf(key);
        var chunk = Writable(index);
        var at = chunk.Search(key, this);
        if (at >= 0)
        {
            chunk.Values[_lastAt = at] = value;
            return;
        }
        chunk.OwnKeys();
        _version++;
        Count++;
        at = ~at;
        if (chunk.Count == ChunkEntriesMax)
        {
            // Appending in key order fills chunks completely. Any other insert splits a full chunk in half.
            var append = index == _chunkCount - 1 && at == chunk.Count;
            var upper = chunk.SplitAt(append ? chunk.Count : ChunkEntriesMax / 2);
            if (_chunkCount == _chunks.Length)
                Array.Resize(ref _chunks, 2 * _chunkCount);
            Array.Copy(_chunks, index, _chunks, index + 1, _chunkCount++ - index);
            _chunks[index + 1] = upper;
            if (append || at > chunk.Count)
            {
                at -= chunk.Count;
                chunk = upper;
            }
        }
        chunk.Insert(at, key, value);
    }

    /// <summary>Copies all values in order: references, 8 bytes each, about 4 ns a row.</summary>
    public TValue[] ToArray()
    {
        var copy = new TValue[Count];
        var at = 0;
        foreach (var chunk in new ReadOnlySpan<Chunk>(_chunks, 0, _chunkCount))
        {
            Array.Copy(chunk.Values, 0, copy, at, chunk.Count);
            at += chunk.Count;
        }
        return copy;
    }

    /// <summary>All values as they are now, in consecutive runs. It copies none of them.</summary>
    internal List<ArraySegment<TValue>> Runs()
    {
        var snapshot = Snapshot();
        List<ArraySegment<TValue>> runs = new(snapshot._chunkCount);
        foreach (var chunk in new ReadOnlySpan<Chunk>(snapshot._chunks, 0, snapshot._chunkCount))
        {
            if (chunk.Count > 0)
                runs.Add(new(chunk.Values, 0, chunk.Count));
        }
        return runs;
    }

    /// <summary>Enumerates the values in ascending key order.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Enumerator GetEnumerator() => new(this, hasFrom: false, default!);

    /// <summary>The values in ascending key order, starting at <paramref name="from"/> (inclusive).</summary>
    public Range From(TKey from) => new(this, from);

    IEnumerator<TValue> IEnumerable<TValue>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The entries as they are now. It is the same object until the map changes. Do not modify it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal OrderedMap<TKey, TValue> Snapshot() => _snapshot ?? TakeSnapshot();

    /// <summary>Returns to a <see cref="Snapshot"/>.</summary>
    internal void Restore(OrderedMap<TKey, TValue> snapshot)
    {
        (_chunks, _chunkCount) = (snapshot._chunks, snapshot._chunkCount);
        (Count, _snapshot, _lastChunk) = (snapshot.Count, snapshot, null);
        _version++;
    }

    /// <summary>
    /// Reports each key whose value is a different object in the other map, in ascending order. It passes both values,
    /// with null for a missing one. Chunks that both maps share cost nothing. Neither map may change meanwhile.
    /// </summary>
    internal void Diff(OrderedMap<TKey, TValue> other, Action<TKey, TValue?, TValue?> differs)
    {
        var (leftIndex, leftAt, rightIndex, rightAt) = (0, 0, 0, 0);
        while (leftIndex < _chunkCount || rightIndex < other._chunkCount)
        {
            var left = leftIndex < _chunkCount ? _chunks[leftIndex] : null;
            var right = rightIndex < other._chunkCount ? other._chunks[rightIndex] : null;
            if (left == right)
                leftAt = rightAt = left!.Count;
            while (leftAt != left?.Count && rightAt != right?.Count)
            {
                var order =
                    left is null ? 1
                    : right is null ? -1
                    : Compare(left.Keys[leftAt], right.Keys[rightAt]);
                var key = order <= 0 ? left!.Keys[leftAt] : right!.Keys[rightAt];
                var leftValue = order <= 0 ? left!.Values[leftAt++] : null;
                var rightValue = order >= 0 ? right!.Values[rightAt++] : null;
                if (leftValue != rightValue)
                    differs(key, leftValue, rightValue);
            }

            if (leftAt == left?.Count)
                (leftIndex, leftAt) = (leftIndex + 1, 0);
            if (rightAt == right?.Count)
                (rightIndex, rightAt) = (rightIndex + 1, 0);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private OrderedMap<TKey, TValue> TakeSnapshot()
    {
        for (var i = 0; i < _chunkCount; i++)
            _chunks[i].IsShared = true;
        return _snapshot = new(keys)
        {
            Count = Count,
            _chunks = _chunks,
            _chunkCount = _chunkCount,
        };
    }

    private TValue? Search(TKey key)
    {
        if (Count == 0)
            return null;
        var chunk = _chunks[ChunkOf(key)];
        var at = chunk.Search(key, this);
        (_lastChunk, _lastAt) = (chunk, Math.Max(at, 0));
        return at >= 0 ? chunk.Values[at] : null;
    }

    private Chunk Writable(int index)
    {
        if (_snapshot is not null)
            (_snapshot, _chunks) = (null, _chunkCount == 1 ? [_chunks[0]] : (Chunk[])_chunks.Clone());
        if (_chunks[index].IsShared)
            _chunks[index] = _chunks[index].Copy();
        return _lastChunk = _chunks[index];
    }

    private void Remove(TKey key)
    {
        if (Find(key) is null)
            return;
        var index = ChunkOf(key);
        var chunk = Writable(index);
        chunk.OwnKeys();
        chunk.RemoveAt(chunk.Search(key, this));
        if (chunk.Count == 0)
        {
            Array.Copy(_chunks, index + 1, _chunks, index, --_chunkCount - index);
            _chunks[_chunkCount] = null!;
        }
        Count--;
        _version++;
    }

    /// <summary>
    /// The last chunk whose first key is not above <paramref name="key"/>; the first chunk when there is none.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int ChunkOf(TKey key)
    {
        var low = 1;
        var high = _chunkCount - 1;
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
    private int Compare(TKey left, TKey right) =>
        // The commonest keys need no virtual call.
        typeof(TKey) == typeof(int)
            ? Unsafe.As<TKey, int>(ref left).CompareTo(Unsafe.As<TKey, int>(ref right))
        : typeof(TKey) == typeof(PeerId)
            ? Unsafe.As<TKey, PeerId>(ref left).CompareTo(Unsafe.As<TKey, PeerId>(ref right))
        : keys.Compare(left, right);

    private sealed class Chunk(TKey[] keys, TValue[] values)
    {
        public TKey[] Keys = keys;
        public TValue[] Values = values;
        public int Count;

        /// <summary>Whether a snapshot has it, so that it must not change.</summary>
        public bool IsShared;

        private bool _sharesKeys;

        public Chunk(int capacity)
            : this(new TKey[capacity], new TValue[capacity]) { }

        /// <summary>Most writes replace a value, so the copy shares the keys until <see cref="OwnKeys"/>.</summary>
        public Chunk Copy() => new(Keys, (TValue[])Values.Clone()) { Count = Count, _sharesKeys = true };

        public void OwnKeys()
        {
            if (_sharesKeys)
                (Keys, _sharesKeys) = ((TKey[])Keys.Clone(), false);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public int Search(TKey key, OrderedMap<TKey, TValue> map)
        {
            var low = 0;
            var high = Count - 1;
            while (low <= high)
            {
                var middle = (low + high) >> 1;
                var order = map.Compare(Keys[middle], key);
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

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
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

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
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
            if (_chunk < _map._chunkCount && _at >= chunks[_chunk].Count)
            {
                _chunk++;
                _at = 0;
            }
            if (_chunk >= _map._chunkCount)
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
            if (_map._chunkCount == 0)
            {
                return;
            }
            _chunk = _map.ChunkOf(key);
            var at = _map._chunks[_chunk].Search(key, _map);
            _at =
                at < 0 ? ~at
                : inclusive ? at
                : at + 1;
        }
    }
}
