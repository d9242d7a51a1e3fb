namespace Egregore.Polyfills;

/// <summary>Mono rounds to whole milliseconds, and multiplies where .NET divides.</summary>
[Substitutes(typeof(TimeSpan))]
public static class TimeSpans
{
    private const long MillisecondsMax = long.MaxValue / TimeSpan.TicksPerMillisecond;

    public static TimeSpan FromMilliseconds(long count) => new(checked(count * TimeSpan.TicksPerMillisecond));

    public static TimeSpan FromMilliseconds(double count) => FromTicks(count * TimeSpan.TicksPerMillisecond);

    public static double get_TotalMilliseconds(TimeSpan time) =>
        Math.Clamp((double)time.Ticks / TimeSpan.TicksPerMillisecond, -MillisecondsMax, MillisecondsMax);

    public static TimeSpan FromSeconds(long count) => new(checked(count * TimeSpan.TicksPerSecond));

    public static TimeSpan FromSeconds(double count) => FromTicks(count * TimeSpan.TicksPerSecond);

    public static double get_TotalSeconds(TimeSpan time) => (double)time.Ticks / TimeSpan.TicksPerSecond;

    public static TimeSpan FromMinutes(long count) => new(checked(count * TimeSpan.TicksPerMinute));

    public static TimeSpan FromMinutes(double count) => FromTicks(count * TimeSpan.TicksPerMinute);

    public static double get_TotalMinutes(TimeSpan time) => (double)time.Ticks / TimeSpan.TicksPerMinute;

    public static TimeSpan FromHours(int count) => new(checked(count * TimeSpan.TicksPerHour));

    public static TimeSpan FromHours(double count) => FromTicks(count * TimeSpan.TicksPerHour);

    public static double get_TotalHours(TimeSpan time) => (double)time.Ticks / TimeSpan.TicksPerHour;

    public static TimeSpan FromDays(int count) => new(checked(count * TimeSpan.TicksPerDay));

    public static TimeSpan FromDays(double count) => FromTicks(count * TimeSpan.TicksPerDay);

    public static double get_TotalDays(TimeSpan time) => (double)time.Ticks / TimeSpan.TicksPerDay;

    public static double get_TotalMicroseconds(TimeSpan time) => time.Ticks / 10.0;

    public static TimeSpan New(int days, int hours, int minutes, int seconds) => New(days, hours, minutes, seconds, 0);

    /// <summary>As in .NET, billions of days overflow without an error.</summary>
    public static TimeSpan New(int days, int hours, int minutes, int seconds, int milliseconds)
    {
        var microseconds =
            1_000 * ((((((days * 24L) + hours) * 60) + minutes) * 60_000) + (seconds * 1_000L) + milliseconds);
        return new(checked(10 * microseconds));
    }

    public static TimeSpan Multiply(TimeSpan time, double factor) => FromTicks(Floats.Round(time.Ticks * factor));

    public static TimeSpan Divide(TimeSpan time, double divisor) => FromTicks(Floats.Round(time.Ticks / divisor));

    public static TimeSpan op_Multiply(TimeSpan time, double factor) => Multiply(time, factor);

    public static TimeSpan op_Multiply(double factor, TimeSpan time) => Multiply(time, factor);

    public static TimeSpan op_Division(TimeSpan time, double divisor) => Divide(time, divisor);

    private static TimeSpan FromTicks(double ticks) =>
        ticks == long.MaxValue ? TimeSpan.MaxValue
        : ticks >= long.MinValue && ticks < long.MaxValue ? new((long)ticks)
        : throw new OverflowException("The time is too long, or not a number.");
}

/// <summary>Mono rounds to whole milliseconds.</summary>
[Substitutes(typeof(DateTime), typeof(DateTimeOffset))]
public static class Dates
{
    public static DateTime AddMilliseconds(DateTime date, double count) =>
        date.AddTicks(TicksOf(count, TimeSpan.TicksPerMillisecond));

    public static DateTime AddSeconds(DateTime date, double count) =>
        date.AddTicks(TicksOf(count, TimeSpan.TicksPerSecond));

    public static DateTime AddMinutes(DateTime date, double count) =>
        date.AddTicks(TicksOf(count, TimeSpan.TicksPerMinute));

    public static DateTime AddHours(DateTime date, double count) =>
        date.AddTicks(TicksOf(count, TimeSpan.TicksPerHour));

    public static DateTime AddDays(DateTime date, double count) => date.AddTicks(TicksOf(count, TimeSpan.TicksPerDay));

    public static DateTimeOffset AddMilliseconds(DateTimeOffset date, double count) =>
        date.AddTicks(TicksOf(count, TimeSpan.TicksPerMillisecond));

    public static DateTimeOffset AddSeconds(DateTimeOffset date, double count) =>
        date.AddTicks(TicksOf(count, TimeSpan.TicksPerSecond));

    public static DateTimeOffset AddMinutes(DateTimeOffset date, double count) =>
        date.AddTicks(TicksOf(count, TimeSpan.TicksPerMinute));

    public static DateTimeOffset AddHours(DateTimeOffset date, double count) =>
        date.AddTicks(TicksOf(count, TimeSpan.TicksPerHour));

    public static DateTimeOffset AddDays(DateTimeOffset date, double count) =>
        date.AddTicks(TicksOf(count, TimeSpan.TicksPerDay));

    private static long TicksOf(double count, long ticksEach)
    {
        if (Math.Abs(count) > DateTime.MaxValue.Ticks / ticksEach)
            throw new ArgumentOutOfRangeException(nameof(count));
        var whole = Math.Truncate(count);
        return double.IsNaN(count) ? 0 : ((long)whole * ticksEach) + (long)((count - whole) * ticksEach);
    }
}
