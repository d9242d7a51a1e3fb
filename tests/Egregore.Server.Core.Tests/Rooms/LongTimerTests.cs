using Egregore.Server.Core.Lifecycle;
using static Egregore.Server.Core.Tests.Rooms.Casino;

namespace Egregore.Server.Core.Tests.Rooms;

/// <summary>Scheduled calls over days, in rooms that sleep, and across outages.</summary>
public sealed class LongTimerTests : CasinoTest
{
    [Fact]
    public void A_chain_in_a_kept_room_goes_on_for_ever_and_on_time()
    {
        Play("guild", Calls.Keep(), Calls.Timer("turn", 3 * DayMs, 3 * DayMs));

        SkipDays(100);
        World.Restart();
        SkipDays(266.5);

        Assert.Equal(122, Traces.Count);
        Assert.All(Traces.Zip(Traces.Skip(1)), pair => Assert.Equal(3 * DayMs, pair.Second.AtMs - pair.First.AtMs));
        Assert.False(World.IsAwake("guild"));
    }

    [Theory]
    [InlineData("den", 4 * DayMs, 23)]
    [InlineData("brief", 2 * DayMs, 4)]
    [InlineData("m-1", 25 * MinuteMs, 3)]
    public void A_chain_in_another_room_ends_with_the_room(string room, long everyMs, int openRuns)
    {
        Play(room, Calls.Timer("turn", everyMs, everyMs));

        SkipDays(120);

        Assert.Equal(openRuns, Traces.Count(trace => !trace.IsClosed));
        Assert.Equal(["turn", "end Expired: ring"], Traces.Where(trace => trace.IsClosed).Select(trace => trace.What));
        Assert.False(World.HasRoom(room));
    }

    [Fact]
    public void A_room_stays_open_for_a_distant_call_and_for_its_own_time_after_it()
    {
        Play("brief", Calls.Timer("auction", 100 * DayMs));

        SkipDays(100);
        SkipMinutes(4);
        Assert.Equal([("auction", false)], Traces.Select(trace => (trace.What, trace.IsClosed)));
        SkipMinutes(3);

        Assert.Equal(["auction", "end Expired"], Story);
    }

    [Fact]
    public void A_crash_does_not_hide_the_timer_of_a_room_that_was_asleep_before()
    {
        Play("guild", Calls.Keep());
        SkipDays(1);
        Play("guild", Calls.Timer("late", DayMs));

        World.Restart();
        SkipDays(2);

        Assert.Equal(["late"], Story);
    }

    [Fact]
    public void An_outage_keeps_the_order_of_timers_and_moves_no_appointment()
    {
        var ada = World.Join("Ada", "den");
        var startMs = World.NowMs;
        ada.Call(Calls.Timer("pay the winner", 605_000));
        ada.Call(Calls.Timer("close the bids", 595_000));
        ada.Call(Calls.Timer("tomorrow", DayMs));
        ada.Call(Calls.Appoint("bell", startMs + 480_000));
        ada.Call(Calls.Appoint("covered", startMs + 10_000));

        World.Restart(downSeconds: 20);
        SkipDays(2);

        Assert.Equal(["covered", "bell", "close the bids", "pay the winner", "tomorrow"], Story);
        long[] seconds = [.. Traces.Select(trace => (trace.AtMs - startMs) / 1_000)];
        Assert.Equal([20, 480, 615, 615, 86_400], seconds);
    }

    [Fact]
    public void A_save_moves_timers_but_no_appointment()
    {
        var ada = World.Join("Ada", "den");
        var bellMs = World.NowMs + (10 * DayMs);
        ada.Call(Calls.Appoint("bell", bellMs));
        ada.Call(Calls.Timer("turn", 10 * DayMs));
        ada.Call(Calls.SaveGame());
        SkipDays(3);

        var copy = ada.Load(0);

        var transactor = World.World(copy.Room).Transactor;
        var calls = transactor.Db.Table(transactor.Definition.Scheduled).Rows;
        Assert.Equal([0, 3], calls.Select(call => (call.At - bellMs) / DayMs));
    }

    [Fact]
    public void Rooms_that_are_awake_only_for_timers_are_bounded_and_take_turns()
    {
        const int Rooms = RoomLife.UnattendedMax + 150;
        var dueMs = World.NowMs + DayMs;
        for (var i = 0; i < Rooms; i++)
            World.Call(Calls.Appoint($"{i}", dueMs), $"room-{i}");
        World.Skip(TimeSpan.FromMilliseconds(dueMs - World.NowMs - 5_000));

        var awakeMax = 0;
        for (var second = 0; second < 25; second++)
        {
            World.Advance(1);
            awakeMax = Math.Max(awakeMax, World.Server!.Life.Held.Count);
        }

        Assert.InRange(awakeMax, 100, RoomLife.UnattendedMax);
        Assert.Equal(Rooms, Story.Distinct().Count());
    }

    [Fact]
    public void An_idle_month_takes_few_turns_of_the_server_and_players_come_back()
    {
        var ada = World.Join("Ada", "den");
        var bob = World.Join("Bob");
        ada.Call(Calls.Bet(1));
        var turns = 0;
        World.Server!.Scheduler.Iterate = turn =>
        {
            turns++;
            turn();
        };

        SkipDays(30);

        Assert.InRange(turns, 1, 1_000);
        Assert.True(ada.IsConnected && bob.IsConnected);
        Assert.Equal([new Stake(ada.Id, 1)], ada.Rows<Stake>());
        Assert.Empty(World.Log);
    }
}
