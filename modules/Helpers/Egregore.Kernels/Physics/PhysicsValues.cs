using System.Numerics;

namespace Egregore.Kernels.Physics;

/// <summary>
/// The header of a physics task. Units are metres, seconds and kilograms, and coordinates are relative to an origin
/// that the caller chooses.
/// </summary>
public readonly record struct PhysicsSettings()
{
    /// <summary>Steps to take: 1 to 128.</summary>
    public int Steps { get; init; } = 4;

    /// <summary>Length of a step, 0.0001 to 0.0667 s.</summary>
    public float StepSeconds { get; init; } = 1f / 60;

    /// <summary>Acceleration of gravity, each coordinate within 1000 m/s².</summary>
    public Vector3 Gravity { get; init; } = new(0, -9.81f, 0);

    /// <summary>Friction of the voxels, 0 to 10.</summary>
    public float StaticFriction { get; init; } = 0.5f;

    /// <summary>The maximum number of pairs of touching bodies that the output lists, 0 to 8,192.</summary>
    public int PairsMax { get; init; } = 4096;

    /// <summary>The maximum number of impacts that the output lists, 0 to 1,024.</summary>
    public int ImpactsMax { get; init; }

    /// <summary>Whether bodies move only along x and y, and turn only about z.</summary>
    public bool IsPlanar { get; init; }

    /// <summary>
    /// Whether a contact has the lesser friction and the greater restitution, instead of their means.
    /// </summary>
    public bool HasOwnMaterials { get; init; }
}

/// <summary>A static box of voxels. The upper corner is exclusive.</summary>
public readonly record struct PhysicsBox(short MinX, short MinY, short MinZ, short MaxX, short MaxY, short MaxZ);

/// <summary>A body before the first step.</summary>
public readonly record struct PhysicsBody()
{
    /// <summary>It sleeps until a moving body touches it. Its velocities are ignored.</summary>
    public bool IsAsleep { get; init; }

    /// <summary>It never moves, and its velocities are ignored. It excludes <see cref="IsAsleep"/>.</summary>
    public bool IsImmovable { get; init; }

    /// <summary>It is a ball, whose radius is each of <see cref="HalfExtents"/>.</summary>
    public bool IsBall { get; init; }

    /// <summary>
    /// It is a capsule along y, whose radius is the x and the z of <see cref="HalfExtents"/>, and less than their y. A
    /// body that is neither this nor a ball is a cuboid.
    /// </summary>
    public bool IsCapsule { get; init; }

    /// <summary>The output lists its impacts.</summary>
    public bool ReportsImpacts { get; init; }

    /// <summary>
    /// Whether it is kinematic, upright or a mesh, whose energy cannot be computed from these values.
    /// </summary>
    internal bool IsIrregular { get; init; }

    /// <summary>Half of its edges, 0.01 to 8192 m.</summary>
    public Vector3 HalfExtents { get; init; } = new(0.5f);

    /// <summary>Its centre, within 1,048,576 m.</summary>
    public Vector3 Position { get; init; }

    /// <summary>Its rotation, a quaternion whose length is within 1 % of 1.</summary>
    public Quaternion Rotation { get; init; } = Quaternion.Identity;

    /// <summary>Its linear velocity, within 1000 m/s.</summary>
    public Vector3 LinearVelocity { get; init; }

    /// <summary>Its angular velocity, within 1000 rad/s.</summary>
    public Vector3 AngularVelocity { get; init; }

    /// <summary>Mass of a cubic metre, 0.000001 to 10,000,000 kg.</summary>
    public float Density { get; init; } = 1;

    /// <summary>The coefficient of friction, 0 to 10.</summary>
    public float Friction { get; init; } = 0.5f;

    /// <summary>The coefficient of restitution, 0 to 1.</summary>
    public float Restitution { get; init; }

    /// <summary>Its volume times its density.</summary>
    public double Mass =>
        Density
        * (
            IsBall || IsCapsule
                ? Math.PI * HalfExtents.X * HalfExtents.X * ((2.0 * HalfExtents.Y) - (2.0 / 3 * HalfExtents.X))
                : 8.0 * HalfExtents.X * HalfExtents.Y * HalfExtents.Z
        );

    /// <summary>Its principal moments of inertia, for a mass of 1.</summary>
    internal Vector3 UnitInertia =>
        IsBall ? new Vector3(0.4f * HalfExtents.X * HalfExtents.X)
        : IsCapsule ? CapsuleInertia(HalfExtents.X, HalfExtents.Y - HalfExtents.X)
        : new Vector3(
            (HalfExtents.Y * HalfExtents.Y) + (HalfExtents.Z * HalfExtents.Z),
            (HalfExtents.X * HalfExtents.X) + (HalfExtents.Z * HalfExtents.Z),
            (HalfExtents.X * HalfExtents.X) + (HalfExtents.Y * HalfExtents.Y)
        ) / 3;

    // A cylinder of half height h, and the two halves of a ball.
    private static Vector3 CapsuleInertia(float r, float h)
    {
        var cylinder = h / (h + (2 * r / 3));
        var across =
            (cylinder * ((r * r / 4) + (h * h / 3))) + ((1 - cylinder) * ((0.4f * r * r) + (h * h) + (0.75f * h * r)));
        return new Vector3(across, r * r * (0.4f + (0.1f * cylinder)), across);
    }
}

