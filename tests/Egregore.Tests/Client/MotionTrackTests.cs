using Egregore.Client.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Client.Core.Tests;

/// <summary>Checks where Bob's client draws Ada.</summary>
public sealed class MotionTrackTests
{
    private const double FrameSeconds = 0.01;

    /// <summary>Ada turns at random, twice a second. Bob's view of her is compared with her own screen.</summary>
    [Theory]
    [InlineData(true, 10, 0, 0.01)]
    [InlineData(true, 40, 20, 0.01)]
    [InlineData(false, 10, 0, 0.1)]
    [InlineData(false, 80, 30, 0.6)]
    public void Others_are_drawn_near_their_true_path_and_never_jump(
        bool hasLinks,
        int latencyMs,
        int jitterMs,
        double unitsMax
    )
    {
        var network = new TestNetwork
        {
            LatencyMs = latencyMs,
            JitterMs = jitterMs,
            DirectLinks = hasLinks,
        };
        var world = new TestWorld<Field>(options: new() { Network = network });
        world.Path = (_, _) => network with { LatencyMs = latencyMs / 2, JitterMs = jitterMs / 2 };
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.FrameMs = bob.FrameMs = 10;
        world.Advance(seconds: 5);
        var (random, own) = (new Random(1), ada.ClientCore.Player);
        List<(double AtMs, ShownPosition Place)> path = [],
            drawn = [];

        for (var frame = 0; frame < 3_000; frame++, world.Advance(FrameSeconds))
        {
            if (frame % 50 == 0)
                ada.Move(new TopDownInput(Axis(ada.Position.X), Axis(ada.Position.Y)));
            // Her own screen interpolates, so it is one tick behind her clock.
            path.Add((world.NowMs + own.Lead.OffsetMs - 50, own.ShownAt(world.NowMs)));
            var position = Draw(bob);
            drawn.Add((bob.ClientCore.Neighbours[0].Track.DrawnMs(0)!.Value, position));
        }

        var steps = drawn.Zip(drawn.Skip(1), (one, next) => (next.Place - one.Place).Length);
        var errors = drawn[50..^50].Select(one => (one.Place - PathAt(one.AtMs)).Length / 256).Order().ToList();
        Assert.InRange(errors[errors.Count / 2], 0, unitsMax);
        Assert.InRange(steps.Max(), 0, 6.1 * Field.StepLength * 20 * FrameSeconds);

        ShownPosition PathAt(double atMs)
        {
            var index = path.FindLastIndex(point => point.AtMs <= atMs);
            var (from, to) = (path[index], path[index + 1]);
            return from.Place + ((to.Place - from.Place) * ((atMs - from.AtMs) / (to.AtMs - from.AtMs)));
        }

        // She stays in sight.
        sbyte Axis(double at) => (sbyte)Math.Clamp(random.Next(-127, 128) + (10 * (500 - at)), -127, 127);
    }

    [Fact]
    public void A_player_without_updates_stops_after_a_second()
    {
        var (world, ada, bob) = Meet();
        bob.Client.Drops = _ => true;
        var from = bob.Draws(ada)!.Value;

        for (var frame = 0; frame < 60; frame++, world.Advance(seconds: 0.05))
            Draw(bob);

        Assert.InRange(bob.Draws(ada)!.Value.X - from.X, 5, 6.1);
    }

    [Fact]
    public void Drawing_does_not_allocate()
    {
        var (world, _, bob) = Meet();
        var neighbour = bob.ClientCore.Neighbours[0];
        Draw(bob);

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var ms = 0; ms < 5_000; ms += 10)
            bob.ClientCore.TryShow(neighbour, world.NowMs + ms, out _, out _);

        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    private static (TestWorld World, TestPlayer Ada, TestPlayer Bob) Meet()
    {
        var world = new TestWorld<Field>(options: new() { Server = new() { DirectLinks = false } });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.Move(Field.Right);
        world.Advance(seconds: 2);
        return (world, ada, bob);
    }

    private static ShownPosition Draw(TestPlayer viewer)
    {
        Assert.True(
            viewer.ClientCore.TryShow(viewer.ClientCore.Neighbours[0], viewer.Client.NowMs, out var position, out _)
        );
        return position;
    }
}
