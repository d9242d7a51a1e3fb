using Egregore.Protocol;
using Egregore.Server.Core.Effects;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Faults;

/// <summary>Why a world's loop has ended without being asked to.</summary>
/// <param name="Exception">A bug, or a <see cref="JournalStoreException"/> for a deliberate stop.</param>
/// <param name="Message">The client's message that was running; null if none was.</param>
internal sealed record WorldFault(Exception Exception, FaultedMessage? Message)
{
    /// <summary>Whether another process has taken the world over.</summary>
    public bool IsTaken => Exception is JournalStoreException { IsTaken: true };

    /// <summary>The scheduled call that was running; null if none was.</summary>
    public ScheduledCall? Scheduled { get; init; }

    /// <summary>What was running, for the log.</summary>
    public string Running =>
        Scheduled is { } call ? $"a scheduled call of {call.Reducer}" : Message?.ToString() ?? "no client's message";

    public static WorldFault Of(Exception exception, ScheduledCall? scheduled) =>
        exception switch
        {
            JournalStoreException => new(exception, null),
            // A due call may run ahead of a client's message, which is not to blame for it.
            _ when scheduled is not null => new(Unwrap(exception), null) { Scheduled = scheduled },
            _ => new(Unwrap(exception), (exception as MessageFaultException)?.Running),
        };

    private static Exception Unwrap(Exception exception) =>
        exception is MessageFaultException ? exception.InnerException! : exception;
}

/// <summary>A client's message that was running when its world faulted.</summary>
/// <param name="Player">Its sender. For a further seat, that is the device's own player.</param>
/// <param name="Address">Its sender's address, which is never shown.</param>
/// <param name="Kind"><see cref="Kind.None"/> for the end of a connection.</param>
internal sealed record FaultedMessage(PeerId Player, string Address, Kind Kind)
{
    private const int ReducerLengthMax = 64;

    /// <summary>For a reducer call: the name that the client has sent.</summary>
    public string Reducer { get; init; } = "";

    /// <summary>For a session's reducer call: that session and the request's number, which start at 1.</summary>
    public (ulong Session, uint Request) Call { get; init; }

    public static FaultedMessage Of(in Command command) =>
        command.VerifiedHello is { } hello ? Of(command.Connection, hello)
        : (command.Session ?? command.Connection.Session) is { } session ? Of(session, command.Kind, command.Payload)
        : new(default, command.Connection.Address, command.Kind);

    public static FaultedMessage Of(Connection connection, VerifiedHello hello) =>
        new((connection as SeatConnection)?.Owner.Peer ?? hello.Peer, connection.Address, Kind.Hello);

    public static FaultedMessage Of(Session session, Kind kind, ReadOnlySpan<byte> payload)
    {
        var message = new FaultedMessage(session.Device.Peer, session.CurrentAddress, kind);
        if (kind != Kind.Call || CallRequestView.TryRead(payload, out var call) != VerifyError.None)
            return message;
        var reducer = GameLogWriter.Clean(call.Reducer, ReducerLengthMax);
        return message with { Reducer = reducer, Call = (session.Id, call.Request) };
    }

    public override string ToString() =>
        Kind switch
        {
            Kind.None => $"the disconnect of player {Player}",
            Kind.Call => $"call {Call.Request} of {Reducer} from player {Player}",
            _ => $"a message of kind {Kind} from player {Player}",
        };
}

/// <summary>
/// Carries an exception to the world's loop, with the message that was running. Wrapping costs nothing until something
/// throws, so each place that runs a client's message does it.
/// </summary>
internal sealed class MessageFaultException(FaultedMessage running, Exception cause) : Exception(cause.Message, cause)
{
    public FaultedMessage Running => running;

    /// <summary>False if an inner message has the blame already, or if storage has failed.</summary>
    public static bool ShouldWrap(Exception exception) =>
        exception is not (MessageFaultException or JournalStoreException);
}
