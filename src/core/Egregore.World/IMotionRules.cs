using System.ComponentModel;

namespace Egregore.World;

/// <summary>
/// What reducers and peers need to know of a game's motion. A state is the game's own fixed-size struct, as raw bytes.
/// Implementations are pure, allocate nothing and use only integers, so that all machines agree.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IMotionRules
{
    /// <summary>Bytes of one state; constant.</summary>
    int StateSizeBytes { get; }

    /// <summary>The struct at the start of a state, for <see cref="ReducerContext.State{TState}"/>.</summary>
    Type? StateType => null;

    /// <summary>Movement ticks a second.</summary>
    int TickRateHz { get; }

    /// <summary>
    /// Whether the game is flat: its places have x and y, and z is 0. Otherwise x and z lie on the ground, and y is the
    /// height.
    /// </summary>
    bool IsFlat => false;

    /// <summary>
    /// Tells these rules from earlier ones and from other games', the same on every machine. Players sign it with
    /// their steps, so steps that were honest under other rules prove nothing. It has to change whenever
    /// <see cref="CheckAnywhere"/> comes to reject what it let pass. Default 0.
    /// </summary>
    ushort Fingerprint => 0;

    /// <summary>
    /// The limit of lag compensation, in milliseconds, 0 to 1,000; see <c>ctx.SeenBySender</c>.
    /// Default 0: none.
    /// </summary>
    int RewindMs => 0;

    /// <summary>
    /// An upper bound of the distance that a player in this state moves in a tick, in 1/256 unit. The state is
    /// untrusted.
    /// </summary>
    int Reach(ReadOnlySpan<byte> state);

    /// <summary>Changes a state for <see cref="ReducerContext.Teleport"/>.</summary>
    void Teleport(Span<byte> state, Position destination) => throw Unsupported(this, nameof(Teleport));

    /// <summary>Changes a state for <see cref="ReducerContext.Push"/>. The velocity is in units per second.</summary>
    void Push(Span<byte> state, Position velocity) => throw Unsupported(this, nameof(Push));

    internal static NotSupportedException Unsupported(IMotionRules rules, string method) =>
        new($"A reducer called ctx.{method}, but {rules.GetType().Name} does not override {method}.");

    /// <summary>
    /// A tick begins: states are judged at this world time, milliseconds. For rules that forgive what others may not
    /// have heard yet.
    /// </summary>
    void BeginTick(long worldTimeMs) { }

    /// <summary>
    /// Where a state is. <paramref name="state"/> has <see cref="StateSizeBytes"/> bytes, of any content.
    /// </summary>
    Position Position(ReadOnlySpan<byte> state);

    /// <summary>
    /// Whether <paramref name="next"/> may follow <paramref name="previous"/>. The bytes are a stranger's: any content
    /// is met with a verdict.
    /// </summary>
    /// <param name="previous">The last state judged.</param>
    /// <param name="next">The state to judge.</param>
    /// <param name="ticks">Movement ticks from one to the other, at least 1: states get lost.</param>
    /// <param name="world">The tables in this client's cache.</param>
    Verdict Check(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks, Database world);

    /// <summary>
    /// Whether <paramref name="next"/> may follow <paramref name="previous"/> in any world at all. A rejection after
    /// one tick proves to everybody, at any time, that the owner of both states broke the rules.
    /// </summary>
    /// <param name="previous">The state before.</param>
    /// <param name="next">The state to judge.</param>
    /// <param name="ticks">Movement ticks from one to the other, at least 1.</param>
    /// <remarks>Honest programs ask it before they sign a state, so it must never reject what a step gives.</remarks>
    Verdict CheckAnywhere(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks) => Verdict.Ignore;
}
