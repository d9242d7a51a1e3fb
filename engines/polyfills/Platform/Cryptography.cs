using System.Security.Cryptography;
using Org.BouncyCastle.Asn1.Pkcs;
using Org.BouncyCastle.Asn1.Sec;
using Org.BouncyCastle.Asn1.X9;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Modes;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Utilities;

namespace Egregore.Polyfills;

/// <summary>Mono declares this class, but does not implement it.</summary>
[Replaces("System.Security.Cryptography.AesGcm")]
public sealed class AesGcm(ReadOnlySpan<byte> key, int tagBytes) : IDisposable
{
    private readonly KeyParameter _key = new(key.ToArray());

    public void Encrypt(
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> plain,
        Span<byte> cipher,
        Span<byte> tag,
        ReadOnlySpan<byte> associated
    )
    {
        var output = Run(encrypts: true, nonce, plain.ToArray(), associated);
        output.AsSpan(0, plain.Length).CopyTo(cipher);
        output.AsSpan(plain.Length).CopyTo(tag);
    }

    public void Decrypt(
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> cipher,
        ReadOnlySpan<byte> tag,
        Span<byte> plain,
        ReadOnlySpan<byte> associated
    )
    {
        try
        {
            Run(encrypts: false, nonce, [.. cipher, .. tag], associated).CopyTo(plain);
        }
        catch (InvalidCipherTextException e)
        {
            throw new CryptographicException(e.Message, e);
        }
    }

    public void Dispose() { }

    /// <summary>
    /// A cipher refuses to encrypt twice with one nonce, as checking a tag does, so each call has its own.
    /// </summary>
    private byte[] Run(bool encrypts, ReadOnlySpan<byte> nonce, byte[] input, ReadOnlySpan<byte> associated)
    {
        var gcm = new GcmBlockCipher(new AesEngine());
        gcm.Init(encrypts, new AeadParameters(_key, 8 * tagBytes, nonce.ToArray(), associated.ToArray()));
        var output = new byte[gcm.GetOutputSize(input.Length)];
        gcm.DoFinal(output, gcm.ProcessBytes(input, 0, input.Length, output, 0));
        return output;
    }
}

[Replaces("System.Security.Cryptography.DSASignatureFormat")]
public enum DSASignatureFormat
{
    IeeeP1363FixedFieldConcatenation,
}

[Replaces("System.Security.Cryptography.ECAlgorithm")]
public abstract class ECAlgorithm : AsymmetricAlgorithm
{
    private const int ScalarBytes = 32;

    public abstract void GenerateKey(ECCurve curve);

    public abstract void ImportParameters(ECParameters parameters);

    public abstract ECParameters ExportParameters(bool includePrivateParameters);

    /// <summary>Reads a key on P-256.</summary>
    public override void ImportPkcs8PrivateKey(ReadOnlySpan<byte> source, out int bytesRead)
    {
        try
        {
            var key = PrivateKeyInfo.GetInstance(source.ToArray());
            if (!X9ObjectIdentifiers.Prime256v1.Equals(key.PrivateKeyAlgorithm.Parameters))
                throw new CryptographicException("The key is not on the curve P-256");
            var secret = ECPrivateKeyStructure.GetInstance(key.ParsePrivateKey()).GetKey();
            var scalar = BigIntegers.AsUnsignedByteArray(ScalarBytes, secret);
            ImportParameters(new() { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
            bytesRead = source.Length;
        }
        catch (Exception e) when (e is not CryptographicException)
        {
            throw new CryptographicException("The file has no PKCS#8 key", e);
        }
    }
}

/// <summary>
/// Mono has no elliptic curves, so the engine derives its own class from this one. It hashes with SHA-256.
/// </summary>
[Replaces("System.Security.Cryptography.ECDsa")]
public abstract class ECDsa : ECAlgorithm
{
    public static new ECDsa Create() => throw new PlatformNotSupportedException();

    public static ECDsa Create(ECCurve curve) => throw new PlatformNotSupportedException();

    public static ECDsa Create(ECParameters parameters) => throw new PlatformNotSupportedException();

    public abstract byte[] SignHash(byte[] hash);

    public abstract bool VerifyHash(byte[] hash, byte[] signature);

    public byte[] SignData(ReadOnlySpan<byte> data, HashAlgorithmName hash, DSASignatureFormat format) =>
        SignHash(Hash(data, hash));

    public bool VerifyData(
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        HashAlgorithmName hash,
        DSASignatureFormat format
    ) => VerifyHash(Hash(data, hash), signature.ToArray());

    private static byte[] Hash(ReadOnlySpan<byte> data, HashAlgorithmName hash) =>
        hash == HashAlgorithmName.SHA256 ? Sha256.HashData(data) : throw new PlatformNotSupportedException();
}

/// <summary>These name their classes, which a linker would otherwise remove.</summary>
[Substitutes(typeof(SHA256))]
public static class Sha256
{
    public static byte[] HashData(byte[] data) => Hashes.Compute(new SHA256Managed(), data);

    public static byte[] HashData(ReadOnlySpan<byte> data) => HashData(data.ToArray());

    public static int HashData(ReadOnlySpan<byte> data, Span<byte> hash) => Hashes.CopyTo(HashData(data), hash);
}

[Substitutes(typeof(HMACSHA256))]
public static class HmacSha256
{
    public static byte[] HashData(byte[] key, byte[] data) => Hashes.Compute(new HMACSHA256(key), data);

    public static byte[] HashData(ReadOnlySpan<byte> key, ReadOnlySpan<byte> data) =>
        HashData(key.ToArray(), data.ToArray());

    public static int HashData(ReadOnlySpan<byte> key, ReadOnlySpan<byte> data, Span<byte> mac) =>
        Hashes.CopyTo(HashData(key, data), mac);
}

[Substitutes(typeof(HMACSHA1))]
public static class HmacSha1
{
    public static int HashData(ReadOnlySpan<byte> key, ReadOnlySpan<byte> data, Span<byte> mac) =>
        Hashes.CopyTo(Hashes.Compute(new HMACSHA1(key.ToArray()), data.ToArray()), mac);
}

internal static class Hashes
{
    public static byte[] Compute(HashAlgorithm algorithm, byte[] data)
    {
        using (algorithm)
            return algorithm.ComputeHash(data);
    }

    public static int CopyTo(byte[] hash, Span<byte> destination)
    {
        hash.CopyTo(destination);
        return hash.Length;
    }
}
