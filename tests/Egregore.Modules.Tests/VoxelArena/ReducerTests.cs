using System.Runtime.InteropServices;
using Egregore;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Voxels;
using Egregore.World;
using Egregore.World.Client;
using VoxelArena.Terrain;
using static VoxelArena.Attendance;
using static VoxelArena.Landscape;
using static VoxelArena.VoxelArenaGame;

namespace VoxelArena.Tests;

public sealed class ReducerTests : ITransactorOutput
{
    private static readonly PeerId Ann = new(1, 1);
    private static readonly PeerId Bob = new(2, 2);

    private readonly VoxelArenaGame _game = new();
    private readonly Transactor _transactor;
    private long _now = 1_000_000;

    public ReducerTests()
    {
        _transactor = new Transactor(
            WorldDefinition.Of(_game, new WorldOptions { Seed = 7 }),
            new TransactorOptions(),
            this
        );
        _transactor.Sessions.Open(Ann, 0, _now);
        SetState(Ann, Spawn(Ann));
    }

    [Fact]
    public void A_new_player_has_a_name_and_stands_on_the_plaza()
    {
        var ann = Player(Ann);
        Assert.True(ann.Online);
        Assert.StartsWith("Guest ", ann.Name);
        Assert.Equal((TerrainGenerator.PlazaLevel + 1) * MoveState.BlockUnits, Spawn(Ann).Y);
    }

    [Fact]
    public void A_block_that_is_placed_and_dug_again_leaves_no_row()
    {
        var at = new BlockAt(1, 21, 1);
        Assert.Equal("", Place(at));
        Assert.Equal(BlockKind.Planks, Voxels.KindAt(1, 21, 1));
        Assert.Equal(VoxelClass.Solid, Voxels.At(1, 21, 1));
        Assert.Equal("There is already a block there.", Place(at));
        Assert.Equal("", Dig(at));
        Assert.Equal(0, _transactor.Db.Table<Block, ulong>().Count);
        Assert.Equal("There is nothing to dig.", Dig(at));

        Assert.Equal("", Dig(new BlockAt(1, 20, 1)));
        Assert.Equal(BlockKind.Air, _transactor.Db.Table<Block, ulong>().Find(new BlockAt(1, 20, 1).Packed)!.Kind);
        Assert.Equal(BlockKind.Air, Voxels.KindAt(1, 20, 1));
        var chunk = new byte[TerrainGenerator.ChunkBytes];
        VoxelWorld.CopyChunk(_game.Terrain, _transactor.Db.Table<Block, ulong>(), 0, 0, chunk);
        Assert.Equal((byte)BlockKind.Air, chunk[((16 + 1) * 64) + 20]);
        Assert.Equal((byte)BlockKind.Dirt, chunk[((16 + 1) * 64) + 19]);
    }

    [Fact]
    public void An_invalid_call_is_refused_with_a_reason_and_leaves_no_trace()
    {
        var before = _transactor.Db.StateHash();
        Assert.Equal("That is too far away.", Place(new BlockAt(12, 21, 0)));
        Assert.Equal("That is too far away.", Place(new BlockAt(0, 30, 0)));
        Assert.Equal("That is outside of the world.", Place(new BlockAt(0, 64, 0)));
        Assert.Equal("That is outside of the world.", Place(new BlockAt(int.MinValue, 1, int.MaxValue)));
        Assert.Equal("You cannot build with that block.", Place(new BlockAt(0, 21, 0), BlockKind.Bedrock));
        Assert.Equal("You cannot build with that block.", Place(new BlockAt(0, 21, 0), (BlockKind)200));
        Assert.Equal("A block must be placed against another block.", Place(new BlockAt(1, 24, 1)));
        var ann = Spawn(Ann);
        Assert.Equal("Somebody is standing there.", Place(new BlockAt(ann.X >> 12, 21, ann.Z >> 12)));
        Assert.Equal(before, _transactor.Db.StateHash());
    }

    [Fact]
    public void A_block_cannot_be_placed_on_a_player_until_the_player_has_moved_away()
    {
        var at = new BlockAt(0, 21, 0);
        SetState(Bob, MoveState.AtBlock(0, 21, 0));
        Assert.Equal("Somebody is standing there.", Place(at));
        SetState(Bob, MoveState.AtBlock(1, 21, 0) with { X = MoveState.BlockUnits + 1000 });
        Assert.Equal("Somebody is standing there.", Place(at));
        SetState(Bob, MoveState.AtBlock(0, 19, 0) with { Y = (19 * MoveState.BlockUnits) + 1000 });
        Assert.Equal("Somebody is standing there.", Place(at));
        SetState(Bob, MoveState.AtBlock(2, 21, 0));
        Assert.Equal("", Place(at));
        Assert.Equal("Somebody is standing there.", Place(new BlockAt(2, 21, 0)));
        _transactor.Simulation.Avatars.Remove(Bob);
        Assert.Equal("", Place(new BlockAt(2, 21, 0)));
    }

    [Fact]
    public void Reach_is_measured_from_the_players_position_on_the_server()
    {
        SetState(Ann, MoveState.AtBlock(200, 40, 0));
        Assert.Equal("That is too far away.", Dig(new BlockAt(1, 20, 1)));
        SetState(Ann, MoveState.AtBlock(2, 21, 0));
        Assert.Equal("", Dig(new BlockAt(1, 20, 1)));
        _transactor.Simulation.Avatars.Remove(Ann);
        Assert.Equal("You have not spawned yet.", Dig(new BlockAt(2, 20, 1)));
    }

