using System.ComponentModel;
using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.World;

namespace Egregore.Physics.Internal;

#pragma warning disable CS1591, CA1051 // The kernel's README describes these layouts, field by field.

[Flags]
[EditorBrowsable(EditorBrowsableState.Never)]
public enum KernelBodyKinds
{
    None = 0,
    Ball = 2,
    Immovable = 4,
    Capsule = 8,
    ReportsImpacts = 16,
    Kinematic = 32,
    Upright = 64,
    Stacked = 128,
}

/// <summary>A body in a call of the physics kernel.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
[StructLayout(LayoutKind.Sequential)]
public record struct KernelBody
{
    /// <summary>The collision group of players, after those of the layers and the walls.</summary>
    public const uint Players = 1 << 15;

    internal const uint Walls = 1 << 14;
    internal const uint Layers = Walls - 1;

    // In 2D, boxes and walls are so deep along z that the shortest way out of one is always within the plane.
    public const short HalfDepth = 8;

    private const double SpeedMax = 200;

    // Bodies meet a slightly smaller box, so that a player who pushes or stands on one does not press on it.
    private const double BoxSkin = 0.06;

    public KernelBodyKinds Kind;
    public Vector3 Half;
    public Vector3 At;
    public Quaternion Rotation;
    public Vector3 Velocity;
    public Vector3 Spin;
    public float Density;
    public float Friction;
    public float Bounce;
    public int Mesh;

    /// <summary>The groups that it belongs to, in the upper half, and those that it collides with.</summary>
    public uint Groups;

    /// <summary>Infinite for a kinematic body.</summary>
    internal readonly double Mass =>
        (Kind & KernelBodyKinds.Kinematic) != 0
            ? double.PositiveInfinity
            : Density * VolumeOf(new Vec(Half), (Kind & (KernelBodyKinds.Ball | KernelBodyKinds.Capsule)) != 0);

    public static KernelBody Of(in RigidBody body, bool isFlat)
    {
        var (half, at, turn) = (new Vec(body.Size) * 0.5, body.Centre, body.Rotation);
        var (velocity, spin) = body.IsAsleep ? default : (new Vec(body.Velocity), new Vec(body.Spin));
        half = body.Shape switch
        {
            BodyShape.Sphere => new(half.X, half.X, half.X),
            BodyShape.Capsule => new(half.X, half.Y, half.X),
            BodyShape.Box when isFlat => new(half.X, half.Y, HalfDepth),
            _ => half,
        };
        if (isFlat)
        {
            (at, turn, velocity, spin) = (
                new(at.X, at.Y, 0),
                new(0, 0, turn.Z, turn.W),
                new(velocity.X, velocity.Y, 0),
                new(0, 0, spin.Z)
            );
        }
        var kind =
            body.Shape == BodyShape.Sphere ? KernelBodyKinds.Ball
            : body.Shape == BodyShape.Capsule ? KernelBodyKinds.Capsule
            : 0;
        return new()
        {
            Kind = kind | (body.IsDynamic ? 0 : KernelBodyKinds.Kinematic),
            Half = half.ToFloats(),
            At = at.ToFloats(),
            Rotation = Physics.Rotation.Of(turn.Axis(), turn.W),
            Velocity = velocity.Limited(SpeedMax).ToFloats(),
            Spin = spin.Limited(SpeedMax).ToFloats(),
            Density = (float)Math.Max(1e-6, body.Mass / VolumeOf(half, isRound: kind != 0)),
            Friction = body.Friction,
            Bounce = body.Bounce,
            Groups = body.IsSensor ? 0 : GroupsOf(body),
        };
    }

    /// <summary>
    /// What bodies meet in place of a player. A <see cref="Character"/> is a capsule of the mass 1, which weighs on
    /// them and yields to them. Any other player is a box that nothing moves.
    /// </summary>
    public static KernelBody OfPlayer(ICollidingMotion motion, ReadOnlySpan<byte> state, bool isFlat)
    {
        if (motion is Character character)
            return character.AsBody(MemoryMarshal.Read<CharacterState>(state));
        var box = BoundsOf(motion.BoxOf(state)).Grown(-BoxSkin);
        var half = (box.Max - box.Min) * 0.5;
        return new()
        {
            Kind = KernelBodyKinds.Immovable,
            Half = (isFlat ? new(half.X, half.Y, HalfDepth) : half).ToFloats(),
            At = ((box.Min + box.Max) * 0.5).ToFloats(),
            Rotation = Quaternion.Identity,
            Density = 1,
            Groups = (Players << 16) | Layers,
        };
    }

    /// <summary>The body as an obstacle that does not move.</summary>
    public readonly KernelBody Fixed() => this with { Kind = Kind | KernelBodyKinds.Immovable };

    /// <summary>
    /// Lets the body pass through players if its centre is inside this one, as when it was just thrown. It would
    /// otherwise be ejected.
    /// </summary>
    public void PassIfInside(in KernelBody player)
    {
        if ((new Vec(At) - new Vec(player.At)).DistanceToBox(new Vec(player.Half)) == 0)
            Groups &= ~Players;
    }

    public static uint GroupsOf(in RigidBody body) =>
        (1u << (16 + body.Layer)) | (Layers & ~(uint)body.IgnoredLayers) | Walls | (body.IgnoresPlayers ? 0 : Players);

    internal static bool Collide(uint groups, uint others) =>
        ((groups >> 16) & others) != 0 && ((others >> 16) & groups) != 0;

    internal static Aabb BoundsOf(in Extent box) =>
        new(
            new Vec(box.MinX, box.MinY, box.MinZ) * (1.0 / Extent.PerUnit),
            new Vec(box.MaxX, box.MaxY, box.MaxZ) * (1.0 / Extent.PerUnit)
        );

    internal static double VolumeOf(Vec half, bool isRound) =>
        isRound ? Math.PI * half.X * half.X * ((2 * half.Y) - (2 * half.X / 3)) : 8 * half.X * half.Y * half.Z;
}

/// <summary>The header of a task of the physics kernel.</summary>
/// <param name="Steps">The solver's steps.</param>
/// <param name="StepSeconds">The duration of each.</param>
/// <param name="Gravity">The acceleration along -y.</param>
/// <param name="IsFlat">Whether bodies stay in the plane z = 0.</param>
/// <param name="ImpactsMax">The limit of the impacts in the output.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct KernelStep(int Steps, float StepSeconds, float Gravity, bool IsFlat, int ImpactsMax);
