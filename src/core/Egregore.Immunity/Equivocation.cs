using Egregore.Wire;

namespace Egregore.Immunity;

/// <summary>
/// A player told two neighbours different things of one tick, and signed both. A chain's checkpoints follow each other,
/// so two of them that overlap are proof enough, without any state.
/// </summary>
/// <param name="One">What it signed for one neighbour.</param>
/// <param name="Other">What it signed for another.</param>
public sealed record Equivocation(ChainCheckpoint One, ChainCheckpoint Other)
{
    /// <summary>The proof that two checkpoints make together; null: they do not contradict each other.</summary>
    public static Equivocation? Find(in ChainCheckpoint one, in ChainCheckpoint other) =>
        one.Peer == other.Peer
        && one.Chain == other.Chain
        && one != other
        && one.First < other.End
        && other.First < one.End
            ? new Equivocation(one, other)
            : null;

    /// <summary>The proof in an <see cref="Accusation"/> of any content, signatures included; null: none.</summary>
    public static Equivocation? Verify(ReadOnlySpan<byte> accusation) =>
        AccusationView.TryRead(accusation, out var view) == VerifyError.None
        && VerifyOne(view.Checkpoint) is { } one
        && VerifyOne(view.OtherCheckpoint) is { } other
            ? Find(one, other)
            : null;

    /// <summary>What a <see cref="Kind.Checkpoint"/> of any content signs; null: its signature is wrong.</summary>
    public static ChainCheckpoint? VerifyOne(ReadOnlySpan<byte> checkpoint)
    {
        Span<byte> bytes = stackalloc byte[ChainCheckpoint.SigningBytes];
        return
            CheckpointView.TryRead(checkpoint, out var view) == VerifyError.None
            && view.PublicKey.Length == EcdsaP256.PublicKeyBytes
            && ChainCheckpoint.TryFrom(view, PeerId.FromPublicKey(view.PublicKey), out var signed)
            && EcdsaP256.Verify(view.PublicKey, bytes[..signed.WriteSigningBytes(bytes)], view.Signature)
            ? signed
            : null;
    }
}
