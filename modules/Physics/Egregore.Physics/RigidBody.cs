using System.Numerics;
using Egregore.Modules;
using Egregore.Physics.Internal;

namespace Egregore.Physics;

/// <summary>
/// A rigid body. A table whose record has a field of this type is simulated by the <see cref="PhysicsModule"/>. Create
/// one with <see cref="Box"/>, <see cref="Sphere"/>, <see cref="Capsule"/> or <see cref="Of"/>, and change it like any
/// other field.
/// </summary>
/// <remarks>
/// All methods give the same result on every machine. A reducer that writes a body with a value out of range fails with
/// an <see cref="ArgumentException"/> that names the value.
/// <para>
/// While physics moves a body in a replicated world, clients get its <see cref="Rotation"/> within one degree, and 0
/// for <see cref="Velocity"/>, <see cref="Spin"/> and <see cref="Revision"/>. They get all of a body that is asleep,
/// kinematic, a sensor or not moved yet.
/// </para>
/// </remarks>
// Only the pose is smoothed: a change of velocity between two frames must not hold the drawn body back.
[ManagedField(typeof(BodyTables), nameof(At), nameof(Rotation))]
public readonly record struct RigidBody(
    Position At,
    Quaternion Rotation,
    Position Velocity,
    Position Spin,
    Position Size,
    float Mass,
    float Friction,
    float Bounce,
    BodyShape Shape,
    bool IgnoresPlayers,
    bool IsAsleep,
    byte Revision,
    long MovedAtMs,
    int MeshId,
    int Tag,
    int Fraction,
    ushort IgnoredLayers,
    byte Layer,
    bool IsKinematic,
    bool IsSensor,
    byte RestTicks,
    float Damping,
    float SpinDamping
)
{
    /// <summary>The limit of each coordinate, in units from the origin.</summary>
    public const int CoordinateMax = 500_000;

    /// <summary>The number of collision layers.</summary>
    public const int LayerCount = 14;

    private const int FractionBits = 10;
    private const double FinePerUnit = Position.RawPerUnit << FractionBits;

    // Pages take the layout from the order of these properties, which must be that of the parameters.

    /// <summary>
    /// The centre, within 500,000 units of the origin. Pages interpolate it. Setting it wakes the body.
    /// </summary>
    public Position At
    {
        get;
        init => (field, IsAsleep, Fraction) = (value, false, 0);
    } = At;

    /// <summary>The orientation. Pages interpolate it. Setting it wakes the body.</summary>
    public Quaternion Rotation
    {
        get;
        init => (field, IsAsleep) = (value, false);
    } = Rotation;

    /// <summary>In units a second. Setting it wakes the body. To add to it, use <see cref="Push"/>.</summary>
    public Position Velocity
    {
        get;
        init => (field, IsAsleep, Revision) = (value, false, (byte)(Revision + 1));
    } = Velocity;

    /// <summary>
    /// The angular velocity in radians a second; in 2D, only its z counts. Setting it wakes the body.
    /// </summary>
    public Position Spin
    {
        get;
        init => (field, IsAsleep, Revision) = (value, false, (byte)(Revision + 1));
    } = Spin;

    /// <summary>
    /// The width, height and depth before rotation, each 0.1 to 8 units, or to 32 if it is kinematic. Setting it wakes
    /// the body.
    /// </summary>
    public Position Size
    {
        get;
        init => (field, IsAsleep) = (value, false);
    } = Size;

    /// <summary>The mass, 0.01 to 1,000; default 1. A player pushes a body of mass 1 at half its own speed.</summary>
    public float Mass { get; init; } = Mass;

    /// <summary>
    /// The friction, 0 to 10; default 0.8. A contact has the lesser friction of its two bodies. Without gravity in 2D,
    /// the floor slows a body by ten times this many units a second squared.
    /// </summary>
    public float Friction { get; init; } = Friction;

    /// <summary>
    /// The share of its speed that a body keeps in an impact (restitution), 0 to 1; default 0. A contact has the
    /// greater value of its two bodies.
    /// </summary>
    public float Bounce { get; init; } = Bounce;

    /// <summary>The shape.</summary>
    public BodyShape Shape { get; init; } = Shape;

    /// <summary>Whether players and the body pass through each other. Default false.</summary>
    public bool IgnoresPlayers { get; init; } = IgnoresPlayers;

    /// <summary>Whether it is at rest, and costs nothing. Set it to false to wake the body.</summary>
    public bool IsAsleep { get; init; } = IsAsleep;

    /// <summary>
    /// Changes when a reducer sets the velocity or the spin. This lets physics distinguish that from a push.
    /// </summary>
    public byte Revision { get; private init; } = Revision;

    /// <summary>
    /// The server's time when physics last moved the body or put it to sleep, in milliseconds; else 0.
    /// </summary>
    public long MovedAtMs { get; internal init; } = MovedAtMs;

    /// <summary>The <see cref="CollisionMesh.Id"/> of its shape; 0 for the other shapes.</summary>
    public int MeshId { get; private init; } = MeshId;

    /// <summary>The number by which a <see cref="Joint"/> names it. Give each body its own. Default 0: none.</summary>
    public int Tag { get; init; } = Tag;

    /// <summary>In a rollback room: what <see cref="At"/> lacks in precision, as ten bits for each axis.</summary>
    public int Fraction { get; private init; } = Fraction;

    /// <summary>
    /// A bit for each layer that it passes through, as in <c>1 &lt;&lt; 3</c> for layer 3. Two bodies collide only if
    /// neither ignores the other's layer. Default 0.
    /// </summary>
    public ushort IgnoredLayers { get; init; } = IgnoredLayers;

    /// <summary>Its collision layer, 0 to 13. Default 0.</summary>
    public byte Layer { get; init; } = Layer;

    /// <summary>
    /// Whether it keeps its velocity and spin until the game changes them, as a moving platform does. It pushes other
    /// bodies, and nothing stops it. Default false.
    /// </summary>
    public bool IsKinematic { get; init; } = IsKinematic;

    /// <summary>
    /// Whether it stops nothing, and only reports the players and awake bodies inside it to its contact method, in each
    /// tick. A sensor is always kinematic. Default false.
    /// </summary>
    public bool IsSensor { get; init; } = IsSensor;

    /// <summary>In a rollback room: for how many ticks it has barely moved.</summary>
    public byte RestTicks { get; internal init; } = RestTicks;

    /// <summary>The drag, as the rate per second at which the velocity decays, 0 to 100. Default 0.</summary>
    public float Damping { get; init; } = Damping;

    /// <summary>The same for the spin. Default 0.8, so that a rolling ball comes to rest.</summary>
    public float SpinDamping { get; init; } = SpinDamping;

    /// <summary>The corners of the smallest axis-aligned box that contains the body; for a mesh, its box.</summary>
    public (Position Min, Position Max) Bounds
    {
        get
        {
            var bounds = new Collider(this).Bounds;
            return (bounds.Min.ToPosition(), bounds.Max.ToPosition());
        }
    }

    internal bool IsDynamic => !IsKinematic && !IsSensor;

    /// <summary>
    /// Whether its pose comes from the solver. Only such a rotation is rounded: a kinematic body may be so large that
    /// an error of a degree would shake its riders.
    /// </summary>
    internal bool IsMovedBySolver => IsDynamic && MovedAtMs != 0;

    /// <summary>Whether clients get all of it.</summary>
    internal bool IsSentExactly => IsAsleep || !IsMovedBySolver;

    /// <summary>The centre with its <see cref="Fraction"/>.</summary>
    internal Vec Centre => new(Fine(At.RawX, 22), Fine(At.RawY, 12), Fine(At.RawZ, 2));

    /// <summary>
    /// A body at rest with the shape of a mesh, which the game's <see cref="Level"/> must list. Only a kinematic body
    /// can be a mesh of triangles.
    /// </summary>
    /// <param name="mesh">The shape.</param>
    /// <param name="origin">Where the origin of its vertices lies. <see cref="At"/> is the centre of its box.</param>
    public static RigidBody Of(CollisionMesh mesh, Position origin = default) =>
        Create(BodyShape.Mesh, (new Vec(origin) + new Vec(mesh.Centre)).ToPosition(), mesh.Size) with
        {
            MeshId = mesh.Id,
        };

    /// <summary>A box at rest. Its sides are 0.1 to 8 units; a 2D game leaves out the depth.</summary>
    public static RigidBody Box(Position at, double width, double height, double depth = 1) =>
        Create(BodyShape.Box, at, Position.At(width, height, depth));

    /// <summary>A sphere at rest, with a radius of 0.05 to 4 units.</summary>
    public static RigidBody Sphere(Position at, double radius) =>
        Create(BodyShape.Sphere, at, Position.At(2 * radius, 2 * radius, 2 * radius));

    /// <summary>An upright capsule at rest. Its height includes both caps, and is more than twice its radius.</summary>
    public static RigidBody Capsule(Position at, double radius, double height) =>
        Create(BodyShape.Capsule, at, Position.At(2 * radius, height, 2 * radius));

    /// <summary>
    /// The body after an impulse at its centre, which adds <c>impulse / Mass</c> to its velocity. Kinematic bodies and
    /// sensors ignore impulses.
    /// </summary>
    public RigidBody Push(Position impulse) => Pushed(impulse.X, impulse.Y, impulse.Z);

    /// <summary>
    /// The body after an impulse away from a point, as from an explosion. At the point itself, it goes along x.
    /// </summary>
    public RigidBody PushFrom(Position point, double impulse) =>
        At.DistanceTo(point) is > 0 and var distance
            ? Pushed(
                (At.X - point.X) * impulse / distance,
                (At.Y - point.Y) * impulse / distance,
                (At.Z - point.Z) * impulse / distance
            )
            : Pushed(impulse, 0, 0);

    /// <summary>
    /// The distance from a point to the body's surface, in units; 0 inside. A mesh counts as its box.
    /// </summary>
    public double DistanceTo(Position point) => new Collider(this).DistanceTo(point.X, point.Y, point.Z);

    /// <summary>
    /// Finds where a straight line first meets the body, within 1/32 unit; null if it does not. A mesh counts as its
    /// box. <see cref="Rays.Raycast"/> tests the whole world, and is exact.
    /// </summary>
    public Position? Raycast(Position from, Position to)
    {
        const double StepMin = 1.0 / 32;
        var (collider, length) = (new Collider(this), from.DistanceTo(to));
        for (var travelled = 0.0; travelled <= length; )
        {
            var t = length > 0 ? travelled / length : 0;
            var (x, y, z) = (
                from.X + ((to.X - from.X) * t),
                from.Y + ((to.Y - from.Y) * t),
                from.Z + ((to.Z - from.Z) * t)
            );
            var distance = collider.DistanceTo(x, y, z);
            if (distance < 1.0 / Position.RawPerUnit)
                return Position.At(x, y, z);
            travelled += Math.Max(distance, StepMin);
        }

        return null;
    }

    /// <summary>Describes the first value that is out of range; null if there is none.</summary>
    internal string? FindProblem(int sideMax)
    {
        var (shortest, longest) = (
            Math.Min(Size.X, Math.Min(Size.Y, Size.Z)),
            Math.Max(Size.X, Math.Max(Size.Y, Size.Z))
        );
        if (shortest < 0.099 || longest > sideMax)
            return $"its Size is {Size}; each side must be 0.1 to {sideMax}. Create it with RigidBody.Box or the like";
        if (
            Shape > BodyShape.Mesh
            || Shape == BodyShape.Mesh != (MeshId != 0)
            || (Shape == BodyShape.Capsule && Size.Y <= Size.X)
        )
        {
            return "it must be a box, a sphere, a mesh, or a capsule that is taller than twice its radius";
        }
        if (Math.Max(Math.Abs(At.X), Math.Max(Math.Abs(At.Y), Math.Abs(At.Z))) > CoordinateMax)
            return $"it is at {At}; each coordinate must be within {CoordinateMax} of 0";
        if (Layer >= LayerCount)
            return $"its Layer is {Layer}; it must be 0 to {LayerCount - 1}";
        if (Rotation.Norm() is not (> 0.8 and < 1.2))
            return "its Rotation is not a quaternion of length 1";
        return Check(nameof(Mass), Mass, 0.01f, 1_000)
            ?? Check(nameof(Friction), Friction, 0, 10)
            ?? Check(nameof(Bounce), Bounce, 0, 1)
            ?? Check(nameof(Damping), Damping, 0, 100)
            ?? Check(nameof(SpinDamping), SpinDamping, 0, 100);

        static string? Check(string name, float value, float min, float max) =>
            value >= min && value <= max
                ? null
                : FormattableString.Invariant($"its {name} is {value}; it must be {min} to {max}");
    }

    /// <summary>The body with another pose and motion, and the same <see cref="Revision"/>.</summary>
    internal RigidBody With(Position at, Quaternion rotation, Position velocity, Position spin, bool isAsleep) =>
        this with
        {
            At = at,
            Rotation = rotation,
            Velocity = velocity,
            Spin = spin,
            IsAsleep = isAsleep,
            Revision = Revision,
            Fraction = at == At ? Fraction : 0,
        };

    /// <summary>The body with another <see cref="Centre"/>. It stays asleep.</summary>
    internal RigidBody WithCentre(Vec centre)
    {
        var (x, y, z) = (ToFine(centre.X), ToFine(centre.Y), ToFine(centre.Z));
        const int Mask = (1 << FractionBits) - 1;
        return this with
        {
            At = Position.FromRaw(Raw(x), Raw(y), Raw(z)),
            Fraction = (int)((x & Mask) | ((y & Mask) << FractionBits) | ((z & Mask) << (2 * FractionBits))),
            IsAsleep = IsAsleep,
        };

        static long ToFine(double units) => DeterministicMath.ToLong(Math.Round(units * FinePerUnit));

        static int Raw(long fine) => (int)((fine + (1 << (FractionBits - 1))) >> FractionBits);
    }

    private static RigidBody Create(BodyShape shape, Position at, Position size) =>
        default(RigidBody) with
        {
            Shape = shape,
            At = at,
            Rotation = Quaternion.Identity,
            Size = size,
            Mass = 1,
            Friction = 0.8f,
            SpinDamping = 0.8f,
        };

    private double Fine(int raw, int shift) =>
        (((long)raw << FractionBits) + ((Fraction << shift) >> 22)) / FinePerUnit;

    private RigidBody Pushed(double x, double y, double z) =>
        !IsDynamic
            ? this
            : With(
                At,
                Rotation,
                Position.At(Velocity.X + (x / Mass), Velocity.Y + (y / Mass), Velocity.Z + (z / Mass)),
                Spin,
                isAsleep: false
            );
}
