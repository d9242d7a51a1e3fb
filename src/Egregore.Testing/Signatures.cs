using Egregore.Protocol;

namespace Egregore.Testing;

/// <summary>
/// Signs with real keys, and remembers recent signatures. Every player verifies every gossip message, and a look-up
/// gives the same answer as ECDSA in a small fraction of its time.
/// </summary>
internal sealed class Signatures
{
    private const int GenerationMax = 16_384;

    private Dictionary<UInt128, byte[]> _recent = [];
    private Dictionary<UInt128, byte[]> _older = [];

    public byte[] Sign(EcdsaP256 key, ReadOnlySpan<byte> bytes)
    {
        if (_recent.Count == GenerationMax)
            (_older, _recent) = (_recent, []);
        var signature = key.Sign(bytes);
        _recent[BitConverter.ToUInt128(signature)] = [.. signature, .. key.PublicKey.Span, .. bytes];
        return signature;
    }

    public bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> signature, ReadOnlySpan<byte> bytes)
    {
        if (signature.Length != EnvelopeCodec.SignatureBytes || publicKey.Length != EcdsaP256.PublicKeyBytes)
            return false;
        var id = BitConverter.ToUInt128(signature);
        ReadOnlySpan<byte> known = _recent.GetValueOrDefault(id) ?? _older.GetValueOrDefault(id);
        return (
                known.StartsWith(signature)
                && known[signature.Length..].StartsWith(publicKey)
                && known[(signature.Length + publicKey.Length)..].SequenceEqual(bytes)
            ) || EcdsaP256.Verify(publicKey, bytes, signature);
    }
}
