using System.Runtime.InteropServices;

namespace Egregore.Voxels;

/// <summary>What a player of a <see cref="Voxel{TVoxels}"/> game holds down.</summary>
/// <param name="Yaw">Heading, 65,536 to the turn: 0 looks to -z, a quarter turn to -x.</param>
/// <param name="Pitch">-127 straight down to 127 straight up.</param>
/// <param name="Buttons">Keys.</param>
/// <remarks>Six bytes, as a state ends with them: the last two are the step's own, and no input.</remarks>
[StructLayout(LayoutKind.Sequential, Pack = 2, Size = 6)]
public readonly record struct VoxelInput(ushort Yaw, sbyte Pitch, MoveButtons Buttons);
