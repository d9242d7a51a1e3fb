using Egregore.Kernels.Work;

namespace Egregore.Kernels.Tests;

/// <summary>
/// Compares <c>grid-path</c> with a reference Dijkstra search, and checks that falsified paths are rejected.
/// </summary>
public sealed class GridPathTests
{
    /// <summary>The number of random samples with which each falsified output is checked.</summary>
    private const int Salts = 200;

    private static readonly IInvariant Invariant = KernelCase.Invariant("grid-path");

    [Fact]
    public void Path_costs_match_Dijkstra_and_clustered_paths_cost_no_less()
    {
        var found = 0;
        var clustered = 0;
        for (var seed = 0; seed < 300; seed++)
        {
            var scene = Scenes.GridPath(new Random(seed), seed % 2);
            var task = new GridPathInput(scene.Shared, scene.Input);
            var output = KernelRun.Of("grid-path", scene.Bytes).Output;
            for (var path = 0; path < task.Paths; path++)
            {
                Assert.True(GridPathOutput.TryRead(output, task.Weights.Length, out var answer));
                // A path does not depend on those before it.
                var alone = scene with { Input = GridPathInput.EncodeEnds([task.Ends(path)]) };
                Assert.Equal(KernelRun.Of("grid-path", alone.Bytes).Output, output[..answer.Length]);
                output = output[answer.Length..];
                var cheapest = Dijkstra(task, task.Ends(path).From, task.Ends(path).Goal);
                Assert.Equal(cheapest < 0, answer.Status != GridPathStatus.Found);
                if (cheapest < 0)
                    continue;
                found++;
                clustered += task.Rules.ClusterShift == 0 ? 0 : 1;
                var costMax = task.Rules.ClusterShift == 0 ? cheapest : Math.Max(cheapest * 4, 100);
                Assert.InRange(answer.Cost, cheapest, costMax);
            }
        }
        Assert.True(found > 100 && clustered > 20, $"{found} paths, {clustered} of them clustered");
    }

    [Fact]
    public void A_clustered_search_of_a_big_grid_needs_a_fraction_of_the_fuel()
    {
        var flat = Corner(512, 0);
        var clustered = Corner(512, 4);
        var first = KernelRun.Of("grid-path", flat);
        var second = KernelRun.Of("grid-path", clustered);
        Assert.True(second.Fuel * 2 < first.Fuel, $"{second.Fuel} against {first.Fuel}");
        Assert.True(GridPathOutput.TryRead(first.Output, 512 * 512, out var best));
        Assert.True(GridPathOutput.TryRead(second.Output, 512 * 512, out var good));
        Assert.InRange(good.Cost, best.Cost, best.Cost * 5 / 4);
    }

    [Theory]
    [InlineData("end")]
    [InlineData("jump")]
    [InlineData("wall")]
    [InlineData("cost")]
    [InlineData("detour")]
    [InlineData("no way")]
    [InlineData("walled")]
    public void Wrong_outputs_are_rejected(string lie)
    {
        // An open field with a wall that has a gap.
        const int width = 24;
        var weights = new byte[width * width];
        weights.AsSpan().Fill(1);
        for (var z = 0; z < width - 2; z++)
            weights[z * width + 12] = 0;
        var (grid, input) = Scenes.GridPath(
            new(width, width) { Diagonal = true },
            weights,
            2 * width + 2,
            2 * width + 21
        );
        var output = KernelRun.Of("grid-path", [.. grid, .. input]).Output;
        Assert.True(Invariant.Check(grid, input, output).Holds);
        var count = (int)((ReadOnlySpan<byte>)output).U32(8);
        switch (lie)
        {
            case "end":
                output.AsSpan().U32(12 + 4 * (count - 1), ((ReadOnlySpan<byte>)output).U32(12 + 4 * (count - 2)));
                break;
            case "jump":
                byte[] shorter = [.. output[..16], .. output[20..]];
                shorter.AsSpan().U32(8, (uint)count - 1);
                output = shorter;
                break;
            case "wall":
                output = EncodePath(Enumerable.Range(2, 20).Select(x => 2 * width + x), 190);
                break;
            case "cost":
                output.AsSpan().U32(4, ((ReadOnlySpan<byte>)output).U32(4) - 10);
                break;
            case "detour":
                // This path dips to a lower row and returns before the wall. It is legal and its cost is honest, but a
                // straight line is cheaper.
                int[] cells =
                [
                    .. Enumerable.Range(2, 9).Select(x => 2 * width + x),
                    .. Enumerable.Range(3, 20).Select(z => z * width + 10),
                    22 * width + 11,
                    22 * width + 12,
                    22 * width + 13,
                    .. Enumerable.Range(13, 8).Select(x => 22 * width + x + 1),
                    .. Enumerable.Range(3, 19).Reverse().Select(z => z * width + 21),
                    2 * width + 21,
                ];
                output = EncodePath(cells, (uint)(cells.Length - 1) * 10);
                break;
            case "no way":
                output = new byte[12 + width * width / 8];
                output.AsSpan().U32(0, 1);
                uint reached = 0;
                for (var cell = 0; cell < weights.Length; cell++)
                {
                    if (cell % width >= 12)
                        continue;
                    output[12 + (cell >> 3)] |= (byte)(1 << (cell & 7));
                    reached++;
                }
                output.AsSpan().U32(8, reached);
                break;
            default:
                output = new byte[12];
                output.AsSpan().U32(0, 2);
                break;
        }
        InvariantVerdict[] broken =
        [
            .. Enumerable
                .Range(0, Salts)
                .Select(salt => KernelCase.Invariant("grid-path", salt).Check(grid, input, output))
                .Where(verdict => !verdict.Holds),
        ];
        // A detour is found only if the sample covers it, which five salts in six do. Every salt finds an illegal path.
        Assert.InRange(broken.Length, lie == "detour" ? 150 : Salts, Salts);
        Assert.All(broken, verdict => Assert.False(string.IsNullOrEmpty(verdict.Reason)));
    }

