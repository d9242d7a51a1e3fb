using Egregore.Immunity;
using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Scenarios;

/// <summary>Signs states that a modified client has made up.</summary>
internal static class Forgery
{
    /// <summary>Returns the payloads of the checkpoint and of the signed history of all pending states.</summary>
    public static (byte[] Checkpoint, byte[] Account) Sign(SignedPast past, EcdsaP256 key, TestWorld world)
    {
        past.TryCheckpoint(out var checkpoint);
        var (bytes, signed) = (new byte[ChainCheckpoint.SigningBytes], new byte[ChainCheckpoint.TableBytesMax]);
        checkpoint.WriteSigningBytes(bytes);
        signed = signed[..checkpoint.WriteTable(signed, world.Signatures.Sign(key, bytes), key.PublicKey.Span)];
        past.Sign(checkpoint, signed);
        return (signed, past.Find(checkpoint.First)!.ToArray());
    }
}
