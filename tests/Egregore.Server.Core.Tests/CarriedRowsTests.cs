using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>Non-durable rows survive a planned stop, and nothing else.</summary>
public sealed partial class CarriedRowsTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("den")]
    public void A_planned_stop_keeps_them_once(string? room)
    {
        var world = new TestWorld<Pond>();
        var ada = world.Join("Ada", room: room);
        ada.Call(Pond.Calls.Feed(2_000));

        Restart(world, kill: false);
        Assert.Equal(2_000, world.Rows<Pond.Duck>(room).Count);

        ada.Call(Pond.Calls.Feed(1));
        Restart(world, kill: true);
        Assert.Equal([new Pond.Duck(0, "first")], world.Rows<Pond.Duck>(room));
    }

    [Fact]
    public void A_room_that_falls_asleep_loses_them()
    {
        var world = new TestWorld<Pond>();
        var ada = world.Join("Ada", room: "den");
        ada.Call(Pond.Calls.Feed(5));
        ada.Leave();
        world.Advance(seconds: 1);

        world.Skip(TimeSpan.FromHours(1));

        world.Join("Bob", room: "den");
        Assert.Single(world.Rows<Pond.Duck>("den"));
    }

    [Fact]
    public void A_rollback_match_goes_on_under_changed_rules()
    {
        var version = 1;
        var world = new TestWorld(() => new Race(version));
        world.Join("Ada", room: "final");
        world.Advance(seconds: 10);
        var before = world.Rows<Race.Lap>("final").Single().Ticks;

        version = 2;
        world.StopServer();
        world.StartServer();

        Assert.InRange(world.Rows<Race.Lap>("final").Single().Ticks, before, before + 20);
    }

    [Fact]
    public void They_migrate_like_durable_rows()
    {
        Func<Game> release = () => new Pond();
        var world = new TestWorld(() => release());
        world.Call(Pond.Calls.Feed(2));

        Deploy(() => new WiderPond());
        Assert.Equal([new(0, "fed", 3), new(1, "fed", 3)], world.Rows<WiderPond.Duck>());

        Deploy(() => new Lake());
        Assert.Equal([new(0, 30), new(1, 30)], world.Rows<Lake.Swan>());

        void Deploy(Func<Game> next)
        {
            world.StopServer();
            release = next;
            world.StartServer();
        }
    }

    [Fact]
    public void A_deploy_shows_only_the_secrets_that_the_game_has_declared()
    {
        Func<Game> release = () => new Poker();
        var world = new TestWorld(() => release());
        world.Call(Poker.Calls.Deal());

        world.StopServer();
        release = () => new OpenPoker();
        world.StartServer();

        Assert.Empty(world.Rows<OpenPoker.Card>());
        Assert.Empty(world.Rows<OpenPoker.Bluff>());
        Assert.Equal([new OpenPoker.Tell(1, 7)], world.Rows<OpenPoker.Tell>());
    }

    private static void Restart(TestWorld<Pond> world, bool kill)
    {
        world.StopServer(kill);
        world.StartServer();
        world.Advance(seconds: 3);
    }

    public sealed partial class Pond : Game
    {
        [Table(Durable = false)]
        public partial record Duck([Key] int Id, string Name);

        protected override void OnCreate(ReducerContext ctx) => Ducks.Put(new Duck(0, "first"));

        [Reducer]
        private void Feed(ReducerContext ctx, int count)
        {
            for (var id = 0; id < count; id++)
                Ducks.Put(new Duck(id, "fed"));
        }
    }

    public sealed partial class WiderPond : Game
    {
        [Table(Durable = false)]
        public partial record Duck([Key] long Id, [RenamedFrom("Name")] string Title, int Lives = 3);
    }

    public sealed partial class Lake : Game
    {
        [Table(Durable = false, Version = 2)]
        [RenamedFrom("Duck")]
        public partial record Swan([Key] long Id, int Health);

        [Migration]
        private static Swan? FromDuck(long id, int lives) => new(id, 10 * lives);
    }

    public sealed partial class Poker : Game
    {
        [Table(Durable = false, Private = true)]
        public partial record Card([Key] int Id);

        [Table(Durable = false)]
        public partial record Bluff([Key] int Id, [Private] string TrueHand);

        [Table(Durable = false)]
        public partial record Tell([Key] int Id, [Private] int Blinks);

        [Reducer]
        private void Deal(ReducerContext ctx)
        {
            Cards.Put(new(1));
            Bluffs.Put(new(1, "nothing"));
            Tells.Put(new(1, 7));
        }
    }

    public sealed partial class OpenPoker : Game
    {
        [Table(Durable = false)]
        public partial record Card([Key] int Id);

        [Table(Durable = false)]
        public partial record Bluff([Key] int Id, string TrueHand);

        [Table(Durable = false)]
        public partial record Tell([Key] int Id, [WasPrivate] int Blinks);
    }

    public sealed partial class Race(int version) : Game
    {
        [Table(Durable = false)]
        public partial record Lap([Key] int Id, int Ticks);

        public Race()
            : this(1) { }

        public override int Version => version;

        public override int PlayersMax => 2;

        protected override Netcode Netcode => Netcode.Rollback;

        protected override IMotion Motion => new TopDown();

        protected override void OnTick(ReducerContext ctx) => Laps.Put(new Lap(0, (Laps.Find(0)?.Ticks ?? 0) + 1));
    }
}
