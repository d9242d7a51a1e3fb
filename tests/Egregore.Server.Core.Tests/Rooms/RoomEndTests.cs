using Egregore.Internal;
using Egregore.World;
using static Egregore.Server.Core.Tests.Rooms.Casino;

namespace Egregore.Server.Core.Tests.Rooms;

/// <summary>Every way out of a room leads through one run of <c>OnRoomEnd</c>.</summary>
public sealed class RoomEndTests : CasinoTest
{
    [Fact]
    public void A_match_that_its_players_leave_returns_their_stakes()
    {
        var (first, second) = (World.FindMatch("Ada"), World.FindMatch("Bob"));
        var (ada, bob) = (first.Wait(), second.Wait());
        ada.Call(Calls.Bet(100));
        bob.Call(Calls.Bet(100));
        ada.Leave();
        bob.Drop();

        World.Advance(90);

        Assert.Equal((100, 100), (CoinsOf(ada), CoinsOf(bob)));
        Assert.Equal(["end Expired"], Story);
        Assert.False(World.HasRoom(ada.Room));
    }

    [Theory]
    [InlineData("den", 90 * DayMs)]
    [InlineData("p-den", 90 * DayMs)]
    [InlineData("brief", 5 * MinuteMs)]
    public void A_room_expires_after_its_own_time(string room, long afterMs)
    {
        var ada = Play(room, Calls.Bet(30));

        World.Skip(TimeSpan.FromMilliseconds(afterMs - MinuteMs));
        Assert.Equal((true, false, 70), (World.HasRoom(room), World.IsAwake(room), CoinsOf(ada)));
        SkipMinutes(2);

        Assert.Equal((false, 100), (World.HasRoom(room), CoinsOf(ada)));
        Assert.Equal(["end Expired"], Story);
    }

    [Fact]
    public void A_room_that_was_only_entered_lasts_a_day_and_a_restart_does_not_extend_that()
    {
        Play("p-den");
        SkipDays(0.9);
        World.Restart();
        SkipDays(0.09);
        Assert.True(World.HasRoom("p-den"));

        SkipDays(0.02);

        Assert.False(World.HasRoom("p-den"));
    }

    [Fact]
    public void A_lower_limit_of_days_reaches_the_rooms_that_sleep()
    {
        Play("den", Calls.Bet(1));
        SkipDays(10);
        World.Options = World.Options with { Server = new() { RoomKeepDays = 7 } };

        World.Restart();
        SkipMinutes(2);

        Assert.Equal(["end Expired"], Story);
    }

    [Fact]
    public void Kept_rooms_and_those_of_the_server_are_never_deleted()
    {
        var ada = Play("guild", Calls.Keep(), Calls.Bet(30));
        Play("m-kept", Calls.Keep());
        World.Call(Calls.Timer("own", 0), "own");

        SkipDays(1_000);
        World.Restart();
        SkipDays(1_000);

        Assert.Equal(["own"], Story);
        Assert.All(["guild", "m-kept", "own"], room => Assert.True(World.HasRoom(room)));
        Assert.Equal([new Stake(ada.Id, 30)], World.Rows<Stake>("guild"));
    }

    [Theory]
    [InlineData(75_000)]
    [InlineData(200 * DayMs)]
    public void A_call_that_is_pending_when_the_room_closes_runs_before_its_end(long afterMs)
    {
        var ada = Play("den", Calls.Win(afterMs), Calls.Timer("late", afterMs), Calls.Close());

        World.Skip(TimeSpan.FromMilliseconds(afterMs + MinuteMs));

        Assert.Equal(150, CoinsOf(ada));
        Assert.Equal([("late", true), ("end Closed", true)], Traces.Select(trace => (trace.What, trace.IsClosed)));
        Assert.False(World.HasRoom("den"));
    }

