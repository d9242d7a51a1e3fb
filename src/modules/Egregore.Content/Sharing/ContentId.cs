using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Egregore.Content.Sharing;

/// <summary>The SHA-256 of a creation's bytes, or of a proposal's.</summary>
public readonly record struct ContentId(ulong A, ulong B, ulong C, ulong D)
{
    /// <summary>32.</summary>
    public const int SizeBytes = 32;

    /// <summary>The id of some bytes.</summary>
    public static ContentId Of(ReadOnlySpan<byte> bytes)
    {
        Span<byte> hash = stackalloc byte[SizeBytes];
        SHA256.HashData(bytes, hash);
        return Read(hash);
    }

    /// <summary>Reads 32 bytes; any others give an id that nothing has.</summary>
    public static ContentId Read(ReadOnlySpan<byte> bytes) =>
        bytes.Length != SizeBytes
            ? default
            : new ContentId(
                BinaryPrimitives.ReadUInt64LittleEndian(bytes),
                BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
                BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]),
                BinaryPrimitives.ReadUInt64LittleEndian(bytes[24..])
            );

    /// <summary>Reads 64 hexadecimal digits, as <see cref="ToString"/> writes them.</summary>
    public static bool TryParse(string? text, out ContentId id)
    {
        var isId = text is { Length: 2 * SizeBytes } && text.All(char.IsAsciiHexDigit);
        id = isId ? Read(Convert.FromHexString(text!)) : default;
        return isId;
    }

    /// <summary>The id as pages and reducers use it.</summary>
    public override string ToString() => Convert.ToHexStringLower(ToArray());

    /// <summary>Its 32 bytes.</summary>
    public byte[] ToArray()
    {
        var bytes = new byte[SizeBytes];
        Write(bytes);
        return bytes;
    }

    internal void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, A);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], B);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], C);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[24..], D);
    }
}
