using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Replication;

/// <summary>
/// Sends a client without prediction few updates. It is on a slow device, where each message costs more than its
/// contents do.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class UpdatePace(Transactor transactor)
{
    /// <summary>Whether a session's states and rows wait for its next update.</summary>
    public static bool IsPaused(Session session, long nowMs) =>
        session.Prediction == PredictionLevel.None && session.Device.PartState<State>().UpdatedMs != nowMs;

    /// <summary>Decides whether a session gets an update at this time.</summary>
    public void Decide(Session session, long nowMs)
    {
        var state = session.PartState<State>();
        if (nowMs >= session.NextTurnMs(state.UpdatedMs, ProtocolLimits.UnpredictedUpdateMs))
            state.UpdatedMs = nowMs;
        transactor.Sessions.Find(session.Id)?.Viewer.IsPaused = IsPaused(session, nowMs);
    }

    private sealed class State
    {
        public long UpdatedMs { get; set; }
    }
}
