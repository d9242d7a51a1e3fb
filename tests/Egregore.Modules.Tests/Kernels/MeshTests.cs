namespace Egregore.Kernels.Tests;

/// <summary>
/// Compares <c>voxel-mesh</c> with a face-by-face count, and checks that falsified quads are rejected.
/// </summary>
public sealed class MeshTests
{
    private static readonly (int X, int Y, int Z)[] Ahead =
    [
        (1, 0, 0),
        (-1, 0, 0),
        (0, 1, 0),
        (0, -1, 0),
        (0, 0, 1),
        (0, 0, -1),
    ];

    [Fact]
    public void Every_exposed_face_is_covered_once_and_no_other()
    {
        long merged = 0;
        long single = 0;
        for (var seed = 0; seed < 120; seed++)
        {
            var input = Scenes.Mesh(new Random(seed), seed % 3).Input;
            var task = new MeshInput(input);
            var answer = MeshQuad.Decode(KernelRun.Of("voxel-mesh", input).Output);
            var faces = Faces(task);
            single += faces.Count;
            merged += answer.Length;
            for (var i = 0; i < answer.Length; i++)
            {
                var quad = answer[i];
                for (var v = 0; v < quad.High; v++)
                {
                    for (var u = 0; u < quad.Wide; u++)
                    {
                        (var x, var y, var z) = (quad.Face / 2) switch
                        {
                            0 => ((int)quad.X, quad.Y + u, quad.Z + v),
                            1 => (quad.X + u, (int)quad.Y, quad.Z + v),
                            _ => (quad.X + u, quad.Y + v, (int)quad.Z),
                        };
                        Assert.True(
                            faces.Remove((x, y, z, quad.Face), out (int Kind, int Occlusion) face),
                            $"seed {seed}: {quad} covers a face that does not exist"
                        );
                        Assert.Equal((face.Kind, face.Occlusion), (quad.Kind, quad.Occlusion));
                    }
                }
            }
            Assert.Empty(faces);
        }
        Assert.True(merged < single, $"{merged} quads of {single} faces");
    }

    [Fact]
    public void A_plain_floor_is_one_quad_a_side()
    {
        const int side = 16;
        var cells = new byte[18 * 18 * 18];
        for (var z = 0; z < side; z++)
        {
            for (var x = 0; x < side; x++)
                cells[(18 + z + 1) * 18 + x + 1] = 1;
        }
        var materials = new MeshLook[256];
        materials[1] = MeshLook.Opaque;
        var input = MeshInput.Encode((side, side, side), materials, cells);
        var answer = MeshQuad.Decode(KernelRun.Of("voxel-mesh", input).Output);
        Assert.Equal(6, answer.Length);
        Assert.Equal(new MeshQuad(0, 0, 0, 2, 16, 16, 1, 0xFF), answer[2]);
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("kind")]
    [InlineData("occlusion")]
    [InlineData("larger")]
    [InlineData("outside")]
    [InlineData("order")]
    public void Wrong_outputs_are_rejected(string lie)
    {
        var input = Scenes.Mesh(new Random(3), 1).Input;
        var output = KernelRun.Of("voxel-mesh", input).Output;
        Assert.True(KernelCase.Invariant("voxel-mesh").Check([], input, output).Holds);
        Assert.True(output.Length > 200);
        switch (lie)
        {
            case "missing":
                output = output[..4];
                output.AsSpan().Clear();
                break;
            case "order":
                var first = output[4..12];
                output.AsSpan(12, 8).CopyTo(output.AsSpan(4));
                first.CopyTo(output.AsSpan(12));
                break;
            default:
                for (var at = 4; at < output.Length; at += 8)
                {
                    if (lie == "kind")
                        output[at + 6] ^= 1;
                    if (lie == "occlusion")
                        output[at + 7] ^= 0x55;
                    if (lie == "larger")
                        output[at + 4]++;
                    if (lie == "outside")
                        output[at + 1] = 63;
                }
                break;
        }
        Assert.Contains(Enumerable.Range(0, 4), salt =>
            !KernelCase.Invariant("voxel-mesh", salt).Check([], input, output).Holds
        );
    }

    private static Dictionary<(int, int, int, int), (int, int)> Faces(MeshInput task)
    {
        var faces = new Dictionary<(int, int, int, int), (int, int)>();
        for (var y = 0; y < task.Size.Y; y++)
        {
            for (var z = 0; z < task.Size.Z; z++)
            {
                for (var x = 0; x < task.Size.X; x++)
                {
                    for (var face = 0; face < 6; face++)
                    {
                        (var dx, var dy, var dz) = Ahead[face];
                        var material = task.Look(x, y, z);
                        var hidden =
                            task.Look(x + dx, y + dy, z + dz) == MeshLook.Opaque
                            || task.Kind(x + dx, y + dy, z + dz) == task.Kind(x, y, z);
                        if (material != MeshLook.Air && !hidden)
                        {
                            faces[(x, y, z, face)] = (
                                task.Kind(x, y, z),
                                material == MeshLook.Opaque ? Occlusion(task, x + dx, y + dy, z + dz, face / 2) : 0xFF
                            );
                        }
                    }
                }
            }
        }
        return faces;
    }

    private static int Occlusion(MeshInput task, int x, int y, int z, int axis)
    {
        ((int X, int Y, int Z) u, (int X, int Y, int Z) v) = axis switch
        {
            0 => ((0, 1, 0), (0, 0, 1)),
            1 => ((1, 0, 0), (0, 0, 1)),
            _ => ((1, 0, 0), (0, 1, 0)),
        };
        var all = 0;
        for (var corner = 0; corner < 4; corner++)
        {
            (var du, var dv) = ((corner & 1) == 0 ? -1 : 1, (corner & 2) == 0 ? -1 : 1);
            var a = task.Look(x + du * u.X, y + du * u.Y, z + du * u.Z) == MeshLook.Opaque;
            var b = task.Look(x + dv * v.X, y + dv * v.Y, z + dv * v.Z) == MeshLook.Opaque;
            var c =
                task.Look(x + du * u.X + dv * v.X, y + du * u.Y + dv * v.Y, z + du * u.Z + dv * v.Z) == MeshLook.Opaque;
            var open = a && b ? 0 : 3 - (a ? 1 : 0) - (b ? 1 : 0) - (c ? 1 : 0);
            all |= open << (2 * corner);
        }
        return all;
    }
}
