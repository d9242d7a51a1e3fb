using Egregore.Immunity.Detectors;
using Egregore.World;

namespace Egregore.Immunity.Tests;

/// <summary>One neighbour's messages over a link, as its receiver judges them.</summary>
public sealed class DetectorTests
{
    private const int TickMs = 50;

    private readonly Random _random = new(1);
    private readonly Watch _watch = new(1_000 / TickMs, 10, 0);
    private readonly List<Offence> _accused = [];

    [Fact]
    public void Jitter_loss_and_pauses_are_held_against_nobody()
    {
        var pausedMs = 0;
        for (uint tick = 1; tick < 200_000; tick++)
        {
            // Every few minutes the program or the line stands still for two seconds.
            pausedMs += tick % 5_000 == 0 ? 2_000 : 0;
            if (_random.Next(20) == 0)
                continue;
            Receive(tick, (tick * TickMs) + pausedMs + _random.Next(100), heartbeatMs: 40 + _random.Next(200));
        }

        Assert.Empty(_accused);
    }

    [Fact]
    public void A_busy_machine_that_gets_time_again_is_not_ahead_of_it()
    {
        for (uint tick = 1; tick < 4_000; tick++)
        {
            // Everything waits for most of a second, and less and less from second 30 to 34, every 100 seconds.
            var waitsMs = Math.Clamp(900 - (((int)(tick % 2_000) - 600) * 12), 0, 900);
            Receive(tick, (tick * TickMs) + waitsMs + _random.Next(50), heartbeatMs: 40 + (2 * waitsMs));
        }

        Assert.Empty(_accused);
    }

    [Theory]
    [InlineData(41, true)]
    [InlineData(49, false)]
    public void More_ticks_than_time_are_noticed_beyond_a_twentieth(int tickMs, bool isNoticed)
    {
        for (uint tick = 1; tick < 2_000; tick++)
            Receive(tick, (tick * tickMs) + _random.Next(100), heartbeatMs: 40 + _random.Next(200));
        Assert.Equal(isNoticed, _accused.Contains(Offence.Pace));
    }

    [Fact]
    public void A_receiver_that_pauses_as_the_link_opens_accuses_nobody()
    {
        for (uint tick = 1; tick < 400; tick++)
            Receive(tick, Math.Max(tick * TickMs, 5_000), heartbeatMs: 40);
        Assert.Empty(_accused);
    }

    [Fact]
    public void States_that_are_held_back_while_heartbeats_come_in_time_are_noticed()
    {
        for (uint tick = 1; tick < 1_000; tick++)
        {
            var heldMs = tick > 200 && tick % 20 < 16 ? (16 - (tick % 20)) * TickMs : 0;
            Receive(tick, (tick * TickMs) + heldMs + _random.Next(20), heartbeatMs: 40 + _random.Next(40));
        }

        Assert.Equal([Offence.Delay], _accused.Distinct());
    }

    [Fact]
    public void Who_sends_states_but_signs_nothing_is_noticed_and_who_is_silent_is_not()
    {
        Receive(1, 50, 40);
        _watch.Ask(60);
        Receive(2, 60_000, 40);
        Assert.Empty(_accused);
        for (uint tick = 3; tick < 50; tick++)
            Receive(tick, 60_000 + (tick * TickMs), 40);
        Assert.Contains(Offence.Withholding, _accused);
    }

    [Fact]
    public void Too_many_actions_are_noticed_and_a_burst_is_not()
    {
        for (var i = 0; i < 20; i++)
            Assert.Null(_watch.Action(1_000));
        var offence = default(Offence?);
        for (var i = 0; i < 100; i++)
            offence ??= _watch.Action(1_000 + (i * 10));
        Assert.Equal(Offence.Flood, offence);
    }

    [Fact]
    public void A_detector_that_is_wrong_once_in_five_times_makes_sure_of_cheats_alone()
    {
        var honest = default(Suspicion);
        var accused = 0;
        for (var i = 0; i < 1_000_000; i++)
            accused += honest.Add(_random.Next(5) == 0 ? Look.Wrong : Look.Fine) ? 1 : 0;
        Assert.Equal(0, accused);

        var looks = new List<int>();
        for (var run = 0; run < 1_000; run++)
        {
            var cheat = default(Suspicion);
            var count = 1;
            while (!cheat.Add(_random.Next(5) == 0 ? Look.Fine : Look.Wrong))
                count++;
            looks.Add(count);
        }

        Assert.InRange(looks.Average(), 18, 22);
        Assert.InRange(looks.Max(), 20, 80);
    }

    private void Receive(uint tick, long nowMs, int heartbeatMs)
    {
        if (tick % 20 == 0)
            _watch.Tolerance.Heartbeat(heartbeatMs);
        if (_watch.State(tick, Verdict.Accept, nowMs) is { } offence)
            _accused.Add(offence);
    }
}
