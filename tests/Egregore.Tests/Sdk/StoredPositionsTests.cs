using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Tests;

/// <summary>Players' positions are stored after they leave.</summary>
public sealed class StoredPositionsTests
{
    [Fact]
    public void The_table_is_bounded_and_evicts_the_least_recently_seen_players()
    {
        var run = new GameRun(new SmallGame());
        for (var i = 0; i < 100; i++)
            StoredPositions.Keep(new Still(), run.Transactor, new PeerId(1, (ulong)i), [1], i);
        StoredPositions.Keep(new Still(), run.Transactor, new PeerId(1, 0), [2], 200);
        Assert.Equal(100, run.Db.Table<KeptPlace, PeerId>().Count);

        StoredPositions.Keep(new Still(), run.Transactor, new PeerId(2, 0), [3], 201);
        Assert.InRange(run.Db.Table<KeptPlace, PeerId>().Count, 90, 100);
        Assert.Equal([2], Find(run.Db, new PeerId(1, 0)));
        Assert.Null(Find(run.Db, new PeerId(1, 1)));
        Assert.NotNull(Find(run.Db, new PeerId(1, 99)));
        Assert.Equal([3], Find(run.Db, new PeerId(2, 0)));
    }

    [Fact]
    public void A_stored_position_is_ignored_after_the_fields_of_the_state_have_changed()
    {
        var run = new GameRun(new SmallGame());
        IMotion before = new Stationary<Xy>();
        before.Keep(run.Transactor, new PeerId(1, 1), [7, 9, 0], 0);
        var state = new byte[3];
        before.Restore(new PeerId(1, 1), run.Db, state);
        Assert.Equal([7, 9, 0], state);
        ((IMotion)new Stationary<Yx>()).Restore(new PeerId(1, 1), run.Db, state);
        Assert.Equal([0, 0, 0], state);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Positions_from_before_pushes_stuns_boosts_and_buttons_are_restored(bool hasLayout)
    {
        var whole = new TopDownState(700, 900, 1, 2, StunMs: 3, BoostPercent: 4);
        Assert.Equal(whole, Restored<TopDownState, TopDownState>(whole, new TopDown()));
        Assert.Equal(new TopDownState(700, 900), Restored<ShortTopDown, TopDownState>(new(700, 900), new TopDown()));
        Assert.Equal(
            new PlatformerState(700, 900, -5),
            Restored<ShortPlatformer, PlatformerState>(new(700, 900, -5), new Platformer())
        );

        TState Restored<TOld, TState>(TOld old, IMotion motion)
            where TOld : unmanaged
            where TState : unmanaged
        {
            var (run, player) = (new GameRun(new SmallGame()), new PeerId(1, 1));
            // The input at the end must not be mistaken for a push.
            byte[] stored = [.. MemoryMarshal.AsBytes(new ReadOnlySpan<TOld>(in old)), 127, 1];
            ((IMotion)new Stationary<TOld>()).Keep(run.Transactor, player, stored, 77);
            if (!hasLayout)
            {
                run.Transactor.Run(
                    "keep_place",
                    run.Db.Table<KeptPlace, PeerId>().Find(player)! with
                    {
                        Layout = 0,
                    },
                    player,
                    77
                );
            }
            var state = new byte[motion.StateSizeBytes];
            state.AsSpan().Fill(0xFF);
            Assert.Equal(77, motion.Restore(player, run.Db, state));
            return MemoryMarshal.Read<TState>(state);
        }
    }

    [Fact]
    public void A_shorter_state_with_other_fields_is_ignored()
    {
        var (run, player) = (new GameRun(new SmallGame()), new PeerId(1, 1));
        ((IMotion)new Stationary<Polar>()).Keep(run.Transactor, player, new byte[10], 77);
        IMotion motion = new TopDown();
        var (state, spawn) = (new byte[motion.StateSizeBytes], new byte[motion.StateSizeBytes]);
        motion.Start(player, spawn);
        Assert.Equal(0, motion.Restore(player, run.Db, state));
        Assert.Equal(spawn, state);
    }

    private static byte[]? Find(Database world, PeerId player) =>
        world.Table<KeptPlace, PeerId>().Find(player)?.State.ToArray();

    private readonly record struct ShortTopDown(int X, int Y);

    private readonly record struct ShortPlatformer(int X, int Y, int Fall);

    private readonly record struct Polar(int Radius, int Angle);

    private readonly record struct Xy(byte X, byte Y);

    private readonly record struct Yx(byte Y, byte X);

    private sealed class Stationary<TState> : Motion<TState, byte>
        where TState : unmanaged
    {
        protected override double ReachPerTick => 1;

        protected override TState Start(PeerId peer) => default;

        protected override TState Step(TState state, byte input) => state;

        protected override Position Position(in TState state) => default;
    }

    private sealed class SmallGame : Game
    {
        public override int StoredPositionsMax => 100;

        protected override void Register(WorldBuilder world) { }
    }
}
