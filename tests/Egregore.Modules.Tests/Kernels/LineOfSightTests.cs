namespace Egregore.Kernels.Tests;

/// <summary>
/// Compares <c>sight</c> with an exact intersection test for each cell, and checks that falsified results are rejected.
/// </summary>
public sealed class LineOfSightTests
{
    [Fact]
    public void A_line_is_clear_if_it_intersects_no_wall_between_its_ends()
    {
        var seen = 0;
        var lines = 0;
        for (var seed = 0; seed < 250; seed++)
        {
            var input = Scenes.LineOfSight(new Random(seed), 0).Input;
            var task = new SightInput(input);
            var output = KernelRun.Of("sight", input).Output;
            for (var viewer = 0; viewer < task.Viewers.Length; viewer++)
            {
                for (
                    var target = task.IsPaired ? viewer : 0;
                    target < (task.IsPaired ? viewer + 1 : task.Targets.Length);
                    target++
                )
                {
                    var clear = Clear(task, task.Viewers[viewer], task.Targets[target]);
                    Assert.True(
                        clear == task.Sees(output, viewer, target),
                        $"seed {seed}, {task.Viewers[viewer]} to {task.Targets[target]}"
                    );
                    lines++;
                    seen += clear ? 1 : 0;
                }
            }
        }
        Assert.True(seen > 500 && seen < lines - 500, $"{seen} of {lines} seen");
    }

    [Fact]
    public void Wrong_outputs_are_rejected()
    {
        for (var seed = 0; seed < 40; seed++)
        {
            var input = Scenes.LineOfSight(new Random(seed), 1).Input;
            var output = KernelRun.Of("sight", input).Output;
            if (output.Length < 8)
                continue;
            var task = new SightInput(input);
            // Inverts the visibility of every target. The padding bits after the last target are unchanged.
            byte[] forged = [.. output];
            var row = task.IsPaired ? forged.Length : (task.Targets.Length + 7) >> 3;
            for (var i = 0; i < forged.Length; i++)
            {
                forged[i] ^= (byte)(
                    i % row == row - 1 && (task.Targets.Length & 7) != 0 ? (1 << (task.Targets.Length & 7)) - 1 : 0xFF
                );
            }
            Assert.Equal("a line of sight is wrong", KernelCase.Invariant("sight").Check([], input, forged).Reason);
            Assert.Equal(
                "the output is malformed",
                KernelCase.Invariant("sight").Check([], input, forged.AsSpan(1)).Reason
            );
        }
    }

    private static bool Clear(SightInput task, SightPoint a, SightPoint b)
    {
        (long dx, long dy, long dz) = (b.X - a.X, b.Y - a.Y, b.Z - a.Z);
        if ((dx * dx) + (dy * dy) + (dz * dz) > (long)a.Range * a.Range)
            return false;
        for (var y = Math.Min(a.Y, b.Y) >> 8; y <= Math.Max(a.Y, b.Y) >> 8; y++)
        {
            for (var z = Math.Min(a.Z, b.Z) >> 8; z <= Math.Max(a.Z, b.Z) >> 8; z++)
            {
                for (var x = Math.Min(a.X, b.X) >> 8; x <= Math.Max(a.X, b.X) >> 8; x++)
                {
                    var end =
                        (x == a.X >> 8 && y == a.Y >> 8 && z == a.Z >> 8)
                        || (x == b.X >> 8 && y == b.Y >> 8 && z == b.Z >> 8);
                    if (!end && task.IsWall(x, y, z) && Through((a.X, dx, x), (a.Y, dy, y), (a.Z, dz, z)))
                        return false;
                }
            }
        }
        return true;
    }

    // The line crosses the cell if its latest entry precedes its earliest exit, both in 0 to 1. Uses exact fractions.
    private static bool Through(params (long From, long Way, long Cell)[] axes)
    {
        (long Above, long Below) enter = (0, 1);
        (long Above, long Below) leave = (1, 1);
        foreach ((var from, var delta, var cell) in axes)
        {
            if (delta == 0)
            {
                if (from >> 8 != cell)
                    return false;
                continue;
            }
            var size = Math.Abs(delta);
            var first = delta > 0 ? (cell * 256) - from : from - ((cell + 1) * 256);
            if (first * enter.Below > enter.Above * size)
                enter = (first, size);
            if ((first + 256) * leave.Below < leave.Above * size)
                leave = (first + 256, size);
        }
        return enter.Above * leave.Below < leave.Above * enter.Below;
    }
}
