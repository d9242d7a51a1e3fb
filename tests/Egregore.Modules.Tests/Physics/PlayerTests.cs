using Egregore.Testing;
using Egregore.Voxels;
using static Egregore.Physics.Tests.BodyTests;
using static Egregore.Physics.Tests.Yard;

namespace Egregore.Physics.Tests;

/// <summary>
/// Players among bodies. Bob watches Ada on the mesh, and would accuse her of a step that breaks the rules.
/// </summary>
public sealed class PlayerTests
{
    private static readonly TopDownInput Right = new(127, 0);

    private TestWorld _world = null!;
    private TestPlayer _ada = null!;
    private TestPlayer _bob = null!;

    private RigidBody Body => _world.Rows<Crate>()[0].Body;

    [Theory]
    [InlineData(false, 20)]
    [InlineData(true, 20)]
    [InlineData(true, 80)]
    public void A_player_pushes_a_crate_to_the_wall_and_predicts_every_step(bool hasLinks, int latencyMs)
    {
        Start(
            new TopDown
            {
                Width = 20,
                Height = 20,
                TickRateHz = 30,
            },
            Position.At(5, 5),
            Box(8, 5),
            hasLinks,
            latencyMs
        );
        var corrections = _ada.Corrections;

        _ada.Move(Right);
        _world.Advance(seconds: 3);
        Assert.InRange(Body.At.X, 13, 17);
        _world.Advance(seconds: 4);

        Assert.Equal(19.55, Body.At.X, 0.03);
        Assert.Equal(19.55 - 0.45 - 0.375, _ada.Position.X, 0.03);
        Assert.Equal(corrections, _ada.Corrections);
        AssertHonest();
    }

    [Fact]
    public void On_a_bad_network_a_pushing_player_is_corrected_but_never_accused()
    {
        Start(
            new TopDown
            {
                Width = 20,
                Height = 20,
                TickRateHz = 30,
            },
            Position.At(5, 5),
            Box(7, 5)
        );
        _ada.Network = new TestNetwork
        {
            LatencyMs = 200,
            JitterMs = 60,
            Loss = 0.03,
        };

        for (var i = 0; i < 60; i++)
        {
            var (x, y) = (Body.At.X - _ada.Position.X, Body.At.Y - _ada.Position.Y + ((i % 5) * 0.1));
            var scale = 127 / Math.Max(Math.Abs(x), Math.Abs(y));
            _ada.Move(new TopDownInput((sbyte)(x * scale), (sbyte)(y * scale)));
            _world.Advance(seconds: 0.15);
        }

        Assert.True(Body.At.X > 12, $"the crate is at {Body.At}");
        AssertHonest(mayBeCorrectedForLong: true);
    }

    [Theory]
    [InlineData(BodyShape.Box)]
    [InlineData(BodyShape.Sphere)]
    [InlineData(BodyShape.Capsule)]
    public void A_heavy_body_stops_a_player_at_its_true_surface(BodyShape shape)
    {
        var (at, eighth) = (Position.At(8, 5), Rotation.FromAngle(0x2000));
        var (body, reach) = shape switch
        {
            BodyShape.Box => (RigidBody.Box(at, 2, 2) with { Rotation = eighth }, Math.Sqrt(2)),
            BodyShape.Sphere => (RigidBody.Sphere(at, 1), 1),
            _ => (RigidBody.Capsule(at, 0.5, 3) with { Rotation = Rotation.FromAngle(0x4000) }, 1.5),
        };
        Start(new TopDown { Width = 20, Height = 20 }, Position.At(5, 5), body with { Mass = 100 });

        _ada.Move(Right);
        _world.Advance(seconds: 2);

        Assert.Equal(8 - reach - 0.375, _ada.Position.X, 0.01);
        Assert.Equal(at, Body.At);
        Assert.Equal(8 - reach, Body.Raycast(Position.At(0, 5), Position.At(9, 5))!.Value.X, 0.04);
        Assert.Null(Body.Raycast(Position.At(0, 3), Position.At(19, 3)));
        AssertHonest();
    }