    [Fact]
    public void An_unreachable_goal_has_a_proof_and_a_reachable_set_that_leaks_is_rejected()
    {
        const int width = 16;
        var weights = new byte[width * width];
        weights.AsSpan().Fill(1);
        for (var z = 0; z < width; z++)
            weights[z * width + 8] = 0;
        var (grid, input) = Scenes.GridPath(new(width, width), weights, 0, 15);
        var output = KernelRun.Of("grid-path", [.. grid, .. input]).Output;
        Assert.True(GridPathOutput.TryRead(output, weights.Length, out var answer));
        Assert.Equal(GridPathStatus.Unreachable, answer.Status);
        Assert.Equal(8 * width, answer.Count);
        Assert.True(Invariant.Check(grid, input, output).Holds);
        output[12] &= 0xFE;
        Assert.Equal("the reachable set lacks the start, or has the goal", Invariant.Check(grid, input, output).Reason);
        output[12] |= 1;
        output[14] &= 0xFD;
        Assert.Equal("a step leaves the reachable set", Invariant.Check(grid, input, output).Reason);
        output[14] |= 2;
        output[8]++;
        Assert.Equal("the reachable set's count is wrong", Invariant.Check(grid, input, output).Reason);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(11)]
    public void A_reachable_set_of_any_size_that_lacks_one_cell_is_rejected(int wallX)
    {
        // The last byte of the set is only partly used. Every second column is a block higher.
        const int width = 15;
        byte[] weights = [.. Enumerable.Range(0, width * width).Select(cell => (byte)(cell % width == wallX ? 0 : 1))];
        byte[] heights = [.. Enumerable.Range(0, width * width).Select(cell => (byte)(cell % width % 2))];
        var rules = new GridPathRules(width, width)
        {
            Diagonal = true,
            ClimbMax = 1,
            DropMax = 1,
        };
        var (grid, input) = (
            GridPathInput.EncodeGrid(rules, weights, heights),
            GridPathInput.EncodeEnds([(0, width - 1)])
        );
        var output = KernelRun.Of("grid-path", [.. grid, .. input]).Output;
        Assert.True(Invariant.Check(grid, input, output).Holds);
        foreach (var cell in Enumerable.Range(1, weights.Length - 1).Where(cell => cell % width < wallX))
        {
            byte[] forged = [.. output];
            forged[GridPathOutput.HeaderBytes + (cell / 8)] ^= (byte)(1 << (cell % 8));
            forged[8]--;
            Assert.Equal("a step leaves the reachable set", Invariant.Check(grid, input, forged).Reason);
        }
    }

    private static byte[] EncodePath(IEnumerable<int> cells, uint cost)
    {
        int[] pathCells = [.. cells];
        var output = new byte[12 + 4 * pathCells.Length];
        output.AsSpan().U32(4, cost);
        output.AsSpan().U32(8, (uint)pathCells.Length);
        for (var i = 0; i < pathCells.Length; i++)
            output.AsSpan().U32(12 + 4 * i, (uint)pathCells[i]);
        return output;
    }

    // A field whose goal lies behind a long corner, which a search without clusters explores first.
    private static byte[] Corner(int side, byte shift)
    {
        var weights = new byte[side * side];
        weights.AsSpan().Fill(1);
        for (var i = 20; i < side - 40; i++)
            weights[i * side + side - 40] = weights[(side - 40) * side + i] = 0;
        var rules = new GridPathRules(side, side) { Diagonal = true, ClusterShift = shift };
        return Scenes.GridPath(rules, weights, side + 1, side * side - 2).Bytes;
    }

    private static long Dijkstra(GridPathInput task, int from, int goal)
    {
        if (task.Weights[from] == 0 || task.Weights[goal] == 0)
            return -1;
        (var width, var depth) = (task.Rules.Width, task.Rules.Depth);
        var known = new Dictionary<int, long> { [from] = 0 };
        var open = new PriorityQueue<int, long>();
        open.Enqueue(from, 0);
        while (open.TryDequeue(out var cell, out var cost))
        {
            if (cell == goal)
                return cost;
            if (cost > known[cell])
                continue;
            for (var dz = -1; dz <= 1; dz++)
            {
                for (var dx = -1; dx <= 1; dx++)
                {
                    (var x, var z) = (cell % width + dx, cell / width + dz);
                    if (
                        (dx == 0 && dz == 0)
                        || (dx != 0 && dz != 0 && !task.Rules.Diagonal)
                        || x < 0
                        || x >= width
                        || z < 0
                        || z >= depth
                    )
                    {
                        continue;
                    }

                    if (
                        !CanStep(task, cell, x, z)
                        || (
                            dx != 0
                            && dz != 0
                            && (!CanStep(task, cell, x, cell / width) || !CanStep(task, cell, cell % width, z))
                        )
                    )
                    {
                        continue;
                    }

                    var next = cost + task.Weights[z * width + x] * (dx != 0 && dz != 0 ? 14 : 10);
                    if (known.TryGetValue(z * width + x, out var old) && old <= next)
                        continue;
                    known[z * width + x] = next;
                    open.Enqueue(z * width + x, next);
                }
            }
        }
        return -1;
    }

    private static bool CanStep(GridPathInput task, int from, int x, int z)
    {
        var to = z * task.Rules.Width + x;
        var up = task.Heights[to] - task.Heights[from];
        return task.Weights[to] > 0 && (up > 0 ? up <= task.Rules.ClimbMax : -up <= task.Rules.DropMax);
    }
}
