using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Egregore;

/// <summary>
/// Declares the input of a game that moves its players itself, with <see cref="StepAttribute">steps</see> or in
/// <c>OnTick</c>.
/// </summary>
/// <remarks>
/// A seat's position, for <c>ctx.Here</c>, areas, sight and voice, is the <c>[Cell]</c> position of the last row that
/// it has stepped. It starts at 0, 0.
/// </remarks>
/// <example>
/// <code>protected override IMotion Motion => new Controls&lt;Pad&gt; { TickRateHz = 30 };</code>
/// </example>
/// <typeparam name="TInput">
/// A player's input for one tick: <see cref="Stick"/>, <see cref="Aim"/>, numbers, bools, enums and structs.
/// </typeparam>
public sealed class Controls<[DynamicallyAccessedMembers(MotionLayout.Members)] TInput> : Motion<ControlsState, TInput>
    where TInput : unmanaged
{
    /// <summary>The tick rate in Hz, 10 to 60. Default 60.</summary>
    public override int TickRateHz { get; init; } = 60;

    /// <summary>Whether x and z span the ground, and y is the height. Default false: the ground is x and y.</summary>
    public bool Is3D { get; init; }

    /// <inheritdoc/>
    public override bool IsFlat => !Is3D;

    /// <inheritdoc/>
    protected override double ReachPerTick => 1;

    /// <inheritdoc/>
    protected override ControlsState Start(PeerId peer) => default;

    /// <inheritdoc/>
    protected override ControlsState Step(ControlsState state, TInput input) => state;

    /// <inheritdoc/>
    protected override Position Position(in ControlsState state) =>
        Egregore.Position.FromRaw(state.RawX, state.RawY, state.RawZ);
}

/// <summary>The position of a seat in a game with <see cref="Controls{TInput}"/>, in 1/256 unit.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ControlsState(int RawX, int RawY, int RawZ);
