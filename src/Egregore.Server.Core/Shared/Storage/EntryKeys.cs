using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Egregore.Server.Core.Shared;

/// <summary>Builds and compares the keys of entries. docs/reference/journal.md describes them.</summary>
internal sealed class EntryKeys : IComparer<byte[]>, IEqualityComparer<byte[]>
{
    public const byte PendingRecords = (byte)'P';

    public const byte Row = (byte)'R';
    public const byte Index = (byte)'I';
    public const byte Rank = (byte)'K';
    public const byte RankCounts = (byte)'C';
    public const byte RowCount = (byte)'#';

    public static readonly EntryKeys Comparer = new();
    public static readonly byte[] Schema = "H"u8.ToArray();
    public static readonly byte[] SaveBytes = "S"u8.ToArray();
    public static readonly byte[] Tables = "T"u8.ToArray();

    /// <summary>A table's keys begin with <c>T</c>, its id, and one of the kinds above.</summary>
    private const int TablePrefixBytes = 6;

    private const int PartBytesMax = 200;

    public static byte[] Of(uint table) => [(byte)'T', .. Number(table)[sizeof(uint)..]];

    public static byte[] Of(uint table, byte kind) => [.. Of(table), kind];

    /// <summary>The id of the table to which an entry belongs; null for any other key.</summary>
    public static uint? TableOf(byte[] key) =>
        key is [(byte)'T', _, _, _, _, _, ..] ? BinaryPrimitives.ReadUInt32BigEndian(key.AsSpan(1)) : null;

    /// <summary>The id of the table whose row a key names in its first generation; null for any other key.</summary>
    public static uint? TableOfRow(byte[] key) => key is [(byte)'T', _, _, _, _, Row, ..] ? TableOf(key) : null;

    /// <summary>The prefix of a world's records that its own journal may not have yet.</summary>
    public static byte[] Pending(string world) => [PendingRecords, .. Part(Encoding.UTF8.GetBytes(world))];

    /// <summary>A value of any length as part of a key. A database bounds its keys, so a long one is hashed.</summary>
    public static byte[] Part(ReadOnlySpan<byte> value) =>
        value.Length <= PartBytesMax ? [(byte)value.Length, .. value] : [byte.MaxValue, .. SHA256.HashData(value)];

    /// <summary>Big-endian, so that the bytes have the order of the numbers.</summary>
    public static byte[] Number(ulong number)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
        return bytes;
    }

    /// <summary>All keys that begin with a prefix.</summary>
    public static KeyRange Under(byte[] prefix, int countMax = int.MaxValue)
    {
        var end = prefix[..(prefix.AsSpan().LastIndexOfAnyExcept(byte.MaxValue) + 1)];
        end[^1]++;
        return new KeyRange(prefix, end, countMax);
    }

    /// <summary>The entry of a key, or else the next one of its table and kind.</summary>
    public static KeyRange AtOrAfter(byte[] key) =>
        Under(key[..Math.Min(key.Length, TablePrefixBytes)], countMax: 1) with
        {
            From = key,
        };

    public int Compare(byte[]? x, byte[]? y) => x.AsSpan().SequenceCompareTo(y);

    public bool Equals(byte[]? x, byte[]? y) => x is null ? y is null : y is not null && x.AsSpan().SequenceEqual(y);

    public int GetHashCode(byte[] obj)
    {
        var hash = new HashCode();
        hash.AddBytes(obj);
        return hash.ToHashCode();
    }
}
