using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Egregore.WebRtc.Dtls;

/// <summary>Protects the records after a handshake with AES-128-GCM (RFC 6347 section 4.1, RFC 5288).</summary>
/// <remarks>
/// <code>type (1), version (2), epoch (2), sequence (6), length (2) | explicit nonce (8), ciphertext, tag (16)</code>
/// Unlike BouncyCastle's record layer, it neither blocks nor allocates. Not thread-safe.
/// </remarks>
internal sealed class RecordLayer : IDisposable
{
    /// <summary>The bytes that a record adds to its content.</summary>
    public const int OverheadBytes = ContentOffset + TagBytes;

    /// <summary>The client's key, the server's key, the client's salt and the server's salt.</summary>
    public const int KeyBlockBytes = 2 * (KeyBytes + SaltBytes);

    private const int HeaderBytes = 13;
    private const int NumberOffset = 3;
    private const int LengthOffset = 11;
    private const int KeyBytes = 16;
    private const int SaltBytes = 4;
    private const int ExplicitNonceBytes = 8;
    private const int ContentOffset = HeaderBytes + ExplicitNonceBytes;
    private const int TagBytes = 16;
    private const int ReplayWindowRecords = 64;
    private const ushort Dtls12 = 0xFEFD;

    private readonly Direction _out;
    private readonly Direction _in;
    private ulong _lastSent;
    private ulong _highestReceived;

    // Bit n is set if the record n before the highest has arrived.
    private ulong _replayWindow;

    /// <param name="keyBlock">See <see cref="KeyBlockBytes"/>.</param>
    /// <param name="isServer">Which half of the key block is ours.</param>
    /// <param name="lastSent">The highest number that the handshake has used. Numbers are nonces.</param>
    public RecordLayer(ReadOnlySpan<byte> keyBlock, bool isServer, ulong lastSent)
    {
        _out = new Direction(keyBlock, isServer ? 1 : 0);
        _in = new Direction(keyBlock, isServer ? 0 : 1);
        _lastSent = lastSent;
    }

    /// <summary>A record's epoch and sequence number, as one number.</summary>
    public static ulong NumberOf(ReadOnlySpan<byte> record) =>
        BinaryPrimitives.ReadUInt64BigEndian(record[NumberOffset..]);

    /// <summary>Whether a record's epoch is above 0.</summary>
    public static bool IsEncrypted(ReadOnlySpan<byte> record) => NumberOf(record) >> 48 > 0;

    /// <summary>Cuts the first record off a datagram. Returns an empty span if it has no whole record.</summary>
    public static ReadOnlySpan<byte> Next(scoped ref ReadOnlySpan<byte> datagram)
    {
        if (datagram.Length < HeaderBytes)
            return [];
        var length = HeaderBytes + BinaryPrimitives.ReadUInt16BigEndian(datagram[LengthOffset..]);
        var record = length <= datagram.Length ? datagram[..length] : [];
        datagram = datagram[record.Length..];
        return record;
    }

    /// <summary>Fills a record, which is <see cref="OverheadBytes"/> longer than its content.</summary>
    public void Encrypt(byte type, ReadOnlySpan<byte> content, Span<byte> record)
    {
        record[0] = type;
        BinaryPrimitives.WriteUInt16BigEndian(record[1..], Dtls12);
        BinaryPrimitives.WriteUInt64BigEndian(record[NumberOffset..], ++_lastSent);
        BinaryPrimitives.WriteUInt16BigEndian(record[LengthOffset..], (ushort)(record.Length - HeaderBytes));
        BinaryPrimitives.WriteUInt64BigEndian(record[HeaderBytes..], _lastSent);
        _out.Encrypt(content, record);
    }

    /// <summary>Decrypts a record. Returns its content's length; -1 if it is forged, replayed or too long.</summary>
    public int Decrypt(ReadOnlySpan<byte> record, Span<byte> content)
    {
        var length = record.Length - OverheadBytes;
        var number = NumberOf(record);
        if (length < 0 || length > content.Length || IsReplayed(number) || !_in.TryDecrypt(record, content[..length]))
            return -1;
        MarkReceived(number);
        return length;
    }

    public void Dispose()
    {
        _out.Dispose();
        _in.Dispose();
    }

    private bool IsReplayed(ulong number)
    {
        var age = _highestReceived - number;
        return number <= _highestReceived && (age >= ReplayWindowRecords || ((_replayWindow >> (int)age) & 1) != 0);
    }

    private void MarkReceived(ulong number)
    {
        if (number > _highestReceived)
        {
            var advance = number - _highestReceived;
            _replayWindow = advance < ReplayWindowRecords ? _replayWindow << (int)advance : 0;
            _highestReceived = number;
        }

        _replayWindow |= 1UL << (int)(_highestReceived - number);
    }

    private sealed class Direction(ReadOnlySpan<byte> keyBlock, int index) : IDisposable
    {
        private readonly AesGcm _aes = new(keyBlock.Slice(index * KeyBytes, KeyBytes), TagBytes);
        private readonly byte[] _nonce =
        [
            .. keyBlock.Slice((2 * KeyBytes) + (index * SaltBytes), SaltBytes),
            .. new byte[ExplicitNonceBytes],
        ];
        private readonly byte[] _associated = new byte[HeaderBytes];
        private bool _hasSeenForgery;

        /// <summary>Completes a record that has its header and its explicit nonce.</summary>
        public void Encrypt(ReadOnlySpan<byte> content, Span<byte> record)
        {
            ReadHeader(record);
            _aes.Encrypt(_nonce, content, record[ContentOffset..^TagBytes], record[^TagBytes..], _associated);
        }

        public bool TryDecrypt(ReadOnlySpan<byte> record, Span<byte> content)
        {
            ReadHeader(record);
            if (_hasSeenForgery)
                return TryDecryptWithoutThrowing(record, content);
            try
            {
                _aes.Decrypt(_nonce, record[ContentOffset..^TagBytes], record[^TagBytes..], content, _associated);
                return true;
            }
            catch (CryptographicException)
            {
                _hasSeenForgery = true;
                return false;
            }
        }

        public void Dispose() => _aes.Dispose();

        /// <summary>
        /// GCM is a stream cipher, so encrypting the ciphertext gives the content, and encrypting that gives the tag.
        /// This takes 4 µs. Decrypt takes 2 µs, but 9 µs and an exception for a wrong tag.
        /// </summary>
        private bool TryDecryptWithoutThrowing(ReadOnlySpan<byte> record, Span<byte> content)
        {
            Span<byte> tag = stackalloc byte[TagBytes];
            _aes.Encrypt(_nonce, record[ContentOffset..^TagBytes], content, tag);
            _aes.Encrypt(_nonce, content, stackalloc byte[content.Length], tag, _associated);
            return CryptographicOperations.FixedTimeEquals(tag, record[^TagBytes..]);
        }

        /// <summary>The associated data is the number, type, version and length (RFC 5246 section 6.2.3.3).</summary>
        private void ReadHeader(ReadOnlySpan<byte> record)
        {
            record[HeaderBytes..ContentOffset].CopyTo(_nonce.AsSpan(SaltBytes));
            record[NumberOffset..LengthOffset].CopyTo(_associated);
            record[..NumberOffset].CopyTo(_associated.AsSpan(sizeof(ulong)));
            var contentBytes = (ushort)(record.Length - OverheadBytes);
            BinaryPrimitives.WriteUInt16BigEndian(_associated.AsSpan(LengthOffset), contentBytes);
        }
    }
}
