using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

/// <summary>The value of a row's entry: <c>u32 CRC-32C | u16 length | key | u8 count | i64 stamps | row</c>.</summary>
internal readonly ref struct StoredRow
{
    /// <exception cref="JournalStoreException">The value is damaged.</exception>
    public StoredRow(byte[] value)
    {
        var reader = new PartReader(value);
        if (reader.UInt32() != JournalFormat.Crc32C(value.AsSpan(^reader.Left)))
            throw Damaged("a row");
        Key = reader.Raw(reader.UInt16());
        Stamps = MemoryMarshal.Cast<byte, long>(reader.Raw((uint)reader.Byte() * sizeof(long)));
        Row = value.AsSpan(^reader.Left);
    }

    public ReadOnlySpan<byte> Key { get; }

    /// <summary>
    /// For each ranking of the table: a number that grows with the time at which the score was reached.
    /// </summary>
    public ReadOnlySpan<long> Stamps { get; }

    public ReadOnlySpan<byte> Row { get; }

    public static byte[] KeyOf(uint table, ReadOnlySpan<byte> key) =>
        [.. EntryKeys.Of(table, EntryKeys.Row), .. EntryKeys.Part(key)];

    public static byte[] KeyOf(Table table, object row) => KeyOf(table.Definition.Id, table.KeyBytes(row));

    public static byte[] Encode(Table table, object row, ReadOnlySpan<long> stamps = default)
    {
        var bytes = new byte[table.RowSizeMax(row)];
        return Encode(table.KeyBytes(row), stamps, bytes.AsSpan(0, table.WriteRow(row, bytes)));
    }

    public static byte[] Encode(ReadOnlySpan<byte> key, ReadOnlySpan<long> stamps, ReadOnlySpan<byte> row)
    {
        byte[] value = [.. new byte[6], .. key, checked((byte)stamps.Length), .. MemoryMarshal.AsBytes(stamps), .. row];
        BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(sizeof(uint)), checked((ushort)key.Length));
        return WithChecksum(value);
    }

    /// <exception cref="JournalStoreException">The value is damaged, or is not a row of this table.</exception>
    public static object Decode(Table table, byte[] value) =>
        table.ReadRow(new StoredRow(value).Row) ?? throw Damaged($"a row of {table.Definition.Name}");

    /// <summary>Overwrites the first four bytes with the checksum of the others.</summary>
    public static byte[] WithChecksum(byte[] bytes)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, JournalFormat.Crc32C(bytes.AsSpan(sizeof(uint))));
        return bytes;
    }

    public static JournalStoreException Damaged(string what) =>
        new($"{what} in the shared tables is damaged; restore a backup", true, false, new InvalidDataException());
}