/// <summary>A contact that stopped at least a fifth of an approach of 0.5 m/s or more.</summary>
/// <param name="Body">The index of a body with <see cref="PhysicsBody.ReportsImpacts"/>.</param>
/// <param name="Other">The index of the other body; -1 for voxels.</param>
/// <param name="Speed">The speed of the approach along the normal, in m/s.</param>
/// <param name="Normal">A unit vector that points from the other body to this one.</param>
public readonly record struct PhysicsImpact(int Body, int Other, float Speed, Vector3 Normal);

/// <summary>An impulse on one body before the first step.</summary>
/// <param name="Body">Its index.</param>
/// <param name="Impulse">N·s, each coordinate within 10,000,000.</param>
/// <param name="Point">The point of application, in the task's coordinates.</param>
public readonly record struct PhysicsImpulse(int Body, Vector3 Impulse, Vector3 Point);

/// <summary>A radial impulse before the first step. It falls linearly to zero at the radius.</summary>
/// <param name="Centre">In the task's coordinates.</param>
/// <param name="Radius">0.01 to 256 m.</param>
/// <param name="Strength">The impulse at the centre, 0 to 10,000,000 N·s.</param>
public readonly record struct PhysicsBlast(Vector3 Centre, float Radius, float Strength);

/// <summary>A body after the last step.</summary>
/// <param name="Position">Its centre.</param>
/// <param name="Rotation">A unit quaternion.</param>
/// <param name="LinearVelocity">m/s.</param>
/// <param name="AngularVelocity">rad/s.</param>
/// <param name="State">Whether it is asleep, touches voxels, or is slow.</param>
public readonly record struct PhysicsBodyResult(
    Vector3 Position,
    Quaternion Rotation,
    Vector3 LinearVelocity,
    Vector3 AngularVelocity,
    PhysicsBodyState State
);

/// <summary>A body's state after the last step.</summary>
[Flags]
public enum PhysicsBodyState
{
    /// <summary>It moves, and touches no voxel.</summary>
    None = 0,

    /// <summary>It slept through the task, or is immovable.</summary>
    Asleep = 1,

    /// <summary>It touches voxels.</summary>
    TouchesStatic = 2,

    /// <summary>
    /// After each step it was slower than 0.2 m/s and 0.3 rad/s. A body that stays this slow for some seconds may be
    /// put to sleep.
    /// </summary>
    Slow = 4,
}
