using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Egregore.Polyfills;

[Replaces("System.Collections.Generic.IReadOnlySet`1")]
public interface IReadOnlySet<T> : IReadOnlyCollection<T>
{
    bool Contains(T item);
}

/// <summary>
/// A set with the order of .NET's: an item takes the slot that was last freed, or else a new one. Mono's own forgets
/// the free slots when it becomes empty.
/// </summary>
[Replaces("System.Collections.Generic.HashSet`1")]
public class HashSet<T>(int capacity, IEqualityComparer<T>? comparer) : ISet<T>, IReadOnlySet<T>
{
    private const int None = -1;

    private readonly Dictionary<T, int> _slotOf = new(capacity, comparer);
    private readonly List<(T Item, bool IsUsed)> _slots = new(capacity);
    private readonly Stack<int> _free = new();

    // A dictionary has no key null.
    private int _slotOfNull = None;
    private int _version;

    public HashSet()
        : this(0, null) { }

    public HashSet(int capacity)
        : this(capacity, null) { }

    public HashSet(IEqualityComparer<T>? comparer)
        : this(0, comparer) { }

    public HashSet(IEnumerable<T> items)
        : this(items, null) { }

    public HashSet(IEnumerable<T> items, IEqualityComparer<T>? comparer)
        : this(0, comparer) => UnionWith(items);

    public int Count => _slots.Count - _free.Count;

    public IEqualityComparer<T> Comparer => _slotOf.Comparer;

    bool ICollection<T>.IsReadOnly => false;

    public bool Contains(T item) => SlotOf(item) != None;

    public bool TryGetValue(T equal, [MaybeNullWhen(false)] out T item)
    {
        var slot = SlotOf(equal);
        item = slot == None ? default : _slots[slot].Item;
        return slot != None;
    }

    public bool Add(T item)
    {
        if (Contains(item))
            return false;
        if (!_free.TryPop(out var slot))
        {
            slot = _slots.Count;
            _slots.Add(default);
        }

        _slots[slot] = (item, true);
        if (item is null)
            _slotOfNull = slot;
        else
            _slotOf.Add(item, slot);
        _version++;
        return true;
    }

    void ICollection<T>.Add(T item) => Add(item);

    public bool Remove(T item)
    {
        var slot = SlotOf(item);
        if (slot == None)
            return false;
        if (item is null)
            _slotOfNull = None;
        else
            _slotOf.Remove(item);
        _slots[slot] = default;
        _free.Push(slot);
        return true;
    }

    public int RemoveWhere(Predicate<T> match)
    {
        var before = Count;
        foreach (var item in this)
        {
            if (match(item))
                Remove(item);
        }

        return before - Count;
    }

    public void Clear()
    {
        _slotOf.Clear();
        _slots.Clear();
        _free.Clear();
        _slotOfNull = None;
    }

    public void UnionWith(IEnumerable<T> other)
    {
        foreach (var item in other)
            Add(item);
    }

    public void ExceptWith(IEnumerable<T> other)
    {
        if (other == this)
            Clear();
        foreach (var item in other)
            Remove(item);
    }

    public void IntersectWith(IEnumerable<T> other)
    {
        if (Count > 0 && other is ICollection<T> { Count: 0 })
            Clear();
        var kept = SetOf(other);
        RemoveWhere(item => !kept.Contains(item));
    }

    public void SymmetricExceptWith(IEnumerable<T> other)
    {
        if (other == this)
        {
            Clear();
        }
        else if (other is HashSet<T> set && set.Comparer.Equals(Comparer))
        {
            foreach (var item in set)
                _ = Remove(item) || Add(item);
        }
        else
        {
            var items = SetOf(other);
            var common = SetOf(items.Where(Contains));
            UnionWith(items);
            RemoveWhere(common.Contains);
        }
    }

    public bool Overlaps(IEnumerable<T> other) => other.Any(Contains);

    public bool IsSupersetOf(IEnumerable<T> other) => other.All(Contains);

    public bool IsSubsetOf(IEnumerable<T> other) => SetOf(other).IsSupersetOf(this);

    public bool IsProperSupersetOf(IEnumerable<T> other) =>
        SetOf(other) is var set && set.Count < Count && IsSupersetOf(set);

    public bool IsProperSubsetOf(IEnumerable<T> other) => SetOf(other).IsProperSupersetOf(this);

    public bool SetEquals(IEnumerable<T> other) => SetOf(other) is var set && set.Count == Count && IsSupersetOf(set);

    public void CopyTo(T[] array) => CopyTo(array, 0);

    public void CopyTo(T[] array, int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        if (Count > array.Length - index)
            throw new ArgumentException("The array is too short.");
        foreach (var item in this)
            array[index++] = item;
    }

    public Enumerator GetEnumerator() => new(this);

    IEnumerator<T> IEnumerable<T>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private int SlotOf(T item) => item is null ? _slotOfNull : _slotOf.GetValueOrDefault(item, None);

    private HashSet<T> SetOf(IEnumerable<T> items) => new(items, Comparer);

    public struct Enumerator(HashSet<T> set) : IEnumerator<T>
    {
        private readonly int _version = set._version;
        private int _next;

        public T Current { get; private set; } = default!;

        readonly object? IEnumerator.Current => Current;

        public bool MoveNext()
        {
            if (_version != set._version)
                throw new InvalidOperationException("Collection was modified; enumeration operation may not execute.");
            while (_next < set._slots.Count)
            {
                (Current, var isUsed) = set._slots[_next++];
                if (isUsed)
                    return true;
            }

            return false;
        }

        void IEnumerator.Reset() => _next = 0;

        public readonly void Dispose() { }
    }
}
