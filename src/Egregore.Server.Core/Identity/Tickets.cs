using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using Egregore.Protocol;

namespace Egregore.Server.Core.Identity;

/// <summary>Why a challenge or a ticket was refused.</summary>
public enum IdentityResult : byte
{
    /// <summary>It was accepted.</summary>
    Ok,

    /// <summary>A value has the wrong length or encoding.</summary>
    Malformed,

    /// <summary>A signature or an HMAC is wrong.</summary>
    Forged,

    /// <summary>The challenge or the ticket is too old.</summary>
    Expired,

    /// <summary>It has been used before.</summary>
    Replayed,

    /// <summary>The cache of used nonces is full.</summary>
    Overloaded,

    /// <summary>The cluster's database does not answer.</summary>
    Unavailable,
}

/// <summary>The nonces of the challenges and tickets that any node of a cluster has accepted.</summary>
public interface IUsedNonces
{
    /// <summary>Records a nonce until a Unix time. The task does not fail.</summary>
    /// <returns>Ok, Replayed or Unavailable.</returns>
    Task<IdentityResult> UseAsync(byte[] nonce, long expiresMs);
}

/// <summary>
/// Challenges and tickets. Both are stateless until they are used: an HMAC-SHA256 under a login key covers them. A
/// bounded cache remembers what was used until it expires, and in a cluster so does the database.
/// <code>
/// challenge: "egregore ticket 1\n" (18) | nonce 16 | expires u64 | mac 32 over these and the public key
/// ticket:    1 | peer 16 | nonce 16 | expires u64 | mac 32
/// </code>
/// A client signs <c>"egregore login 2\n" | host name | "\n" | challenge</c>.
/// </summary>
internal sealed class Tickets(TimeProvider time, RandomSource random, LoginKeys keys, IUsedNonces? cluster = null)
{
    private const int LifetimeMs = 30_000;
    private const int NonceBytes = 16;
    private const int MacBytes = 32;
    private const byte TicketVersion = 1;
    public const int ChallengeBytes = 18 + NonceBytes + 8 + MacBytes;
    private const int TicketBytes = 1 + 16 + NonceBytes + 8 + MacBytes;

    private readonly ReplayCache _challenges = new();
    private readonly ReplayCache _tickets = new();

    private static ReadOnlySpan<byte> Domain => "egregore ticket 1\n"u8;

    private long NowMs => time.NowMs();

