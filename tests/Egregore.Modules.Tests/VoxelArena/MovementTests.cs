using System.Security.Cryptography;
using Egregore;
using Egregore.Internal;
using Egregore.Voxels;
using Egregore.World;
using Egregore.World.Replication;
using VoxelArena.Terrain;

namespace VoxelArena.Tests;

public sealed class MovementTests
{
    private const int Block = MoveState.BlockUnits;
    private static readonly MovementLimits Limits = MovementLimits.Default;

    [Theory]
    [InlineData(20)]
    [InlineData(10)]
    [InlineData(60)]
    public void Walks_enter_no_block_and_are_never_faster_than_a_sprint(int hz)
    {
        var limits = MovementLimits.For(hz);
        var terrain = Walk.CreateTerrain(7);
        int swum = 0,
            jumped = 0;
        for (ulong seed = 1; seed <= 24; seed++)
        {
            var walk = new Walk(seed, limits);
            walk.State = Walk.OnGround(terrain, walk.Next(600) - 300, walk.Next(600) - 300);
            for (var tick = 0; tick < 400; tick++)
            {
                var after = walk.Step(terrain);
                Assert.False(InsideSolid(after, terrain, limits), $"seed {seed} tick {tick}: inside a solid voxel");
                var speed = ((long)after.VelocityX * after.VelocityX) + ((long)after.VelocityZ * after.VelocityZ);
                Assert.True(
                    speed <= (long)limits.SpeedMax * limits.SpeedMax,
                    $"seed {seed} tick {tick}: faster than a sprint"
                );
                swum += (after.Flags & MoveFlags.Swimming) != 0 ? 1 : 0;
                jumped += after.VelocityY > 0 ? 1 : 0;
            }
        }
        Assert.True(
            swum > 100 && jumped > 100,
            $"the walks swam {swum} and rose {jumped} ticks: too few to prove anything"
        );
    }

    /// <summary>
    /// A snapshot rounds a body. Viewers extrapolate from it, so it must follow the same path as the player.
    /// </summary>
    [Fact]
    public void A_body_seen_from_afar_keeps_to_its_course()
    {
        var rules = WorldDefinition.Of(new VoxelArenaGame()).Motion!;
        var compression = (IStateCompression)rules;
        var terrain = Walk.CreateTerrain(7);
        var packed = new byte[compression.PackedBytes];
        Span<byte> seen = stackalloc byte[rules.StateSizeBytes];
        for (ulong seed = 1; seed <= 24; seed++)
        {
            var walk = new Walk(seed, Limits);
            walk.State = Walk.OnGround(terrain, walk.Next(600) - 300, walk.Next(600) - 300);
            for (var tick = 1; tick <= 400; tick++)
            {
                RoundTrip(walk.Step(terrain), seen);
                Assert.True(MoveState.TryRead(seen, out var body));
                Assert.Equal(walk.State.Buttons, body.Buttons);
                // A body that touches a wall is not rounded into it.
                Assert.True(LowestBlock(body.X) >= LowestBlock(walk.State.X));
                Assert.True(LowestBlock(body.Z) >= LowestBlock(walk.State.Z));
                Assert.Equal(walk.State.Flags, body.Flags);
            }
        }

        static int LowestBlock(int middle) => (middle - Limits.HalfWidth) >> 12;

        void RoundTrip(in MoveState state, Span<byte> copy)
        {
            Span<byte> bytes = stackalloc byte[rules.StateSizeBytes];
            state.Write(bytes);
            compression.Pack(bytes, packed);
            compression.Unpack(rules.Position(bytes), packed, copy);
        }
    }

