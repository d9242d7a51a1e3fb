namespace Egregore.Testing;

/// <summary>What one frame has drawn of a table, or of the players.</summary>
/// <param name="TimeMs">When it was drawn, on the player's clock.</param>
/// <param name="Rows">The rows, with their smoothed fields interpolated.</param>
/// <param name="Events">The records of the events that it has played, of all types.</param>
public sealed record TestFrame<TRow>(double TimeMs, IReadOnlyList<TRow> Rows, IReadOnlyList<object> Events);

/// <summary>A player as a frame has drawn it.</summary>
public readonly record struct DrawnPlayer(PeerId Id, double X, double Y, double Z);

/// <summary>How many frames of a recording have a fault that a player would notice.</summary>
/// <param name="Frames">All frames.</param>
/// <param name="Jumps">Those in which a row moves over three times as fast as in the frames before and after.</param>
/// <param name="Freezes">Those in which a moving row stands still, and moves on within 300 ms.</param>
/// <param name="Gaps">Those in which a row is missing that comes back within 300 ms.</param>
public readonly record struct DrawingFaults(int Frames, int Jumps, int Freezes, int Gaps);

/// <summary>The frames that a <see cref="TestPlayer"/> has drawn since it began to record.</summary>
public sealed class TestRecording<TRow>
{
    private const int FramesMax = 10_000;
    private const int HiccupMsMax = 300;
    private const int JumpFactor = 3;

    // A smaller step is rounding, or a row that creeps.
    private const double JumpUnitsMin = 0.1;
    private const double MoveUnitsMin = 0.01;

    private readonly Queue<TestFrame<TRow>> _frames = new();
    private readonly Func<TRow, object> _keyOf;

    internal TestRecording(Func<TRow, object> keyOf) => _keyOf = keyOf;

    /// <summary>The last 10,000 frames, oldest first.</summary>
    public IReadOnlyList<TestFrame<TRow>> Frames => [.. _frames];

    /// <summary>Forgets the frames so far, such as those of a warm-up.</summary>
    public void Clear() => _frames.Clear();

    /// <summary>
    /// Counts the jumps, freezes and gaps. A teleport or a short rest that the rules cause counts too.
    /// </summary>
    /// <param name="positionOf">Where a row is drawn, as in <c>shot => (shot.At.X, shot.At.Y)</c>.</param>
    public DrawingFaults Measure(Func<TRow, (double X, double Y)> positionOf)
    {
        var frames = Frames;
        var paths = frames
            .SelectMany((frame, index) => frame.Rows.Select(row => (Row: row, Index: index, frame.TimeMs)))
            .GroupBy(one => _keyOf(one.Row), one => new Point(one.Index, one.TimeMs, positionOf(one.Row)));
        HashSet<int> jumps = [];
        HashSet<int> freezes = [];
        HashSet<int> gaps = [];
        foreach (var path in paths)
        {
            var steps = path.Zip(path.Skip(1), (from, to) => new Step(from, to)).ToArray();
            jumps.UnionWith(FindJumps(steps));
            freezes.UnionWith(FindFreezes(steps));
            gaps.UnionWith(steps.Where(step => step.Ms <= HiccupMsMax).SelectMany(step => step.SkippedFrames));
        }

        return new(frames.Count, jumps.Count, freezes.Count, gaps.Count);
    }

    internal void Add(TestFrame<TRow> frame)
    {
        if (_frames.Count == FramesMax)
            _frames.Dequeue();
        _frames.Enqueue(frame);
    }

    private static IEnumerable<int> FindJumps(Step[] steps)
    {
        for (var i = 1; i < steps.Length - 1; i++)
        {
            var usualSpeed = Math.Max(steps[i - 1].Speed, steps[i + 1].Speed);
            if (steps[i].IsOneFrame && steps[i].Units > JumpUnitsMin && steps[i].Speed > JumpFactor * usualSpeed)
                yield return steps[i].To.Frame;
        }
    }

    private static IEnumerable<int> FindFreezes(Step[] steps)
    {
        for (var start = 0; start < steps.Length; start++)
        {
            var end = start + 1;
            while (end < steps.Length && steps[end] is { Units: 0, IsOneFrame: true })
                end++;
            var isResumed = end < steps.Length && steps[end].From.TimeMs - steps[start].To.TimeMs <= HiccupMsMax;
            for (var i = start + 1; i < end && isResumed && steps[start].Units > MoveUnitsMin; i++)
                yield return steps[i].To.Frame;
            start = end - 1;
        }
    }

    private readonly record struct Point(int Frame, double TimeMs, (double X, double Y) At);

    private readonly record struct Step(Point From, Point To)
    {
        public double Units => double.Hypot(To.At.X - From.At.X, To.At.Y - From.At.Y);

        public double Ms => To.TimeMs - From.TimeMs;

        public double Speed => Units / Ms;

        public bool IsOneFrame => To.Frame == From.Frame + 1;

        public IEnumerable<int> SkippedFrames => Enumerable.Range(From.Frame + 1, To.Frame - From.Frame - 1);
    }
}
