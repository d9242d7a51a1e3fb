using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>A room in which nobody plays runs its game once a second.</summary>
public sealed partial class IdleRoomTests
{
    private const string Room = "blue";

    // The number of loop runs in ten seconds. A slowed room makes up for 250 ms in each second.
    private const int FullRuns = 200;
    private const int SlowRuns = 50;

    private TestWorld _world = new TestWorld<Mill>();

    [Fact]
    public void An_idle_socket_slows_the_loop_and_a_call_or_a_step_restores_it()
    {
        var ada = _world.Join("Ada", Room);
        _world.Advance(seconds: 15);
        AssertRuns(FullRuns);
        _world.Advance(seconds: 7);
        AssertRuns(SlowRuns);
        Assert.StartsWith("Nobody is playing", Assert.Single(ada.Notices), StringComparison.Ordinal);

        ada.Call(Mill.Calls.Remind(inMs: 0));
        AssertRuns(FullRuns);
        _world.Advance(seconds: 22);
        AssertRuns(SlowRuns);

        var before = _world.PositionOf(ada.Id, Room);
        ada.Move(new TopDownInput(127, 0));
        _world.Advance(seconds: 0.3);
        Assert.NotEqual(before, _world.PositionOf(ada.Id, Room));
        AssertRuns(FullRuns);
    }

    [Fact]
    public void An_input_restores_the_rate_of_an_idle_rollback_room()
    {
        _world = new TestWorld<Metronome>();
        var ada = _world.Join("Ada", Room);
        var fullBeats = BeatsInFiveSeconds();
        _world.Advance(seconds: 30);
        Assert.InRange(BeatsInFiveSeconds(), 4, 6);

        ada.Move(new TopDownInput(127, 0));
        _world.Advance(seconds: 0.2);
        ada.Stop();
        _world.Advance(seconds: 1);
        Assert.InRange(BeatsInFiveSeconds(), fullBeats - 2, fullBeats + 2);

        int BeatsInFiveSeconds()
        {
            var before = _world.Rows<Metronome.Beat>(Room)[0].Count;
            _world.Advance(seconds: 5);
            return _world.Rows<Metronome.Beat>(Room)[0].Count - before;
        }
    }

    [Fact]
    public void A_room_without_connections_slows_down_soon()
    {
        _world.Join("Ada", Room).IsOffline = true;
        _world.Advance(seconds: 7);
        AssertRuns(SlowRuns);
    }

    [Fact]
    public void A_player_who_waits_sees_a_scheduled_call_on_time()
    {
        var ada = _world.Join("Ada", Room);
        foreach (var inMs in (int[])[40_100, 40_400, 40_700])
        {
            ada.Call(Mill.Calls.Remind(inMs));
            var dueMs = _world.Rows<Mill.Bell>(Room)[0].DueMs;
            _world.AdvanceUntil(() => ada.Sees<Mill.Bell>(0)?.RungMs == dueMs, secondsMax: 42);
            Assert.InRange(_world.NowMs - dueMs, 0, 200);
        }
    }

    [Theory]
    [InlineData(null, 30)]
    [InlineData(Room, null)]
    public void The_main_world_and_a_game_that_opts_out_keep_their_rate(string? room, int? idleSeconds)
    {
        _world = new TestWorld(() => new Mill { Idle = idleSeconds });
        _world.Join("Ada", room);
        _world.Advance(seconds: 130);
        AssertRuns(FullRuns, room);
    }

    [Fact]
    public void A_saturated_thread_slows_the_rooms_of_an_address_with_many_of_them()
    {
        _world = new TestWorld(() => new Mill { Idle = null });
        var (ada, eve) = (_world.Join("Ada", "home"), _world.Join("Eve", Room));
        var sockets = _world.Server!.Services.Slots;
        sockets.Take(_world.World("home").Sessions.Find(ada.Id)!.Address);
        for (var i = 0; i < 5; i++)
            sockets.Take(_world.World(Room).Sessions.Find(eve.Id)!.Address);
        AssertRuns(FullRuns);

        _world.Server.Scheduler.LoadPercent = 100;
        _world.Advance(seconds: 2);
        eve.Move(new TopDownInput(127, 0));
        AssertRuns(SlowRuns);
        AssertRuns(FullRuns, "home");

        _world.Server.Scheduler.LoadPercent = 0;
        _world.Advance(seconds: 12);
        AssertRuns(FullRuns);
    }

    private void AssertRuns(int expected, string? room = Room)
    {
        var before = _world.Rows<Mill.Wheel>(room)[0].Runs;
        _world.Advance(seconds: 10);
        Assert.InRange(_world.Rows<Mill.Wheel>(room)[0].Runs - before, expected - 2, expected + 10);
    }

    public sealed partial class Metronome : Game
    {
        [Table(Durable = false)]
        public partial record Beat([Key] int Id, int Count);

        public override int PlayersMax => 2;

        public override int? RoomIdleSeconds => 30;

        protected override Netcode Netcode => Netcode.Rollback;

        protected override IMotion Motion => new TopDown();

        protected override void OnTick(ReducerContext ctx) => Beats.Put(new Beat(0, (Beats.Find(0)?.Count ?? 0) + 1));
    }

    public sealed partial class Mill : Game
    {
        // It is durable, so that each run causes a journal write, which wakes the room.
        [Table]
        public partial record Wheel([Key] int Id, int Runs);

        [Table]
        public partial record Bell([Key] int Id, long DueMs, long RungMs = 0);

        public int? Idle { get; init; } = 30;

        public override int? RoomIdleSeconds => Idle;

        protected override IMotion Motion => new TopDown { Speed = 1, Width = 400 };

        [Reducer(EveryMs = 50)]
        private void Turn(ReducerContext ctx) => Wheels.Put(new Wheel(0, (Wheels.Find(0)?.Runs ?? 0) + 1));

        [Reducer]
        private void Remind(ReducerContext ctx, int inMs)
        {
            Bells.Put(new Bell(0, ctx.WorldTimeMs + inMs));
            ctx.Schedule(Calls.Ring(), ctx.WorldTimeMs + inMs);
        }

        [Reducer(Internal = true)]
        private void Ring(ReducerContext ctx) => Bells.Put(Bells.Find(0)! with { RungMs = ctx.WorldTimeMs });
    }
}