    /// <summary>A challenge for the holder of this key, as base64url text.</summary>
    public string Challenge(ReadOnlySpan<byte> publicKey)
    {
        Span<byte> bytes = stackalloc byte[ChallengeBytes];
        Domain.CopyTo(bytes);
        random.Fill(bytes.Slice(18, NonceBytes));
        BinaryPrimitives.WriteInt64LittleEndian(bytes[34..], NowMs + LifetimeMs);
        Mac(keys.Current, bytes[..42], publicKey, bytes[42..]);
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Turns a signed challenge into a ticket. A challenge works once.</summary>
    /// <returns>If the result is Ok, the ticket and the Unix time at which it expires.</returns>
    public async Task<(IdentityResult Result, string Ticket, long ExpiresMs)> IssueAsync(
        byte[] publicKey,
        byte[] challenge,
        byte[] signature,
        string host
    )
    {
        if (
            publicKey.Length != EcdsaP256.PublicKeyBytes
            || challenge.Length != ChallengeBytes
            || signature.Length != EnvelopeCodec.SignatureBytes
        )
        {
            return (IdentityResult.Malformed, "", 0);
        }

        var prefix = System.Text.Encoding.UTF8.GetBytes($"egregore login 2\n{host}\n");
        var result = Verify(challenge, publicKey);
        if (result == IdentityResult.Ok)
        {
            result = EcdsaP256.Verify(publicKey, [.. prefix, .. challenge], signature)
                ? await UseAsync(_challenges, challenge).ConfigureAwait(false)
                : IdentityResult.Forged;
        }

        var expiresMs = NowMs + LifetimeMs;
        return (
            result,
            result == IdentityResult.Ok ? Issue(PeerId.FromPublicKey(publicKey), expiresMs) : "",
            expiresMs
        );
    }

    /// <summary>A ticket for a device whose session comes from another zone, where it has logged in.</summary>
    public string IssueFor(PeerId peer) => Issue(peer, NowMs + LifetimeMs);

    /// <summary>Redeems a ticket, once. It names a device, which is the player unless the game has accounts.</summary>
    /// <remarks>On a single server, the task is complete when it is returned.</remarks>
    public async Task<(IdentityResult Result, PeerId Device)> RedeemAsync(string? ticket)
    {
        var result = Read(ticket, out var bytes);
        if (result == IdentityResult.Ok)
            result = await UseAsync(_tickets, bytes).ConfigureAwait(false);
        return (result, result == IdentityResult.Ok ? PeerId.Read(bytes.AsSpan(1)) : default);
    }

    /// <summary>Like <see cref="RedeemAsync"/>. A single server calls back at once, and a node on any thread.</summary>
    public void Redeem(string ticket, Action<IdentityResult, PeerId> done)
    {
        var redeemed = RedeemAsync(ticket).ConfigureAwait(false).GetAwaiter();
        if (redeemed.IsCompleted)
            Finish();
        else
            redeemed.OnCompleted(Finish);

        void Finish()
        {
            var (result, device) = redeemed.GetResult();
            done(result, device);
        }
    }

    private string Issue(PeerId peer, long expiresMs)
    {
        Span<byte> bytes = stackalloc byte[TicketBytes];
        bytes[0] = TicketVersion;
        peer.Write(bytes[1..]);
        random.Fill(bytes.Slice(17, NonceBytes));
        BinaryPrimitives.WriteInt64LittleEndian(bytes[33..], expiresMs);
        Mac(keys.Current, bytes[..41], [], bytes[41..]);
        return Base64Url.EncodeToString(bytes);
    }

    private IdentityResult Read(string? ticket, out byte[] bytes)
    {
        bytes = new byte[TicketBytes];
        return
            ticket is not { Length: <= 128 }
            || Base64Url.DecodeFromChars(ticket, bytes, out _, out var written) != OperationStatus.Done
            || written != TicketBytes
            ? IdentityResult.Malformed
            : Verify(bytes, []);
    }

    // A token is a challenge or a ticket. Both end with nonce | expires | mac.
    private static byte[] NonceOf(byte[] token) => token[^(NonceBytes + 8 + MacBytes)..^(8 + MacBytes)];

    private static long ExpiryOf(byte[] token) => BinaryPrimitives.ReadInt64LittleEndian(token.AsSpan(^(8 + MacBytes)));

    private IdentityResult Verify(byte[] token, ReadOnlySpan<byte> publicKey)
    {
        Span<byte> mac = stackalloc byte[MacBytes];
        foreach (var key in keys.Accepted(LifetimeMs))
        {
            Mac(key, token.AsSpan(..^MacBytes), publicKey, mac);
            if (CryptographicOperations.FixedTimeEquals(mac, token.AsSpan(^MacBytes)))
                return ExpiryOf(token) < NowMs ? IdentityResult.Expired : IdentityResult.Ok;
        }

        return IdentityResult.Forged;
    }

    private Task<IdentityResult> UseAsync(ReplayCache cache, byte[] token) =>
        cache.TryUse(NonceOf(token), ExpiryOf(token), NowMs) switch
        {
            ReplayCache.Result.Fresh => cluster?.UseAsync(NonceOf(token), ExpiryOf(token))
                ?? Task.FromResult(IdentityResult.Ok),
            ReplayCache.Result.Replayed => Task.FromResult(IdentityResult.Replayed),
            _ => Task.FromResult(IdentityResult.Overloaded),
        };

    private static void Mac(ReadOnlyMemory<byte> key, ReadOnlySpan<byte> head, ReadOnlySpan<byte> tail, Span<byte> mac)
    {
        Span<byte> all = stackalloc byte[head.Length + tail.Length];
        head.CopyTo(all);
        tail.CopyTo(all[head.Length..]);
        HMACSHA256.HashData(key.Span, all, mac);
    }
}
