using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Egregore.World;

/// <summary>
/// The server's unpredictable numbers. Each key is HMAC-SHA256 of a counter under the host's secret, and is used once:
/// for the ChaCha20 stream of one reducer call, or for one session id.
/// </summary>
/// <remarks>
/// The counter is not the transaction's number. A rejected call does not use up that number, and its error message
/// could show the numbers of the next call.
/// </remarks>
internal sealed class SecretRandom(ReadOnlyMemory<byte> secret) : ICallRandom
{
    private readonly ChaCha20 _stream = new();
    private readonly byte[] _key = new byte[ChaCha20.KeyBytes];
    private bool _hasKey;

    public ulong Counter { get; set; }

    /// <summary>The key of the current call, for the journal; empty if the call drew no number.</summary>
    public ReadOnlySpan<byte> Key => _hasKey ? _key : default;

    public void BeginCall() => _hasKey = false;

    /// <summary>The next number of the current call.</summary>
    public ulong NextUInt64()
    {
        if (!_hasKey)
        {
            _hasKey = true;
            Derive(_key);
            _stream.Reset(_key);
        }
        return _stream.NextUInt64();
    }

    /// <summary>A number that is independent of every call's stream.</summary>
    public ulong NextId()
    {
        Span<byte> key = stackalloc byte[ChaCha20.KeyBytes];
        Derive(key);
        return BinaryPrimitives.ReadUInt64LittleEndian(key);
    }

    private void Derive(Span<byte> key)
    {
        Span<byte> counter = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(counter, Counter++);
        HMACSHA256.HashData(secret.Span, counter, key);
    }
}
