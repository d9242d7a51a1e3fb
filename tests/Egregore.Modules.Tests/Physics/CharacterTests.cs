using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Physics.Tests.Course;

namespace Egregore.Physics.Tests;

public sealed class CharacterTests
{
    private static readonly CharacterInput Right = new(127, 0);
    private static readonly CharacterInput Left = new(-127, 0);
    private static readonly Level Open = new([Floor]);

    public static TheoryData<Netcode> Netcodes => NetcodeTests.Netcodes;

    [Theory]
    [InlineData(10)]
    [InlineData(30)]
    [InlineData(60)]
    public void It_walks_at_its_speed_jumps_to_its_height_and_then_rests(int tickRateHz)
    {
        var walker = new Walker(new() { Level = Open, TickRateHz = tickRateHz }, Position.At(0, 1));
        walker.Hold(default, seconds: 1);
        Assert.Equal(default, walker.At);

        walker.Hold(new(0, -127, Yaw: 16_384), seconds: 1);
        var start = walker.At;
        walker.Hold(new(0, -127, Yaw: 16_384), seconds: 2);
        Assert.InRange(walker.At.DistanceTo(start.X - 12, 0), 0, 0.03);

        Assert.Equal(1.25, walker.Hold(new(0, 0, Buttons: CharacterButtons.Jump), seconds: 2), 0.03);
        var rest = walker.State;
        walker.Hold(new(0, 0, Buttons: CharacterButtons.Jump), seconds: 1);
        Assert.Equal(rest, walker.State);
        Assert.True(rest.IsGrounded);
    }

    [Theory]
    [InlineData(0, -1, 0.2)]
    [InlineData(0, -6, 2)]
    [InlineData(1, 0, 0.2)]
    [InlineData(6, 0, 2)]
    public void A_body_passes_through_it_instead_of_pressing_it_into_the_level(int x, int y, double thickness)
    {
        var world = Start(Netcode.Rollback, new Level([Floor, RigidBody.Box(Position.At(1, 2), 1, 4, 8)]));
        var ada = world.JoinAt("Ada", 0, 0, 0);
        var press =
            x == 0
                ? RigidBody.Box(Position.At(-0.5, 4), 1.9, thickness, 3)
                : RigidBody.Box(Position.At(-3, 1.5), thickness, 3, 3);
        ada.Call(Calls.Put(1, press with { IsKinematic = true, Velocity = Position.At(x, y) }));

        for (var tick = 0; tick < 150; tick++, world.Advance(seconds: 1 / 30.0))
        {
            var at = world.PositionOf(ada.Id)!.Value;
            Assert.True(at is { Y: > -0.03, X: < 0.13 }, $"In tick {tick}, it is at {at}.");
        }
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void Players_who_spawn_at_the_same_point_drift_apart(Netcode netcode)
    {
        var world = Start(netcode, new Level([Floor]) { Spawns = [Position.At(4, 0, 14)] });
        var players = Enumerable.Range(0, 5).Select(i => world.Join($"Player {i}")).ToArray();
        foreach (var player in players)
            player.BeginCall(Calls.Go(Position.At(4, 0, 14)));

        world.Advance(seconds: 2);

        var places = Array.ConvertAll(players, player => world.PositionOf(player.Id)!.Value);
        for (var i = 0; i < places.Length; i++)
            Assert.All(places[..i], other => Assert.InRange(other.DistanceTo(places[i]), 0.78, 4));
    }

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(10)]
    [InlineData(30)]
    public void No_random_body_presses_it_out_of_a_closed_room(int tickRateHz)
    {
        RigidBody[] walls =
        [
            .. from side in (int[])[-1, 1]
            from wall in (RigidBody[])
                [
                    RigidBody.Box(Position.At(0, 2 + (2.1 * side)), 7, 0.2, 7),
                    RigidBody.Box(Position.At(3.1 * side, 2), 0.2, 5, 7),
                    RigidBody.Box(Position.At(0, 2, 3.1 * side), 7, 5, 0.2),
                ]
            select wall,
        ];
        var (world, random) = (Start(Netcode.Rollback, new Level(walls), tickRateHz: tickRateHz), new Random(1));
        var ada = world.JoinAt("Ada", 0, 0, 0);
        for (var round = 0; round < 120; round++)
        {
            var (from, speed) = (Position.At(Next(4), Next(4), Next(4)), 0.5 + random.Next(3));
            var body = RigidBody.Box(Position.At(from.X, 2 + from.Y, from.Z), 4 + Next(3), 4 + Next(3), 4 + Next(3));
            var velocity = Position.At(-from.X * speed, -from.Y * speed, -from.Z * speed);
            var spin = round % 3 == 0 ? Position.At(Next(2), Next(2), Next(2)) : default;
            ada.BeginCall(Calls.Put(round % 2, body with { IsKinematic = true, Velocity = velocity, Spin = spin }));
            ada.Move(new CharacterInput((sbyte)(127 * random.Next(-1, 2)), 0, (ushort)random.Next()));
            for (var tick = 0; tick < tickRateHz; tick++, world.Advance(seconds: 1.0 / tickRateHz))
            {
                var at = world.PositionOf(ada.Id)!.Value;
                Assert.True(
                    at is { X: > -2.7 and < 2.7, Y: > -0.1 and < 2.3, Z: > -2.7 and < 2.7 },
                    $"In round {round}, it is at {at}."
                );
            }
        }

        double Next(int most) => random.Next(3) == 0 ? 0 : most * ((2 * random.NextDouble()) - 1);
    }

