using System.Runtime.InteropServices;
using Egregore.Voxels;
using VoxelArena;
using static VoxelArena.VoxelArenaGame;

namespace Egregore.Peer.Tests.Support;

/// <summary>
/// Walks in a circle. It is an honest client until the test changes its state or sends one. From then on it is a
/// modified client, which shows and signs any state on the mesh, and sends the server no inputs.
/// </summary>
internal sealed class Walker(Puppet host)
{
    private const int YawPerTick = 900;

    private MoveState? _forged;
    private uint _skippedTicks;

    public MoveState State
    {
        get => _forged ?? (MoveState.TryRead(Player.Now, out var state) ? state : throw new InvalidDataException());
        set => _forged = value;
    }

    private OwnMotion Player => host.ClientCore.Player;

    /// <summary>A modified client from the start: it sends each state at once, and nothing to the server.</summary>
    public static Walker OnMeshOnly(Puppet host)
    {
        var walker = new Walker(host);
        walker._forged = walker.State;
        return walker;
    }

    /// <summary>Walks for one frame.</summary>
    public void Step()
    {
        if (_forged is null)
        {
            // A puppet has had no frames so far, and those ticks are without input.
            var isBehind = (host.NowMs + host.ClientCore.TruthOffsetMs) / 50 > Player.Tick + 1;
            Hold(isBehind ? MoveButtons.None : MoveButtons.Forward, isBehind ? 0 : YawPerTick);
            return;
        }

        Move();
        Send();
    }

    /// <summary>Runs one frame of the honest client without input.</summary>
    public void Stand() => Hold(MoveButtons.None, 0);

    /// <summary>One step, of which nobody is told.</summary>
    public void Move()
    {
        var input = new MoveInput(MoveButtons.Forward, (ushort)(State.Yaw + YawPerTick), 0);
        State = VoxelMovement.Step(
            State,
            input,
            new VoxelWorld(host.Game.Terrain, host.ClientCore.Cache.Db.Table<Block, ulong>()),
            MovementLimits.Default
        );
    }

    /// <summary>Shows the state on the mesh, as that of the next tick.</summary>
    public void Send()
    {
        var bytes = new byte[MoveState.SizeBytes];
        State.Write(bytes);
        _forged = State;
        var motion = host.ClientCore.Motion;
        motion.Publish(
            (motion.Tick == 0 ? (uint)(host.NowMs / 50) : motion.Tick + 1) + _skippedTicks,
            bytes,
            host.NowMs
        );
        _skippedTicks = 0;
    }

    /// <summary>Leaves a gap in the signed stream.</summary>
    public void SkipTick() => _skippedTicks++;

    private void Hold(MoveButtons buttons, int turn)
    {
        var input = new VoxelInput((ushort)(State.Yaw + turn), 0, buttons);
        Player.Advance(host.NowMs, MemoryMarshal.AsBytes(new ReadOnlySpan<VoxelInput>(in input)));
    }
}
