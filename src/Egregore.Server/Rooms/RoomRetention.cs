using Egregore.Server.Core;

namespace Egregore.Server.Rooms;

/// <summary>How long rooms are stored, and when to warn that there are many. Thread-safe.</summary>
public sealed partial class RoomRetention(
    Game game,
    ServerOptions options,
    TimeProvider time,
    ILogger<RoomRetention> log
)
{
    /// <summary>A room that has been empty for this long counts as free space for new rooms.</summary>
    public const long AbandonedMs = 7 * DayMs;

    private const long DayMs = 24 * 60 * 60 * 1000;
    private const int WarningPercent = 70;
    private static readonly TimeSpan WarnEvery = TimeSpan.FromHours(1);

    private readonly long _gameRetentionMs = game.RoomKeepMinutes * 60_000L ?? long.MaxValue;
    private volatile string? _warning;
    private DateTimeOffset _warnedAt;

    /// <summary>A capacity warning; null while there is enough space for new rooms.</summary>
    public string? Warning => _warning;

    internal static Retention Of(WorldAuthority room) =>
        room.Status.IsPersistent ? Retention.Kept
        : room.Status.IsUnplayed ? Retention.Unplayed
        : Retention.Played;

    /// <summary>How long an empty room is stored. An unplayed one lasts a day, for its invitations.</summary>
    public long KeepMs(Retention retention) =>
        Math.Min(
            options.RoomKeepDays * DayMs,
            retention switch
            {
                Retention.Unplayed => Math.Min(_gameRetentionMs, DayMs),
                Retention.Played => _gameRetentionMs,
                _ => long.MaxValue,
            }
        );

    /// <summary>Records the number of stored rooms, and their limit. One caller at a time.</summary>
    public void Report(long count, long max)
    {
        _warning =
            count == 0 || 100 * count < WarningPercent * max
                ? null
                : $"{count} of {max} rooms are in use. At the limit, new rooms evict the longest-idle ones. Raise "
                    + "RoomsMax, or set RoomKeepMinutes in the game.";
        if (_warning is not { } warning || time.GetUtcNow() - _warnedAt < WarnEvery)
            return;
        _warnedAt = time.GetUtcNow();
        LogWarning(log, warning);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWarning(ILogger log, string warning);
}
