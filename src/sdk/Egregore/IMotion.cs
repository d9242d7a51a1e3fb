using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore;

/// <summary>
/// A game's movement rules. The server computes every step with them, and clients run them for prediction. Derive from
/// <see cref="Motion{TState, TInput}"/> instead of implementing this.
/// </summary>
public interface IMotion : IMotionRules, IMotionStore
{
    /// <summary>
    /// The constant size of one tick's input, in bytes. A state ends with the input that produced it.
    /// </summary>
    int InputSizeBytes { get; }

    /// <summary>The fields of an input.</summary>
    IReadOnlyList<MotionField> InputFields { get; }

    /// <summary>The fields of a state, excluding the input at its end.</summary>
    IReadOnlyList<MotionField> StateFields { get; }

    /// <summary>Writes the spawn state of a new player.</summary>
    /// <param name="peer">A pseudonym of the player, which it cannot predict.</param>
    /// <param name="state">Receives <see cref="IMotionRules.StateSizeBytes"/> bytes.</param>
    void Start(PeerId peer, Span<byte> state);

    /// <summary>Simulates one tick.</summary>
    /// <param name="state">The previous state. It is untrusted and may have any content.</param>
    /// <param name="input">The player's input: <see cref="InputSizeBytes"/> untrusted bytes.</param>
    /// <param name="step">The tables, the player and the time.</param>
    /// <param name="next">Receives the next state.</param>
    void Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, in StepContext step, Span<byte> next);

    /// <summary>
    /// Writes the input of a player who holds nothing down. The server uses it for ticks whose input is missing or
    /// late. Default: zeros.
    /// </summary>
    /// <param name="state">The previous state, for inputs that persist, such as a heading.</param>
    /// <param name="input">Receives <see cref="InputSizeBytes"/> bytes.</param>
    void Release(ReadOnlySpan<byte> state, Span<byte> input) => input.Clear();

    /// <summary>Writes the input that moves a player straight toward a point. NPCs walk with it.</summary>
    /// <param name="state">The player's state.</param>
    /// <param name="target">The point.</param>
    /// <param name="input">Receives <see cref="InputSizeBytes"/> bytes.</param>
    /// <exception cref="NotSupportedException">By default.</exception>
    void Steer(ReadOnlySpan<byte> state, Position target, Span<byte> input) => throw CannotSteer(this);

    /// <summary>
    /// Describes a square of one unit for the pathfinding of NPCs. A path climbs at most one unit from one square to
    /// the next, and drops at most three. By default, the ground is level and has no walls.
    /// </summary>
    /// <param name="step">The tables.</param>
    /// <param name="x">The square's column.</param>
    /// <param name="z">Its row: y in a flat game, and z otherwise.</param>
    /// <param name="nearHeight">Selects the floor where there are several. 0 in a flat game.</param>
    /// <returns>The height at which a player stands there, in units, or null for a wall.</returns>
    int? GroundHeight(in StepContext step, int x, int z, int nearHeight) => nearHeight;

    internal static NotSupportedException CannotSteer(IMotion motion) =>
        new($"An NPC wants to walk, but {motion.GetType().Name} does not override Steer.");

    /// <summary>
    /// Interpolates the fields with <see cref="SmoothAttribute"/>, for drawing. By default, it changes nothing.
    /// </summary>
    /// <param name="previous">The earlier state.</param>
    /// <param name="fraction">0 at the earlier state, and 1 at the later one.</param>
    /// <param name="state">Holds the later state, and receives the state to draw.</param>
    void Interpolate(ReadOnlySpan<byte> previous, double fraction, Span<byte> state) { }
}

/// <summary>A motion with settings that its constructor cannot check, because they are not initialized yet.</summary>
internal interface IValidatedMotion
{
    /// <summary>Checks the settings, and takes the budget within which the game's overrides run.</summary>
    /// <exception cref="InvalidOperationException">A setting is invalid.</exception>
    void Prepare(StepBudget budget);
}

internal static class MotionScope
{
    /// <summary>
    /// <see cref="Motion{TState, TInput}"/> opens its own, short scopes. Other motions get a whole budget, because a
    /// step in a voxel world may have to generate terrain.
    /// </summary>
    public static StepScope BeginStep(this IMotion motion, Database world) =>
        motion is IValidatedMotion ? default : world.Meter.Begin();
}

/// <summary>An integer field of a motion's state or input.</summary>
/// <param name="Name">The field's name in the game's struct.</param>
/// <param name="Type">The FlatBuffers type: byte, ubyte, short, ushort, int, uint, long or ulong.</param>
/// <param name="Offset">The field's offset in bytes.</param>
public sealed record MotionField(string Name, string Type, int Offset)
{
    internal int SizeBytes =>
        Type switch
        {
            "byte" or "ubyte" => 1,
            "short" or "ushort" => 2,
            "int" or "uint" => 4,
            _ => 8,
        };
}
