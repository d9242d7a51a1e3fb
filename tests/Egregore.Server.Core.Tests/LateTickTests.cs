using Egregore.Testing;
using Microsoft.Extensions.Logging;

namespace Egregore.Server.Core.Tests;

/// <summary>The console and the log name what has made a tick late.</summary>
public sealed partial class LateTickTests
{
    private TestWorld _world;
    private int _scanMs;

    public LateTickTests()
    {
        _world = new TestWorld(() => new Scanner { Work = () => Pass(_scanMs) });
        _world.Logger.Level = LogLevel.Information;
        _world.Join("Ada");
        _world.Advance(seconds: 2);
    }

    [Fact]
    public void A_slow_reducer_is_named_and_is_logged_once_if_it_keeps_being_slow()
    {
        _scanMs = 30;
        _world.Advance(seconds: 3);
        Assert.Null(_world.World(null).Parts.Meter.Load.LastLateTick);

        _scanMs = 80;
        _world.Advance(seconds: 2);
        Assert.DoesNotContain(_world.Log, IsAboutLateTicks);
        _world.Advance(seconds: 10);

        var late = _world.World(null).Parts.Meter.Load.LastLateTick!;
        Assert.Equal(("reducer scan", 80), (late.Cause, late.CauseMs));
        Assert.Contains("because of reducer scan, which took 80 ms", Assert.Single(_world.Log, IsAboutLateTicks));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_tick_that_takes_several_periods_keeps_the_blame_and_counts_as_the_longest(bool isStill)
    {
        var world = _world = new TestWorld(() => new Scanner { IsStill = isStill, Work = () => Pass(_scanMs) });
        world.Join("Ada");
        _scanMs = 170;
        world.Advance(seconds: 5);

        var load = world.World(null).Parts.Meter.Load;
        Assert.Equal("reducer scan", load.LastLateTick!.Cause);
        Assert.Equal(170, load.TickMsMax);
    }

    [Fact]
    public void A_stall_outside_of_the_world_is_not_blamed_on_it()
    {
        _scanMs = 10;
        for (var i = 0; i < 5; i++)
        {
            Pass(200);
            _world.Advance(seconds: 2);
        }

        Assert.StartsWith("waiting for", _world.World(null).Parts.Meter.Load.LastLateTick!.Cause);
        Assert.DoesNotContain(_world.Log, IsAboutLateTicks);
    }

    private static bool IsAboutLateTicks(string line) => line.Contains("late ticks", StringComparison.Ordinal);

    private void Pass(int ms)
    {
        if (ms > 0)
            _world.Clock.SkipTo(_world.Clock.NowUs + (ms * 1_000));
    }

    internal sealed partial class Scanner : Game
    {
        public Action? Work { get; init; }

        public bool IsStill { get; init; }

        protected override IMotion Motion => IsStill ? base.Motion : new TopDown { TickRateHz = 20 };

        /// <summary>A world that rests has no late ticks.</summary>
        [Reducer(EveryMs = 50)]
        private void StayAwake(ReducerContext ctx) { }

        [Reducer(EveryMs = 1_000)]
        private void Scan(ReducerContext ctx) => Work?.Invoke();
    }
}
