using Egregore.Wire;
using Egregore.World.Journal;

namespace Egregore.World.Client;

/// <summary>
/// Applies the deltas of a batch atomically. It first computes the patched rows from the old ones, and then applies
/// resets, deletes, upserts and the patched rows, in that order. Several batches are applied in sequence.
/// </summary>
internal sealed class BatchApplier(Database db, int rowsMax, bool skipsSimulated)
{
    private readonly List<(Table Table, object Row)> _patched = [];

    /// <summary>The tables whose patches did not fit the cached rows. Those rows are unchanged.</summary>
    public HashSet<Table> Unread { get; } = [];

    /// <summary>Applies deltas. After a refusal, the tables are unchanged.</summary>
    /// <param name="deltas">Verified deltas that form whole batches.</param>
    /// <param name="resetAll">Whether every table is reset.</param>
    public RefusalCode Apply(List<byte[]> deltas, bool resetAll)
    {
        db.Begin(new TransactionLimits(int.MaxValue, int.MaxValue));
        var code = RefusalCode.None;
        foreach (var table in db.Tables)
        {
            if (resetAll && !table.Definition.IsSystem && !Skips(table))
            {
                table.DeleteAll();
            }
        }
        var from = 0;
        for (var to = 1; to <= deltas.Count && code == RefusalCode.None; to++)
        {
            DeltaView.TryRead(deltas[to - 1], out var last);
            if (!last.More || to == deltas.Count)
            {
                code = ApplyBatch(deltas, from, to);
                from = to;
            }
        }
        if (code == RefusalCode.None && RowCount() > rowsMax)
        {
            code = RefusalCode.Overloaded;
        }
        if (code == RefusalCode.None)
        {
            db.Commit();
        }
        else
        {
            db.Rollback();
        }
        return code;
    }

    private RefusalCode ApplyBatch(List<byte[]> deltas, int from, int to)
    {
        _patched.Clear();
        var code = RefusalCode.None;
        for (var pass = 0; pass < 4; pass++)
        {
            for (var i = from; i < to; i++)
            {
                DeltaView.TryRead(deltas[i], out var delta);
                var tables = delta.Tables;
                for (var t = 0; t < tables.Count; t++)
                {
                    code = Apply(tables[t], pass);
                    if (code != RefusalCode.None)
                    {
                        return code;
                    }
                }
            }
        }
        foreach ((var table, var row) in _patched)
        {
            table.Put(row);
        }
        return code;
    }

    private RefusalCode Apply(TableDeltaView delta, int pass)
    {
        var table = db.Find(delta.Name);
        if (table is null || table.Definition.IsSystem)
        {
            return RefusalCode.UnknownTarget;
        }
        if (Skips(table))
        {
            return RefusalCode.None;
        }
        switch (pass)
        {
            case 0:
                ReadPatches(table, delta);
                return _patched.Count > rowsMax ? RefusalCode.Overloaded : RefusalCode.None;
            case 1 when delta.Reset:
                table.DeleteAll();
                return RefusalCode.None;
            case 2:
                var deletes = delta.Deletes;
                for (var i = 0; i < deletes.Count; i++)
                {
                    if (!table.TryDeleteBytes(deletes[i].Bytes))
                    {
                        return RefusalCode.Malformed;
                    }
                }
                return RefusalCode.None;
            case 3:
                var upserts = delta.Upserts;
                for (var i = 0; i < upserts.Count; i++)
                {
                    if (!table.TryPutBytes(upserts[i].Bytes))
                    {
                        return RefusalCode.Malformed;
                    }
                }
                return RefusalCode.None;
            default:
                return RefusalCode.None;
        }
    }

    /// <summary>
    /// A table's patches are applied only if all of them fit, and the resulting rows match the checksum.
    /// </summary>
    private void ReadPatches(Table table, TableDeltaView delta)
    {
        var first = _patched.Count;
        var check = JournalFormat.CrcStart;
        if (!TryReadPatches(table, delta.Patches, ref check) || (delta.HasPatches && ~check != delta.Patched))
        {
            _patched.RemoveRange(first, _patched.Count - first);
            Unread.Add(table);
        }
    }

    private bool TryReadPatches(Table table, ReadOnlySpan<byte> patches, ref uint check)
    {
        Span<byte> key = stackalloc byte[byte.MaxValue];
        var keyLength = 0;
        while (!patches.IsEmpty)
        {
            int same = patches[0];
            var others = patches.Length > 1 ? patches[1] : 0;
            if (patches.Length < 2 + others || same > keyLength || same + others > key.Length)
            {
                return false;
            }
            patches.Slice(2, others).CopyTo(key[same..]);
            keyLength = same + others;
            patches = patches[(2 + others)..];
            if (table.TryPatchBytes(key[..keyLength], ref patches, ref check) is not { } row)
            {
                return false;
            }
            _patched.Add((table, row));
        }
        return true;
    }

    private bool Skips(Table table) => skipsSimulated && table.Definition.IsSimulated;

    private int RowCount()
    {
        var count = 0;
        foreach (var table in db.Tables)
        {
            count += table.Count;
        }
        return count;
    }
}
