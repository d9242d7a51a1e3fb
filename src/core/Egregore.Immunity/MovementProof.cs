using Egregore.Wire;
using Egregore.World;

namespace Egregore.Immunity;

/// <summary>What is wrong with an accusation.</summary>
public enum AccusationError : byte
{
    /// <summary>Nothing: what remains to be checked is the accused's signature.</summary>
    None = 0,

    /// <summary>Its lengths or numbers are wrong.</summary>
    Malformed,

    /// <summary>The checkpoint covers other states.</summary>
    OtherStates,

    /// <summary>The states break no rule that holds in every world.</summary>
    Innocent,

    /// <summary>The states were signed under other rules: see <see cref="IMotionRules.Fingerprint"/>.</summary>
    OtherRules,
}

/// <summary>
/// A player moved as the rules forbid, and signed it. Any peer with the states can run the rules again and get the same
/// result, so the accuser's identity does not matter.
/// </summary>
/// <param name="Checkpoint">What the player signed.</param>
/// <param name="Tick">The first state that may not follow the one before it.</param>
/// <param name="Reason">The rule that it breaks.</param>
/// <remarks>
/// For what no world allows, such as speed and teleports (<see cref="IMotionRules.CheckAnywhere"/>). Walls may have
/// been elsewhere when the player walked.
/// </remarks>
public sealed record MovementProof(ChainCheckpoint Checkpoint, uint Tick, string Reason)
{
    /// <summary>
    /// The proof in an <see cref="Kind.Accusation"/> of any content, its signature included; null: it is none.
    /// </summary>
    public static MovementProof? Verify(ReadOnlySpan<byte> accusation, IMotionRules rules, SignsFor? signsFor = null) =>
        AccusationView.TryRead(accusation, out var view) == VerifyError.None
        && Judge(view, rules, out _, out var proof) == AccusationError.None
        && Equivocation.VerifyOne(view.Checkpoint, signsFor) is not null
            ? proof
            : null;

    /// <summary>
    /// Judges a stranger's accusation, all but the signature: the host checks that next, over
    /// <see cref="ChainCheckpoint.WriteSigningBytes"/> of the proof. At most 257 states are hashed and stepped.
    /// </summary>
    /// <param name="accusation">Any content.</param>
    /// <param name="rules">The game's.</param>
    /// <param name="checkpoint">The accused's signature and public key.</param>
    /// <param name="proof">What is proved if the signature is right; null with an error.</param>
    public static AccusationError Judge(
        in AccusationView accusation,
        IMotionRules rules,
        out CheckpointView checkpoint,
        out MovementProof? proof
    )
    {
        proof = null;
        var size = rules.StateSizeBytes;
        var states = accusation.States;
        if (
            CheckpointView.TryRead(accusation.Checkpoint, out checkpoint) != VerifyError.None
            || !PlayerKeys.IsWellFormed(checkpoint.PublicKey)
            || !ChainCheckpoint.TryFrom(checkpoint, PeerId.FromPublicKey(checkpoint.PublicKey), out var signed)
            || accusation.Link.Length != ChainHash.SizeBytes
            || states.Length % size != 0
            || states.Length / size - signed.Count is not (0 or 1)
            || states.Length / size > signed.End
        )
        {
            return AccusationError.Malformed;
        }

        if ((ushort)signed.Chain != rules.Fingerprint)
            return AccusationError.OtherRules;
        var first = signed.End - (uint)(states.Length / size);
        var head = ChainHash.Read(accusation.Link);
        for (var i = 0; i < states.Length; i += size)
            head = head.Next(first + (uint)(i / size), states.Slice(i, size));
        if (head != signed.Head)
            return AccusationError.OtherStates;
        (var index, var reason) = FindOffence(states, rules);
        if (index == 0)
            return AccusationError.Innocent;
        proof = new MovementProof(signed, first + (uint)index, reason);
        return AccusationError.None;
    }

    /// <summary>The first state that may not follow the one before it; 0: there is none.</summary>
    private static (int Index, string Reason) FindOffence(ReadOnlySpan<byte> states, IMotionRules rules)
    {
        var size = rules.StateSizeBytes;
        for (var i = size; i < states.Length; i += size)
        {
            var verdict = rules.CheckAnywhere(states.Slice(i - size, size), states.Slice(i, size), 1);
            if (verdict.Kind == VerdictKind.Reject)
                return (i / size, verdict.Reason);
        }

        return (0, "");
    }
}
