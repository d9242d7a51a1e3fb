using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Egregore.Protocol;

namespace Egregore.Server.Core.Immunity;

/// <summary>
/// Signs device certificates and trust snapshots with the server's key. All players share one snapshot, which is
/// renewed on demand every ten minutes. Thread-safe.
/// </summary>
internal sealed class TrustSigner(ISigningKey key, ReputationService reputation) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly byte[] _pseudonymKey = HMACSHA256.HashData(key.ExportPrivateKey(), "pseudonyms"u8);
    private TrustSnapshot? _signed;

    public ReadOnlyMemory<byte> PublicKey => key.PublicKey;

    public TrustSnapshot Current(long nowMs)
    {
        lock (_lock)
        {
            if (_signed?.IsOld(nowMs) == false)
                return _signed;
            var snapshot = reputation.Snapshot(nowMs);
            return _signed = snapshot with { PublicKey = key.PublicKey, Signature = key.Sign(snapshot.SigningBytes()) };
        }
    }

    /// <summary>See <see cref="PlayerKeys.Certify"/>.</summary>
    public byte[] Certify(ReadOnlySpan<byte> point, PeerId player)
    {
        lock (_lock)
            return PlayerKeys.Certify(key, point, player);
    }

    public byte[] Sign(ReadOnlySpan<byte> bytes)
    {
        lock (_lock)
            return key.Sign(bytes);
    }

    /// <inheritdoc cref="ISigningKey.Verify"/>
    public bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature) =>
        key.Verify(publicKey, data, signature);

    /// <summary>A keyed hash of a player's id, which is the same after a restart and differs between rooms.</summary>
    public PeerId PseudonymOf(PeerId player, string room)
    {
        var hash = HMACSHA256.HashData(_pseudonymKey, Encoding.UTF8.GetBytes($"{player}{room}")).AsSpan();
        return new(BinaryPrimitives.ReadUInt64BigEndian(hash), BinaryPrimitives.ReadUInt64BigEndian(hash[8..]));
    }

    public void Dispose() => key.Dispose();
}
