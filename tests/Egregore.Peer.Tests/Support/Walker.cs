using Egregore.Voxels;
using VoxelArena;
using static VoxelArena.VoxelArenaGame;

namespace Egregore.Peer.Tests.Support;

/// <summary>Walks in a circle by the game's own rules.</summary>
internal sealed class Walker(Puppet host)
{
    private readonly byte[] _bytes = new byte[MoveState.SizeBytes];

    public MoveState State { get; set; } = Spawn(host.ClientCore.Self);

    public void Step()
    {
        Move();
        Send();
    }

    /// <summary>One step, of which nobody is told.</summary>
    public void Move()
    {
        var input = new MoveInput(MoveButtons.Forward, (ushort)(State.Yaw + 900), 0);
        State = VoxelMovement.Step(
            State,
            input,
            new VoxelWorld(host.Game.Terrain, host.ClientCore.Cache.Db.Table<Block, ulong>()),
            MovementLimits.Default
        );
    }

    public void Send()
    {
        State.Write(_bytes);
        host.ClientCore.SendMotion(_bytes, host.NowMs);
    }
}
