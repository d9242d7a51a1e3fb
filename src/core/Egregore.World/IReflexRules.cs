namespace Egregore.World;

/// <summary>What a check of one reflex state against the one before it says.</summary>
public enum VerdictKind : byte
{
    /// <summary>The rules allow the step.</summary>
    Accept = 0,

    /// <summary>The rules forbid the step; the reason says which.</summary>
    Reject = 1,

    /// <summary>Cannot be judged (a gap, a late state, terrain not known here); never held against a peer.</summary>
    Ignore = 2,
}

/// <summary>A verdict and, for a rejection, its reason.</summary>
public readonly record struct Verdict(VerdictKind Kind, string Reason)
{
    /// <summary>The rules allow the step.</summary>
    public static Verdict Accept { get; } = new(VerdictKind.Accept, "");

    /// <summary>Cannot be judged here.</summary>
    public static Verdict Ignore { get; } = new(VerdictKind.Ignore, "");

    /// <summary>The rules forbid the step.</summary>
    /// <param name="reason">A constant text that names the rule: verdicts are on a hot path and do not format.</param>
    public static Verdict Reject(string reason) => new(VerdictKind.Reject, reason);
}

/// <summary>A position in 1/256 block, or unit of the game: what all movement is counted in.</summary>
public readonly record struct ReflexPosition(int X, int Y, int Z)
{
    /// <summary>Whether another position is at most so far away, in 1/256 block.</summary>
    public bool IsWithin(int distance, ReflexPosition other)
    {
        long dx = Math.Abs((long)X - other.X),
            dy = Math.Abs((long)Y - other.Y),
            dz = Math.Abs((long)Z - other.Z);
        // Each alone first: the squares of the rest cannot overflow.
        return dx <= distance
            && dy <= distance
            && dz <= distance
            && (ulong)(dx * dx) + (ulong)(dy * dy) + (ulong)(dz * dz) <= (ulong)((long)distance * distance);
    }

    /// <summary>How far away a place is; all in whole blocks or units of the game.</summary>
    /// <remarks>The same on every machine: IEEE 754 rounds each of these operations exactly.</remarks>
    public double DistanceTo(double x, double y, double z = 0)
    {
        (var dx, var dy, var dz) = ((X / 256.0) - x, (Y / 256.0) - y, (Z / 256.0) - z);
        return Math.Sqrt((dx * dx) + (dy * dy) + (dz * dz));
    }
}

/// <summary>
/// The rules of a game's reflex states (position, aim: what its owner decides and every neighbour re-runs). States are
/// the game's own fixed-size struct as raw bytes. Implementations are pure, allocate nothing and use integers only, so
/// that truth, peers and tabs agree.
/// </summary>
public interface IReflexRules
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
    ReflexPosition Position(ReadOnlySpan<byte> state);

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
