using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// All rows of a table at one instant. Rows are immutable, so this is a copy of references, and may be read on another
/// thread.
/// </summary>
internal abstract class TableImage(uint tableId)
{
    public uint TableId => tableId;

    public abstract int Count { get; }

    /// <summary>The maximum number of bytes that <see cref="Write"/> needs for a row.</summary>
    public abstract int SizeMax(int row);

    public abstract int KeySizeMax(int row);

    public abstract int WriteKey(int row, Span<byte> destination);

    public abstract int Write(int row, Span<byte> destination);
}

internal sealed class TableImage<TRow, TKey>(uint tableId, Func<TRow, TKey> key, KeyCodec<TKey> codec, TRow[] rows)
    : TableImage(tableId)
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    public override int Count => rows.Length;

    public override int SizeMax(int row) => rows[row].SizeMax;

    public override int KeySizeMax(int row) => codec.SizeBytes(key(rows[row]));

    public override int WriteKey(int row, Span<byte> destination) => codec.Write(key(rows[row]), destination);

    public override int Write(int row, Span<byte> destination) => rows[row].Write(destination);
}
