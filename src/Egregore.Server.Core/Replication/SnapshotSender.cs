using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Rollback;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Zones;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Replication;

/// <summary>Sends each device snapshots of the players that it sees, as if there were no direct links.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class SnapshotSender(
    WorldSettings settings,
    Simulation simulation,
    SessionTable sessions,
    SeatBodies bodies,
    InputReceiver inputs,
    Corrections corrections,
    LoadShedder shedder
)
{
    // A player who moves as its viewers predict is still sent this often.
    private const int RefreshMs = 400;

    // A viewer with more relevant bodies gets the distant ones in turns. Examining 128 in every tick takes 6 µs.
    private const int CrowdBodies = 64;
    private const int CrowdTurnMs = 200;

    // A snapshot's header, its envelope (8) and its WebSocket frame (4).
    private const int OverheadBytes = SnapshotHeader.SizeBytes + 12;

    private readonly IMotion _motion = settings.Motion;
    private readonly InterestManager _interest = bodies.Interest;
    private readonly byte[] _frame = new byte[4096];
    private long _sentTick;

    /// <summary>When a session's snapshot next includes the players who move as predicted.</summary>
    public static long RefreshAtMsOf(Session session) => session.PartState<State>().RefreshAtMs;

    /// <summary>Begins the budget of a session's new connection.</summary>
    public static void Restart(Session session) =>
        session.PartState<State>().ChargedBytes = session.Connection?.BytesQueued ?? 0;

    /// <summary>Keeps bytes that were just queued from using up a session's budget for snapshots.</summary>
    public static void Exempt(Session session, long bytes) => session.PartState<State>().ChargedBytes += bytes;

    /// <summary>Queues the snapshots that are due. It does not flush the connections.</summary>
    public void Send(long nowMs)
    {
        _interest.AreStepsUncertain = simulation.Db.IsReadBySteps || (bodies.HidesPlayers && _motion.FollowsOrders);
        _interest.BeginSnapshots(Math.Max(1, simulation.Tick - _sentTick) / (double)_motion.TickRateHz);
        _sentTick = simulation.Tick;
        foreach (var session in sessions.All)
        {
            if (session is { Connection: { } connection, Seat.Handle: not 0, IsLocalPlayer: false })
                Send(session, connection, nowMs);
        }

        _interest.EndSnapshots();
    }

    private void Send(Session session, Connection connection, long nowMs)
    {
        var state = session.PartState<State>();
        // A client that does not step the others interpolates between their states.
        var isRefresh = nowMs >= state.RefreshAtMs || session.Prediction != PredictionLevel.Full;
        if (session is { IsThin: true, IsSpectator: false })
            corrections.UpdateThinClient(session, isRefresh);

        // The lists of neighbours say everything if no player moves, or if the client computes all moves.
        if (!settings.HasTicks || (settings.IsRollback && RollbackMatch.Simulates(session)))
            return;

        var viewer = session.Seat.Handle;
        var queued = connection.BytesQueued;
        // A fight has many rows and events, and needs recent states all the more. A joining page waits for them.
        if (_motion.RewindMs == 0 && !(session.IsThin && NeighbourSender.IsJoining(session)))
            _interest.Charge(viewer, (int)Math.Clamp(queued - state.ChargedBytes, 0, int.MaxValue));
        state.ChargedBytes = queued;
        var refreshMs = shedder.Step == LoadStep.Normal ? RefreshMs : LoadShedder.FewerUpdatesMs;
        if (isRefresh)
            state.RefreshAtMs = session.NextTurnMs(nowMs, refreshMs);
        var isPaused = UpdatePace.IsPaused(session, nowMs);
        var scope = ChooseScope(session, state, isPaused, nowMs);

        var acked = connection.Datagrams?.BeginSnapshot(session.RttMs, nowMs);
        var ackTicks = acked is null
            ? 0
            : 1 + ((session.RttMs + ProtocolLimits.SnapshotAckMs) * settings.SendRateHz / 1_000);
        var records = isPaused ? [] : _frame.AsSpan(SnapshotHeader.SizeBytes);
        var written = _interest.Compose(viewer, OverheadBytes, records, isRefresh, acked, ackTicks, scope);
        var header = new SnapshotHeader(_interest.Number);
        if (isPaused || !inputs.Acknowledge(session, ref header, isDue: written > 0, nowMs))
            return;
        if (written > 0)
            bodies.StayBusy();
        MemoryMarshal.Write(_frame, header);
        var payload = _frame.AsSpan(0, SnapshotHeader.SizeBytes + written);
        if (connection.Datagrams?.TrySendSnapshot((uint)simulation.Tick, header.Number, payload, acked) == true)
            return;
        connection.Send(Kind.Snapshot, (uint)simulation.Tick, payload);
        // Interest management has charged the snapshot already.
        state.ChargedBytes += Math.Min(connection.BytesQueued - queued, OverheadBytes + written);
    }

    /// <summary>In a crowd or an overloaded world, a viewer gets its distant players together, in turns.</summary>
    private SnapshotScope ChooseScope(Session session, State state, bool isPaused, long nowMs)
    {
        var isCrowd = _motion.RewindMs == 0 && _interest.RelevantCount(session.Seat.Handle) > CrowdBodies;
        var intervalMs = Math.Max(shedder.DistantMs, isCrowd ? CrowdTurnMs : 0);
        if (intervalMs == 0)
            return SnapshotScope.All;
        if ((nowMs < state.DistantAtMs || isPaused) && !NeighbourSender.IsJoining(session))
            return SnapshotScope.Near;
        state.DistantAtMs = session.NextTurnMs(nowMs, intervalMs);
        return SnapshotScope.Turn;
    }

    private sealed class State
    {
        public long RefreshAtMs { get; set; }

        /// <summary>In a crowd or an overloaded world, when its snapshot next includes distant players.</summary>
        public long DistantAtMs { get; set; }

        /// <summary>The queued bytes that interest management has already charged to its budget.</summary>
        public long ChargedBytes { get; set; }
    }
}