    [Fact]
    public void The_same_seed_gives_the_same_walk_everywhere()
    {
        var terrain = Walk.CreateTerrain(7);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> bytes = stackalloc byte[MoveState.SizeBytes];
        for (ulong seed = 1; seed <= 8; seed++)
        {
            var walk = new Walk(seed, Limits) { State = Walk.OnGround(terrain, (int)seed * 40, -(int)seed * 25) };
            for (var tick = 0; tick < 500; tick++)
            {
                walk.Step(terrain).Write(bytes);
                hash.AppendData(bytes);
            }
        }
        var walked = Convert.ToHexStringLower(hash.GetHashAndReset());
        Assert.True(
            walked == "7c24ca8d283afe529167acb6e885b2400c509ac732796f5635b5beced6404515",
            $"these walks hash to {walked}: movement changed, and clients of an older version will mispredict"
        );
    }

    [Fact]
    public void A_walker_reaches_walking_speed_and_stops_again()
    {
        var flat = Flat();
        var state = MoveState.AtBlock(0, 10, 0);
        for (var i = 0; i < 20; i++)
            state = Step(state, MoveButtons.Forward, flat);
        Assert.Equal(-Limits.Walk, state.VelocityZ, 2.0);
        var startZ = state.Z;
        for (var i = 0; i < 10; i++)
            state = Step(state, MoveButtons.None, flat);
        Assert.Equal(0, state.VelocityZ);
        Assert.InRange(startZ - state.Z, 0, Block / 2);
    }

    [Fact]
    public void A_jump_climbs_one_block_but_not_two()
    {
        foreach (var hz in new[] { 10, 20, 30, 60 })
        {
            var limits = MovementLimits.For(hz);
            Assert.Equal(11, HighestAfterRunningAt(wallBlocks: 1, limits));
            Assert.Equal(10, HighestAfterRunningAt(wallBlocks: 2, limits));
        }
    }

    [Fact]
    public void A_step_of_one_block_needs_a_jump()
    {
        var flat = Flat();
        Wall(flat, 1);
        var state = MoveState.AtBlock(0, 10, 0);
        for (var i = 0; i < 60; i++)
            state = Step(state, MoveButtons.Forward, flat);
        Assert.Equal(10 * Block, state.Y);
        Assert.Equal((-2 * Block) + Limits.HalfWidth, state.Z);
    }

    [Fact]
    public void No_speed_passes_through_a_floor_or_a_wall()
    {
        var flat = Flat();
        for (var z = -20; z <= 20; z++)
            flat.Changes[(3, 40, z)] = VoxelClass.Solid;
        var falling = MoveState.AtBlock(3, 60, 0) with { VelocityY = (short)-Limits.Terminal, X = (3 * Block) + 10 };
        for (var i = 0; i < 20; i++)
            falling = Step(falling, MoveButtons.None, flat);
        Assert.Equal(41 * Block, falling.Y);
    }

    [Fact]
    public void A_swimmer_rises_and_climbs_out_onto_a_bank()
    {
        var pool = Flat();
        for (var x = -4; x <= 4; x++)
        {
            for (var z = -4; z <= 4; z++)
            {
                for (var y = 5; y <= 9; y++)
                    pool.Changes[(x, y, z)] = VoxelClass.Liquid;
            }
        }
        var state = MoveState.AtBlock(0, 5, 0);
        for (var i = 0; i < 400 && state.Y < 10 * Block; i++)
            state = Step(state, MoveButtons.Forward | MoveButtons.Jump, pool);
        for (var i = 0; i < 20; i++)
            state = Step(state, MoveButtons.Forward, pool);
        Assert.Equal(10 * Block, state.Y);
        Assert.True(state.Z < -4 * Block);
    }

    [Fact]
    public void A_body_in_which_a_block_was_placed_can_leave_it()
    {
        var flat = Flat();
        flat.Changes[(0, 10, 0)] = VoxelClass.Solid;
        var state = MoveState.AtBlock(0, 10, 0);
        for (var i = 0; i < 20; i++)
            state = Step(state, MoveButtons.Forward, flat);
        Assert.False(InsideSolid(state, flat, Limits));
    }

