using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World.Journal;

/// <summary>
/// What one reducer call has read that a replay cannot derive from the journal: rows of non-durable and shared tables
/// as they were before the call, rows that lag compensation has rewound or a ranking has returned, ranks, and the
/// answers of <see cref="Table{TRow, TKey}.IsLocal"/> and <see cref="ReducerContext.IsLocal"/>.
/// </summary>
/// <remarks>
/// Format: <c>u32 bytes that follow | u32 answers | one byte each</c>, then for each table <c>u32 id | u32 rows that it
/// had | (u32 length | row)* | u32 0</c>. With all ones in place of the number of rows, the row is a rewound one.
/// </remarks>
internal sealed class ReadLog
{
    private const uint SeenMark = uint.MaxValue;

    private readonly List<(Table Table, object Row)> _seen = [];
    private readonly Dictionary<Table, TableReads> _all = [];
    private readonly List<TableReads> _open = [];
    private readonly List<byte> _answers = [];
    private readonly PartWriter _bytes = new();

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
            _all.Add(table, reads = new TableReads<TRow, TKey>(table.Typed, rows));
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

    /// <summary>The encoded reads, valid until the next call; empty if there are none.</summary>
    public ReadOnlySpan<byte> Write()
    {
        if (_open.Count + _answers.Count + _seen.Count == 0)
        {
            return default;
        }
        _bytes.Clear();
        _bytes.UInt32(0);
        _bytes.UInt32((uint)_answers.Count);
        _bytes.Raw(CollectionsMarshal.AsSpan(_answers));
        foreach (var reads in _open)
        {
            reads.Write(_bytes);
        }
        foreach (var (table, row) in _seen)
        {
            _bytes.UInt32(table.Definition.Id);
            _bytes.UInt32(SeenMark);
            var room = _bytes.GetSpan(sizeof(uint) + table.RowSizeMax(row));
            var length = table.WriteRow(row, room[sizeof(uint)..]);
            BinaryPrimitives.WriteInt32LittleEndian(room, length);
            _bytes.Advance(sizeof(uint) + length);
            _bytes.UInt32(0);
        }
        BinaryPrimitives.WriteInt32LittleEndian(_bytes.Written.Span, _bytes.Length - sizeof(uint));
        return _bytes.Written.Span;
    }

    /// <summary>Empties a replay's non-durable tables, and fills them with what a reducer has read.</summary>
    public static void Load(ReadOnlySpan<byte> bytes, Database db)
    {
        foreach (var table in db.Tables)
        {
            table.SeenRows = null;
            if (!table.Definition.IsDurable)
            {
                table.DeleteAll();
                table.UnreadCount = 0;
            }
        }
        var reader = new PartReader(bytes);
        reader.UInt32();
        var answers = db.Recorded = new Queue<byte>(reader.Raw(reader.UInt32()).ToArray());
        db.IsPlayerLocal = _ => !answers.TryDequeue(out var answer) || answer != 0;
        db.IsLocal = (_, _) => db.IsPlayerLocal(default);
        while (!reader.IsEnd)
        {
            // If this version of the game cannot use the rows, the replay reports a difference.
            var (found, count) = (db.Find(reader.UInt32()), reader.UInt32());
            var table = count != SeenMark && found is { Definition.IsDurable: false } ? found : null;
            while (reader.Raw(reader.UInt32()) is { IsEmpty: false } row)
            {
                table?.TryPutBytes(row);
                if (count == SeenMark && found?.ReadRow(row) is { } seen)
                {
                    (found.SeenRows ??= []).Enqueue(seen);
                }
            }
            table?.UnreadCount = (int)count - table.Count;
        }
    }
}

/// <summary>What one reducer call has read of one non-durable table.</summary>
internal abstract class TableReads
{
    /// <summary>The table's number of rows before the call; null if the call has not used the table.</summary>
    public int? CountBefore { get; set; }

    public abstract void Clear();

    public abstract void Write(PartWriter part);
}

internal sealed class TableReads<TRow, TKey>(TableDefinition<TRow, TKey> table, OrderedMap<TKey, TRow> rows)
    : TableReads
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    // Every write looks its key up first, so the first row seen for a key is the one from before the call.
    private readonly Dictionary<TKey, TRow?> _seen = [];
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
            Record(table.Key(row), row);
        }
    }

    public override void Clear()
    {
        _seen.Clear();
        _isAllRead = false;
        CountBefore = null;
    }

    public override void Write(PartWriter part)
    {
        if (_isAllRead)
        {
            foreach (var row in rows)
            {
                Record(table.Key(row), row);
            }
        }
        part.UInt32(table.Id);
        part.UInt32((uint)CountBefore!);
        foreach (var (_, row) in _seen)
        {
            if (row is not null)
            {
                var room = part.GetSpan(sizeof(uint) + row.SizeMax);
                var length = row.Write(room[sizeof(uint)..]);
                BinaryPrimitives.WriteInt32LittleEndian(room, length);
                part.Advance(sizeof(uint) + length);
            }
        }
        part.UInt32(0);
    }
}
