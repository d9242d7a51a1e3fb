using System.ComponentModel;
using System.Runtime.Versioning;
using System.Security.Cryptography;

namespace Egregore.Protocol;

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
public sealed class EcdsaP256 : ISigningKey
{
    /// <summary>The length of a raw public key.</summary>
    public const int PublicKeyBytes = 65;

    // The DER of RFC 5958 and RFC 5915, up to the private scalar, and between that and the public key.
    private const string Pkcs8Head = "308187020100301306072A8648CE3D020106082A8648CE3D030107046D306B0201010420";
    private const string Pkcs8Middle = "A144034200";

    private static readonly Func<ECDsa> CreateEmpty = HasSystemCurve() ? ECDsa.Create : () => new ManagedEcdsa();

    private readonly ECDsa _key;
    private readonly byte[] _publicKey;

    private EcdsaP256(ECDsa key)
    {
        _key = key;
        var parameters = key.ExportParameters(includePrivateParameters: false);
        _publicKey = [4, .. parameters.Q.X!, .. parameters.Q.Y!];
        if (_publicKey.Length != PublicKeyBytes)
        {
            key.Dispose();
            throw new CryptographicException("The key is not on the curve P-256");
        }
        Peer = PeerId.FromPublicKey(_publicKey);
    }

    /// <summary>The raw public key, 65 bytes.</summary>
    public ReadOnlyMemory<byte> PublicKey => _publicKey;

    /// <summary>The peer that the key identifies.</summary>
    public PeerId Peer { get; }

    /// <summary>Generates a key pair.</summary>
    public static EcdsaP256 Create() => new(Load(key => key.GenerateKey(ECCurve.NamedCurves.nistP256)));

    /// <summary>Derives a key pair from its private scalar: 32 bytes, big-endian.</summary>
    /// <exception cref="CryptographicException">It is 0, or not below the order of the curve.</exception>
    public static EcdsaP256 FromScalar(byte[] scalar) =>
        new(Load(key => key.ImportParameters(new() { Curve = ECCurve.NamedCurves.nistP256, D = scalar })));

    /// <summary>Imports a key pair from the output of <see cref="ExportPrivateKey"/>.</summary>
    /// <exception cref="CryptographicException">Not a PKCS#8 key on P-256.</exception>
    public static EcdsaP256 FromPrivateKey(ReadOnlySpan<byte> pkcs8)
    {
        var bytes = pkcs8.ToArray();
        return new(Load(key => key.ImportPkcs8PrivateKey(bytes, out _)));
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

    bool ISigningKey.Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature) =>
        Verify(publicKey, data, signature);

    /// <summary>The key pair as PKCS#8, unencrypted. Every system gives the same bytes, to derive keys from.</summary>
    public byte[] ExportPrivateKey() =>
        [
            .. Convert.FromHexString(Pkcs8Head),
            .. _key.ExportParameters(includePrivateParameters: true).D!,
            .. Convert.FromHexString(Pkcs8Middle),
            .. _publicKey,
        ];

    /// <summary>Signs data, and returns the 64-byte signature.</summary>
    public byte[] Sign(ReadOnlySpan<byte> data) =>
        _key.SignData(data, HashAlgorithmName.SHA256, DSASignatureFormat.IeeeP1363FixedFieldConcatenation);

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();

    /// <exception cref="CryptographicException">The key is invalid.</exception>
    internal static ECDsa Load(Action<ECDsa> import)
    {
        var key = CreateEmpty();
        try
        {
            import(key);
            return key;
        }
        // Windows reports a point that is not on the curve as an unsupported curve.
        catch (Exception e) when (e is CryptographicException or PlatformNotSupportedException)
        {
            key.Dispose();
            throw new CryptographicException(e.Message, e);
        }
    }

    private static bool HasSystemCurve()
    {
        try
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var copy = ECDsa.Create(key.ExportParameters(includePrivateParameters: true));
            var hash = new byte[SHA256.HashSizeInBytes];
            return key.VerifyHash(hash, copy.SignHash(hash));
        }
        catch (Exception e) when (e is CryptographicException or NotSupportedException or TypeLoadException)
        {
            return false;
        }
    }
}
