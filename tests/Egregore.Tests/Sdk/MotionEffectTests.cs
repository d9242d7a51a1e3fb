using Egregore.Internal;
using Egregore.Server.Sqlite;
using Egregore.World;

namespace Egregore.Tests;

/// <summary>Teleports, pushes, stuns and boosts of the built-in motions.</summary>
public sealed partial class MotionEffectTests
{
    private const int Unit = 256;

    private static readonly PeerId Ann = new(1, 1);

    [Theory]
    [InlineData(10, 500, 5)]
    [InlineData(20, 500, 10)]
    [InlineData(60, 500, 30)]
    [InlineData(20, 1, 1)]
    [InlineData(20, ushort.MaxValue, 1_311)]
    public void A_stunned_player_ignores_its_input_for_that_time(int tickRateHz, ushort stunMs, int ticks)
    {
        var (walker, runner) = (Walker(tickRateHz), Runner(tickRateHz));
        var start = (walker.Position, runner.Position);
        walker.State = walker.State with { StunMs = stunMs };
        runner.State = runner.State with { StunMs = stunMs };
        walker.Step(new(127, 127), ticks);
        runner.Step(new(127, 1), ticks);
        Assert.Equal(start, (walker.Position, runner.Position));

        walker.Step(new(127, 127));
        runner.Step(new(127, 1));
        Assert.True(
            walker.Position.RawX > start.Item1.RawX
                && runner.Position.RawX > start.Item2.RawX
                && runner.State.RawFall < 0
        );
    }

    [Theory]
    [InlineData(short.MinValue, 0)]
    [InlineData(-100, 0)]
    [InlineData(-50, 5)]
    [InlineData(0, 10)]
    [InlineData(400, 50)]
    [InlineData(short.MaxValue, 50)]
    public void A_boost_changes_the_speed_within_its_bounds_and_lasts(short percent, int unitsPerSecond)
    {
        var (walker, runner) = (Walker(), Runner());
        var start = (Walker: walker.Position.RawX, Runner: runner.Position.RawX);
        walker.State = walker.State with { BoostPercent = percent };
        runner.State = runner.State with { BoostPercent = percent };
        walker.Step(new(127, 0), ticks: 60);
        runner.Step(new(127, 0), ticks: 60);
        Assert.Equal(3 * unitsPerSecond * Unit, walker.Position.RawX - start.Walker);
        Assert.Equal(3 * unitsPerSecond * Unit, runner.Position.RawX - start.Runner);
    }

    [Theory]
    [InlineData(10, 12 * Unit, 2)]
    [InlineData(60, 12 * Unit, 2)]
    [InlineData(20, -12 * Unit, -2)]
    [InlineData(20, int.MaxValue, 21.33)]
    [InlineData(20, int.MinValue, -21.33)]
    public void A_push_carries_even_a_stunned_player_a_sixth_of_its_velocity(int tickRateHz, int velocity, double units)
    {
        var (walker, runner) = (Walker(tickRateHz), Runner(tickRateHz));
        var start = (Walker: walker.Position.RawY, Runner: runner.Position.RawX);
        walker.State = walker.State with { StunMs = 5_000 };
        runner.State = runner.State with { StunMs = 5_000 };
        walker.Push(0, velocity);
        runner.Push(velocity, 0);
        walker.Step(default, 2 * tickRateHz);
        runner.Step(default, 2 * tickRateHz);
        Assert.Equal(units, (walker.Position.RawY - start.Walker) / (double)Unit, tolerance: 0.15);
        Assert.Equal(units, (runner.Position.RawX - start.Runner) / (double)Unit, tolerance: 0.15);
        Assert.Equal((0, 0), (walker.State.RawPushY, runner.State.RawPushX));
    }

