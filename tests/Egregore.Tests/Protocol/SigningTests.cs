using System.Security.Cryptography;

namespace Egregore.Protocol.Tests;

public sealed class SigningTests
{
    [Fact]
    public void Keys_can_be_exported_and_invalid_ones_fail_without_throwing()
    {
        using var key = EcdsaP256.Create();
        using var same = EcdsaP256.FromPrivateKey(key.ExportPrivateKey());
        Assert.Equal(key.PublicKey.ToArray(), same.PublicKey.ToArray());
        var signature = same.Sign([1]);
        Assert.Equal(64, signature.Length);
        Assert.True(EcdsaP256.Verify(key.PublicKey.Span, [1], signature));
        Assert.False(EcdsaP256.Verify(key.PublicKey.Span, [2], signature));
        Assert.False(EcdsaP256.Verify(key.PublicKey.Span, [1], signature.AsSpan(1)));
        Assert.False(EcdsaP256.Verify(key.PublicKey.Span[1..], [1], signature));
        var offCurve = key.PublicKey.ToArray();
        offCurve[40] ^= 1;
        Assert.False(EcdsaP256.Verify(offCurve, [1], signature));
        Assert.False(EcdsaP256.Verify(new byte[65], [1], signature));
        Assert.Throws<CryptographicException>(() => EcdsaP256.FromPrivateKey([1, 2, 3]));
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        Assert.Throws<CryptographicException>(() => EcdsaP256.FromPrivateKey(other.ExportPkcs8PrivateKey()));
    }

    [Fact]
    public void Cached_keys_verify_like_new_ones()
    {
        using var known = new KnownKeys(max: 2);
        var keys = Enumerable.Range(0, 3).Select(_ => EcdsaP256.Create()).ToArray();
        byte[] data = [1, 2, 3];
        for (var round = 0; round < 2; round++)
        {
            foreach (var key in keys)
            {
                var signature = key.Sign(data);
                Assert.True(known.Verify(key.PublicKey.Span, data, signature));
                Assert.False(known.Verify(key.PublicKey.Span, [1, 2, 4], signature));
                Assert.False(known.Verify(keys[0].PublicKey.Span, data, keys[1].Sign(data)));
            }
        }

        // A point that is not on the curve, and bytes that are not a key.
        Assert.False(known.Verify([4, .. new byte[64]], data, new byte[64]));
        Assert.False(known.Verify([], data, new byte[64]));
        foreach (var key in keys)
            key.Dispose();
    }
}
