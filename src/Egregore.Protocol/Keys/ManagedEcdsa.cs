using System.Runtime.Versioning;
using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.EC;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.Utilities;

namespace Egregore.Protocol;

/// <summary>ECDSA over P-256 by BouncyCastle, for systems that lack the curve, such as Wine.</summary>
/// <remarks>Native hosts supply BouncyCastle, through Egregore.WebRtc. Browsers never load it.</remarks>
[UnsupportedOSPlatform("browser")]
internal sealed class ManagedEcdsa : ECDsa
{
    private const int ScalarBytes = 32;

    private static readonly ECDomainParameters Curve = new(CustomNamedCurves.GetByName("P-256"));

    private ECPublicKeyParameters? _public;
    private ECPrivateKeyParameters? _private;

    public override int KeySize => 8 * ScalarBytes;

    public override void GenerateKey(ECCurve curve) =>
        SetPrivateKey(BigIntegers.CreateRandomInRange(BigInteger.One, Curve.N.Subtract(BigInteger.One), new()));

    public override void ImportParameters(ECParameters parameters)
    {
        if (parameters.Curve.Oid?.Value != ECCurve.NamedCurves.nistP256.Oid.Value)
            throw new CryptographicException("The key is not on the curve P-256");
        try
        {
            if (parameters.D is { } secret)
                SetPrivateKey(new BigInteger(1, secret));
            else
                _public = new(Curve.Curve.CreatePoint(new(1, parameters.Q.X), new(1, parameters.Q.Y)), Curve);
        }
        catch (ArgumentException e)
        {
            throw new CryptographicException(e.Message, e);
        }
    }

    public override ECParameters ExportParameters(bool includePrivateParameters) =>
        new()
        {
            Curve = ECCurve.NamedCurves.nistP256,
            Q = new ECPoint { X = _public!.Q.XCoord.GetEncoded(), Y = _public.Q.YCoord.GetEncoded() },
            D = includePrivateParameters ? BigIntegers.AsUnsignedByteArray(ScalarBytes, _private!.D) : null,
        };

    public override byte[] SignHash(byte[] hash)
    {
        var signer = new ECDsaSigner();
        signer.Init(forSigning: true, new ParametersWithRandom(_private, new SecureRandom()));
        var signature = signer.GenerateSignature(hash);
        return PlainDsaEncoding.Instance.Encode(Curve.N, signature[0], signature[1]);
    }

    public override bool VerifyHash(byte[] hash, byte[] signature)
    {
        var signer = new ECDsaSigner();
        signer.Init(forSigning: false, _public);
        return signer.VerifySignature(hash, new(1, signature[..ScalarBytes]), new(1, signature[ScalarBytes..]));
    }

    private void SetPrivateKey(BigInteger secret)
    {
        _private = new(secret, Curve);
        _public = new(Curve.G.Multiply(secret), Curve);
    }
}
