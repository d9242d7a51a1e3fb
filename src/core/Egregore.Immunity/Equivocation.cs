using Egregore.Wire;

namespace Egregore.Immunity;

/// <summary>Whether a device's signature counts as a player's. Without one, the two ids must be equal.</summary>
public delegate bool SignsFor(PeerId device, PeerId player);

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
    public static Equivocation? Verify(ReadOnlySpan<byte> accusation, SignsFor? signsFor = null) =>
        AccusationView.TryRead(accusation, out var view) == VerifyError.None
        && VerifyOne(view.Checkpoint, signsFor) is { } one
        && VerifyOne(view.OtherCheckpoint, signsFor) is { } other
            ? Find(one, other)
            : null;

    /// <summary>What a <see cref="Kind.Checkpoint"/> of any content signs; null: its signature is wrong.</summary>
    public static ChainCheckpoint? VerifyOne(ReadOnlySpan<byte> checkpoint, SignsFor? signsFor = null)
    {
        Span<byte> bytes = stackalloc byte[ChainCheckpoint.SigningBytes];
        return
            CheckpointView.TryRead(checkpoint, out var view) == VerifyError.None
            && PlayerKeys.IsWellFormed(view.PublicKey)
            && ChainCheckpoint.TryFrom(view, PeerId.FromPublicKey(view.PublicKey), out var signed)
            && PlayerKeys.DeviceOf(view.PublicKey) is var device
            && (signsFor?.Invoke(device, signed.Peer) ?? device == signed.Peer)
            && signed.WriteSigningBytes(bytes) == bytes.Length
            && EcdsaP256.Verify(PlayerKeys.Point(view.PublicKey), bytes, view.Signature)
            ? signed
            : null;
    }
}
