using Egregore.Protocol;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core.Calling;

/// <summary>
/// Runs or refuses players' reducer calls, in the order of each session. A player who is moving to another zone gets
/// no answer: its client sends the call again there.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class CallRunner(
    WorldSettings settings,
    Transactor transactor,
    RoomState room,
    WaitingCalls waiting,
    FaultHistory faults,
    AccountSync accounts,
    Kicks kicks,
    LagCompensation rewind,
    ZoneRunner? zone,
    LoopTime loopTime,
    TimeProvider time
)
{
    private const string Dropped = "the server failed while it ran this call, so the call was dropped";

    /// <summary>The calls within the rate limit since the start.</summary>
    public long Count { get; private set; }

    /// <summary>Whether a player's held calls have to wait, as its queued commands do.</summary>
    public bool HasUsedLoopTime(Session session) => loopTime.IsUsedUp(session.CurrentAddress);

    /// <summary>Runs a call as part of the command that has brought it.</summary>
    public void Run(Session session, ReadOnlySpan<byte> request, bool isExcess, long nowMs)
    {
        Count += isExcess ? 0 : 1;
        if (waiting.Has(session) || !TryRun(session, request, isExcess, nowMs))
            Postpone(session, request.ToArray(), isExcess);
    }

    /// <summary>Runs a call whose tick has come, and charges its time.</summary>
    public void RunHeld(Session session, ReadOnlySpan<byte> request, bool isExcess)
    {
        var started = time.GetTimestamp();
        var tickMs = transactor.HostTimeMs;
        // A kicked player's next call must not run.
        kicks.Execute(tickMs);
        if (!session.IsOpen)
            return;
        accounts.Restore(session, tickMs);
        Run(session, request, isExcess, tickMs);
        loopTime.Charge(session.CurrentAddress, started);
    }

    /// <summary>Queues a call that waits for shared rows, or behind one that does.</summary>
    private void Postpone(Session session, byte[] request, bool isExcess)
    {
        var id = session.Id;
        waiting.Add(session, Retry, outcome =>
        {
            if (outcome.Code != RefusalCode.None && session.Id == id)
                Decline(session, request, outcome.Code, outcome.Text);
        });

        CallOutcome Retry()
        {
            var started = time.GetTimestamp();
            var nowMs = time.NowMs();
            kicks.Execute(nowMs);
            // A reloaded page has a new session, and has forgotten the call.
            if (!session.IsOpen || session.Id != id)
                return default;
            accounts.Restore(session, nowMs);
            var rewinds = settings.HasTicks && !session.IsSpectator;
            if (rewinds)
                rewind.Begin(session, request);
            var hasRun = TryRun(session, request, isExcess, nowMs);
            if (rewinds)
                rewind.End();
            loopTime.Charge(session.CurrentAddress, started);
            return hasRun ? default : SharedLink.Waiting;
        }
    }

    /// <summary>Returns false if the call has to wait for shared rows.</summary>
    private bool TryRun(Session session, ReadOnlySpan<byte> request, bool isExcess, long nowMs)
    {
        if (!isExcess && zone?.IsLeaving(session) == true)
            return true;
        try
        {
            if (RefusalOf(session, request, isExcess) is not var (code, text))
                return transactor.Calls.Submit(session.Id, request, nowMs);
            Decline(session, request, code, text);
            return true;
        }
        // It may have been postponed, or have come in pieces.
        catch (Exception e) when (MessageFaultException.ShouldWrap(e))
        {
            throw new MessageFaultException(FaultedMessage.Of(session, Kind.Call, request), e);
        }
    }

    private void Decline(Session session, ReadOnlySpan<byte> request, RefusalCode code, string text)
    {
        if (!session.IsMoving && CallRequestView.TryRead(request, out var call) == VerifyError.None)
            transactor.Calls.Decline(session.Id, call.Request, code, text);
    }

    /// <summary>Why a call may not run, although its session is open; null if it may.</summary>
    private (RefusalCode Code, string Text)? RefusalOf(Session session, ReadOnlySpan<byte> request, bool isExcess)
    {
        if (isExcess)
            return (RefusalCode.RateLimited, "too many reducer calls");
        if (room.ClosedBecause is { } reason)
            return (RefusalCode.RoomClosed, reason);
        // The transactor answers a malformed call.
        if (CallRequestView.TryRead(request, out var call) != VerifyError.None)
            return null;
        if (faults.IsDropped(session.Id, call.Request))
            return (RefusalCode.Internal, Dropped);
        if (session.FindSeat(call.Seat) is null)
            return (RefusalCode.Rejected, "This seat is not in the game.");
        var reducer = session.IsSpectator ? settings.Definition.FindReducer(call.Reducer) : null;
        return reducer is { IsInternal: false, IsForSpectators: false }
            ? (RefusalCode.Rejected, $"Spectators cannot call {reducer.Name}.")
            : null;
    }
}
