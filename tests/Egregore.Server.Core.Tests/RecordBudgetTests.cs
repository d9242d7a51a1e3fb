using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>The code of a game's records, which the engine runs when it decodes, indexes and compares them.</summary>
public sealed partial class RecordBudgetTests
{
    private const string Exceeded = "the reducer exceeded its step budget";

    /// <summary>Wrapping it takes five times the budget.</summary>
    private const double Huge = 360.0 * 1_000_000;

    private readonly TestWorld<Compass> _world = new() { ExpectsExceptions = true };

    [Theory]
    [InlineData(Huge)]
    [InlineData(double.PositiveInfinity)]
    public void The_constructor_of_an_argument_has_a_budget_and_its_sender_pays(double degrees)
    {
        var (eve, ada) = (_world.Join("Eve"), _world.Join("Ada"));

        var calls = Enumerable.Range(0, 10).Select(_ => eve.BeginCall(Compass.Calls.Aim(Forge(degrees)))).ToArray();
        _world.AdvanceUntil(() => calls.All(call => call.IsDone));

        Assert.Equal(Exceeded, calls[0].Error);
        Assert.Equal(7, calls.Count(call => call.Error == "your calls take too many steps; wait a moment"));
        Assert.Contains(_world.Log, line => line.Contains("Wrap (RecordBudgetTests.cs:", StringComparison.Ordinal));
        Assert.Equal(10, ada.Call(Compass.Calls.Aim(Forge(370))));
    }

    [Fact]
    public void All_constructors_of_a_call_share_one_budget()
    {
        var call = _world.Join("Eve").BeginCall(Compass.Calls.AimAll([.. Enumerable.Repeat(Forge(Huge / 20), 20)]));
        _world.AdvanceUntil(() => call.IsDone);
        Assert.Equal(Exceeded, call.Error);
    }

    [Fact]
    public void The_constructor_of_room_options_has_a_budget()
    {
        var rules = new Compass.Rules(Forge(Huge));
        var refusal = Assert.ThrowsAny<Exception>(() => _world.Join("Eve", "a", options: rules));
        Assert.Contains(Exceeded, refusal.Message, StringComparison.Ordinal);
        Assert.True(_world.Join("Ada", "a").IsConnected);
    }

    [Fact]
    public void A_scheduled_call_whose_arguments_exceed_the_budget_is_dropped()
    {
        _world.Join("Eve").Call(Compass.Calls.AimLater(Huge));
        _world.Advance(seconds: 1);
        Assert.Empty(_world.Rows<Compass.Needle>());
    }

    [Theory]
    [InlineData(Huge)]
    [InlineData(Huge / 100)]
    public void A_computed_index_has_a_hundredth_of_the_budget_and_leaves_no_row_behind(double degrees)
    {
        var call = _world.Join("Eve").BeginCall(Compass.Calls.Point(degrees));
        _world.AdvanceUntil(() => call.IsDone);

        Assert.Equal(Exceeded, call.Error);
        Assert.Empty(_world.Rows<Compass.Needle>());
        _world.Call(Compass.Calls.Point(100));
        Assert.Equal(1, _world.Call(Compass.Calls.CountIn(1)));
    }

    [Fact]
    public void A_budget_that_ends_within_a_write_leaves_the_indexes_intact()
    {
        _world.Call(Compass.Calls.Label(0, "north"));
        for (var steps = 199_950; steps < 200_000; steps++)
        {
            Assert.ThrowsAny<Exception>(() => _world.Call(Compass.Calls.Relabel(steps)));
            Assert.Equal("north", Assert.Single(_world.Rows<Compass.Sign>()).Text.Value);
        }

        Assert.Equal(1, _world.Call(Compass.Calls.Label(0, "north")));
    }

