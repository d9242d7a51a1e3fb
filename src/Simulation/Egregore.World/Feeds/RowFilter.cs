using Egregore.Wire;

namespace Egregore.World.Feeds;

/// <summary>Selects the rows of a table for a subscription.</summary>
internal abstract class RowFilter<TRow>
{
    public abstract bool Matches(TRow row);

    /// <summary>The rows in memory that match.</summary>
    public abstract IEnumerable<TRow> Rows();

    /// <summary>Whether another filter of the same table selects the same rows.</summary>
    public abstract override bool Equals(object? obj);

    public abstract override int GetHashCode();
}

internal sealed class AllFilter<TRow, TKey>(Table<TRow, TKey> table) : RowFilter<TRow>
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull, IComparable<TKey>
{
    public override bool Matches(TRow row) => true;

    public override IEnumerable<TRow> Rows() => table.Rows;

    public override bool Equals(object? obj) => obj is AllFilter<TRow, TKey>;

    public override int GetHashCode() => 0;
}

internal sealed class OwnerFilter<TRow, TKey>(Table<TRow, TKey> table, PeerId owner) : RowFilter<TRow>
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull, IComparable<TKey>
{
    private PeerId Owner { get; } = owner;

    public override bool Matches(TRow row) => table.Typed.OwnerOf!(row) == Owner;

    public override IEnumerable<TRow> Rows() => table.RowsOwnedBy(Owner);

    public override bool Equals(object? obj) => obj is OwnerFilter<TRow, TKey> other && other.Owner == Owner;

    public override int GetHashCode() => Owner.GetHashCode();
}

/// <summary>A filter by equality, whatever the indexed type.</summary>
internal interface IIndexFilter<TRow>
{
    /// <summary>Adds or removes a session's channel in the set of this filter's index.</summary>
    void Listen(ChannelSet<TRow>[] sets, SessionFeed session, bool add);
}

internal sealed class IndexFilter<TRow, TKey, TIndex>(TableIndex<TRow, TKey, TIndex> index, int ordinal, TIndex value)
    : RowFilter<TRow>,
        IIndexFilter<TRow>
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull, IComparable<TKey>
    where TIndex : notnull
{
    public TIndex Value { get; } = value;

    private int Ordinal { get; } = ordinal;

    public override bool Matches(TRow row) => EqualityComparer<TIndex>.Default.Equals(index.Selector(row), Value);

    public override IEnumerable<TRow> Rows() => index.Rows(Value);

    public override bool Equals(object? obj) =>
        obj is IndexFilter<TRow, TKey, TIndex> other
        && other.Ordinal == Ordinal
        && EqualityComparer<TIndex>.Default.Equals(Value, other.Value);

    public override int GetHashCode() => HashCode.Combine(Ordinal, Value);

    public void Listen(ChannelSet<TRow>[] sets, SessionFeed session, bool add)
    {
        var set = (ChannelSet<TRow, TIndex>)sets[Ordinal];
        if (add)
        {
            set.Add(Value, session);
        }
        else
        {
            set.Remove(Value, session);
        }
    }
}

/// <summary>A filter by area, whatever the table.</summary>
internal interface IAreaFilter
{
    CellRange Cells { get; }
}

internal sealed class AreaFilter<TRow, TKey>(TableIndex<TRow, TKey, Cell> index, CellRange cells)
    : RowFilter<TRow>,
        IAreaFilter
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull, IComparable<TKey>
{
    public CellRange Cells => cells;

    /// <summary>The cells of this area that another one does not have.</summary>
    public IEnumerable<Cell> CellsOutside(AreaFilter<TRow, TKey>? other) =>
        cells.Except(other?.Cells ?? CellRange.None);

    public override bool Matches(TRow row) => cells.Contains(index.Selector(row));

    public override IEnumerable<TRow> Rows() => RowsOutside(null);

    public override bool Equals(object? obj) => obj is AreaFilter<TRow, TKey> other && other.Cells == cells;

    public override int GetHashCode() => cells.GetHashCode();

    /// <summary>The rows of this area's cells that another area does not have.</summary>
    public IEnumerable<TRow> RowsOutside(AreaFilter<TRow, TKey>? other)
    {
        foreach (var cell in CellsOutside(other))
        {
            foreach (var row in index.Rows(cell))
            {
                yield return row;
            }
        }
    }
}
