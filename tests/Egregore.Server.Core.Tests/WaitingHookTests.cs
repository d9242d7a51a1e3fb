using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>A hook that waits for shared rows runs once, and before the later hooks of its player.</summary>
public sealed partial class WaitingHookTests
{
    private static readonly PeerId Keeper = new(7, 7);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void It_survives_a_stop(bool kill)
    {
        var world = new TestWorld<Tollgate>();
        var ada = world.Join("Ada");
        world.SharedStore.IsDown = true;
        ada.Call(Tollgate.Calls.Go(55));
        world.Advance(seconds: 1);
        ada.Call(Tollgate.Calls.Go(5));
        world.Advance(seconds: 1);
        ada.Call(Tollgate.Calls.Go(6));
        Assert.Empty(world.Rows<Tollgate.Visit>());

        world.StopServer(kill);
        world.SharedStore.IsDown = false;
        world.StartServer();
        world.Advance(seconds: 5);

        Assert.Equal(["in", "out"], world.Rows<Tollgate.Visit>().Select(visit => visit.Way));
        Assert.Equal(1, Assert.Single(world.Rows<Tollgate.Till>()).Coins);
    }

    public sealed partial class Tollgate : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Till([Key] PeerId Player, int Coins);

        [Table]
        public partial record Visit([Key] int Number, string Way);

        protected override IMotion Motion => new TopDown();

        protected override IReadOnlyList<Area> Areas =>
            [new("gate", Position.At(50, -10), Position.At(60, 10)) { IsEnteredByTeleport = true }];

        protected override void OnEnter(ReducerContext ctx, Area area)
        {
            Tills.Put(new Till(Keeper, (Tills.Find(Keeper)?.Coins ?? 0) + 1));
            Visits.Insert(new Visit(Visits.Count, "in"));
        }

        protected override void OnExit(ReducerContext ctx, Area area) => Visits.Insert(new Visit(Visits.Count, "out"));

        [Reducer]
        private void Go(ReducerContext ctx, int x)
        {
            ctx.Teleport(ctx.Sender, Position.At(x, 0));
            Marks.Put(new Mark(0, x));
        }

        [Table]
        public partial record Mark([Key] int Id, int X);
    }
}
