namespace Egregore.Kernels.Tests;

/// <summary>
/// Compares <c>voxel-light</c> with propagation to a fixed point, and checks that falsified light is rejected.
/// </summary>
public sealed class LightTests
{
    [Fact]
    public void Light_matches_the_reference()
    {
        for (var seed = 0; seed < 120; seed++)
        {
            var input = Scenes.Light(new Random(seed), seed % 2).Input;
            var task = new LightInput(input);
            var output = KernelRun.Of("voxel-light", input).Output;
            Assert.Equal(task.Cells.Length, output.Length);
            (var sky, var lamp) = Brighten(task);
            for (var cell = 0; cell < sky.Length; cell++)
                Assert.Equal((sky[cell], lamp[cell]), (output[cell] >> 4, output[cell] & 15));
        }
    }

    [Theory]
    [InlineData(0x10)]
    [InlineData(0x01)]
    public void Wrong_outputs_are_rejected(byte more)
    {
        // A cave under a roof with a hole, and a lamp in it.
        const int side = 16;
        var cells = new byte[side * side * side];
        cells.AsSpan(side * side * 12, side * side).Fill(1);
        cells[side * side * 12 + 100] = 0;
        cells[side * side * 3 + 37] = 2;
        var materials = new byte[256];
        (materials[1], materials[2]) = (LightInput.Opaque, 14);
        var input = LightInput.Encode((side, side, side), 2, materials, cells);
        var output = KernelRun.Of("voxel-light", input).Output;
        Assert.True(KernelCase.Invariant("voxel-light").Check([], input, output).Holds);
        byte[] brighter = [.. output];
        byte[] darker = [.. output];
        for (var i = 0; i < side * side * 12; i++)
        {
            if (((brighter[i] & (15 * more)) / more) < 15)
                brighter[i] += more;
            if ((darker[i] & (15 * more)) != 0)
                darker[i] -= more;
        }
        Assert.Contains(Enumerable.Range(0, 8), salt =>
            KernelCase.Invariant("voxel-light", salt).Check([], input, brighter).Reason
            == "a cell's light does not follow from its neighbours"
        );
        Assert.Equal(
            "a cell is darker than its own sources",
            KernelCase.Invariant("voxel-light").Check([], input, darker).Reason
        );
    }

    private static (int[] Sky, int[] Lamp) Brighten(LightInput task)
    {
        (var width, var height, var depth) = task.Size;
        var sky = new int[width * height * depth];
        var lamp = new int[sky.Length];
        for (var column = 0; column < width * depth; column++)
        {
            var falling = 15;
            for (var cell = column + (height - 1) * width * depth; cell >= 0; cell -= width * depth)
            {
                if ((task.Look(cell) & LightInput.Opaque) != 0)
                    falling = 0;
                if ((task.Look(cell) & LightInput.Dims) != 0)
                    falling = Math.Max(0, falling - 1);
                sky[cell] = falling;
            }
        }
        for (var cell = 0; cell < lamp.Length; cell++)
            lamp[cell] = task.Look(cell) & 15;
        for (var changed = true; changed; )
        {
            changed = false;
            for (var y = 0; y < height; y++)
            {
                for (var z = 0; z < depth; z++)
                {
                    for (var x = 0; x < width; x++)
                    {
                        var cell = (y * depth + z) * width + x;
                        if ((task.Look(cell) & LightInput.Opaque) != 0)
                            continue;
                        foreach (
                            (var dx, var dy, var dz) in (ReadOnlySpan<(int, int, int)>)
                                [(1, 0, 0), (-1, 0, 0), (0, 1, 0), (0, -1, 0), (0, 0, 1), (0, 0, -1)]
                        )
                        {
                            if (
                                x + dx < 0
                                || x + dx >= width
                                || y + dy < 0
                                || y + dy >= height
                                || z + dz < 0
                                || z + dz >= depth
                            )
                            {
                                continue;
                            }

                            var next = ((y + dy) * depth + z + dz) * width + x + dx;
                            if (sky[next] - task.Fade > sky[cell])
                                (sky[cell], changed) = (sky[next] - task.Fade, true);
                            if (lamp[next] - task.Fade > lamp[cell])
                                (lamp[cell], changed) = (lamp[next] - task.Fade, true);
                        }
                    }
                }
            }
        }
        return (sky, lamp);
    }
}
