using Egregore;
using Egregore.Content;
using Egregore.Protocol;
using Egregore.Voxels;
using Egregore.World;
using static VoxelArena.Construction;
using static VoxelArena.Creations;

namespace VoxelArena.Tests;

/// <summary>
/// Assets that players bring from their studio. The server validates them, and decides who owns them.
/// </summary>
public sealed class ThingTests : IDisposable
{
    private static readonly PeerId Bob = new(2, 2);

    private readonly BodyWorld _world = new();

    public ThingTests()
    {
        _world.Transactor.Sessions.Open(Bob, 0, _world.Now);
        SetState(Bob, _world.Feet);
    }

    [Fact]
    public void An_item_lies_on_the_ground_and_only_one_player_gets_it()
    {
        var bow = GenerateAsset(AssetDataType.Item);
        Assert.Equal("", Put(bow));
        var asset = Assert.Single(PlacedAssets.Rows);
        Assert.Equal((ThingKind.Item, BodyWorld.Ann), (asset.Kind, asset.Maker));
        Assert.Equal((_world.Feet.X, _world.Feet.Y, _world.Feet.Z), (asset.At.X, asset.At.Y, asset.At.Z));
        Assert.Equal(bow, asset.Creation.ToArray());

        Assert.Equal("", Run(Creations.Calls.TakeThing(asset.Id), Bob));
        Assert.Equal("Somebody was faster.", Run(Creations.Calls.TakeThing(asset.Id)));
        Assert.Empty(PlacedAssets.Rows);
        Assert.Equal(Bob, Assert.Single(Belongings.Rows).Owner);

        Assert.Equal("You do not have that.", Run(Creations.Calls.DropThing(asset.Id)));
        Assert.Equal("", Run(Creations.Calls.DropThing(asset.Id), Bob));
        Assert.Equal((asset.Id, Bob), (Assert.Single(PlacedAssets.Rows).Id, Assert.Single(PlacedAssets.Rows).Maker));
        Assert.True(_world.Replay().IsEqual);
    }

    [Fact]
    public void A_player_cannot_take_a_distant_item_or_a_character_or_overfill_its_bag()
    {
        Assert.Equal("", Put(GenerateAsset(AssetDataType.Character)));
        Assert.Equal("Only items can be taken.", Run(Creations.Calls.TakeThing(PlacedAssets.Rows.First().Id), Bob));
        for (ulong seed = 0; seed <= BagMax; seed++)
        {
            Assert.Equal("", Put(GenerateAsset(AssetDataType.Item, seed)));
            var item = PlacedAssets.Rows.Last().Id;
            SetState(Bob, MoveState.AtBlock(30, 21, 0));
            Assert.Equal("That is too far away.", Run(Creations.Calls.TakeThing(item), Bob));
            SetState(Bob, _world.Feet);
            Assert.Equal(seed < BagMax ? "" : "Your bag is full.", Run(Creations.Calls.TakeThing(item), Bob));
        }
    }

    [Fact]
    public void The_server_validates_every_asset_itself()
    {
        var before = _world.Transactor.Db.StateHash();
        Assert.StartsWith("The bytes are not an asset", Put([1, 2, 3]), StringComparison.Ordinal);
        Assert.StartsWith("The bytes are not an asset", Put([]), StringComparison.Ordinal);
        var strong = ContentGenerator.Make(new Recipe(AssetDataType.Item, 1));
        var item = (Item)strong.Data.Value! with { Kind = ItemKind.Sword, Stats = new ItemStats(60_000, 0, 0, 0) };
        Assert.Contains("Stats is 60000", Put((strong with { Data = AssetData.Item(item) }).ToArray()));
        item = (Item)strong.Data.Value! with { Name = "<img src=x onerror=alert(1)>" };
        Assert.Contains("name", Put((strong with { Data = AssetData.Item(item) }).ToArray()));
        Assert.Equal("Stand next to the character you want to give this to.", Put(GenerateAsset(AssetDataType.Dialog)));
        Assert.Equal(before, _world.Transactor.Db.StateHash());
    }

    [Fact]
    public void Validation_is_rate_limited_even_if_the_asset_is_refused()
    {
        for (var i = 0; i < 4; i++)
            Assert.NotEqual("Not so fast.", Run(Creations.Calls.PutThing(new byte[] { 1 })));
        Assert.Equal("Not so fast.", Run(Creations.Calls.PutThing(GenerateAsset(AssetDataType.Item))));
        Assert.Equal("", Run(Creations.Calls.PutThing(GenerateAsset(AssetDataType.Item)), Bob));
        _world.Now += 500;
        Assert.Equal("", Run(Creations.Calls.PutThing(GenerateAsset(AssetDataType.Item))));
    }

