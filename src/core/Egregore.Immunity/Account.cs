using Egregore.Wire;
using Egregore.World;

namespace Egregore.Immunity;

/// <summary>The verdict on a player's signed states, for the peer that requested them.</summary>
public enum AccountVerdict : byte
{
    /// <summary>No rule is broken, as the world is now.</summary>
    Innocent = 0,

    /// <summary>Rules that hold in every world are broken: a <see cref="MovementProof"/>.</summary>
    Proof,

    /// <summary>
    /// The rules are broken in the world as it is known here.
    /// </summary>
    Forbidden,

    /// <summary>The player signed other states than it sent.</summary>
    OtherThanSent,

    /// <summary>Not the player's, or nonsense.</summary>
    Malformed,
}

/// <summary>Judges the answer of a player that was asked for its signed states.</summary>
/// <remarks>
/// Ask the player itself: nobody can then present old states in a world that has changed since. What has changed in the
/// time that an answer can reach back is in doubt, and held against nobody.
/// </remarks>
public static class Account
{
    /// <summary>
    /// All but the signature: the host checks that next, over <see cref="ChainCheckpoint.WriteSigningBytes"/>.
    /// </summary>
    /// <param name="account">Any content.</param>
    /// <param name="from">Who was asked.</param>
    /// <param name="rules">The game's.</param>
    /// <param name="world">The tables as this node knows them.</param>
    /// <param name="worldTimeMs">World time now.</param>
    /// <param name="sent">What came from the player; null: nothing came directly.</param>
    /// <param name="signed">What the player signed.</param>
    public static AccountVerdict Judge(
        in AccusationView account,
        PeerId from,
        IMotionRules rules,
        Database world,
        long worldTimeMs,
        ChainVerifier? sent,
        out ChainCheckpoint signed
    )
    {
        signed = default;
        var error = MovementProof.Judge(account, rules, out var checkpoint, out _);
        if (
            error is not (AccusationError.None or AccusationError.Innocent)
            || PeerId.FromPublicKey(checkpoint.PublicKey) != from
            || !ChainCheckpoint.TryFrom(checkpoint, from, out signed)
        )
        {
            return AccountVerdict.Malformed;
        }

        if (error == AccusationError.None)
            return AccountVerdict.Proof;

        rules.BeginTick(worldTimeMs - (SignedPast.StatesMax * 1_000L / rules.TickRateHz));
        var verdict = Follow(account.States, signed.End, rules, world, sent);
        rules.BeginTick(worldTimeMs);
        return verdict;
    }

    private static AccountVerdict Follow(
        ReadOnlySpan<byte> states,
        uint end,
        IMotionRules rules,
        Database world,
        ChainVerifier? sent
    )
    {
        var size = rules.StateSizeBytes;
        var verdict = AccountVerdict.Innocent;
        ReadOnlySpan<byte> previous = default;
        for (var tick = end - (uint)(states.Length / size); tick != end; states = states[size..], tick++)
        {
            var state = states[..size];
            if (sent is not null && sent.TryGet(tick, out var other) && !other.SequenceEqual(state))
                return AccountVerdict.OtherThanSent;
            var step = previous.IsEmpty ? Verdict.Accept : rules.Check(previous, state, 1, world);
            // Blocks in doubt excuse no leap.
            if (step.Kind == VerdictKind.Ignore)
                step = rules.CheckAnywhere(previous, state, 1);
            if (step.Kind == VerdictKind.Reject)
                verdict = AccountVerdict.Forbidden;
            previous = state;
        }

        return verdict;
    }
}
