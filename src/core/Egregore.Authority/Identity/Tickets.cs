using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using Egregore.Wire;

namespace Egregore.Authority.Identity;

/// <summary>Why an identity step was refused.</summary>
internal enum IdentityResult : byte
{
    Ok,
    Malformed,
    Forged,
    Expired,
    Replayed,
    Overloaded,
}

/// <summary>
/// Challenges and tickets. Both are stateless until they are used: an HMAC-SHA256 under the server's key covers them,
/// and a bounded cache remembers what was used until it expires.
/// <code>
/// challenge: "egregore ticket 1\n" (18) | nonce 16 | expires u64 | mac 32 over these and the public key
/// ticket:    1 | peer 16 | nonce 16 | expires u64 | mac 32
/// </code>
/// A client signs <c>"egregore login 2\n" | host name | "\n" | challenge</c>. Older ones sign the bare challenge.
/// </summary>
internal sealed class Tickets
{
    private const int NonceBytes = 16;
    private const int MacBytes = 32;
    private const byte TicketVersion = 1;
    public const int ChallengeBytes = 18 + NonceBytes + 8 + MacBytes;
    private const int TicketBytes = 1 + 16 + NonceBytes + 8 + MacBytes;

    private readonly byte[] _key;
    private readonly int _lifetimeMs;
    private readonly TimeProvider _time;
    private readonly RandomSource _random;
    private readonly ReplayCache _challenges;
    private readonly ReplayCache _tickets;

    public Tickets(AuthorityOptions options, TimeProvider time, RandomSource random)
    {
        _key = options.TicketKey.IsEmpty ? random.NextBytes(32) : options.TicketKey.ToArray();
        _lifetimeMs = options.TicketSeconds * 1000;
        _time = time;
        _random = random;
        _challenges = new ReplayCache(options.ReplayCacheMax);
        _tickets = new ReplayCache(options.ReplayCacheMax);
    }

    private static ReadOnlySpan<byte> Domain => "egregore ticket 1\n"u8;

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>A challenge for the holder of this key, as base64url text.</summary>
    public string Challenge(ReadOnlySpan<byte> publicKey)
    {
        Span<byte> bytes = stackalloc byte[ChallengeBytes];
        Domain.CopyTo(bytes);
        _random.Fill(bytes.Slice(18, NonceBytes));
        BinaryPrimitives.WriteInt64LittleEndian(bytes[34..], NowMs + _lifetimeMs);
        Mac(bytes[..42], publicKey, bytes[42..]);
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Turns a signed challenge into a ticket. A challenge works once.</summary>
    public IdentityResult TryIssue(
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> challenge,
        ReadOnlySpan<byte> signature,
        string? host,
        out string ticket,
        out long expiresMs
    )
    {
        ticket = "";
        expiresMs = 0;
        if (
            publicKey.Length != EcdsaP256.PublicKeyBytes
            || challenge.Length != ChallengeBytes
            || signature.Length != EnvelopeCodec.SignatureBytes
        )
        {
            return IdentityResult.Malformed;
        }

        Span<byte> mac = stackalloc byte[MacBytes];
        Mac(challenge[..42], publicKey, mac);
        if (!CryptographicOperations.FixedTimeEquals(mac, challenge[42..]))
            return IdentityResult.Forged;
        var now = NowMs;
        var challengeExpires = BinaryPrimitives.ReadInt64LittleEndian(challenge[34..]);
        if (challengeExpires < now)
            return IdentityResult.Expired;
        var prefix = host is null ? [] : System.Text.Encoding.UTF8.GetBytes($"egregore login 2\n{host}\n");
        if (!EcdsaP256.Verify(publicKey, [.. prefix, .. challenge], signature))
            return IdentityResult.Forged;
        if (
            Use(_challenges, challenge.Slice(18, NonceBytes), challengeExpires, now)
            is var used
                and not IdentityResult.Ok
        )
        {
            return used;
        }

        expiresMs = now + _lifetimeMs;
        ticket = Issue(PeerId.FromPublicKey(publicKey), expiresMs);
        return IdentityResult.Ok;
    }

    /// <summary>A ticket for a device whose session comes from another zone, where it has logged in.</summary>
    public string IssueFor(PeerId peer) => Issue(peer, NowMs + _lifetimeMs);

    private string Issue(PeerId peer, long expiresMs)
    {
        Span<byte> bytes = stackalloc byte[TicketBytes];
        bytes[0] = TicketVersion;
        peer.Write(bytes[1..]);
        _random.Fill(bytes.Slice(17, NonceBytes));
        BinaryPrimitives.WriteInt64LittleEndian(bytes[33..], expiresMs);
        Mac(bytes[..41], [], bytes[41..]);
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Takes a ticket, once. It names a device, which is the player unless the game has accounts.</summary>
    public IdentityResult TryRedeem(ReadOnlySpan<char> ticket, out PeerId peer)
    {
        peer = default;
        Span<byte> bytes = stackalloc byte[TicketBytes + 3];
        if (
            ticket.Length > 128
            || Base64Url.DecodeFromChars(ticket, bytes, out _, out var written) != OperationStatus.Done
            || written != TicketBytes
        )
        {
            return IdentityResult.Malformed;
        }

        bytes = bytes[..TicketBytes];
        Span<byte> mac = stackalloc byte[MacBytes];
        Mac(bytes[..41], [], mac);
        if (bytes[0] != TicketVersion || !CryptographicOperations.FixedTimeEquals(mac, bytes[41..]))
            return IdentityResult.Forged;
        var now = NowMs;
        var expires = BinaryPrimitives.ReadInt64LittleEndian(bytes[33..]);
        if (expires < now)
            return IdentityResult.Expired;
        if (Use(_tickets, bytes.Slice(17, NonceBytes), expires, now) is var used and not IdentityResult.Ok)
            return used;
        peer = PeerId.Read(bytes[1..]);
        return IdentityResult.Ok;
    }

    private static IdentityResult Use(ReplayCache cache, ReadOnlySpan<byte> nonce, long expiresMs, long nowMs) =>
        cache.TryUse(nonce, expiresMs, nowMs) switch
        {
            ReplayCache.Result.Fresh => IdentityResult.Ok,
            ReplayCache.Result.Replayed => IdentityResult.Replayed,
            _ => IdentityResult.Overloaded,
        };

    private void Mac(ReadOnlySpan<byte> head, ReadOnlySpan<byte> tail, Span<byte> mac)
    {
        Span<byte> all = stackalloc byte[head.Length + tail.Length];
        head.CopyTo(all);
        tail.CopyTo(all[head.Length..]);
        HMACSHA256.HashData(_key, all, mac);
    }
}
