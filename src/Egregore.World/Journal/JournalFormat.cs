using System.Buffers.Binary;
using System.ComponentModel;
using System.Numerics;

namespace Egregore.World.Journal;

/// <summary>
/// The journal's constants and integers; docs/reference/journal.md describes the format. Append-only: a new version
/// reads those of all releases.
/// </summary>
/// <remarks>
/// Group: <c>u32 "EGJ1" | u16 version | u16 0 | u64 number | u64 first transaction | u32 records | u32 bytes of records
/// | 32 bytes head of the previous group | records | 32 bytes SHA-256 of all that</c>, which is this group's head.
/// Record: <c>u32 length | u32 CRC-32C | body</c>. All integers are little-endian.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JournalFormat
{
    /// <summary>The magic number of a group, "EGJ1".</summary>
    public const uint GroupMagic = 0x314A4745;

    /// <summary>The magic number of a snapshot part, "EGS1".</summary>
    public const uint SnapshotMagic = 0x31534745;

    /// <summary>The version of snapshots.</summary>
    public const ushort SnapshotVersion = 1;

    /// <summary>The version of groups. Those with a lower number have the same layout.</summary>
    public const ushort GroupVersion = 4;

    /// <summary>Set in a record's kind if a <see cref="ReadLog"/> follows the arguments.</summary>
    internal const byte HasReads = 0x40;

    /// <summary>Set in a record's kind if a random key follows the arguments and the reads.</summary>
    internal const byte HasRandomKey = 0x80;

    /// <summary>The size of a group's header, which precedes its records.</summary>
    public const int GroupHeaderBytes = 64;

    /// <summary>The offset in a group of its first record's world time (i64 milliseconds).</summary>
    public const int FirstTimeOffset = GroupHeaderBytes + 24;

    /// <summary>The size of a SHA-256 hash.</summary>
    public const int HashBytes = 32;

    /// <summary>The size of a record's header, which precedes its body.</summary>
    public const int RecordHeaderBytes = 8;

    /// <summary>The size of the fixed fields of a record's body, which precede the reducer's name.</summary>
    public const int BodyHeaderBytes = 72;

    /// <summary>The size of a change's header, which precedes its key and row.</summary>
    public const int ChangeHeaderBytes = 10;

    /// <summary>The row length that marks a change as a delete.</summary>
    public const uint Deleted = uint.MaxValue;

    /// <summary>CRC-32C (Castagnoli), as in RFC 3720.</summary>
    public static uint Crc32C(ReadOnlySpan<byte> bytes) => ~CrcMore(CrcStart, bytes);

    /// <summary>Continues a CRC-32C that began with <see cref="CrcStart"/>; its complement is the checksum.</summary>
    internal static uint CrcMore(uint crc, ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length >= 8)
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            bytes = bytes[8..];
        }
        foreach (var b in bytes)
        {
            crc = BitOperations.Crc32C(crc, b);
        }
        return crc;
    }

    /// <summary>The initial value for <see cref="CrcMore"/>.</summary>
    internal const uint CrcStart = uint.MaxValue;

    internal static void WriteUInt32(Span<byte> destination, uint value) =>
        BinaryPrimitives.WriteUInt32LittleEndian(destination, value);
}

/// <summary>The type of a journal record.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum RecordKind : byte
{
    /// <summary>A reducer call by a player or by the host.</summary>
    Action = 1,

    /// <summary>A scheduled call that came due.</summary>
    Scheduled = 2,

    /// <summary>A session began.</summary>
    Connect = 3,

    /// <summary>A session ended.</summary>
    Disconnect = 4,

    /// <summary>Rows from a neighbouring zone, a region's handoff, or an ownership record. No reducer ran.</summary>
    Border = 5,

    /// <summary>A session and its player's rows left for another zone. No reducer ran.</summary>
    Departed = 6,

    /// <summary>
    /// A session and its player's rows arrived from another zone; the arguments are the session. No reducer ran.
    /// </summary>
    Arrived = 7,
}
