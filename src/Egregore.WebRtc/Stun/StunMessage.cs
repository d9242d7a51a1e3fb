using System.Security.Cryptography;
using Egregore.WebRtc.Ice;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Egregore.WebRtc.Stun;

/// <summary>
/// A STUN message, read in place (RFC 8489 section 5). Attributes after MESSAGE-INTEGRITY are unsigned, and so ignored.
/// <code>
/// class and method 2, length of the attributes 2, magic cookie 4, transaction id 12
/// attributes: type 2, length 2, value, padding to a multiple of 4
/// </code>
/// </summary>
internal readonly ref struct StunMessage
{
    public const uint MagicCookie = 0x2112A442;
    public const int HeaderBytes = 20;

    // Real messages have up to twelve attributes, and signed ones about 250 bytes.
    private const int AttributesMax = 32;
    private const int SignedBytesMax = 2048;

    // The message up to MESSAGE-INTEGRITY, and that attribute's value if there is one.
    private readonly ReadOnlySpan<byte> _bytes;
    private readonly ReadOnlySpan<byte> _integrity;

    private StunMessage(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> integrity)
    {
        _bytes = bytes;
        _integrity = integrity;
    }

    public StunClass Class => (StunClass)(((_bytes[0] & 1) << 1) | ((_bytes[1] >> 4) & 1));

    public StunMethod Method => (StunMethod)((_bytes[1] & 0xF) | ((_bytes[1] & 0xE0) >> 1) | ((_bytes[0] & 0x3E) << 6));

    public TransactionId TransactionId => TransactionId.Read(_bytes[8..]);

    /// <summary>The number of an error response; 0 if there is none.</summary>
    public int ErrorCode =>
        TryGet(StunAttribute.ErrorCode, out var bytes) && bytes.Length >= 4 ? ((bytes[2] & 7) * 100) + bytes[3] : 0;

    /// <summary>Whether a datagram has the header of STUN, and thus is not DTLS (RFC 7983).</summary>
    public static bool LooksLikeStun(ReadOnlySpan<byte> datagram) =>
        datagram.Length >= HeaderBytes && datagram[0] < 4 && ReadUInt32BigEndian(datagram[4..]) == MagicCookie;

    /// <summary>Checks the lengths, and FINGERPRINT if there is one.</summary>
    public static bool TryParse(ReadOnlySpan<byte> bytes, out StunMessage message)
    {
        message = default;
        if (
            !LooksLikeStun(bytes)
            || bytes.Length % 4 != 0
            || ReadUInt16BigEndian(bytes[2..]) != bytes.Length - HeaderBytes
        )
        {
            return false;
        }
        var parsed = new StunMessage(bytes, []);
        for (int at = HeaderBytes, count = 1; at < bytes.Length; count++)
        {
            var type = (StunAttribute)ReadUInt16BigEndian(bytes[at..]);
            var size = ReadUInt16BigEndian(bytes[(at + 2)..]);
            var next = at + 4 + ((size + 3) & ~3);
            if (count > AttributesMax || next > bytes.Length)
                return false;
            var value = bytes.Slice(at + 4, size);
            if (type == StunAttribute.MessageIntegrity && parsed._integrity.IsEmpty)
            {
                if (size != StunHashes.IntegrityBytes)
                    return false;
                parsed = new StunMessage(bytes[..at], value);
            }
            else if (type == StunAttribute.Fingerprint)
            {
                if (
                    size != 4
                    || next != bytes.Length
                    || ReadUInt32BigEndian(value) != StunHashes.Fingerprint(bytes[..at])
                )
                {
                    return false;
                }
            }

            at = next;
        }

        message = parsed;
        return true;
    }

    /// <summary>Finds the first attribute of a type.</summary>
    public bool TryGet(StunAttribute type, out ReadOnlySpan<byte> value)
    {
        for (var at = HeaderBytes; at < _bytes.Length; )
        {
            var size = ReadUInt16BigEndian(_bytes[(at + 2)..]);
            if ((StunAttribute)ReadUInt16BigEndian(_bytes[at..]) == type)
            {
                value = _bytes.Slice(at + 4, size);
                return true;
            }

            at += 4 + ((size + 3) & ~3);
        }

        value = default;
        return false;
    }

    public bool Has(StunAttribute type) => TryGet(type, out _);

    public bool TryGetUInt32(StunAttribute type, out uint value)
    {
        value = 0;
        return TryGet(type, out var bytes) && bytes.Length == 4 && TryReadUInt32BigEndian(bytes, out value);
    }

    /// <summary>Reads an address: <c>zero 1, family 1, port 2, address 4 or 16</c> (section 14.2).</summary>
    public bool TryGetAddress(StunAttribute type, out TransportAddress address)
    {
        address = default;
        if (
            !TryGet(type, out var bytes) || bytes is not ({ Length: 8 } and [_, 1, ..] or { Length: 20 } and [_, 2, ..])
        )
        {
            return false;
        }
        Span<byte> plain = stackalloc byte[bytes.Length - 4];
        bytes[4..].CopyTo(plain);
        var port = ReadUInt16BigEndian(bytes[2..]);
        if (type != StunAttribute.AlternateServer)
        {
            port ^= (ushort)(MagicCookie >> 16);
            for (var i = 0; i < plain.Length; i++)
                plain[i] ^= _bytes[4 + i];
        }

        address = TransportAddress.FromBytes(plain, port);
        return true;
    }

    /// <summary>Checks MESSAGE-INTEGRITY in constant time. Returns false if it is missing.</summary>
    public bool CheckIntegrity(ReadOnlySpan<byte> key)
    {
        if (_integrity.IsEmpty || _bytes.Length > SignedBytesMax)
            return false;
        Span<byte> signed = stackalloc byte[_bytes.Length];
        Span<byte> mac = stackalloc byte[StunHashes.IntegrityBytes];
        _bytes.CopyTo(signed);
        // The length that is signed ends with the attribute itself (section 14.5).
        WriteUInt16BigEndian(signed[2..], (ushort)(signed.Length + 4 + mac.Length - HeaderBytes));
        StunHashes.Integrity(key, signed, mac);
        return CryptographicOperations.FixedTimeEquals(mac, _integrity);
    }
}
