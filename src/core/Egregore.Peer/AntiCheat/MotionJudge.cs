using System.Text;
using Egregore.Immunity;
using Egregore.Immunity.Detectors;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>Checks the neighbours' motion states against the game's rules, and reports cheaters.</summary>
internal sealed class MotionJudge(ClientCore client)
{
    /// <summary>Truth's rows are here after so long: what is against the rules for longer is held against the
    /// neighbour.</summary>
    private const int RowsLateMs = 1_000;

    /// <summary>Actions go to truth, which counts them.</summary>
    private const int CallsPerSecond = 1_000;

    /// <summary>Gaps are judged as if they were at most an hour: rules need not reckon with more.</summary>
    private const int ReachMsMax = 3_600_000;

    /// <summary>A state that is further ahead of the server's clock, beyond a round trip, is not drawn.</summary>
    private const int AheadMsMax = 50;

    /// <summary>Nor is one that is further behind it.</summary>
    private const int BehindMsMax = 1_000;

    private const int FeedEndsMs = 700;

    /// <summary>A tick so far behind the newest one is no late message but a new count.</summary>
    public uint RestartTicks => (uint)(2 * client.Rules.TickRateHz);

    /// <summary>
    /// Steps that waited for each other count as if each had come by itself; so no more may have waited than
    /// <see cref="MeshOptions.MotionTogether"/>.
    /// </summary>
    public void ReceiveMotionStates(PeerId from, uint tick, ReadOnlySpan<byte> states, long nowMs)
    {
        var size = client.Rules.StateSizeBytes;
        var count = (uint)(states.Length / size);
        if (
            count == 0
            || count > client.Mesh.Options.MotionTogether
            || tick < count
            || states.Length % size != 0
            || client.Nearby.Meet(from, nowMs) is not { } neighbour
        )
        {
            client.Stats.MotionRefused++;
            return;
        }

        var clock = new MotionClock(client.Rules.TickRateHz);
        var serverMs = nowMs + client.TruthOffsetMs;
        neighbour.Claim.Set(tick, client.Rules.Position(states[^size..]));
        var lateMs = serverMs - clock.TimeOf(MotionClock.Expand(tick, clock.TickAt(serverMs)));
        var isUntimely =
            client.Server is { IsLive: true, RttMs: >= 0 and var rttMs }
            && Math.Max(-lateMs - AheadMsMax, lateMs - BehindMsMax) > rttMs;
        neighbour.Claim.AddDelay(lateMs);
        client.Receipts.NoteGap(neighbour, nowMs);
        neighbour.LeastLateMs = client.Server.IsLive ? Math.Min(lateMs, neighbour.LeastLateMs + 1) : 0;
        for (var waited = count; waited-- > 0; states = states[size..])
        {
            var atMs = nowMs - (waited * 1_000 / client.Rules.TickRateHz);
            neighbour.Claim.WasRefused |= !TryAccept(neighbour, tick - waited, states[..size], atMs, isUntimely);
        }

        // The server has to hear of it at once, and again before its feed ends.
        var feedMs = neighbour.OverruledUntilMs - nowMs;
        if (neighbour.Handle != 0 && (feedMs > 0 ? feedMs < FeedEndsMs : neighbour.Claim.WasRefused))
            client.Receipts.SendSoon();
    }