    [Theory]
    [InlineData(20, true)]
    [InlineData(44, true)]
    [InlineData(50, false)]
    [InlineData(70, false)]
    public void It_climbs_and_stands_on_a_slope_only_up_to_its_limit(int degrees, bool climbs)
    {
        var slope = RigidBody.Box(Position.At(3, 0), 60, 0.2, 10) with
        {
            Rotation = About(Position.At(0, 0, 1), double.DegreesToRadians(degrees)),
        };
        var walker = new Walker(new() { Level = new([Floor, slope]) }, default);

        walker.Hold(Right, seconds: 3);
        walker.Hold(default, seconds: 1);
        var reached = walker.At;
        walker.Hold(default, seconds: 2);

        Assert.InRange(reached.Y, climbs ? 3 : 0, climbs ? 20 : 0.01);
        Assert.Equal(reached, walker.At);
        walker.Hold(Left, seconds: 3, state => Assert.True(state.IsGrounded));
        Assert.InRange(
            walker.Hold(Right with { Buttons = CharacterButtons.Jump }, seconds: 9, isTapping: true),
            1,
            climbs ? 30 : 2.5
        );
    }

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(60, 60)]
    [InlineData(80, 10)]
    [InlineData(120, 10)]
    public void A_leaning_wall_neither_lifts_a_jump_nor_presses_it_into_the_floor(int degrees, int tickRateHz)
    {
        var lean = About(Position.At(0, 0, 1), double.DegreesToRadians(degrees));
        var walls =
            from side in Enumerable.Range(0, 3)
            let angle = side * Math.Tau / 3
            select RigidBody.Box(Position.At(9 * Math.Cos(angle), 0, -9 * Math.Sin(angle)), 60, 0.1, 90) with
            {
                Rotation = About(Position.At(0, 1), angle) * lean,
            };
        var character = new Character
        {
            Level = new([Floor, .. walls]),
            TickRateHz = tickRateHz,
            Speed = 30,
            Acceleration = 1_000,
            AirAcceleration = 1_000,
        };
        var (walker, random) = (new Walker(character, default), new Random(1));

        for (var run = 0; run < 60; run++)
        {
            var input = new CharacterInput(
                0,
                -127,
                (ushort)random.Next(),
                0,
                random.Next(3) > 0 ? CharacterButtons.Jump : 0
            );
            walker.Hold(input, 80.0 / tickRateHz, _ => Assert.InRange(walker.At.Y, -0.1, 1.35), isTapping: true);
            walker.Hold(default, seconds: 1);
            Assert.True(walker.State.IsGrounded, $"It hangs at {walker.At}.");
        }
    }

    [Theory]
    [InlineData(Netcode.Rollback, 0.1, 0.01f, 30, 0)]
    [InlineData(Netcode.Replicated, 0.1, 0.01f, 30, 0)]
    [InlineData(Netcode.Rollback, 0.1, 0.3f, 20, 0)]
    [InlineData(Netcode.Replicated, 0.1, 0.3f, 20, 0)]
    [InlineData(Netcode.Rollback, 0.3, 0.05f, 20, 1.5)]
    [InlineData(Netcode.Replicated, 0.3, 0.05f, 20, 1.5)]
    public void A_light_body_hardly_moves_it(Netcode netcode, double radius, float mass, int speed, double distanceMax)
    {
        var world = Start(netcode, Open);
        var ada = world.Join("Ada");
        for (var range = 2.0; range <= 5; range += 0.2)
        {
            ada.Call(Calls.Go(default));
            world.Advance(seconds: 0.5);
            var ball = RigidBody.Sphere(Position.At(-range, 1.3), radius);
            ada.Call(Calls.Put(1, ball with { Mass = mass, Velocity = Position.At(speed, 0) }));
            world.Advance(seconds: 1.5);
            Assert.InRange(ada.Position.DistanceTo(0, 0), 0, distanceMax);
            ada.Call(Calls.Remove(1));
        }
    }

    [Fact]
    public void A_blast_moves_neither_a_lift_nor_a_sensor()
    {
        var box = RigidBody.Box(Position.At(1, 0), 1, 1);

        Assert.Equal(Position.At(5, 0), box.PushFrom(default, 5).Velocity);
        Assert.All([box with { IsKinematic = true }, box with { IsSensor = true }], body =>
            Assert.Equal(body, body.PushFrom(default, 5))
        );
    }

    [Theory]
    [InlineData(0.15, 0.3, 127, true)]
    [InlineData(0.3, 0.4, 127, true)]
    [InlineData(0.33, 1, 40, true)]
    [InlineData(0.35, 0.3, 20, true)]
    [InlineData(0.39, 1, 127, false)]
    public void It_walks_up_and_down_stairs(double rise, double run, sbyte stick, bool climbs)
    {
        var steps = Enumerable
            .Range(1, 8)
            .Select(i => RigidBody.Box(Position.At(32 + (i * run), i * rise / 2), 60, i * rise, 4));
        var walker = new Walker(new() { Level = new([Floor, .. steps]) }, default);

        walker.Hold(new(stick, 0), seconds: 7);
        Assert.Equal(climbs ? 8 * rise : 0, walker.At.Y, 0.01);

        walker.Hold(new((sbyte)-stick, 0), seconds: 7, state => Assert.InRange(state.AirMs, 0, 100));
        Assert.Equal(0, walker.At.Y, 0.01);
    }

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData(false)]
    [InlineData(true)]
    public void In_100000_random_steps_it_neither_leaves_the_level_nor_climbs_a_wall(bool isMesh)
    {
        // A room of 16 by 16 units, with walls of 4 units. No obstacle is high enough to jump from it to 3 units.
        var random = new Random(5);
        var room = CollisionMesh.Triangles(
            "room",
            [.. Enumerable.Range(0, 8).Select(i => new Vector3(i % 2 == 0 ? -8 : 8, i / 4 * 4, i % 4 < 2 ? -8 : 8))],
            [0, 2, 1, 1, 2, 3, 0, 1, 4, 4, 1, 5, 1, 3, 5, 5, 3, 7, 3, 2, 7, 7, 2, 6, 2, 0, 6, 6, 0, 4]
        );
        var bumps = CollisionMesh.HeightField(
            "bumps",
            9,
            [.. Enumerable.Range(0, 81).Select(_ => random.NextSingle() - 0.2f)]
        );
        RigidBody[] walls = isMesh
            ? [RigidBody.Of(room), RigidBody.Of(bumps)]
            :
            [
                Floor,
                .. new[] { -8.05, 8.05 }.SelectMany(side =>
                    (RigidBody[])[Wall(side, 0, 0.1, 17), Wall(0, side, 17, 0.1)]
                ),
            ];
        var clutter = Enumerable
            .Range(0, 12)
            .Select(_ =>
                RigidBody.Box(Position.At(Next(7), 0, Next(7)), 1.5, 1.5, 0.5) with
                {
                    Rotation = About(Position.At(Next(1), Next(1), Next(1)), Next(3)),
                }
            );
        var level = new Level([.. walls, .. clutter], room, bumps);
        var walker = new Walker(new() { Level = level, Speed = 12 }, Position.At(0, 2));
        var visited = new HashSet<(int, int)>();

        while (walker.Steps < 100_000)
        {
            var input = new CharacterInput(
                (sbyte)Next(128),
                (sbyte)Next(128),
                (ushort)random.Next(),
                0,
                (CharacterButtons)random.Next(2)
            );
            if (random.Next(20) == 0)
                walker.Push(Position.At(Next(80), 0, Next(80)));
            walker.Hold(input, seconds: random.Next(1, 30) / 30.0, _ =>
            {
                Assert.True(
                    Math.Max(Math.Abs(walker.At.X), Math.Abs(walker.At.Z)) <= 7.7 && walker.At.Y is > -0.1 and < 3,
                    $"{walker.At} in step {walker.Steps}"
                );
                visited.Add(((int)Math.Floor(walker.At.X), (int)Math.Floor(walker.At.Z)));
            });
        }

        Assert.InRange(visited.Count, 240, 256);

        double Next(double max) => ((random.NextDouble() * 2) - 1) * max;

        static RigidBody Wall(double x, double z, double width, double depth) =>
            RigidBody.Box(Position.At(x, 2, z), width, 4, depth);
    }

    [Fact]
    public void Under_rollback_a_pushed_crate_moves_in_the_next_tick()
    {
        var world = Start(Netcode.Rollback, Open, latencyMs: 60, tickRateHz: 60);
        var ada = world.JoinAt("Ada", 0, 0, 0);
        ada.Call(Calls.Put(1, RigidBody.Box(Position.At(0.93, 0.5), 1, 1, 1) with { IsAsleep = true }));
        world.Advance(seconds: 1);
        var (before, startMs) = (ada.Rows<Prop>()[0].Body.At, world.NowMs);

        ada.Move(Right);
        while (ada.Rows<Prop>()[0].Body.At == before && world.NowMs < startMs + 1_000)
            world.Advance(seconds: 0.001);

        Assert.InRange(world.NowMs - startMs, 0, 50);
        Assert.Equal(before, world.Prop(1).At);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void It_does_not_walk_through_a_very_light_crate(Netcode netcode)
    {
        var world = Start(netcode, new Level([Floor, RigidBody.Box(Position.At(8, 2), 1, 4, 20)]));
        var ada = world.JoinAt("Ada", 0, 0, 0);
        ada.Call(Calls.Put(1, RigidBody.Box(Position.At(2, 0.5), 1, 1, 4) with { IsAsleep = true, Mass = 0.2f }));

        ada.Move(Right);
        world.Advance(seconds: 6);

        Assert.Equal(7, world.Prop(1).At.X, 0.25);
        Assert.InRange(ada.Position.X, 5.5, 6.25);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void It_pushes_a_light_crate_and_a_heavy_one_stops_it(Netcode netcode)
    {
        var world = Start(netcode, Open);
        var ada = world.JoinAt("Ada", 0, 0, 0);
        ada.Call(Calls.Put(1, RigidBody.Box(Position.At(2, 0.5), 1, 1, 1) with { IsAsleep = true }));
        ada.Call(Calls.Put(2, RigidBody.Box(Position.At(-2, 1), 1, 2, 4) with { IsAsleep = true, Mass = 100 }));

        ada.Move(Right);
        world.Advance(seconds: 3);
        Assert.InRange(world.Prop(1).At.X, 5, 11);
        ada.Move(Left);
        world.Advance(seconds: 4);

        Assert.Equal(-1.09, ada.Position.X, 0.02);
        Assert.InRange(world.Prop(2).At.DistanceTo(-2, 1), 0, 0.02);
    }

    [Fact]
    public void Under_rollback_players_who_run_into_each_other_never_overlap_and_push_each_other()
    {
        var world = Start(Netcode.Rollback, Open, latencyMs: 60);
        var (ada, bob) = (world.JoinAt("Ada", -3, 0, 0), world.JoinAt("Bob", 3, 0, 0));
        ada.Move(Right);
        Run(seconds: 1.4);
        Assert.InRange(bob.Position.X, 3.5, 6);

        var (random, touches) = (new Random(1), 0);
        for (var i = 0; i < 100; i++)
        {
            Chase(ada, bob);
            Chase(bob, ada);
            Run(seconds: 0.2);
            touches += ada.Position.DistanceTo(ada.PositionOf(bob)!.Value) < 0.9 ? 1 : 0;
        }

        Assert.InRange(touches, 20, 100);

        void Chase(TestPlayer one, TestPlayer other)
        {
            var yaw =
                Math.Atan2(one.Position.X - other.Position.X, one.Position.Z - other.Position.Z) * 32_768 / Math.PI;
            one.Move(new CharacterInput((sbyte)random.Next(-40, 40), -127, (ushort)(int)yaw));
        }

        void Run(double seconds)
        {
            for (var i = 0; i < seconds * 60; i++)
            {
                world.Advance(seconds: 1 / 60.0);
                Assert.InRange(
                    world.PositionOf(ada.Id)!.Value.DistanceTo(world.PositionOf(bob.Id)!.Value),
                    0.8 - 0.005,
                    9
                );
                Assert.InRange(ada.Position.DistanceTo(ada.PositionOf(bob)!.Value), 0.8 - 0.005, 9);
            }
        }
    }

    [Theory]
    [InlineData(Netcode.Rollback, 3, 0, 0)]
    [InlineData(Netcode.Rollback, 0, 3, 0)]
    [InlineData(Netcode.Rollback, 0, 0, 1)]
    [InlineData(Netcode.Replicated, 3, 0, 0)]
    [InlineData(Netcode.Replicated, 0, 3, 0)]
    [InlineData(Netcode.Replicated, 0, 0, 1)]
    public void It_rides_a_platform_and_is_never_corrected(Netcode netcode, int speedX, int speedY, int spin)
    {
        var world = Start(netcode, new Level([Floor with { At = Position.At(0, -20) }]), latencyMs: 60);
        var ada = world.Join("Ada");
        var platform = RigidBody.Box(default, 10, 0.5, 10) with { IsKinematic = true };
        ada.Call(Calls.Launch(platform, range: 5));
        ada.Call(Calls.Go(Position.At(0, 0.25, 3)));
        world.Advance(seconds: 2);
        ada.Call(
            Calls.Launch(
                platform with
                {
                    Velocity = Position.At(speedX, speedY),
                    Spin = Position.At(0, spin),
                },
                range: 5
            )
        );
        world.Advance(seconds: 1);
        var (before, travelled) = (Mispredictions(ada), 0.0);

        for (var i = 0; i < 200; i++)
        {
            var from = ada.Position;
            world.Advance(seconds: 0.1);
            travelled += from.DistanceTo(ada.Position);
            Assert.True(ada.State<CharacterState>().IsGrounded, $"in the air after {i}");
            // A replicated character meets the platform where it was 300 ms earlier.
            var (at, centre) = (world.PositionOf(ada.Id)!.Value, world.Rows<Shuttle>()[0].Body.At);
            Assert.Equal(3, at.DistanceTo(centre.X, centre.Y + 0.25), netcode == Netcode.Rollback ? 0.03 : 0.3);
        }

        Assert.InRange(travelled, 55, 62);
        Assert.Equal(before, Mispredictions(ada));
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void Its_weight_tips_a_seesaw(Netcode netcode)
    {
        var world = Start(netcode, Open);
        var ada = world.JoinAt("Ada", 9, 0, 9);
        var plank = RigidBody.Box(Position.At(0, 2), 8, 0.2, 2) with { Tag = 1, Mass = 3, IsAsleep = true };
        var hinge = Joint.Hinge(plank, plank.At, Position.At(0, 0, 1)) with { Min = -0.3f, Max = 0.3f, Damping = 2 };
        ada.Call(Calls.Connect(1, hinge));
        ada.Call(Calls.Put(1, plank));
        world.Advance(seconds: 2);

        foreach (var side in (int[])[1, -1])
        {
            ada.Call(Calls.Go(Position.At(3 * side, 3.2)));
            world.Advance(seconds: 0.2);
            var corrections = ada.Corrections;
            world.Advance(seconds: 4.8);
            Assert.Equal(corrections, ada.Corrections);
            Assert.Equal(-0.15 * side, world.Prop(1).Rotation.Z, 0.02);
            Assert.InRange(ada.Position.Y, 1, 1.4);
            Assert.True(ada.State<CharacterState>().IsGrounded);
        }
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void A_heavy_ball_throws_it_and_a_ram_never_pushes_it_through_a_wall(Netcode netcode)
    {
        var world = Start(netcode, new Level([Floor, RigidBody.Box(Position.At(10, 2), 0.1, 4, 20)]));
        var ada = world.JoinAt("Ada", 0, 0, 0);
        ada.Call(
            Calls.Put(1, RigidBody.Sphere(Position.At(-6, 1), 1) with { Mass = 20, Velocity = Position.At(12, 0) })
        );
        world.Advance(seconds: 1.5);
        Assert.InRange(ada.Position.X, 2, 9.6);
        ada.Call(Calls.Remove(1));

        ada.Call(
            Calls.Put(
                2,
                RigidBody.Box(Position.At(-3, 2), 2, 4, 8) with
                {
                    IsKinematic = true,
                    Velocity = Position.At(4, 0),
                }
            )
        );
        var farthest = 0.0;
        for (var i = 0; i < 200; i++)
        {
            world.Advance(seconds: 0.03);
            farthest = Math.Max(farthest, world.PositionOf(ada.Id)!.Value.X);
        }

        Assert.InRange(farthest, 9.5, 9.56);
        Assert.Equal(0, ada.Position.Y, 0.01);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void With_loss_and_rollbacks_all_clients_agree_and_so_do_a_late_one_and_a_restart()
    {
        var world = Start(Netcode.Rollback, Open, latencyMs: 60);
        var players = Enumerable.Range(0, 3).Select(i => world.JoinAt($"Player {i}", 2 * i, 0, 4)).ToList();
        for (var i = 0; i < 12; i++)
            players[0].Call(Calls.Throw(i, RigidBody.Box(Position.At(i % 4, 0.5 + (i / 4)), 0.9, 0.9, 0.9)));
        players[0]
            .Call(
                Calls.Launch(
                    RigidBody.Box(Position.At(0, 0.5), 8, 1, 0.5) with
                    {
                        IsKinematic = true,
                        Spin = Position.At(0, 1),
                    },
                    1
                )
            );
        players.ForEach(player =>
            player.Network = new()
            {
                LatencyMs = 60,
                JitterMs = 20,
                Loss = 0.05,
            }
        );
        var random = new Random(2);

        for (var i = 0; i < 100; i++)
        {
            if (i == 40)
                players.Add(world.Join("Late"));
            if (i == 70)
                world.Restart();
            foreach (var player in players)
            {
                var yaw = Math.Atan2(player.Position.X, player.Position.Z) * 32_768 / Math.PI;
                player.Move(
                    new CharacterInput(
                        (sbyte)random.Next(-127, 127),
                        -100,
                        (ushort)(int)yaw,
                        0,
                        (CharacterButtons)random.Next(2)
                    )
                );
            }

            world.Advance(seconds: 0.2);
        }

        Assert.All(players, player => Assert.InRange(player.ClientCore.Rollback!.Rollbacks, 50, 10_000));
        Assert.True(world.Contacts(-1) > 0 && world.Contacts(0) > 0);
        Assert.Empty(world.Log);
    }

    [Fact]
    public void An_invalid_setting_ends_the_start()
    {
        var error = Assert.ThrowsAny<Exception>(() =>
            Start(Netcode.Rollback, () => new Character { Level = Open, Height = 0.5 })
        );

        Assert.Contains("Character: Height is 0.5; it must be 0.9 to 8", error.Message, StringComparison.Ordinal);
    }

    private static Quaternion About(Vector3 axis, double radians) =>
        Quaternion.CreateFromAxisAngle(Vector3.Normalize(axis), (float)radians);

    private static long Mispredictions(TestPlayer player) =>
        player.Corrections + (player.ClientCore.Rollback?.Rollbacks ?? 0);

    /// <summary>Steps the motion by itself, without a world.</summary>
    private sealed class Walker
    {
        private readonly IMotionRules _rules;
        private readonly byte[] _state;

        public Walker(Character character, Position at)
        {
            (_rules, _state) = (character, new byte[character.StateSizeBytes]);
            _rules.Teleport(_state, at);
        }

        public int Steps { get; private set; }

        public Position At => _rules.Position(_state);

        public CharacterState State => MemoryMarshal.Read<CharacterState>(_state);

        public void Push(Position velocity) => _rules.Push(_state, velocity);

        /// <summary>Returns the greatest height on the way.</summary>
        public double Hold(
            CharacterInput input,
            double seconds,
            Action<CharacterState>? check = null,
            bool isTapping = false
        )
        {
            var highest = At.Y;
            for (var i = 0; i < seconds * _rules.TickRateHz; i++, Steps++)
            {
                var held = isTapping && i % 2 == 0 ? input with { Buttons = 0 } : input;
                _rules.Step(
                    [.. _state],
                    MemoryMarshal.AsBytes(new ReadOnlySpan<CharacterInput>(in held)),
                    default,
                    _state
                );
                highest = Math.Max(highest, At.Y);
                check?.Invoke(State);
            }

            return highest;
        }
    }
}
