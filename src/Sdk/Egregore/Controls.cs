using System.Diagnostics.CodeAnalysis;
using Egregore.Wire;

namespace Egregore;

/// <summary>
/// A motion that has only inputs, for games whose <c>OnTick</c> moves everything itself. Read them with
/// <see cref="ReducerContext.Inputs{TInput}"/>. All players have the position 0, 0.
/// </summary>
/// <typeparam name="TInput">
/// A player's input for one tick: <see cref="Stick"/>, <see cref="Aim"/>, numbers, bools, enums and structs.
/// </typeparam>
public sealed class Controls<[DynamicallyAccessedMembers(MotionLayout.Members)] TInput> : Motion<byte, TInput>
    where TInput : unmanaged
{
    /// <summary>The tick rate in Hz, 10 to 60. Default 60.</summary>
    public override int TickRateHz { get; init; } = 60;

    /// <inheritdoc/>
    protected override double ReachPerTick => 1;

    /// <inheritdoc/>
    protected override byte Start(PeerId peer) => 0;

    /// <inheritdoc/>
    protected override byte Step(byte state, TInput input) => 0;

    /// <inheritdoc/>
    protected override Position Position(in byte state) => default;
}
