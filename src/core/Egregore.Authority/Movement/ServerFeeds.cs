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
/// lie: the viewer gets the server's feed, and the nearest few of its fed players stream.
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

    private const int ConfirmedMs = 3_500;
    private const int ReceiptsWaitingMax = 3 * ProtocolLimits.ReceiptsMax;

    // Clients send up to three states together while they match the extrapolation.
    private const int GatheredTicks = 3;

    // The mesh may be this much slower than the route through the server.
    private const int SlowerMsMax = 100;

    // A feed lasts twice as long as the last one, unless that ended longer ago than the limit.
    private const int FeedMsMin = 4_000;
    private const int FeedMsMax = 60_000;
    private const int RenewStreamsMs = 500;

    private readonly MotionClock _clock = new(rules.TickRateHz);
    private readonly List<ushort> _wanted = [];
    private readonly List<(double Distance, ushort Handle)> _byDistance = [];

    /// <summary>Called for players of other zones that a viewer can see only through the server.</summary>
    public Action<PeerId>? GhostWanted { get; set; }

    /// <summary>Queues a validated message of receipts. The ticks that it names may not be computed yet.</summary>
    public void ReceiveReceipts(Session viewer, ReadOnlySpan<byte> payload, long nowMs)
    {
        ReceiptsView.TryRead(payload, out var receipts);
        var waiting = StateOf(viewer).Receipts;
        waiting.RemoveRange(0, Math.Max(0, waiting.Count + receipts.Items.Count - ReceiptsWaitingMax));
        var tick = MotionClock.Expand(receipts.Tick, _clock.TickAt(nowMs));
        for (var i = 0; i < receipts.Items.Count; i++)
            waiting.Add((tick - receipts.Items[i].AgeTicks, receipts.Salt, receipts.Items[i]));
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
    public void Complain(Session viewer, Session target, long nowMs)
    {
        var state = StateOf(viewer);
        ref var feed = ref Find(state, target, nowMs);
        if (feed.UntilMs - nowMs > feed.LastsMs / 2 && feed.LastsMs > 0)
            return;
        feed.LastsMs = Math.Clamp(2 * feed.LastsMs, FeedMsMin, FeedMsMax);
        Overrule(viewer, target, feed.LastsMs, nowMs);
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
        if (viewer.Viewer is not { } state)
            return false;
        var mayRenew = nowMs - state.RenewedMs >= RenewStreamsMs;
        if (!state.HasChanged && !(state.IsFed && (hasLookedAround || mayRenew)))
            return state.IsFed;
        if (nowMs >= state.MissingUntilMs)
            state.Missing.Clear();
        _wanted.Clear();
        _wanted.AddRange(state.Missing);
        foreach (var feed in state.Feeds)
        {
            if (feed.UntilMs > nowMs && feed.Target.Handle != 0 && !_wanted.Contains(feed.Target.Handle))
                _wanted.Add(feed.Target.Handle);
        }

        if (mayRenew && _wanted.Count > 0)
            StreamNearest(viewer, nowMs);
        interest.SetWanted(viewer.Handle, CollectionsMarshal.AsSpan(_wanted));
        state.HasChanged = false;
        return state.IsFed = _wanted.Count > 0;
    }

    /// <summary>Returns false if the receipt has to wait.</summary>
    private bool TryCheck(Session viewer, long tick, uint salt, in MotionReceipt receipt, long nowMs)
    {
        if (InSight(viewer, receipt.Handle) is not { Motion: { } motion } target)
            return true;
        if (tick > motion.Tick && tick <= _clock.TickAt(nowMs + SlowerMsMax))
            return false;
        var isDirect = receipt.LateMs != ProtocolLimits.RelayedReceipt;
        var isFresh = receipt.AgeTicks <= _clock.TickAt(motion.Delay.Ms + options.InputWindowMs) + GatheredTicks;
        if (
            tick > motion.Tick
            || tick < motion.OldestTick
            || !Matches(rules.Position(motion.StateAt(tick)), receipt)
            || (isDirect && receipt.Hash != InputRuns.SaltedHash(motion.StateAt(tick), salt))
            // An old position is a decoy, too. An honest client sends every state to its nearest neighbours.
            || (isDirect && receipt.LateMs > motion.Delay.Ms + viewer.Motion!.Delay.Ms + SlowerMsMax)
            || (
                !isFresh
                && !motion.StateAt(tick).SequenceEqual(motion.State)
                && interest.IsInFocus(target.Handle, viewer.Handle)
            )
        )
        {
            Complain(viewer, target, nowMs);
        }
        else if (isDirect && isFresh && nowMs - _clock.TimeOf(tick) < ConfirmedMs)
        {
            motion.ConfirmedUntilMs = nowMs + ConfirmedMs;
        }

        return true;
    }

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
        (feed.UntilMs, state.HasChanged) = (nowMs + ms, true);
        viewer.Send(Kind.ServerFeed, new ServerFeed { Handle = target.Handle, Ms = (ushort)ms }.ToArray());
    }

    /// <summary>A feed needs fresh states. Each viewer can ask that of only so many players.</summary>
    private void StreamNearest(Session viewer, long nowMs)
    {
        viewer.Viewer!.RenewedMs = nowMs;
        var here = rules.Position(viewer.LastState);
        _byDistance.Clear();
        foreach (var handle in _wanted)
        {
            if (InSight(viewer, handle) is { } other && rules.Position(other.LastState) is var there)
                _byDistance.Add((here.DistanceTo(there), handle));
        }

        _byDistance.Sort();
        for (var i = 0; i < Math.Min(_byDistance.Count, options.StreamsPerViewer); i++)
        {
            if (byHandle[_byDistance[i].Handle] is { Motion: not null } target)
                simulation.Stream(target, nowMs + (2 * RenewStreamsMs), nowMs);
            else
                GhostWanted?.Invoke(byHandle[_byDistance[i].Handle]!.Peer);
        }
    }

    private Session? InSight(Session viewer, ushort handle) =>
        viewer.Handle != 0 && interest.Attends(viewer.Handle, handle) ? byHandle[handle] : null;

    private static ViewerState StateOf(Session viewer) => viewer.Viewer ??= new ViewerState();

    /// <summary>Finds or adds the viewer's feed of a player, and drops the feeds that are long over.</summary>
    private static ref ViewerState.Feed Find(ViewerState viewer, Session target, long nowMs)
    {
        var feeds = viewer.Feeds;
        for (var i = feeds.Count - 1; i >= 0; i--)
        {
            if (feeds[i].Target.Handle == 0 || nowMs - feeds[i].UntilMs > FeedMsMax)
                feeds.RemoveAt(i);
            else if (feeds[i].Target == target)
                return ref CollectionsMarshal.AsSpan(feeds)[i];
        }

        feeds.Add(new ViewerState.Feed { Target = target, UntilMs = nowMs });
        return ref CollectionsMarshal.AsSpan(feeds)[^1];
    }
}
