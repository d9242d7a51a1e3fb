using System.Security.Cryptography;
using Egregore;
using Egregore.Voxels;
using VoxelArena.Terrain;

namespace VoxelArena.Tests;

public sealed class TerrainTests
{
    [Fact]
    public void A_seed_always_gives_the_same_terrain()
    {
        var generator = new TerrainGenerator(0xE6E6_0EE5);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var chunk = new byte[TerrainGenerator.ChunkBytes];
        for (var x = -6; x <= 6; x++)
        {
            for (var z = -6; z <= 6; z++)
            {
                generator.Fill(x, z, chunk);
                hash.AppendData(chunk);
            }
        }
        generator.Fill(-4000, 4000, chunk);
        hash.AppendData(chunk);
        var land = Convert.ToHexStringLower(hash.GetHashAndReset());
        Assert.True(
            land == "d15381d87d2e3bf5acd4e8008d02b771ddbfa132460709fd48c08b2112206bc4",
            $"this terrain hashes to {land}: the terrain of existing worlds would change"
        );
    }

    [Fact]
    public void A_chunk_matches_its_columns_and_every_kind_of_terrain_occurs()
    {
        var generator = new TerrainGenerator(7);
        var chunk = new byte[TerrainGenerator.ChunkBytes];
        var seen = new int[16];
        for (var cx = -20; cx < 20; cx++)
        {
            for (var cz = -20; cz < 20; cz++)
            {
                generator.Fill(cx, cz, chunk);
                foreach (var kind in chunk)
                    seen[kind]++;
                for (var i = 0; i < 256; i += 17)
                {
                    var ground = generator.GroundAt((cx << 4) + (i & 15), (cz << 4) + (i >> 4));
                    Assert.InRange(ground, 4, 56);
                    Assert.Equal(VoxelClass.Solid, VoxelWorld.Class((BlockKind)chunk[(i * 64) + ground]));
                    Assert.Equal((byte)BlockKind.Bedrock, chunk[i * 64]);
                }
            }
        }
        foreach (
            var kind in new[]
            {
                BlockKind.Grass,
                BlockKind.Sand,
                BlockKind.Water,
                BlockKind.Snow,
                BlockKind.Stone,
                BlockKind.Wood,
                BlockKind.Leaves,
                BlockKind.Bricks,
                BlockKind.Lamp,
            }
        )
        {
            Assert.True(seen[(int)kind] > 0, $"no {kind} anywhere");
        }
    }

    [Fact]
    public void The_plaza_is_flat_and_a_player_stands_on_it()
    {
        foreach (var seed in new ulong[] { 1, 2, 3, 4, 5 })
        {
            var terrain = Walk.CreateTerrain(seed);
            for (ulong peer = 1; peer < 200; peer++)
            {
                var spawn = VoxelArenaGame.Spawn(new PeerId(9, peer));
                var after = VoxelMovement.Step(
                    spawn,
                    new MoveInput(MoveButtons.None, spawn.Yaw, 0),
                    terrain,
                    MovementLimits.Default
                );
                Assert.Equal(spawn, after);
            }
        }
    }

    [Fact]
    public void Block_keys_preserve_their_coordinates()
    {
        foreach (
            var at in new[]
            {
                new BlockAt(0, 0, 0),
                new BlockAt(-1, 63, 5),
                new BlockAt(65_000, 1, -65_000),
                new BlockAt(-8_388_608, 65_535, 8_388_607),
            }
        )
        {
            Assert.Equal(at, BlockAt.Of(at.Packed));
        }

        Assert.Equal(new Cell(-1, 1), new BlockAt(-1, 3, 16).Chunk);
    }

    [Fact]
    public void A_ray_hits_the_first_block_and_reports_the_face()
    {
        var terrain = Walk.CreateTerrain(7);
        var down = MoveState.AtBlock(2, 21, 2) with { Pitch = -127 };
        Assert.True(VoxelRaycast.Look(down, 6 * MoveState.BlockUnits, terrain, MovementLimits.Default, out var hit));
        Assert.Equal(new VoxelHit(2, 20, 2, 0, 1, 0), hit);
        var up = down with { Pitch = 127 };
        Assert.False(VoxelRaycast.Look(up, 6 * MoveState.BlockUnits, terrain, MovementLimits.Default, out _));
        terrain.Changes[(2, 22, -2)] = VoxelClass.Solid;
        var ahead = down with { Pitch = 0 };
        Assert.True(VoxelRaycast.Look(ahead, 6 * MoveState.BlockUnits, terrain, MovementLimits.Default, out hit));
        Assert.Equal(new VoxelHit(2, 22, -2, 0, 0, 1), hit);
        Assert.False(VoxelRaycast.Look(ahead, 3 * MoveState.BlockUnits, terrain, MovementLimits.Default, out _));
    }

    [Fact]
    public void Sine_and_square_root_are_correct()
    {
        for (var angle = 0; angle < 65_536; angle += 16)
        {
            Assert.InRange(
                IntegerMath.Sin((ushort)angle) - (Math.Sin(angle * Math.PI / 32_768) * IntegerMath.One),
                -1.0,
                1.0
            );
        }

        foreach (
            var value in new ulong[] { 0, 1, 2, 3, 4, 15, 16, 17, 1UL << 40, (1UL << 40) - 1, 0xFFFF_FFFE_0000_0001 }
        )
        {
            UInt128 root = IntegerMath.Sqrt(value);
            Assert.True(root * root <= value && (root + 1) * (root + 1) > value);
        }
    }
}
