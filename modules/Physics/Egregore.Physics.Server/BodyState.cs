using System.Numerics;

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

    /// <summary>Whether its table has a contact method.</summary>
    public bool ReportsImpacts { get; init; }

    public bool IgnoresPlayers { get; init; }

    /// <summary>Whether some players may not see it: a hidden row, or a player under fog of war.</summary>
    public bool IsHidden { get; init; }

    /// <summary>Whether it represents a player, which is a sleeping body that never wakes.</summary>
    public bool IsPlayer { get; init; }

    /// <summary>The radius of its bounding sphere, in units.</summary>
    public float Reach => Shape == BodyShape.Box ? Half.Length() : Half.Y;

    public float Volume =>
        Shape == BodyShape.Box
            ? 8 * Half.X * Half.Y * Half.Z
            : MathF.PI * Half.X * Half.X * ((2 * Half.Y) - (2 * Half.X / 3));

    public float Mass => Density * Volume;

    public BodyState Asleep() => this with { Awake = false, Velocity = default, Spin = default };
}