    private bool TryAccept(Neighbour neighbour, uint tick, ReadOnlySpan<byte> state, long nowMs, bool isUntimely)
    {
        var from = neighbour.Peer;
        neighbour.Chain.Add(tick, state);
        var isAfterGap = tick != neighbour.HeardTick + 1;
        neighbour.HeardTick = tick;
        if (IsBelied(neighbour, tick, nowMs))
        {
            // Truth and others say where it is, until it behaves.
            Watch(neighbour, tick, Verdict.Ignore, nowMs);
            return false;
        }

        if (!Follows(neighbour, tick))
        {
            neighbour.Watch = null;
            if (IsOutOfReach(neighbour, state, nowMs))
            {
                neighbour.Doubted++;
                return false;
            }
        }
        else if (!(isAfterGap && IsWhereServerSays(neighbour, state, nowMs)))
        {
            var verdict = Judge(neighbour, tick, state, nowMs);
            switch (verdict.Kind)
            {
                case VerdictKind.Reject:
                    // Soft correction: what breaks the rules is not shown; the neighbour stays where the rules last had
                    // it.
                    neighbour.Rejected++;
                    neighbour.LastRejection = verdict.Reason;
                    neighbour.RejectedAtMs = nowMs;
                    client.Accounts.AskForAccount(neighbour, tick, nowMs);
                    return false;
                case VerdictKind.Accept:
                    neighbour.Accepted++;
                    break;
                default:
                    neighbour.Unjudged++;
                    break;
            }
        }

        state.CopyTo(neighbour.LastAccepted);
        (neighbour.LastAcceptedTick, neighbour.LastAcceptedMs) = (tick, nowMs);
        neighbour.MeshAtMs = neighbour.HeardItselfMs = nowMs;
        if (isUntimely || nowMs < neighbour.OverruledUntilMs)
            return !isUntimely;
        // Snapshots carry the server's ticks, which are later than the player's own.
        if (neighbour.Path == NeighbourPath.Truth || tick <= neighbour.Track.NewestTick)
            neighbour.Track.Clear();
        neighbour.Know(state, nowMs);
        client.Cache.States.Set(from, state);
        neighbour.CrowdWaits = false;
        neighbour.Path = client.Mesh.IsLinked(from, LinkKind.Direct) ? NeighbourPath.Direct : NeighbourPath.Relay;
        neighbour.Track.Add(tick, state, nowMs);
        return true;
    }

    /// <summary>Whether a jump is explained: the server has moved the player, and its snapshots agree.</summary>
    private bool IsWhereServerSays(Neighbour neighbour, ReadOnlySpan<byte> state, long nowMs) =>
        nowMs < neighbour.OverruledUntilMs
        && neighbour.Path == NeighbourPath.Truth
        && client.Rules.CheckAnywhere(neighbour.Known, state, client.Rules.TickRateHz).Kind != VerdictKind.Reject;

    /// <summary>Whether a neighbour's own word is not taken, although each step obeys the rules.</summary>
    private bool IsBelied(Neighbour neighbour, uint tick, long nowMs)
    {
        if (!client.Server.IsLive || neighbour.Watch is not { } watch)
            return false;
        if (watch.IsGuilty(Offence.Withholding))
        {
            (neighbour.LastRejection, neighbour.RejectedAtMs) = ("signs other movement than it sends, or none", nowMs);
            client.Accounts.AskForAccount(neighbour, tick, nowMs);
            return true;
        }

        // It may be the line's fault: nothing is held against it.
        return watch.IsGuilty(Offence.Delay);
    }

    private Verdict Judge(Neighbour neighbour, uint tick, ReadOnlySpan<byte> state, long nowMs)
    {
        var (last, told) = (neighbour.LastAccepted, tick - neighbour.LastAcceptedTick!.Value);
        if (neighbour.Watch?.IsGuilty(Offence.Pace) is true)
        {
            // Whose clock runs too fast comes no farther than time does.
            Watch(neighbour, tick, Verdict.Ignore, nowMs);
            // A tenth of a tick more: on clocks of whole milliseconds, honest ticks come a little early, too.
            var passed = (uint)
                Math.Max(0, (((nowMs - neighbour.LastAcceptedMs) * client.Rules.TickRateHz) + 100) / 1_000);
            return
                passed == 0
                || client.Rules.Check(last, state, (int)Math.Min(told, passed), client.Cache.Db)
                    is { Kind: VerdictKind.Reject }
                ? Verdict.Reject("more movement than time")
                : Verdict.Accept;
        }

        // The sender counts its own ticks: after a gap they reach no farther than the time that passed.
        var ticks = (int)Math.Min(told, (uint)TicksSince(neighbour.LastAcceptedMs, nowMs));
        var verdict = client.Rules.Check(last, state, ticks, client.Cache.Db);
        // What the neighbour has dug or built may be on its way here.
        if (verdict.Kind != VerdictKind.Reject)
            neighbour.DoubtedSinceMs = null;
        else
            neighbour.DoubtedSinceMs ??= nowMs;
        var counts =
            verdict.Kind != VerdictKind.Reject
            || (nowMs - neighbour.DoubtedSinceMs >= RowsLateMs && !neighbour.IsCleared);
        Watch(neighbour, tick, counts ? verdict : Verdict.Ignore, nowMs);
        return verdict;
    }

