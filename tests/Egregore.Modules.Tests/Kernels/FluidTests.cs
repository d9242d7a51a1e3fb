namespace Egregore.Kernels.Tests;

/// <summary>
/// Compares <c>fluid</c> with a C# reference, and checks its invariants and that falsified outputs are rejected.
/// </summary>
public sealed class FluidTests
{
    [Fact]
    public void Steps_match_the_reference_and_conserve_water()
    {
        for (var seed = 0; seed < 120; seed++)
        {
            var input = Scenes.Fluid(new Random(seed), seed % 3).Input;
            var task = new FluidInput(input);
            var output = KernelRun.Of("fluid", input).Output;
            var reference = task.Cells.ToArray();
            FluidInput.Simulate(reference, task.Size.X, task.Size.Z, task.Steps);
            Assert.Equal(reference, output);
            Assert.Equal(Water(task.Cells), Water(output));
        }
    }

    [Fact]
    public void A_column_of_water_becomes_a_flat_puddle()
    {
        const int side = 8;
        var cells = new byte[side * side * side];
        for (var y = 0; y < side; y++)
            cells[y * side * side + 27] = FluidInput.Full;
        for (var round = 0; round < 20; round++)
        {
            var input = FluidInput.Encode((side, side, side), FluidInput.StepsMax, cells);
            cells = KernelRun.Of("fluid", input).Output;
        }
        Assert.Equal(side * FluidInput.Full, Water(cells));
        Assert.All(cells[(side * side)..], level => Assert.Equal(0, level));
        Assert.True(
            cells.AsSpan(0, side * side).Max() - cells.AsSpan(0, side * side).Min() < 16,
            "the puddle is not flat"
        );
    }

    [Theory]
    [InlineData("more", "water was created or lost")]
    [InlineData("less", "water was created or lost")]
    [InlineData("solid", "a solid has moved")]
    [InlineData("level", "the output is malformed")]
    [InlineData("rise", "water has risen, or fallen too far")]
    [InlineData("fall", "water has risen, or fallen too far")]
    [InlineData("aside", "a column is wrong")]
    public void Wrong_outputs_are_rejected(string lie, string reason)
    {
        // Simulates one step of a pool with a hill in it.
        const int side = 16;
        var cells = new byte[side * side * side];
        cells.AsSpan(0, side * side).Fill(FluidInput.Solid);
        for (var i = side * side; i < 3 * side * side; i++)
            cells[i] = (byte)(i % 7 == 0 ? FluidInput.Solid : 20 + i % 100);
        cells.AsSpan(8 * side * side, side * side).Fill(100);
        var input = FluidInput.Encode((side, side, side), 1, cells);
        var output = KernelRun.Of("fluid", input).Output;
        Assert.True(KernelCase.Invariant("fluid").Check([], input, output).Holds);
        switch (lie)
        {
            case "more":
                output[12 * side * side]++;
                break;
            case "less":
                output[7 * side * side]--;
                break;
            case "solid":
                output[5] = 0;
                break;
            case "level":
                output[12 * side * side] = 250;
                break;
            case "rise":
                output[7 * side * side]--;
                output[9 * side * side]++;
                break;
            case "fall":
                output.AsSpan(7 * side * side, side * side).CopyTo(output.AsSpan(5 * side * side));
                output.AsSpan(7 * side * side, side * side).Clear();
                break;
            default:
                for (var i = 7 * side * side; i < 8 * side * side; i += 2)
                    (output[i], output[i + 1]) = (150, 50);
                break;
        }
        Assert.Equal(reason, KernelCase.Invariant("fluid").Check([], input, output).Reason);
    }

    private static long Water(ReadOnlySpan<byte> cells)
    {
        long sum = 0;
        foreach (var level in cells)
            sum += level == FluidInput.Solid ? 0 : level;
        return sum;
    }
}
