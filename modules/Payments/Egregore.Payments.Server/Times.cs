namespace Egregore.Payments.Server;

internal static class Times
{
    public const long MinuteMs = 60_000;
    public const long HourMs = 60 * MinuteMs;
    public const long DayMs = 24 * HourMs;

    /// <summary>Exponential backoff without a counter: the wait is half of the time since the first attempt.</summary>
    public static long RetryAt(long nowMs, long firstMs, long waitMsMin) =>
        nowMs + Math.Clamp((nowMs - firstMs) / 2, waitMsMin, HourMs);
}