    [Fact]
    public void A_step_from_any_bytes_stays_in_the_world()
    {
        var terrain = Walk.CreateTerrain(3);
        var random = new Walk(99, Limits);
        var bytes = new byte[MoveState.SizeBytes];
        for (var i = 0; i < 20_000; i++)
        {
            var previous = MoveState.AtBlock(random.Next(100), 30, random.Next(100));
            previous.Write(bytes);
            for (var n = random.Next(6); n >= 0; n--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            MoveState.TryRead(bytes, out var hostile);
            var stepped = VoxelMovement.Step(hostile, hostile.Input, terrain, Limits);
            Assert.InRange(stepped.X, -Limits.BorderUnits, Limits.BorderUnits);
        }
        Assert.False(MoveState.TryRead(bytes.AsSpan(1), out _));
    }

    [Fact]
    public void A_states_bytes_never_change()
    {
        var state = new MoveState(
            -5,
            70_000,
            123_456_789,
            -7,
            8,
            -9,
            40_000,
            -100,
            MoveButtons.Forward | MoveButtons.Sprint,
            MoveFlags.Grounded
        );
        var bytes = new byte[MoveState.SizeBytes];
        state.Write(bytes);
        Assert.Equal(
            "fbffffff" + "70110100" + "15cd5b07" + "f9ff" + "0800" + "f7ff" + "409c" + "9c" + "21" + "01" + "00",
            Convert.ToHexStringLower(bytes)
        );
        Assert.True(MoveState.TryRead(bytes, out var read));
        Assert.Equal(state, read);
    }

    private static MoveState Step(MoveState state, MoveButtons buttons, TerrainVoxels voxels) =>
        VoxelMovement.Step(state, new MoveInput(buttons, 0, 0), voxels, Limits);

    /// <summary>Solid below y 10, air above.</summary>
    private static TerrainVoxels Flat()
    {
        var flat = new TerrainVoxels(new TerrainCache(new TerrainGenerator(1), 1));
        for (var x = -32; x <= 32; x++)
        {
            for (var z = -32; z <= 32; z++)
            {
                for (var y = 0; y < 64; y++)
                    flat.Changes[(x, y, z)] = y < 10 ? VoxelClass.Solid : VoxelClass.Air;
            }
        }
        return flat;
    }

    private static void Wall(TerrainVoxels flat, int blocks)
    {
        for (var x = -32; x <= 32; x++)
        {
            for (var y = 10; y < 10 + blocks; y++)
                flat.Changes[(x, y, -3)] = VoxelClass.Solid;
        }
    }

    private static int HighestAfterRunningAt(int wallBlocks, MovementLimits limits)
    {
        var flat = Flat();
        Wall(flat, wallBlocks);
        var state = MoveState.AtBlock(0, 10, 0);
        var highest = 0;
        for (var i = 0; i < limits.TickRateHz * 4; i++)
        {
            state = VoxelMovement.Step(
                state,
                new MoveInput(MoveButtons.Forward | MoveButtons.Jump, 0, 0),
                flat,
                limits
            );
            if ((state.Flags & MoveFlags.Grounded) != 0)
                highest = Math.Max(highest, state.Y / Block);
        }
        return highest;
    }

    private static bool InsideSolid(in MoveState state, TerrainVoxels voxels, MovementLimits limits)
    {
        for (var x = (state.X - limits.HalfWidth) >> 12; x <= (state.X + limits.HalfWidth - 1) >> 12; x++)
        {
            for (var z = (state.Z - limits.HalfWidth) >> 12; z <= (state.Z + limits.HalfWidth - 1) >> 12; z++)
            {
                for (var y = state.Y >> 12; y <= (state.Y + limits.Height - 1) >> 12; y++)
                {
                    if ((voxels.At(x, y, z) & VoxelClass.Solid) != 0)
                        return true;
                }
            }
        }
        return false;
    }
}
