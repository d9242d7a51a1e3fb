namespace Egregore.Server.Core.Lifecycle;

/// <summary>The times of a room's life. All are milliseconds.</summary>
internal static class RoomPolicy
{
    /// <summary>A room wakes this long before it is due, since sweeps are a second apart.</summary>
    public const int WakeEarlyMs = 2_000;

    private const long MinuteMs = 60_000;
    private const long HourMs = 60 * MinuteMs;
    private const long DayMs = 24 * HourMs;

    /// <summary>How long a new room waits for its first player, at least.</summary>
    private const long UnopenedMs = 30_000;

    /// <summary>A room that somebody has asked for, and that nobody has entered yet.</summary>
    public static StoredRoom New(string name, string address, AuthorityOptions options, long nowMs) =>
        new(name, RoomOrigin.Of(address))
        {
            DueMs = nowMs + Math.Max(UnopenedMs, options.RoomSleepSeconds * 1_000L) + WakeEarlyMs,
            IdleSinceMs = nowMs,
            IsUnplayed = true,
        };

    /// <summary>When an open room that stays empty expires; null if it never does.</summary>
    /// <param name="room">Its record.</param>
    /// <param name="keepMinutes">The <see cref="Game.RoomKeepMinutes"/> of its own instance of the game.</param>
    /// <param name="isKept">Whether the game has marked it.</param>
    /// <param name="options">The server's options.</param>
    public static long? ExpiryOf(StoredRoom room, int? keepMinutes, bool isKept, AuthorityOptions options)
    {
        if (isKept || room.Origin == StoredRoom.ServerAddress || RoomNames.IsZone(room.Name))
            return null;
        var isMatch = RoomNames.IsForMatch(room.Name);
        var keepMs = isMatch ? 0 : Math.Min(options.RoomKeepDays * DayMs, keepMinutes * MinuteMs ?? long.MaxValue);
        // An invitation for the evening still works.
        if (room.IsUnplayed)
            keepMs = Math.Min(keepMs, DayMs);
        if (room.HasCalls)
            keepMs = Math.Max(keepMs, Math.Min(options.RoomWakeHours, isMatch ? 1 : int.MaxValue) * HourMs);
        return room.IdleSinceMs + keepMs;
    }

    /// <summary>When a room with a problem is tried again: the longer it has had it, the later.</summary>
    public static long RetryOf(StoredRoom room, long nowMs) =>
        nowMs + Math.Clamp(nowMs - room.ProblemSinceMs, MinuteMs, DayMs);

    /// <summary>
    /// A record at the start of a server, which may have a lower <c>RoomKeepDays</c>, or a release that mends a
    /// problem.
    /// </summary>
    public static StoredRoom AtStart(StoredRoom room, AuthorityOptions options) =>
        room switch
        {
            { Problem: not null } => room with { DueMs = 0 },
            { HasCalls: false, DueMs: { } dueMs } => room with
            {
                DueMs = Math.Min(dueMs, room.IdleSinceMs + (options.RoomKeepDays * DayMs)),
            },
            _ => room,
        };
}
