using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Replication;
using Egregore.World.Rollback;
using SnapshotHeader = Egregore.World.Replication.SnapshotHeader;

namespace Egregore.Server.Core.Rollback;

/// <summary>Confirms the ticks of a rollback room to its clients, and stores them.</summary>
/// <remarks>
/// <para>
/// A confirmation has every tick that its client has not acknowledged, so any one of them repairs all losses. Four are
/// sent per second. One is sent immediately if the client cannot know something yet: a call, a patch, a change of
/// input that its <see cref="InputDigest"/> has not reported in time, or that a reported one did not run.
/// </para>
/// <para>Belongs to the world's loop. See docs/concepts/rollback.md.</para>
/// </remarks>
internal sealed class RollbackMatch
{
    /// <summary>Each avatar needs a slot, whose number is a byte.</summary>
    public const int BotsMax = 200;

    // An unacknowledged confirmation with new information is repeated this long after its round trip.
    private const int ResendMs = 50;

    // A client reports a change in its next frame or two.
    private const int ReportMs = 30;

    // A keyframe can be large, so a client cannot ask for one more often.
    private const int KeyframeIntervalMs = 1_000;

    // A session gets its next replay when the last one would have arrived at this rate, and a second has passed.
    private const int ReplayBytesPerSecond = 32 * 1024;

    // After a restart, the match waits this long for its players. A client's pause between two attempts is shorter.
    private const int ReturnMsMax = 10_000;

    private readonly WorldSettings _settings;
    private readonly Transactor _transactor;
    private readonly SessionTable _sessions;
    private readonly SessionSender _sender;
    private readonly InputReceiver _inputs;
    private readonly WorldLog _log;
    private readonly TimeProvider _time;
    private readonly MotionClock _clock;
    private readonly MatchJournal _journal;
    private readonly PartWriter _message = new();
    private readonly List<PeerId> _awaited = [];
    private readonly Dictionary<PeerId, Avatar> _recoveredBots = [];
    private long _awaitedUntilMs;

    public RollbackMatch(
        WorldSettings settings,
        Transactor transactor,
        SessionTable sessions,
        SessionSender sender,
        InputReceiver inputs,
        WorldLog log,
        TimeProvider time
    )
    {
        _settings = settings;
        _transactor = transactor;
        _sessions = sessions;
        _sender = sender;
        _inputs = inputs;
        _log = log;
        _time = time;
        _clock = settings.Clock;
        transactor.Simulation.Recorder = Recorder = new TickRecorder(transactor)
        {
            TickUsedSecret = (rule, secret) => log.TickUsedSecret(rule, secret, time.NowMs()),
        };
        _journal = new MatchJournal(transactor, Recorder, settings.Game.ReplaySeconds);
    }

    public TickRecorder Recorder { get; }

    /// <summary>Keyframes sent since the start.</summary>
    public long Keyframes { get; private set; }

    /// <summary>Whether no client needs the replicated view of the simulation.</summary>
    public bool AreAllSimulating =>
        Array.TrueForAll(_sessions.All, static session => session.Connection is null || Simulates(session.Device));

    /// <summary>Whether a session's client runs the simulation. The others get the replicated view.</summary>
    public static bool Simulates(Session session) =>
        session is { IsThin: false, Prediction: PredictionLevel.Full, Inputs: not null };

    /// <summary>Notes how many seconds of the match a client wants to watch.</summary>
    public static void RequestReplay(Session session, uint seconds) =>
        session.PartState<State>().ReplaySeconds = seconds;

    /// <summary>Prepares for a player's new connection.</summary>
    public void OnAttached(Session session)
    {
        var state = session.PartState<State>();
        // The ticks that the last connection has missed come before the keyframe, so that their events play.
        state.Viewer =
            Simulates(session) && state.Viewer is { } before
                ? new(before.AckedTick) { State = ReplicaState.Behind }
                : null;
        if (state.Viewer is null)
            _transactor.Sessions.Find(session.Id)!.Viewer.SimulatedTicks = default;
    }