    [Fact]
    public void A_body_inside_a_placed_block_can_stay_or_leave_but_enters_no_other_block()
    {
        Assert.Equal("", Place(new BlockAt(0, 21, 0)));
        Assert.Equal("", Place(new BlockAt(0, 21, -1)));
        var inside = MoveState.AtBlock(0, 21, 0) with { Flags = MoveFlags.Grounded };
        Assert.Equal(inside.Y, Hold(inside, MoveButtons.None).Y);
        Assert.InRange(Hold(inside, MoveButtons.Forward).Z, 0, inside.Z);
        Assert.InRange(Hold(inside, MoveButtons.Back).Z, 2 * MoveState.BlockUnits, int.MaxValue);
    }

    [Fact]
    public void Block_changes_are_rate_limited()
    {
        var placed = 0;
        for (var i = 0; i < 30; i++)
        {
            placed +=
                (i & 1) == 0
                    ? (Place(new BlockAt(1, 21, 1)) == "" ? 1 : 0)
                    : (Dig(new BlockAt(1, 21, 1)) == "" ? 1 : 0);
        }

        Assert.Equal(10, placed);
        Assert.Equal("Not so fast.", Place(new BlockAt(1, 21, 1)));
        _now += 100;
        Assert.Equal("", Place(new BlockAt(1, 21, 1)));
    }

    [Theory]
    [InlineData("Ann", "Ann", "")]
    [InlineData("  Zoë-9 ", "Zoë-9", "")]
    [InlineData("", null, "A name needs a letter or a digit.")]
    [InlineData("---", null, "A name needs a letter or a digit.")]
    [InlineData("<b>", null, "A name can contain only visible letters, digits, punctuation and emoji.")]
    [InlineData("123456789012345678901234567890123", null, "A name can have at most 32 characters.")]
    public void A_name_must_be_readable(string wish, string? name, string reason)
    {
        var before = Player(Ann).Name;
        var outcome = _transactor.Run(Attendance.Calls.SetName(wish, 0), Ann, _now);
        Assert.Equal(reason, outcome.Text);
        Assert.Equal(name ?? before, Player(Ann).Name);
    }

    [Fact]
    public void A_returning_player_has_the_same_name_and_colour()
    {
        var session = _transactor.Sessions.Open(Bob, 0, _now).Session;
        _transactor.Run(Attendance.Calls.SetName("Bob", 0x00FF00), Bob, _now);
        _transactor.Sessions.Disconnected(session, _now);
        _transactor.Tick(_now += 120_000);
        Assert.False(Player(Bob).Online);
        _transactor.Sessions.Open(Bob, 0, _now);
        var bob = Player(Bob);
        Assert.Equal((true, "Bob", 0x00FF00u), (bob.Online, bob.Name, bob.Colour));
    }

    [Fact]
    public void A_player_stands_on_a_placed_block_and_falls_when_it_is_dug()
    {
        var at = new BlockAt(1, 21, 1);
        var onTop = MoveState.AtBlock(1, 22, 1) with { Flags = MoveFlags.Grounded };
        Assert.Equal("", Place(at));
        Assert.Equal(onTop.Y, Hold(onTop, MoveButtons.None).Y);
        Assert.Equal("", Dig(at));
        Assert.Equal(21 * MoveState.BlockUnits, Hold(onTop, MoveButtons.None).Y);
    }

    [Fact]
    public void A_client_predicts_no_fall_where_its_rows_are_missing()
    {
        var inAir = MoveState.AtBlock(1, 30, 1);
        Assert.Equal(inAir.Y, Hold(inAir, MoveButtons.None, new ClientCache(_transactor.Definition, Ann).Db).Y);
    }

    void ITransactorOutput.Send(ulong session, Kind kind, ReadOnlySpan<byte> payload) { }

    void ITransactorOutput.ReducerFailed(string reducer, Exception exception) => Assert.Fail($"{reducer}: {exception}");

    private IMotionRules Rules => _transactor.Definition.Motion!;

    private VoxelWorld Voxels => new(_game.Terrain, _transactor.Db.Table<Block, ulong>());

    private Player Player(PeerId peer) => _transactor.Db.Table<Player, PeerId>().Find(peer)!;

    private void SetState(PeerId peer, MoveState body)
    {
        var state = new byte[MoveState.SizeBytes];
        body.Write(state);
        _transactor.Simulation.Avatars.Set(peer, state);
    }

    /// <summary>The body after it has held some buttons for a second.</summary>
    private MoveState Hold(MoveState body, MoveButtons buttons, Database? world = null)
    {
        var state = new byte[MoveState.SizeBytes];
        body.Write(state);
        var input = MemoryMarshal.AsBytes([new VoxelInput(0, 0, buttons)]);
        for (var tick = 0; tick < Rules.TickRateHz; tick++)
            Rules.Step([.. state], input, new StepContext(world ?? _transactor.Db, Ann, _now), state);
        Assert.True(MoveState.TryRead(state, out body));
        return body;
    }

    private string Place(BlockAt at, BlockKind kind = BlockKind.Planks) =>
        _transactor.Run(Digging.Calls.PlaceBlock(at.X, at.Y, at.Z, kind), Ann, _now).Text;

    private string Dig(BlockAt at) => _transactor.Run(Digging.Calls.DigBlock(at.X, at.Y, at.Z), Ann, _now).Text;
}
