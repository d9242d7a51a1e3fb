using System.Security.Cryptography;

namespace Egregore.Protocol.Tests;

/// <summary>The fallback for systems without P-256, judged by this system's own implementation.</summary>
public sealed class ManagedEcdsaTests
{
    [Fact]
    public void It_exchanges_keys_and_signatures_with_the_system()
    {
        using var managed = new ManagedEcdsa();
        managed.GenerateKey(ECCurve.NamedCurves.nistP256);
        using var system = EcdsaP256.FromPrivateKey(managed.ExportPkcs8PrivateKey());
        using var imported = new ManagedEcdsa();
        imported.ImportPkcs8PrivateKey(system.ExportPrivateKey(), out _);
        using var verifier = new ManagedEcdsa();
        verifier.ImportParameters(managed.ExportParameters(includePrivateParameters: false));

        Assert.True(EcdsaP256.Verify(system.PublicKey.Span, "1"u8, imported.SignData("1"u8, HashAlgorithmName.SHA256)));
        Assert.True(verifier.VerifyData("1"u8, system.Sign("1"u8), HashAlgorithmName.SHA256));
        Assert.False(verifier.VerifyData("2"u8, system.Sign("1"u8), HashAlgorithmName.SHA256));
        Assert.False(verifier.VerifyData("1"u8, new byte[64], HashAlgorithmName.SHA256));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(255)]
    public void A_point_that_is_not_on_the_curve_is_refused(byte filler)
    {
        var coordinate = Enumerable.Repeat(filler, 32).ToArray();
        var point = new ECPoint { X = coordinate, Y = coordinate };
        using var key = new ManagedEcdsa();

        Assert.Throws<CryptographicException>(() =>
            key.ImportParameters(new() { Curve = ECCurve.NamedCurves.nistP256, Q = point })
        );
    }

    /// <summary>The key of sealed saves is derived from these bytes.</summary>
    [Fact]
    public void A_private_key_is_exported_as_the_same_bytes_on_every_system()
    {
        const string Stored =
            "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBweh"
            + "RANCAAQeGFMv1HVMAvMEHZx1zrM7g//YGsfOT+iCzLHJi8WJbqRsMRxOL/QN2Wo2U+bkVEXTLf5Ibs7XXHqQxqGIgcCj";

        using var key = EcdsaP256.FromPrivateKey(Convert.FromBase64String(Stored));

        Assert.Equal(Stored, Convert.ToBase64String(key.ExportPrivateKey()));
    }
}
