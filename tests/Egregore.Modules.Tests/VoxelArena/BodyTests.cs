using System.Numerics;
using Egregore;
using Egregore.Physics;
using Egregore.Voxels;
using VoxelArena.Terrain;
using static VoxelArena.Blasting;
using static VoxelArena.LooseBodies;

namespace VoxelArena.Tests;

public sealed class BodyTests : IDisposable
{
    private const int Block = MoveState.BlockUnits;
    private const int Floor = TerrainGenerator.PlazaLevel + 1;

    private readonly BodyWorld _world = new();

    [Fact]
    public void A_thrown_crate_flies_where_its_thrower_looks()
    {
        Assert.Equal("", _world.Throw(yaw: 0, pitch: 0));
        var crate = Assert.Single(_world.Bodies);
        Assert.Equal((BodyKind.Crate, BlockKind.Planks, false), (crate.Kind, crate.Block, crate.Rigid.IsAsleep));
        Assert.Equal<PeerRef>(BodyWorld.Ann, crate.By);
        Assert.Equal(_world.Now, crate.Born);
        // Yaw 0 faces -z, and the throw starts at the eyes.
        Assert.Equal(
            new Triple(_world.Feet.X, _world.Feet.Y + 6635, _world.Feet.Z - 4915).ToPosition(),
            crate.Rigid.At
        );
        Assert.Equal(Position.At(0, 2, -12), crate.Rigid.Velocity);
        Assert.Equal(Quaternion.Identity, crate.Rigid.Rotation);

        _world.Now += 250;
        Assert.Equal("", _world.Throw(yaw: 0x4000, pitch: 127));
        var up = _world.Bodies[1];
        Assert.True(up.Id > crate.Id);
        Assert.Equal(14, up.Rigid.Velocity.Y);
        Assert.Equal(0.7071, up.Rigid.Rotation.Y, 0.001);
    }

    [Fact]
    public void A_crate_needs_space_and_throws_are_rate_limited()
    {
        // When throwing straight down, there is space only near the eyes.
        Assert.Equal("", _world.Throw(yaw: 0, pitch: -127));
        Assert.Equal((_world.Feet.Y + 6635 - 3277) >> 4, _world.Bodies[0].Rigid.At.RawY);
        _world.Now += 1000;
        for (var i = 0; i < 4; i++)
            Assert.Equal("", _world.Throw((ushort)(i * 0x4000), 0));
        Assert.Equal("Not so fast.", _world.Throw(0, 127));
        _world.Now += 250;
        Assert.Equal("", _world.Throw(0, 127));
        _world.Now += 5000;
        // If an earlier crate has not moved, the next one starts closer, until there is no space left.
        Assert.Equal("", _world.Throw(0, 127));
        Assert.Equal("There is no room to throw.", _world.Throw(0, 127));
        _world.SetState(_world.Feet with { X = 65_500 * Block });
        Assert.Equal("That is outside of the world.", _world.Throw(0, 0));
        _world.Transactor.Simulation.Avatars.Remove(BodyWorld.Ann);
        Assert.Equal("You have not spawned yet.", _world.Throw(0, 0));
        Assert.Equal(7, _world.Bodies.Count);
    }

    [Fact]
    public void Crates_stack_on_the_floor_and_on_each_other_within_reach()
    {
        var at = new BlockAt(0, Floor, 0);
        Assert.Equal("", _world.Stack(at));
        Assert.Equal(Position.At(0.5, Floor + 0.45, 0.5), _world.Bodies[0].Rigid.At);
        Assert.Equal("", _world.Stack(at));
        Assert.Equal(_world.Bodies[0].Rigid.At.RawY + 231, _world.Bodies[1].Rigid.At.RawY);
        for (var i = 0; i < 3; i++)
        {
            _world.Now += 1000;
            Assert.Equal("", _world.Stack(at));
        }
        _world.Now += 1000;
        // Five blocks away, the sixth crate is out of reach.
        Assert.Equal("That is too far away.", _world.Stack(at, times: 4));
        Assert.Equal("There is no room.", _world.Stack(new BlockAt(0, Floor - 1, 0)));
        Assert.Equal("That is too far away.", _world.Stack(new BlockAt(30, Floor, 0)));
        Assert.Equal("That is too far away.", _world.Stack(new BlockAt(12, Floor, 0)));
        _world.SetState(_world.Feet with { X = 12 * Block });
        Assert.Equal("", _world.Stack(new BlockAt(12, Floor, 0)));
    }

