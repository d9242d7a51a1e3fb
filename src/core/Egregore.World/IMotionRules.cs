using System.ComponentModel;

namespace Egregore.World;

/// <summary>
/// The rules of a game's motion states (position, aim: what its owner decides and every neighbour re-runs). States are
/// the game's own fixed-size struct as raw bytes. Implementations are pure, allocate nothing and use integers only, so
/// that truth, peers and tabs agree.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IMotionRules
{
    /// <summary>Bytes of one state; constant.</summary>
    int StateSizeBytes { get; }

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
    /// <param name="ticks">Movement ticks from one to the other, at least 1: states get lost, and truth sees a thinned
    /// stream.</param>
    /// <param name="world">The tables as this node knows them (truth's own, or a client's cache).</param>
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
