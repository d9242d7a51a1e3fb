using System.Runtime.InteropServices;

namespace Egregore.World.Replication;

/// <summary>What follows the motion state and its marks in a correction, before the rows.</summary>
/// <param name="Serial">Counts a seat's corrections, and so orders those of one tick.</param>
/// <param name="LastCall">The seat's last call that ran with a checksum.</param>
/// <param name="Transaction">The last player's call or touch that has changed the seat; 0 if there is none.</param>
/// <param name="Baseline">The checksum of the rows on which it builds; 0 if there are none.</param>
internal readonly record struct CorrectionHeader(byte Serial, uint LastCall, ulong Transaction, uint Baseline)
{
    public static CorrectionHeader Read(ref PartReader reader) =>
        new(reader.Byte(), (uint)reader.Varint(), reader.Varint(), reader.UInt32());

    public void Write(PartWriter writer)
    {
        writer.Byte(Serial);
        writer.Varint(LastCall);
        writer.Varint(Transaction);
        writer.UInt32(Baseline);
    }
}

/// <summary>Writes and reads a seat's rows as differences from a baseline that both sides hold.</summary>
/// <remarks>
/// Each row starts with a varint, which names its source:
/// <code>
/// 0      | u32 table | runs    no source
/// 1      | runs                the previous row of this message
/// 2i + 2                       row i of the baseline, unchanged
/// 2i + 3 | runs                row i of the baseline
/// </code>
/// The runs are <see cref="ByteRuns"/> of the row's FlatBuffer.
/// </remarks>
internal sealed class CorrectionRows
{
    private const int NoSource = 0;
    private const int PreviousRow = 1;
    private const int FirstBaselineRow = 2;

    // Twice what a seat can control. They bound what a hostile server can make a client allocate.
    private const int RowsMax = 2 * RowControl.RowsPerSeatMax;
    private const int BytesMax = RowsMax * RowControl.RowBytesMax;

    private readonly PartWriter _source = new();
    private readonly PartWriter _row = new();

    public void Write(List<ControlledRow> rows, List<ControlledRow> baseline, PartWriter to)
    {
        for (var i = 0; i < rows.Count; i++)
        {
            var row = Encode(rows[i], _row);
            var index = IndexOf(rows[i], baseline);
            if (index >= 0)
            {
                var before = Encode(baseline[index], _source);
                var isSame = row.SequenceEqual(before);
                to.Varint((ulong)(FirstBaselineRow + (2 * index) + (isSame ? 0 : 1)));
                if (!isSame)
                    ByteRuns.Write(before, row, to);
            }
            else if (i > 0 && rows[i - 1].Table == rows[i].Table)
            {
                to.Varint(PreviousRow);
                ByteRuns.Write(Encode(rows[i - 1], _source), row, to);
            }
            else
            {
                to.Varint(NoSource);
                to.UInt32(rows[i].Table.Definition.Id);
                ByteRuns.Write([], row, to);
            }
        }
    }

    /// <summary>Writes whole rows as <see cref="RowSteps.Write"/> does. Returns false for malformed bytes.</summary>
    public bool TryRead(ref PartReader reader, List<ControlledRow> baseline, PartWriter to)
    {
        var table = 0u;
        for (var count = 0; !reader.IsEnd; count++)
        {
            var source = reader.Count();
            var (index, hasRuns) = ((source - FirstBaselineRow) >> 1, source < FirstBaselineRow || source % 2 == 1);
            if (count == RowsMax || index >= baseline.Count || (source == PreviousRow && count == 0))
                return false;
            if (source == NoSource)
            {
                table = reader.UInt32();
                _row.Clear();
            }
            else if (source != PreviousRow)
            {
                table = baseline[index].Table.Definition.Id;
                Encode(baseline[index], _row);
            }

            if ((hasRuns && !TryChangeRow(ref reader)) || to.Length + _row.Length > BytesMax)
                return false;
            to.UInt32(table);
            to.UInt16(_row.Length);
            to.Raw(_row.Written.Span);
        }

        return !reader.Failed;
    }

    private static int IndexOf(ControlledRow row, List<ControlledRow> rows)
    {
        var all = CollectionsMarshal.AsSpan(rows);
        for (var i = 0; i < all.Length; i++)
        {
            if (all[i].Table == row.Table && row.Table.HaveSameKey(all[i].Row, row.Row))
                return i;
        }

        return -1;
    }

    private static Span<byte> Encode(ControlledRow one, PartWriter buffer)
    {
        buffer.Clear();
        buffer.Advance(one.Table.WriteRow(one.Row, buffer.GetSpan(one.Table.RowSizeMax(one.Row))));
        return buffer.Written.Span;
    }

    private bool TryChangeRow(ref PartReader reader)
    {
        var length = reader.Count();
        if (length > ushort.MaxValue)
            return false;
        _row.GetSpan(Math.Max(0, length - _row.Length)).Clear();
        _row.Advance(length - _row.Length);
        return ByteRuns.TryApply(ref reader, length, _row.Written.Span);
    }
}
