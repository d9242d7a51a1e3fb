using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Kernels.Tests;
using Egregore.Testing;
using Egregore.World;
using Xunit.Abstractions;

namespace Egregore.Physics.Tests;

/// <summary>Characters and NPCs in generated terrain, and in a level that others have built.</summary>
public sealed class RoughLevelTests(ITestOutputHelper output)
{
    private const int TickRateHz = 30;

    private static readonly string ForeignFile = Checkout.InRoot("../shared/data/collision-world.glb");

    [Theory]
    [InlineData("ditch", 50)]
    [InlineData("ditch", 65)]
    [InlineData("pit", 50)]
    [InlineData("pit", 60)]
    [InlineData("boulders", 0)]
    public void A_character_stands_still_between_steep_sides_and_jumps_out(string kind, int degrees)
    {
        const float Depth = 0.8f;
        var mesh = CollisionMesh.HeightField(
            "ground",
            31,
            [.. Enumerable.Range(0, 31 * 31).Select(HeightAt)],
            spacing: degrees == 0 ? 1 : Depth / MathF.Tan(degrees * MathF.PI / 180)
        );
        var boulders = Enumerable
            .Range(0, degrees == 0 ? 3 : 0)
            .Select(i =>
                RigidBody.Sphere(
                    Position.At(1.15 * Math.Cos(i * Math.Tau / 3), 0.8, 1.15 * Math.Sin(i * Math.Tau / 3)),
                    1
                )
            );
        var level = new Level([RigidBody.Of(mesh, Position.At(-mesh.Centre.X, 0, -mesh.Centre.Z)), .. boulders], mesh);
        var walker = new Walker(level, Position.At(0.02, 3, 0.01));

        var rested = walker.Hold(default, seconds: 3);
        Assert.True(rested.IsGrounded, $"{rested}");
        Assert.Equal(rested, walker.Hold(default, seconds: 0.1));

        Assert.InRange(walker.Hold(new(127, 0, Buttons: CharacterButtons.Jump), seconds: 1).Position.X, 2, 7);

        float HeightAt(int i) => degrees > 0 && i % 31 == 15 && (kind == "ditch" || i / 31 == 15) ? 0 : Depth;
    }

