using Egregore.Authority.Routing;
using Egregore.Authority.Telemetry;
using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Sessions;

/// <summary>
/// Under <c>hybrid</c>, every step of every player is checked by witnesses that the server draws, not the player. If
/// their attestations are missing, conflict or accuse, the server asks the player for its past steps, so a cheater
/// cannot behave only while audited. Occasionally it asks even though they agree, since they may be the player's
/// friends (docs/concepts/immunity.md).
/// </summary>
/// <remarks>Belongs to the world's loop. Runs when a position arrives, so its messages go out with the reply.</remarks>
/// <param name="rules">The game's.</param>
/// <param name="options">The server's.</param>
/// <param name="random">Draws the witnesses.</param>
/// <param name="sessions">The world's.</param>
/// <param name="conduct">Weighs witnesses.</param>
/// <param name="overseer">Receives the server's findings.</param>
/// <param name="drawInSight">Picks a random player in a player's sight; null: the draw found none.</param>
internal sealed class WitnessHost(
    IMotionRules rules,
    AuthorityOptions options,
    RandomSource random,
    SessionTable sessions,
    Conduct conduct,
    Overseer overseer,
    Func<Session, Session?> drawInSight
)
{
    private const int Lots = 10;
    private const int NewcomerMs = 30_000;
    private const int AnswerMs = 4_000;

    // A client must still have the steps when it is asked: up to a report and a checkpoint (7 s) later.
    private readonly int _uncheckedMax = Math.Min(
        options.AttestationSeconds * rules.TickRateHz,
        SignedPast.StatesMax - (7 * rules.TickRateHz)
    );

    private readonly List<Session> _candidates = [];

    /// <summary>Truth has accepted the player's newest state.</summary>
    public void Told(Session player, long nowMs)
    {
        var isNew = player.Witnessed is null;
        var witnessed = player.Witnessed ??= new Witnessed(new AttestedPath(player.Peer, rules.StateSizeBytes));
        var path = witnessed.Path;
        // Nobody is told of a spot check: the path stops growing, and truth asks as if attestations were missing.
        if (!isNew && IsSpotChecked(nowMs - witnessed.ToldMs))
            path.DoubtedUntil = player.LastTick;
        witnessed.ToldMs = nowMs;
        path.Tell(player.LastTick, player.LastState);
        // A step that truth has seen itself needs no witness.
        if (isNew || player.LastTick == path.End + 1)
            path.Begin(player.LastTick);
        else if (player.RejectedStates > witnessed.RejectedStates || nowMs - player.CorrectedMs < AnswerMs)
            BeginAfterCorrection(player, witnessed, nowMs);
        witnessed.RejectedStates = player.RejectedStates;
        if (nowMs >= witnessed.DrawMs)
            Draw(player, witnessed, nowMs);
        if ((long)player.LastTick - path.End <= _uncheckedMax || nowMs - witnessed.AskedMs < AnswerMs)
        {
            return;
        }

        if (witnessed.AskedTick != path.End)
        {
            Examine(player, witnessed, nowMs);
            witnessed.AskedTick = path.End;
            return;
        }

        overseer.Unaccounted(player, nowMs);
        path.Begin(player.LastTick);
    }

    /// <summary>An attestation. It counts for those players whose witness the sender is, or was until lately.</summary>
    public void TakeAttestation(Session witness, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (AttestationView.TryRead(payload, out var attestation) != VerifyError.None)
        {
            ServerMeter.Refused(RefusalCode.Malformed);
            return;
        }

        for (var rest = attestation.Stretches; Stretch.TryRead(ref rest, rules.StateSizeBytes, out var stretch); )
        {
            if (
                sessions.Find(stretch.Peer) is { Witnessed: { } witnessed } player
                && (witnessed.Witnesses.Contains(witness.Peer) || witnessed.Former.Contains(witness.Peer))
                && !witnessed.Add(witness.Peer, stretch, attestation.Salt)
                && nowMs - witnessed.AskedMs >= AnswerMs
            )
            {
                Examine(player, witnessed, nowMs);
            }
        }
    }

    /// <summary>A part of the player's answer.</summary>
    public void TakeAccount(Session player, ReadOnlySpan<byte> payload, Database db, long nowMs)
    {
        if (
            player.Witnessed is not { AccountsLeft: > 0 } witnessed
            || AccusationView.TryRead(payload, out var account) != VerifyError.None
            || CheckpointView.TryRead(account.Checkpoint, out var checkpoint) != VerifyError.None
            || !ChainCheckpoint.TryFrom(checkpoint, player.Peer, out var signed)
        )
        {
            ServerMeter.Refused(RefusalCode.Malformed);
            return;
        }

        witnessed.AccountsLeft--;
        var path = witnessed.Path;
        // As a rule one stretch was missing, and witnesses have attested those behind it.
        if (signed.End <= path.End + 1)
            return;
        var verdict = Account.JudgeSteps(account.States, signed.End, rules, db, nowMs, path.Told);
        if (verdict != AccountVerdict.Innocent)
        {
            witnessed.AccountsLeft = 0;
            overseer.Faulted(player, verdict, payload, rules, nowMs);
            path.Begin(player.LastTick);
            return;
        }

        var salt = (ulong)random.Next(int.MaxValue);
        ReadOnlySpan<byte> bytes = Stretch.Write(signed, account.States, rules.StateSizeBytes, salt);
        if (Stretch.TryRead(ref bytes, rules.StateSizeBytes, out var stretch))
            path.Add(null, stretch, salt);
    }

    /// <summary>
    /// A correction breaks the path, and the steps before it stay unchecked. They add up: a cheat could have itself
    /// corrected again and again. An honest player sends each step once it is asked to, so its sum stops growing.
    /// </summary>
    private void BeginAfterCorrection(Session player, Witnessed witnessed, long nowMs)
    {
        var rejected = player.RejectedStates - witnessed.RejectedStates;
        witnessed.Unchecked += Math.Max(0, witnessed.Path.CountMissingPlayers() - rejected);
        witnessed.Path.Begin(player.LastTick);
        if (witnessed.Unchecked <= _uncheckedMax)
            return;
        witnessed.Unchecked = 0;
        overseer.Unaccounted(player, nowMs);
    }

    private bool IsSpotChecked(long sinceMs) =>
        options.SpotCheckSeconds > 0 && random.Next(options.SpotCheckSeconds * 1_000) < sinceMs;

    private static void Examine(Session player, Witnessed witnessed, long nowMs)
    {
        ServerMeter.Examinations.Add(1);
        witnessed.AskedMs = nowMs;
        witnessed.AccountsLeft = SignedPast.CheckpointsMax;
        player.Send(Kind.AccountRequest, new AccountRequest { Tick = witnessed.Path.End + 1 }.ToArray());
    }

    /// <summary>
    /// Samples a few candidates at random, then draws among them by weight: new keys are seldom drawn, and a veteran
    /// does not become everybody's witness.
    /// </summary>
    private void Draw(Session player, Witnessed witnessed, long nowMs)
    {
        _candidates.Clear();
        for (var i = 0; i < Lots; i++)
        {
            if (
                drawInSight(player) is { Connection: not null } other
                && other != player
                && !_candidates.Contains(other)
            )
            {
                _candidates.Add(other);
            }
        }

        var isDoubted = nowMs - player.OpenedMs < NewcomerMs || nowMs - player.StrikeMs < Overseer.StrikesForgivenMs;
        var drawn = conduct.DrawWitnesses(_candidates, AttestedPath.Quorum + (isDoubted ? 1 : 0), nowMs);
        witnessed.DrawMs = nowMs + 1_000;
        if (drawn.Length < AttestedPath.Quorum)
            return;
        witnessed.DrawMs = nowMs + (options.WitnessSeconds * (500 + random.Next(1_000)));
        (witnessed.Former, witnessed.Witnesses) = (witnessed.Witnesses, Array.ConvertAll(drawn, one => one.Peer));
        // The player hears of it a moment later.
        witnessed.FormerUntil = player.LastTick + (uint)rules.TickRateHz;
        player.Send(Kind.Witnesses, new Witnesses { Peers = [.. witnessed.Witnesses] }.ToArray());
    }
}

