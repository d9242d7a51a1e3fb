using System.Runtime.InteropServices;
using Egregore.Voxels;
using VoxelArena;
using static VoxelArena.Attendance;

namespace Egregore.Client.Core.Tests.Support;

/// <summary>Makes a puppet walk in a circle.</summary>
internal sealed class Walker(Puppet host)
{
    private const int YawPerTick = 900;

    public MoveState State => MoveState.TryRead(Player.Now, out var state) ? state : throw new InvalidDataException();

    private OwnMotion Player => host.ClientCore.Player;

    /// <summary>Walks for one frame.</summary>
    public void Step() => Hold(MoveButtons.Forward, YawPerTick);

    /// <summary>Runs one frame without input.</summary>
    public void Idle() => Hold(MoveButtons.None, 0);

    private void Hold(MoveButtons buttons, int turn)
    {
        var input = new VoxelInput((ushort)(State.Yaw + turn), 0, buttons);
        Player.Advance(host.NowMs, MemoryMarshal.AsBytes(new ReadOnlySpan<VoxelInput>(in input)));
    }
}
