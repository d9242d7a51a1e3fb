using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>Receives the messages and errors of a <see cref="Transactor"/>, on its thread.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITransactorOutput
{
    /// <summary>
    /// Sends a message to a session: the payload of an envelope of that kind (CallResult, Delta, Event, Refusal).
    /// </summary>
    /// <param name="session">The session's id. The session may already have ended.</param>
    /// <param name="kind">The envelope's kind.</param>
    /// <param name="payload">Valid during the call only: the host copies it into the session's own buffer.</param>
    void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload);

    /// <summary>Like <see cref="Send"/>, for an event. Its envelope's sequence number holds the timing.</summary>
    void SendEvent(ulong session, EventTiming timing, ReadOnlySpan<byte> payload) => Send(session, Kind.Event, payload);

    /// <summary>
    /// A reducer threw an exception other than a rejection, which is a bug in the game. Its transaction was rolled
    /// back.
    /// </summary>
    void ReducerFailed(string reducer, Exception exception);

    /// <summary>A scheduled call, a run of a loop or OnLeave was rejected. It has no caller to notify.</summary>
    void ReducerRejected(string reducer, string reason) { }

    /// <summary>A hook or a run of a loop cannot wait for the shared tables any longer, and will never run.</summary>
    void CallLost(string reducer, PeerId sender, string reason) { }

    /// <summary>
    /// A table's visibility rule threw, which is a bug in the game. The row is hidden from that viewer.
    /// </summary>
    void VisibilityFailed(string table, Exception exception) { }

    /// <summary>The game's <c>SightOf</c> threw, which is a bug in the game. The seat has the default ranges.</summary>
    void SightFailed(Exception exception) { }

    /// <summary>A reducer's observation of a player, for the host's cheat detectors.</summary>
    /// <param name="session">The session's id.</param>
    /// <param name="hitAfterMs">The value passed to <see cref="ReducerContext.ReportHit"/>, or null.</param>
    /// <param name="wasVisible">The value passed to <see cref="ReducerContext.ReportTarget"/>, or null.</param>
    void ObservationReported(ulong session, int? hitAfterMs, bool? wasVisible) { }
}
