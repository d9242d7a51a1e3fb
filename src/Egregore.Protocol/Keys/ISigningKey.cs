using System.ComponentModel;

namespace Egregore.Protocol;

/// <summary>
/// A server's key, in the formats of <see cref="EcdsaP256"/>. A browser supplies its own, since .NET has no ECDSA
/// there.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ISigningKey : IDisposable
{
    /// <summary>The raw public key, 65 bytes.</summary>
    ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>The secret, to derive other keys from.</summary>
    byte[] ExportPrivateKey();

    /// <summary>Returns the 64-byte signature.</summary>
    byte[] Sign(ReadOnlySpan<byte> data);

    /// <summary>Checks the signature of any key. Returns false if either is malformed. Thread-safe.</summary>
    bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature);
}
