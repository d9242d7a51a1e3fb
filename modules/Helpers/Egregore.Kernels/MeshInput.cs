using System.Runtime.InteropServices;
using Egregore.Kernels.Work;

namespace Egregore.Kernels;

/// <summary>How the mesher treats a kind of block.</summary>
public enum MeshLook : byte
{
    /// <summary>It has no faces.</summary>
    Air = 0,

    /// <summary>It hides the faces that it touches.</summary>
    Opaque = 1,

    /// <summary>It hides nothing, and has no faces against its own kind.</summary>
    SeeThrough = 2,
}

/// <summary>A rectangle of merged faces, in the output of <c>voxel-mesh</c>.</summary>
/// <param name="X">The minimum x of its cells.</param>
/// <param name="Y">The minimum y.</param>
/// <param name="Z">The minimum z.</param>
/// <param name="Face">0 +x, 1 -x, 2 +y, 3 -y, 4 +z, 5 -z.</param>
/// <param name="Wide">Its cells along u, which is y for the faces 0 and 1, and otherwise x.</param>
/// <param name="High">Its cells along v, which is y for the faces 4 and 5, and otherwise z.</param>
/// <param name="Kind">The kind of all its cells.</param>
/// <param name="Occlusion">Two bits for each corner, from 0 (dark) to 3 (open). The corners go along u first.</param>
public readonly record struct MeshQuad(
    byte X,
    byte Y,
    byte Z,
    byte Face,
    byte Wide,
    byte High,
    byte Kind,
    byte Occlusion
)
{
    /// <summary>Returns the quads of an output that has passed its invariant, by face, layer, v and u.</summary>
    public static ReadOnlySpan<MeshQuad> Decode(ReadOnlySpan<byte> output) =>
        MemoryMarshal.Cast<byte, MeshQuad>(output[4..]);
}

