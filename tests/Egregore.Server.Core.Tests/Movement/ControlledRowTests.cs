using System.Numerics;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Server.Core.Tests.Rally;

namespace Egregore.Server.Core.Tests;

public sealed partial class ControlledRowTests
{
    private const double FrameSeconds = 1.0 / 30;

    private static readonly Pad Right = new(Stick.Of(1, 0));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_dash_and_a_vehicle_respond_in_the_next_frame_and_cause_no_correction(bool isRollback)
    {
        var world = NewWorld(isRollback);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 3);

        ada.Move(Right with { Dash = true });
        world.Advance(FrameSeconds);
        Assert.InRange(HeroOf(ada).At.X, 10.69f, 11.41f);
        Assert.All(world.Rows<Hero>(), hero => Assert.Equal(10, hero.At.X));
        world.Advance(seconds: 1);
        ada.BeginCall(Calls.Board());
        world.Advance(FrameSeconds);
        Assert.True(ada.Sees<Car>(1)!.At.X > 10);
        Assert.True(world.Rows<Car>()[0].Driver.IsNone);
        for (var turn = 0; turn < 20; turn++)
        {
            ada.Move(new Pad(Stick.Of(turn % 3 - 1, turn % 2)));
            world.Advance(seconds: 0.37);
        }

        ada.Stop();
        world.Advance(seconds: 3);
        Assert.Equal(world.Rows<Car>(), ada.Rows<Car>());
        ada.Call(Calls.Alight());
        world.Advance(seconds: 2);

        Assert.Equal(world.Rows<Hero>(), ada.Rows<Hero>());
        Assert.Equal(world.Rows<Hero>(), bob.Rows<Hero>());
        Assert.Equal((0, 0), (ada.Corrections, world.World(null).Parts.Motion.Corrections.Count));
        Assert.Empty(world.Log);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_car_whose_driver_has_left_rolls_to_a_stop(bool isRollback)
    {
        var world = NewWorld(isRollback);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.Call(Calls.Board());
        ada.Move(Right);
        world.Advance(seconds: 1);

        ada.Leave();
        world.Advance(seconds: 4);

        var car = Assert.Single(world.Rows<Car>());
        Assert.Equal((ada.Id, Vector2.Zero), (car.Driver, car.Velocity));
        Assert.Equal(Vector2.Zero, bob.Sees<Car>(1)!.Velocity);
        Assert.Empty(world.Log);
    }

    [Fact]
    public void A_predicted_row_is_drawn_at_once_and_evenly()
    {
        var world = NewWorld();
        var ada = world.Join("Ada");
        ada.FrameMs = 1_000.0 / 60;
        Draw(frames: 240);

        ada.Move(Right);
        var drawn = Draw(frames: 120);

        Assert.True(drawn[2] > 10);
        Assert.All(drawn.Skip(6).Zip(drawn.Skip(7)), pair => Assert.InRange(pair.Second - pair.First, 0.07f, 0.13f));

        List<float> Draw(int frames)
        {
            List<float> places = [];
            while (places.Count < frames)
            {
                world.Advance(ada.FrameMs / 1_000);
                ada.RunFrame();
                places.Add(ada.Smoothed<Hero, PeerId>()[0].At.X);
            }

            return places;
        }
    }

    [Fact]
    public void A_linked_neighbour_returns_to_the_servers_row_if_its_inputs_never_ran()
    {
        var world = new TestWorld<Rally>();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 3);

        bob.Client.Filter = (to, message, send) =>
        {
            if (!to.IsNone)
                send(message);
        };
        bob.Move(Right);
        world.Advance(seconds: 0.2);
        Assert.True(ada.Sees<Hero>(bob.Id)!.At.X > 10);
        bob.Stop();
        world.Advance(seconds: 1.3);

