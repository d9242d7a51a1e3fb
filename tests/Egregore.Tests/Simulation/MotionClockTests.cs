namespace Egregore.World.Tests;

public sealed class MotionClockTests
{
    private const long Wrap = 1L << 32;

    [Theory]
    [InlineData(0)]
    [InlineData(1_893_456_000_000)] // 2030
    [InlineData(253_402_300_000_000)] // 9999
    public void A_tick_is_due_at_its_time_and_not_a_millisecond_earlier_at_any_rate(long fromMs)
    {
        for (var rateHz = 10; rateHz <= 60; rateHz++)
        {
            var clock = new MotionClock(rateHz);
            var first = clock.TickAt(fromMs);
            Assert.Equal(first + rateHz, clock.TickAt(fromMs + 1_000));
            for (var tick = first + 1; tick <= first + rateHz; tick++)
            {
                Assert.Equal(
                    (tick - 1, tick),
                    (clock.TickAt(clock.TimeOf(tick) - 1), clock.TickAt(clock.TimeOf(tick)))
                );
            }
        }
    }

    [Theory]
    [InlineData(9 * Wrap)]
    [InlineData((9 * Wrap) - 1)]
    [InlineData((9 * Wrap) + int.MaxValue)]
    [InlineData((9 * Wrap) + int.MaxValue + 1)]
    public void Low_bits_expand_to_the_nearest_tick_also_across_the_wrap(long near)
    {
        foreach (var distance in (int[])[int.MinValue, -1_000, -1, 0, 1, 1_000, int.MaxValue])
            Assert.Equal(near + distance, MotionClock.Expand((uint)(near + distance), near));
    }
}
