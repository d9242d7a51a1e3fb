using Egregore.Modules;

namespace Egregore.Physics;

/// <summary>
/// A rigid body. A table whose record has a field of this type is simulated by the <see cref="PhysicsModule"/>. Create
/// one with <see cref="Box"/>, <see cref="Sphere"/> or <see cref="Capsule"/>, and change it like any other field.
/// </summary>
/// <remarks>
/// All methods give the same result on every machine. A reducer that writes a body with a value out of range fails with
/// an <see cref="ArgumentException"/> that names the value.
/// </remarks>
// Only the pose is smoothed: a change of velocity between two frames must not hold the drawn body back.
[ManagedField(typeof(BodyTables), nameof(At), nameof(Rotation))]
public readonly record struct RigidBody(
    Position At,
    Rotation Rotation,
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
    long MovedAtMs
)
{
    /// <summary>The limit of each coordinate, in units from the origin.</summary>
    public const int CoordinateMax = 500_000;

    // Pages take the layout from the order of these properties, which must be that of the parameters.

    /// <summary>
    /// The centre, within 500,000 units of the origin. Pages interpolate it. Setting it wakes the body.
    /// </summary>
    public Position At
    {
        get;
        init => (field, IsAsleep) = (value, false);
    } = At;

    /// <summary>The orientation. Pages interpolate it. Setting it wakes the body.</summary>
    public Rotation Rotation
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

    /// <summary>The width, height and depth before rotation, each 0.1 to 8 units. Setting it wakes the body.</summary>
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

    /// <summary>The corners of the smallest axis-aligned box that contains the body.</summary>
    public (Position Min, Position Max) Bounds
    {
        get
        {
            var (x, y, z) = new Collider(this).Reach;
            return (Position.At(At.X - x, At.Y - y, At.Z - z), Position.At(At.X + x, At.Y + y, At.Z + z));
        }
    }

    /// <summary>A box at rest. Its sides are 0.1 to 8 units; a 2D game leaves out the depth.</summary>
    public static RigidBody Box(Position at, double width, double height, double depth = 1) =>
        Create(BodyShape.Box, at, Position.At(width, height, depth));

    /// <summary>A sphere at rest, with a radius of 0.05 to 4 units.</summary>
    public static RigidBody Sphere(Position at, double radius) =>
        Create(BodyShape.Sphere, at, Position.At(2 * radius, 2 * radius, 2 * radius));

    /// <summary>An upright capsule at rest. Its height includes both caps, and is more than twice its radius.</summary>
    public static RigidBody Capsule(Position at, double radius, double height) =>
        Create(BodyShape.Capsule, at, Position.At(2 * radius, height, 2 * radius));

    /// <summary>The body after an impulse at its centre, which adds <c>impulse / Mass</c> to its velocity.</summary>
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

    /// <summary>The distance from a point to the body's surface, in units; 0 inside the body.</summary>
    public double DistanceTo(Position point) => new Collider(this).DistanceTo(point.X, point.Y, point.Z);

    /// <summary>Finds where a straight line first meets the body, within 1/32 unit; null if it does not.</summary>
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
    internal string? FindProblem()
    {
        var (shortest, longest) = (
            Math.Min(Size.X, Math.Min(Size.Y, Size.Z)),
            Math.Max(Size.X, Math.Max(Size.Y, Size.Z))
        );
        if (shortest < 0.099 || longest > 8)
            return $"its Size is {Size}; each side must be 0.1 to 8. Create it with RigidBody.Box, Sphere or Capsule";
        if (Shape > BodyShape.Capsule || (Shape == BodyShape.Capsule && Size.Y <= Size.X))
            return "it must be a box, a sphere, or a capsule that is taller than twice its radius";
        if (Math.Max(Math.Abs(At.X), Math.Max(Math.Abs(At.Y), Math.Abs(At.Z))) > CoordinateMax)
            return $"it is at {At}; each coordinate must be within {CoordinateMax} of 0";
        return Rotation.LengthSquared is not (> 0.8 and < 1.2) ? "its Rotation is not a quaternion of length 1"
            : Mass is not (>= 0.01f and <= 1_000)
                ? FormattableString.Invariant($"its Mass is {Mass}; it must be 0.01 to 1000")
            : Friction is not (>= 0 and <= 10)
                ? FormattableString.Invariant($"its Friction is {Friction}; it must be 0 to 10")
            : Bounce is not (>= 0 and <= 1) ? FormattableString.Invariant($"its Bounce is {Bounce}; it must be 0 to 1")
            : null;
    }

    /// <summary>The body with another pose and motion, and the same <see cref="Revision"/>.</summary>
    internal RigidBody With(Position at, Rotation rotation, Position velocity, Position spin, bool isAsleep) =>
        new(
            at,
            rotation,
            velocity,
            spin,
            Size,
            Mass,
            Friction,
            Bounce,
            Shape,
            IgnoresPlayers,
            isAsleep,
            Revision,
            MovedAtMs
        );

    private static RigidBody Create(BodyShape shape, Position at, Position size) =>
        new(at, Rotation.Identity, default, default, size, 1, 0.8f, 0, shape, false, false, 0, 0);

    private RigidBody Pushed(double x, double y, double z) =>
        With(
            At,
            Rotation,
            Position.At(Velocity.X + (x / Mass), Velocity.Y + (y / Mass), Velocity.Z + (z / Mass)),
            Spin,
            isAsleep: false
        );
}
