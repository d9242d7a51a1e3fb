using System.ComponentModel;
using Egregore.Wire;

namespace Egregore.World;

/// <summary>Takes the messages and errors of a <see cref="Transactor"/>, on its thread.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITransactorOutput
{
    /// <summary>
    /// A message for a session: the payload of an envelope of that kind (CallResult, Delta, Event, Refusal).
    /// </summary>
    /// <param name="session">Its number; it may have gone meanwhile.</param>
    /// <param name="kind">The envelope's kind.</param>
    /// <param name="payload">Valid during the call only: the host copies it into the session's own buffer.</param>
    void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload);

    /// <summary>
    /// A reducer threw something else than a rejection: a bug of the game. Its transaction left no trace.
    /// </summary>
    void ReducerFailed(string reducer, Exception exception);

    /// <summary>A scheduled call, a run of a loop or OnLeave was rejected. It has no caller to tell.</summary>
    void ReducerRejected(string reducer, string reason) { }

    /// <summary>A hook or a run of a loop cannot wait for the shared tables any longer, and will never run.</summary>
    void CallLost(string reducer, PeerId sender, string reason) { }

    /// <summary>A table's visibility rule threw: a bug of the game. The row is hidden from that viewer.</summary>
    void VisibilityFailed(string table, Exception exception) { }

    /// <summary>A reducer's observation of a player, for the host's cheat detectors.</summary>
    /// <param name="session">Its number.</param>
    /// <param name="hitAfterMs">Of <see cref="ReducerContext.NoteHit"/>, or null.</param>
    /// <param name="couldKnow">Of <see cref="ReducerContext.NoteKnowledge"/>, or null.</param>
    void Noted(ulong session, int? hitAfterMs, bool? couldKnow) { }
}
