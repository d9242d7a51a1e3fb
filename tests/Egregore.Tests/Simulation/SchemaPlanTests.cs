using Egregore.Internal;
using Egregore.World.Journal;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

public sealed class SchemaPlanTests
{
    [Fact]
    public void Added_fields_and_tables_are_taken_over_and_removed_tables_are_kept()
    {
        var world = Played();
        var later = LaterGame(Items.Gone);
        var preview = WorldRecovery.Preview(later, world.Store);
        Assert.False(preview.IsRefused);
        Assert.Equal(
            [
                (SchemaStepKind.AddField, "block"),
                (SchemaStepKind.AddTable, "chest"),
                (SchemaStepKind.KeepTable, "friend"),
                (SchemaStepKind.KeepTable, "item"),
                (SchemaStepKind.KeepTable, "secret"),
            ],
            preview.Steps.Select(step => (step.Kind, step.Table)).OrderBy(step => step.Table)
        );
        Assert.Contains("AddField: block: light: int, and old rows get 15", preview.Preview());
        var recovered = WorldRecovery.Open(later, world.Store, new Output());
        var block = Assert.Single(recovered.Transactor.Db.Table<Two.Block, long>().Rows);
        Assert.Equal((5L, (byte)2, 15), (block.Key, block.Kind, block.Light));
        // The plan is applied once, and a version that has the table again finds its rows.
        Assert.True(WorldRecovery.Preview(later, world.Store).IsEmpty);
        recovered = WorldRecovery.Open(LaterGame(Items.AsBefore), world.Store, new Output());
        Assert.Contains(recovered.Schema.Steps, step =>
            step is { Table: "item", Text: "was added again; its old rows are restored" }
        );
        Assert.Equal(3, recovered.Transactor.Db.Table<Item, ulong>().Find(1)!.Count);
        // Going back to the first version would lose a field, so it is refused.
        Assert.Throws<SchemaRefusedException>(world.Restart);
    }

    [Fact]
    public void Removed_tables_are_dropped_when_asked()
    {
        var world = Played();
        var later = LaterGame(Items.Gone);
        WorldRecovery.Open(
            later,
            world.Store,
            new Output(),
            recovery: new RecoveryOptions { DropRemovedTables = true }
        );
        var back = WorldRecovery.Open(LaterGame(Items.AsBefore), world.Store, new Output());
        Assert.Equal(0, back.Transactor.Db.Table<Item, ulong>().Count);
        Assert.Equal(1, back.Transactor.Db.Table<Two.Block, long>().Count);
    }

    [Fact]
    public void A_changed_type_is_refused_with_a_reason_and_nothing_is_touched()
    {
        var world = Played();
        var before = world.Transactor.Db.StateHash();
        var exception = Assert.Throws<SchemaRefusedException>(() =>
            WorldRecovery.Open(LaterGame(Items.Changed), world.Store, new Output())
        );
        Assert.Contains(
            "item: field Count (id 2) was int and is now short",
            exception.Message,
            StringComparison.Ordinal
        );
        Assert.Equal(before, world.Restart().Transactor.Db.StateHash());
    }

    [Fact]
    public void Records_take_over_the_rows_and_calls_of_a_schema_file()
    {
        var world = Played();
        world.Transactor.Run(
            "later",
            new Later
            {
                Id = 1,
                At = world.Now + 5_000,
                Times = 1,
            },
            default,
            world.Now
        );
        world.Persist();
        var game = Egregore.Tests.GameCompilation.Load(
            """
            [RemovedTable("Secret")]
            public partial class G : Game
            {
                [Table(Name = "Block")] public partial record Cube([Key] long Key, byte Kind, int X, int Z);
                [Table, RenamedFrom("Item")]
                public partial record Item([Key] ulong Id, ulong Owner, long Count, string Name);
                [Reducer] private void Ring(ReducerContext ctx, ulong id, long at, long times) { }
            }
            """
        );

        var db = WorldRecovery.Open(WorldDefinition.Of(game), world.Store, new Output()).Transactor.Db;

        Assert.Equal("Cube { Key = 5, Kind = 2, X = 0, Z = 0 }", $"{db.Find("block")!.Objects.Single()}");
        Assert.Contains("Count = 3", $"{db.Find("items")!.Objects.Single()}", StringComparison.Ordinal);
        Assert.Equal(1, db.Find("$scheduled")!.Count);
    }

    private static World Played()
    {
        var world = new World();
        world.Transactor.Run("put-block", new PutBlock { Key = 5, Kind = 2 }, default, world.Now);
        world.Transactor.Run("put-item", World.Item(1, 3), default, world.Now);
        world.Transactor.Run(
            "put-secret",
            new PutSecret
            {
                Id = 1,
                Owner = 1,
                Text = "s",
            },
            default,
            world.Now
        );
        world.Persist();
        return world;
    }

    private enum Items
    {
        Gone,
        AsBefore,
        Changed,
    }

    private static WorldDefinition LaterGame(Items items) => WorldBuilder.Define("test-game", 2, world =>
        {
            world.Table<Two.Block, long>("block", block => block.Key);
            world.Table<Two.Chest, ulong>("chest", chest => chest.Id);
            world.RemovedTable("item");
            world.RemovedTable("secret");
            if (items == Items.AsBefore)
            {
                world.Table<Item, ulong>("item", item => item.Id);
            }
            if (items == Items.Changed)
            {
                world.Table<Two.Item, ulong>("item", item => item.Id);
            }
        });
}