    /// <summary>Switches between ticks and rows, after a player's level of prediction has changed.</summary>
    public void ChangeView(Session session, bool hasSimulated)
    {
        if (session.IsSpectator || _transactor.Sessions.Find(session.Id)?.Viewer is not { } rows)
            return;
        if (Simulates(session))
        {
            rows.Skips = static table => table.IsSimulated;
            Publisher.CloseSkipped(rows);
            return;
        }

        // The datagrams in flight would not fit another set of tables.
        rows.Lane = null;
        if (!hasSimulated)
            return;
        // The client emits the events up to this tick itself, and is sent the later ones.
        var state = session.PartState<State>();
        if (state.Viewer is { } viewer && !Recorder.HasLostState && Recorder.Covers(viewer.SafeTick))
        {
            var header = new SnapshotHeader((uint)Recorder.Tick);
            _inputs.Acknowledge(session, ref header, isDue: true, _time.NowMs());
            WriteConfirmation(header, viewer.SafeTick);
            SendOnSocket(session, Kind.Confirmation);
        }

        rows.SimulatedTicks = (rows.SimulatedTicks.After, Math.Min(rows.SimulatedTicks.Last, Recorder.Tick));
        state.Viewer = null;
        rows.Skips = null;
        Publisher.Reset(rows);
    }

    public void Store(bool isLast = false) => _journal.Store(isLast);

    /// <summary>Continues the stored match. Its players find their avatars when they return.</summary>
    /// <remarks>It does not wait for the players who are <paramref name="gone"/>.</remarks>
    /// <returns>False if these rules cannot. If its rows are carried, they go on from those instead.</returns>
    public bool Recover(PeerId[] gone, bool areRowsCarried, long nowMs)
    {
        var avatars = _journal.Recover(areRowsCarried ? null : _log.MatchLost);
        foreach (var avatar in avatars?.All ?? [])
        {
            if (avatar.IsBot)
                _recoveredBots[avatar.Id] = avatar;
            if (_transactor.Sessions.Find(avatar.Id) is null)
                continue;
            _settings.Motion.Keep(_transactor, avatar.Id, avatar.State, nowMs);
            if (avatar is { IsPresent: true, RunsBot: false } && !gone.Contains(avatar.Id))
                _awaited.Add(avatar.Id);
        }

        _awaitedUntilMs = nowMs + ReturnMsMax;
        return avatars is not null;
    }

    /// <summary>A bot as the recovered match has left it, which is newer than its stored state.</summary>
    public Avatar? TakeRecoveredBot(PeerId id) => _recoveredBots.Remove(id, out var avatar) ? avatar : null;

    /// <summary>Whether the recovered match is still paused, so that no player misses a part of it.</summary>
    public bool AwaitsPlayers(long nowMs)
    {
        while (_awaited is [.., var player] && (nowMs >= _awaitedUntilMs || _sessions.Find(player) is not null))
            _awaited.RemoveAt(_awaited.Count - 1);
        return _awaited.Count > 0;
    }

    /// <summary>Takes the digest from a validated message, and returns the inputs that follow it.</summary>
    public ReadOnlySpan<byte> ReceiveDigest(Session session, ReadOnlySpan<byte> payload)
    {
        var (digest, size) = (MemoryMarshal.Read<InputDigest>(payload), InputDigest.SizeOf(payload));
        var confirmedTick = MotionClock.Expand(digest.ConfirmedTick, Recorder.Tick);
        // Digests from before the last keyframe, and those that were overtaken, contain nothing new.
        if (
            session.PartState<State>().Viewer is { } viewer
            && digest.State != ReplicaState.Loading
            && confirmedTick >= viewer.AckedTick
            && confirmedTick <= viewer.SentTick
        )
        {
            viewer.AckedTick = confirmedTick;
            viewer.State = digest.State;
            viewer.HasLoaded |= !viewer.WantsKeyframe;
            payload[..size].CopyTo(viewer.Digest);
        }

        return payload[size..];
    }

    /// <summary>
    /// Call it after a player's call. Its rows must not arrive after its response, which uses the WebSocket.
    /// </summary>
    public static void OnCall(Session session) => session.PartState<State>().Viewer?.NeedsSocket = true;

    /// <summary>
    /// Sends the confirmations and keyframes that are due. Call it after each tick, before the deltas.
    /// </summary>
    public void Send(long nowMs)
    {
        if (Recorder.HasLostState)
            return;
        if (Recorder.HasHeldEvent)
            Store();
        foreach (var session in _sessions.All)
        {
            if (session.Connection is not { } connection)
                continue;
            var state = session.PartState<State>();
            if (state.ReplaySeconds is { } seconds && nowMs >= state.NextReplayMs)
                SendReplay(session, state, seconds, nowMs);
            if (session.IsPlayer && Simulates(session) && !_sender.HasBacklogFor(session))
                Send(session, connection, state.Viewer ??= new RollbackViewer(), nowMs);
        }
    }

