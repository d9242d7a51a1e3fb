using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// What one reducer call has read that a replay cannot derive from the journal: rows of non-durable and shared tables
/// as they were before the call, rows that lag compensation has rewound or a ranking has returned, ranks, and the
/// answers of <see cref="Table{TRow, TKey}.IsLocal"/> and <see cref="ReducerContext.IsLocal"/>.
/// </summary>
internal sealed class ReadLog
{
    private readonly List<(Table Table, object Row)> _seen = [];
    private readonly Dictionary<Table, TableReads> _all = [];
    private readonly List<TableReads> _open = [];
    private readonly List<byte> _answers = [];

    /// <summary>The answers and numbers, in the order in which the reducer got them.</summary>
    public ReadOnlySpan<byte> Answers => CollectionsMarshal.AsSpan(_answers);

    /// <summary>The non-durable and shared tables that the reducer has used.</summary>
    public ReadOnlySpan<TableReads> Opened => CollectionsMarshal.AsSpan(_open);

    /// <summary>The rows that lag compensation has rewound, or a ranking has returned.</summary>
    public ReadOnlySpan<(Table Table, object Row)> Seen => CollectionsMarshal.AsSpan(_seen);

    /// <summary>Clears the reads of the previous call.</summary>
    public ReadLog Begin()
    {
        _open.ForEach(static reads => reads.Clear());
        _open.Clear();
        _answers.Clear();
        _seen.Clear();
        return this;
    }

    /// <summary>The reads of one table. Call it before the table is read or written.</summary>
    public TableReads<TRow, TKey> Of<TRow, TKey>(Table<TRow, TKey> table, OrderedMap<TKey, TRow> rows, int count)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        if (!_all.TryGetValue(table, out var reads))
        {
            _all.Add(table, reads = new TableReads<TRow, TKey>(table, rows));
        }
        if (reads.CountBefore is null)
        {
            reads.CountBefore = count;
            _open.Add(reads);
        }
        return (TableReads<TRow, TKey>)reads;
    }

    public void RecordIsLocal(bool answer) => _answers.Add(answer ? (byte)1 : (byte)0);

    public void RecordNumber(int number)
    {
        for (var shift = 0; shift < 32; shift += 8)
        {
            _answers.Add((byte)(number >> shift));
        }
    }

    public void RecordSeen(Table table, object row) => _seen.Add((table, row));
}

/// <summary>What one reducer call has read of one non-durable table.</summary>
internal abstract class TableReads(Table table)
{
    public Table Table => table;

    /// <summary>The table's number of rows before the call; null if the call has not used the table.</summary>
    public int? CountBefore { get; set; }

    public abstract void Clear();

    /// <summary>Appends the rows that the call has read, as they were before it.</summary>
    public abstract void ListRows(List<object> read);
}

internal sealed class TableReads<TRow, TKey>(Table<TRow, TKey> table, OrderedMap<TKey, TRow> rows) : TableReads(table)
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    // Every write looks its key up first, so the first row seen for a key is the one from before the call.
    private readonly Dictionary<TKey, TRow?> _seen = [];
    private readonly Func<TRow, TKey> _key = table.Typed.Key;
    private bool _isAllRead;

    public void Record(TKey key, TRow? row) => _seen.TryAdd(key, row);

    public void RecordAll() => _isAllRead = true;

    /// <summary>Records the rows of an index value or a cell.</summary>
    public void Record(OrderedMap<TKey, TRow> some)
    {
        if (_isAllRead)
        {
            return;
        }
        foreach (var row in some)
        {
            Record(_key(row), row);
        }
    }

    public override void Clear()
    {
        _seen.Clear();
        _isAllRead = false;
        CountBefore = null;
    }

    public override void ListRows(List<object> read)
    {
        if (_isAllRead)
        {
            foreach (var row in rows)
            {
                Record(_key(row), row);
            }
        }
        foreach (var (_, row) in _seen)
        {
            if (row is not null)
            {
                read.Add(row);
            }
        }
    }
}
