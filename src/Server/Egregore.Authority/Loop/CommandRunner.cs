using Egregore.Authority.Faults;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Authority.Shared;
using Egregore.Authority.Telemetry;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Loop;

/// <summary>
/// Runs the commands that connections have queued, and charges the time to their addresses. A player who is moving to
/// another zone gets no answer: its client sends the message again there.
/// </summary>
internal sealed class CommandRunner(WorldAuthority world, CommandQueue queue, AddressBudgets budgets, TimeProvider time)
{
    private const string Dropped = "the server failed while it ran this call, so the call was dropped";

    private readonly Transactor _transactor = world.Transactor;
    private long _receivedMs;

    public void RunQueued(long nowMs)
    {
        var totalMs = 0.0;
        while (queue.TryTake(out var command, isDraining: world.Loop.IsFinishing))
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

            totalMs += ChargeLoopTime(command.Connection.Address, started);
            if (totalMs >= WorldLoop.TurnMs && !world.Loop.IsFinishing)
            {
                world.Loop.Wake();
                return;
            }
        }
    }

    /// <summary>Receives a reducer call. In a game with ticks, it waits for its tick.</summary>
    public void OnCall(Session session, ReadOnlySpan<byte> payload, bool isExcess, long nowMs)
    {
        if (!isExcess && world.Uploads.TryBegin(session, payload, nowMs))
            return;
        if (world.Motion is { Ticks.HasTicks: true } && !session.IsSpectator)
            world.Motion.Ticks.ReceiveCall(session, payload, isExcess, _receivedMs);
        else
            RunCall(session, payload, isExcess, nowMs);
    }

    public void OnPiece(Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (world.Uploads.Receive(session, payload, _receivedMs) is { } call)
            OnCall(session, call.ToArray(), isExcess: false, nowMs);
    }

    /// <summary>Runs or refuses a call whose tick has come.</summary>
    public void RunHeldCall(Session session, ReadOnlySpan<byte> payload, bool isExcess)
    {
        var (started, tickMs) = (time.GetTimestamp(), _transactor.HostTimeMs);
        // A kicked player's next call must not run.
        world.Departures.RemoveKicked(tickMs);
        if (!session.IsOpen)
            return;
        world.Accounts.Restore(session, tickMs);
        RunCall(session, payload, isExcess, tickMs);
        ChargeLoopTime(session.Connection?.Address ?? session.Address, started);
    }

    /// <summary>Whether a player's held calls have to wait, as its queued commands do.</summary>
    public bool HasUsedLoopTime(Session session) =>
        !world.Loop.IsFinishing && budgets.HasUsedLoopTime(session.Connection?.Address ?? session.Address);

    /// <summary>Charges the time of a player's steps, so that expensive inputs are postponed as calls are.</summary>
    public void ChargeSteps(Session session)
    {
        // A charge takes locks, so short steps add up first.
        if (session.Avatar is not { Work.TotalMilliseconds: >= 1 and var ms } avatar)
            return;
        avatar.Work = default;
        budgets.ChargeLoopTime(
            session.Connection?.Address ?? session.Address,
            Math.Min(ms, AddressBudgets.CommandMsMax)
        );
    }

    public void OnModuleMessage(Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (ModuleMessageView.TryRead(payload, out var message) != VerifyError.None)
            return;
        if (world.Modules.Find(message.NameUtf8) is not { } module)
        {
            ServerMeter.Refused(RefusalCode.UnknownTarget);
            var text = "the server has no module of that name";
            var refusal = new Refusal { Code = RefusalCode.UnknownTarget, Text = text };
            world.Sender.Send(session, Kind.Refusal, refusal.ToArray());
        }
        else if (!module.TryReceive(session.Peer, message.Body, nowMs))
        {
            var text = $"module {module.ModuleName} failed";
            session.Connection?.Refuse(RefusalCode.Internal, text, CloseStatus.InternalError);
        }
    }

    private void Run(in Command command, long nowMs)
    {
        _receivedMs = command.ReceivedMs;
        if (world.Seats is not null && IsPlay(command))
        {
            (command.Session?.Owner ?? command.Session)?.ActiveMs = nowMs;
            world.Status.OnPlay(nowMs);
        }

        switch (command.Type)
        {
            case CommandType.Hello:
                world.Admission.OnHello(command.Connection, command.VerifiedHello!);
                break;
            case CommandType.Closed:
                world.Departures.OnClosed(command.Connection);
                break;
            case CommandType.Message
                when command.Session is { IsOpen: true } session && session.Connection == command.Connection:
                world.Accounts.Restore(session, nowMs);
                MessageKinds.Find(command.Kind)!.OnLoop!(world, session, command.Payload, nowMs);
                break;
            case CommandType.Inputs when command.Session?.Connection == command.Connection:
                var ticks = world.Motion!.Ticks;
                var inputs =
                    command.Kind == Kind.Inputs
                        ? command.Payload
                        : ticks.Rollback!.ReceiveDigest(command.Session, command.Payload);
                ticks.ReceiveInputs(command.Session, command.Sequence, inputs, _receivedMs);
                break;
            case CommandType.Excess when command.Session?.Connection == command.Connection:
                MessageKinds.Find(command.Kind)!.OnExcess!(world, command.Session, command.Payload, nowMs);
                break;
        }

        // A kicked player's next call must not run.
        world.Departures.RemoveKicked(nowMs);
    }

    /// <summary>Whether a command comes from a person. Idle clients send pings, reports and empty inputs.</summary>
    private bool IsPlay(in Command command) =>
        command.Type switch
        {
            CommandType.Message => command.Kind is Kind.Call or Kind.Chat or Kind.Module or Kind.Camera,
            CommandType.Inputs => command
                .Payload[^world.Definition.Motion!.InputSizeBytes..]
                .ContainsAnyExcept((byte)0),
            _ => false,
        };

    private void RunCall(Session session, ReadOnlySpan<byte> payload, bool isExcess, long nowMs)
    {
        world.Statistics?.Calls += isExcess ? 0 : 1;
        if (world.Waiting.Has(session) || !TryRunCall(session, payload, isExcess, nowMs))
            Postpone(session, payload.ToArray(), isExcess);
    }

    /// <summary>Queues a call that waits for shared rows, or behind one that does.</summary>
    private void Postpone(Session session, byte[] payload, bool isExcess)
    {
        var id = session.Id;
        world.Waiting.Add(session, Retry, outcome =>
        {
            if (outcome.Code != RefusalCode.None && session.Id == id)
                Decline(session, payload, outcome.Code, outcome.Text);
        });

        CallOutcome Retry()
        {
            var (started, nowMs) = (time.GetTimestamp(), world.NowMs);
            world.Departures.RemoveKicked(nowMs);
            // A reloaded page has a new session, and has forgotten the call.
            if (!session.IsOpen || session.Id != id)
                return default;
            world.Accounts.Restore(session, nowMs);
            var rewind =
                world.Motion is { Ticks.HasTicks: true } && !session.IsSpectator ? world.Motion.Ticks.Rewind : null;
            rewind?.Begin(session, payload);
            var hasRun = TryRunCall(session, payload, isExcess, nowMs);
            rewind?.End();
            ChargeLoopTime(session.Connection?.Address ?? session.Address, started);
            return hasRun ? default : SharedLink.Waiting;
        }
    }

    /// <summary>Returns false if the call has to wait for shared rows.</summary>
    private bool TryRunCall(Session session, ReadOnlySpan<byte> payload, bool isExcess, long nowMs)
    {
        if (!isExcess && world.Zone?.IsLeaving(session) == true)
            return true;
        try
        {
            if (CallRefusal(session, payload, isExcess) is not var (code, text))
                return _transactor.Calls.Submit(session.Id, payload, nowMs);
            Decline(session, payload, code, text);
            return true;
        }
        // It may have been postponed, or have come in pieces.
        catch (Exception e) when (MessageFaultException.ShouldWrap(e))
        {
            throw new MessageFaultException(FaultedMessage.Of(session, Kind.Call, payload), e);
        }
    }

    private void Decline(Session session, ReadOnlySpan<byte> payload, RefusalCode code, string text)
    {
        if (!session.IsMoving && CallRequestView.TryRead(payload, out var call) == VerifyError.None)
            _transactor.Calls.Decline(session.Id, call.Request, code, text);
    }

    /// <summary>Why a call may not run, although its session is open; null if it may.</summary>
    private (RefusalCode Code, string Text)? CallRefusal(Session session, ReadOnlySpan<byte> payload, bool isExcess) =>
        isExcess ? (RefusalCode.RateLimited, "too many reducer calls")
        : world.Room.ClosedBecause is { } reason ? (RefusalCode.RoomClosed, reason)
        : CallRequestView.TryRead(payload, out var call) != VerifyError.None ? null
        : world.Faults.IsDropped(session.Id, call.Request) ? (RefusalCode.Internal, Dropped)
        : session.FindSeat(call.Seat) is null ? (RefusalCode.Rejected, "This seat is not in the game.")
        : session.IsSpectator
        && world.Definition.FindReducer(call.Reducer) is { IsInternal: false, IsForSpectators: false } reducer
            ? (RefusalCode.Rejected, $"Spectators cannot call {reducer.Name}.")
        : null;

    /// <summary>Charges an address for the loop's time since a timestamp, and returns that in milliseconds.</summary>
    private double ChargeLoopTime(string address, long started)
    {
        var ms = Math.Min(time.GetElapsedTime(started).TotalMilliseconds, AddressBudgets.CommandMsMax);
        budgets.ChargeLoopTime(address, ms);
        return ms;
    }
}
