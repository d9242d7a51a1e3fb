using Egregore.World;

namespace Egregore;

/// <content>Scheduled calls: timers and appointments.</content>
public sealed partial class ReducerContext
{
    /// <summary>The new times of the scheduled calls that an outage or a save has moved, by number.</summary>
    internal const string MovedCallsName = "$moved_calls";

    private int _scheduled;
    private int _scheduledMax;

    // What the transaction continues: a call in an open or a closed room, or the room's end.
    private RoomPhase _phase;
    private bool _isLast;

    /// <summary>The rows of the scheduled calls that do not count against their limit: failed effects.</summary>
    internal int UncountedCalls { get; set; }

    /// <summary>
    /// Schedules a reducer call for a world time, in milliseconds. It runs in its own transaction, at once if the time
    /// has passed. An outage postpones the calls that are due soon, and keeps their order. Does nothing in a
    /// prediction.
    /// </summary>
    /// <param name="call">As in <c>Calls.Respawn(id)</c>.</param>
    /// <param name="atMs">When it is due.</param>
    /// <param name="home">
    /// Matters only in a game with zones. Default: the call's first <see cref="PeerId"/> argument, or else the zone.
    /// </param>
    /// <returns>The call's id, for <see cref="Cancel"/>.</returns>
    /// <exception cref="ReducerRejectedException">
    /// The limit of scheduled calls is reached, or the call's home is a player of another zone.
    /// </exception>
    /// <exception cref="InvalidOperationException">The room is ending, and the call is not due at once.</exception>
    /// <example><code>ctx.Schedule(Calls.Respawn(id), ctx.WorldTimeMs + 5_000);</code></example>
    public ScheduledId Schedule(ReducerCall call, long atMs, CallHome? home = null) =>
        AddCall(ScheduledCalls.RowOf(call, atMs), home?.Player ?? call.Player);

    /// <summary>
    /// Schedules a reducer call that never moves, such as a daily reset. It runs at its time on the wall clock, or at
    /// once after an outage that has covered it.
    /// </summary>
    /// <inheritdoc cref="Schedule" path="/*[not(self::summary or self::example)]"/>
    /// <example><code>
    /// ctx.ScheduleAppointment(Calls.Respawn(id), (ctx.WorldTimeMs / 86_400_000 + 1) * 86_400_000);
    /// </code></example>
    public ScheduledId ScheduleAppointment(ReducerCall call, long atMs, CallHome? home = null) =>
        AddCall(ScheduledCalls.RowOf(call, atMs) with { IsAppointment = true }, home?.Player ?? call.Player);

    /// <summary>Cancels a scheduled call. Returns false if it is not scheduled, or in a prediction.</summary>
    public bool Cancel(ScheduledId id)
    {
        if ((Db.Find(MovedCallsName) as Table<ScheduledCall, ulong>)?.Find(id.Number) is { } moved)
            id = id with { AtMs = moved.At };
        return !IsPrediction && (Db.Unschedule(id) || Db.Unschedule(id with { AtMs = ScheduledCalls.Hold(id.AtMs) }));
    }

    /// <summary>Numbers a call, and stores it.</summary>
    internal ScheduledId AddCall(ScheduledCall call, PeerId home)
    {
        RequireReducer("ctx.Schedule");
        if (IsPrediction)
            return default;
        var calls = Db.Table(Db.Definition.Scheduled);
        if (_scheduled >= 0xFFFF)
            throw new ReducerRejectedException("too many scheduled calls at once");
        if (calls.Count - UncountedCalls >= _scheduledMax)
            throw new ReducerRejectedException($"more than {_scheduledMax} scheduled calls in the world");
        var partitionBits = Db.Partition?.CallNumberBits() ?? 0;
        var id = new ScheduledId(call.At, partitionBits ^ ((Transaction << 16) | (uint)_scheduled++));
        var row = ForPhase(call) with { Id = id.Number };
        calls.Insert(row);
        Db.SetHome(ScheduledCalls.IdOf(row), home);
        return id;
    }

    /// <summary>
    /// Says that the transaction continues a scheduled call or an effect. If the room is closed already, what it
    /// schedules goes to <c>OnRoomEnd</c>, so that no chain keeps the room from ending.
    /// </summary>
    internal void Continue(ScheduledCall? call)
    {
        // The rules learn nothing from this read.
        var secrets = (Db.UsedSecret, Db.HasOpenedHiddenRows);
        _phase = Db.Definition.PhaseOf?.Invoke(Db) ?? RoomPhase.Open;
        _isLast = call?.IsLast == true;
        (Db.UsedSecret, Db.HasOpenedHiddenRows) = secrets;
    }

    private void BeginTimers(int scheduledMax)
    {
        _scheduled = 0;
        _scheduledMax = scheduledMax;
        _phase = RoomPhase.Open;
    }

    /// <summary>A call that is due at once, as that of <see cref="OnServer"/>, belongs to the one before it.</summary>
    private ScheduledCall ForPhase(ScheduledCall call)
    {
        if (_phase == RoomPhase.Open || ScheduledCalls.IsOfEngine(call))
            return call;
        if (call.At <= WorldTimeMs && !_isLast)
            return call with { IsLast = true };
        if (_phase == RoomPhase.Closed)
            return call with { At = ScheduledCalls.Hold(call.At) };
        throw new InvalidOperationException(
            $"The room is ending, so {call.Reducer} would never run. Do its work now, or skip it if ctx.IsRoomClosed()."
        );
    }
}
