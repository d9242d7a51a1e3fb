using Egregore.Protocol;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Rollback;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Replication;

/// <summary>
/// Follows how much each client predicts, which decides what it is sent. A thin client has no game rules, so it draws
/// the server's positions, also that of its own player.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class PredictionLevels(
    SessionSender sender,
    SeatBodies bodies,
    UpdatePace pace,
    NeighbourSender neighbours,
    LinkControl links,
    RollbackMatch? rollback,
    TimeProvider time
)
{
    // Each rise costs a keyframe, and allows a fall, which costs all rows. A client repeats an ignored request.
    private const int RiseIntervalMs = 3_000;

    /// <summary>Takes the level that a new connection has asked for.</summary>
    public static void Begin(Session session, Hello hello)
    {
        session.IsThin = hello.IsThin;
        session.Prediction = hello.Prediction > PredictionLevel.None ? PredictionLevel.None : hello.Prediction;
    }

    /// <summary>Changes what a client is sent, and tells it. A thin one has loaded the game's rules.</summary>
    public void Request(Session session, PredictionLevel level)
    {
        if (level < session.Prediction)
        {
            var state = session.PartState<State>();
            if (time.NowMs() < state.RiseDueMs)
                return;
            state.RiseDueMs = time.NowMs() + RiseIntervalMs;
        }

        if (session.IsThin || level != session.Prediction)
            Change(session, level);
        sender.SendInParts(session, Kind.Prediction, [(byte)level]);
    }

    private void Change(Session session, PredictionLevel level)
    {
        var wasThin = session.IsThin;
        var hasSimulated = RollbackMatch.Simulates(session);
        session.IsThin = false;
        session.Prediction = level;
        if (session.Seat.Handle != 0)
            bodies.Interest.SetThin(session.Seat.Handle, isThin: false);
        pace.Decide(session, time.NowMs());
        rollback?.ChangeView(session, hasSimulated);
        neighbours.ListNeighbours(session);

        // Each seat continues from the server's state.
        for (var number = 0; number < ProtocolLimits.SeatsMax; number++)
            session.FindSeat(number)?.Inputs?.Correction.Request();
        bodies.StayBusy();
        if (wasThin)
            links.WarnOfStrangers(session);
        if (links.HasMesh)
            neighbours.Reintroduce(session);
    }

    private sealed class State
    {
        /// <summary>When its level may rise again.</summary>
        public long RiseDueMs { get; set; }
    }
}