    /// <summary>Looks at a neighbour's stream, and tells truth if no honest player's looks so.</summary>
    private void Watch(Neighbour neighbour, uint tick, in Verdict verdict, long nowMs)
    {
        if (!client.Mesh.IsLinked(neighbour.Peer, LinkKind.Direct))
        {
            neighbour.Watch = null;
            return;
        }

        neighbour.Watch ??= new Watch(client.Rules.TickRateHz, CallsPerSecond, nowMs);
        Accuse(neighbour, neighbour.Watch.State(tick, verdict, nowMs));
    }

    public void Accuse(Neighbour neighbour, Offence? offence)
    {
        if (offence is null)
            return;
        client.Stats.Votes++;
        Report(Kind.Vote, new Vote { Peer = neighbour.Peer, Offence = (byte)offence }.ToArray());
    }

    /// <summary>Whether the state continues the neighbour's own stream.</summary>
    private static bool Follows(Neighbour neighbour, uint tick) => tick > neighbour.LastAcceptedTick;

    /// <summary>
    /// A state without a predecessor of the same count is checked against the last position known from the server or
    /// the peer itself, and the distance that the rules allow since. A state beyond that is hidden but is no offence,
    /// since the server may have moved the body and its message may be late. A position older than
    /// <see cref="ClientCoreOptions.NeighbourForgetMs"/> is no evidence.
    /// </summary>
    private bool IsOutOfReach(Neighbour neighbour, ReadOnlySpan<byte> state, long nowMs) =>
        nowMs - neighbour.KnownAtMs < client.Options.NeighbourForgetMs
        && client.Rules.Check(neighbour.Known, state, TicksSince(neighbour.KnownAtMs, nowMs), client.Cache.Db).Kind
            == VerdictKind.Reject;

    /// <summary>The same for a place that others tell, which is rounded: a body may seem to touch a wall.</summary>
    public bool IsFarOff(Neighbour neighbour, ReadOnlySpan<byte> state, long nowMs) =>
        nowMs - neighbour.KnownAtMs < client.Options.NeighbourForgetMs
        && client.Rules.CheckAnywhere(neighbour.Known, state, TicksSince(neighbour.KnownAtMs, nowMs)).Kind
            == VerdictKind.Reject;

    /// <summary>
    /// Ticks since the neighbour's whereabouts were known, with two seconds for the way there and for frames that come
    /// once a second.
    /// </summary>
    private int TicksSince(long? knownAtMs, long nowMs) =>
        (int)((Math.Clamp(nowMs - (knownAtMs ?? nowMs), 0, ReachMsMax) + 2_000) * client.Rules.TickRateHz / 1_000);

    /// <summary>Sends what a neighbour can provoke, within a rate that leaves the player's allowance alone.</summary>
    public void SendReport(Kind kind, ReadOnlySpan<byte> message)
    {
        if (client.Relay.Guard.MayReport(message.Length, client.NowMs))
            client.Server.Send(kind, message);
        else
            client.Stats.ReportsDropped++;
    }

    /// <summary>Tells truth who breaks the rules, or the modules while there is no truth.</summary>
    public void Report(Kind kind, byte[] message)
    {
        if (client.Server.IsLive)
        {
            SendReport(kind, message);
            return;
        }

        client.Modules.OnViolation(kind, message);
    }

    public bool Report(PeerId peer, string reason)
    {
        if (
            !client.Server.IsLive
            || client.Nearby.Find(peer) is null
            || string.IsNullOrWhiteSpace(reason)
            || Encoding.UTF8.GetByteCount(reason) > ProtocolLimits.ReasonBytesMax
        )
        {
            return false;
        }

        var report = new Vote
        {
            Peer = peer,
            Offence = (byte)Offence.Reported,
            Reason = reason,
        };
        client.Server.Send(Kind.Vote, report.ToArray());
        return true;
    }
}