    private void Send(Session session, Connection connection, RollbackViewer viewer, long nowMs)
    {
        var safeTick = viewer.SafeTick;
        var isCovered = Recorder.Covers(safeTick);
        // While writes fail, each tick ends the history. A keyframe for each would flood a slow line.
        if (viewer.IsClogged || (!isCovered && viewer.IsKeyframeInFlight))
            return;
        var needsKeyframe = !isCovered || (viewer.WantsKeyframe && nowMs - viewer.KeyframeMs >= KeyframeIntervalMs);
        var isResendDue = nowMs - viewer.SentMs >= session.RttMs + ResendMs;
        var knownTick = isResendDue ? safeTick : viewer.SentTick;
        var isDue =
            needsKeyframe
            || viewer.NeedsSocket
            || nowMs - viewer.SentMs >= ProtocolLimits.ConfirmationMs
            || Recorder.EntryTick > knownTick
            || LacksInputs(viewer, knownTick, overdueTick: _clock.TickAt(nowMs - session.RttMs - ReportMs));
        var header = new SnapshotHeader((uint)Recorder.Tick);
        // With the ticks up to a keyframe, a client can tell what it mispredicted.
        if (isCovered && _inputs.Acknowledge(session, ref header, isDue, nowMs))
        {
            // A datagram must not overtake a keyframe.
            viewer.NeedsSocket |= needsKeyframe || !viewer.HasLoaded;
            if (viewer.NeedsSocket || !TrySendDatagram(connection, header, viewer.AckedTick))
            {
                WriteConfirmation(header, safeTick);
                SendOnSocket(session, Kind.Confirmation);
                viewer.OnSentOnSocket(Recorder.Tick, _message.Length);
            }

            viewer.SentTick = Recorder.Tick;
            viewer.SentMs = nowMs;
            viewer.NeedsSocket = false;
        }

        if (!needsKeyframe)
            return;
        if (viewer is { State: ReplicaState.Desynchronized, HasLoaded: true })
            _log.ChecksumDiffered(session.Peer, viewer.AckedTick, nowMs);
        _message.Clear();
        Recorder.WriteKeyframe(_message);
        SendOnSocket(session, Kind.Keyframe);
        Keyframes++;
        if (_transactor.Sessions.Find(session.Id)?.Viewer is { SimulatedTicks.Last: < long.MaxValue } rows)
            rows.SimulatedTicks = (Recorder.Tick, long.MaxValue);
        session.PartState<State>().Viewer = new RollbackViewer(Recorder.Tick, nowMs);
    }

    /// <summary>The stored match as a replay file; empty if there is none.</summary>
    public byte[] ReadReplay()
    {
        var file = new PartWriter();
        _journal.TryWriteReplay(uint.MaxValue, untilMs: null, file);
        return file.Written.ToArray();
    }

    private void SendReplay(Session session, State state, uint seconds, long nowMs)
    {
        _message.Clear();
        var delayMs = session.IsSpectator ? _settings.Game.SpectatorDelaySeconds * 1_000L : 0;
        var isWritten = _journal.TryWriteReplay(seconds, delayMs > 0 ? nowMs - delayMs : null, _message);
        state.NextReplayMs = nowMs + Math.Max(1_000, _message.Length * 1_000L / ReplayBytesPerSecond);
        // A delayed spectator waits for the start of the match.
        if (!isWritten)
            return;
        SendOnSocket(session, Kind.Replay);
        state.ReplaySeconds = null;
    }

