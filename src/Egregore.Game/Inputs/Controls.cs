using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.Modules;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Declares the input of a game that moves its players itself, with <see cref="StepAttribute">steps</see> or in
/// <c>OnTick</c>.
/// </summary>
/// <remarks>
/// A seat's position, for <c>ctx.Here</c>, areas, sight and voice, is the <c>[Cell]</c> position of the last row that
/// it has stepped. It starts at a spawn point of the <see cref="Terrain"/>, or else at 0, 0.
/// </remarks>
/// <example>
/// <code>protected override IMotion Motion => new Controls&lt;Pad&gt; { TickRateHz = 30 };</code>
/// </example>
/// <typeparam name="TInput">
/// A player's input for one tick: <see cref="Stick"/>, <see cref="Aim"/>, numbers, bools, enums and structs.
/// </typeparam>
public sealed class Controls<[DynamicallyAccessedMembers(MotionLayout.Members)] TInput>
    : Motion<ControlsState, TInput>,
        IMotion
    where TInput : unmanaged
{
    /// <summary>The tick rate in Hz, 10 to 60. Default 60.</summary>
    public override int TickRateHz { get; init; } = 60;

    /// <summary>Whether x and z span the ground, and y is the height. Default false: the ground is x and y.</summary>
    public bool Is3D { get; init; }

    /// <summary>
    /// The motion that the steps call. It supplies spawn points, and the walls for the paths of NPCs and for physics.
    /// Default null: open ground.
    /// </summary>
    public IMotion? Terrain { get; init; }

    IMotion IMotion.Terrain => Terrain ?? this;

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override bool IsFlat => Terrain?.IsFlat ?? !Is3D;

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override bool FollowsOrders => Terrain?.FollowsOrders == true && IsOrder(Steered);

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override INavMesh? NavMesh => Terrain?.NavMesh;

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override ushort Fingerprint => (ushort)(base.Fingerprint ^ (Terrain?.Fingerprint ?? 0));

    /// <summary>The field with which an NPC walks: the first order or stick.</summary>
    private MotionField? Steered =>
        field ??= InputFields.FirstOrDefault(static one =>
            IsOrder(one) || one.Analog is AnalogKind.Stick or AnalogKind.FineStick
        );

    /// <inheritdoc/>
    protected override double ReachPerTick => 1;

    /// <inheritdoc/>
    protected override ControlsState Start(PeerId peer)
    {
        Span<byte> state = stackalloc byte[Terrain?.StateSizeBytes ?? 0];
        Terrain?.Start(peer, state);
        var at = Terrain?.Position(state) ?? default;
        return new(at.RawX, at.RawY, at.RawZ);
    }

    /// <inheritdoc/>
    protected override void Complete(WorldBuilder world, IReadOnlyList<object>? modules) =>
        Terrain?.Complete(world, modules);

    /// <inheritdoc/>
    protected override int? GroundHeight(in StepContext step, int x, int z, int nearHeight) =>
        Terrain is null ? nearHeight : Terrain.GroundHeight(step, x, z, nearHeight);

    /// <inheritdoc/>
    protected override TInput Steer(in ControlsState state, Position target)
    {
        var steered = Steered
            ?? throw new NotSupportedException($"An NPC wants to walk: give {typeof(TInput).Name} a Stick.");
        var input = default(TInput);
        var bytes = MemoryMarshal.AsBytes(new Span<TInput>(ref input))[steered.Offset..];
        var offset = target - Position(state);
        if (IsOrder(steered))
            MemoryMarshal.Write(bytes, ClickToMoveInput.To(target));
        else
            MemoryMarshal.Write(bytes, Stick.Of(offset.X, IsFlat ? offset.Y : offset.Z));
        return input;
    }

    /// <inheritdoc/>
    protected override ControlsState Step(ControlsState state, TInput input) => state;

    /// <inheritdoc/>
    protected override Position Position(in ControlsState state) =>
        Egregore.Position.FromRaw(state.RawX, state.RawY, state.RawZ);

    private static bool IsOrder(MotionField? field) => field?.Source?.DeclaringType == typeof(ClickToMoveInput);
}

/// <summary>The position of a seat in a game with <see cref="Controls{TInput}"/>, in 1/256 unit.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ControlsState(int RawX, int RawY, int RawZ);
