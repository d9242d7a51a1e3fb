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

    private static InvariantVerdict Way(GridPathInput task, GridPathOutput answer, ref Sample sample)
    {
        ulong cost = 0;
        for (var i = 1; i < answer.Count; i++)
        {
            var step = task.StepCost(answer.Cell(i - 1), answer.Cell(i));
            if (step == 0)
                return InvariantVerdict.Broken("a step that is not allowed");
            cost += (ulong)step;
        }
        if (cost != answer.Cost)
            return InvariantVerdict.Broken("the way does not cost what it claims");
        for (var i = 0; i < Shortcuts && task.Rules.ClusterShift == 0 && answer.Count > 2; i++)
        {
            var first = i == 0 ? 0 : sample.Next(answer.Count - 1);
            var last = Math.Min(answer.Count - 1, first + 2 + sample.Next(ShortcutMax));
            if (Shorter(task, answer, first, last))
                return InvariantVerdict.Broken("a straight line is cheaper");
        }
        return InvariantVerdict.Held;
    }

    // Walks from one cell of the way towards another: slanted while both axes are apart, then straight.
    private static bool Shorter(GridPathInput task, GridPathOutput answer, int first, int last)
    {
        long claimed = 0;
        for (var i = first + 1; i <= last; i++)
            claimed += task.StepCost(answer.Cell(i - 1), answer.Cell(i));
        var width = task.Rules.Width;
        (var at, var to) = (answer.Cell(first), answer.Cell(last));
        while (at != to)
        {
            (var dx, var dz) = (Math.Sign((to % width) - (at % width)), Math.Sign((to / width) - (at / width)));
            var next = task.Rules.Diagonal || dx == 0 || dz == 0 ? at + dx + (dz * width) : at + dx;
            var step = task.StepCost(at, next);
            claimed -= step;
            if (step == 0 || claimed <= 0)
                return false;
            at = next;
        }
        return claimed > 0;
    }

    private static InvariantVerdict Set(GridPathInput task, GridPathOutput answer)
    {
        (var width, var depth, var count) = (task.Rules.Width, task.Rules.Depth, 0);
        for (int z = 0, cell = 0; z < depth; z++)
        {
            for (var x = 0; x < width; x++, cell++)
            {
                if (!answer.Reaches(cell))
                    continue;
                count++;
                // A slanted step needs the straight ones beside it, and from there a straight one may still be barred
                // by height: it is looked at on its own.
                if (
                    (x + 1 < width && Leaves(task, answer, cell, cell + 1))
                    || (x > 0 && Leaves(task, answer, cell, cell - 1))
                    || (z + 1 < depth && Leaves(task, answer, cell, cell + width))
                    || (z > 0 && Leaves(task, answer, cell, cell - width))
                )
                {
                    return InvariantVerdict.Broken("a step leaves the set");
                }

                if (task.Rules.Diagonal && Slants(task, answer, cell, x, z))
                    return InvariantVerdict.Broken("a slanted step leaves the set");
            }
        }
        return count == answer.Count ? InvariantVerdict.Held : InvariantVerdict.Broken("the set's count");
    }

    private static bool Leaves(GridPathInput task, GridPathOutput answer, int from, int to) =>
        !answer.Reaches(to) && task.Steps(from, to);

    private static bool Slants(GridPathInput task, GridPathOutput answer, int cell, int x, int z)
    {
        (var width, var depth) = (task.Rules.Width, task.Rules.Depth);
        for (var corner = 0; corner < 4; corner++)
        {
            (var dx, var dz) = ((corner & 1) == 0 ? 1 : -1, (corner & 2) == 0 ? 1 : -1);
            if ((uint)(x + dx) >= (uint)width || (uint)(z + dz) >= (uint)depth)
                continue;
            var to = cell + dx + (dz * width);
            if (!answer.Reaches(to) && task.StepCost(cell, to) != 0)
                return true;
        }
        return false;
    }
}
