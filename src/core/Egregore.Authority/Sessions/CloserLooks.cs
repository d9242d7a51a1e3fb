using Egregore.Wire;

namespace Egregore.Authority.Sessions;

/// <summary>
/// When peers exchange movement directly, each reports its position to the server only occasionally. The server
/// requests more updates for a few seconds from: newcomers, players that a viewer cannot otherwise see, players whose
/// neighbours receive nothing from them, and a player drawn at random, so that audits are unpredictable.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class CloserLooks(
    AuthorityOptions options,
    int motionRateHz,
    SessionTable sessions,
    RandomSource random
)
{
    private const int LookMs = 10_000;

    /// <summary>
    /// How long updates are requested from a player that a viewer cannot see: slightly longer than viewers wait before
    /// they ask again.
    /// </summary>
    public const int GlanceMs = 6_000;

    // A player who is not accused may batch half a second of states.
    private readonly int _together = Math.Min(motionRateHz / 2, ProtocolLimits.StatesTogetherMax);

    private readonly int _every = Math.Max(1, motionRateHz / options.HybridSnapshotRateHz);
    private long _drawnMs;
    private long _watchingUntilMs;

    /// <summary>Whether somebody sends each step as it is made.</summary>
    public bool IsWatching(long nowMs) => nowMs < _watchingUntilMs;

    /// <summary>Asks for what a motion snapshot needs, unless that comes already.</summary>
    public void Look(Session session, long nowMs) => Look(session, _every, 1, GlanceMs, nowMs);

    /// <summary>Asks for each step as it is made.</summary>
    public void LookClosely(Session session, long nowMs)
    {
        _watchingUntilMs = nowMs + LookMs;
        LookAtEach(session, 1, nowMs);
    }

    /// <summary>
    /// Draws somebody whose every step is checked. So is everybody who has a direct link and sends no movement by it.
    /// </summary>
    public void Draw(long nowMs)
    {
        if (options.Authority != AuthorityMode.Hybrid || nowMs - _drawnMs < LookMs)
            return;
        _drawnMs = nowMs;
        var moving = sessions.All.Where(session => session.LastState.Length > 0).ToArray();
        if (moving.Length == 0)
            return;
        LookAtEach(moving[random.Next(moving.Length)], nowMs);
        foreach (var session in moving)
        {
            foreach (var link in session.Links)
            {
                if (link.Type == LinkType.Silent && sessions.Find(link.Peer) is { LastState.Length: > 0 } silent)
                    LookAtEach(silent, nowMs);
            }
        }
    }

    /// <summary>Asks for each step, half a second at a time.</summary>
    public void LookAtEach(Session session, long nowMs) => LookAtEach(session, _together, nowMs);

    private void LookAtEach(Session session, int together, long nowMs)
    {
        if (nowMs < session.WatchedUntilMs - (LookMs / 2) && session.StatesTogether <= together)
            return;
        session.WatchedUntilMs = nowMs + LookMs;
        session.StatesTogether = together;
        session.LookedAtUntilMs = 0;
        Look(session, 1, together, LookMs, nowMs);
    }

    private void Look(Session session, int every, int together, int lastsMs, long nowMs)
    {
        if (options.Authority == AuthorityMode.Server || nowMs < session.LookedAtUntilMs - (lastsMs / 2))
            return;
        // Whose every step is wanted is not asked for fewer.
        if (every > 1 && nowMs < session.WatchedUntilMs)
            return;
        session.LookedAtUntilMs = nowMs + lastsMs;
        session.Send(
            Kind.Attend,
            new Attend
            {
                Every = (ushort)every,
                Ticks = (uint)(lastsMs / 1000 * motionRateHz),
                Together = (byte)together,
            }.ToArray()
        );
    }
}
