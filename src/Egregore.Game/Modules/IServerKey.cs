namespace Egregore.Modules;

/// <summary>The key of the server, which all its nodes share.</summary>
public interface IServerKey
{
    /// <summary>The P-256 public key, 65 bytes.</summary>
    ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>Signs bytes, which must start with a prefix that no other kind of message has.</summary>
    byte[] Sign(ReadOnlySpan<byte> bytes);

    /// <summary>Verifies a player's signature, and that the server has certified an additional device's key.</summary>
    bool Verify(ReadOnlySpan<byte> playerKey, ReadOnlySpan<byte> signature, ReadOnlySpan<byte> bytes);
}
