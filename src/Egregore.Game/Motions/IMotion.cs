using System.ComponentModel;
using Egregore.Internal;
using Egregore.World;

namespace Egregore;

/// <summary>
/// A game's movement rules. The server computes every step with them, and clients run them for prediction. Derive from
/// <see cref="Motion{TState, TInput}"/> instead of implementing this.
/// </summary>
public interface IMotion : IMotionRules
{
    /// <summary>The fields of an input.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    IReadOnlyList<MotionField> InputFields { get; }

    /// <summary>The fields of a state, excluding the input at its end.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    IReadOnlyList<MotionField> StateFields { get; }

    /// <summary>Writes the spawn state of a new player.</summary>
    /// <param name="peer">A pseudonym of the player, which it cannot predict.</param>
    /// <param name="state">Receives <see cref="IMotionRules.StateSizeBytes"/> bytes.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    void Start(PeerId peer, Span<byte> state);

    /// <summary>Writes a joining player's stored state, or else its spawn state.</summary>
    /// <param name="peer">The player. <c>OnJoin</c> has not run yet.</param>
    /// <param name="world">The server's tables.</param>
    /// <param name="state">Receives <see cref="IMotionRules.StateSizeBytes"/> bytes.</param>
    /// <returns>The time that was passed to <see cref="Keep"/>; 0 for a spawn state.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    long Restore(PeerId peer, Database world, Span<byte> state);

    /// <summary>Stores a state: when the player leaves or is teleported, and periodically while it moves.</summary>
    /// <param name="transactor">Runs the reducer that stores it.</param>
    /// <param name="peer">The player.</param>
    /// <param name="state">Its newest state.</param>
    /// <param name="timeMs">The time of the state's tick.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    void Keep(Transactor transactor, PeerId peer, ReadOnlySpan<byte> state, long timeMs);

    /// <summary>Called once, when the game and its modules have registered everything.</summary>
    /// <param name="world">The game's definition.</param>
    /// <param name="modules">The game's modules; null in a browser that has not created them yet.</param>
    /// <exception cref="InvalidOperationException">A setting is invalid.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    void Complete(WorldBuilder world, IReadOnlyList<object>? modules) { }

    /// <summary>Writes the input that moves a player straight toward a point. Bots walk with it.</summary>
    /// <param name="state">The player's state.</param>
    /// <param name="target">The point.</param>
    /// <param name="input">Receives <see cref="IMotionRules.InputSizeBytes"/> bytes.</param>
    /// <exception cref="NotSupportedException">By default.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    void Steer(ReadOnlySpan<byte> state, Position target, Span<byte> input) => throw CannotSteer(this);

    /// <summary>
    /// Describes a square of one unit for the pathfinding of bots. A path climbs at most one unit from one square to
    /// the next, and drops at most three. By default, the ground is level and has no walls.
    /// </summary>
    /// <param name="step">The tables.</param>
    /// <param name="x">The square's column.</param>
    /// <param name="z">Its row: y in a flat game, and z otherwise.</param>
    /// <param name="nearHeight">Selects the floor where there are several. 0 in a flat game.</param>
    /// <returns>The height at which a player stands there, in units, or null for a wall.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    int? GroundHeight(in StepContext step, int x, int z, int nearHeight) => nearHeight;

    /// <summary>The navmesh on which bots walk, in place of <see cref="GroundHeight"/>. Default null.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    INavMesh? NavMesh => null;

    /// <summary>The motion that has the walls. See <see cref="Controls{TInput}.Terrain"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    IMotion Terrain => this;

    internal static NotSupportedException CannotSteer(IMotion motion) =>
        new($"A bot wants to walk, but {motion.GetType().Name} does not override Steer.");

    /// <summary>
    /// Interpolates the fields with <see cref="SmoothAttribute"/>, for drawing. By default, it changes nothing.
    /// </summary>
    /// <param name="previous">The earlier state.</param>
    /// <param name="fraction">0 at the earlier state, and 1 at the later one.</param>
    /// <param name="state">Holds the later state, and receives the state to draw.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    void Interpolate(ReadOnlySpan<byte> previous, double fraction, Span<byte> state) { }
}
