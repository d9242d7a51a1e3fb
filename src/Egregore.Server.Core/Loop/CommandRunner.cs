using Egregore.Protocol;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Joining;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Loop;

/// <summary>Runs the commands that connections have queued, and charges the time to their addresses.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class CommandRunner(
    WorldSettings settings,
    WorldLoop loop,
    LoopTime loopTime,
    CommandQueue queue,
    MessageHandlers handlers,
    Admission admission,
    AccountSync accounts,
    Kicks kicks,
    RoomStatus status,
    TimeProvider time
)
{
    public void RunQueued(long nowMs)
    {
        var totalMs = 0.0;
        while (queue.TryTake(out var command, isDraining: loop.IsFinishing))
        {
            var started = time.GetTimestamp();
            try
            {
                Run(command, nowMs);
            }
            catch (Exception e) when (MessageFaultException.ShouldWrap(e))
            {
                throw new MessageFaultException(FaultedMessage.Of(command), e);
            }
            finally
            {
                command.Return();
            }

            totalMs += loopTime.Charge(command.Connection.Address, started);
            if (totalMs >= WorldLoop.TurnMs && !loop.IsFinishing)
            {
                loop.Wake();
                return;
            }
        }
    }

    private void Run(in Command command, long nowMs)
    {
        if (settings.IsRoom && IsPlay(command))
        {
            RoomSeats.OnActivity(command.Session!.Device, nowMs);
            status.OnPlay(nowMs);
        }

        if (command.Type == CommandType.Hello)
            admission.OnHello(command.Connection, command.VerifiedHello!);
        else if (command.Type == CommandType.Closed)
            handlers.Departures.OnClosed(command.Connection);
        // A message of a replaced connection is dropped. The client repeats what still matters.
        else if (command.Session!.Connection == command.Connection)
            Dispatch(command, command.Session, nowMs);

        // A kicked player's next call must not run.
        kicks.Execute(nowMs);
    }

    private void Dispatch(in Command command, Session session, long nowMs)
    {
        var kind = MessageKinds.Find(command.Kind)!;
        var message = new ClientMessage(session, command.Sequence, command.Payload, command.ReceivedMs, nowMs);
        switch (command.Type)
        {
            case CommandType.Message when session.IsOpen:
                accounts.Restore(session, nowMs);
                kind.OnLoop!(handlers, message);
                break;
            case CommandType.Inputs:
                kind.OnLoop!(handlers, message);
                break;
            case CommandType.Excess:
                kind.OnExcess!(handlers, message);
                break;
        }
    }

    /// <summary>Whether a command comes from a person. Idle clients send pings, reports and empty inputs.</summary>
    private bool IsPlay(in Command command) =>
        command.Type switch
        {
            CommandType.Message => command.Kind is Kind.Call or Kind.Chat or Kind.Module or Kind.Camera,
            CommandType.Inputs => command.Payload[^settings.Motion.InputSizeBytes..].ContainsAnyExcept((byte)0),
            _ => false,
        };
}
