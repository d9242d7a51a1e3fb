using Egregore.Npcs;
using Egregore.Tasks;
using Egregore.Testing;
using static Egregore.Physics.Tests.BodyTests;
using static Egregore.Physics.Tests.Yard;

namespace Egregore.Physics.Tests;

/// <summary>What a tower defence needs: NPCs among bodies, and many fast shots.</summary>
public sealed class TowerTests
{
    private TestWorld _world = new(() => new Yard { HasNpcs = true });

    private PeerId Npc => _world.Rows<NpcsModule.Npc>()[0].Id;

    private Position NpcAt => _world.PositionOf(Npc)!.Value;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_NPC_pushes_a_light_crate_and_walks_around_a_heavy_one(bool isVoxel)
    {
        _world = isVoxel ? new(() => new Yard { HasNpcs = true, Moves = new Blocks() }) : _world;
        var (start, y, z) = isVoxel ? (Position.At(2.5, 10, 0.5), 10.8, 0.5) : (Position.At(2.5, 5.5), 5.5, 0);
        // Among voxels, an NPC would jump over a smaller crate.
        var light = RigidBody.Box(Position.At(5, y, z), 1.6, 1.6, 1.6);
        _world.Call(Calls.Put(1, light with { IsAsleep = true }));
        _world.Call(Calls.Spawn(start));
        _world.Advance(seconds: 2.5);
        var crate = _world.Rows<Crate>()[0].Body.At;
        Assert.True(crate.X > 6.5 && NpcAt.X < crate.X - 1, $"the NPC is at {NpcAt}, and the crate at {crate}");

        var wall = RigidBody.Box(Position.At(15, y + (isVoxel ? 1.2 : 0), z), 2, 4, 4) with { Mass = 500 };
        _world.Call(Calls.Put(1, wall with { IsAsleep = true }));
        _world.AdvanceUntil(() => NpcAt.X > 13.5);
        _world.Advance(seconds: 0.5);
        Assert.InRange(NpcAt.X, 13.5, 13.75);

        _world.AdvanceUntil(() => NpcAt.X > 16.5, secondsMax: 10);
        Assert.Equal(wall.At, _world.Rows<Crate>()[0].Body.At);
        Assert.Empty(_world.Log);
    }

    [Theory]
    [InlineData(10, 6)]
    [InlineData(30, 2)]
    [InlineData(30, 15)]
    [InlineData(60, 25.3)]
    public void A_shot_hits_a_walking_NPC_where_it_is_when_the_shot_arrives(double speed, double distance)
    {
        _world.Call(Calls.Spawn(Position.At(2.5, 2.5)));
        _world.AdvanceUntil(() => NpcAt.X > 5);

        // The shot starts with the next tick.
        var (x, y) = (NpcAt.X + (6 * (0.05 + ((distance - 0.475) / speed))), NpcAt.Y + distance);
        _world.Call(Calls.Throw("shot", Shot(x, y, Position.At(0, -speed))));
        _world.AdvanceUntil(() => _world.Rows<Hit>().Count > 0, secondsMax: 2);

        Assert.Equal(Npc, _world.Rows<Hit>()[0].Player);
        AssertReplays(_world);
    }

    [Fact]
    public void The_fastest_shot_passes_through_no_wall_and_no_crate()
    {
        var map = new TileMap(string.Join('\n', Enumerable.Repeat("..........#.........", 40)));
        _world = new(() =>
            new Yard
            {
                Moves = new Still(),
                Physics = new() { Map = map },
            }
        );
        for (var i = 0; i < 10; i++)
        {
            var (x, y) = (2 + (i / 10.0), 1.5 + (4 * i));
            _world.Call(Calls.Throw($"wall {i}", Shot(x, y, Position.At(60, 0))));
            _world.Call(Calls.Put(i + 1, RigidBody.Box(Position.At(7, y + 2), 0.5, 0.5) with { IsAsleep = true }));
            _world.Call(Calls.Throw($"crate {i}", Shot(x, y + 2, Position.At(60, 0))));
        }

        _world.Advance(seconds: 0.5);

        Assert.All(_world.Rows<Ball>(), ball => Assert.InRange(ball.Body.At.X, 0, 10));
        var first = _world.Rows<Hit>().DistinctBy(hit => hit.Ball).OrderBy(hit => hit.Ball, StringComparer.Ordinal);
        Assert.Equal([.. Enumerable.Range(1, 10), .. new int[10]], first.Select(hit => hit.Crate));
    }

    [Fact]
    public void Shots_that_come_and_go_at_every_tick_fly_at_their_speed_and_are_computed_once()
    {
        const int Shots = 20;
        var runs = 0L;
        for (var i = 0; i < 3 * Shots; i++)
        {
            runs = i == 2 * Shots ? _world.Service<TestHelpers>().ServerRuns : runs;
            if (i >= Shots)
            {
                Assert.InRange(_world.Rows<Ball>().Single(ball => ball.Name == $"{i - Shots}").Body.At.X, 9, 11.5);
                _world.Call(Calls.Catch($"{i - Shots}"));
            }

            _world.Call(Calls.Throw($"{i}", Shot(1, 1 + (2 * (i % Shots)), Position.At(10, 0))));
            _world.Advance(seconds: 0.05);
        }

        Assert.InRange(_world.Service<TestHelpers>().ServerRuns - runs, 1, Shots * Shots * 1.2);
    }

    [Fact]
    public void A_world_limits_its_bodies_and_says_what_to_do()
    {
        _world = new(() => new Yard { Physics = new() { Options = new() { BodiesMax = 2 } } });
        var ada = _world.Join("Ada");
        ada.Call(Calls.Put(1, Box(2, 2)));
        ada.Call(Calls.Throw("red", Ball(5, 5, speed: 0)));

        Assert.Throws<InvalidOperationException>(() => ada.Call(Calls.Put(2, Box(8, 8))));

        Assert.Contains(_world.Log, line => line.Contains("raise CascadeOptions.BodiesMax", StringComparison.Ordinal));
        ada.Call(Calls.Put(1, Box(3, 3)));
        ada.Call(Calls.Catch("red"));
        ada.Call(Calls.Put(2, Box(8, 8)));
        _world.Join("Bob", room: "blue").Call(Calls.Put(1, Box(2, 2)));
    }

    private static RigidBody Shot(double x, double y, Position velocity) =>
        RigidBody.Sphere(Position.At(x, y), 0.1) with
        {
            Velocity = velocity,
            Friction = 0,
            Mass = 0.1f,
        };
}