    [Fact]
    public void A_block_cannot_be_placed_inside_a_body()
    {
        var at = new BlockAt(1, Floor, 1);
        Assert.Equal("", _world.Stack(at));
        Assert.Equal("Something is in the way.", _world.Place(at));
        Assert.Equal("", _world.Place(new BlockAt(0, Floor, 1)));
        // A thrown crate that is rotated by 45 degrees reaches into the next block.
        _world.SetState(_world.Feet with { X = 6 * Block, Y = (Floor - 1) * Block, Z = 6 * Block });
        Assert.Equal("", _world.Throw(0x2000, 0));
        Assert.Equal("Something is in the way.", _world.Place(new BlockAt(4, Floor, 5)));
    }

    [Fact]
    public void A_blast_breaks_solid_blocks_into_rubble_that_flies_away()
    {
        var middle = new BlockAt(0, Floor - 1, -4);
        Assert.Equal("", _world.Blast(middle, 3));
        Assert.Equal(BlockKind.Air, _world.KindAt(middle));
        Assert.Equal(BlockKind.Air, _world.KindAt(new BlockAt(0, Floor - 4, -4)));
        Assert.NotEqual(BlockKind.Air, _world.KindAt(new BlockAt(0, Floor - 5, -4)));
        Assert.NotEqual(BlockKind.Air, _world.KindAt(new BlockAt(4, Floor - 1, -4)));
        Assert.Equal(_world.Blocks.Count, _world.Bodies.Count);
        Assert.InRange(_world.Bodies.Count, 40, 113);
        foreach (var body in _world.Bodies)
        {
            var (at, velocity) = (body.Rigid.At, body.Rigid.Velocity);
            Assert.Equal((BodyKind.Rubble, false, true), (body.Kind, body.Rigid.IsAsleep, body.Rigid.IgnoresPlayers));
            Assert.Equal(_world.Game.Terrain.At(at.RawX >> 8, at.RawY >> 8, at.RawZ >> 8), body.Block);
            Assert.True(velocity.Y > 0);
            Assert.True((at.X - middle.X - 0.5) * velocity.X >= 0 && (at.Z - middle.Z - 0.5) * velocity.Z >= 0);
            Assert.InRange(velocity.DistanceTo(0, 0), 4, 16);
        }
        Assert.Equal(_world.Bodies.Count, _world.Bodies.Select(body => body.Id).Distinct().Count());
    }

    [Fact]
    public void A_blast_makes_at_most_two_hundred_bodies_and_leaves_bedrock_and_the_rest()
    {
        var middle = new BlockAt(0, 5, 0);
        Assert.Equal("", _world.Blast(middle, 4));
        Assert.Equal(BlastBodiesMax, _world.Bodies.Count);
        Assert.Equal(BlastBodiesMax, _world.Blocks.Count);
        for (var y = 0; y < 5; y++)
        {
            if (_world.Game.Terrain.At(0, y, 0) == BlockKind.Bedrock)
                Assert.Equal(BlockKind.Bedrock, _world.KindAt(new BlockAt(0, y, 0)));
        }
        // The nearest blocks were broken, and some of the outermost remain.
        Assert.Equal(BlockKind.Air, _world.KindAt(new BlockAt(2, 6, 1)));
        var layer = Enumerable
            .Range(-4, 9)
            .SelectMany(x => Enumerable.Range(-4, 9).Select(z => new BlockAt(x, 5, z)))
            .Where(at => (at.X * at.X) + (at.Z * at.Z) <= 16);
        Assert.Contains(layer, at => _world.KindAt(at) != BlockKind.Air);
    }

