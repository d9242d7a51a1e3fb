using Egregore.Immunity;
using Egregore.Immunity.Detectors;
using Egregore.Judges;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Sessions;

/// <summary>
/// The server's own validator. An accused or sanctioned player sends the server every step for a while, and the server
/// runs the same detectors on them as a neighbour would. A certain result needs no vote.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Overseer(AuthorityOptions options, int motionRateHz, Conduct conduct, CloserLooks looks)
{
    private const int AgainMs = 2_000;
    private const int CorrectionMs = 500;

    // More than four corrections in a row, each about a second after the one before it, or more in a longer time.
    private const int FaultsMax = 4;
    private const int FaultMs = 900;
    private const int FaultForgivenMs = 10_000;
    private const int CreditMs = 60_000;
    private const int SuspectMs = 60_000;
    private const int StrikesMax = 3;
    private const int LapsesMax = 5;

    public const int StrikesForgivenMs = 600_000;

    private readonly Queue<Session> _removed = [];
    private long _lookedMs;

    /// <summary>Somebody who has to leave; null: nobody has.</summary>
    public Session? TakeRemoved() => _removed.TryDequeue(out var session) ? session : null;

    /// <summary>A neighbour accuses somebody.</summary>
    public void Accuse(Session voter, Session accused, Offence offence, IEnumerable<PeerId> couldSee, long nowMs)
    {
        if (conduct.Accuse(voter, accused, offence, couldSee, nowMs))
            looks.LookClosely(accused, nowMs);
    }

    /// <summary>A person reports somebody; see <see cref="Conduct.Report"/>.</summary>
    public IReadOnlyList<PeerId>? Report(
        Session reporter,
        Session accused,
        string reason,
        IEnumerable<PeerId> couldSee,
        long nowMs
    )
    {
        var jurors = conduct.Report(reporter, accused, reason, couldSee, nowMs);
        if (jurors is { Count: 0 })
            looks.LookClosely(accused, nowMs);
        return jurors;
    }

    /// <summary>See <see cref="Conduct.Testify"/>.</summary>
    public void Testify(Session juror, Session accused, bool isInnocent, long nowMs) =>
        conduct.Testify(juror, accused, isInnocent, nowMs);

    /// <summary>
    /// Requests every step from sanctioned players. A player removed from one world has to leave the others, too.
    /// </summary>
    public void Tick(IEnumerable<Session> sessions, long nowMs)
    {
        if (nowMs - _lookedMs < AgainMs)
            return;
        _lookedMs = nowMs;
        foreach (var session in sessions)
        {
            var penalty = conduct.PenaltyOf(session.Peer, nowMs);
            if (penalty == PenaltyStep.Removal)
                _removed.Enqueue(session);
            else if (penalty is not null)
                looks.LookClosely(session, nowMs);
            else if (nowMs < session.SuspectUntilMs)
                looks.LookAtEach(session, nowMs);
        }
    }

    /// <summary>
    /// Neither witnesses nor the player have shown how it came here. A bad line does that, too, so nothing is held
    /// against the player; truth sees each step for a minute. But a line that brings places brings steps as well: a
    /// player who shows none again and again, although asked for each, withholds them.
    /// </summary>
    public void Unaccounted(Session session, long nowMs)
    {
        session.Lapses = nowMs < session.SuspectUntilMs ? session.Lapses + 1 : 1;
        if (session.Lapses >= LapsesMax)
            Convict(session, Offence.Withholding, nowMs);
        Suspect(session, nowMs);
    }

    private void Suspect(Session session, long nowMs, int forMs = SuspectMs)
    {
        session.SuspectUntilMs = Math.Max(session.SuspectUntilMs, nowMs + forMs);
        looks.LookAtEach(session, nowMs);
    }

    /// <summary>
    /// The player's own account is wrong. An honest player may have stood on a block that truth then refused, so only a
    /// proof convicts at once, and else the third time.
    /// </summary>
    public void Faulted(
        Session session,
        AccountVerdict verdict,
        ReadOnlySpan<byte> account,
        IMotionRules rules,
        long nowMs
    )
    {
        Suspect(session, nowMs);
        // A proof that was counted before is no answer.
        if (
            MovementProof.Verify(account, rules) is { } proof
            && proof.Checkpoint.Peer == session.Peer
            && conduct.Prove(proof, account, session.Name, nowMs) is not null
        )
        {
            return;
        }

        // The next answer may hold the same steps again.
        if (nowMs - session.StrikeMs < SuspectMs)
            return;
        var offence = verdict == AccountVerdict.Forbidden ? Offence.Movement : Offence.Withholding;
        conduct.Examined(session, offence, nowMs);
        session.Strikes = nowMs - session.StrikeMs > StrikesForgivenMs ? 1 : session.Strikes + 1;
        session.StrikeMs = nowMs;
        // Steps that truth sees are corrected instead, so an honest player hardly gets the last strike.
        if (session.Strikes == StrikesMax - 1)
            Suspect(session, nowMs, StrikesForgivenMs);
        if (session.Strikes < StrikesMax)
            return;
        session.Strikes = 0;
        Convict(session, offence, nowMs);
    }

    /// <summary>
    /// Truth put somebody back where the rules allow. That happens to honest players, too, but not again and again.
    /// </summary>
    public void Corrected(Session session, RefusalCode code, string reason, long nowMs)
    {
        conduct.Corrected(session.Peer, reason, nowMs);
        looks.LookClosely(session, nowMs);
        var sinceMs = nowMs - session.FaultMs;
        if (code != RefusalCode.Rejected || sinceMs < FaultMs)
            return;
        session.FaultMs = nowMs;
        session.Faults = Math.Max(0, session.Faults - (sinceMs / (double)FaultForgivenMs)) + 1;
        if (session.Faults <= FaultsMax)
            return;
        session.Faults = 0;
        Convict(session, Offence.Movement, nowMs, reason);
    }

    /// <summary>Truth judged a state.</summary>
    public void Saw(Session session, uint tick, in Verdict verdict, long nowMs)
    {
        session.Lead.Add(tick, motionRateHz, nowMs);
        if (options.Authority != AuthorityMode.Server && nowMs > session.WatchedUntilMs)
        {
            session.Watch = null;
            return;
        }

        session.Watch ??= new Watch(motionRateHz, options.CallsPerSecond, nowMs);
        // Until the player knows that it was put back, what follows is the same mistake.
        var isNews = verdict.Kind != VerdictKind.Reject || nowMs - session.DoubtedMs >= CorrectionMs;
        if (isNews && verdict.Kind == VerdictKind.Reject)
            session.DoubtedMs = nowMs;
        // Late states may be the line's fault: it has no heartbeats to tell.
        var offence = session.Watch.State(tick, isNews ? verdict : Verdict.Ignore, nowMs);
        if (offence == Offence.Movement || (offence == Offence.Pace && session.Lead.IsAhead))
        {
            Convict(session, offence.Value, nowMs, offence == Offence.Movement ? verdict.Reason : null);
        }
        else if (nowMs - session.CreditedMs >= CreditMs && verdict.Kind == VerdictKind.Accept)
        {
            session.CreditedMs = nowMs;
            conduct.Saw(session.Peer, nowMs);
        }
    }

    /// <summary>The game's reducer tells how quickly a player hit, or whether it could know what it acted on.</summary>
    public void Noted(Session session, int? hitAfterMs, bool? couldKnow, long nowMs)
    {
        var watch = session.ActionWatch ??= new Watch(motionRateHz, options.CallsPerSecond, nowMs);
        if (hitAfterMs is { } visibleMs && watch.Hit(visibleMs, nowMs) is { } suspected)
            conduct.Suspect(session, suspected, nowMs);
        if (watch.Act(couldKnow, nowMs) is { } offence)
            Convict(session, offence, nowMs);
    }

    private void Convict(Session session, Offence offence, long nowMs, string? rule = null)
    {
        if (conduct.Convict(session, offence, nowMs, rule).Step == PenaltyStep.Removal)
            _removed.Enqueue(session);
    }
}
