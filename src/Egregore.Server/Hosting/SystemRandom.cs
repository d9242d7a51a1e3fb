using System.Security.Cryptography;
using Egregore.Server.Core;

namespace Egregore.Server.Hosting;

/// <summary>The system's cryptographic randomness, fetched in blocks to save system calls. Any thread.</summary>
internal sealed class SystemRandom : RandomSource
{
    private const int BlockBytes = 1024;

    [ThreadStatic]
    private static byte[]? _block;

    [ThreadStatic]
    private static int _left;

    public override void Fill(Span<byte> bytes)
    {
        // Keys and nonces are not buffered, so no copy of them stays behind.
        if (bytes.Length > sizeof(ulong))
        {
            RandomNumberGenerator.Fill(bytes);
            return;
        }

        _block ??= new byte[BlockBytes];
        if (_left < bytes.Length)
        {
            RandomNumberGenerator.Fill(_block);
            _left = BlockBytes;
        }

        _left -= bytes.Length;
        _block.AsSpan(_left, bytes.Length).CopyTo(bytes);
    }
}