/// <summary>Who checks the steps of one connection's player, and how far they are checked.</summary>
internal sealed class Witnessed(AttestedPath path)
{
    public AttestedPath Path => path;

    public PeerId[] Witnesses { get; set; } = [];

    /// <summary>The witnesses before these; their last attestations may still come.</summary>
    public PeerId[] Former { get; set; } = [];

    /// <summary>They clear no stretch that begins after this tick.</summary>
    public uint FormerUntil { get; set; }

    /// <summary>When the player last told a place.</summary>
    public long ToldMs { get; set; }

    /// <summary>The session's <see cref="Session.RejectedStates"/> at that time.</summary>
    public long RejectedStates { get; set; }

    /// <summary>Steps that corrections have cut off the path.</summary>
    public long Unchecked { get; set; }

    /// <summary>When others are drawn.</summary>
    public long DrawMs { get; set; }

    /// <summary>When truth last asked the player for its steps.</summary>
    public long AskedMs { get; set; }

    /// <summary>Where the path ended when truth last asked because it did not grow.</summary>
    public uint? AskedTick { get; set; }

    /// <summary>Accounts that the answer may still have.</summary>
    public int AccountsLeft { get; set; }

    /// <summary>See <see cref="AttestedPath.Add"/>.</summary>
    public bool Add(PeerId witness, in Stretch stretch, ulong salt) =>
        path.Add(witness, stretch, salt, Witnesses, stretch.First <= FormerUntil ? Former : []);
}