    [Fact]
    public void A_computed_cell_counts_as_a_part_of_its_step()
    {
        var eve = _world.Join("Eve");
        eve.Call(Compass.Calls.Sail());
        eve.Move(new Compass.Pad((float)Huge));
        _world.Advance(seconds: 1);

        Assert.Equal(0, Assert.Single(_world.Rows<Compass.Boat>()).Degrees);
        Assert.Contains(_world.Log, line => line.Contains("more than 2,000 steps", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("getter")]
    [InlineData("equals")]
    public void A_row_that_could_not_be_encoded_or_compared_within_the_budget_is_refused(string kind)
    {
        var call = _world.Join("Eve").BeginCall(Compass.Calls.Spin(kind, Huge));
        _world.AdvanceUntil(() => call.IsDone);
        Assert.Equal(Exceeded, call.Error);
    }

    [Theory]
    [InlineData("constructor")]
    [InlineData("getter")]
    [InlineData("index")]
    public void A_row_that_clients_could_not_read_without_its_private_fields_is_refused(string kind)
    {
        var (eve, ada) = (_world.Join("Eve"), _world.Join("Ada"));
        eve.Call(Compass.Calls.Stow(kind, amount: 0));

        var call = eve.BeginCall(Compass.Calls.Stow(kind, amount: 1));
        _world.Advance(seconds: 1);

        Assert.NotNull(call.Error);
        Assert.True(ada.IsConnected);
    }

    [Fact]
    public void An_exception_whose_message_runs_away_only_fails_its_call()
    {
        var call = _world.Join("Eve").BeginCall(Compass.Calls.Spin("message", 150 * Huge));
        _world.AdvanceUntil(() => call.IsDone);

        Assert.Equal("the reducer failed", call.Error);
        Assert.Contains("OffCourseException cannot be read", string.Join(' ', _world.Log), StringComparison.Ordinal);
    }

    [Fact]
    public void A_ranked_row_whose_key_cannot_be_printed_is_refused()
    {
        var eve = _world.Join("Eve");
        eve.Call(Compass.Calls.Race(new(Laps: 2, Boats: 1)));

        var call = eve.BeginCall(Compass.Calls.Race(new(Laps: 2, Boats: 0)));
        _world.AdvanceUntil(() => call.IsDone);

        Assert.Equal("the reducer failed", call.Error);
    }

    [Theory]
    [InlineData(0.01f)]
    [InlineData(2.01f)]
    public void A_client_keeps_a_row_whose_constructor_or_index_refuses_its_rounded_update(float size)
    {
        var (eve, ada) = (_world.Join("Eve"), _world.Join("Ada"));
        List<string> failures = [];
        ada.ClientCore.Cache.PredictionFailed = (rule, _) => failures.Add(rule);
        eve.Call(Compass.Calls.Reef(1));

        eve.Call(Compass.Calls.Reef(size));
        _world.Advance(seconds: 1);

        Assert.Equal(1, ada.Sees<Compass.Canvas>(1)!.Size);
        Assert.Equal(["canvases"], failures);
        Assert.Null(_world.Join("Bob").Sees<Compass.Canvas>(1));
    }

    [Fact]
    public void Any_other_code_that_runs_away_faults_its_world_instead_of_blocking_the_thread()
    {
        var error = Record.Exception(() =>
        {
            _world.World(null).Requests.Post(() => _ = new Compass.Angle(150 * Huge), _ => { });
            _world.Advance(seconds: 1);
        });

        var report = $"{error} {string.Join(' ', _world.Log)}";
        Assert.Matches(@"Wrap \(RecordBudgetTests.cs:\d+\) took more than 100,000,000 steps outside", report);
    }

    [Fact]
    public void A_call_during_which_such_code_runs_away_is_dropped()
    {
        var world = new TestWorld<Compass> { ExpectsExceptions = true, WorldFaulted = (_, _) => { } };
        var eve = world.Join("Eve");
        // The reducer's own budget has ended when its rows are undone.
        world.World(null).Transactor.Db.RowChanged += (table, before, after) =>
            _ = new Compass.Angle(before is Compass.Sign && after is null ? 150 * Huge : 0);

        var call = eve.BeginCall(Compass.Calls.Relabel(steps: 0));
        world.AdvanceUntil(() => call.IsDone, secondsMax: 5);

        Assert.Contains("was dropped", call.Error, StringComparison.Ordinal);
    }

    /// <summary>What a modified client can send.</summary>
    private static Compass.Angle Forge(double degrees) => new(0) { Degrees = degrees };

    public sealed partial class Compass : Game
    {
        public override StepBudget Budget => new() { StepsMax = 200_000 };

        protected override IMotion Motion => new Controls<Pad>();

        public readonly record struct Pad(float Degrees);

        public readonly record struct Angle(double Degrees)
        {
            public double Degrees { get; init; } = Wrap(Degrees);
        }

        public readonly record struct LazyAngle(double Degrees)
        {
            public double Degrees
            {
                get => Wrap(field);
                init;
            } = Degrees;
        }

        public sealed record Word(string Value);

        public sealed partial record Rules(Angle Wind);

        [Table]
        public partial record Needle([Key] int Id, double Degrees)
        {
            [Index]
            public int Quadrant => (int)(Wrap(Degrees) / 90);
        }

        [Table]
        public partial record Boat([Key, Controlled] PeerId Player, float Degrees)
        {
            [Cell]
            public Cell Place => new((int)Wrap(Degrees) / 90, 0);
        }

        [Table]
        public partial record Sign([Key] int Id, [Index] Word Text);

        [Table(Durable = false)]
        public partial record Vane([Key] int Id, LazyAngle Angle);

        [Table]
        public sealed partial record Dial([Key] int Id, double Degrees)
        {
            public bool Equals(Dial? other) => other is not null && Wrap(Degrees) == Wrap(other.Degrees);

            public override int GetHashCode() => Id;
        }

        [Table]
        public partial record Tank([Key] int Id, int Amount, [Private] int Capacity)
        {
            public int Amount { get; init; } = Amount <= Capacity ? Amount : throw new ArgumentException("too full");
        }

        [Table]
        public partial record Crate([Key] int Id, int Amount, [Private] int Lot)
        {
            public int Amount
            {
                get => field == 0 ? 0 : field / Lot * Lot;
                init;
            } = Amount;
        }

        [Table]
        public partial record Tag([Key] int Id, int Length, [Private] string Text)
        {
            [Index]
            public int Last => Length == 0 ? 0 : Text[Length - 1];
        }

        [Table(Name = "Canvases")]
        public partial record Canvas([Key] int Id, [Precision(0.25)] float Size)
        {
            public float Size { get; init; } = Size > 0 ? Size : throw new ArgumentException("too small");

            [Index]
            public int Slack => 100 / (int)((Size - 2) * 1_000);
        }

        public readonly record struct Course(int Laps, int Boats)
        {
            public int LapsPerBoat => Laps / Boats;
        }

        [Table(Scope = Scope.Account)]
        public partial record Best([Key] PeerId Player, [Key] Course Course, [Ranked] int Points);

        [Reducer]
        private void Reef(ReducerContext ctx, float size) => Canvases.Put(new Canvas(1, size));

        [Reducer]
        private void Race(ReducerContext ctx, Course course) => Bests.Put(new Best(ctx.Sender, course, 1));

        [Reducer]
        private void Stow(ReducerContext ctx, string kind, int amount)
        {
            if (kind == "constructor")
                Tanks.Put(new Tank(1, amount, Capacity: 9));
            else if (kind == "getter")
                Crates.Put(new Crate(1, amount, Lot: 1));
            else
                Tags.Put(new Tag(1, amount, "secret"));
        }

        private static double Wrap(double degrees)
        {
            while (degrees > 360)
                degrees -= 360;
            return degrees;
        }

        [Step]
        private static Boat Steer(Boat boat, Pad pad) => boat with { Degrees = pad.Degrees };

        private void OnCreate(ReducerContext ctx, Rules rules) { }

        [Reducer]
        private double Aim(ReducerContext ctx, Angle angle) => Needles.Insert(new Needle(1, angle.Degrees)).Degrees;

        [Reducer]
        private void AimAll(ReducerContext ctx, System.Collections.Immutable.ImmutableArray<Angle> angles) { }

        [Reducer]
        private void AimLater(ReducerContext ctx, double degrees) => ctx.Schedule(Calls.Aim(Forge(degrees)), 0);

        [Reducer]
        private void Point(ReducerContext ctx, double degrees) => Needles.Put(new Needle(1, degrees));

        [Reducer]
        private int CountIn(ReducerContext ctx, int quadrant) => NeedlesByQuadrant(quadrant).Count;

        [Reducer]
        private void Sail(ReducerContext ctx) => Boats.Put(new Boat(ctx.Sender, 0));

        [Reducer]
        private int Label(ReducerContext ctx, int id, string text)
        {
            Signs.Put(new Sign(id, new Word(text)));
            return SignsByText(new Word(text)).Count;
        }

        [Reducer]
        private void Relabel(ReducerContext ctx, int steps)
        {
            Wrap(360.0 * steps);
            for (var i = 0; ; i++)
                Signs.Put(new Sign(0, new Word($"{i}")));
        }

        [Reducer]
        private void Spin(ReducerContext ctx, string kind, double degrees)
        {
            if (kind == "message")
                throw new OffCourseException(degrees);
            Vanes.Put(new Vane(1, new LazyAngle(kind == "getter" ? degrees : 0)));
            Dials.Put(new Dial(1, 0));
            Dials.Put(new Dial(1, kind == "equals" ? degrees : 0));
        }

#pragma warning disable CA1032, CA1064 // A game's own exception.
        private sealed class OffCourseException(double degrees) : Exception
#pragma warning restore CA1032, CA1064
        {
            public override string Message => $"{Wrap(degrees)} degrees off course";
        }
    }
}