        Assert.Equal(10, ada.Sees<Hero>(bob.Id)!.At.X);
    }

    [Fact]
    public void A_linked_neighbour_is_seen_before_the_server_has_moved_it()
    {
        var world = NewWorld();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.SetNetwork(ada, bob, new() { LatencyMs = 5 });
        world.Advance(seconds: 5);

        ada.Move(Right);
        world.AdvanceUntil(() => bob.Sees<Hero>(ada.Id)!.At.X > 10);
        Assert.All(world.Rows<Hero>(), hero => Assert.Equal(10, hero.At.X));

        for (var frame = 0; frame < 90; frame++)
        {
            world.Advance(FrameSeconds);
            Assert.Equal(HeroOf(ada).At.X, bob.Sees<Hero>(ada.Id)!.At.X, tolerance: 0.41);
        }
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(false, 2)]
    [InlineData(false, 3)]
    [InlineData(true, 4)]
    public void Rivals_for_one_car_on_rough_lines_end_with_the_servers_rows(bool isRollback, int seed)
    {
        var world = new TestWorld(
            () => new Rally { IsRollback = isRollback },
            (ulong)seed,
            new() { Lines = TestLines.Rough }
        );
        TestPlayer[] players = [world.Join("Ada"), world.Join("Bob"), world.Join("Cy")];
        var random = new Random(seed);
        for (var turn = 0; turn < 200; turn++)
        {
            var player = players[random.Next(3)];
            var isDriving = player.Sees<Car>(1)?.Driver == player.Id;
            player.Move(new Pad(Stick.Of(random.Next(-1, 2), random.Next(-1, 2)), Dash: random.Next(4) == 0));
            player.BeginCall(
                turn % 5 == 0 ? Calls.Hit(players[0].Id)
                : isDriving ? Calls.Alight()
                : Calls.Board()
            );
            world.Advance(random.NextDouble() / 10);
        }

        Array.ForEach(players, player => player.Stop());
        world.Advance(seconds: 5);

        var car = world.Rows<Car>()[0];
        Assert.All(players, player => Assert.Equal(world.Rows<Hero>(), player.Rows<Hero>()));
        Assert.All(players, player => Assert.Equal(car.Driver, player.Sees<Car>(1)!.Driver));
        Assert.All(players, player => Assert.InRange(Vector2.Distance(car.At, player.Sees<Car>(1)!.At), 0, 0.1));
    }

    [Fact]
    public void A_change_of_an_own_row_appears_with_the_rest_of_its_transaction()
    {
        var world = NewWorld();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.Move(Right);

        for (var step = 0; step < 1_000; step++)
        {
            if (step % 47 == 0)
                bob.BeginCall(Calls.Hit(ada.Id));
            world.Advance(seconds: 0.005);
            Assert.Equal(ada.Sees<Trace>("hit")?.Count ?? 0, HeroOf(ada).Hits);
        }

        Assert.InRange(HeroOf(ada).Hits, 20, 22);
    }

    [Fact]
    public void A_client_with_a_faster_step_gains_nothing()
    {
        var speed = 0.2f;
        var world = new TestWorld(() => new Rally { WalkSpeed = speed });
        var ada = world.Join("Ada");
        speed = 2;
        var mallory = world.Join("Mallory");

        ada.Move(Right);
        mallory.Move(Right);
        world.Advance(seconds: 2);
        ada.Stop();
        mallory.Stop();
        world.Advance(seconds: 1);

        Assert.True(mallory.Corrections > 0);
        Assert.Equal(HeroOf(ada).At.X, HeroOf(mallory).At.X, tolerance: 0.21);
    }

    [Fact]
    public void A_row_passes_between_the_seats_of_one_device()
    {
        var world = new TestWorld<Relay>();
        var ada = world.Join("Ada");
        List<Exception> failures = [];
        ada.ClientCore.Cache.PredictionFailed = (_, error) => failures.Add(error);
        var bo = ada.AddSeat("Bo");
        world.Advance(seconds: 2);

        for (var turn = 0; turn < 6; turn++)
        {
            ada.Call(Relay.Calls.Grab(), turn % 2 == 0 ? null : bo);
            world.Advance(seconds: 1);
        }

        Assert.Empty(failures);
        Assert.Equal(bo.Id, ada.Sees<Relay.Baton>(1)!.Runner);
    }

    [Fact]
    public void A_deleted_row_is_no_longer_predicted()
    {
        var world = NewWorld();
        var ada = world.Join("Ada");
        ada.Move(Right);

        ada.Call(Calls.Vanish());
        world.Advance(seconds: 0.1);

        Assert.Empty(ada.Rows<Hero>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_seat_is_where_its_row_is_and_a_jump_crosses_no_area(bool isRollback)
    {
        var world = NewWorld(isRollback);
        var ada = world.Join("Ada");
        Assert.Equal(Position.At(10, 10), world.PositionOf(ada.Id));

        ada.Call(Calls.Warp(new(25, 10)));
        Assert.Equal(Position.At(25, 10), world.PositionOf(ada.Id));
        Assert.Empty(world.Rows<Trace>());
        ada.Move(new Pad(Stick.Of(-1, 0)));
        world.Advance(seconds: 2);

        Assert.Equal(20, Assert.Single(world.Rows<Trace>()).At.X, tolerance: 0.21);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void A_teleported_row_is_never_drawn_on_its_way(bool isRollback, bool isLinked)
    {
        var world = NewWorld(isRollback);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob", network: new() { DirectLinks = isLinked }));
        HashSet<float> drawn = [];

        for (var frame = 0; frame < 600; frame++)
        {
            if (frame is 400 or 500)
                ada.BeginCall(Calls.Warp(new(10, frame / 10)));
            world.Advance(seconds: 0.01);
            drawn.UnionWith(bob.Smoothed<Hero, PeerId>().Concat(ada.Smoothed<Hero, PeerId>()).Select(one => one.At.Y));
        }

        Assert.Equal([10, 40, 50], drawn.Order());
    }

    [Fact]
    public void A_row_without_a_seat_goes_on_with_no_input()
    {
        var world = NewWorld();
        var ada = world.Join("Ada");
        ada.Call(Calls.Board());
        ada.Move(Right);
        world.Advance(seconds: 1);

        ada.Call(Calls.Alight());
        var left = world.Rows<Car>()[0];
        world.Advance(seconds: 3);

        Assert.True(world.Rows<Car>()[0] is { Velocity.X: 0 } car && car.At.X > left.At.X + 1);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 12.5)]
    public void Steps_are_stored_now_and_then_and_the_journal_replays(bool kills, double lostUnitsMax)
    {
        var world = NewWorld();
        var ada = world.Join("Ada");
        ada.Move(Right);
        world.Advance(seconds: 1.3);
        ada.Call(Calls.Hit(ada.Id));
        world.World(null).Transactor.Journal.RequestSnapshot();
        world.Advance(seconds: 9);
        var (before, definition) = (world.Rows<Hero>()[0], world.World(null).Definition);

        Assert.InRange(world.Journal("").ReadGroups(0).Count(), 5, 20);
        world.StopServer(kills);
        ada.Stop();
        Assert.True(JournalReplay.Run(definition, world.Journal("")) is { IsEqual: true, Damage: null });
        world.StartServer();
        world.Advance(seconds: 8);

        Assert.InRange(world.Rows<Hero>()[0].At.X, before.At.X - lostUnitsMax, before.At.X + 0.5);
        Assert.Equal(world.Rows<Hero>(), ada.Rows<Hero>());
    }

    [Fact]
    public void Steps_outlast_a_full_disk()
    {
        var world = NewWorld();
        var ada = world.Join("Ada");
        world.IsDiskFull = true;
        ada.Move(new Pad(Stick.Of(0, 1)));
        world.Advance(seconds: 5);
        ada.Stop();
        world.Advance(seconds: 1);
        world.World(null).Transactor.Journal.RequestSnapshot();
        Assert.ThrowsAny<Exception>(() => world.Call(Calls.Hit(ada.Id)));
        world.Advance(seconds: 3);
        world.IsDiskFull = false;
        world.Advance(seconds: 3);
        var before = world.Rows<Hero>();
        Assert.Equal(before, ada.Rows<Hero>());

        world.StopServer(kill: true);
        world.StartServer();

        Assert.True(before[0].At.Y > 30);
        Assert.Equal(before, world.Rows<Hero>());
    }

    [Fact]
    public void A_predicted_call_that_cannot_be_stored_is_taken_back()
    {
        var world = NewWorld();
        var ada = world.Join("Ada");
        ada.Call(Calls.Warp(new(12, 12)));
        ada.Call(Calls.Board());
        world.Advance(seconds: 1);
        world.IsDiskFull = true;

        var call = ada.BeginCall(Calls.Alight());
        world.Advance(seconds: 1);

        Assert.NotNull(call.Error);
        Assert.Equal(new(12, 12), HeroOf(ada).At);
    }

    [Theory]
    [InlineData(Mistake.Throws, "A bug.")]
    [InlineData(Mistake.Writes, "can be written only by reducers")]
    [InlineData(Mistake.Emits, "ctx.Emit works only in a reducer")]
    [InlineData(Mistake.DrawsSecret, "ctx.Random works only in a reducer")]
    [InlineData(Mistake.Schedules, "ctx.Schedule works only in a reducer")]
    [InlineData(Mistake.ChangesKey, "the same key and the same seat")]
    [InlineData(Mistake.Loops, "steps")]
    public void An_input_that_makes_a_step_fail_stops_only_its_own_row(Mistake mistake, string message)
    {
        var world = NewWorld();
        var (mallory, bob) = (world.Join("Mallory"), world.Join("Bob"));
        world.ExpectsExceptions = true;

        mallory.Move(Right with { Mistake = mistake });
        bob.Move(Right);
        world.Advance(seconds: 0.3);

        Assert.Equal(bob.Id, Assert.Single(world.Rows<Hero>(), hero => hero.At.X > 10).Player);
        Assert.Single(world.Rows<Car>());
        Assert.Contains(message, world.Logger.LastException!.Message);
    }

    [Fact]
    public void A_seat_controls_a_bounded_number_of_rows()
    {
        var world = NewWorld();
        var ada = world.Join("Ada");

        ada.Call(Calls.Buy(31));
        var refusal = Assert.Throws<ReducerRejectedException>(() => ada.Call(Calls.Buy(1)));
        ada.Move(Right);
        world.Advance(FrameSeconds);

        Assert.Contains("at most 32 rows", refusal.Message);
        Assert.Equal(31, ada.Rows<Car>().Count(car => car.At.X > 10));
    }

    [Fact]
    public void A_predicted_push_needs_no_correction_unless_the_server_refuses_it()
    {
        var world = new TestWorld(() => new Shoves(), options: new() { Network = new() { LatencyMs = 60 } });
        var ada = world.Join("Ada");
        var start = ada.Position;

        ada.BeginCall(Shoves.Calls.Lunge(isAllowed: true));
        world.Advance(seconds: 0.05);
        Assert.True(ada.Position.X > start.X);
        world.Advance(seconds: 2);
        Assert.Equal(0, world.World(null).Parts.Motion.Corrections.Count);
        var end = ada.Position;
        ada.BeginCall(Shoves.Calls.Lunge(isAllowed: false));
        world.Advance(seconds: 0.4);

        Assert.Equal((end, end, 1), (ada.Position, world.PositionOf(ada.Id), ada.Corrections));
    }

    [Fact]
    public void A_query_finds_a_player_where_the_same_reducer_has_put_it()
    {
        var ada = new TestWorld<Shoves>().Join("Ada");

        Assert.Equal(1, ada.Call(Shoves.Calls.CountAfterBlink()));
    }

    [Fact]
    public void A_step_without_its_motion_says_what_to_write()
    {
        var error = Assert.Throws<EgregoreEnvironmentException>(() => new TestWorld<Motionless>());

        Assert.Contains("Motion => new Controls<Pad>()", error.Message);
    }

    private static TestWorld NewWorld(bool isRollback = false) =>
        new(
            () => new Rally { IsRollback = isRollback },
            options: new()
            {
                Network = new() { LatencyMs = 60 },
                ChecksDeterminism = true,
            }
        );

    private static Hero HeroOf(TestPlayer player) => player.Sees<Hero>(player.Id)!;

    private sealed partial class Shoves : Game
    {
        protected override IMotion Motion => new TopDown();

        [Reducer(Predicted = true)]
        private void Lunge(ReducerContext ctx, bool isAllowed)
        {
            if (!isAllowed && !ctx.IsPrediction)
                throw ctx.Reject("No.");
            ctx.Push(ctx.Sender, Position.At(20, 0));
        }

        [Reducer]
        private int CountAfterBlink(ReducerContext ctx)
        {
            ctx.Teleport(ctx.Sender, Position.At(1, 1));
            return ctx.PeersNear(Position.At(1, 1), 1).Count;
        }
    }

    private sealed partial class Relay : Game
    {
        [Table]
        public partial record Baton([Key] int Id, [Controlled] PeerId Runner, int Steps);

        public override int LocalPlayersMax => 2;

        protected override IMotion Motion => new Controls<Pad>();

        [Step]
        private static Baton Run(Baton baton, Pad pad) => baton with { Steps = baton.Steps + 1 };

        [Reducer(Predicted = true)]
        private void Grab(ReducerContext ctx) => Batons.Put(new(1, ctx.Sender, 0));

        protected override void OnJoin(ReducerContext ctx) => Grab(ctx);
    }

    private sealed partial class Motionless : Game
    {
        [Table]
        public partial record Token([Key, Controlled] PeerId Player);

        [Step]
        private static Token Stay(Token token, Pad pad) => token;
    }
}
