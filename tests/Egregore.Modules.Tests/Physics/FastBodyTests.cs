using System.Numerics;
using Egregore.Testing;
using static Egregore.Physics.Tests.Yard;

namespace Egregore.Physics.Tests;

/// <summary>Fast bodies hit what is in their way, and only they cost substeps.</summary>
public sealed class FastBodyTests
{
    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(false, 0.1, 15, BodyShape.Sphere, 0.2, 15)]
    [InlineData(false, 0.1, 30, BodyShape.Box, 0.3, 12)]
    [InlineData(false, 0.1, 60, BodyShape.Box, 0.5, 20)]
    [InlineData(false, 0.1, 60, BodyShape.Box, 0.5, 0)]
    [InlineData(false, 0.1, 60, BodyShape.Box, 1, 3)]
    [InlineData(false, 0.1, 60, BodyShape.Sphere, 0.2, 5.9)]
    [InlineData(false, 0.1, 60, BodyShape.Sphere, 0.2, 30)]
    [InlineData(false, 0.1, 60, BodyShape.Sphere, 0.2, -20)]
    [InlineData(false, 0.1, 6.5, BodyShape.Sphere, 0.2, 6.5)]
    [InlineData(false, 0.05, 60, BodyShape.Sphere, 0.1, 0)]
    [InlineData(false, 0.05, 60, BodyShape.Sphere, 0.1, 60)]
    [InlineData(false, 0.05, 60, BodyShape.Box, 0.1, 60)]
    [InlineData(false, 0.05, 60, BodyShape.Box, 0.1, 10)]
    [InlineData(true, 0.1, 15, BodyShape.Sphere, 0.2, 15)]
    [InlineData(true, 0.1, 30, BodyShape.Box, 0.3, 12)]
    [InlineData(true, 0.1, 60, BodyShape.Sphere, 0.2, 60)]
    [InlineData(true, 0.05, 30, BodyShape.Sphere, 0.1, 30)]
    public void Two_bodies_hit_each_other_from_any_distance(
        bool is3D,
        double radius,
        double speed,
        BodyShape shape,
        double size,
        double otherSpeed
    )
    {
        var world = Start(new PhysicsModule { Is3D = is3D, Gravity = 0 });
        List<double> missed = [];
        for (var i = 0; i < 20; i++)
        {
            // Every other shot is off centre, by 70 % of the distance at which it would miss.
            var at = Position.At(3 + (i * 0.137), i % 2 * 0.7 * (radius + (size / 2)));
            var other = shape == BodyShape.Box ? RigidBody.Box(at, size, size, size) : RigidBody.Sphere(at, size / 2);
            var hits = world.Rows<Hit>().Count;
            world.Call(Calls.Duel(Flying(RigidBody.Sphere(default, radius), speed), Flying(other, -otherSpeed)));
            world.Advance(seconds: 1);

            var (ball, crate) = (world.Rows<Ball>()[0].Body, world.Rows<Crate>()[0].Body);
            if (world.Rows<Hit>().Count == hits || (at.Y == 0 && ball.Velocity.X > crate.Velocity.X + 1))
                missed.Add(at.X);
        }

        Assert.Empty(missed);
        Assert.Empty(world.Log);
    }

    [Fact]
    public void The_smallest_body_at_the_speed_limit_hits_a_wall_and_a_player()
    {
        var world = new TestWorld<Yard>();
        var ada = world.Join("Ada");
        ada.Call(Calls.Go(Position.At(30, 10)));
        for (var i = 0; i < 20; i++)
        {
            var from = Position.At(20 + (i * 0.137), i % 2 == 0 ? 10 : 20);
            world.Call(Calls.Throw("red", Flying(RigidBody.Sphere(from, 0.05), 60)));
            world.Advance(seconds: 1);

            Assert.Equal(
                (i, i % 2 == 0 ? ada.Id : default),
                world.Rows<Hit>().Select(h => (h.Number, h.Player)).Last()
            );
            Assert.InRange(world.Rows<Ball>()[0].Body.At.X, 0, i % 2 == 0 ? 30 : 40);
        }
    }

    [Theory]
    [InlineData(0.05f, 1_000)]
    [InlineData(0.05f, 1)]
    [InlineData(1_000, 0.05f)]
    public void A_fast_body_hits_a_thin_sleeping_one_whatever_their_masses(float mass, float otherMass)
    {
        var world = Start(new PhysicsModule());
        for (var i = 0; i < 20; i++)
        {
            var hits = world.Rows<Hit>().Count;
            var plank = RigidBody.Box(Position.At(3 + (i * 0.137), 0), 0.1, 4) with
            {
                Mass = otherMass,
                IsAsleep = true,
            };
            world.Call(Calls.Duel(Flying(RigidBody.Sphere(default, 0.05), 60) with { Mass = mass }, plank));
            world.Advance(seconds: 1);
            Assert.True(world.Rows<Hit>().Count > hits, $"shot {i} has missed");
        }
    }

    [Theory]
    [InlineData(2, 0, 0, 6)]
    [InlineData(300, 5, 5, 6)]
    [InlineData(2, 60, 0, 6)]
    [InlineData(2, 30, 12.5, 43)]
    [InlineData(2, 200, 200, Island.StepsMax)]
    [InlineData(256, 60, 60, Island.BodyStepsMax / 256)]
    public void Only_a_fast_body_near_another_moving_one_costs_substeps(
        int bodies,
        float first,
        float others,
        int steps
    )
    {
        var states = Enumerable
            .Range(0, bodies)
            .Select(i => new BodyState { Half = new(0.1f), Velocity = Vector3.UnitX * (i == 0 ? first : others) });
        Assert.Equal(steps, new Island([.. states], bodies).CountSteps(new CascadeTuning()));
    }

    private static RigidBody Flying(RigidBody body, double speed) =>
        body with
        {
            Velocity = Position.At(speed, 0),
            Friction = 0,
        };

    private static TestWorld Start(PhysicsModule physics) =>
        new(() => new Yard { Moves = new Still(), Physics = physics });
}
