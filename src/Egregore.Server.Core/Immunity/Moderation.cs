using Egregore.Protocol;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Immunity;

namespace Egregore.Server.Core.Immunity;

/// <summary>
/// One world's part of the immune system. Votes and reports only warn a player's neighbours. Only the server's own
/// evidence leads to a sanction: signed inputs that it can refute, a clock that keeps running ahead, or a detector that
/// the game's reducers feed.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Moderation(
    Transactor transactor,
    SessionTable sessions,
    ReputationService reputation,
    SeatBodies bodies,
    SeatChanges changes,
    KickQueue kicks,
    Suspects suspects
)
{
    private const int IntervalMs = 2_000;
    private const int SuspectedMs = 10_000;

    // Very few people have a shorter reaction time.
    private const int ReactionMsMin = 150;
    private const int CreditMs = 60_000;
    private const int FutureInputQuietMs = ProtocolLimits.InputHeartbeatMs + 300;
    private const int FutureInputForgivenMs = 10_000;
    private const int FutureInputsMax = 4;

    private long _checkedMs;

    /// <summary>When a player's reputation was last credited for fair play, or else when it joined.</summary>
    public static long CreditedMsOf(Session session) => session.PartState<State>().CreditedMs ?? session.OpenedMs;

    /// <summary>Handles an automatic vote, or a person's report, that a nearby player is breaking the rules.</summary>
    public void ReceiveVote(Session voter, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (
            Vote.TryRead(payload, out var vote) != VerifyError.None
            || !Enum.IsDefined((Offence)vote!.Offence)
            || sessions.Find(vote.Peer) is not { } seat
            || (seat.IsLocalPlayer && seat.Device == voter)
            || !bodies.Sees(voter.Seat, seat.Seat)
        )
        {
            return;
        }

        // A device has one vote and one reputation, however many seats it has.
        var accused = seat.Device;
        var couldSee = sessions.All.Where(other =>
            other.IsPlayer && other != accused && bodies.Sees(other.Seat, seat.Seat)
        );
        if (reputation.Accuse(voter, accused, vote, couldSee.Select(other => other.Peer), nowMs) is not { } round)
        {
            if (vote.Offence == (byte)Offence.Reported)
            {
                var text = $"You have already reported {accused.Name}, or reached the hourly report limit.";
                voter.Send(Kind.Refusal, new Refusal { Code = RefusalCode.RateLimited, Text = text }.ToArray());
            }

            return;
        }

        var offence = ReputationService.TextOf((Offence)vote.Offence);
        // A person's report is no detection, and its author stays anonymous.
        if (vote.Offence != (byte)Offence.Reported)
            suspects.Advance(accused, SuspectStage.Detected, $"{voter.Name} observed {offence}", nowMs, voter);
        if (round.HasMajority)
        {
            suspects.Advance(accused, SuspectStage.Outvoted, $"its neighbours agree on {offence}", nowMs);
            reputation.Corrected(accused.Peer, nowMs);
        }

        // A third is enough for a warning, since only neighbours that have seen a contradiction heed it.
        if (round.YesWeight == 0 || 3 * round.YesWeight < round.Weight)
            return;
        accused.PartState<State>().SuspectedUntilMs = nowMs + SuspectedMs;
        Enforce(accused, nowMs);
    }

    /// <summary>
    /// Handles a player's signed inputs that a neighbour submits as evidence. The signature has been verified.
    /// </summary>
    public void ReceiveEvidence(ReadOnlySpan<byte> payload, long arrivedMs)
    {
        var (signed, motion) = (InputProof.Read(payload)!, transactor.Definition.Motion!);
        if (
            sessions.Find(PeerId.FromPublicKey(signed.PublicKey.Span)) is not { Inputs: { } inputs } accused
            // Another connection of the same player may have had other inputs for these ticks.
            || signed.ConnectionId != inputs.ConnectionId
            || !inputs.Contradicts(new InputReader(signed.Inputs.Span, motion.InputSizeBytes, signed.LastTick))
        )
        {
            return;
        }

        ServerMeter.Proofs.Add(1);
        var signedMs = Math.Min(
            new MotionClock(motion.TickRateHz).TimeOf(signed.LastTick),
            arrivedMs + ProtocolLimits.LeadMsMax
        );
        reputation.Prove(accused, Offence.Equivocation, signedMs, payload.ToArray(), arrivedMs);
        Enforce(accused, arrivedMs);
    }

    /// <summary>Enforces sanctions, which may come from other worlds, and credits players who have none.</summary>
    public void Tick(long nowMs)
    {
        if (nowMs - _checkedMs < IntervalMs)
            return;
        _checkedMs = nowMs;
        foreach (var session in sessions.All)
        {
            if (!session.IsLocalPlayer && !Enforce(session, nowMs))
                Credit(session, nowMs);
        }
    }

    /// <summary>
    /// Tells the game of a player's new sanction, and carries it out. Returns false if there is none.
    /// </summary>
    public bool Enforce(Session session, long nowMs)
    {
        var state = session.PartState<State>();
        if (reputation.FindPenalty(session.Peer, nowMs) is not { } penalty)
        {
            var isSuspected = nowMs < state.SuspectedUntilMs;
            changes.SetReputation(session.Seat, isSuspected ? AvatarMarks.Suspected : AvatarMarks.None);
            return false;
        }

        reputation.Corrected(session.Peer, nowMs);
        changes.SetReputation(session.Seat, AvatarMarks.ServerOnly);
        if (state.SanctionedUntilMs != penalty.UntilMs)
        {
            state.SanctionedUntilMs = penalty.UntilMs;
            suspects.Advance(session, SuspectStage.Isolated, penalty.Reason, nowMs);
            Sanctions.Announce(transactor, session.Peer, new Sanction((int)penalty.Step + 1, penalty.Reason), nowMs);
        }

        if (reputation.TextFor(session.Peer, nowMs) is { } text)
        {
            suspects.Advance(session, SuspectStage.Removed, penalty.Reason, nowMs);
            kicks.Add(session.Peer, text);
        }

        return true;
    }

    /// <summary>
    /// Handles inputs for ticks far ahead of the server's clock. An honest client does that once after either
    /// clock has jumped, until it has measured again. A speed hack does it again and again.
    /// </summary>
    public void OnInputFromFuture(Session session, long nowMs)
    {
        var state = session.PartState<State>();
        var sinceCountedMs = nowMs - state.FutureInputCountedMs;
        var isNewRun = nowMs - state.LastFutureInputMs >= FutureInputQuietMs;
        state.LastFutureInputMs = nowMs;
        // A continuous run of them is counted only occasionally, since the network may keep an honest client from
        // noticing.
        if (!isNewRun && sinceCountedMs < IntervalMs)
            return;
        state.FutureInputs = Math.Max(0, state.FutureInputs - ((double)sinceCountedMs / FutureInputForgivenMs)) + 1;
        state.FutureInputCountedMs = nowMs;
        if (state.FutureInputs <= FutureInputsMax)
            return;
        state.FutureInputs = 0;
        reputation.Convict(session, Offence.Pace, nowMs);
        Enforce(session, nowMs);
    }

    /// <summary>
    /// Records a reducer's observation of how quickly a player hit, or whether it could know what it acted on.
    /// </summary>
    public void RecordObservation(Session session, int? hitAfterMs, bool? wasVisible, long nowMs)
    {
        var state = session.PartState<State>();
        if (hitAfterMs is { } visibleMs && state.Aim.Add(visibleMs < ReactionMsMin, nowMs))
            reputation.Suspect(session, Offence.Aim, nowMs);
        if (wasVisible is not { } isKnown || !state.Knowledge.Add(!isKnown, nowMs))
            return;
        reputation.Convict(session, Offence.Clairvoyance, nowMs);
        // This runs within a reducer call, so the next tick enforces it.
        _checkedMs = 0;
    }

    /// <summary>Credits a player for each minute in which it has moved.</summary>
    private void Credit(Session session, long nowMs)
    {
        var creditedMs = CreditedMsOf(session);
        if (nowMs - creditedMs < CreditMs || session.Seat.MovedMs <= creditedMs)
            return;
        session.PartState<State>().CreditedMs = nowMs;
        reputation.RecordPlay(session.Peer, nowMs);
    }

    private sealed class State
    {
        // The detectors that the game's reducers feed.
        public Suspicion Aim;
        public Suspicion Knowledge;

        /// <summary>When its neighbours' vote against it expires.</summary>
        public long SuspectedUntilMs { get; set; }

        /// <summary>The end of the last sanction that the game has been notified of.</summary>
        public long SanctionedUntilMs { get; set; }

        public long? CreditedMs { get; set; }

        /// <summary>How often it has recently sent inputs from the future.</summary>
        public double FutureInputs { get; set; }

        public long FutureInputCountedMs { get; set; }

        public long LastFutureInputMs { get; set; }
    }
}
