using System.Runtime.InteropServices;

namespace Egregore.Voxels;

/// <summary>The buttons that a player holds down. The values are on the wire.</summary>
[Flags]
public enum MoveButtons : byte
{
    None = 0,
    Forward = 1,
    Back = 2,
    Left = 4,
    Right = 8,
    Jump = 16,
    Sprint = 32,
    Crouch = 64,
}

/// <summary>A player's condition after a step.</summary>
[Flags]
public enum MoveFlags : byte
{
    None = 0,

    /// <summary>The player is standing on something.</summary>
    Grounded = 1,

    /// <summary>The middle of the body is in a liquid.</summary>
    Swimming = 2,
}

/// <summary>A player's input for one tick.</summary>
/// <param name="Buttons">The buttons that are held down.</param>
/// <param name="Yaw">Heading, 65,536 per turn: 0 faces -z, and a quarter turn faces -x (anticlockwise from
/// above).</param>
/// <param name="Pitch">-127 straight down to 127 straight up; -128 is not used.</param>
public readonly record struct MoveInput(MoveButtons Buttons, ushort Yaw, sbyte Pitch);

/// <summary>
/// A player's exact state after a tick, with the input that led to it. Its layout is stored: do not reorder the fields.
/// </summary>
/// <param name="X">Middle of the feet, in 1/4096 block.</param>
/// <param name="Y">Under the feet, in 1/4096 block; up.</param>
/// <param name="Z">Middle of the feet, in 1/4096 block.</param>
/// <param name="VelocityX">In 1/4096 block a tick.</param>
/// <param name="VelocityY">In 1/4096 block a tick.</param>
/// <param name="VelocityZ">In 1/4096 block a tick.</param>
/// <param name="Yaw">As in <see cref="MoveInput"/>.</param>
/// <param name="Pitch">As in <see cref="MoveInput"/>.</param>
/// <param name="Buttons">The input of the step that made this state.</param>
/// <param name="Flags">The player's condition.</param>
[StructLayout(LayoutKind.Sequential, Size = SizeBytes)]
public readonly record struct MoveState(
    int X,
    int Y,
    int Z,
    short VelocityX,
    short VelocityY,
    short VelocityZ,
    ushort Yaw,
    sbyte Pitch,
    MoveButtons Buttons,
    MoveFlags Flags
)
{
    /// <summary>Its size. The last byte is padding, and is 0.</summary>
    public const int SizeBytes = 24;

    /// <summary>The number of position units per block.</summary>
    public const int BlockUnits = 1 << BlockShift;

    internal const int BlockShift = 12;

    /// <summary>The input of the step that made this state.</summary>
    public MoveInput Input => new(Buttons, Yaw, Pitch);

    /// <summary>Standing still in the middle of a block's floor.</summary>
    public static MoveState AtBlock(int x, int y, int z) =>
        default(MoveState) with
        {
            X = (x << BlockShift) + (BlockUnits / 2),
            Y = y << BlockShift,
            Z = (z << BlockShift) + (BlockUnits / 2),
        };

    /// <summary>Reads any 24 bytes. Returns false for another length, or if the last byte is not 0.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out MoveState state)
    {
        state = bytes.Length == SizeBytes ? MemoryMarshal.Read<MoveState>(bytes) : default;
        return bytes is { Length: SizeBytes } and [.., 0];
    }

    /// <summary>Writes <see cref="SizeBytes"/> bytes.</summary>
    public void Write(Span<byte> destination)
    {
        MemoryMarshal.Write(destination, in this);
        destination[SizeBytes - 1] = 0;
    }
}
