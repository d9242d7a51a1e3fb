using System.Runtime.InteropServices;
using Egregore.Authority.Interest;
using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Movement;

/// <summary>
/// Under hybrid authority: compares what the mesh shows each viewer with what the server has computed, and decides
/// which players a viewer draws from the server's snapshots instead.
/// </summary>
/// <remarks>
/// A receipt that agrees lets its player batch its inputs. One that disagrees convicts nobody, since either side may
/// lie: the viewer gets the server's feed. The fed player goes on batching, because it sends a batch whenever dead
/// reckoning would be wrong.
/// </remarks>
internal sealed class ServerFeeds(
    IMotion rules,
    MovementOptions options,
    InterestManager interest,
    PlayerSimulation simulation,
    Session?[] byHandle
)
{
    /// <summary>
    /// How far a drawn position may be from the true one, in 1/256 unit. Relays round by less than 64.
    /// </summary>
    public const int Tolerance = 96;

    /// <summary>How long a list of missing players holds: slightly longer than clients wait to repeat it.</summary>
    public const int MissingMs = 6_000;

    /// <summary>A reducer's change reaches viewers from the server, until the player's client has caught up.</summary>
    public const int MovedFeedMs = 1_500;

    /// <summary>The duration of a first feed.</summary>
    public const int FeedMsMin = 4_000;

    /// <summary>Players who have come near each other take this long to learn of it and to link.</summary>
    public const int LinkMs = 5_000;

    private const int ConfirmedMs = 3_500;
    private const int ReceiptsWaitingMax = 3 * ProtocolLimits.ReceiptsMax;

    // Clients send up to three states together while they match the extrapolation.
    private const int GatheredTicks = 3;

    // The margin of the comparisons between the delay on the mesh and the delays to the server.
    private const int DelayMarginMs = 50;
    private const int LateMsMax = 300;

    // Findings that are at most this far apart count as one that lasts.
    private const int DoubtMs = 2_500;

    // A receipt for a tick that is further ahead of the server's clock does not wait for it.
    private const int AheadMsMax = 100;

    // A feed lasts twice as long as the last one, unless that ended longer ago than the limit. One that is renewed
    // before its end stops growing sooner, so that it does not outlast a time of lag by much.
    private const int RunningFeedMsMax = 16_000;
    private const int LongFeedMsMin = 30_000;
    private const int FeedMsMax = 60_000;

    private const int RenewMs = 500;

    private readonly MotionClock _clock = new(rules.TickRateHz);
    private readonly List<ushort> _wanted = [];

    /// <summary>Called for players of other zones that a viewer can see only through the server.</summary>
    public Action<PeerId>? GhostWanted { get; set; }

    /// <summary>Whether a feed has begun since the last snapshots were sent.</summary>
    public bool HasNewFeed { get; set; }

    /// <summary>Queues a validated message of receipts. The ticks that it names may not be computed yet.</summary>
    public void ReceiveReceipts(Session viewer, ReadOnlySpan<byte> payload, long nowMs)
    {
        ReceiptsView.TryRead(payload, out var receipts);
        var waiting = StateOf(viewer).Receipts;
        waiting.RemoveRange(0, Math.Max(0, waiting.Count + receipts.Items.Count - ReceiptsWaitingMax));
        var tick = MotionClock.Expand(receipts.Tick, _clock.TickAt(nowMs));
        for (var i = 0; i < receipts.Items.Count; i++)
        {
            var receipt = receipts.Items[i];
            waiting.Add((tick - receipt.AgeTicks, receipts.Salt, receipt));
            if (
                receipt.LateMs == ProtocolLimits.RefusedReceipt
                && InSight(viewer, receipt.Handle) is { Motion: { } motion } target
                && !WasMoved(motion, tick)
            )
            {
                Complain(viewer, target, nowMs);
            }
        }
    }

    /// <summary>Replaces the players that a viewer does not get from the mesh, from a validated message.</summary>
    public void ReceiveMissing(Session viewer, ReadOnlySpan<byte> payload, long nowMs)
    {
        MissingPlayersView.TryRead(payload, out var missing);
        var state = StateOf(viewer);
        state.Missing.Clear();
        (state.MissingUntilMs, state.HasChanged) = (nowMs + MissingMs, true);
        for (var i = 0; i < missing.Handles.Count; i++)
        {
            if (InSight(viewer, missing.Handles[i]) is { } other && !state.Missing.Contains(other.Handle))
                state.Missing.Add(other.Handle);
        }
    }

    /// <summary>Checks the viewer's receipts whose ticks have been computed.</summary>
    public void CheckReceipts(Session viewer, long nowMs)
    {
        if (viewer.Viewer?.Receipts is not { Count: > 0 } waiting)
            return;
        var kept = 0;
        for (var i = 0; i < waiting.Count; i++)
        {
            if (!TryCheck(viewer, waiting[i].Tick, waiting[i].Salt, waiting[i].Receipt, nowMs))
                waiting[kept++] = waiting[i];
        }

        waiting.RemoveRange(kept, waiting.Count - kept);
    }

    /// <summary>A viewer says that the mesh shows a player wrongly.</summary>
    /// <param name="viewer">The viewer.</param>
    /// <param name="target">The player.</param>
    /// <param name="nowMs">The server's clock.</param>
    /// <param name="isLie">Whether no bad connection explains it, so one of the two has a modified client.</param>
    public void Complain(Session viewer, Session target, long nowMs, bool isLie = false)
    {
        // A decoy works until it is found, and may begin again after each feed. In a fight, each one costs a shot.
        var leastMs = isLie || rules.RewindMs > 0 ? LongFeedMsMin : FeedMsMin;
        var state = StateOf(viewer);
        ref var feed = ref Find(state, target, nowMs);
        if (feed.UntilMs - nowMs > feed.LastsMs / 2 && feed.LastsMs >= leastMs)
            return;
        var isRunning = feed.UntilMs > nowMs;
        feed.LastsMs = Math.Clamp(
            isRunning && feed.LastsMs >= RunningFeedMsMax ? feed.LastsMs : 2 * feed.LastsMs,
            leastMs,
            FeedMsMax
        );
        Overrule(viewer, target, feed.LastsMs, nowMs);
    }

    /// <summary>A reducer has changed a player's state, which its own client does not know yet.</summary>
    public void OnMoved(Session target, long nowMs)
    {
        var motion = target.Motion!;
        // A feed is renewed when half of it is left.
        motion.MovedTicks = (
            WasMoved(motion, motion.Tick) ? motion.MovedTicks.First : motion.Tick,
            motion.Tick + _clock.TickAt(MovedFeedMs / 2)
        );
        OverruleForAll(target, MovedFeedMs, nowMs);
    }

    /// <summary>Repeats the feeds of players who return into sight, since the client has forgotten them.</summary>
    public static void OnEntered(Session viewer, ReadOnlySpan<ushort> handles, long nowMs)
    {
        if (viewer.Viewer is not { } state)
            return;
        foreach (var feed in state.Feeds)
        {
            if (feed.UntilMs <= nowMs || !handles.Contains(feed.Target.Handle))
                continue;
            state.HasChanged = true;
            Tell(viewer, feed.Target, feed.UntilMs - nowMs);
        }
    }

    /// <summary>A viewer is told of a player. If one of them is not in the mesh, a feed begins.</summary>
    public void OnIntroduced(Session viewer, Session target, long nowMs)
    {
        if (LacksMesh(viewer, target, nowMs))
            StateOf(viewer).HasChanged = HasNewFeed = true;
    }

    /// <summary>Viewers keep their feeds of a player who starts a new session or crosses the zone's border.</summary>
    public void OnJoined(Session session)
    {
        foreach (var viewer in byHandle)
        {
            foreach (ref var feed in CollectionsMarshal.AsSpan(viewer?.Viewer?.Feeds))
                feed.Target = feed.Target.Peer == session.Peer ? session : feed.Target;
        }
    }

    /// <summary>All players in sight of the target draw it from the server's snapshots for a time.</summary>
    public void OverruleForAll(Session target, int ms, long nowMs)
    {
        if (target.Handle == 0)
            return;
        simulation.Stream(target, nowMs + ms, nowMs);
        for (var i = 0; i < interest.AttendedCount(target.Handle); i++)
        {
            if (byHandle[interest.Attended(target.Handle, i)] is { Connection: not null } viewer)
                Overrule(viewer, target, ms, nowMs);
        }
    }

    /// <summary>Tells interest management what the viewer gets. Returns whether that is anything.</summary>
    /// <param name="viewer">The viewer.</param>
    /// <param name="hasLookedAround">Whether its relevant set has just changed.</param>
    /// <param name="nowMs">The server's clock.</param>
    public bool Update(Session viewer, bool hasLookedAround, long nowMs)
    {
        if (viewer.IsSpectator)
            StateOf(viewer).HasChanged |= hasLookedAround;
        if (viewer.Viewer is not { } state)
            return false;
        if (!state.HasChanged && !(state.IsFed && (hasLookedAround || nowMs - state.RenewedMs >= RenewMs)))
            return state.IsFed;
        if (nowMs >= state.MissingUntilMs)
            state.Missing.Clear();
        _wanted.Clear();
        foreach (var feed in state.Feeds)
        {
            if (feed.UntilMs > nowMs && feed.Target.Handle != 0)
                _wanted.Add(feed.Target.Handle);
        }

        foreach (var handle in state.Missing)
        {
            if (!_wanted.Contains(handle) && InSight(viewer, handle) is not null)
                _wanted.Add(handle);
        }

        for (var i = 0; i < interest.AttendedCount(viewer.Handle); i++)
        {
            if (byHandle[interest.Attended(viewer.Handle, i)] is { } player && LacksMesh(viewer, player, nowMs))
                _wanted.Add(player.Handle);
        }

        foreach (var handle in _wanted)
            KeepCurrent(viewer, byHandle[handle]!, nowMs);
        interest.SetWanted(viewer.Handle, CollectionsMarshal.AsSpan(_wanted));
        (state.HasChanged, state.RenewedMs) = (false, nowMs);
        return state.IsFed = _wanted.Count > 0;
    }

    /// <summary>NPCs are in all snapshots anyway.</summary>
    private bool LacksMesh(Session viewer, Session target, long nowMs) =>
        viewer.IsSpectator
        || (nowMs < Math.Max(viewer.OffMeshUntilMs, target.OffMeshUntilMs) && rules is not Still && target.Npc is null);

    /// <summary>Returns false if the receipt has to wait.</summary>
    private bool TryCheck(Session viewer, long tick, uint salt, in MotionReceipt receipt, long nowMs)
    {
        if (InSight(viewer, receipt.Handle) is not { Motion: { } motion } target)
            return true;
        // The player chooses the tick that it shows, so the excuse ends by the viewer's clock.
        if (WasMoved(motion, tick) && tick + receipt.AgeTicks <= motion.MovedTicks.Last + _clock.TickAt(MovedFeedMs))
            return true;
        if (tick > motion.Tick && tick <= _clock.TickAt(nowMs + AheadMsMax))
            return false;
        var finding = Examine(viewer, target, tick, salt, receipt, nowMs);
        if (finding == Finding.Confirmed)
            motion.ConfirmedUntilMs = nowMs + ConfirmedMs;
        else if (finding != Finding.None && NeedsFeed(finding, viewer, target, nowMs))
            Complain(viewer, target, nowMs, isLie: finding == Finding.Lie);
        return true;
    }

    private Finding Examine(Session viewer, Session target, long tick, uint salt, in MotionReceipt receipt, long nowMs)
    {
        var motion = target.Motion!;
        if (tick > motion.Tick || tick < motion.OldestTick)
            return Finding.Wrong;
        var state = motion.StateAt(tick);
        var isDirect = receipt.LateMs != ProtocolLimits.RelayedReceipt;
        if (!Matches(rules.Position(state), receipt) || (isDirect && receipt.Hash != InputRuns.SaltedHash(state, salt)))
        {
            var wasCorrected = motion.NeedsCorrection || nowMs - motion.CorrectedMs < FeedMsMin;
            return wasCorrected ? Finding.Mispredicted : Finding.Lie;
        }

        // An honest client sends every state to its nearest neighbours, and fewer to the others.
        var isOwedAll = interest.IsInFocus(target.Handle, viewer.Handle);
        if (receipt.LateMs == ProtocolLimits.GapReceipt)
            return isOwedAll ? Finding.Wrong : Finding.None;

        // The triangle inequality. A slower mesh is worse than the server's feed. A faster one shows ticks that the
        // server has not computed when a call about them arrives: the player's delay to the server is faked.
        var excessMs = isDirect ? Math.Abs(receipt.LateMs - motion.Delay.Ms) - viewer.Motion!.Delay.Ms : 0;
        if (excessMs > DelayMarginMs)
        {
            // The delay of a player who stands still is seldom measured, and its picture is right anyway.
            return motion.IsAtRest && state.SequenceEqual(motion.State) ? Finding.None
                : excessMs > LateMsMax ? Finding.Wrong
                : Finding.Late;
        }

        if (receipt.AgeTicks <= _clock.TickAt(motion.Delay.Ms + options.InputWindowMs) + GatheredTicks)
            return isDirect && nowMs - _clock.TimeOf(tick) < ConfirmedMs ? Finding.Confirmed : Finding.None;

        // An old position is a decoy, too.
        if (!isOwedAll)
            return Finding.None;
        return isDirect ? Finding.Late : Finding.Unlinked;
    }

    /// <summary>
    /// A feed comes too late for a fault that has passed. So outside a fight, what also happens to honest players has
    /// to last.
    /// </summary>
    private bool NeedsFeed(Finding finding, Session viewer, Session target, long nowMs)
    {
        if (finding is Finding.Wrong or Finding.Lie || rules.RewindMs > 0)
            return true;
        ref var feed = ref Find(StateOf(viewer), target, nowMs);
        if (feed.UntilMs > nowMs)
            return true;
        ref var doubt = ref feed.Doubt;
        doubt = (nowMs - doubt.LastMs > DoubtMs ? nowMs : doubt.FirstMs, nowMs);
        return nowMs - doubt.FirstMs >= (finding == Finding.Unlinked ? LinkMs : ProtocolLimits.BatchMs / 2);
    }

    /// <summary>Whether the mesh may be wrong about a tick, which all viewers have drawn from the server.</summary>
    private static bool WasMoved(PlayerMotion motion, long tick) =>
        tick >= motion.MovedTicks.First && tick <= motion.MovedTicks.Last;

    private static bool Matches(Position position, in MotionReceipt receipt) =>
        Position
            .FromRaw(Error(position.RawX, receipt.X), Error(position.RawY, receipt.Y), Error(position.RawZ, receipt.Z))
            .IsWithinRaw(Tolerance, default);

    private static int Error(int exact, ushort reported) => (short)((exact >> 4) - reported) << 4;

    private void Overrule(Session viewer, Session target, int ms, long nowMs)
    {
        var state = StateOf(viewer);
        ref var feed = ref Find(state, target, nowMs);
        if (feed.UntilMs >= nowMs + (ms / 2))
            return;
        if (feed.UntilMs <= nowMs)
            interest.Resend(viewer.Handle, target.Handle);
        KeepCurrent(viewer, target, nowMs);
        (feed.UntilMs, state.HasChanged, HasNewFeed) = (nowMs + ms, true, true);
        Tell(viewer, target, ms);
    }

    private static void Tell(Session viewer, Session target, long ms) =>
        viewer.Send(Kind.ServerFeed, new ServerFeed { Handle = target.Handle, Ms = (ushort)ms }.ToArray());

    /// <summary>A feed needs current states.</summary>
    private void KeepCurrent(Session viewer, Session target, long nowMs)
    {
        if (target.Motion is { } motion)
        {
            motion.ShownMs = nowMs < motion.FedUntilMs ? motion.ShownMs : 0;
            motion.FedUntilMs = nowMs + (2 * RenewMs);
        }
        else if (interest.IsInFocus(viewer.Handle, target.Handle))
        {
            GhostWanted?.Invoke(target.Peer);
        }
    }

    private Session? InSight(Session viewer, ushort handle) =>
        viewer.Handle != 0 && interest.Attends(viewer.Handle, handle) && byHandle[handle] is { Npc: null } other
            ? other
            : null;

    private static ViewerState StateOf(Session viewer) => viewer.Viewer ??= new ViewerState();

    /// <summary>Finds or adds the viewer's feed of a player, and drops the feeds that are long over.</summary>
    private static ref ViewerState.Feed Find(ViewerState viewer, Session target, long nowMs)
    {
        var feeds = viewer.Feeds;
        for (var i = feeds.Count - 1; i >= 0; i--)
        {
            var overMs = nowMs - Math.Max(feeds[i].UntilMs, feeds[i].Doubt.LastMs);
            if (overMs > (feeds[i].Target.Handle == 0 ? 0 : FeedMsMax))
                feeds.RemoveAt(i);
            else if (feeds[i].Target == target)
                return ref CollectionsMarshal.AsSpan(feeds)[i];
        }

        feeds.Add(new ViewerState.Feed { Target = target, UntilMs = nowMs });
        return ref CollectionsMarshal.AsSpan(feeds)[^1];
    }

    private enum Finding : byte
    {
        None,

        /// <summary>The player has shown this state on time.</summary>
        Confirmed,

        /// <summary>A near player's position came late through other peers.</summary>
        Unlinked,

        /// <summary>A state was somewhat late or early.</summary>
        Late,

        /// <summary>A state was a misprediction, which the server has corrected.</summary>
        Mispredicted,

        /// <summary>A state was much too early or late, or the stream had a long gap.</summary>
        Wrong,

        /// <summary>A state is not the one that the player has predicted.</summary>
        Lie,
    }
}
