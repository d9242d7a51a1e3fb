using System.Runtime.InteropServices;

namespace Egregore.Voxels;

/// <summary>A player's input in a <see cref="Voxel{TVoxels}"/> game.</summary>
/// <param name="Yaw">The heading; a full turn is 65,536. 0 faces -z, and a quarter turn faces -x.</param>
/// <param name="Pitch">-127 straight down to 127 straight up.</param>
/// <param name="Buttons">The buttons that are held down.</param>
/// <remarks>Six bytes, to match the end of a state. The last two are written by the step and are not input.</remarks>
[StructLayout(LayoutKind.Sequential, Pack = 2, Size = 6)]
public readonly record struct VoxelInput(ushort Yaw, sbyte Pitch, MoveButtons Buttons);
