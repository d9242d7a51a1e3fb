using System.Collections;
using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>
/// The rows that a large public table had when its first viewer came. A row's handle is its position in key order. It
/// needs an <see cref="Entry"/> only once it changes, so until then it costs a bit instead of about 400 bytes.
/// </summary>
internal sealed class UntouchedRows<TRow, TKey>
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    private readonly TableDefinition<TRow, TKey> _type;
    private readonly List<ArraySegment<TRow>> _runs;
    private readonly int[] _firstHandles;
    private readonly BitArray _taken;

    public UntouchedRows(Table<TRow, TKey> table)
    {
        _type = table.Typed;
        _runs = table.Rows.Runs();
        _firstHandles = new int[_runs.Count];
        for (var i = 1; i < _runs.Count; i++)
            _firstHandles[i] = _firstHandles[i - 1] + _runs[i - 1].Count;
        _taken = new BitArray(table.Count);
    }

    /// <summary>Null if the row of that handle has been taken, or is a later one.</summary>
    public TRow? At(int handle)
    {
        if (handle >= _taken.Length || _taken[handle])
            return null;
        var run = AtOrBefore(Array.BinarySearch(_firstHandles, handle));
        return _runs[run][handle - _firstHandles[run]];
    }

    public bool Contains(TKey key) => HandleOf(key) is not null;

    /// <summary>Removes a row that is about to change. Null if there is none with that key.</summary>
    public (int Handle, TRow Row)? Take(TKey key)
    {
        if (HandleOf(key) is not { } handle)
            return null;
        var row = At(handle)!;
        _taken[handle] = true;
        return (handle, row);
    }

    private static int AtOrBefore(int found) => found >= 0 ? found : ~found - 1;

    private int? HandleOf(TKey key)
    {
        var sought = new Sought(_type, key);
        var run = AtOrBefore(CollectionsMarshal.AsSpan(_runs).BinarySearch(sought));
        var index = run < 0 ? -1 : _runs[run].AsSpan().BinarySearch(sought);
        return index >= 0 && !_taken[_firstHandles[run] + index] ? _firstHandles[run] + index : null;
    }

    private readonly struct Sought(TableDefinition<TRow, TKey> type, TKey key)
        : IComparable<TRow>,
            IComparable<ArraySegment<TRow>>
    {
        public int CompareTo(TRow? other) => type.Codec.Compare(key, type.Key(other!));

        public int CompareTo(ArraySegment<TRow> other) => CompareTo(other[0]);
    }
}
