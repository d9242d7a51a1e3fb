namespace Egregore.Kernels.Rays;

/// <summary>What a kind of block does to a ray.</summary>
public enum RayForm : byte
{
    /// <summary>Rays pass, as through air.</summary>
    Open = 0,

    /// <summary>It stops rays.</summary>
    Solid = 1,

    /// <summary>It tints or mirrors rays, as glass does, and casts no shadow.</summary>
    Clear = 2,
}

/// <summary>The material of a kind of block. Colours are linear.</summary>
/// <param name="Red">The red light that it reflects, in 1/256.</param>
/// <param name="Green">The same for green.</param>
/// <param name="Blue">The same for blue.</param>
/// <param name="Form">What it does to a ray.</param>
/// <param name="GlowRed">The red light that it emits, in 1/16.</param>
/// <param name="GlowGreen">The same for green.</param>
/// <param name="GlowBlue">The same for blue.</param>
public readonly record struct RayLook(
    byte Red,
    byte Green,
    byte Blue,
    RayForm Form,
    byte GlowRed = 0,
    byte GlowGreen = 0,
    byte GlowBlue = 0
)
{
    /// <summary>The size of its encoding.</summary>
    internal const int Bytes = 12;

    /// <summary>The share of perpendicular rays that it mirrors, in 1/256. It grows at grazing angles.</summary>
    public byte Gloss { get; init; }

    /// <summary>The colour of its upper side; null for that of the other sides.</summary>
    public (byte Red, byte Green, byte Blue)? Top { get; init; }

    /// <summary>How much darker its random texels can be, in 1/256.</summary>
    public byte Grain { get; init; }

    internal byte[] Encode()
    {
        var top = Top ?? (Red, Green, Blue);
        return [Red, Green, Blue, (byte)Form, GlowRed, GlowGreen, GlowBlue, Gloss, top.Red, top.Green, top.Blue, Grain];
    }
}

/// <summary>The shared block of <c>ray-tile</c>: a box of voxels and their materials.</summary>
public readonly ref struct RayScene
{
    public const int SideMax = 128;
    public const int CellsMax = 1_000_000;
    internal const int HeaderBytes = 4 + (256 * RayLook.Bytes);

    /// <summary>Parses a scene.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public RayScene(ReadOnlySpan<byte> bytes)
    {
        var reader = new LayoutReader(bytes);
        Size = reader.Size(SideMax, CellsMax);
        reader.Reserved(1);
        Looks = reader.Array<byte>(256 * RayLook.Bytes);
        Cells = reader.Array<byte>(Size.X * Size.Y * Size.Z);
        reader.End();
    }

    /// <summary>The cells along each axis; y is up.</summary>
    public (int X, int Y, int Z) Size { get; }

    internal ReadOnlySpan<byte> Looks { get; }

    internal ReadOnlySpan<byte> Cells { get; }

    /// <summary>
    /// Encodes a scene: the materials of 256 kinds, and a kind at <c>(y * size.Z + z) * size.X + x</c>.
    /// </summary>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public static byte[] Encode((int X, int Y, int Z) size, ReadOnlySpan<RayLook> looks, ReadOnlySpan<byte> cells)
    {
        LayoutReader.InRange("number of looks", looks.Length, 256, 256);
        var writer = new LayoutWriter().U8(size.X, size.Y, size.Z, 0);
        foreach (var look in looks)
            writer.Write<byte>(look.Encode());
        return writer.Write(cells).ToArray(bytes => new RayScene(bytes));
    }
}
