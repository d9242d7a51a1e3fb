using Egregore.Authority.Rollback;
using Egregore.Authority.Sessions;
using Egregore.Wire;

namespace Egregore.Authority.Movement;

// A thin client has no game rules, so it draws the server's positions, also that of its own player.
internal sealed partial class MotionHost
{
    // Each rise costs a keyframe, and allows a fall, which costs all rows. A client repeats an ignored request.
    private const int RiseIntervalMs = 3_000;

    /// <summary>Changes what a client is sent, and tells it. A thin one has loaded the game's rules.</summary>
    public void SetPrediction(Session session, PredictionLevel level)
    {
        if (level < session.Prediction)
        {
            if (_world.NowMs < session.PredictionRiseDueMs)
                return;
            session.PredictionRiseDueMs = _world.NowMs + RiseIntervalMs;
        }

        if (session.IsThin || level != session.Prediction)
            ChangePrediction(session, level);
        _world.Sender.SendInParts(session, Kind.Prediction, [(byte)level]);
    }

    /// <summary>Each message costs a slow device more than its contents do, so it gets few.</summary>
    private void Pace(Session session, long nowMs)
    {
        if (nowMs >= session.NextTurnMs(session.UpdatedMs, ProtocolLimits.UnpredictedUpdateMs))
            session.UpdatedMs = nowMs;
        _world.Transactor.Sessions.Find(session.Id)?.Viewer.IsPaused = session.IsPaused(nowMs);
    }

    private void ChangePrediction(Session session, PredictionLevel level)
    {
        var (wasThin, hasSimulated) = (session.IsThin, RollbackMatch.Simulates(session));
        (session.IsThin, session.Prediction) = (false, level);
        if (session.Handle != 0)
            _interest.SetThin(session.Handle, isThin: false);
        Pace(session, _world.NowMs);
        Ticks.Rollback?.ChangeView(session, hasSimulated);
        if (_hasNearbyTables && session.Handle != 0)
            ListNeighbours(session);

        // Each seat continues from the server's state.
        for (byte number = 0; number < ProtocolLimits.SeatsMax; number++)
            (session.FindSeat(number) ?? session).Inputs?.NeedsCorrection = true;
        StayBusy();
        if (wasThin)
            _world.Links.WarnOfStrangers(session);
        if (HasMesh)
            Reintroduce(session);
    }

    /// <summary>
    /// After a player's client has changed, sends its viewers its name and whether they can link to it.
    /// </summary>
    public void Reintroduce(Session session)
    {
        if (Introduce(session) is not { } neighbour)
            return;
        var message = new Neighbours { Peers = [neighbour] }.ToArray();
        foreach (var viewer in _world.Sessions.All)
        {
            if (Sees(viewer, session))
                _world.Sender.Send(viewer, Kind.Neighbours, message);
        }
    }

    private void SendOwnState(Session session)
    {
        session.HasUnsentState = false;
        var position = _motion.Position(session.LastState);
        var velocity = _interest.BodyOf(session.Handle).Velocity;
        var own = new OwnState
        {
            Tick = TickOf(session),
            State = (byte[])[.. session.LastState, (byte)session.Marks],
            X = position.RawX,
            Y = position.RawY,
            Z = position.RawZ,
            VelocityX = velocity[0],
            VelocityY = velocity[_motion.IsFlat ? 2 : 1],
            VelocityZ = velocity[_motion.IsFlat ? 1 : 2],
        };
        session.Send(Kind.OwnState, _frame.AsSpan(0, own.Write(_frame)));
    }
}
