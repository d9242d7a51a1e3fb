using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore.Voxels;

/// <summary>
/// A motion for voxel worlds: players walk, run, jump, fall and swim (<see cref="VoxelMovement"/>). The game supplies
/// the blocks.
/// </summary>
/// <typeparam name="TVoxels">Looks up blocks. Use a struct, because a new one is created for each step.</typeparam>
public abstract class Voxel<TVoxels> : IMotion, IStateCompression
    where TVoxels : IVoxelSource
{
    private const int FlagsOffset = 22;

    /// <inheritdoc/>
    public int TickRateHz => Limits.TickRateHz;

    /// <inheritdoc/>
    public int StateSizeBytes => MoveState.SizeBytes;

    /// <inheritdoc/>
    public int InputSizeBytes => Unsafe.SizeOf<VoxelInput>();

    /// <inheritdoc/>
    public IReadOnlyList<MotionField> InputFields { get; } =
    [
        new(nameof(VoxelInput.Yaw), "ushort", 0),
        new(nameof(VoxelInput.Pitch), "byte", 2),
        new(nameof(VoxelInput.Buttons), "ubyte", 3),
    ];

    /// <inheritdoc/>
    public IReadOnlyList<MotionField> StateFields { get; } =
    [
        new(nameof(MoveState.VelocityX), "short", 12),
        new(nameof(MoveState.VelocityY), "short", 14),
        new(nameof(MoveState.VelocityZ), "short", 16),
        new(nameof(MoveState.Flags), "ubyte", FlagsOffset),
    ];

    /// <inheritdoc/>
    public int LookBytes => 6;

    /// <summary>The tick rate, and the speeds that follow from it. It must not change. Default: 20 Hz.</summary>
    protected virtual MovementLimits Limits => MovementLimits.Default;

    /// <summary>
    /// The world time in milliseconds. Use it to allow for recent changes that not all clients have received.
    /// </summary>
    protected long NowMs { get; private set; }

    /// <summary>Returns the blocks that players collide with.</summary>
    /// <param name="world">This machine's copy of the tables.</param>
    /// <param name="sinceMs">The milliseconds since the player's previous state; 0 for the local player.</param>
    protected abstract TVoxels Voxels(Database world, long sinceMs);

    /// <summary>Returns the spawn state of a new player.</summary>
    protected abstract MoveState Start(PeerId peer);

    /// <inheritdoc/>
    public void BeginTick(long worldTimeMs) => NowMs = worldTimeMs;

    /// <inheritdoc/>
    public Position Position(ReadOnlySpan<byte> state)
    {
        MoveState.TryRead(state, out var body);
        return new Position(body.X >> 4, body.Y >> 4, body.Z >> 4);
    }

    /// <inheritdoc/>
    public Verdict Check(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks, Database world) =>
        MoveState.TryRead(previous, out var before) && MoveState.TryRead(next, out var after)
            ? VoxelMovement.Check(before, after, ticks, Voxels(world, ticks * 1000L / TickRateHz), Limits)
            : Verdict.Reject("not a state");

    /// <inheritdoc/>
    public Verdict CheckAnywhere(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks) =>
        MoveState.TryRead(previous, out var before) && MoveState.TryRead(next, out var after)
            ? VoxelMovement.CheckAnywhere(before, after, ticks, Limits)
            : Verdict.Reject("not a state");

    /// <inheritdoc/>
    void IMotion.Start(PeerId peer, Span<byte> state) => Start(peer).Write(state);

    /// <inheritdoc/>
    public void Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, Database world, Span<byte> next)
    {
        MoveState.TryRead(state, out var body);
        var held = MemoryMarshal.Read<VoxelInput>(input);
        var wish = new MoveInput(
            held.Buttons & VoxelMovement.ButtonsKnown,
            held.Yaw,
            Math.Max(held.Pitch, (sbyte)-sbyte.MaxValue)
        );
        VoxelMovement.Step(body, wish, Voxels(world, 0), Limits).Write(next);
    }

    /// <inheritdoc/>
    /// <remarks>
    /// Packs what interpolation and extrapolation need: velocity (x and z in 1/256 block per tick, y in 1/64), yaw (256
    /// per full turn), pitch, flags and buttons. Velocities round towards zero, so that no player appears faster than
    /// the rules allow.
    /// </remarks>
    public void Pack(ReadOnlySpan<byte> state, Span<byte> look)
    {
        MoveState.TryRead(state, out var body);
        look[0] = Small(body.VelocityX / 16);
        look[1] = Small(body.VelocityY / 64);
        look[2] = Small(body.VelocityZ / 16);
        look[3] = (byte)(body.Yaw >> 8);
        look[4] = (byte)body.Pitch;
        look[5] = (byte)((byte)body.Flags | ((byte)(body.Buttons & Going) << 2) | ((byte)(body.Buttons & Pace) << 1));
    }

    /// <inheritdoc/>
    public void Unpack(Position position, ReadOnlySpan<byte> look, Span<byte> state) =>
        new MoveState(
            position.X << 4,
            position.Y << 4,
            position.Z << 4,
            (short)((sbyte)look[0] << 4),
            (short)((sbyte)look[1] << 6),
            (short)((sbyte)look[2] << 4),
            (ushort)(look[3] << 8),
            (sbyte)look[4],
            ((MoveButtons)(look[5] >> 2) & Going) | ((MoveButtons)(look[5] >> 1) & Pace),
            (MoveFlags)look[5] & (MoveFlags.Grounded | MoveFlags.Swimming)
        ).Write(state);

    /// <inheritdoc/>
    public virtual bool TryStart(PeerId peer, Database world, Span<byte> state)
    {
        StoredPositions.Begin(this, peer, world, state);
        return true;
    }

    /// <inheritdoc/>
    public virtual void Keep(Truth truth, PeerId peer, ReadOnlySpan<byte> state, long nowMs) =>
        StoredPositions.Keep(this, truth, peer, state, nowMs);

    // In a look, in this order behind the flags.
    private const MoveButtons Going = MoveButtons.Forward | MoveButtons.Back | MoveButtons.Left | MoveButtons.Right;
    private const MoveButtons Pace = MoveButtons.Sprint | MoveButtons.Crouch;

    private static byte Small(int value) => (byte)(sbyte)Math.Clamp(value, sbyte.MinValue, sbyte.MaxValue);
}
