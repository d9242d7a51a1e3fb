using Egregore.Physics.Internal;
using Egregore.Tasks;
using Egregore.Testing;
using Egregore.Tools.Bench;
using Egregore.Tools.Bench.Load;
using static Egregore.Physics.Tests.Yard;

namespace Egregore.Physics.Tests;

/// <summary>Rows as bodies, with the real cascade, coordinator and kernel.</summary>
public sealed class BodyTests
{
    private static readonly TileMap Room = new(
        """
        ############
        #..........#
        #.@........#
        #..........#
        ############
        """
    );

    private TestWorld _world = new TestWorld<Yard>();

    [Fact]
    public void In_top_down_view_a_pushed_crate_slides_until_friction_stops_it_and_sleeps_in_any_room()
    {
        var ada = _world.Join("Ada", room: "red");
        ada.Call(Calls.Put(1, Box(2, 2) with { Mass = 2 }));
        Settle("red");

        ada.Call(Calls.Shove(1, Position.At(16, 0)));
        Settle("red");

        // It starts at 8 units a second, and slows by 8 units a second every second.
        var crate = _world.Rows<Crate>("red")[0].Body;
        Assert.Equal(6, crate.At.X, 0.3);
        Assert.Equal((2, 0), (crate.At.Y, crate.At.Z));
        var runs = _world.Service<TestHelpers>().ServerRuns;
        _world.Advance(seconds: 2);
        Assert.Equal(crate, ada.Sees<Crate>(1)!.Body);
        Assert.Equal(runs, _world.Service<TestHelpers>().ServerRuns);
        Assert.Empty(_world.Rows<Crate>());
    }

    [Fact]
    public void A_ball_bounces_off_a_wall_and_then_a_crate_and_both_contacts_replay()
    {
        Start(new Still(), new PhysicsModule { Map = Room });
        _world.Call(Calls.Put(7, Box(4, 2.5) with { IsAsleep = true }));

        _world.Call(Calls.Throw("red", Ball(8, 2.5, speed: 10)));
        _world.Advance(seconds: 1.3);

        var hits = _world.Rows<Hit>();
        Assert.Equal([(0, Position.At(-1, 0)), (7, Position.At(1, 0))], hits.Select(hit => (hit.Crate, hit.Normal)));
        Assert.Equal(10, hits[0].Speed, 0.3);
        Assert.True(Body(7).At.X < 3.5, $"the crate is at {Body(7).At}");
        AssertReplays(_world);
    }

    [Theory]
    [InlineData(BodyShape.Box, 0.45)]
    [InlineData(BodyShape.Sphere, 0.3)]
    [InlineData(BodyShape.Capsule, 0.7)]
    public void Each_shape_lands_on_tiles_and_on_voxels(BodyShape shape, double height)
    {
        Start(new Platformer { Map = Room });
        _world.Call(Calls.Put(1, Create(Position.At(7.5, 2))));
        Settle();
        Assert.Equal(4 - height, Body(1).At.Y, 0.02);

        Start(new Blocks());
        _world.Call(Calls.Put(1, Create(Position.At(-7.5, 12, 3.5))));
        Settle();
        Assert.Equal(10 + height, Body(1).At.Y, 0.02);

        RigidBody Create(Position at) =>
            shape switch
            {
                BodyShape.Box => RigidBody.Box(at, 0.9, 0.9, 0.9),
                BodyShape.Sphere => RigidBody.Sphere(at, 0.3),
                _ => RigidBody.Capsule(at, 0.3, 1.4),
            };
    }

