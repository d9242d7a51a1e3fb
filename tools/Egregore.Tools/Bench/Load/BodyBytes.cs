using System.Numerics;
using Egregore.Physics;
using Egregore.Testing;
using static Egregore.Tools.Bench.Load.Tumbler;

namespace Egregore.Tools.Bench.Load;

/// <summary>
/// What tumbling cubes cost a player of a replicated world, and how far from the server's it draws them. It runs on the
/// virtual clock, so each run gives the same figures.
/// </summary>
internal static class BodyBytes
{
    private const int Cubes = 250;
    private const int WarmUpSeconds = 3;
    private const int Seconds = 16;
    private const int FramesPerSecond = 60;

    // A cube that has slept starts to move this long before its next pose.
    private const int PhysicsFrameMs = 100;

    // A unit counts as a metre.
    private const int CentimetresPerUnit = 100;

    public static IEnumerable<Measure> Measure(BenchContext context)
    {
        var seconds = context.Scaled(Seconds);
        var run = Play(Cubes, seconds);
        var scene = $"{Cubes} tumbling cubes";
        return
        [
            Of("bytes", "bytes", (double)run.Bytes / run.Updates, $"IP bytes for one update of one of {scene}"),
            Of("egress", "bytes/s", (double)run.Bytes / seconds, $"IP bytes to a player who sees {scene}"),
            Of("rate", "1/s", (double)run.Updates / Cubes / seconds, "the updates of one cube that arrive"),
            Error("cm", run.Centimetres),
            Error("degrees", run.Degrees),
        ];
    }

    private static Measure Of(string name, string unit, double value, string note) =>
        Bench.Measure.Alone($"load.body_{name}", unit, value, note);

    private static Measure Error(string unit, List<double> errors)
    {
        errors.Sort();
        var high = errors[errors.Count * 99 / 100];
        var tail = FormattableString.Invariant($"99th percentile {high:0.###}, worst {errors[^1]:0.###}");
        return Of($"error_{unit}", unit, errors.Average(), $"mean, from the server's pose at the drawn time; {tail}");
    }

    private static Run Play(int cubes, int seconds)
    {
        var world = new TestWorld(() => new Tumbler());
        var player = world.Join("Ada");
        world.Call(Calls.Fill(cubes));
        var run = new Run(cubes);
        for (var frame = -WarmUpSeconds * FramesPerSecond; frame < seconds * FramesPerSecond; frame++)
        {
            var bytesBefore = player.Traffic.FromServerBytes;
            world.Advance(1.0 / FramesPerSecond);
            run.Follow(world.Rows<Cube>());
            var updates = run.CountArrivals(player.Rows<Cube>());
            // A player interpolates a table only once it has drawn it.
            var drawn = player.Smoothed<Cube, int>();
            if (frame < 0)
                continue;
            run.Updates += updates;
            run.Bytes += player.Traffic.FromServerBytes - bytesBefore;
            run.Compare(drawn, player.ClientCore.ServerClock.SmoothTimeMs);
        }

        return run;
    }

    private sealed class Run(int cubes)
    {
        // By id: the server's frames of each cube, oldest first, and the rotation that the player has.
        private readonly List<RigidBody>[] _frames = [.. Enumerable.Range(0, cubes).Select(_ => new List<RigidBody>())];
        private readonly Quaternion[] _held = new Quaternion[cubes];

        public long Bytes { get; set; }

        public long Updates { get; set; }

        public List<double> Centimetres { get; } = [];

        public List<double> Degrees { get; } = [];

        public void Follow(IReadOnlyList<Cube> onServer)
        {
            foreach (var (id, body) in onServer)
            {
                if (_frames[id].Count == 0 || _frames[id][^1].MovedAtMs != body.MovedAtMs)
                    _frames[id].Add(body);
            }
        }

        /// <summary>A client may extrapolate a position, but only an update changes a rotation.</summary>
        /// <remarks>An update with the same rounded rotation is missed, which overstates the bytes of one.</remarks>
        public int CountArrivals(IReadOnlyList<Cube> onClient)
        {
            var count = 0;
            foreach (var (id, body) in onClient)
            {
                count += body.Rotation == _held[id] ? 0 : 1;
                _held[id] = body.Rotation;
            }

            return count;
        }

        /// <summary>Between two of its frames, the server's pose counts as moving evenly.</summary>
        public void Compare(IReadOnlyList<Cube> drawn, double timeMs)
        {
            if (drawn.Count != cubes)
                throw new BenchException($"The player draws {drawn.Count} of {cubes} cubes.");
            foreach (var (id, body) in drawn)
            {
                var frames = _frames[id];
                var last = frames.FindLastIndex(frame => frame.MovedAtMs <= timeMs);
                var from = frames[last];
                var to = frames[Math.Min(last + 1, frames.Count - 1)];
                var startMs = Math.Max(from.MovedAtMs, to.MovedAtMs - PhysicsFrameMs);
                var fraction = (float)Math.Max(0, (timeMs - startMs) / Math.Max(1, to.MovedAtMs - startMs));
                var at = Vector3.Lerp(from.At, to.At, fraction);
                Centimetres.Add(CentimetresPerUnit * Vector3.Distance(at, body.At));
                Degrees.Add(DegreesBetween(Quaternion.Slerp(from.Rotation, to.Rotation, fraction), body.Rotation));
            }
        }

        private static double DegreesBetween(Quaternion a, Quaternion b)
        {
            var turn = a * Quaternion.Conjugate(b);
            var sine = new Vector3(turn.X, turn.Y, turn.Z).Length();
            return double.RadiansToDegrees(2 * Math.Atan2(sine, Math.Abs(turn.W)));
        }
    }
}
