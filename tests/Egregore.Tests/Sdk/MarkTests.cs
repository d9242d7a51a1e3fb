using Egregore.World;

namespace Egregore.Tests;

/// <summary>Attributes that a record or a reducer can declare in addition to its fields.</summary>
public sealed partial class MarkTests
{
    private static readonly PeerId Ann = new(1, 1);

    /// <summary>A game-specific type that wraps a player's id.</summary>
    public readonly record struct Gardener(ulong High, ulong Low)
    {
        public static implicit operator PeerId(Gardener id) => new(id.High, id.Low);

        public static implicit operator Gardener(PeerId id) => new(id.High, id.Low);
    }

    private sealed partial class Before : Game
    {
        [Reducer]
        private void Plant(ReducerContext ctx, string kind, int x, long price, int height) => throw ctx.Reject(Name);
    }

    private sealed partial class Garden : Game
    {
        [Table]
        public partial record Tree([Key] Gardener Of, int X, int Y, int Height)
        {
            [Cell]
            public Cell Place => new(X >> 4, Y >> 4);

            [Index]
            public bool Tall => Height > 9;
        }

        [Reducer, Gone(2, 0)]
        private void Plant(ReducerContext ctx, int x, int height) =>
            Trees.Put(new Tree(ctx.Sender, x, (int)Options.Seed, height));

        [Reducer]
        private void Count(ReducerContext ctx) =>
            ctx.Reject($"{TreesByTall(true).Count} {TreesByTall(false).Count} {Trees.InCell(new Cell(-1, 0)).Count}");
    }

    [Fact]
    public void Rows_are_found_by_a_computed_index_and_by_a_convertible_key()
    {
        var run = new GameRun(new Garden());
        run.Join(Ann);
        Assert.Equal("", run.Call(Ann, Garden.Calls.Plant(-5, 10)));
        Assert.Equal("1 0 1", run.Call(Ann, Garden.Calls.Count()));
        Assert.Equal(new Garden.Tree(Ann, -5, 1, 10), run.Db.Table<Garden.Tree, PeerId>().Find(Ann));
        Assert.True(run.Db.Definition.Tables.First().HasCells);
    }

    [Fact]
    public void Removed_fields_keep_their_positions()
    {
        var run = new GameRun(new Garden());
        run.Join(Ann);
        Assert.Equal("", run.Call(Ann, Before.Calls.Plant("oak", 3, 1_000, 4)));
        Assert.Equal(
            (3, 4),
            run.Db.Table<Garden.Tree, PeerId>().Find(Ann) is { } tree ? (tree.X, tree.Height) : default
        );
        Assert.Equal(
            ["gone_0", "x", "gone_2", "height"],
            run.Db.Definition.FindReducer("plant")!.Arguments!.Fields.Select(field => field.Name)
        );
    }
}
