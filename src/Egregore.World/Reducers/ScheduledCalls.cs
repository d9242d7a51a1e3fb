namespace Egregore.World;

/// <summary>How far a room is from its end.</summary>
internal enum RoomPhase
{
    /// <summary>The main world and its zones are always open.</summary>
    Open,

    /// <summary>Play is over, but the calls that were pending still run.</summary>
    Closed,

    /// <summary><c>OnRoomEnd</c> is running, or has run.</summary>
    Ended,
}

/// <summary>
/// The rows of the table of scheduled calls, which are sorted by time. It also stores what must move and migrate as a
/// call does, but never runs: those rows have times that never come.
/// </summary>
internal static class ScheduledCalls
{
    /// <summary>A time in the year 8307. No call is due at it, or later.</summary>
    public const long NeverMs = 200_000_000_000_000;

    /// <summary>
    /// Added to the time of a call that is held for <c>OnRoomEnd</c>, or of an effect that has failed.
    /// </summary>
    public const long HeldMs = 1L << 62;

    public static ScheduledCall RowOf(ReducerCall call, long atMs) =>
        new()
        {
            At = atMs,
            Reducer = call.Reducer,
            Arguments = call.Arguments,
        };

    public static ScheduledId IdOf(ScheduledCall call) => new(call.At, call.Id);

    public static bool IsOfEngine(ScheduledCall call) => call.Reducer.StartsWith('$');

    /// <summary>The time under which a call is stored while it is held.</summary>
    public static long Hold(long atMs) => HeldMs + Math.Clamp(atMs, 0, NeverMs);

    /// <summary>The time for which a call was scheduled, whether or not it is held.</summary>
    public static long DueMsOf(ScheduledCall call) => call.At >= HeldMs ? call.At - HeldMs : call.At;
}
