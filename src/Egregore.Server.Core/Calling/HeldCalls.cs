using System.Buffers;
using Egregore.Protocol;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Rollback;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Calling;

/// <summary>Holds players' reducer calls until the start of their ticks. A late one runs in the next tick.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class HeldCalls(MotionClock clock, CallRunner runner, InputReceiver inputs, LagCompensation rewind)
{
    // In the order of arrival. The rate limits bound them, and so does an address's share of the loop.
    private readonly List<HeldCall> _calls = [];

    public bool IsEmpty => _calls.Count == 0;

    /// <param name="session">The sender.</param>
    /// <param name="request">A <see cref="CallRequest"/>, not yet validated.</param>
    /// <param name="isExcess">Whether it is over the rate limit. Its refusal must not overtake earlier calls.</param>
    /// <param name="arrivedMs">When it reached the socket.</param>
    public void Add(Session session, ReadOnlySpan<byte> request, bool isExcess, long arrivedMs)
    {
        var nextTick = clock.TickAt(arrivedMs) + 1;
        var isValid = CallRequestView.TryRead(request, out var call) == VerifyError.None;
        // A client sends the inputs of missed ticks first. After a call, it must not choose them any more.
        var caller = session.FindSeat(isValid ? call.Seat : 0) ?? session;
        inputs.EndCatchUp(caller);
        var tick = isValid ? MotionClock.Expand(call.Tick, nextTick) : nextTick;
        if (tick < nextTick || clock.TimeOf(tick) > arrivedMs + ProtocolLimits.LeadMsMax)
            tick = nextTick;
        var state = session.PartState<State>();
        state.EarliestTick = Math.Max(state.EarliestTick, tick);
        var rented = ArrayPool<byte>.Shared.Rent(request.Length);
        request.CopyTo(rented);
        _calls.Add(new HeldCall(session, caller, state.EarliestTick, new(rented, 0, request.Length), isExcess));
    }

    /// <summary>Runs the calls that may run in a tick.</summary>
    public void RunDue(long tick) => Dequeue(only: null, runsThem: true, tick);

    /// <summary>Runs a session's calls without waiting, because their tick will not come for it.</summary>
    public void RunAllOf(Session session) => Dequeue(session, runsThem: true, tick: 0);

    /// <summary>Discards a session's calls, because its new connection sends them again.</summary>
    public void Discard(Session session)
    {
        Dequeue(session, runsThem: false, tick: 0);
        var state = session.PartState<State>();
        state.EarliestTick = 0;
        state.PostponedTick = 0;
    }

    /// <summary>Dequeues one player's calls, or else all calls that may run in a tick.</summary>
    private void Dequeue(Session? only, bool runsThem, long tick)
    {
        var kept = 0;
        for (var i = 0; i < _calls.Count; i++)
        {
            var call = _calls[i];
            if (only is null ? !MayRun(call, tick) : call.Session != only)
            {
                _calls[kept++] = call;
                continue;
            }

            if (runsThem)
                Run(call, tick);
            ArrayPool<byte>.Shared.Return(call.Request.Array!);
        }

        _calls.RemoveRange(kept, _calls.Count - kept);
    }

    private void Run(in HeldCall call, long tick)
    {
        try
        {
            rewind.Begin(call.Session, call.Request);
            runner.RunHeld(call.Session, call.Request, call.IsExcess);
            rewind.End();
            call.Caller.Inputs!.VerifyCall(tick, call.Request);
            RollbackMatch.OnCall(call.Session);
        }
        catch (Exception e) when (MessageFaultException.ShouldWrap(e))
        {
            throw new MessageFaultException(FaultedMessage.Of(call.Session, Kind.Call, call.Request), e);
        }
    }

    private bool MayRun(in HeldCall call, long tick)
    {
        if (call.Tick > tick)
            return false;
        var state = call.Session.PartState<State>();
        if (runner.HasUsedLoopTime(call.Session))
            state.PostponedTick = tick;
        return state.PostponedTick != tick;
    }

    /// <param name="Session">The device that has sent it.</param>
    /// <param name="Caller">That session, or one of its local players.</param>
    /// <param name="Tick">When it runs.</param>
    /// <param name="Request">Rented bytes.</param>
    /// <param name="IsExcess">Whether it is refused.</param>
    private readonly record struct HeldCall(
        Session Session,
        Session Caller,
        long Tick,
        ArraySegment<byte> Request,
        bool IsExcess
    );

    private sealed class State
    {
        /// <summary>The earliest tick for its next call. A session's calls keep their order.</summary>
        public long EarliestTick { get; set; }

        /// <summary>The last tick in which its calls had to wait for its address's share of the loop.</summary>
        public long PostponedTick { get; set; }
    }
}