    [Fact]
    public void Sleeping_bodies_fall_when_their_support_is_removed_also_after_a_restart()
    {
        Start(new Blocks());
        for (var i = 0; i < 3; i++)
            _world.Call(Calls.Put(i, Box(5.5, 10.45 + (0.9 * i), 5.5) with { IsAsleep = true }));
        _world.Call(Calls.Put(9, Box(8.5, 10.45, 5.5) with { IsAsleep = true }));
        _world.Restart();

        _world.Call(Calls.Dig(5, 5));
        Settle();
        Assert.Equal(11.25, Body(2).At.Y, 0.05);
        _world.Call(Calls.Remove(0));
        Settle();

        Assert.Equal(10.35, Body(2).At.Y, 0.05);
        Assert.Equal(0, Body(9).MovedAtMs);
        AssertReplays(_world);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_pile_falls_if_the_server_stops_right_after_its_support_has_gone(bool isBody, bool kill)
    {
        Start(new Blocks());
        for (var i = 0; i < 3; i++)
            _world.Call(Calls.Put(i, Box(5.5, 10.45 + (0.9 * i), 5.5) with { IsAsleep = true }));
        Settle();

        _world.Call(isBody ? Calls.Remove(0) : Calls.Dig(5, 5));
        _world.StopServer(kill);
        _world.StartServer();
        Settle();

        Assert.Equal(isBody ? 11.35 : 11.25, Body(2).At.Y, 0.05);
        AssertReplays(_world);
    }

    [Fact]
    public void A_restart_wakes_only_the_bodies_that_lay_on_a_body_that_was_not_durable()
    {
        Start(new Blocks());
        _world.Call(Calls.Throw("base", Box(5.5, 10.45, 5.5)));
        _world.Call(Calls.Put(1, Box(5.5, 11.4, 5.5)));
        _world.Call(Calls.Put(2, Box(9.5, 10.5, 5.5)));
        _world.Call(Calls.Put(3, Box(9.5, 11.5, 5.5)));
        _world.Call(Calls.Put(4, Box(13.5, 15, 5.5) with { IsAsleep = true }));
        Settle();
        // The kill must not lose the last frame.
        _world.Advance(seconds: 0.5);
        Assert.Equal(11.35, Body(1).At.Y, 0.05);
        Crate[] others = [.. _world.Rows<Crate>().Skip(1)];

        _world.Restart();
        Settle();

        Assert.Equal(10.45, Body(1).At.Y, 0.05);
        Assert.Equal(others, _world.Rows<Crate>().Skip(1));
    }

    [Fact]
    public void A_falling_body_continues_after_a_crash_and_one_that_falls_out_of_the_world_is_deleted()
    {
        var physics = new PhysicsModule
        {
            Is3D = true,
            IsSolid = (in _, x, y, _) => x < 0 && y < 0,
            Options = new() { FallMax = 20 },
        };
        Start(new Still(), physics);
        _world.Call(Calls.Put(1, Box(-5, 20)));
        _world.Call(Calls.Put(2, Box(5, 20)));
        _world.Advance(seconds: 0.8);
        Assert.InRange(Body(1).At.Y, 5, 19);

        _world.Restart();
        Settle();

        Assert.Equal(0.45, Assert.Single(_world.Rows<Crate>()).Body.At.Y, 0.03);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_body_that_is_pushed_or_steered_at_every_tick_keeps_moving(bool isPushed)
    {
        Start(new Still(), new PhysicsModule { Is3D = true, Gravity = 0 });
        _world.Call(Calls.Put(1, Box(0, 0) with { Damping = 0.2f }));

        for (var i = 0; i < 40; i++)
        {
            _world.Call(isPushed ? Calls.Shove(1, Position.At(0.25, 0)) : Calls.Steer(1, Position.At(5 + (i % 2), 0)));
            _world.Advance(seconds: 0.05);
        }

        Assert.InRange(Body(1).At.X, 7, 13);
        _world.Advance(seconds: 0.5);
        // Each frame damps the velocity by 2 %.
        Assert.Equal(isPushed ? 7.59 : 5.535, Body(1).Velocity.X, 0.02);
    }

    [Fact]
    public void A_teleport_wins_over_frames_that_were_computed_and_a_rejected_push_leaves_no_trace()
    {
        _world.Call(Calls.Put(1, Box(2, 2) with { Velocity = Position.At(9, 0) }));
        _world.Advance(seconds: 0.3);

        _world.Call(Calls.Put(1, Box(20, 20)));
        Assert.Throws<ReducerRejectedException>(() => _world.Call(Calls.Shove(1, Position.At(9, 0), isRejected: true)));
        Settle();

        Assert.Equal(Position.At(20, 20), Body(1).At);
    }

    [Fact]
    public void A_client_draws_a_body_at_an_even_speed()
    {
        var ada = _world.Join("Ada", network: new TestNetwork { LatencyMs = 40, JitterMs = 20 });
        ada.Smoothed<Crate, int>();
        ada.Call(Calls.Put(1, Box(2, 2) with { Velocity = Position.At(6, 0), Friction = 0, Damping = 0.1f }));
        _world.Advance(seconds: 1);

        var drawn = new List<double>();
        for (var i = 0; i < 40; i++)
        {
            _world.Advance(seconds: 0.034);
            drawn.Add(ada.Smoothed<Crate, int>()[0].Body.At.X);
        }

        Assert.All(drawn.Zip(drawn.Skip(1), (a, b) => b - a), step => Assert.InRange(step, 0.08, 0.3));
    }

    [Fact]
    public void A_body_whose_quaternion_changes_its_sign_is_drawn_still()
    {
        var body = Box(2, 2) with { Rotation = Rotation.FromAngle(5_000) };
        var flipped = body with { Rotation = -body.Rotation };

        Assert.Equal(body.Rotation, BodyTables.Blend(body, flipped, 0.5, flipped).Rotation);
    }

    [Fact]
    public void A_body_is_drawn_with_a_rotation_of_length_one()
    {
        var start = RigidBody.Box(Position.At(0, 0, 0), width: 1, height: 1);
        var end = start with { Rotation = new(1, 0, 0, 0) };

        var drawn = Egregore.Physics.Internal.BodyTables.Blend(start, end, fraction: 0.5, current: end);

        Assert.Equal(1, drawn.Rotation.Length(), tolerance: 1e-6);
        Assert.Equal(drawn.Rotation.W, drawn.Rotation.X);
    }

    [Fact]
    public void An_update_of_a_tumbling_cube_takes_at_most_twelve_bytes()
    {
        var context = new BenchContext("", _ => { }) { IsQuick = true };

        var figures = BodyBytes.Measure(context).ToDictionary(measure => measure.Name, measure => measure.Value!.Value);

        Assert.InRange(figures["load.body_bytes"], 1, 12);
        Assert.InRange(figures["load.body_rate"], 9.5, 10.5);
        Assert.InRange(figures["load.body_error_cm"], 0, 1);
        Assert.InRange(figures["load.body_error_degrees"], 0, 1);
    }

    [Fact]
    public void Each_zone_moves_its_own_bodies_and_its_border_stops_them()
    {
        // The border is at x = 256.
        _world = new TestWorld(() =>
            new Yard
            {
                Moves = new TopDown { Width = 600, Height = 40 },
                Zones = 32,
            }
        );
        var ada = _world.Join("Ada");
        ada.Call(Calls.Go(Position.At(250, 5)));
        ada.Call(Calls.Put(1, Box(253, 20) with { Velocity = Position.At(12, 0) }));
        ada.Call(Calls.Go(Position.At(290, 5)));
        _world.Advance(seconds: 3);
        ada.Call(Calls.Put(2, Box(259, 24) with { Velocity = Position.At(-12, 0) }));
        _world.Advance(seconds: 3);

        Assert.Equal(255.55, ada.Sees<Crate>(1)!.Body.At.X, 0.05);
        Assert.Equal(256.45, ada.Sees<Crate>(2)!.Body.At.X, 0.05);
        Assert.All(ada.Rows<Crate>(), crate => Assert.True(crate.Body.IsAsleep));
        Assert.Empty(_world.Log);
    }

    [Fact]
    public void Helpers_compute_a_pile_but_a_lying_helper_never_decides_a_contact()
    {
        Start(new Still(), new PhysicsModule { Is3D = true, IsSolid = (in _, _, y, _) => y < 0 });
        var helper = _world.Service<TestHelpers>().Add();
        for (var i = 0; i < 12; i++)
            _world.Call(Calls.Put(i, Box(i % 4, 2 + (i / 4))));
        Settle();
        Assert.True(helper.Tasks > 0);

        // The last byte of such a result belongs to an impact's normal.
        helper.Kind = TestHelperKind.Lying;
        var tasks = helper.Tasks;
        _world.Call(Calls.Throw("red", RigidBody.Sphere(Position.At(1, 5), 0.3)));
        _world.AdvanceUntil(() => _world.Rows<Ball>()[0].Body.IsAsleep);

        Assert.Equal((9, Position.At(0, 1)), _world.Rows<Hit>().Select(hit => (hit.Crate, hit.Normal)).First());
        Assert.Equal(tasks, helper.Tasks);
    }

    [Fact]
    public void A_player_can_neither_move_bodies_nor_report_contacts_nor_store_an_invalid_body()
    {
        var ada = _world.Join("Ada");
        foreach (var reducer in (string[])[BodyTable.MoveReducer, BodyTable.ContactReducer])
            Assert.True(ada.ClientCore.World.FindReducer(reducer)!.IsInternal);

        RigidBody[] invalid =
        [
            default,
            Box(1, 1) with
            {
                Mass = 0,
            },
            Box(1, 1) with
            {
                Rotation = default,
            },
            Box(1e6, 1),
        ];
        Assert.All(invalid, body => Assert.Throws<InvalidOperationException>(() => ada.Call(Calls.Put(1, body))));
        Assert.Contains(_world.Log, line =>
            line.Contains("crates is invalid: its Mass is 0", StringComparison.Ordinal)
        );

        ada.Call(
            Calls.Put(1, Box(5, 5) with { Velocity = Position.At(8e6, 8e6, 8e6), Spin = Position.At(8e6, 0, 8e6) })
        );
        _world.Advance(seconds: 2);
        Assert.True(Body(1).At is { X: > 0 and < 40, Y: > 0 and < 40, Z: 0 }, $"it is at {Body(1).At}");
    }

    [Fact]
    public void A_missing_module_or_an_invalid_setting_ends_the_start()
    {
        Assert.Contains("add new PhysicsModule()", Refusal(null), StringComparison.Ordinal);
        Assert.Equal("PhysicsModule: Gravity is NaN; it must be 0 to 100", Refusal(new() { Gravity = float.NaN }));
        Assert.Contains(
            "Options.SpeedMax must be",
            Refusal(new() { Options = new() { SpeedMax = 0 } }),
            StringComparison.Ordinal
        );
        Assert.Contains("Is3D", Refusal(new() { Is3D = true }), StringComparison.Ordinal);

        static string Refusal(PhysicsModule? physics) =>
            Assert.ThrowsAny<Exception>(() => new TestWorld(() => new Yard { Physics = physics })).Message;
    }

    internal static RigidBody Box(double x, double y, double z = 0) =>
        RigidBody.Box(Position.At(x, y, z), 0.9, 0.9, 0.9);

    internal static RigidBody Ball(double x, double y, double speed) =>
        RigidBody.Sphere(Position.At(x, y), 0.25) with
        {
            Velocity = Position.At(speed, 0),
            Bounce = 0.9f,
            Friction = 0,
        };

    private void Start(IMotion motion, PhysicsModule? physics = null) =>
        _world = new TestWorld(() => new Yard { Moves = motion, Physics = physics ?? new() });

    private RigidBody Body(int id) => _world.Rows<Crate>().Single(crate => crate.Id == id).Body;

    private void Settle(string? room = null)
    {
        _world.Advance(seconds: 0.5);
        _world.AdvanceUntil(() => _world.Rows<Crate>(room).All(crate => crate.Body.IsAsleep), secondsMax: 10);
        Assert.Empty(_world.Log);
    }
}
