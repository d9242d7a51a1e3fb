using System.ComponentModel;

namespace Egregore.World;

/// <summary>
/// What the <see cref="Simulation"/> needs to know about a game's motion. A state is the game's own fixed-size struct,
/// as raw bytes. Implementations are pure, allocate nothing and use only integers, so that all machines agree.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IMotionRules
{
    /// <summary>The constant size of one state, in bytes.</summary>
    int StateSizeBytes { get; }

    /// <summary>
    /// The constant size of one tick's input, in bytes. A state ends with the input that produced it.
    /// </summary>
    int InputSizeBytes { get; }

    /// <summary>The struct at the start of a state, for <see cref="ReducerContext.State{TState}"/>.</summary>
    Type? StateType => null;

    /// <summary>The struct of an input, which the steps of controlled rows take.</summary>
    Type? InputType => null;

    /// <summary>Whether a state begins with a position that is copied from the seat's controlled rows.</summary>
    bool FollowsRows => false;

    /// <summary>The number of motion ticks per second.</summary>
    int TickRateHz { get; }

    /// <summary>
    /// Whether the game is flat: its positions have x and y, and z is 0. Otherwise x and z lie on the ground, and y is
    /// the height.
    /// </summary>
    bool IsFlat => false;

    /// <summary>
    /// Distinguishes these rules from earlier versions. The server refuses a client with a different value, which would
    /// mispredict every step. Default 0.
    /// </summary>
    ushort Fingerprint => 0;

    /// <summary>
    /// The limit of lag compensation, in milliseconds, 0 to 1,000; see <c>ctx.SeenBySender</c>.
    /// Default 0: none.
    /// </summary>
    int RewindMs => 0;

    /// <summary>
    /// An upper bound on the distance that a player in this state moves in a tick, in 1/256 unit. The state is
    /// untrusted.
    /// </summary>
    int Reach(ReadOnlySpan<byte> state);

    /// <summary>Changes a state for <see cref="ReducerContext.Teleport"/>.</summary>
    void Teleport(Span<byte> state, Position destination) => throw Unsupported(this, nameof(Teleport));

    /// <summary>Changes a state for <see cref="ReducerContext.Push"/>. The velocity is in units per second.</summary>
    void Push(Span<byte> state, Position velocity) => throw Unsupported(this, nameof(Push));

    internal static NotSupportedException Unsupported(IMotionRules rules, string method) =>
        new(
            rules.FollowsRows
                ? $"A game with Controls has no body for ctx.{method}: change the player's row instead."
                : $"A reducer called ctx.{method}, but {rules.GetType().Name} does not override {method}."
        );

    /// <summary>
    /// Returns a state's position. <paramref name="state"/> has <see cref="StateSizeBytes"/> bytes, of any content.
    /// </summary>
    Position Position(ReadOnlySpan<byte> state);

    /// <summary>Simulates one tick.</summary>
    /// <param name="state">The previous state. It is untrusted and may have any content.</param>
    /// <param name="input">The player's input: <see cref="InputSizeBytes"/> untrusted bytes.</param>
    /// <param name="step">The tables, the player and the time.</param>
    /// <param name="next">Receives the next state.</param>
    void Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, in StepContext step, Span<byte> next);

    /// <summary>
    /// Writes the input of a player who holds nothing down. The server uses it when a player's inputs have stopped.
    /// Default: zeros.
    /// </summary>
    /// <param name="state">The previous state, for inputs that persist, such as a heading.</param>
    /// <param name="input">Receives <see cref="InputSizeBytes"/> bytes.</param>
    void Release(ReadOnlySpan<byte> state, Span<byte> input) => input.Clear();

    /// <summary>
    /// Whether inputs are orders that a player goes on carrying out after their release. Its client then sends inputs
    /// only when it gives an order, and twice a second while it moves. Default false.
    /// </summary>
    bool FollowsOrders => false;

    /// <summary>
    /// In a game that hides players, removes from a copy of a state what other players must not learn.
    /// </summary>
    void Conceal(Span<byte> state) { }

    /// <summary>Clears the bits of a changed state that differ between machines, such as its padding.</summary>
    void Normalize(Span<byte> state) { }

    /// <summary>
    /// Whether the motion opens its own, short scopes of the step budget. Other motions get a whole budget, because a
    /// step may have to generate terrain.
    /// </summary>
    internal bool MetersItself => false;
}
