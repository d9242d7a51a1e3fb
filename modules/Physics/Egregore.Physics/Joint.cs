using System.Numerics;
using Egregore.Modules;
using Egregore.Physics.Internal;
using Egregore.Protocol;

namespace Egregore.Physics;

/// <summary>What a <see cref="Joint"/> lets its body do.</summary>
public enum JointKind : byte
{
    /// <summary>Nothing: the two bodies move as one.</summary>
    Fixed = 0,

    /// <summary>Turn about one axis, as a door, a wheel or a seesaw does.</summary>
    Hinge = 1,

    /// <summary>Move along one axis, as a piston does.</summary>
    Slider = 2,

    /// <summary>Turn freely about one point, as a link of a chain does.</summary>
    Ball = 3,

    /// <summary>Move freely within a distance.</summary>
    Rope = 4,
}

/// <summary>
/// Connects a body to another one, or to the world. Each row of a table with a field of this type is a joint; delete
/// the row to break it. It names its bodies by their <see cref="RigidBody.Tag"/>, and does nothing while one is
/// missing.
/// </summary>
/// <remarks>Two bodies with a joint pass through each other, unless it is a rope.</remarks>
/// <param name="Kind">What the body can still do.</param>
/// <param name="Tag">The body.</param>
/// <param name="OtherTag">The other body; 0 for the world.</param>
/// <param name="Anchor">The joint's place, relative to the body.</param>
/// <param name="Frame">Turns the x axis into the joint's axis, relative to the body.</param>
/// <param name="OtherAnchor">The joint's place, relative to the other body or the world.</param>
/// <param name="OtherFrame">The same as <paramref name="Frame"/>, for the other body or the world.</param>
/// <param name="Min">
/// A hinge's lowest angle in radians, or a slider's lowest offset. No limits if it equals the next.
/// </param>
/// <param name="Max">The highest angle or offset; a rope's length.</param>
/// <param name="MotorSpeed">
/// The speed that <paramref name="Damping"/> drives a hinge or a slider to, per second.
/// </param>
/// <param name="Stiffness">A spring that returns a hinge or a slider to its first pose, per second squared.</param>
/// <param name="Damping">How fast a hinge or a slider reaches its motor's speed, per second; 0 for no friction.</param>
[ManagedField(typeof(JointTables))]
public readonly record struct Joint(
    JointKind Kind,
    int Tag,
    int OtherTag,
    Position Anchor,
    Quaternion Frame,
    Position OtherAnchor,
    Quaternion OtherFrame,
    float Min,
    float Max,
    float MotorSpeed,
    float Stiffness,
    float Damping
)
{
    private const int ValueMax = 100_000;

    /// <summary>Rapier's bits: the moves along x, y and z, and then the turns.</summary>
    internal int LockedAxes =>
        Kind switch
        {
            JointKind.Fixed => 0b111_111,
            JointKind.Hinge => 0b110_111,
            JointKind.Slider => 0b111_110,
            JointKind.Ball => 0b000_111,
            _ => 0,
        };

    /// <summary>Keeps a body in its pose relative to another one, or to the world if that is null.</summary>
    public static Joint Fixed(RigidBody body, RigidBody? other = null) =>
        Create(JointKind.Fixed, body, other, body.At, body.At, Position.At(1, 0));

    /// <summary>
    /// Lets a body turn about an axis through a pivot. Both are in world coordinates; in 2D, use the z axis.
    /// </summary>
    public static Joint Hinge(RigidBody body, Position pivot, Position axis, RigidBody? other = null) =>
        Create(JointKind.Hinge, body, other, pivot, pivot, axis);

    /// <summary>Lets a body move along an axis, which is in world coordinates.</summary>
    public static Joint Slider(RigidBody body, Position axis, RigidBody? other = null) =>
        Create(JointKind.Slider, body, other, body.At, body.At, axis);

    /// <summary>Lets a body swing about a pivot, which is in world coordinates.</summary>
    public static Joint Ball(RigidBody body, Position pivot, RigidBody? other = null) =>
        Create(JointKind.Ball, body, other, pivot, pivot, Position.At(1, 0));

    /// <summary>
    /// Keeps a body's centre at most as far from a point as it is now. The point moves with the other body.
    /// </summary>
    public static Joint Rope(RigidBody body, Position end, RigidBody? other = null) =>
        Create(JointKind.Rope, body, other, body.At, end, Position.At(1, 0)) with
        {
            Max = (float)body.At.DistanceTo(end),
        };

    /// <summary>Describes the first value that is out of range; null if there is none.</summary>
    internal string? FindProblem() =>
        Tag == 0 || Tag == OtherTag ? "each of its bodies needs a Tag of its own"
        : Kind > JointKind.Rope
        || Frame.Norm() is not (> 0.99 and < 1.01)
        || OtherFrame.Norm() is not (> 0.99 and < 1.01)
        || Math.Max(new Vec(Anchor).Length, new Vec(OtherAnchor).Length) > 2 * RigidBody.CoordinateMax
            ? "create it with Joint.Hinge or the like"
        : !(Min >= -ValueMax && Min <= Max && Max <= ValueMax && Math.Abs(MotorSpeed) <= ValueMax)
            ? $"Min must not exceed Max, and both and MotorSpeed must be within {ValueMax}"
        : this is not { Stiffness: >= 0 and <= ValueMax, Damping: >= 0 and <= ValueMax }
            ? $"Stiffness and Damping must be 0 to {ValueMax}"
        : MotorSpeed != 0 && Damping == 0 ? "a motor needs a Damping, such as 10"
        : null;

    private static Joint Create(
        JointKind kind,
        RigidBody body,
        RigidBody? other,
        Position at,
        Position otherAt,
        Position axis
    )
    {
        if (body.Tag == 0 || other?.Tag == 0 || axis == default)
            throw new ArgumentException("A joint needs bodies with a Tag other than 0, and an axis other than 0.");
        var along = new Vec(axis).Normalized();
        var frame = along.X == -1 ? new(0, 1, 0, 0) : Rotation.Of(Vec.Axis(0).Cross(along), 1 + along.X);
        var (back, otherBack) = (body.Rotation.Inverse(), other?.Rotation.Inverse() ?? Quaternion.Identity);
        return default(Joint) with
        {
            Kind = kind,
            Tag = body.Tag,
            OtherTag = other?.Tag ?? 0,
            Anchor = back.Rotate(new Vec(at) - body.Centre).ToPosition(),
            Frame = frame.Then(back),
            OtherAnchor = otherBack.Rotate(new Vec(otherAt) - (other?.Centre ?? default)).ToPosition(),
            OtherFrame = frame.Then(otherBack),
        };
    }
}
