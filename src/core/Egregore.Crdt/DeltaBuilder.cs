using System.Runtime.InteropServices;

namespace Egregore.Crdt;

/// <summary>One write that goes into a delta: its dot, and where the store keeps it.</summary>
internal readonly record struct DeltaItem(int Replica, ulong Counter, int Slot);

/// <summary>How a store writes its items.</summary>
internal interface IDeltaItems
{
    byte Kind { get; }

    /// <summary>The most bytes that an item needs.</summary>
    int ItemSizeMax(DeltaItem item);

    /// <summary>Sets the position of each replica that an item names besides its own to 0.</summary>
    void NameReplicas(DeltaItem item, Span<int> position);

    /// <summary>Writes what stands before the items (at most 32 bytes).</summary>
    int WriteItemsHead(Span<byte> destination, ReadOnlySpan<DeltaItem> items);

    /// <summary>Writes an item; <paramref name="position"/> gives each replica's place in the delta's table.</summary>
    int WriteItem(Span<byte> destination, DeltaItem item, ReadOnlySpan<int> position);
}

/// <summary>
/// Puts a delta together: items in the order of their dots, as many as fit, and the ranges that those make true. One
/// per store.
/// </summary>
internal sealed class DeltaBuilder(ReplicaTable table)
{
    private const int ItemsHeadSizeMax = 32;

    private readonly List<DeltaItem> _items = [];
    private readonly List<DeltaRange> _ranges = [];
    private int[] _rank = [];
    private int[] _position = [];
    private int[] _used = [];
    private int _replicasMax;

    /// <summary>The counter of the first item that the last <see cref="Write"/> left out.</summary>
    public ulong FirstLeftOut { get; private set; }

    public void Begin()
    {
        _items.Clear();
        _ranges.Clear();
        _replicasMax = table.Count;
    }

    public void Add(DeltaItem item) => _items.Add(item);

    /// <summary>Adds the ranges of all that is newer than a vector.</summary>
    public void AddRangesSince(VersionVector since)
    {
        foreach (var index in table.Order())
        {
            var from = since[table.Ids[index]];
            if (table.Seen[index] > from)
                _ranges.Add(new DeltaRange(index, from, table.Seen[index]));
        }
    }

    public void AddRange(DeltaRange range) => _ranges.Add(range);

    /// <summary>
    /// Keeps the ranges and items of only as many replicas as a head of <paramref name="headBytes"/> can name.
    /// </summary>
    /// <returns>Whether any were left out.</returns>
    public bool LimitReplicas(int headBytes)
    {
        _replicasMax = Math.Clamp(headBytes / DeltaHeader.ReplicaSizeMax, 1, table.Count);
        var isNamed = new bool[table.Count];
        var left = _replicasMax;
        return _ranges.RemoveAll(range => !Name(range.Replica)) + _items.RemoveAll(item => !Name(item.Replica)) > 0;

        bool Name(int replica) => isNamed[replica] = isNamed[replica] || left-- > 0;
    }

    /// <summary>The most bytes that <see cref="Write"/> needs for everything added.</summary>
    public int SizeMax<TStore>(TStore store)
        where TStore : class, IDeltaItems
    {
        var size = HeadSizeMax();
        foreach (var item in _items)
            size += store.ItemSizeMax(item);
        return size;
    }

    /// <summary>Writes the delta, as much of it as fits.</summary>
    /// <param name="store">The store.</param>
    /// <param name="destination">Room for the head and at least one item.</param>
    /// <param name="sorted">The items are in the order of their dots already.</param>
    /// <param name="more">Items were left out.</param>
    /// <returns>Bytes written.</returns>
    public int Write<TStore>(TStore store, Span<byte> destination, bool sorted, out bool more)
        where TStore : class, IDeltaItems
    {
        RankReplicas();
        if (!sorted)
            _items.Sort(Compare);
        var budget = destination.Length - HeadSizeMax();
        var chosen = 0;
        while (chosen < _items.Count && (budget -= store.ItemSizeMax(_items[chosen])) >= 0)
            chosen++;
        if (budget < 0 && chosen == 0)
            throw new ArgumentException("Too small for the head of a delta and its first write.", nameof(destination));
        more = chosen < _items.Count;
        FirstLeftOut = more ? _items[chosen].Counter : 0;
        if (more)
            CutRanges(_items[chosen]);
        ReadOnlySpan<DeltaItem> taken = CollectionsMarshal.AsSpan(_items)[..chosen];
        ReadOnlySpan<DeltaRange> kept = CollectionsMarshal.AsSpan(_ranges);
        var named = NameReplicas(store, taken, kept);
        var at = DeltaHeader.Write(destination, store.Kind, table, named, _position, kept);
        at += store.WriteItemsHead(destination[at..], taken);
        foreach (var item in taken)
            at += store.WriteItem(destination[at..], item, _position);
        return at;
    }

    private int HeadSizeMax() =>
        DeltaHeader.SizeMax(Math.Min(_replicasMax, _items.Count + _ranges.Count)) + ItemsHeadSizeMax;

    private int Compare(DeltaItem a, DeltaItem b) =>
        a.Replica != b.Replica ? _rank[a.Replica].CompareTo(_rank[b.Replica]) : a.Counter.CompareTo(b.Counter);

    private void RankReplicas()
    {
        if (_rank.Length == table.Count)
            return;
        _rank = new int[table.Count];
        _position = new int[table.Count];
        _used = new int[table.Count];
        var order = table.Order();
        for (var i = 0; i < order.Length; i++)
            _rank[order[i]] = i;
    }

    private void CutRanges(DeltaItem first)
    {
        for (var i = _ranges.Count - 1; i >= 0; i--)
        {
            var range = _ranges[i];
            var side = _rank[range.Replica].CompareTo(_rank[first.Replica]);
            if (side < 0)
                break;
            if (side == 0)
                range = range with { To = Math.Min(range.To, first.Counter - 1) };
            if (side > 0 || range.To <= range.From)
                _ranges.RemoveAt(i);
            else
                _ranges[i] = range;
        }
    }

    private ReadOnlySpan<int> NameReplicas<TStore>(
        TStore store,
        ReadOnlySpan<DeltaItem> taken,
        ReadOnlySpan<DeltaRange> kept
    )
        where TStore : class, IDeltaItems
    {
        Array.Fill(_position, -1);
        foreach (ref readonly var item in taken)
        {
            _position[item.Replica] = 0;
            store.NameReplicas(item, _position);
        }
        foreach (ref readonly var range in kept)
            _position[range.Replica] = 0;
        var count = 0;
        foreach (var index in table.Order())
        {
            if (_position[index] < 0)
                continue;
            _position[index] = count;
            _used[count++] = index;
        }
        return _used.AsSpan(0, count);
    }
}
