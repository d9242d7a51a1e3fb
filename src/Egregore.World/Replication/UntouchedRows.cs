using System.Collections;
using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>
/// The rows that a large public table had when its first viewer came. A row's handle is its index. It needs an
/// <see cref="Entry"/> only once it changes, so until then it costs 8 bytes instead of about 400.
/// </summary>
/// <param name="type">The table.</param>
/// <param name="rows">In ascending key order.</param>
internal sealed class UntouchedRows<TRow, TKey>(TableDefinition<TRow, TKey> type, TRow[] rows)
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    private readonly BitArray _taken = new(rows.Length);

    /// <summary>Null if the row of that handle has been taken, or is a later one.</summary>
    public TRow? At(int handle) => handle < rows.Length && !_taken[handle] ? rows[handle] : null;

    public bool Contains(TKey key) => HandleOf(key) is not null;

    /// <summary>Removes a row that is about to change. Null if there is none with that key.</summary>
    public (int Handle, TRow Row)? Take(TKey key)
    {
        if (HandleOf(key) is not { } handle)
            return null;
        _taken[handle] = true;
        return (handle, rows[handle]);
    }

    private int? HandleOf(TKey key)
    {
        var index = rows.AsSpan().BinarySearch(new Sought(type, key));
        return index >= 0 && !_taken[index] ? index : null;
    }

    private readonly struct Sought(TableDefinition<TRow, TKey> type, TKey key) : IComparable<TRow>
    {
        public int CompareTo(TRow? other) => type.Codec.Compare(key, type.Key(other!));
    }
}
