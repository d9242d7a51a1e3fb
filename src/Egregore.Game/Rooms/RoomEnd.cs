namespace Egregore;

/// <summary>Why a room ends.</summary>
public enum RoomEndReason
{
    /// <summary>The game has called <see cref="Rooms.CloseRoom"/>.</summary>
    Closed = 0,

    /// <summary>It has been empty for as long as it is stored. A match expires as soon as everybody has left.</summary>
    Expired = 1,

    /// <summary>An operator has ended it.</summary>
    Operator = 2,
}

/// <summary>What <c>OnRoomEnd</c> is told.</summary>
public sealed class RoomEnd
{
    internal RoomEnd(RoomEndReason reason, string text, IReadOnlyList<UnrunCall> calls)
    {
        Reason = reason;
        Text = text;
        Calls = calls;
    }

    /// <summary>Why the room ends.</summary>
    public RoomEndReason Reason { get; }

    /// <summary>What its players were told when it was closed.</summary>
    public string Text { get; }

    /// <summary>
    /// The scheduled calls that will never run by themselves, in their order: those that other scheduled calls have
    /// made since the room was closed, and all that were pending if an operator has ended it.
    /// </summary>
    public IReadOnlyList<UnrunCall> Calls { get; }
}

/// <summary>A scheduled call whose room ends before its time.</summary>
public sealed class UnrunCall
{
    private readonly ReducerCall _call;

    internal UnrunCall(ReducerCall call, ScheduledId id)
    {
        _call = call;
        Id = id;
    }

    /// <summary>Its id, with the time at which it is due.</summary>
    public ScheduledId Id { get; }

    /// <summary>The name of its reducer, as in <c>pay_winner</c>.</summary>
    public string Reducer => _call.Reducer;

    /// <summary>Runs it now, within the transaction of <c>OnRoomEnd</c>.</summary>
    /// <returns>False if its reducer has rejected it.</returns>
    /// <exception cref="ReducerRejectedException">The reducer has changed rows, and then rejected the call.</exception>
    public bool Run(ReducerContext ctx) => ctx.TryRun(_call);
}