    [Fact]
    public void Each_player_can_place_a_limited_number_of_assets_and_can_remove_them_again()
    {
        for (ulong seed = 0; seed < ThingsPerPlayerMax; seed++)
            Assert.Equal("", Put(GenerateAsset(AssetDataType.Item, seed)));
        Assert.StartsWith(
            "You have already placed 16 assets",
            Put(GenerateAsset(AssetDataType.Item)),
            StringComparison.Ordinal
        );
        var first = PlacedAssets.Rows.First().Id;
        Assert.StartsWith(
            "Only the player who placed it",
            Run(Creations.Calls.RemoveThing(first), Bob),
            StringComparison.Ordinal
        );
        Assert.Equal("", Run(Creations.Calls.RemoveThing(first)));
        Assert.Equal("It has already been removed.", Run(Creations.Calls.RemoveThing(first)));
        Assert.Equal("", Put(GenerateAsset(AssetDataType.Item)));
    }

    [Fact]
    public void A_map_becomes_a_building_on_free_ground_and_nowhere_else()
    {
        var map = new Recipe(AssetDataType.Map, 1) { Theme = "city", Wanted = ["size:small"] };
        var bytes = ContentGenerator.Make(map).ToArray();
        Assert.Equal("The plaza must stay clear. Move farther away.", Put(bytes));

        var spot = FlatGround();
        SetState(BodyWorld.Ann, spot);
        Assert.Equal("", Put(bytes));
        var feet = new BlockAt(spot.X >> 12, spot.Y >> 12, spot.Z >> 12);
        Assert.InRange(_world.Blocks.Count, 500, BuildingBlocksMax);
        Assert.Equal(BlockKind.Planks, _world.KindAt(feet with { Y = feet.Y - 1 }));
        Assert.Equal(BlockKind.Air, _world.KindAt(feet));
        Assert.Contains(_world.Blocks.Rows, block => block.Kind == BlockKind.Bricks);
        Assert.True(_world.Replay().IsEqual);

        Assert.Equal("Somebody has built or dug here.", Put(bytes));
        SetState(BodyWorld.Ann, FlatGround(feet.X + 40));
        Assert.Equal("Not so fast.", Put(bytes));
    }

    [Fact]
    public void Nobody_is_walled_in()
    {
        var map = new Recipe(AssetDataType.Map, 1) { Theme = "city", Wanted = ["size:small"] };
        var bytes = ContentGenerator.Make(map).ToArray();
        var spot = FlatGround();
        SetState(BodyWorld.Ann, spot);
        SetState(Bob, spot with { X = spot.X + 4096 });
        Assert.Equal("Somebody is standing there.", Put(bytes));
        SetState(Bob, _world.Feet);
        Assert.Equal("", Put(GenerateAsset(AssetDataType.Character)));
        Assert.Equal($"{PlacedAssets.Rows.First().Name} is in the way.", Put(bytes));
        Assert.Equal("", Run(Creations.Calls.RemoveThing(PlacedAssets.Rows.First().Id)));
        Assert.Equal("", _world.Stack(new BlockAt((spot.X >> 12) + 1, spot.Y >> 12, (spot.Z >> 12) + 1)));
        Assert.Equal("Something is in the way.", Put(bytes));
    }

    public void Dispose() => _world.Dispose();

    private Table<Creations.Thing, ulong> PlacedAssets => _world.Transactor.Db.Table<Creations.Thing, ulong>();

    private Table<Belonging, ulong> Belongings => _world.Transactor.Db.Table<Belonging, ulong>();

    /// <summary>Finds a spot where the terrain is nearly flat for 24 blocks in each direction.</summary>
    private MoveState FlatGround(int x = 40)
    {
        var terrain = _world.Game.Terrain.Generator;
        while (!Enumerable.Range(0, 49 * 49).All(i => IsFlat(terrain.GroundAt(x - 24 + (i % 49), (i / 49) - 24))))
            x += 5;
        return MoveState.AtBlock(x, terrain.GroundAt(x, 0) + 1, 0);

        bool IsFlat(int ground) => Math.Abs(ground - terrain.GroundAt(x, 0)) <= SlopeMax && ground > 17;
    }

    private static byte[] GenerateAsset(AssetDataType kind, ulong seed = 1) =>
        ContentGenerator.Make(new Recipe(kind, seed)).ToArray();

    private string Put(byte[] creation)
    {
        _world.Now += 1_000;
        return Run(Creations.Calls.PutThing(creation));
    }

    private string Run(ReducerCall call, PeerId? player = null) =>
        _world.Transactor.Run(call, player ?? BodyWorld.Ann, _world.Now).Text;

    private void SetState(PeerId player, MoveState body)
    {
        var state = new byte[MoveState.SizeBytes];
        body.Write(state);
        _world.Transactor.Simulation.Avatars.Set(player, state);
    }
}
