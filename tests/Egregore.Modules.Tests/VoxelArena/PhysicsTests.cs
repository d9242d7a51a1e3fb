using Egregore;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Journal;
using VoxelArena.Terrain;
using static VoxelArena.LooseBodies;

namespace VoxelArena.Tests;

/// <summary>The arena's bodies with the real kernel, whose compilation takes seconds.</summary>
[Trait("Suite", "Full")]
public sealed class PhysicsTests(Xunit.Abstractions.ITestOutputHelper output)
{
    private const int Floor = TerrainGenerator.PlazaLevel + 1;

    // A village would protect the plaza.
    private readonly TestWorld<VoxelArenaGame> _world = new() { Config = { ["Village"] = "off" } };

    [Fact]
    public void A_crate_falls_into_a_hole_and_stays_while_rubble_goes_and_all_of_it_replays()
    {
        var ann = _world.Join("Ann");
        var (x, z) = ((int)Math.Floor(ann.Position.X) + 2, (int)Math.Floor(ann.Position.Z));
        ann.Call(LooseBodies.Calls.PlaceCrate(x, Floor, z));
        Settle();
        ann.Call(Digging.Calls.DigBlock(x, Floor - 1, z));
        Settle();
        Assert.Equal(Floor - 0.55, _world.Rows<LooseBodies.Body>()[0].Rigid.At.Y, 0.03);

        ann.Call(Blasting.Calls.Blast(x, Floor - 1, z - 12, 3));
        Settle();
        _world.Advance(seconds: 25);
        Assert.True(_world.Rows<LooseBodies.Body>().Count > 10);
        _world.Advance(seconds: 30);

        Assert.Equal(BodyKind.Crate, Assert.Single(_world.Rows<LooseBodies.Body>()).Kind);
        Assert.Empty(_world.Log);
        var report = JournalReplay.Run(_world.World(null).Transactor.Definition, _world.Journal(""));
        Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
    }

    [Fact]
    public void A_frame_of_two_hundred_flying_bodies_is_small_and_gives_the_servers_positions()
    {
        var ann = _world.Join("Ann");
        ann.Call(Blasting.Calls.Blast(0, Floor - 1, 14, 4));
        ann.Call(Blasting.Calls.Blast(0, Floor - 1, -14, 4));
        _world.AdvanceUntil(() => ann.Rows<LooseBodies.Body>().All(body => body.Rigid.MovedAtMs > 0));
        var (bytes, moves) = (ann.ClientCore.Stats.ServerBytesIn, 0);
        for (var frame = 0; frame < 8; frame++)
        {
            var last = ann.Rows<LooseBodies.Body>().Max(body => body.Rigid.MovedAtMs);
            _world.AdvanceUntil(() => ann.Rows<LooseBodies.Body>().Any(body => body.Rigid.MovedAtMs > last));
            moves += ann.Rows<LooseBodies.Body>().Count(body => body.Rigid.MovedAtMs > last);
        }

        bytes = ann.ClientCore.Stats.ServerBytesIn - bytes;
        output.WriteLine($"{moves} moves: {(double)bytes / moves:F1} bytes each");
        Assert.InRange(moves, 1_600, 8 * BodiesMax);
        // Sent whole, they take 31,000 bytes and more.
        Assert.InRange(bytes * 200 / moves, 1, 12_500);
        Settle();
        Assert.Equal(_world.Rows<LooseBodies.Body>(), ann.Rows<LooseBodies.Body>());
    }

    private void Settle()
    {
        _world.Advance(seconds: 0.5);
        _world.AdvanceUntil(() => _world.Rows<LooseBodies.Body>().All(body => body.Rigid.IsAsleep), secondsMax: 15);
        _world.Advance(seconds: 0.5);
    }
}
