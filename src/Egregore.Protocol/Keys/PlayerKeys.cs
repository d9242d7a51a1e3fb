using System.ComponentModel;

namespace Egregore.Protocol;

/// <summary>
/// The public key that travels with a player's signature. It is the device's raw P-256 point if the player's id is the
/// hash of that point. Any other device of an account adds a certificate, which the server has signed:
/// <code>
/// point 65 | player 16 | signature 64 over "egregore/dev/1\0\0" | point | player
/// </code>
/// </summary>
/// <remarks><see cref="EcdsaP256.Verify"/> refuses a certified key, so a forgotten check accepts nothing.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PlayerKeys
{
    /// <summary>The length of a key with a certificate.</summary>
    public const int CertifiedBytes = SignatureAt + EnvelopeCodec.SignatureBytes;

    internal const int PointBytes = 65;
    private const int SignatureAt = PointBytes + PeerId.SizeBytes;

    /// <summary>Whether a key has one of the two lengths.</summary>
    public static bool IsWellFormed(ReadOnlySpan<byte> key) => key.Length is PointBytes or CertifiedBytes;

    /// <summary>The device's raw point, with which its signatures are verified.</summary>
    public static ReadOnlySpan<byte> Point(ReadOnlySpan<byte> key) =>
        key.Length == CertifiedBytes ? key[..PointBytes] : key;

    /// <summary>The id of the device: the hash of its point.</summary>
    /// <exception cref="ArgumentException">The key is not well formed.</exception>
    public static PeerId DeviceOf(ReadOnlySpan<byte> key) => PeerId.FromPublicKey(Point(key));

    /// <summary>The bytes that the server's signature in a certified key covers.</summary>
    public static byte[] SigningBytes(ReadOnlySpan<byte> key) => [.. "egregore/dev/1\0\0"u8, .. key[..SignatureAt]];

    /// <summary>The server's signature in a certified key.</summary>
    public static ReadOnlySpan<byte> Signature(ReadOnlySpan<byte> key) => key[SignatureAt..];

    /// <summary>The key with which a device signs for a player. It is the bare point where that is enough.</summary>
    public static byte[] Certify(ISigningKey server, ReadOnlySpan<byte> point, PeerId player)
    {
        if (PeerId.FromPublicKey(point) == player)
            return point.ToArray();
        var key = new byte[CertifiedBytes];
        point.CopyTo(key);
        player.Write(key.AsSpan(PointBytes));
        server.Sign(SigningBytes(key)).CopyTo(key, SignatureAt);
        return key;
    }
}