/// <summary>The input of <c>voxel-mesh</c>, a greedy mesher with ambient occlusion.</summary>
public readonly ref struct MeshInput
{
    /// <summary>The maximum number of cells along a side, without the border.</summary>
    public const int SideMax = 64;

    private const int CellsMax = 65_536;

    private readonly ReadOnlySpan<MeshLook> _looks;
    private readonly ReadOnlySpan<byte> _cells;

    /// <summary>Parses an input.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public MeshInput(ReadOnlySpan<byte> bytes)
    {
        var reader = new LayoutReader(bytes);
        Size = reader.Size(SideMax, CellsMax);
        reader.Reserved(1);
        _looks = reader.Array<MeshLook>(256);
        _cells = reader.Array<byte>((Size.X + 2) * (Size.Y + 2) * (Size.Z + 2));
        reader.End();
        foreach (var look in _looks)
            LayoutReader.InRange("look", (int)look, 0, (int)MeshLook.SeeThrough);
    }

    /// <summary>The cells along each axis without the border; at most 65,536 in all.</summary>
    public (int X, int Y, int Z) Size { get; }

    /// <summary>An upper bound on the task's fuel.</summary>
    public ulong FuelMax => FuelOf(Size.X * Size.Y * Size.Z);

    /// <summary>Encodes an input.</summary>
    /// <param name="size">The cells along each axis, without the border.</param>
    /// <param name="looks">How to treat each of at most 256 kinds.</param>
    /// <param name="cells">The kinds, with a border of one cell on every side: x within z within y.</param>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public static byte[] Encode((int X, int Y, int Z) size, ReadOnlySpan<MeshLook> looks, ReadOnlySpan<byte> cells) =>
        new LayoutWriter()
            .U8(size.X, size.Y, size.Z, 0)
            .KindTable(looks)
            .Write(cells)
            .ToArray(bytes => new MeshInput(bytes));

    internal static KernelManifest Manifest(ulong salt) =>
        StandardKernels.Manifest("voxel-mesh", Check, salt) with
        {
            Class = VerificationClass.Cosmetic,
            FuelMax = FuelOf(CellsMax),
            // A box of 64 by 64 by 16 cells has the largest border.
            InputBytesMax = 4 + 256 + (66 * 66 * 18),
            OutputBytesMax = 4 + (8 * 6 * CellsMax),
            MemoryPagesMax = 80,
        };

    internal byte Kind(int x, int y, int z) => _cells[((((y + 1) * (Size.Z + 2)) + z + 1) * (Size.X + 2)) + x + 1];

    internal MeshLook Look(int x, int y, int z) => _looks[Kind(x, y, z)];

    private static ulong FuelOf(int cells) => 20_000 + ((ulong)cells * 1_800);

    /// <summary>Reorders x, y and z into a face's own axes: its normal, u and v.</summary>
    private static (int Layer, int U, int V) InPlane(int face, (int X, int Y, int Z) at) =>
        face < 2 ? at
        : face < 4 ? (at.Y, at.X, at.Z)
        : (at.Z, at.X, at.Y);

    /// <summary>All quads lie in the box and are in order. Those of sampled layers are recomputed.</summary>
    private static string? Check(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ReadOnlySpan<byte> output,
        ulong salt
    )
    {
        var task = new MeshInput(input);
        if (output.Length < 4 || output.Length != 4 + (8L * MemoryMarshal.Read<uint>(output)))
            return StandardKernels.MalformedOutput;
        var quads = MeshQuad.Decode(output);
        var order = new int[quads.Length];
        for (var i = 0; i < quads.Length; i++)
        {
            var quad = quads[i];
            var (layer, u, v) = InPlane(quad.Face, (quad.X, quad.Y, quad.Z));
            var size = InPlane(quad.Face, task.Size);
            order[i] = (quad.Face << 18) | (layer << 12) | (v << 6) | u;
            var fits = layer < size.Layer && u + quad.Wide <= size.U && v + quad.High <= size.V;
            if (quad is not { Face: < 6, Wide: > 0, High: > 0 } || !fits || (i > 0 && order[i] <= order[i - 1]))
                return StandardKernels.MalformedOutput;
        }

        var sample = Sample.Of(shared, input, salt);
        for (var i = 0; i < 1 + ((task.Size.X + task.Size.Y + task.Size.Z) / 32); i++)
        {
            var face = sample.Next(6);
            var layer = sample.Next(InPlane(face, task.Size).Layer);
            var claimed = quads[FirstOf((face << 6) + layer)..FirstOf((face << 6) + layer + 1)];
            if (!claimed.SequenceEqual(CollectionsMarshal.AsSpan(task.Mesh(face, layer))))
                return "the quads of a layer are wrong";
        }

        return null;

        int FirstOf(int plane)
        {
            var at = Array.BinarySearch(order, plane << 12);
            return at < 0 ? ~at : at;
        }
    }

    /// <summary>Meshes one layer as the kernel does.</summary>
    private List<MeshQuad> Mesh(int face, int layer)
    {
        var (_, us, vs) = InPlane(face, Size);
        var (stepZ, stepY) = (Size.X + 2, (Size.X + 2) * (Size.Z + 2));
        var step = InPlane(face, (1, stepY, stepZ));
        var (first, ahead) = (stepY + stepZ + 1 + (layer * step.Layer), (face & 1) == 0 ? step.Layer : -step.Layer);
        Span<int> keys = new int[us * vs];
        for (var i = 0; i < keys.Length; i++)
            keys[i] = KeyOf(first + (i % us * step.U) + (i / us * step.V), ahead, step.U, step.V);
        List<MeshQuad> quads = [];
        for (var i = 0; i < keys.Length; i++)
        {
            var key = keys[i];
            if (key == 0)
                continue;
            var (v, u) = Math.DivRem(i, us);
            // Only faces whose four corners are equally dark are merged.
            var (wide, high, isEven) = (1, 1, (key & 0xFF) == (key & 3) * 0x55);
            while (isEven && u + wide < us && keys[i + wide] == key)
                wide++;
            while (isEven && v + high < vs && !keys.Slice(i + (high * us), wide).ContainsAnyExcept(key))
                high++;
            for (var row = 0; row < high; row++)
                keys.Slice(i + (row * us), wide).Clear();
            var (x, y, z) =
                face < 2 ? (layer, u, v)
                : face < 4 ? (u, layer, v)
                : (u, v, layer);
            quads.Add(new((byte)x, (byte)y, (byte)z, (byte)face, (byte)wide, (byte)high, (byte)(key >> 8), (byte)key));
        }

        return quads;
    }

    /// <summary>0 for no face; otherwise bit 16, the kind in the second byte, and the occlusion in the first.</summary>
    private int KeyOf(int cell, int ahead, int u, int v)
    {
        var (kind, front) = (_cells[cell], cell + ahead);
        if (_looks[kind] == MeshLook.Air || _cells[front] == kind || Opacity(front) == 1)
            return 0;
        var occlusion =
            _looks[kind] == MeshLook.SeeThrough
                ? 0xFF
                : Corner(front, -u, -v)
                    | (Corner(front, u, -v) << 2)
                    | (Corner(front, -u, v) << 4)
                    | (Corner(front, u, v) << 6);
        return (1 << 16) | (kind << 8) | occlusion;
    }

    private int Corner(int front, int u, int v) =>
        Opacity(front + u) + Opacity(front + v) is var sides and < 2 ? 3 - sides - Opacity(front + u + v) : 0;

    private int Opacity(int cell) => _looks[_cells[cell]] == MeshLook.Opaque ? 1 : 0;
}
