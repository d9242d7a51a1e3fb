using System.ComponentModel;
using System.Runtime.Versioning;
using System.Security.Cryptography;

namespace Egregore.Wire;

/// <summary>
/// A peer's key pair on hosts with System.Security.Cryptography: ECDSA over P-256 with SHA-256, public keys as raw
/// 65-byte points (0x04 || X || Y), signatures as 64 bytes r || s (IEEE P1363), as WebCrypto has them. Browsers use
/// WebCrypto directly.
/// </summary>
/// <remarks>
/// For hosts only: creating keys and signing use the system's random source, so no core calls it. Not thread-safe.
/// </remarks>
[UnsupportedOSPlatform("browser")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class EcdsaP256 : IDisposable
{
    /// <summary>The length of a raw public key.</summary>
    public const int PublicKeyBytes = 65;

    private readonly ECDsa _key;
    private readonly byte[] _publicKey;

    private EcdsaP256(ECDsa key)
    {
        _key = key;
        var parameters = key.ExportParameters(includePrivateParameters: false);
        _publicKey = [4, .. parameters.Q.X!, .. parameters.Q.Y!];
        Peer = PeerId.FromPublicKey(_publicKey);
    }

    /// <summary>The raw public key, 65 bytes.</summary>
    public ReadOnlyMemory<byte> PublicKey => _publicKey;

    /// <summary>The peer that the key identifies.</summary>
    public PeerId Peer { get; }

    /// <summary>Generates a key pair.</summary>
    public static EcdsaP256 Create() => new(ECDsa.Create(ECCurve.NamedCurves.nistP256));

    /// <summary>Imports a key pair from the output of <see cref="ExportPrivateKey"/>.</summary>
    /// <exception cref="CryptographicException">Not a PKCS#8 key on P-256.</exception>
    public static EcdsaP256 FromPrivateKey(ReadOnlySpan<byte> pkcs8)
    {
        var key = ECDsa.Create();
        try
        {
            key.ImportPkcs8PrivateKey(pkcs8, out _);
            if (key.KeySize != 256)
            {
                throw new CryptographicException("The key is not on the curve P-256");
            }
            return new EcdsaP256(key);
        }
        catch (CryptographicException)
        {
            key.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Whether <paramref name="signature"/> is a valid signature of <paramref name="data"/> by the holder of
    /// <paramref name="publicKey"/>. Returns false for a malformed key or signature.
    /// </summary>
    public static bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        using var keys = new KnownKeys();
        return keys.Verify(publicKey, data, signature);
    }

    /// <summary>The key pair as PKCS#8, unencrypted.</summary>
    public byte[] ExportPrivateKey() => _key.ExportPkcs8PrivateKey();

    /// <summary>Signs data, and returns the 64-byte signature.</summary>
    public byte[] Sign(ReadOnlySpan<byte> data) =>
        _key.SignData(data, HashAlgorithmName.SHA256, DSASignatureFormat.IeeeP1363FixedFieldConcatenation);

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();
}
