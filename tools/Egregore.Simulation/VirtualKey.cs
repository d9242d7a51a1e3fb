using System.Buffers.Binary;
using System.Security.Cryptography;
using Egregore.Wire;

namespace Egregore.Simulation;

/// <summary>
/// Stands for a key pair: the public key holds the secret, and nobody in the simulator looks. Real signatures would
/// take most of a run's time and say nothing more.
/// </summary>
internal sealed class VirtualKey
{
    private const int SecretBytes = 16;

    public VirtualKey(ulong seed, ulong number)
    {
        var secret = PublicKey.AsSpan(1);
        BinaryPrimitives.WriteUInt64LittleEndian(secret, SimulationRandom.Of(seed, number, 21));
        BinaryPrimitives.WriteUInt64LittleEndian(secret[8..], number);
        PublicKey[0] = 4;
        Peer = PeerId.FromPublicKey(PublicKey);
    }

    public byte[] PublicKey { get; } = new byte[EcdsaP256.PublicKeyBytes];

    public PeerId Peer { get; }

    public byte[] Sign(ReadOnlySpan<byte> bytes) => SignatureOf(PublicKey, bytes);

    public static bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> signature, ReadOnlySpan<byte> bytes) =>
        publicKey.Length == EcdsaP256.PublicKeyBytes && signature.SequenceEqual(SignatureOf(publicKey, bytes));

    /// <summary>The signed table of a checkpoint, as a player sends it.</summary>
    public byte[] Sign(ChainCheckpoint checkpoint)
    {
        var table = new byte[ChainCheckpoint.TableBytesMax];
        var length = checkpoint.WriteTable(table, Sign(BytesOf(checkpoint)), PublicKey);
        return table[..length];
    }

    public bool Verify(ChainCheckpoint checkpoint, ReadOnlySpan<byte> signature) =>
        Verify(PublicKey, signature, BytesOf(checkpoint));

    private static byte[] BytesOf(ChainCheckpoint checkpoint)
    {
        var bytes = new byte[ChainCheckpoint.SigningBytes];
        checkpoint.WriteSigningBytes(bytes);
        return bytes;
    }

    private static byte[] SignatureOf(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> bytes)
    {
        var signature = new byte[EnvelopeCodec.SignatureBytes];
        SHA256.HashData([.. publicKey.Slice(1, SecretBytes), .. bytes], signature);
        return signature;
    }
}