    [Fact]
    public void What_the_closing_call_schedules_runs_and_what_pending_calls_schedule_goes_to_the_hook()
    {
        Play("den", Calls.Timer("finish", 5_000), Calls.Timer("chain", 10_000, 10_000), Calls.Timer("relay", 20_000));
        var journal = World.Journal("den");

        SkipMinutes(5);

        Assert.Equal(["finish", "chain", "relay", "after relay", "after finish", "end Closed: ring"], Story);
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Casino(), new() { Room = "den" }), journal).IsEqual);
    }

    [Fact]
    public void An_operator_ends_a_room_at_once_and_the_hook_can_run_what_was_pending()
    {
        RunsCalls = true;
        var ada = World.Join("Ada", "den");
        ada.Call(Calls.Keep());
        ada.Call(Calls.Bet(30));
        ada.Call(Calls.Win(DayMs));
        ada.Call(Calls.Timer("stale", MinuteMs));

        World.EndRoom("den", "Cheating.");
        World.Advance(40);

        Assert.Contains("Cheating.", ada.Refusal, StringComparison.Ordinal);
        Assert.Equal(["end Operator: ring pay"], Story);
        Assert.Equal((150, false), (CoinsOf(ada), World.HasRoom("den")));
    }

    [Fact]
    public void An_operator_can_end_a_closed_room_that_waits_for_a_call()
    {
        Play("den", Calls.Win(DayMs), Calls.Close());
        SkipMinutes(5);

        World.EndRoom("den", "Enough.");
        SkipMinutes(1);

        Assert.Equal(["end Operator: pay"], Story);
    }

    [Fact]
    public void A_room_whose_hook_fails_stays_until_a_deploy_mends_it()
    {
        HasBug = true;
        World.ExpectsExceptions = true;
        var ada = Play("den", Calls.Bet(30), Calls.Close());

        SkipDays(2);
        var troubled = Assert.Single(World.Server!.Store.Troubled);
        Assert.Contains("OnRoomEnd fails", troubled.Problem, StringComparison.Ordinal);
        Assert.NotNull(World.Server.Life.Warning);
        Assert.Equal((70, true), (CoinsOf(ada), World.HasRoom("den")));

        HasBug = false;
        World.Restart();
        SkipMinutes(1);
        Assert.Equal((100, false), (CoinsOf(ada), World.HasRoom("den")));
        Assert.Empty(World.Server.Store.Troubled);
    }

    [Fact]
    public void A_hook_that_schedules_a_later_call_fails_and_says_why()
    {
        RunsCalls = true;
        Play("den", Calls.Timer("chain", DayMs, DayMs));
        World.EndRoom("den", "Enough.");

        var failure = Assert.Throws<InvalidOperationException>(() => World.Advance(5));

        Assert.Contains("ring would never run", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_room_that_cannot_open_is_not_deleted()
    {
        var ada = Play("brief", Calls.Bet(30));
        SkipMinutes(1);
        World.IsDiskFull = true;
        World.SharedStore.IsDown = true;
        SkipMinutes(10);
        Assert.True(World.HasRoom("brief"));

        World.IsDiskFull = false;
        World.SharedStore.IsDown = false;
        SkipMinutes(70);

        Assert.Equal((100, false), (CoinsOf(ada), World.HasRoom("brief")));
    }

    [Fact]
    public void The_hook_runs_once_wherever_the_server_is_killed()
    {
        for (var writes = 0; writes < 8; writes++)
        {
            World = NewWorld(new());
            var ada = World.Join("Ada", "den");
            ada.Call(Calls.Bet(30));
            var left = writes;
            World.Disk = (_, write) =>
            {
                write();
                left--;
            };
            ada.BeginCall(Calls.Close());
            var giveUpMs = World.NowMs + MinuteMs;
            World.AdvanceUntil(() => left < 0 || World.NowMs >= giveUpMs, secondsMax: 90);
            ada.Leave();

            World.Restart();
            SkipMinutes(3);

            Assert.Equal(["end Closed"], Story);
            Assert.Equal((100, false), (CoinsOf(ada), World.HasRoom("den")));
        }
    }

    [Fact]
    public void A_room_from_a_save_ends_without_paying_its_stakes_again()
    {
        var ada = World.Join("Ada", "den");
        ada.Call(Calls.Bet(30));
        ada.Call(Calls.SaveGame());
        var copy = ada.Load(0);
        copy.Leave();

        SkipDays(91);

        Assert.Equal((100, false), (CoinsOf(ada), World.HasRoom(copy.Room)));
        Assert.Equal(["end Expired"], Story);
    }

    [Fact]
    public void A_player_whose_private_room_has_ended_is_told()
    {
        var ada = World.Join("Ada", "p-den");

        SkipDays(100);

        Assert.Contains("no such room", ada.Refusal, StringComparison.Ordinal);
        Assert.False(World.HasRoom("p-den"));
    }
}
