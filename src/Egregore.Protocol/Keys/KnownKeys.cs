using System.ComponentModel;
using System.Runtime.Versioning;
using System.Security.Cryptography;

namespace Egregore.Protocol;

/// <summary>
/// Checks signatures of <see cref="EcdsaP256"/> and caches recent public keys: a neighbour signs every second or
/// so, and reading a key costs more than checking a signature with it. Not thread-safe.
/// </summary>
/// <param name="max">The cache size, at least 1. The oldest key is evicted first.</param>
[UnsupportedOSPlatform("browser")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class KnownKeys(int max = 64) : IDisposable
{
    private readonly Dictionary<PeerId, ECDsa> _keys = [];
    private readonly Queue<PeerId> _order = new();

    /// <inheritdoc cref="EcdsaP256.Verify"/>
    public bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        if (
            publicKey.Length != EcdsaP256.PublicKeyBytes
            || publicKey[0] != 4
            || signature.Length != EnvelopeCodec.SignatureBytes
        )
        {
            return false;
        }

        try
        {
            return Read(publicKey)
                .VerifyData(
                    data,
                    signature,
                    HashAlgorithmName.SHA256,
                    DSASignatureFormat.IeeeP1363FixedFieldConcatenation
                );
        }
        catch (CryptographicException)
        {
            // The point is not on the curve.
            return false;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var key in _keys.Values)
            key.Dispose();
        _keys.Clear();
        _order.Clear();
    }

    private ECDsa Read(ReadOnlySpan<byte> publicKey)
    {
        var peer = PeerId.FromPublicKey(publicKey);
        if (_keys.TryGetValue(peer, out var key))
            return key;
        var point = new ECPoint { X = publicKey[1..33].ToArray(), Y = publicKey[33..].ToArray() };
        key = EcdsaP256.Load(to => to.ImportParameters(new() { Curve = ECCurve.NamedCurves.nistP256, Q = point }));
        if (_keys.Count >= max && _keys.Remove(_order.Dequeue(), out var first))
            first.Dispose();
        _keys.Add(peer, key);
        _order.Enqueue(peer);
        return key;
    }
}
