using System.Numerics;
using Egregore.Kernels.Work;

namespace Egregore.Kernels.Physics;

/// <summary>The input of <c>physics</c>, which simulates rigid bodies for a few steps in a new Rapier world.</summary>
public readonly ref struct PhysicsTask
{
    public const string KernelName = "physics";

    internal const int Version = 2;
    internal const int BodiesMax = 4096;
    internal const int PairsMax = 8192;
    internal const int ImpactsMax = 1024;
    private const int BoxesMax = 8192;
    private const int ImpulsesMax = 1024;
    private const int BlastsMax = 64;
    private const int JointsMax = 1024;
    private const int InputBytesMax = 4 << 20;
    private const float CoordinateMax = 8192;
    private const float PositionMax = 1 << 20;
    private const float SpeedMax = 1000;
    private const float ImpulseMax = 10_000_000;

    /// <summary>Parses an input.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public PhysicsTask(ReadOnlySpan<byte> bytes)
    {
        var reader = new LayoutReader(bytes);
        reader.I32("version", Version, Version);
        var settings = new PhysicsSettings
        {
            Steps = reader.I32("number of steps", 1, 128),
            StepSeconds = reader.F32("step", 0.0001f, 0.0667f),
            Gravity = reader.Vector("gravity", -SpeedMax, SpeedMax),
        };
        VoxelMetres = reader.F32("voxel's edge", 0.05f, 4);
        var friction = reader.F32("voxels' friction", 0, 10);
        reader.F32("voxels' restitution", 0, 1);
        var boxes = reader.I32("number of boxes", 0, BoxesMax);
        Bodies = new PhysicsBody[reader.I32("number of bodies", 1, BodiesMax)];
        var impulses = reader.I32("number of impulses", 0, ImpulsesMax);
        var blasts = reader.I32("number of blasts", 0, BlastsMax);
        var (pairs, impacts) = (
            reader.I32("limit of pairs", 0, PairsMax),
            reader.I32("limit of impacts", 0, ImpactsMax)
        );
        var mode = reader.I32("mode", 0, 3);
        var (joints, meshBytes) = (
            reader.I32("number of joints", 0, JointsMax),
            reader.I32("size of the meshes", 0, InputBytesMax)
        );
        Settings = settings with
        {
            StaticFriction = friction,
            PairsMax = pairs,
            ImpactsMax = impacts,
            IsPlanar = (mode & 1) != 0,
            HasOwnMaterials = (mode & 2) != 0,
        };
        Boxes = reader.Array<PhysicsBox>(boxes);
        var highestMesh = 0;
        for (var i = 0; i < Bodies.Length; i++)
            Bodies[i] = ReadBody(ref reader, ref highestMesh);
        Impulses = reader.Array<PhysicsImpulse>(impulses);
        Blasts = reader.Array<PhysicsBlast>(blasts);
        HasJoints = joints > 0;
        for (var i = 0; i < joints; i++)
            ReadJoint(ref reader, Bodies.Length);
        LayoutReader.InRange("body's mesh", highestMesh, 0, CountMeshes(reader.Array<byte>(meshBytes)));
        reader.End();
        foreach (var box in Boxes)
            LayoutReader.Require(box.MinX < box.MaxX && box.MinY < box.MaxY && box.MinZ < box.MaxZ, "A box is empty.");
        foreach (var (body, impulse, point) in Impulses)
        {
            LayoutReader.InRange("impulse's body", body, 0, Bodies.Length - 1);
            LayoutReader.InRange("impulse", impulse, -ImpulseMax, ImpulseMax);
            LayoutReader.InRange("impulse's point", point, -CoordinateMax, CoordinateMax);
        }

        foreach (var (centre, radius, strength) in Blasts)
        {
            LayoutReader.InRange("blast's centre", centre, -CoordinateMax, CoordinateMax);
            LayoutReader.InRange("blast's radius", radius, 0.01f, 256);
            LayoutReader.InRange("blast's strength", strength, 0, ImpulseMax);
        }
    }

    internal PhysicsSettings Settings { get; }

    internal bool HasJoints { get; }

    internal float VoxelMetres { get; }

    internal ReadOnlySpan<PhysicsBox> Boxes { get; }

    internal PhysicsBody[] Bodies { get; }

    internal ReadOnlySpan<PhysicsImpulse> Impulses { get; }

    internal ReadOnlySpan<PhysicsBlast> Blasts { get; }

    /// <summary>Encodes an input. Its voxels have an edge of one metre, and no restitution.</summary>
    /// <param name="settings">The task's header.</param>
    /// <param name="boxes">At most 8,192.</param>
    /// <param name="bodies">1 to 4,096.</param>
    /// <param name="impulses">At most 1,024.</param>
    /// <param name="blasts">At most 64.</param>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public static byte[] Encode(
        in PhysicsSettings settings,
        ReadOnlySpan<PhysicsBox> boxes,
        ReadOnlySpan<PhysicsBody> bodies,
        ReadOnlySpan<PhysicsImpulse> impulses = default,
        ReadOnlySpan<PhysicsBlast> blasts = default
    )
    {
        var writer = new LayoutWriter()
            .Write(Version, settings.Steps)
            .Write(settings.StepSeconds)
            .Write(settings.Gravity)
            .Write(1f, settings.StaticFriction, 0f)
            .Write(boxes.Length, bodies.Length, impulses.Length, blasts.Length, settings.PairsMax, settings.ImpactsMax)
            .Write(Bits(settings.IsPlanar, settings.HasOwnMaterials), 0, 0)
            .Write(boxes);
        foreach (var b in bodies)
        {
            writer.Write(Bits(b.IsAsleep, b.IsBall, b.IsImmovable, b.IsCapsule, b.ReportsImpacts));
            writer.Write(b.HalfExtents, b.Position).Write(b.Rotation).Write(b.LinearVelocity, b.AngularVelocity);
            writer.Write(b.Density, b.Friction, b.Restitution).Write(0, -1);
        }

        return writer.Write(impulses).Write(blasts).ToArray(bytes => new PhysicsTask(bytes));
    }

    internal static KernelManifest Manifest() =>
        new()
        {
            Name = KernelName,
            Version = Version,
            Hash = KernelModules.HashOf(KernelName),
            InputBytesMax = InputBytesMax,
            OutputBytesMax = PhysicsOutput.BytesMax,
            Invariant = new PhysicsInvariant(),
        };

    private static int Bits(params ReadOnlySpan<bool> flags)
    {
        var bits = 0;
        for (var i = 0; i < flags.Length; i++)
            bits |= flags[i] ? 1 << i : 0;
        return bits;
    }

    private static void ReadJoint(ref LayoutReader reader, int bodies)
    {
        var (first, second) = (reader.I32("joint's body", 0, bodies - 1), reader.I32("joint's other body", 0, bodies));
        LayoutReader.Require(first != second, "A joint connects a body to itself.");
        reader.I32("joint's locked axes", 0, 63);
        for (var i = 0; i < 19; i++)
            reader.F32("joint's value", -PositionMax, PositionMax);
    }

    /// <summary>It does not notice a flat hull, which the kernel refuses too.</summary>
    private static int CountMeshes(ReadOnlySpan<byte> bytes)
    {
        var (count, left) = (0, bytes.Length);
        for (var reader = new LayoutReader(bytes); left > 0; count++)
        {
            var (vertices, triangles) = (
                reader.I32("number of vertices", 3, left),
                reader.I32("number of triangles", 0, left)
            );
            for (var i = 0; i < vertices; i++)
                reader.Vector("vertex", -PositionMax, PositionMax);
            for (var i = 0; i < 3 * triangles; i++)
                reader.I32("index", 0, vertices - 1);
            left -= 8 + (12 * (vertices + triangles));
        }

        return count;
    }

    private static PhysicsBody ReadBody(ref LayoutReader reader, ref int highestMesh)
    {
        var flags = reader.I32("body's flags", 0, 255);
        var body = new PhysicsBody
        {
            IsAsleep = (flags & 1) != 0,
            IsBall = (flags & 2) != 0,
            IsImmovable = (flags & 4) != 0,
            IsCapsule = (flags & 8) != 0,
            ReportsImpacts = (flags & 16) != 0,
            HalfExtents = reader.Vector("half extent", 0.01f, CoordinateMax),
            Position = reader.Vector("position", -PositionMax, PositionMax),
            Rotation = new Quaternion(reader.Vector("rotation", -1.01f, 1.01f), reader.F32("rotation", -1.01f, 1.01f)),
            LinearVelocity = reader.Vector("velocity", -SpeedMax, SpeedMax),
            AngularVelocity = reader.Vector("angular velocity", -SpeedMax, SpeedMax),
            Density = reader.F32("density", 0.000001f, 10_000_000),
            Friction = reader.F32("friction", 0, 10),
            Restitution = reader.F32("restitution", 0, 1),
        };
        var mesh = reader.I32("body's mesh", 0, int.MaxValue);
        reader.I32("body's groups", int.MinValue, int.MaxValue);
        highestMesh = Math.Max(highestMesh, mesh);
        var half = body.HalfExtents;
        LayoutReader.InRange("rotation's squared length", body.Rotation.LengthSquared(), 0.98f, 1.02f);
        LayoutReader.Require(!body.IsAsleep || !body.IsImmovable, "An immovable body cannot be asleep.");
        LayoutReader.Require(!body.IsBall || half == new Vector3(half.X), "A ball's half extents must be equal.");
        LayoutReader.Require(
            !body.IsCapsule || (half.X == half.Z && half.Y > half.X),
            "A capsule must be round, and longest along y."
        );
        return body with { IsIrregular = (flags & (32 | 64)) != 0 || mesh > 0 };
    }
}