    [Theory]
    [InlineData(5, 37_728, 3_427, -9_552)] // An edge that the controller finds walkable, but the sweep does not.
    [InlineData(14, 2_569, 2_120, -14_630)] // An edge that is exactly as steep as ground may be.
    [InlineData(9, 7_495, 1_440, -16_636)] // A crease between a post and a rock.
    public void A_character_stands_wherever_the_controller_stops_its_fall(int seed, int fineX, int fineY, int fineZ)
    {
        var walker = new Walker(Terrain(seed), default);
        walker.State = walker.State with { FineX = fineX, FineY = fineY, FineZ = fineZ };

        var rested = walker.Hold(default, seconds: 1);

        Assert.True(rested.IsGrounded, $"{rested}");
        Assert.Equal(rested, walker.Hold(default, seconds: 0.1));
        AssertFree(walker);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Random_play_never_ends_in_a_trap_in_rough_terrain(int seed) => Play(Terrain(seed), seed, drops: 60);

    [Fact]
    [Trait("Suite", "Soak")]
    public void Random_play_never_ends_in_a_trap_in_any_terrain() => Play(Terrain(Soak.Seed), Soak.Seed, drops: 400);

    [Fact]
    public void Random_play_never_ends_in_a_trap_in_a_foreign_level()
    {
        var level = Foreign();
        // A shaft that is as wide as a character, and deeper than the default jump.
        AssertFree(new Walker(level, Position.At(10.01, File.Exists(ForeignFile) ? 0.15 : 3, 9.11)));
        Play(level, seed: 1, drops: 60);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Npcs_arrive_wherever_they_have_a_path(bool isForeign)
    {
        var (level, random, path) = (isForeign ? Foreign() : Terrain(seed: 4), new Random(1), new List<Position>());
        List<(Position From, Position To)> errands = [];
        for (var i = 0; i < 40; i++)
        {
            if (level.NavMesh.Nearest(Drop(level, random).Hold(default, seconds: 2).Position) is not { } from)
                continue;
            level.NavMesh.FindPath(from, Drop(level, random).Hold(default, seconds: 2).Position, path);
            if (from.DistanceTo(path[^1]) > 3)
                errands.Add((from, path[^1]));
        }

        Assert.InRange(errands.Count, 5, 40);
        // Each one is alone, since an NPC that has arrived can block a narrow path.
        Assert.All(errands, errand =>
        {
            var world = new TestWorld(() => new Couriers { Character = new() { Level = level } });
            world.Call(Couriers.Calls.Send(errand.From, errand.To));
            world.AdvanceUntil(() => world.Rows<Couriers.Errand>()[0].IsDone, secondsMax: 30);
        });
    }

    /// <summary>Hills, ditches, posts and tilted rocks, none of which is as high as a jump.</summary>
    private static Level Terrain(int seed)
    {
        var (file, random, heights) = (new Gltf(), new Random(seed), new Dictionary<(int, int), float>());
        file.Node(
            "Ground",
            mesh: file.Mesh(Gltf.Grid(40, 40, (x, z) => new((x * 0.8f) - 16, HeightAt(x, z), (z * 0.8f) - 16)))
        );
        file.Node("Aside-spawn", [15, 3, 15], mesh: null);
        for (var i = 0; i < 60; i++)
        {
            var turn = Quaternion.CreateFromYawPitchRoll(Next(6), Next(6), Next(6));
            var rock = file.Node("Rock", [Next(28) - 14, 0.4f, Next(28) - 14], [0.8f, 0.8f, 0.8f]);
            rock["rotation"] = new System.Text.Json.Nodes.JsonArray(turn.X, turn.Y, turn.Z, turn.W);
        }

        // The gaps between them are about as wide as a character.
        for (var i = 0; i < 100; i++)
            file.Node("Post", [(i % 10) - 15 + Next(0.1f), 0.5f, (i / 10) - 15 + Next(0.1f)], [0.44f, 1, 0.44f]);
        return NavMeshTests.Bake(file).Level!;

        float Next(float max) => random.NextSingle() * max;

        // The roughness grows along x.
        float HeightAt(int x, int z) =>
            heights.TryGetValue((x, z), out var y) ? y : heights[(x, z)] = Next(Math.Min(1.1f, x / 25f));
    }

    private static Walker Drop(Level level, Random random)
    {
        var (min, max) = level.Solids[0].Bounds;
        return new(level, Position.At(Between(min.X, max.X), max.Y + 1, Between(min.Z, max.Z)));

        double Between(double low, double high) => low + 1 + (random.NextDouble() * (high - low - 2));
    }

    private static void Play(Level level, int seed, int drops)
    {
        var random = new Random(seed);
        Assert.All(Enumerable.Range(0, drops), _ =>
        {
            var walker = Drop(level, random);
            for (var i = 0; i < 8; i++)
                walker.Hold(new(0, -127, (ushort)random.Next(), Buttons: (CharacterButtons)(random.Next(3) / 2)), 0.4);
            AssertFree(walker);
        });
    }

    private static void AssertFree(Walker walker)
    {
        for (var i = 0; i < 20 && !walker.Hold(default, seconds: 0.3).IsGrounded; i++) { }
        var rested = walker.State;
        Assert.True(rested.IsGrounded, $"It never lands: {rested}");
        var escapes = Enumerable
            .Range(0, 8)
            .Any(eighth =>
            {
                walker.State = rested;
                var after = walker.Hold(
                    new(0, -127, (ushort)(eighth << 13), Buttons: CharacterButtons.Jump),
                    seconds: 0.8
                );
                return after.Position.DistanceTo(rested.Position) > 1.5;
            });
        Assert.True(escapes, $"It cannot leave {rested.Position}");
    }

    private Level Foreign()
    {
        if (File.Exists(ForeignFile))
            return NavMeshTests.Bake(path => File.Copy(ForeignFile, path)).Level!;
        output.WriteLine($"{ForeignFile} is missing, so generated terrain takes its place.");
        return Terrain(seed: 3);
    }

    /// <summary>Runs the motion's steps without a world.</summary>
    private sealed class Walker
    {
        private readonly IMotionRules _motion;
        private readonly byte[] _state;

        public Walker(Level level, Position start)
        {
            _motion = new Character
            {
                Level = level,
                TickRateHz = TickRateHz,
                JumpHeight = 1.4,
            };
            _state = new byte[_motion.StateSizeBytes];
            _motion.Teleport(_state, start);
        }

        public CharacterState State
        {
            get => MemoryMarshal.Read<CharacterState>(_state);
            set => MemoryMarshal.Write(_state, value);
        }

        public CharacterState Hold(CharacterInput input, double seconds)
        {
            for (var tick = 0; tick < seconds * TickRateHz; tick++)
                _motion.Step(_state, MemoryMarshal.AsBytes([input]), default, _state);
            return State;
        }
    }
}
