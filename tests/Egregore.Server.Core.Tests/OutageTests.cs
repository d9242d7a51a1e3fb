using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>A game's timers pause while its players wait for the server.</summary>
public sealed partial class OutageTests
{
    private readonly TestWorld _world = new TestWorld<Kitchen>();

    [Theory]
    [InlineData(null)]
    [InlineData("blue")]
    public void A_timer_keeps_its_remaining_time_through_two_restarts(string? room)
    {
        _world.Join("Ada", room).Call(Kitchen.Calls.Boil(1, 30));
        for (var i = 0; i < 2; i++)
        {
            _world.Advance(seconds: 10);
            _world.StopServer();
            _world.Advance(seconds: 45);
            _world.StartServer();
        }

        _world.Advance(seconds: 9);
        Assert.False(Egg(room).IsDone);
        Assert.InRange(Egg(room).DoneAtMs - _world.NowMs, 500, 1_500);
        _world.Advance(seconds: 2);
        Assert.True(Egg(room).IsDone);
    }

    [Fact]
    public void After_a_crash_a_long_timer_gains_at_most_twenty_seconds()
    {
        _world.Join("Ada").Call(Kitchen.Calls.Boil(1, 300));
        _world.Advance(seconds: 199);
        _world.Restart(downSeconds: 200);
        Assert.InRange(Egg().DoneAtMs - _world.NowMs, 100_000, 121_000);
        _world.Advance(seconds: 100);
        Assert.False(Egg().IsDone);
        _world.Advance(seconds: 22);
        Assert.True(Egg().IsDone);
    }

    [Fact]
    public void A_postponed_timer_can_be_cancelled_by_its_original_id()
    {
        var ada = _world.Join("Ada");
        ada.Call(Kitchen.Calls.Boil(1, 30));
        _world.Restart(downSeconds: 10);
        _world.Restart(downSeconds: 10);
        Assert.True(_world.Call(Kitchen.Calls.TakeOff(1)));
        _world.Advance(seconds: 60);
        Assert.False(Egg().IsDone);
    }

    [Fact]
    public void An_appointment_keeps_its_time()
    {
        _world.Join("Ada").Call(Kitchen.Calls.Boil(1, 700));
        _world.Restart(downSeconds: 690);
        _world.Advance(seconds: 12);
        Assert.True(Egg().IsDone);
    }

    [Fact]
    public void Time_passes_in_a_world_without_players()
    {
        _world.Call(Kitchen.Calls.Boil(1, 30));
        _world.Restart(downSeconds: 60);
        _world.Advance(seconds: 1);
        Assert.True(Egg().IsDone);
    }

    private Kitchen.Egg Egg(string? room = null) => Assert.Single(_world.Rows<Kitchen.Egg>(room));

    public sealed partial class Kitchen : Game
    {
        public override int PlayersMax => 4;

        [Table]
        public partial record Egg([Key] int Id, long DoneAtMs, long CallAtMs, ulong Call, bool IsDone);

        protected override void OnOutage(ReducerContext ctx, long durationMs)
        {
            foreach (var egg in Eggs.Rows.ToArray())
                Eggs.Put(egg with { DoneAtMs = egg.DoneAtMs + durationMs });
        }

        [Reducer]
        private void Boil(ReducerContext ctx, int id, int seconds)
        {
            var call = ctx.Schedule(Calls.Ring(id), ctx.WorldTimeMs + (seconds * 1_000));
            Eggs.Put(new(id, call.AtMs, call.AtMs, call.Number, IsDone: false));
        }

        [Reducer]
        private bool TakeOff(ReducerContext ctx, int id) =>
            ctx.Cancel(new(Eggs.Find(id)!.CallAtMs, Eggs.Find(id)!.Call));

        [Reducer(Internal = true)]
        private void Ring(ReducerContext ctx, int id) => Eggs.Put(Eggs.Find(id)! with { IsDone = true });
    }
}