    [Fact]
    public void A_blast_is_refused_with_a_reason_and_leaves_no_trace()
    {
        var before = _world.Transactor.Db.StateHash();
        Assert.Equal("A blast reaches 3 or 4 blocks.", _world.Blast(new BlockAt(0, Floor, 0), 9));
        Assert.Equal("That is too far away.", _world.Blast(new BlockAt(40, Floor, 0), 3));
        Assert.Equal("That is outside of the world.", _world.Blast(new BlockAt(0, 64, 0), 3));
        Assert.Equal("There is nothing to blast.", _world.Blast(new BlockAt(0, Floor + 14, 0), 3));
        Assert.Equal(before, _world.Transactor.Db.StateHash());

        Assert.Equal("", _world.Blast(new BlockAt(0, Floor - 1, -6), 3));
        Assert.Equal("", _world.Blast(new BlockAt(0, Floor - 1, 12), 3));
        Assert.Equal("Not so fast.", _world.Blast(new BlockAt(12, Floor - 1, 0), 3));
        _world.Now += 1000;
        Assert.Equal("", _world.Blast(new BlockAt(12, Floor - 1, 0), 3));
    }

    [Fact]
    public void A_blast_pushes_bodies_that_are_near_and_leaves_those_farther_away()
    {
        Assert.Equal("", _world.Stack(new BlockAt(0, Floor, 0)));
        Assert.Equal("", _world.Stack(new BlockAt(0, Floor, -6)));
        (var far, var near) = (_world.Bodies[0].Id, _world.Bodies[1].Id);
        Assert.Equal("", _world.Blast(new BlockAt(0, Floor - 1, -9), 3));
        Assert.True(_world.Find(near)!.Rigid.Velocity is { Z: > 4, Y: > 0 });
        Assert.Equal(default, _world.Find(far)!.Rigid.Velocity);
    }

    [Fact]
    public void The_world_limits_its_bodies_and_removes_the_oldest_rubble_first()
    {
        Assert.Equal("", _world.Stack(new BlockAt(1, Floor, 1)));
        var crate = _world.Bodies[0].Id;
        (int X, int Z)[] middles = [(-16, 0), (-9, 0), (-2, 0), (5, 0), (12, 0), (-2, 9)];
        ulong firstRubble = 0;
        foreach ((var x, var z) in middles)
        {
            _world.Now += 1000;
            Assert.Equal("", _world.Blast(new BlockAt(x, 10, z), 4));
            firstRubble = firstRubble == 0 ? _world.Bodies[1].Id : firstRubble;
        }
        Assert.Equal(BodiesMax, _world.Bodies.Count);
        Assert.NotNull(_world.Find(crate));
        Assert.Null(_world.Find(firstRubble));
    }

    [Fact]
    public void A_cache_shows_a_throw_at_once_and_keeps_the_same_body_when_the_server_confirms_it()
    {
        using var remote = new BodyWorld();
        remote.Follow();
        Assert.NotNull(remote.Cache.Act(LooseBodies.Calls.ThrowCrate(0, 0), remote.Now));
        var shown = Assert.Single(remote.Cache.Db.Table<LooseBodies.Body, ulong>().Rows);
        Assert.True(shown.Id >> 63 == 1);
        // Another call reruns the prediction, and the crate keeps its id.
        Assert.NotNull(remote.Cache.Act(Digging.Calls.DigBlock(1, Floor - 1, 1), remote.Now));
        Assert.NotNull(remote.Cache.Db.Table<LooseBodies.Body, ulong>().Find(shown.Id));
        Assert.Equal("", remote.Throw(0, 0));
        remote.Answer(1);
        var replicated = Assert.Single(remote.Cache.Db.Table<LooseBodies.Body, ulong>().Rows);
        Assert.Equal(shown with { Id = replicated.Id }, replicated);
        Assert.True(replicated.Id >> 63 == 0);
    }

    public void Dispose() => _world.Dispose();
}
