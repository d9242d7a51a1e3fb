using System.Runtime.InteropServices;
using Egregore.Voxels;
using Egregore.Wire;
using Egregore.World;
using VoxelArena;

namespace Egregore.Peer.Tests;

/// <summary>A bot runs about, and is seen over a link that delays each of its states by something else.</summary>
public sealed class InterpolationTests
{
    private const int TickMs = 50;
    private const int FrameMs = 10;
    private const double BlockUnits = 256;

    private readonly Database _world = new(WorldDefinition.Of(new VoxelArenaGame()));
    private readonly IMotion _motion;
    private readonly MotionTrack _track;
    private readonly Interpolation _playback;
    private byte[] _before;
    private byte[] _now;

    public InterpolationTests()
    {
        _motion = (IMotion)_world.Definition.Motion!;
        _track = new MotionTrack(_motion.StateSizeBytes, TickMs);
        _playback = new Interpolation(_motion, _track, _world, default);
        (_before, _now) = (new byte[_motion.StateSizeBytes], new byte[_motion.StateSizeBytes]);
        _motion.Start(new PeerId(1, 2), _now);
    }

    [Theory]
    [InlineData(0, 0, 0.001)]
    [InlineData(20, 10, 0.02)]
    [InlineData(40, 20, 0.03)]
    [InlineData(80, 30, 0.06)]
    [InlineData(200, 30, 0.6)]
    public void Others_are_shown_where_they_see_themselves(int latencyMs, int jitterMs, double offBlocks)
    {
        var runner = new Runner();
        var random = new DeterministicRandom(3);
        var input = new byte[_motion.InputSizeBytes];
        var onTheWay = new Queue<(long At, uint Tick, byte[] State)>();
        List<double> off = [],
            steps = [];
        ShownPosition last = default;
        for (var ms = 0; ms < 60_000; ms += FrameMs)
        {
            if (ms % TickMs == 0)
            {
                runner.Steer(_now, input);
                (_before, _now) = (_now, _before);
                _motion.Step(_before, input, new StepContext(_world, default, ms), _now);
                onTheWay.Enqueue((ms + latencyMs + random.Next(jitterMs + 1), (uint)(ms / TickMs) + 1, [.. _now]));
            }

            while (onTheWay.TryPeek(out var next) && next.At <= ms)
                _track.Add(onTheWay.Dequeue().Tick, next.State, ms);
            if (!_playback.TryShow(ms, latencyMs, (ms / TickMs) + 1, out var place, out _))
                continue;
            var there = ShownPosition.Between(
                _motion.Position(_before),
                _motion.Position(_now),
                (double)(ms % TickMs) / TickMs
            );
            off.Add((place - there).Length / BlockUnits);
            steps.Add((place - last).Length);
            last = place;
        }

        off.Sort();
        steps.Sort();
        Assert.InRange(off[off.Count / 2], 0, offBlocks);
        // Nobody jumps about: not even the fastest moments are much faster than the others.
        Assert.InRange(steps[steps.Count * 99 / 100], 0, 2.5 * steps[steps.Count / 2]);
    }

    [Fact]
    public void Who_is_put_somewhere_else_is_there_at_once()
    {
        _track.Add(1, _now, 0);
        // The next states are late: where the player will be is foretold.
        Assert.True(_playback.TryShow(150, 0, 4, out var here, out _));
        _now.CopyTo(_before, 0);
        MoveBlocks(_before, 20);
        _track.Add(4, _before, 160);
        Assert.True(_playback.TryShow(260, 0, 6, out var there, out _));
        Assert.InRange((there - here).Length / BlockUnits, 15, 25);
        Assert.InRange((there - ShownPosition.Between(_motion.Position(_before), default, 0)).Length, 0, BlockUnits);
    }

    [Fact]
    public void Showing_does_not_allocate()
    {
        _track.Add(1, _now, 0);
        // The ground that it comes to is made when it is needed first.
        ShowFor(700, new Interpolation(_motion, _track, _world, default));
        var before = GC.GetAllocatedBytesForCurrentThread();
        ShowFor(700, _playback);
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    private static void ShowFor(int milliseconds, Interpolation playback)
    {
        for (var ms = 0; ms < milliseconds; ms += FrameMs)
            playback.TryShow(ms, 40, (ms / TickMs) + 1, out _, out _);
    }

    private static void MoveBlocks(Span<byte> state, int blocks)
    {
        Assert.True(MoveState.TryRead(state, out var body));
        (body with { X = body.X + (blocks * MoveState.BlockUnits) }).Write(state);
    }

    /// <summary>Sprints to a new goal every eight seconds, with a heading that is never still.</summary>
    private sealed class Runner
    {
        private readonly DeterministicRandom _random = new(7);
        private (int X, int Z)? _home;
        private (int X, int Z) _goal;
        private int _tick;
        private int _way;
        private int _wobble;

        public void Steer(ReadOnlySpan<byte> state, Span<byte> input)
        {
            MoveState.TryRead(state, out var body);
            var home = _home ??= (Around(20), Around(20));
            if (_tick % 160 == 0)
                _goal = (home.X + Around(24), home.Z + Around(24));
            if (_tick++ % 20 == 0)
                _way = (int)(Math.Atan2(body.X - _goal.X, body.Z - _goal.Z) / Math.Tau * 65_536);
            _wobble = Math.Clamp(_wobble + _random.Next(-2_086, 2_087), -7_823, 7_823);
            var jumps = body is { VelocityX: 0, VelocityZ: 0 } || body.Flags.HasFlag(MoveFlags.Swimming);
            var buttons = MoveButtons.Forward | MoveButtons.Sprint | (jumps ? MoveButtons.Jump : 0);
            MemoryMarshal.Write(input, new VoxelInput((ushort)(_way + _wobble), 0, buttons));
            // The bounds above belong to this exact walk, which skips a number every three seconds.
            if (_tick % 60 == 0)
                _random.Next(2);
        }

        private int Around(int blocks) => _random.Next(-blocks, blocks) * MoveState.BlockUnits;
    }
}
