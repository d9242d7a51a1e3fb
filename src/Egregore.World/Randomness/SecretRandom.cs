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
    // Calls that never return leave their keys behind.
    private const int DeferredMax = 16_384;

    private readonly Dictionary<(ReducerDefinition?, PeerId, uint), byte[][]> _deferred = [];
    private readonly ChaCha20 _stream = new();
    private readonly byte[] _key = new byte[ChaCha20.KeyBytes];
    private bool _hasKey;
    private byte[]? _reused;
    private int _deferredCount;

    public ulong Counter { get; set; }

    /// <summary>The key of the current call, for the journal; empty if the call drew no number.</summary>
    public ReadOnlySpan<byte> Key => _hasKey ? _key : default;

    public void BeginCall()
    {
        _hasKey = _reused is not null;
        if (_reused is null)
            return;
        _reused.CopyTo(_key, 0);
        _stream.Reset(_key);
        _reused = null;
    }

    /// <summary>
    /// Keeps the current key for the call's next attempt. Otherwise, an outcome that needs shared rows would be drawn
    /// again whenever it waits, and so become rarer than the others.
    /// </summary>
    public void Defer(in TransactionCall call)
    {
        if (!_hasKey)
            return;
        if (++_deferredCount > DeferredMax)
        {
            _deferred.Clear();
            _deferredCount = 1;
        }

        var id = IdOf(call);
        _deferred[id] = [.. _deferred.GetValueOrDefault(id, []), [.. _key]];
    }

    /// <summary>Gives the next call the key of an earlier attempt, if there was one.</summary>
    public void Resume(in TransactionCall call)
    {
        if (_deferredCount == 0 || !_deferred.Remove(IdOf(call), out var keys))
            return;
        (_reused, _deferredCount) = (keys[0], _deferredCount - 1);
        if (keys.Length > 1)
            _deferred[IdOf(call)] = keys[1..];
    }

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

    /// <summary>
    /// A player who abandons a waiting call gets the same numbers again, whatever its next arguments.
    /// </summary>
    private static (ReducerDefinition?, PeerId, uint) IdOf(in TransactionCall call) =>
        (call.Reducer, call.Sender, call.Sender.IsNone ? Journal.JournalFormat.Crc32C(call.ArgumentBytes) : 0);

    private void Derive(Span<byte> key)
    {
        Span<byte> counter = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(counter, Counter++);
        HMACSHA256.HashData(secret.Span, counter, key);
    }
}
