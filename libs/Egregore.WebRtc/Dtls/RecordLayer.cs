using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Egregore.WebRtc.Dtls;

/// <summary>Protects the records after a handshake with AES-128-GCM (RFC 6347 section 4.1, RFC 5288).</summary>
/// <remarks>
/// <code>type (1), version (2), epoch (2), sequence (6), length (2) | explicit nonce (8), ciphertext, tag (16)</code>
/// Unlike BouncyCastle's record layer, it neither blocks, allocates nor throws. Not thread-safe.
/// </remarks>
internal sealed class RecordLayer : IDisposable
{
    /// <summary>The bytes that a record adds to its content.</summary>
    public const int OverheadBytes = HeaderBytes + ExplicitNonceBytes + TagBytes;

    /// <summary>The client's key, the server's key, the client's salt and the server's salt.</summary>
    public const int KeyBlockBytes = 2 * (KeyBytes + SaltBytes);

    private const int HeaderBytes = 13;
    private const int NumberOffset = 3;
    private const int LengthOffset = 11;
    private const int KeyBytes = 16;
    private const int SaltBytes = 4;
    private const int ExplicitNonceBytes = 8;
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
        _out.Encrypt(record, content, record[(HeaderBytes + ExplicitNonceBytes)..^TagBytes], record[^TagBytes..]);
    }

    /// <summary>Decrypts a record. Returns its content's length; -1 if it is forged, replayed or too long.</summary>
    public int Decrypt(ReadOnlySpan<byte> record, Span<byte> content)
    {
        var length = record.Length - OverheadBytes;
        var number = NumberOf(record);
        if (length < 0 || length > content.Length || IsReplayed(number))
            return -1;

        // AesGcm.Decrypt throws for a wrong tag, which anybody can cause. GCM is a stream cipher, so encrypting the
        // ciphertext gives the content, and encrypting that gives the expected tag.
        Span<byte> tag = stackalloc byte[TagBytes];
        _in.Encrypt(record, record[(HeaderBytes + ExplicitNonceBytes)..^TagBytes], content[..length], tag);
        _in.Encrypt(record, content[..length], stackalloc byte[length], tag);
        if (!CryptographicOperations.FixedTimeEquals(tag, record[^TagBytes..]))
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
        private readonly uint _salt = BitConverter.ToUInt32(keyBlock[((2 * KeyBytes) + (index * SaltBytes))..]);

        /// <summary>Takes the nonce and the associated data from the start of a record.</summary>
        public void Encrypt(ReadOnlySpan<byte> record, ReadOnlySpan<byte> input, Span<byte> output, Span<byte> tag)
        {
            Span<byte> nonce = stackalloc byte[SaltBytes + ExplicitNonceBytes];
            BitConverter.TryWriteBytes(nonce, _salt);
            record.Slice(HeaderBytes, ExplicitNonceBytes).CopyTo(nonce[SaltBytes..]);

            // The number, the type and version, and the content's length (RFC 5246 section 6.2.3.3).
            Span<byte> associated = stackalloc byte[HeaderBytes];
            record[NumberOffset..LengthOffset].CopyTo(associated);
            record[..NumberOffset].CopyTo(associated[sizeof(ulong)..]);
            BinaryPrimitives.WriteUInt16BigEndian(associated[LengthOffset..], (ushort)input.Length);
            _aes.Encrypt(nonce, input, output, tag, associated);
        }

        public void Dispose() => _aes.Dispose();
    }
}
