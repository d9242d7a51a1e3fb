using System.Buffers.Binary;
using System.Numerics;

namespace Egregore.WebRtc.Sctp;

/// <summary>The checksum of an SCTP packet (RFC 9260 appendix A).</summary>
internal static class Crc32c
{
    public static uint Compute(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (var value in bytes)
            crc = BitOperations.Crc32C(crc, value);
        return ~crc;
    }
}