    [Fact]
    public void A_ball_bounces_off_a_player_unless_it_ignores_players()
    {
        Start(new TopDown { Width = 20, Height = 20 }, Position.At(9, 5), Box(18, 18));

        _world.Call(Calls.Throw("ghost", Ball(5, 5, speed: 8) with { IgnoresPlayers = true }));
        _world.Advance(seconds: 1);
        _world.Call(Calls.Throw("solid", Ball(5, 5, speed: 8)));
        _world.Advance(seconds: 0.8);

        var hit = Assert.Single(_world.Rows<Hit>(), hit => !hit.Player.IsNone);
        Assert.Equal(("solid", _ada.Id, Position.At(-1, 0)), (hit.Ball, hit.Player, hit.Normal));
        Assert.True(_world.Rows<Ball>()[1].Body.Velocity.X < -5);
    }

    [Fact]
    public void In_a_platformer_a_player_stands_on_a_crate_and_a_crate_falls_from_its_head()
    {
        Start(new Platformer { Width = 20, Height = 10 }, Position.At(5, 6), Box(5, 9.55));
        Assert.Equal(9.1, _ada.Position.Y, 0.01);
        _ada.Call(Calls.Remove(1));
        _world.Advance(seconds: 1);
        _ada.Call(Calls.Put(1, Box(5, 7)));
        _world.Advance(seconds: 2);
        Assert.Equal(10 - 0.875 - 0.45, Body.At.Y, 0.1);

        _ada.Move(new PlatformerInput(127, 0));
        _world.Advance(seconds: 2);

        Assert.Equal(9.55, Body.At.Y, 0.02);
        Assert.True(_ada.Position.X > 12);
        AssertHonest();
    }

    [Fact]
    public void Among_voxels_a_player_pushes_a_crate_and_jumps_onto_it()
    {
        Start(new Blocks(), Position.At(0.5, 10, 0.5), Box(0.5, 10.45, -2));
        var corrections = _ada.Corrections;

        _ada.Move(new VoxelInput(0, 0, MoveButtons.Forward));
        _world.Advance(seconds: 4);
        Assert.InRange(Body.At.Z, -12, -5);
        Assert.True(_ada.Position.Z > Body.At.Z + 0.7, $"{_ada.Position} has passed {Body.At}");
        Assert.Equal(corrections, _ada.Corrections);
        _ada.Stop();
        _world.Advance(seconds: 2);
        _ada.Call(Calls.Go(Body.At with { Y = 12 }));
        _world.Advance(seconds: 1);
        Assert.Equal(10.9, _ada.Position.Y, 0.02);
        _ada.Move(new VoxelInput(0, 0, MoveButtons.Jump));
        _world.AdvanceUntil(() => _ada.Position.Y > 11.8, secondsMax: 1);
        _world.Advance(seconds: 3);

        AssertHonest();
    }

    private void Start(IMotion motion, Position ada, RigidBody body, bool hasLinks = true, int latencyMs = 20)
    {
        var options = new TestWorldOptions
        {
            Server = new() { DirectLinks = hasLinks },
            Network = new() { LatencyMs = latencyMs },
        };
        _world = new TestWorld(() => new Yard { Moves = motion }, seed: 1, options);
        (_ada, _bob) = (_world.Join("Ada"), _world.Join("Bob"));
        _bob.Call(Calls.Go(ada with { X = 2 }));
        _ada.Call(Calls.Put(1, body with { IsAsleep = true }));
        _world.Advance(seconds: 0.5);
        _ada.Call(Calls.Go(ada));
        _world.Advance(seconds: 6);
    }

    private void AssertHonest(bool mayBeCorrectedForLong = false)
    {
        _ada.Stop();
        _world.Advance(seconds: 3);
        Assert.Equal((null, 0), (_bob.ClientCore.FindNeighbour(_ada.Id)!.CheatedAtMs, _bob.ClientCore.Stats.Votes));
        Assert.True(_bob.Draws(_ada)?.DistanceTo(_ada.Position) < 0.1);
        Assert.True(_ada.IsConnected);
        Assert.All(_world.Log, line =>
            Assert.True(mayBeCorrectedForLong && line.Contains("correct", StringComparison.Ordinal), line)
        );
    }
}
