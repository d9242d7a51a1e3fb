using System.Buffers.Binary;

namespace Egregore.World.Journal;

/// <summary>Encodes a <see cref="ReadLog"/> for a transaction's record, and gives those reads to a replay.</summary>
/// <remarks>
/// Format: <c>u32 bytes that follow | u32 answers | one byte each</c>, then for each table <c>u32 id | u32 rows that it
/// had | (u32 length | row)* | u32 0</c>. With all ones in place of the number of rows, the row is a rewound one.
/// </remarks>
internal sealed class RecordedReads
{
    private const uint SeenMark = uint.MaxValue;

    private readonly PartWriter _bytes = new();
    private readonly List<object> _rows = [];

    /// <summary>The encoded reads, valid until the next call; empty if there are none.</summary>
    public ReadOnlySpan<byte> Write(ReadLog log)
    {
        if (log.Opened.IsEmpty && log.Answers.IsEmpty && log.Seen.IsEmpty)
            return default;
        _bytes.Clear();
        _bytes.UInt32(0);
        _bytes.UInt32((uint)log.Answers.Length);
        _bytes.Raw(log.Answers);
        foreach (var reads in log.Opened)
        {
            reads.ListRows(_rows);
            WriteRows(reads.Table, (uint)reads.CountBefore!);
        }

        foreach (var (table, row) in log.Seen)
        {
            _rows.Add(row);
            WriteRows(table, SeenMark);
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
        db.Recorded = new Queue<byte>(reader.Raw(reader.UInt32()).ToArray());
        while (!reader.IsEnd)
        {
            // If this version of the game cannot use the rows, the replay reports a difference.
            var found = db.Find(reader.UInt32());
            var count = reader.UInt32();
            var table = count != SeenMark && found is { Definition.IsDurable: false } ? found : null;
            while (reader.Raw(reader.UInt32()) is { IsEmpty: false } row)
            {
                table?.TryPutBytes(row);
                if (count == SeenMark && found?.ReadRow(row) is { } seen)
                    (found.SeenRows ??= []).Enqueue(seen);
            }

            table?.UnreadCount = (int)count - table.Count;
        }
    }

    /// <summary>
    /// Records a checksum of the open transaction's changes of shared tables, which the world's journal does not have.
    /// In a replay, returns whether they are the recorded ones.
    /// </summary>
    public static bool RecordOrCheckSharedChanges(Database db, PartWriter scratch)
    {
        scratch.Clear();
        foreach (var change in db.Changes)
        {
            // A replay lacks the rows of a table that was too large to record.
            if (change.Table.Definition.IsShared && !(change.After is null && db.Cleared.Contains(change.Table)))
                scratch.Advance(ChangeWriter.Write(change, scratch.GetSpan(ChangeWriter.SizeMax(change))));
        }

        var checksum = (int)JournalFormat.Crc32C(scratch.Written.Span);
        return scratch.Length == 0 ? db.Recorded is not { Count: > 0 } : db.RecordOrReplay(checksum) == checksum;
    }

    private void WriteRows(Table table, uint count)
    {
        // The game's code encodes the rows, and may throw.
        try
        {
            _bytes.UInt32(table.Definition.Id);
            _bytes.UInt32(count);
            foreach (var row in _rows)
            {
                var room = _bytes.GetSpan(sizeof(uint) + table.RowSizeMax(row));
                var length = table.WriteRow(row, room[sizeof(uint)..]);
                BinaryPrimitives.WriteInt32LittleEndian(room, length);
                _bytes.Advance(sizeof(uint) + length);
            }

            _bytes.UInt32(0);
        }
        finally
        {
            _rows.Clear();
        }
    }
}
