using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.Modules;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Voxels;

/// <summary>
/// A motion for voxel worlds: players walk, run, jump, fall and swim (<see cref="VoxelMovement"/>). The game supplies
/// the blocks.
/// </summary>
/// <typeparam name="TVoxels">Looks up blocks. Use a struct, because a new one is created for each step.</typeparam>
public abstract class Voxel<TVoxels> : IMotion, IStateCompression, ICollidingMotion
    where TVoxels : IVoxelSource
{
    private const int FlagsOffset = 22;
    private const int ButtonsOffset = 3;

    /// <inheritdoc/>
    public int TickRateHz => Limits.TickRateHz;

    /// <inheritdoc/>
    public int StateSizeBytes => MoveState.SizeBytes;

    /// <inheritdoc/>
    public int InputSizeBytes => Unsafe.SizeOf<VoxelInput>();

    /// <inheritdoc/>
    public IReadOnlyList<MotionField> InputFields { get; } =
    [
        new(nameof(VoxelInput.Yaw), "ushort", 0) { Analog = AnalogKind.Look },
        new(nameof(VoxelInput.Pitch), "byte", 2),
        new(nameof(VoxelInput.Buttons), "ubyte", ButtonsOffset) { IsFlags = true },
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
    public int PackedBytes => 6;

    /// <inheritdoc/>
    public Type StateType => typeof(MoveState);

    /// <inheritdoc/>
    public int RewindMs { get; init; }

    int ICollidingMotion.ObstacleGravity => 20;

    /// <summary>The tick rate, and the speeds that follow from it. It must not change. Default: 20 Hz.</summary>
    protected virtual MovementLimits Limits => MovementLimits.Default;

    /// <summary>Returns the blocks that players collide with.</summary>
    /// <param name="step">The tables at the step's tick.</param>
    protected abstract TVoxels Voxels(in StepContext step);

    /// <summary>Returns the spawn state of a new player.</summary>
    /// <param name="peer">
    /// Random bits that stay the same for a player in a room. It is not the player's id, which a player can choose. To
    /// place a particular player, call <c>ctx.Teleport</c> in <c>OnJoin</c>.
    /// </param>
    protected abstract MoveState Start(PeerId peer);

    /// <inheritdoc/>
    public Position Position(ReadOnlySpan<byte> state)
    {
        MoveState.TryRead(state, out var body);
        return Egregore.Position.FromRaw(body.X >> 4, body.Y >> 4, body.Z >> 4);
    }

    /// <inheritdoc/>
    void IMotion.Start(PeerId peer, Span<byte> state) => Start(peer).Write(state);

    /// <inheritdoc/>
    public void Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, in StepContext step, Span<byte> next)
    {
        MoveState.TryRead(state, out var body);
        var held = MemoryMarshal.Read<VoxelInput>(input);
        var wish = new MoveInput(
            held.Buttons & VoxelMovement.ButtonsKnown,
            held.Yaw,
            Math.Max(held.Pitch, (sbyte)-sbyte.MaxValue)
        );
        VoxelMovement.Step(body, wish, Voxels(step), Limits, step).Write(next);
    }

    bool ICollidingMotion.IsSolid(in StepContext step, int x, int y, int z) =>
        (Voxels(step).At(x, y, z) & VoxelClass.Solid) != 0;

    Extent ICollidingMotion.BoxOf(ReadOnlySpan<byte> state)
    {
        MoveState.TryRead(state, out var body);
        return VoxelMovement.BoxAt(body.X, body.Y, body.Z, Limits);
    }

    Position ICollidingMotion.WishOf(ReadOnlySpan<byte> state)
    {
        MoveState.TryRead(state, out var body);
        var (x, z) = VoxelMovement.Wish(body.Input, body.Flags.HasFlag(MoveFlags.Swimming), Limits);
        return Egregore.Position.FromRaw(x * TickRateHz / 16, 0, z * TickRateHz / 16);
    }

    /// <summary>Releases the buttons, and keeps the direction of view.</summary>
    public void Release(ReadOnlySpan<byte> state, Span<byte> input)
    {
        state[^InputSizeBytes..].CopyTo(input);
        input[ButtonsOffset..].Clear();
    }

    /// <summary>Faces the target and walks. It jumps in water, and when a block has stopped it.</summary>
    public void Steer(ReadOnlySpan<byte> state, Position target, Span<byte> input)
    {
        MoveState.TryRead(state, out var body);
        var (dx, dz) = ((target.RawX * 16.0) - body.X, (target.RawZ * 16.0) - body.Z);
        var isStopped =
            (body.Buttons & MoveButtons.Forward) != 0
            && (Math.Abs(dx) > Math.Abs(dz) ? body.VelocityX : body.VelocityZ) == 0;
        var jump = isStopped || (body.Flags & MoveFlags.Swimming) != 0 ? MoveButtons.Jump : MoveButtons.None;
        // Yaw 0 faces -z, and a quarter turn faces -x.
        var yaw = (ushort)DeterministicMath.ToInt(DeterministicMath.Atan2(-dx, -dz) / Math.Tau * 65_536);
        MemoryMarshal.Write(input, new VoxelInput(yaw, 0, MoveButtons.Forward | jump));
    }

    /// <summary>
    /// The first place with two free blocks above ground or water: downward from <paramref name="nearHeight"/>, or
    /// upward if that is inside the ground. It looks at 32 blocks at most.
    /// </summary>
    public int? GroundHeight(in StepContext step, int x, int z, int nearHeight)
    {
        const int BlocksMax = 32;
        var voxels = Voxels(step);
        var y = nearHeight + 1;
        while (y > nearHeight - BlocksMax && IsFree(y) && IsFree(y - 1))
            y--;
        while (y < nearHeight + BlocksMax && !(IsFree(y) && IsFree(y + 1)))
            y++;
        return Math.Abs(y - nearHeight) < BlocksMax ? y : null;

        bool IsFree(int height) => voxels.At(x, height, z) == VoxelClass.Air;
    }

    /// <inheritdoc/>
    public int Reach(ReadOnlySpan<byte> state) => ((Limits.SpeedMax + Math.Max(Limits.Terminal, Limits.Jump)) >> 4) + 1;

    /// <summary>Puts the player's feet at a position, at rest.</summary>
    public void Teleport(Span<byte> state, Position destination)
    {
        MoveState.TryRead(state, out var body);
        var (border, height) = (Limits.BorderUnits >> 4, Limits.HeightUnitsMax >> 4);
        var moved = default(MoveState) with
        {
            X = Math.Clamp(destination.RawX, -border, border) << 4,
            Y = Math.Clamp(destination.RawY, -height, height) << 4,
            Z = Math.Clamp(destination.RawZ, -border, border) << 4,
            Yaw = body.Yaw,
            Pitch = body.Pitch,
        };
        moved.Write(state);
    }

    /// <summary>Adds a velocity, up to the speeds of a sprint, a jump and a fall.</summary>
    public void Push(Span<byte> state, Position velocity)
    {
        MoveState.TryRead(state, out var body);
        var (x, z) = (Add(body.VelocityX, velocity.RawX), Add(body.VelocityZ, velocity.RawZ));
        var speed = Math.Max(IntegerMath.Sqrt((ulong)((x * x) + (z * z))) + 1L, Limits.Sprint);
        var pushed = body with
        {
            VelocityX = (short)(x * Limits.Sprint / speed),
            VelocityY = (short)Math.Clamp(Add(body.VelocityY, velocity.RawY), -Limits.Terminal, Limits.Jump),
            VelocityZ = (short)(z * Limits.Sprint / speed),
        };
        pushed.Write(state);

        long Add(short perTick, int perSecond) =>
            perTick + (Math.Clamp(perSecond, -(1 << 24), 1 << 24) * 16L / TickRateHz);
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
        look[0] = ToSignedByte(body.VelocityX / 16);
        look[1] = ToSignedByte(body.VelocityY / 64);
        look[2] = ToSignedByte(body.VelocityZ / 16);
        look[3] = (byte)(body.Yaw >> 8);
        // Viewers extrapolate with the buttons, so jumping takes the lowest bit of the pitch.
        look[4] = (byte)((body.Pitch & ~1) | (body.Buttons.HasFlag(MoveButtons.Jump) ? 1 : 0));
        look[5] = (byte)(
            (byte)body.Flags
            | ((byte)(body.Buttons & DirectionButtons) << 2)
            | ((byte)(body.Buttons & SpeedButtons) << 1)
        );
    }

    /// <inheritdoc/>
    public void Unpack(Position position, ReadOnlySpan<byte> look, Span<byte> state) =>
        new MoveState(
            OutsideWall(position.RawX),
            position.RawY << 4,
            OutsideWall(position.RawZ),
            (short)((sbyte)look[0] << 4),
            (short)((sbyte)look[1] << 6),
            (short)((sbyte)look[2] << 4),
            (ushort)(look[3] << 8),
            (sbyte)Math.Max((sbyte)look[4] & ~1, -sbyte.MaxValue),
            ((MoveButtons)(look[5] >> 2) & DirectionButtons)
                | ((MoveButtons)(look[5] >> 1) & SpeedButtons)
                | ((look[4] & 1) == 0 ? 0 : MoveButtons.Jump),
            (MoveFlags)look[5] & (MoveFlags.Grounded | MoveFlags.Swimming)
        ).Write(state);

    /// <inheritdoc/>
    public virtual long Restore(PeerId peer, Database world, Span<byte> state) =>
        StoredPositions.Restore(this, peer, world, state);

    /// <inheritdoc/>
    public virtual void Keep(Transactor transactor, PeerId peer, ReadOnlySpan<byte> state, long timeMs) =>
        StoredPositions.Keep(this, transactor, peer, state, timeMs);

    // In a packed state, these follow the flags, in this order.
    private const MoveButtons DirectionButtons =
        MoveButtons.Forward | MoveButtons.Back | MoveButtons.Left | MoveButtons.Right;
    private const MoveButtons SpeedButtons = MoveButtons.Sprint | MoveButtons.Crouch;

    /// <summary>Rounding would put a body into a wall that it touches, and extrapolation would let it pass.</summary>
    private int OutsideWall(int rounded) =>
        (rounded << 4) + ((rounded & 255) == Limits.HalfWidth >> 4 ? Limits.HalfWidth & 15 : 0);

    private static byte ToSignedByte(int value) => (byte)(sbyte)Math.Clamp(value, sbyte.MinValue, sbyte.MaxValue);
}