    [Fact]
    public void A_jump_pad_has_the_same_effect_on_a_falling_player()
    {
        var (standing, falling) = (Runner(), Runner());
        falling.State = falling.State with { RawFall = 300 };
        foreach (var player in new[] { standing, falling })
        {
            player.Push(0, -40 * Unit);
            player.Step(default, ticks: 20);
        }

        Assert.Equal(standing.State, falling.State);
        // At 40 units per second, against a gravity of 40, it rises by 20 units.
        Assert.InRange((100 * Unit) - standing.Position.RawY, 19 * Unit, 21 * Unit);
    }

    [Fact]
    public void A_teleport_stays_in_the_world_ends_a_push_and_keeps_a_stun_and_a_boost()
    {
        var (walker, runner) = (Walker(), Runner());
        walker.State = new TopDownState(1, 1, 500, 500, StunMs: 70, BoostPercent: 30);
        runner.State = new PlatformerState(1, 1, 500, 500, StunMs: 70, BoostPercent: 30);
        walker.Teleport(Position.FromRaw(int.MinValue, int.MaxValue, 5));
        runner.Teleport(Position.FromRaw(int.MinValue, int.MaxValue, 5));
        Assert.Equal(new TopDownState(0, 1_000 * Unit, StunMs: 70, BoostPercent: 30), walker.State);
        Assert.Equal(new PlatformerState(0, 100 * Unit, 0, StunMs: 70, BoostPercent: 30), runner.State);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_journal_replays_after_the_state_has_got_more_fields(bool isPlatformer)
    {
        var folder = Directory.CreateTempSubdirectory("egregore-effects-");
        try
        {
            using var store = new SqliteJournalStore(Path.Combine(folder.FullName, "world.db"));
            var run = new GameRun(new Survey { Rules = isPlatformer ? new Earlier<Xyv>() : new Earlier<Xy>() }, store);
            run.Join(Ann);
            var fall = isPlatformer ? BitConverter.GetBytes(-5) : [];
            run.Move(Ann, [.. BitConverter.GetBytes(700), .. BitConverter.GetBytes(900), .. fall, 127, 1]);
            Assert.Equal("", run.Call(Ann, Survey.Calls.Mark()));
            Assert.Equal(new Survey.Flag(700, 900), Assert.Single(run.Db.Table<Survey.Flag, int>().Rows));

            var today = new Survey { Rules = isPlatformer ? new Platformer() : new TopDown() };
            var replay = JournalReplay.Run(WorldDefinition.Of(today), store);
            Assert.True(replay.IsEqual, string.Join('\n', replay.Mismatches));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static Mover<TopDownState, TopDownInput> Walker(int tickRateHz = 20) =>
        new(
            new TopDown
            {
                Speed = 10,
                Width = 1_000,
                Height = 1_000,
                TickRateHz = tickRateHz,
            }
        );

    private static Mover<PlatformerState, PlatformerInput> Runner(int tickRateHz = 20) =>
        new(
            new Platformer
            {
                Speed = 10,
                Width = 1_000,
                Height = 100,
                TickRateHz = tickRateHz,
            }
        );

    private interface IPositioned
    {
        int X { get; }

        int Y { get; }
    }

    private readonly record struct Xy(int X, int Y) : IPositioned;

    private readonly record struct Xyv(int X, int Y, int Fall) : IPositioned;

    private sealed class Earlier<TState> : Motion<TState, ushort>
        where TState : unmanaged, IPositioned
    {
        protected override double ReachPerTick => 1;

        protected override TState Start(PeerId peer) => default;

        protected override TState Step(TState state, ushort input) => state;

        protected override Position Position(in TState state) => Egregore.Position.FromRaw(state.X, state.Y, 0);
    }

    private sealed partial class Survey : Game
    {
        [Table]
        public partial record Flag([Key] int X, int Y);

        public IMotion Rules { get; init; } = new Still();

        protected override IMotion Motion => Rules;

        [Reducer]
        private void Mark(ReducerContext ctx) => Flags.Put(new Flag(ctx.Here.RawX, ctx.Here.RawY));
    }
}
