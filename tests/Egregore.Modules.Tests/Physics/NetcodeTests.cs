using System.Numerics;
using System.Reflection;
using Egregore.Protocol;
using Egregore.Testing;
using static Egregore.Physics.Tests.Course;

namespace Egregore.Physics.Tests;

/// <summary>The same physics code gives the same outcomes under both kinds of netcode.</summary>
public sealed class NetcodeTests
{
    private static readonly CollisionMesh Wedge = CollisionMesh.Hull(
        "wedge",
        new(-1, 0, -1),
        new(1, 0, -1),
        new(-1, 0, 1),
        new(1, 0, 1),
        new(0, 1, 0)
    );

    /// <summary>A bowl of 20 by 20 units, whose lowest point is (110, 0, 10).</summary>
    private static readonly CollisionMesh Bowl = CollisionMesh.HeightField(
        "bowl",
        columns: 21,
        [.. Enumerable.Range(0, 21 * 21).Select(i => new Vector2((i % 21) - 10, (i / 21) - 10).Length() / 2)]
    );

    private static readonly Level Yard = new([Floor, RigidBody.Of(Bowl, Position.At(100, 0))], Wedge, Bowl)
    {
        Spawns = [Position.At(-30, 0, -30)],
    };

    public static TheoryData<Netcode> Netcodes => [Netcode.Rollback, Netcode.Replicated];

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void Each_shape_lands_on_a_level_and_sleeps(Netcode netcode)
    {
        var (world, ada) = Open(netcode);
        ada.Call(Calls.Put(1, RigidBody.Box(Position.At(0, 3), 1, 1, 1)));
        ada.Call(Calls.Put(2, RigidBody.Sphere(Position.At(3, 3), 0.25)));
        ada.Call(
            Calls.Put(3, RigidBody.Capsule(Position.At(6, 3), 0.3, 2) with { Rotation = Rotation.FromAngle(16_384) })
        );
        ada.Call(Calls.Put(4, RigidBody.Of(Wedge, Position.At(9, 3))));
        ada.Call(Calls.Put(5, RigidBody.Sphere(Position.At(107, 4, 12), 0.5)));

        world.AdvanceUntil(() => world.Rows<Prop>().All(prop => prop.Body.IsAsleep), secondsMax: 40);

        Assert.All(world.Rows<Prop>().Zip([0.5, 0.25, 0.3, 0.5]), one =>
            Assert.Equal(one.Second, one.First.Body.At.Y, 0.03)
        );
        Assert.InRange(world.Prop(5).At.DistanceTo(110, 0.56, 10), 0, 0.2);
        AssertAgrees(world, ada);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void Only_a_replicated_body_is_sent_coarsely_and_only_until_it_rests(Netcode netcode)
    {
        var (world, ada) = Open(netcode);
        // So she gets rows in a rollback room too.
        ada.Prediction.Fixed = PredictionLevel.None;
        var box = RigidBody.Box(Position.At(0, 6), 1, 1, 1) with { Spin = Position.At(3, 4, 5) };
        ada.Call(Calls.Put(1, box with { At = Position.At(9, 6), IsKinematic = true }));
        ada.Call(Calls.Put(2, box));
        HashSet<RigidBody> frames = [];
        for (var i = 0; i < 60; i++)
        {
            frames.UnionWith([world.Prop(1), world.Prop(2)]);
            world.Advance(seconds: 0.01);
        }

        Assert.Contains(ada.Sees<Prop>(1)!.Body, frames);
        var seen = ada.Sees<Prop>(2)!.Body;
        Assert.Equal(netcode == Netcode.Rollback, frames.Contains(seen));
        var frame = frames.Single(one => !one.IsKinematic && one.MovedAtMs == seen.MovedAtMs);
        Assert.Equal(frame.At, seen.At);
        Assert.InRange((frame.Rotation - seen.Rotation).Length(), 0, double.DegreesToRadians(1) / 2);
        Assert.Equal(netcode == Netcode.Rollback ? frame.Spin : default, seen.Spin);

        ada.Call(Calls.Remove(1));
        world.AdvanceUntil(() => world.Prop(2).IsAsleep);
        AssertAgrees(world, ada);
        AssertAgrees(world, world.Join("Bob"));
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void In_2D_friction_stops_a_box_and_makes_a_ball_roll(Netcode netcode)
    {
        var world = new TestWorld(() =>
            new Course
            {
                Code = netcode,
                Moves = new Controls<Stick>(),
                Physics = new() { Gravity = 20, IsSolid = (in _, _, y, _) => y >= 10 },
            }
        );
        var ada = world.Join("Ada");
        ada.Call(Calls.Put(1, RigidBody.Box(Position.At(0, 9.5), 2, 1) with { Velocity = Position.At(8, 0) }));
        ada.Call(Calls.Put(2, RigidBody.Sphere(Position.At(9, 9.5), 0.5) with { Velocity = Position.At(8, 0) }));

        world.Advance(seconds: 2);

        // It slides for v² / (2 μ g).
        Assert.Equal(2, world.Prop(1).At.X, 0.2);
        Assert.True(world.Prop(1).IsAsleep);
        Assert.InRange(world.Prop(2).Spin.Z * 0.5 / world.Prop(2).Velocity.X, 0.85, 1.05);
        Assert.All(world.Rows<Prop>(), prop => Assert.Equal(0, prop.Body.At.Z));
    }

    [Theory]
    [InlineData(1, 200, 30)]
    [InlineData(40, 0, 256)]
    public void A_spinning_body_or_a_diagonal_row_reads_only_nearby_blocks(int count, int spin, int distanceMax)
    {
        var farthest = 0;
        var world = new TestWorld(() =>
            new Course
            {
                Code = Netcode.Rollback,
                Moves = new Controls<Stick>(),
                Physics = new() { IsSolid = Read },
            }
        );
        var ada = world.Join("Ada");
        for (var i = 0; i < count; i++)
        {
            var box = RigidBody.Box(Position.At(8 * i, 8 * i), 8, 8);
            ada.BeginCall(
                Calls.Put(i, box with { Spin = Position.At(0, 0, spin), Velocity = Position.At(1, 1), Friction = 0 })
            );
        }

        world.Advance(seconds: 1);

        Assert.Equal(count, world.Rows<Prop>().Count);
        Assert.InRange(farthest, 8, distanceMax);

        bool Read(in StepContext step, int x, int y, int z)
        {
            farthest = Math.Max(farthest, Math.Abs(x - y));
            return false;
        }
    }

    [Theory]
    [InlineData(8, true)]
    [InlineData(250, false)]
    public void No_blocks_are_read_for_a_body_whose_size_a_host_has_forged(int side, bool isRead)
    {
        var reads = 0;
        var world = new TestWorld(() =>
            new Course
            {
                Code = Netcode.Rollback,
                Moves = new Controls<Stick>(),
                Physics = new() { IsSolid = Read },
            }
        );
        var props = world.World(null).Transactor.Db.Table<Prop, int>();
        var body = RigidBody.Box(Position.At(0, 0), side, side) with { Velocity = Position.At(1, 1) };
        // Put refuses such a body, at the end of each step too.
        world.ExpectsExceptions = !isRead;
        var applyRow = props.GetType().GetMethod("ApplyRow", BindingFlags.Instance | BindingFlags.NonPublic)!;
        applyRow.Invoke(props, [1, new Prop(1, body)]);

        var ada = world.Join("Ada");
        world.Advance(seconds: 0.5);

        Assert.Equal(side, ada.Sees<Prop>(1)!.Body.Size.X);
        Assert.Equal(isRead, reads > 0);

        bool Read(in StepContext step, int x, int y, int z)
        {
            reads++;
            return false;
        }
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void A_stack_stands_and_falls_when_its_base_is_removed(Netcode netcode)
    {
        var (world, ada) = Open(netcode);
        for (var i = 0; i < 5; i++)
            ada.BeginCall(Calls.Put(i, RigidBody.Box(Position.At(0, 0.5 + i), 1, 1, 1)));
        world.Advance(seconds: 4);
        Assert.All(world.Rows<Prop>(), prop => Assert.True(prop.Body.IsAsleep));
        Assert.InRange(world.Prop(4).At.DistanceTo(0, 4.5), 0, 0.1);

        ada.Call(Calls.Remove(0));
        world.Advance(seconds: 5);

        Assert.All(world.Rows<Prop>(), prop => Assert.True(prop.Body.IsAsleep && prop.Body.At.Y < prop.Id - 0.4));
        AssertAgrees(world, ada);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void A_ball_bounces_and_its_contacts_run_once_each(Netcode netcode)
    {
        var (world, ada) = Open(netcode);
        ada.Call(Calls.Throw(1, RigidBody.Sphere(Position.At(0, 2.75), 0.25) with { Bounce = 0.6f }));
        world.AdvanceUntil(() => world.Contacts(0) == 1);
        Assert.Equal(10, world.Rows<Count>()[0].Speed, 1.0);

        world.AdvanceUntil(() => world.Rows<Probe>()[0].Body.At.Y > 0.25 + 0.6);
        Assert.Equal(1, world.Contacts(0));
        world.Advance(seconds: 5);

        Assert.InRange(world.Contacts(0), 3, 8);
        Assert.True(world.Rows<Probe>()[0].Body.IsAsleep);
        Assert.Equal(world.Rows<Count>(), ada.Rows<Count>());
        Physics.Tests.Yard.AssertReplays(world);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void A_kinematic_platform_carries_a_crate_and_nothing_stops_it(Netcode netcode)
    {
        var (world, ada) = Open(netcode);
        var platform = RigidBody.Box(Position.At(0, 3), 4, 0.5, 4) with { IsKinematic = true };
        ada.Call(Calls.Put(1, platform));
        ada.Call(Calls.Put(2, RigidBody.Box(Position.At(0, 3.8), 1, 1, 1) with { Mass = 500 }));
        world.Advance(seconds: 2);
        Assert.True(world.Prop(1).IsAsleep && world.Prop(2).IsAsleep);

        ada.Call(Calls.Put(1, platform with { Velocity = Position.At(1, 0.5) }));
        world.Advance(seconds: 6);

        Assert.Equal(Position.At(1, 0.5), world.Prop(1).Velocity);
        Assert.InRange(world.Prop(1).At.DistanceTo(6, 6), 0, 0.4);
        Assert.InRange(world.Prop(2).At.DistanceTo(world.Prop(1).At.X, world.Prop(1).At.Y + 0.75), 0, 0.3);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void A_chain_hangs_from_its_joints_and_falls_when_one_is_deleted(Netcode netcode)
    {
        var (world, ada) = Open(netcode);
        var link = RigidBody.Box(Position.At(1, 9), 2, 0.2, 0.2) with { Tag = 1, IsAsleep = true };
        var weight = RigidBody.Sphere(Position.At(6, 9), 0.3) with { Tag = 2, IsAsleep = true };
        ada.Call(
            Calls.Connect(
                1,
                Joint.Hinge(link, pivot: Position.At(0, 9), axis: Position.At(0, 0, 1)) with
                {
                    Damping = 20,
                }
            )
        );
        ada.Call(Calls.Connect(2, Joint.Rope(weight, end: Position.At(2, 9), link)));
        ada.BeginCall(Calls.Put(1, link));
        ada.Call(Calls.Put(2, weight with { IsAsleep = false }));

        var lowest = 9.0;
        for (var i = 0; i < 100; i++)
        {
            world.Advance(seconds: 0.1);
            Assert.Equal(1, world.Prop(1).At.DistanceTo(0, 9), 0.1);
            lowest = Math.Min(lowest, world.Prop(2).At.Y);
        }

        Assert.Equal(3, lowest, 0.2);
        ada.Call(Calls.Cut(2));
        world.Advance(seconds: 3);
        Assert.Equal(0.3, world.Prop(2).At.Y, 0.05);
        Assert.Equal(1, world.Prop(1).At.DistanceTo(0, 9), 0.1);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void A_motor_drives_a_slider_to_its_limit_and_turns_a_wheel(Netcode netcode)
    {
        var (world, ada) = Open(netcode);
        var piston = RigidBody.Box(Position.At(0, 5), 1, 1, 1) with { Tag = 1, IsAsleep = true };
        var wheel = RigidBody.Box(Position.At(9, 5), 2, 0.2, 2) with { Tag = 2, IsAsleep = true };
        var slider = Joint.Slider(piston, axis: Position.At(0, 0, 1)) with { Min = -1, Max = 3 };
        ada.Call(Calls.Connect(1, slider with { MotorSpeed = 2, Damping = 50 }));
        ada.Call(
            Calls.Connect(2, Joint.Hinge(wheel, wheel.At, Position.At(0, 1)) with { MotorSpeed = 2, Damping = 50 })
        );
        ada.Call(Calls.Put(1, piston));
        ada.Call(Calls.Put(2, wheel));

        world.Advance(seconds: 5);

        Assert.InRange(world.Prop(1).At.DistanceTo(0, 5, 3), 0, 0.05);
        Assert.InRange(world.Prop(2).Spin.DistanceTo(0, 2), 0, 0.2);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void A_sensor_reports_what_is_inside_and_layers_pass_through_each_other(Netcode netcode)
    {
        var (world, ada) = Open(netcode);
        ada.Call(
            Calls.Throw(1, RigidBody.Box(Position.At(0, 2), 4, 2, 4) with { IsSensor = true, IgnoredLayers = 1 << 2 })
        );
        ada.Call(Calls.Put(1, RigidBody.Box(Position.At(0, 4), 4, 0.2, 4) with { IsKinematic = true, Layer = 5 }));
        var ball = RigidBody.Sphere(Position.At(0, 6), 0.25) with { IgnoredLayers = 1 << 5 };
        ada.Call(Calls.Put(2, ball));
        ada.Call(Calls.Put(3, ball with { At = Position.At(1, 6), Layer = 2 }));
        ada.Call(Calls.Put(4, ball with { At = Position.At(-1, 6), IgnoredLayers = 0 }));
        world.Advance(seconds: 3);

        Assert.All(world.Rows<Prop>().Zip([4, 0.25, 0.25, 4.35]), one =>
            Assert.Equal(one.Second, one.First.Body.At.Y, 0.03)
        );
        Assert.Equal([2], world.Rows<Count>().Select(count => count.Other));
        ada.Call(Calls.Go(Position.At(0, 0, 1.5)));
        world.Advance(seconds: 1);
        Assert.InRange(world.Contacts(-1), 15, 35);
        Assert.Equal(Position.At(0, 0, 1.5), ada.Position);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void In_a_flat_game_a_player_pushes_a_row_of_crates_to_the_wall(Netcode netcode)
    {
        var corridor = new TileMap("@" + new string('.', 19));
        var world = Start(netcode, () => new TopDown { Map = corridor, TickRateHz = 30 });
        var ada = world.JoinAt("Ada", 5, 0.5, 0);
        ada.Call(Calls.Put(1, RigidBody.Box(Position.At(7, 0.5), 1, 0.9) with { IsAsleep = true }));
        ada.Call(Calls.Put(2, RigidBody.Box(Position.At(8, 0.5), 1, 0.9) with { IsAsleep = true, Mass = 0.2f }));

        ada.Move(new TopDownInput(127, 0));
        world.Advance(seconds: 9);

        Assert.Equal(19.5, world.Prop(2).At.X, 0.05);
        Assert.Equal(18.5, world.Prop(1).At.X, 0.05);
        Assert.Equal(18 - 0.375, ada.Position.X, 0.05);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void A_ray_finds_the_first_wall_body_or_hit_box(Netcode netcode)
    {
        var (world, ada) = Open(netcode);
        world.JoinAt("Bob", 10, 0, 0);
        ada.Call(Calls.Put(1, RigidBody.Of(Wedge, Position.At(5, 0)) with { IsKinematic = true, Layer = 3 }));

        Assert.Equal(new(0, "prop 1", Position.At(4.5, 0.5), Position.At(-0.707, 0.707)), Shoot(0.5));
        Assert.Equal("body", Shoot(0.5, ignoredLayers: 1 << 3).Target);
        Assert.Equal("head", Shoot(1.6).Target);
        Assert.Equal("nothing", Shoot(1.9).Target);
        ada.Call(Calls.Shoot(Position.At(110, 9, 10), Position.At(110, -9, 10)));
        Assert.Equal(("wall", Position.At(110, 0, 10)), (world.Rows<Shot>()[0].Target, world.Rows<Shot>()[0].At));
        Physics.Tests.Yard.AssertReplays(world);

        Shot Shoot(double height, int ignoredLayers = 0)
        {
            ada.Call(Calls.Shoot(Position.At(0, height), Position.At(30, height), ignoredLayers));
            return world.Rows<Shot>()[0];
        }
    }

    [Fact]
    public void A_ray_stops_at_a_tile()
    {
        var world = Start(Netcode.Rollback, () => new TopDown { Map = new("@...#.\n......") });
        world.Join("Ada").Call(Calls.Shoot(Position.At(0.5, 0.5), Position.At(5.5, 0.5)));

        Assert.Equal(new(0, "wall", Position.At(4, 0.5), Position.At(-1, 0)), world.Rows<Shot>()[0]);
    }

    [Fact]
    public void A_shot_hits_a_running_player_where_the_shooter_saw_it()
    {
        var world = new TestWorld(
            () =>
                new Course
                {
                    Code = Netcode.Replicated,
                    Moves = new Character { Level = Yard, RewindMs = 250 },
                },
            options: new()
            {
                Network = new() { LatencyMs = 60, DirectLinks = false },
            }
        );
        var (ada, bob) = (world.JoinAt("Ada", 0, 0, 0), world.JoinAt("Bob", -20, 0, -10));
        bob.Move(new CharacterInput(127, 0));
        world.Advance(seconds: 1);
        for (var i = 0; i < 10; i++)
        {
            world.Advance(seconds: 0.33);
            var seen = ada.Draws(bob)!.Value;
            Assert.InRange(world.PositionOf(bob.Id)!.Value.X - seen.X, 0.2, 2);
            ada.Call(Calls.Shoot(Position.At(seen.X, 1.6), Position.At(seen.X, 1.6, -20)));
            Assert.Equal("head", world.Rows<Shot>()[0].Target);
        }
    }

    [Fact]
    public void Invalid_shapes_and_joints_say_what_is_wrong()
    {
        var (world, ada) = Open(Netcode.Rollback);
        var unlisted = CollisionMesh.Hull("other", Vector3.Zero, Vector3.UnitX, Vector3.UnitY, Vector3.UnitZ);
        var tagged = Floor with { Tag = 1 };

        Refuses("does not list its mesh", () => ada.Call(Calls.Put(1, RigidBody.Of(unlisted))));
        Refuses("must be 0.1 to 8", () => ada.Call(Calls.Put(1, RigidBody.Of(Bowl))));
        Refuses("needs a Damping", () => ada.Call(Calls.Connect(1, Joint.Fixed(tagged) with { MotorSpeed = 1 })));
        Refuses("needs bodies with a Tag", () => Joint.Fixed(Floor));
        Refuses("'sheet' is flat", () =>
            CollisionMesh.Hull("sheet", Vector3.Zero, Vector3.UnitX, Vector3.UnitZ, new(1, 0, 1))
        );
        Refuses("has the index 3", () =>
            CollisionMesh.Triangles("a", [Vector3.Zero, Vector3.UnitX, Vector3.UnitY], [0, 1, 3])
        );
        Refuses("must be within 4096", () =>
            CollisionMesh.Triangles("a", [Vector3.Zero, new(1e30f, 0, 0), new(1e30f, 1, 0)], [0, 1, 2])
        );
        Refuses("Solid 1 of the level", () => _ = new Level([Floor, RigidBody.Of(Bowl)]));

        void Refuses(string text, Action action)
        {
            var error = Assert.ThrowsAny<Exception>(action);
            Assert.Contains(text, $"{error} {string.Join(' ', world.Log)}", StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(Netcode.Rollback, true, PredictionLevel.None)]
    [InlineData(Netcode.Replicated, true, PredictionLevel.None)]
    [InlineData(Netcode.Rollback, false, PredictionLevel.Own)]
    [InlineData(Netcode.Replicated, false, PredictionLevel.Full)]
    public void A_client_without_the_kernel_plays_at_the_highest_level_that_needs_none(
        Netcode netcode,
        bool isCharacter,
        PredictionLevel expected
    )
    {
        var world = isCharacter ? Start(netcode, Yard) : Start(netcode, () => new TopDown());
        var ada = world.Add("Ada", room: "", network: null, world.Random.NextKey());
        foreach (var path in ada.ClientCore.World.ClientKernels.Keys)
            ada.ClientCore.KernelUnavailable(path, "It is a test.");
        world.AdvanceUntil(() => ada.ClientCore.IsReady);
        var start = ada.Position;

        byte[] right = [127, .. new byte[ada.ClientCore.World.Motion!.InputSizeBytes - 1]];
        ada.Move(right);
        ada.Call(Calls.Put(1, RigidBody.Sphere(Position.At(20, 3), 0.5) with { Velocity = Position.At(1, 0) }));
        world.Advance(seconds: 1);

        Assert.Equal(expected, ada.Prediction.Level);
        Assert.Equal(expected == PredictionLevel.Full, ada.Prediction.Problem is null);
        Assert.True(ada.Position.X > start.X + 1);
        Assert.True(ada.Sees<Prop>(1)!.Body.At.X > 20);
    }

    private static (TestWorld World, TestPlayer Ada) Open(Netcode netcode)
    {
        var world = Start(netcode, Yard);
        return (world, world.Join("Ada"));
    }

    private static void AssertAgrees(TestWorld world, TestPlayer player)
    {
        world.Advance(seconds: 1);
        Assert.Equal(
            world.Rows<Prop>().Where(prop => prop.Body.At.X < 50),
            player.Rows<Prop>().Where(prop => prop.Body.At.X < 50)
        );
        Assert.Empty(world.Log);
    }
}