    /// <summary>Whether the server has to cover for one of a viewer's links, or for a missing one.</summary>
    /// <param name="viewer">The viewer.</param>
    /// <param name="knownTick">It has been sent the ticks up to this one.</param>
    /// <param name="overdueTick">A link that is ahead has had its changes up to this tick reported.</param>
    private bool LacksInputs(RollbackViewer viewer, long knownTick, long overdueTick)
    {
        var (inputs, from) = (Recorder.Inputs, viewer.AckedTick);
        var heard = InputDigest.ChangesOf(viewer.Digest);
        Span<bool> isAhead = stackalloc bool[byte.MaxValue + 1];
        foreach (var change in heard)
            isAhead[change.Slot] |= change.Ticks == 0;

        // A reported change that did not run was late, or a feint.
        foreach (var change in heard)
        {
            var tick = from + change.Ticks;
            var hasRun = tick > from && tick <= Recorder.Tick && change.Slot < inputs.SlotCount;
            if (!hasRun || change == inputs.Describe(change.Slot, from, tick))
                continue;
            if (tick > knownTick)
                return true;
            isAhead[change.Slot] = false;
        }

        for (var slot = 0; slot < inputs.SlotCount; slot++)
        {
            var history = inputs[slot];
            if (history.ChangedTick <= knownTick)
                continue;
            var oldest = isAhead[slot] ? Math.Max(from, Recorder.Tick - InputHistory.TicksMax) : knownTick;
            for (var tick = oldest + 1; tick <= history.ChangedTick; tick++)
            {
                if (!history.ChangesAt(tick) || heard.Contains(inputs.Describe(slot, from, tick)))
                    continue;
                isAhead[slot] &= tick > overdueTick;
                if (!isAhead[slot] && tick > knownTick)
                    return true;
            }
        }

        return false;
    }

    private bool TrySendDatagram(Connection connection, SnapshotHeader header, long from)
    {
        if (connection.Datagrams is not { IsOpen: true } datagrams || !Recorder.Covers(from))
            return false;
        WriteConfirmation(header, from);
        return datagrams.TrySend(Kind.Confirmation, 0, _message.Written.Span);
    }

    private void WriteConfirmation(SnapshotHeader header, long from)
    {
        _message.Clear();
        _message.Raw(MemoryMarshal.AsBytes([header]));
        Recorder.WriteConfirmation(from, _message);
    }

    private void SendOnSocket(Session session, Kind kind) => _sender.SendInParts(session, kind, _message.Written.Span);

    private sealed class State
    {
        /// <summary>What its connection has been sent; null until that simulates.</summary>
        public RollbackViewer? Viewer { get; set; }

        /// <summary>How much of the match it has asked to watch; null if no request waits.</summary>
        public uint? ReplaySeconds { get; set; }

        /// <summary>The earliest time of its next replay.</summary>
        public long NextReplayMs { get; set; }
    }
}

/// <summary>What one connection to a rollback room has been sent, since its last keyframe.</summary>
internal sealed class RollbackViewer(long keyframeTick = 0, long keyframeMs = 0)
{
    private const int UnackedBytesMax = 128 * 1_024;

    // What the socket has taken since the client last had all of it.
    private long _unackedBytes;

    public long KeyframeMs { get; } = keyframeMs;

    /// <summary>The newest tick that the client has acknowledged, or else the keyframe's.</summary>
    public long AckedTick { get; set; } = keyframeTick;

    /// <summary>The newest tick that was sent over the WebSocket, and so will arrive.</summary>
    public long SocketTick { get; private set; } = keyframeTick;

    /// <summary>The newest tick that the client has, or will have.</summary>
    public long SafeTick => Math.Max(AckedTick, SocketTick);

    public long SentTick { get; set; } = keyframeTick;

    public long SentMs { get; set; } = keyframeMs;

    public bool NeedsSocket { get; set; }

    /// <summary>Whether the client has reported that it runs from the keyframe.</summary>
    public bool HasLoaded { get; set; }

    /// <summary>What the client has last reported.</summary>
    public ReplicaState State { get; set; } = ReplicaState.Synchronized;

    public bool WantsKeyframe => State != ReplicaState.Synchronized;

    /// <summary>The newest <see cref="InputDigest"/>.</summary>
    public byte[] Digest { get; } = new byte[InputDigest.SizeMax];

    /// <summary>
    /// Whether confirmations have to wait for the client. A line that cannot carry the patches would otherwise fall
    /// behind without bound. If the wait is long, a keyframe skips the missed ticks.
    /// </summary>
    public bool IsClogged => _unackedBytes > UnackedBytesMax && AckedTick < SocketTick && !WantsKeyframe;

    public bool IsKeyframeInFlight => KeyframeMs != 0 && !HasLoaded && !WantsKeyframe;

    public void OnSentOnSocket(long tick, int bytes)
    {
        _unackedBytes = bytes + (AckedTick < SocketTick ? _unackedBytes : 0);
        SocketTick = tick;
    }
}
