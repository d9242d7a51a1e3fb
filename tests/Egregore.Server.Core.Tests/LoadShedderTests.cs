using Egregore.Server.Core.Zones;

namespace Egregore.Server.Core.Tests;

/// <summary>Uses the default thresholds: busy from 80 % for 3 s, calm below 35 % for 10 s.</summary>
public sealed class LoadShedderTests
{
    private readonly List<string> _events = [];
    private readonly LoadShedder _ladder = new(new LoadOptions(), dilatesTime: true);
    private int _second;

    [Fact]
    public void Load_is_shed_in_order_and_restored_in_reverse_order()
    {
        Assert.Equal("3 FewerUpdates, 6 NoExtras, 9 TimeDilation", Run(20, 80));
        Assert.Equal("30 NoExtras, 40 FewerUpdates, 50 Normal", Run(100, 10));
    }

    [Fact]
    public void A_load_that_fluctuates_around_a_threshold_changes_nothing()
    {
        Run(6, 100);

        for (var i = 0; i < 20; i++)
            Assert.Equal("", Run(2, 100) + Run(1, 79) + Run(9, 0) + Run(1, 35));
    }

    [Fact]
    public void Time_falls_behind_by_half_up_to_its_bound_and_catches_up_by_a_tenth()
    {
        Run(9 + 10, 100);
        Assert.Equal(5_000, _ladder.LagMs);
        Run(1_000, 100);
        Assert.Equal(60_000, _ladder.LagMs);
        Run(10 + 100, 0);
        Assert.Equal(50_000, _ladder.LagMs);
        Run(1_000, 0);
        Assert.Equal(0, _ladder.LagMs);
    }

    [Fact]
    public void Late_ticks_slow_distant_updates_unless_the_world_is_calm()
    {
        Assert.Equal("", Run(20, 20, latePercent: 50) + Run(20, 60, latePercent: 5));
        Assert.Equal("43 FewerUpdates", Run(20, 60, latePercent: 10));
    }

    [Fact]
    public void A_recovery_that_brings_the_overload_back_waits_for_a_lower_load_or_five_minutes()
    {
        var steps = Enumerable.Range(0, 400).Select(_ => Run(1, _ladder.Step == LoadStep.Normal ? 100 : 30));

        Assert.Equal(
            "3 FewerUpdates, 13 Normal, 16 FewerUpdates, 316 Normal, 319 FewerUpdates",
            string.Join(", ", steps.Where(step => step != ""))
        );
        Assert.Equal("419 Normal", Run(20, 20));
    }

    private string Run(int seconds, int percent, int latePercent = 0)
    {
        _events.Clear();
        for (var i = 0; i < seconds; i++)
        {
            var before = _ladder.Step;
            _second++;
            _ladder.Pass(1_000);
            _ladder.Measure(percent, players: 0, latePercent);
            if (_ladder.Step != before)
                _events.Add($"{_second} {_ladder.Step}");
        }
        return string.Join(", ", _events);
    }
}
