using System.Numerics;
using Egregore.Physics.Internal;

namespace Egregore.Physics.Server;

/// <summary>A rigid body at one moment, in the form that the kernel takes.</summary>
internal readonly record struct BodyState
{
    /// <summary>Positions are integers, so that they are exact anywhere. This is the length of one unit.</summary>
    public const int BlockUnits = 4096;

    /// <summary>Identifies it while its world runs. Never sent to a helper.</summary>
    public ulong Id { get; init; }

    /// <summary>Counts the changes from outside, such as teleports. Physics starts again from such a state.</summary>
    public uint Touched { get; init; }

    public BodyShape Shape { get; init; }

    public bool Awake { get; init; }

    /// <summary>The centre, in 1/4096 unit.</summary>
    public int X { get; init; }

    public int Y { get; init; }

    public int Z { get; init; }

    public Quaternion Rotation { get; init; }

    /// <summary>In units a second.</summary>
    public Vector3 Velocity { get; init; }

    /// <summary>The angular velocity, in radians a second.</summary>
    public Vector3 Spin { get; init; }

    /// <summary>The half extents, in units.</summary>
    public Vector3 Half { get; init; }

    /// <summary>The mass of a cubic unit.</summary>
    public float Density { get; init; }

    public float Friction { get; init; }

    public float Bounce { get; init; }

    public float Damping { get; init; }

    public float SpinDamping { get; init; }

    /// <summary>Whether its table has a contact method.</summary>
    public bool ReportsImpacts { get; init; }

    /// <summary>See <see cref="KernelBody.Groups"/>. Null: it collides with everything.</summary>
    public uint? Groups { get; init; }

    public CollisionMesh? Mesh { get; init; }

    /// <summary>Whether it keeps its velocity. Sensors are kinematic too.</summary>
    public bool IsKinematic { get; init; }

    /// <summary>Whether a joint can name it. It may then turn without moving.</summary>
    public bool HasTag { get; init; }

    /// <summary>Whether an impact can move it.</summary>
    public bool CanYield => !IsKinematic && !IsPlayer;

    /// <summary>Whether some players may not see it: a hidden row, or a player under fog of war.</summary>
    public bool IsHidden { get; init; }

    /// <summary>Whether it represents a player, which is a sleeping body that never wakes.</summary>
    public bool IsPlayer { get; init; }

    /// <summary>For a character: the tagged body that it stands on, and where, relative to that body.</summary>
    public (ulong Body, Vector3 Offset)? Footing { get; init; }

    /// <summary>The radius of its bounding sphere, in units.</summary>
    public float Reach => Shape is BodyShape.Box or BodyShape.Mesh ? Half.Length() : Half.Y;

    public float Volume =>
        Shape is BodyShape.Box or BodyShape.Mesh
            ? 8 * Half.X * Half.Y * Half.Z
            : MathF.PI * Half.X * Half.X * ((2 * Half.Y) - (2 * Half.X / 3));

    public float Mass => Density * Volume;

    /// <summary>
    /// A character on the pose that its footing has by now, which is later than the one that it sees.
    /// </summary>
    public BodyState On(in BodyState ground)
    {
        var arm = Vector3.Transform(Footing!.Value.Offset, ground.Rotation);
        var shift = (arm + new Vector3(0, Half.Y, 0)) * BlockUnits;
        return this with
        {
            X = ground.X + (int)shift.X,
            Y = ground.Y + (int)shift.Y,
            Z = ground.Z + (int)shift.Z,
            Velocity = ground.Velocity + Vector3.Cross(ground.Spin, arm),
        };
    }

    public BodyState Asleep() => this with { Awake = false, Velocity = default, Spin = default };
}
