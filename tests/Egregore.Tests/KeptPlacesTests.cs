using Egregore.Wire;
using Egregore.World;

namespace Egregore.Tests;

/// <summary>Places that stay when players leave.</summary>
public sealed class KeptPlacesTests
{
    [Fact]
    public void There_is_a_bound_and_those_seen_longest_ago_make_room()
    {
        var run = new GameRun(new SmallGame());
        for (var i = 0; i < 100; i++)
            StoredPositions.Keep(new Still(), run.Truth, new PeerId(1, (ulong)i), [1], i);
        StoredPositions.Keep(new Still(), run.Truth, new PeerId(1, 0), [2], 200);
        Assert.Equal(100, run.Db.Table<KeptPlace, PeerId>().Count);

        StoredPositions.Keep(new Still(), run.Truth, new PeerId(2, 0), [3], 201);
        Assert.InRange(run.Db.Table<KeptPlace, PeerId>().Count, 90, 100);
        Assert.Equal([2], Find(run.Db, new PeerId(1, 0)));
        Assert.Null(Find(run.Db, new PeerId(1, 1)));
        Assert.NotNull(Find(run.Db, new PeerId(1, 99)));
        Assert.Equal([3], Find(run.Db, new PeerId(2, 0)));
    }

    [Fact]
    public void A_place_is_ignored_after_the_fields_of_the_state_have_changed()
    {
        var run = new GameRun(new SmallGame());
        IMotion before = new Standing<Xy>();
        before.Keep(run.Truth, new PeerId(1, 1), [7, 9, 0], 0);
        var state = new byte[3];
        before.TryStart(new PeerId(1, 1), run.Db, state);
        Assert.Equal([7, 9, 0], state);
        ((IMotion)new Standing<Yx>()).TryStart(new PeerId(1, 1), run.Db, state);
        Assert.Equal([0, 0, 0], state);
    }

    private static byte[]? Find(Database world, PeerId player) =>
        world.Table<KeptPlace, PeerId>().Find(player)?.State.ToArray();

    private readonly record struct Xy(byte X, byte Y);

    private readonly record struct Yx(byte Y, byte X);

    private sealed class Standing<TState> : Motion<TState, byte>
        where TState : unmanaged
    {
        protected override int ReachPerTick => 0;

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
