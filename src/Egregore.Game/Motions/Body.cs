using System.ComponentModel;

namespace Egregore;

/// <summary>
/// A field of a row that a built-in motion moves. <c>[Cell]</c>, <c>[Smooth]</c> and <c>[Precision]</c> apply to its
/// position. To teleport it, replace it with a new body.
/// </summary>
/// <example>
/// <code>
/// private static readonly TopDown Walk = new() { Speed = 8 };
///
/// [Table]
/// public partial record Hero([Key, Controlled] PeerId Player, [Cell, Smooth] Body Body);
///
/// [Step]
/// private Hero Move(Hero hero, Pad pad) => hero with { Body = Walk.Step(hero.Body, pad.Move) };
/// </code>
/// </example>
/// <param name="At">The position.</param>
/// <param name="Velocity">
/// Its momentum, in units per second. Set it to push the body. In 2D, it excludes walking, which has no inertia.
/// </param>
/// <param name="Memory">Belongs to the motion.</param>
public readonly record struct Body(
    Position At,
    Position Velocity = default,
    [property: EditorBrowsable(EditorBrowsableState.Never)] BodyMemory Memory = default
);

/// <summary>What a motion keeps between two steps of a <see cref="Body"/>, such as a path's next waypoint.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct BodyMemory(int A, int B, int C = 0, int D = 0, int E = 0)
{
    /// <summary>Packs the low 16 bits of two numbers.</summary>
    public static int Pair(int low, int high) => (ushort)low | (high << 16);
}
