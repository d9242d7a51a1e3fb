using System.Buffers.Binary;
using System.Numerics;

namespace Egregore.World;

/// <summary>
/// The key stream of ChaCha20 (RFC 8439) with a nonce of zeros, as little-endian numbers. .NET offers ChaCha20 only
/// inside an AEAD, and not on every platform.
/// </summary>
internal sealed class ChaCha20
{
    public const int KeyBytes = 32;

    private const int Words = 16;

    private readonly uint[] _state = new uint[Words];
    private readonly uint[] _block = new uint[Words];
    private int _next;

    /// <summary>Starts the stream of a key of 32 bytes, at block 0.</summary>
    public void Reset(ReadOnlySpan<byte> key)
    {
        for (var i = 0; i < 12; i++)
        {
            var bytes = i < 4 ? "expand 32-byte k"u8[(4 * i)..] : key[(4 * (i - 4))..];
            _state[i] = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        }
        _state[12] = 0;
        _next = Words;
    }

    public ulong NextUInt64()
    {
        if (_next == Words)
        {
            NextBlock();
        }
        return _block[_next++] | ((ulong)_block[_next++] << 32);
    }

    private void NextBlock()
    {
        _state.CopyTo(_block, 0);
        for (var round = 0; round < 20; round++)
        {
            // Even rounds mix columns, odd ones diagonals.
            var slant = round & 1;
            for (var i = 0; i < 4; i++)
            {
                QuarterRound(
                    ref _block[i],
                    ref _block[4 + ((i + slant) & 3)],
                    ref _block[8 + ((i + (2 * slant)) & 3)],
                    ref _block[12 + ((i + (3 * slant)) & 3)]
                );
            }
        }
        for (var i = 0; i < Words; i++)
        {
            _block[i] += _state[i];
        }
        _state[12]++;
        _next = 0;
    }

    private static void QuarterRound(ref uint a, ref uint b, ref uint c, ref uint d)
    {
        d = BitOperations.RotateLeft(d ^ (a += b), 16);
        b = BitOperations.RotateLeft(b ^ (c += d), 12);
        d = BitOperations.RotateLeft(d ^ (a += b), 8);
        b = BitOperations.RotateLeft(b ^ (c += d), 7);
    }
}
