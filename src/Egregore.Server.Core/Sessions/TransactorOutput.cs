using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Sessions;

/// <summary>Passes what the <see cref="Transactor"/> produces on to sessions and to the log.</summary>
internal sealed class TransactorOutput(SessionTable sessions, SessionSender sender, WorldLog log)
    : ITransactorOutput,
        IPartOutput
{
    /// <summary>Raised when a reducer reports how quickly a player hit, or whether it could see its target.</summary>
    public event Action<Session, int?, bool?>? Observed;

    public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
    {
        if (sessions.Find(session) is not { } found)
            return;
        if (kind is Kind.Delta or Kind.CallResult && payload.Length > SessionSender.PartBytesMax)
            sender.SendInParts(found, kind, payload);
        else
            sender.SendOrDefer(found, kind, payload);
    }

    public bool HasRoom(ulong session) => sessions.Find(session) is { } found && sender.HasRoomFor(found);

    public void SendParts(ulong session, ReadOnlySpan<byte> bytes, bool isLast)
    {
        if (sessions.Find(session) is { } found)
            sender.ContinueDelta(found, bytes, isLast);
    }

    public void SendEvent(ulong session, EventTiming timing, ReadOnlySpan<byte> payload)
    {
        if (sessions.Find(session) is { } found)
            sender.SendOrDefer(found, Kind.Event, payload, timing.Pack());
    }

    public void ObservationReported(ulong session, int? hitAfterMs, bool? wasVisible)
    {
        if (sessions.Find(session) is { } found)
            Observed?.Invoke(found, hitAfterMs, wasVisible);
    }

    public void ReducerRejected(string reducer, string reason) => log.ReducerRejected(reducer, reason);

    public void CallLost(string reducer, PeerId sender, string reason) => log.CallLost(reducer, sender, reason);

    public void ReducerFailed(string reducer, Exception exception) => log.ReducerFailed(reducer, exception);

    public void VisibilityFailed(string table, Exception exception) =>
        log.RuleFailed($"the visibility method or the priority of the table {table}", exception);

    public void SightFailed(Exception exception) => log.RuleFailed("SightOf", exception);
}
