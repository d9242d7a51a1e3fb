using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Crowds;

namespace Egregore.Voxels;

/// <summary>
/// Players are bodies among blocks: they walk, run, jump, fall and swim (<see cref="VoxelMovement"/>). The game says
/// which blocks there are.
/// </summary>
/// <typeparam name="TVoxels">Answers for every block. A struct: it is made anew for each step.</typeparam>
public abstract class Voxel<TVoxels> : IMotion, ICrowdStates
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

    /// <summary>World time, milliseconds: what changed a moment ago may not have reached everybody yet.</summary>
    protected long NowMs { get; private set; }

    /// <summary>The blocks as a body meets them.</summary>
    /// <param name="world">The tables as this machine has them.</param>
    /// <param name="sinceMs">How long nothing was heard of the body; 0 for the own one.</param>
    protected abstract TVoxels Voxels(Database world, long sinceMs);

    /// <summary>Where a player begins who was never here.</summary>
    protected abstract MoveState Start(PeerId peer);

    /// <inheritdoc/>
    public void BeginTick(long worldTimeMs) => NowMs = worldTimeMs;

    /// <inheritdoc/>
    public ReflexPosition Position(ReadOnlySpan<byte> state)
    {
        MoveState.TryRead(state, out var body);
        return new ReflexPosition(body.X >> 4, body.Y >> 4, body.Z >> 4);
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
    /// Velocity x and z in 1/256 block a tick, y in 1/64, yaw in 256 to the turn, pitch, flags and what is held down:
    /// what the eye needs between two frames, and what the body goes on with after the last one. All round towards
    /// zero, so that nobody seems to be faster than the rules allow.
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
    public void Unpack(ReflexPosition position, ReadOnlySpan<byte> look, Span<byte> state) =>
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
        KeptPlaces.Begin(this, peer, world, state);
        return true;
    }

    /// <inheritdoc/>
    public virtual void Keep(Truth truth, PeerId peer, ReadOnlySpan<byte> state, long nowMs) =>
        KeptPlaces.Keep(this, truth, peer, state, nowMs);

    // In a look, in this order behind the flags.
    private const MoveButtons Going = MoveButtons.Forward | MoveButtons.Back | MoveButtons.Left | MoveButtons.Right;
    private const MoveButtons Pace = MoveButtons.Sprint | MoveButtons.Crouch;

    private static byte Small(int value) => (byte)(sbyte)Math.Clamp(value, sbyte.MinValue, sbyte.MaxValue);
}
