using Egregore.Wire;
using Egregore.World.Journal;

namespace Egregore.World.Feeds;

/// <summary>
/// Encodes TableDeltas once, so that the bytes can be copied into every subscriber's message. FlatBuffers offsets are
/// relative, so such a block may start at any multiple of 8. The buffer is emptied after each flush, and keeps its
/// capacity.
/// </summary>
internal sealed class BlockArena(int blockBytesMax)
{
    // The overhead of a row table: vtable, alignment, offset, vector length and its alignment, and the vector's entry.
    private const int RowOverheadBytes = 40;
    private const int RowsMax = 1000;

    private byte[] _bytes = new byte[4 * 1024];
    private byte[] _patches = [];
    private int _length;

    public ReadOnlySpan<byte> Bytes(in Block block) => _bytes.AsSpan(block.Offset, block.Length);

    /// <summary>The bytes encoded since the last <see cref="Clear"/>.</summary>
    public int Length => _length;

    public void Clear() => _length = 0;

    /// <summary>Encodes rows as one or more blocks of at most <c>blockBytesMax</c> bytes.</summary>
    /// <param name="name">The table's name.</param>
    /// <param name="rows">Slices of <paramref name="arena"/>: rows, then keys.</param>
    /// <param name="upserts">How many of them are rows.</param>
    /// <param name="arena">The buffer that contains the slices.</param>
    /// <param name="reset">
    /// Whether the client drops the rows that are not in the batch. If so, at least one block is produced.
    /// </param>
    /// <param name="blocks">Receives the blocks.</param>
    public void Encode(
        string name,
        ReadOnlySpan<(int Offset, int Length)> rows,
        int upserts,
        ReadOnlySpan<byte> arena,
        bool reset,
        List<Block> blocks
    )
    {
        var from = 0;
        do
        {
            var size = 96 + name.Length;
            var to = from;
            while (
                to < rows.Length
                && to - from < RowsMax
                && (to == from || size + rows[to].Length + RowOverheadBytes <= blockBytesMax)
            )
            {
                size += rows[to].Length + RowOverheadBytes;
                to++;
            }
            if (to > from || reset)
            {
                var rowsTo = Math.Clamp(upserts, from, to);
                blocks.Add(EncodeOne(name, rows[from..rowsTo], rows[rowsTo..to], arena, reset, size));
            }
            from = to;
            reset = false;
        } while (from < rows.Length);
    }

    /// <summary>
    /// Encodes patches as one or more blocks. Each is <c>u8 length of the key's prefix shared with the previous patch |
    /// u8 length of the rest | the rest | RowPatch</c>.
    /// </summary>
    public void EncodePatches(string name, ReadOnlySpan<Patch> patches, ReadOnlySpan<byte> arena, List<Block> blocks)
    {
        var from = 0;
        while (from < patches.Length)
        {
            var size = 128 + name.Length;
            var to = from;
            while (to < patches.Length && (to == from || size + SizeMax(patches[to]) <= blockBytesMax))
            {
                size += SizeMax(patches[to]);
                to++;
            }
            blocks.Add(EncodeOne(name, patches[from..to], arena, size));
            from = to;
        }

        static int SizeMax(in Patch patch) => 2 + patch.Key.Length + patch.Runs.Length;
    }

    private Block EncodeOne(string name, ReadOnlySpan<Patch> patches, ReadOnlySpan<byte> arena, int sizeMax)
    {
        if (_patches.Length < sizeMax)
        {
            _patches = new byte[Math.Max(2 * _patches.Length, sizeMax)];
        }
        var length = 0;
        var check = JournalFormat.CrcStart;
        ReadOnlySpan<byte> last = default;
        foreach (var patch in patches)
        {
            var key = arena.Slice(patch.Key.Offset, patch.Key.Length);
            var same = key.CommonPrefixLength(last);
            _patches[length++] = (byte)same;
            _patches[length++] = (byte)(key.Length - same);
            key[same..].CopyTo(_patches.AsSpan(length));
            length += key.Length - same;
            arena.Slice(patch.Runs.Offset, patch.Runs.Length).CopyTo(_patches.AsSpan(length));
            length += patch.Runs.Length;
            check = JournalFormat.CrcMore(check, arena.Slice(patch.Row.Offset, patch.Row.Length));
            last = key;
        }
        const int slots = 6;
        var writer = Begin(sizeMax, out var offset);
        var table = writer.BeginTable(slots, false);
        var nameAt = writer.AddOffset(table, slots, 0);
        var patchesAt = writer.AddOffset(table, slots, 4);
        writer.Add(table, slots, 5, ~check);
        writer.EndTable(table, slots);
        writer.String(nameAt, name);
        writer.Bytes(patchesAt, _patches.AsSpan(0, length));
        writer.Patch(0, table);
        _length = offset + writer.Length;
        return new Block(offset, writer.Length, table, 0);
    }

    private FlatWriter Begin(int sizeMax, out int offset)
    {
        offset = (_length + 7) & ~7;
        if (offset + sizeMax > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(_bytes.Length * 2, offset + sizeMax));
        }
        return new FlatWriter(_bytes.AsSpan(offset, sizeMax));
    }

    private Block EncodeOne(
        string name,
        ReadOnlySpan<(int Offset, int Length)> upserts,
        ReadOnlySpan<(int Offset, int Length)> deletes,
        ReadOnlySpan<byte> arena,
        bool reset,
        int sizeMax
    )
    {
        var writer = Begin(sizeMax, out var offset);
        var slots = reset ? 4 : 3;
        var table = writer.BeginTable(slots, false);
        var nameAt = writer.AddOffset(table, slots, 0);
        var upsertsAt = upserts.IsEmpty ? 0 : writer.AddOffset(table, slots, 1);
        var deletesAt = deletes.IsEmpty ? 0 : writer.AddOffset(table, slots, 2);
        if (reset)
        {
            writer.Add(table, slots, 3, true);
        }
        writer.EndTable(table, slots);
        writer.String(nameAt, name);
        WriteRows(ref writer, upsertsAt, upserts, arena);
        WriteRows(ref writer, deletesAt, deletes, arena);
        writer.Patch(0, table);
        _length = offset + writer.Length;
        return new Block(offset, writer.Length, table, upserts.Length + deletes.Length);
    }

    private static void WriteRows(
        ref FlatWriter writer,
        int at,
        ReadOnlySpan<(int Offset, int Length)> rows,
        ReadOnlySpan<byte> arena
    )
    {
        if (rows.IsEmpty)
        {
            return;
        }
        var element = writer.OffsetVector(at, rows.Length);
        foreach ((var offset, var length) in rows)
        {
            var row = writer.BeginTable(1, false);
            var bytesAt = writer.AddOffset(row, 1, 0);
            writer.EndTable(row, 1);
            writer.Patch(element, row);
            writer.Bytes(bytesAt, arena.Slice(offset, length));
            element += 4;
        }
    }
}
