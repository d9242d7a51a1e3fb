using Egregore.Work;

namespace Egregore.Kernels.Paths;

/// <summary>
/// A way starts and ends where it was asked, goes by allowed steps, and costs what it claims; between sampled pairs of
/// its cells no straight line is cheaper (unless clustered). "No way" comes with the set of cells that can be reached:
/// it holds the start, not the goal, and no step leaves it, which is a proof. That a winding way is the cheapest is not
/// checked.
/// </summary>
/// <param name="salt">Chooses the sample; a coordinator's secret, or 0.</param>
public sealed class GridPathInvariant(ulong salt = 0) : IInvariant
{
    private const int Shortcuts = 8;
    private const int ShortcutMax = 64;
    private const int StackCellsMax = 4_096;

    /// <inheritdoc/>
    public InvariantVerdict Check(ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input, ReadOnlySpan<byte> output)
    {
        if (!GridPathInput.TryRead(shared, input, out var task))
            return InvariantVerdict.Broken("the task is not one of this kernel");
        var sample = Sample.Of([], input, salt);
        for (var path = 0; path < task.Paths; path++)
        {
            if (!GridPathOutput.TryRead(output, task.Cells, out var answer))
                return InvariantVerdict.Broken("the answer's layout");
            output = output[answer.Length..];
            var (from, goal) = task.Ends(path);
            if ((task.Weights[from] == 0 || task.Weights[goal] == 0) != (answer.Status == GridPathStatus.Walled))
                return InvariantVerdict.Broken("an end in a wall");
            var verdict = answer.Status switch
            {
                GridPathStatus.Found when answer.Cell(0) != from || answer.Cell(answer.Count - 1) != goal =>
                    InvariantVerdict.Broken("the way's ends"),
                GridPathStatus.Found => Way(task, answer, ref sample),
                GridPathStatus.Unreachable when !answer.Reaches(from) || answer.Reaches(goal) =>
                    InvariantVerdict.Broken("the set's ends"),
                GridPathStatus.Unreachable => Set(task, answer),
                _ => InvariantVerdict.Held,
            };
            if (!verdict.Holds)
                return verdict;
        }
        return output.IsEmpty ? InvariantVerdict.Held : InvariantVerdict.Broken("the answer's layout");
    }

    private static InvariantVerdict Way(in GridPathInput task, GridPathOutput answer, ref Sample sample)
    {
        // The cost up to each cell. The longest way at the highest weight stays below 2^30.
        var costs = answer.Count <= StackCellsMax ? stackalloc int[answer.Count] : new int[answer.Count];
        for (var i = 1; i < answer.Count; i++)
        {
            var step = task.StepCost(answer.Cell(i - 1), answer.Cell(i));
            if (step == 0)
                return InvariantVerdict.Broken("a step that is not allowed");
            costs[i] = costs[i - 1] + step;
        }
        if (costs[^1] != answer.Cost)
            return InvariantVerdict.Broken("the way does not cost what it claims");
        for (var i = 0; i < Shortcuts && task.Rules.ClusterShift == 0 && answer.Count > 2; i++)
        {
            var first = i == 0 ? 0 : sample.Next(answer.Count - 1);
            var last = Math.Min(answer.Count - 1, first + 2 + sample.Next(ShortcutMax));
            if (Shorter(task, answer.Cell(first), answer.Cell(last), costs[last] - costs[first]))
                return InvariantVerdict.Broken("a straight line is cheaper");
        }
        return InvariantVerdict.Held;
    }

    // Walks from one cell of the way towards another: slanted while both axes are apart, then straight.
    private static bool Shorter(in GridPathInput task, int at, int to, int claimed)
    {
        var width = task.Rules.Width;
        var (x, z) = ((to % width) - (at % width), (to / width) - (at / width));
        var (least, most) = (Math.Min(Math.Abs(x), Math.Abs(z)), Math.Max(Math.Abs(x), Math.Abs(z)));
        // Nothing is cheaper than a straight line at the lowest weight.
        if (claimed <= (GridPathInput.Across * least) + (GridPathInput.Straight * (most - least)))
            return false;
        while (x != 0 || z != 0)
        {
            var (dx, dz) = (Math.Sign(x), task.Rules.Diagonal || x == 0 ? Math.Sign(z) : 0);
            var step = task.StepCost(at, dx, dz);
            claimed -= step;
            if (step == 0 || claimed <= 0)
                return false;
            (at, x, z) = (at + dx + (dz * width), x - dx, z - dz);
        }
        return true;
    }

    // A step that leaves the set has one end in it and one outside, so it is enough to look at the smaller side.
    private static InvariantVerdict Set(in GridPathInput task, GridPathOutput answer)
    {
        (var width, var count) = (task.Rules.Width, answer.CountReached(task.Cells));
        var isSmall = 2 * count < task.Cells;
        for (var cell = 0; cell < task.Cells; cell++)
        {
            if (answer.Reaches(cell) != isSmall)
                continue;
            var (z, x) = Math.DivRem(cell, width);
            for (var dz = z > 0 ? -1 : 0; dz <= (z + 1 < task.Rules.Depth ? 1 : 0); dz++)
            {
                for (var dx = x > 0 ? -1 : 0; dx <= (x + 1 < width ? 1 : 0); dx++)
                {
                    var other = cell + dx + (dz * width);
                    if (
                        answer.Reaches(other) != isSmall
                        && (isSmall ? task.StepCost(cell, dx, dz) : task.StepCost(other, -dx, -dz)) != 0
                    )
                    {
                        return InvariantVerdict.Broken("a step leaves the set");
                    }
                }
            }
        }
        return count == answer.Count ? InvariantVerdict.Held : InvariantVerdict.Broken("the set's count");
    }
}
