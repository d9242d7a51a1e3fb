using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Inputs;

/// <summary>
/// Sends players their own states: a correction if a prediction was wrong, and each change if there is no prediction.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Corrections(
    WorldSettings settings,
    Transactor transactor,
    SteppedSeats stepped,
    InputReceiver receiver,
    SeatBodies bodies,
    SeatChanges changes,
    PositionStore positions,
    WorldLog log
)
{
    // Corrections that continue for longer than this are not caused by a brief network problem.
    private const int MispredictsMs = 6_000;

    private readonly Simulation _simulation = transactor.Simulation;
    private readonly CorrectionRows _rows = new();
    private readonly PartWriter _message = new();

    /// <summary>Corrections sent since the start.</summary>
    public long Count { get; private set; }

    /// <summary>How many corrections a session was sent.</summary>
    public static long CountOf(Session session) => session.PartState<State>().Count;

    /// <summary>Queues what is due. Call it last before the connections are flushed.</summary>
    public void Send(long nowMs)
    {
        foreach (var seat in stepped.All)
        {
            if (seat is ClientSeat { Session: { Connection: { } connection, Inputs: { } inputs } session })
                Send(session, connection, inputs, nowMs);
        }
    }

    /// <summary>The exact rows from which a seat's client predicts; none if it has a replica.</summary>
    public byte[] EncodeRows(Session session)
    {
        if (_simulation.Rows is not { } rows || receiver.HasReplica(session) || session.IsSpectator)
            return [];
        _simulation.Db.Scratch.Clear();
        RowSteps.Write(rows.Of(session.Peer), _simulation.Db.Scratch);
        return _simulation.Db.Scratch.Written.ToArray();
    }

    /// <summary>Sends a thin client its state if it cannot extrapolate that. Call it among the snapshots.</summary>
    public void UpdateThinClient(Session session, bool isRefresh)
    {
        var body = bodies.Interest.BodyOf(session.Seat.Handle);
        var hasTurned = Math.Max(body.UnpredictableAt, body.TurnedAt) == bodies.Interest.Number;
        if (hasTurned || (isRefresh && HasUnsentState(session)))
            SendOwnState(session);
    }

    /// <summary>Sends a thin client its position and its velocity.</summary>
    public void SendOwnState(Session session)
    {
        var (seat, motion) = (session.Seat, settings.Motion);
        session.PartState<State>().SentVersion = seat.Version;
        var position = motion.Position(seat.State);
        var velocity = bodies.Interest.BodyOf(seat.Handle).Velocity;
        var own = new OwnState
        {
            Tick = positions.TickOf(seat),
            State = (byte[])[.. seat.State, (byte)seat.Marks],
            X = position.RawX,
            Y = position.RawY,
            Z = position.RawZ,
            VelocityX = velocity[0],
            VelocityY = velocity[motion.IsFlat ? 2 : 1],
            VelocityZ = velocity[motion.IsFlat ? 1 : 2],
        };
        Span<byte> bytes = stackalloc byte[own.SizeMax];
        session.Send(Kind.OwnState, bytes[..own.Write(bytes)]);
    }

    private static bool HasUnsentState(Session session) =>
        session.PartState<State>().SentVersion != session.Seat.Version;

    private void Send(Session session, Connection connection, PlayerInputs inputs, long nowMs)
    {
        // A local player gets no snapshots, so the reports on its inputs travel alone.
        var header = new SnapshotHeader(0);
        if (session.IsLocalPlayer && receiver.Acknowledge(session, ref header, isDue: false, nowMs))
            connection.Send(Kind.Snapshot, (uint)_simulation.Tick, MemoryMarshal.AsBytes([header]));
        if (receiver.HasReplica(session))
            return;
        if (nowMs >= inputs.CatchUp?.DeadlineMs)
            receiver.EndCatchUp(session);
        if (session.IsThin)
            inputs.Correction.Cancel();
        if (session.Prediction == PredictionLevel.None)
            SendState(session, connection, inputs, nowMs);
        else if (inputs.CatchUp is null && inputs.Correction.IsDue(nowMs) && !AwaitsRows(session, nowMs))
            Correct(session, connection, inputs, nowMs);
    }

    /// <summary>A client without prediction gets its body when that has changed. Deltas have its rows.</summary>
    private void SendState(Session session, Connection connection, PlayerInputs inputs, long nowMs)
    {
        if (UpdatePace.IsPaused(session, nowMs))
            return;
        var seat = session.Seat;
        if (HasUnsentState(session) || inputs.Correction.IsNeeded)
            connection.Send(Kind.Motion, (uint)_simulation.Tick, [.. seat.State, (byte)seat.Marks]);
        session.PartState<State>().SentVersion = seat.Version;
        inputs.Correction.Cancel();
    }

    /// <summary>A correction must not show a transaction before the other rows that it has written.</summary>
    private bool AwaitsRows(Session session, long nowMs) =>
        session.Seat.Avatar!.EditedIn > transactor.Replicator.FlushedTransaction
        && session.Inputs!.Correction.TryHold(nowMs);

    private void Correct(Session session, Connection connection, PlayerInputs inputs, long nowMs)
    {
        if (inputs.Correction.OnSent(nowMs) > MispredictsMs && !settings.IsRollback)
            log.Mispredicts(session.Peer, session.RttMs, nowMs);
        Count++;
        session.PartState<State>().Count++;
        ServerMeter.Corrections.Add(1);
        var correction = Encode(session, inputs);
        connection.Send(Kind.Motion, (uint)_simulation.Tick, correction);
        // The socket's copy may wait behind a lost packet.
        if (!settings.IsRollback)
            connection.SendDatagram(Kind.Motion, (uint)_simulation.Tick, correction);
        if (!settings.Motion.FollowsRows)
            changes.Report(session.Seat, AvatarChanges.None);
    }

    private ReadOnlySpan<byte> Encode(Session session, PlayerInputs inputs)
    {
        var (seat, baseline) = (session.Seat, inputs.Baseline);
        baseline.Expire(inputs.NewestTick);
        _message.Clear();
        _message.Raw(seat.State);
        _message.Byte((byte)seat.Marks);
        // The call's transaction may have been undone.
        var transaction = Math.Min(seat.Avatar!.CalledIn, transactor.Transaction);
        var serial = (byte)CountOf(session);
        new CorrectionHeader(serial, inputs.PredictedCall, transaction, baseline.Checksum).Write(_message);
        if (_simulation.Rows is { } rows && !session.IsSpectator)
            _rows.Write(rows.Of(session.Peer), baseline.Rows, _message);
        return _message.Written.Span;
    }

    private sealed class State
    {
        /// <summary>The <see cref="Seat.Version"/> that a client without prediction has got.</summary>
        public long SentVersion { get; set; }

        public long Count { get; set; }
    }
}
