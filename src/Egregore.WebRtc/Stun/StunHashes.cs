using System.Security.Cryptography;
using System.Text;

namespace Egregore.WebRtc.Stun;

#pragma warning disable CA5350, CA5351 // The protocol prescribes HMAC-SHA1 and MD5.

/// <summary>The checksums and keys of RFC 8489.</summary>
internal static class StunHashes
{
    public const int IntegrityBytes = 20;

    private static readonly uint[] CrcTable = [.. Enumerable.Range(0, 256).Select(CrcOfByte)];

    /// <summary>Computes MESSAGE-INTEGRITY (section 14.5).</summary>
    public static void Integrity(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message, Span<byte> mac) =>
        HMACSHA1.HashData(key, message, mac);

    /// <summary>Returns the key of a long-term credential (section 9.2.2).</summary>
    public static byte[] LongTermKey(string username, string realm, string password) =>
        MD5.HashData(Encoding.UTF8.GetBytes($"{username}:{realm}:{password}"));

    /// <summary>Computes FINGERPRINT, which is a CRC-32 (section 14.7).</summary>
    public static uint Fingerprint(ReadOnlySpan<byte> message)
    {
        var crc = uint.MaxValue;
        foreach (var value in message)
            crc = (crc >> 8) ^ CrcTable[(byte)(crc ^ value)];
        return ~crc ^ 0x5354554E;
    }

    private static uint CrcOfByte(int value)
    {
        var crc = (uint)value;
        for (var bit = 0; bit < 8; bit++)
            crc = (crc & 1) != 0 ? (crc >> 1) ^ 0xEDB88320 : crc >> 1;
        return crc;
    }
}
