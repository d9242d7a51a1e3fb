using System.Buffers.Binary;

namespace Egregore.Kernels.Tests;

/// <summary>Reads and writes little-endian numbers at an offset, to falsify outputs.</summary>
internal static class Bytes
{
    public static int U16(this ReadOnlySpan<byte> bytes, int at) =>
        BinaryPrimitives.ReadUInt16LittleEndian(bytes[at..]);

    public static uint U32(this ReadOnlySpan<byte> bytes, int at) =>
        BinaryPrimitives.ReadUInt32LittleEndian(bytes[at..]);

    public static void U16(this Span<byte> bytes, int at, int value) =>
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[at..], (ushort)value);

    public static void U32(this Span<byte> bytes, int at, uint value) =>
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[at..], value);

    public static void F32(this Span<byte> bytes, int at, float value) =>
        BinaryPrimitives.WriteSingleLittleEndian(bytes[at..], value);
}
