using System.Buffers.Binary;
using System.Numerics;
using static Egregore.Kernels.Physics.PhysicsLayout;

namespace Egregore.Kernels.Physics;

/// <summary>A task's bytes, read in place.</summary>
public readonly ref struct PhysicsInput
{
    private readonly ReadOnlySpan<byte> _bytes;

    private PhysicsInput(ReadOnlySpan<byte> bytes) => _bytes = bytes;

    /// <summary>What all bodies share.</summary>
    public PhysicsSettings Settings =>
        new()
        {
            Steps = (int)Int(_bytes[4..]),
            StepSeconds = Float(_bytes[8..]),
            Gravity = Vector(_bytes[12..]),
            VoxelMetres = Float(_bytes[24..]),
            StaticFriction = Float(_bytes[28..]),
            StaticRestitution = Float(_bytes[32..]),
            PairsMax = (int)Int(_bytes[52..]),
            ImpactsMax = (int)Int(_bytes[56..]),
            IsPlanar = (Int(_bytes[60..]) & 1) != 0,
            HasOwnMaterials = (Int(_bytes[60..]) & 2) != 0,
        };

    /// <summary>Boxes of voxels.</summary>
    public int BoxCount => (int)Int(_bytes[36..]);

    /// <summary>Bodies.</summary>
    public int BodyCount => (int)Int(_bytes[40..]);

    /// <summary>Impulses.</summary>
    public int ImpulseCount => (int)Int(_bytes[44..]);

    /// <summary>Blasts.</summary>
    public int BlastCount => (int)Int(_bytes[48..]);

    /// <summary>Reads a task and checks all that the kernel checks.</summary>
    /// <returns>Null, or why the kernel would refuse it.</returns>
    public static string? Read(ReadOnlySpan<byte> bytes, out PhysicsInput input)
    {
        input = default;
        if (bytes.Length < Header || Int(bytes) != PhysicsLayout.Version)
            return "The header is not one of version 1";
        var read = new PhysicsInput(bytes);
        if (
            Int(bytes[36..]) > StaticsMax
            || Int(bytes[40..]) is 0 or > BodiesMax
            || Int(bytes[44..]) > ImpulsesMax
            || Int(bytes[48..]) > BlastsMax
            || Int(bytes[52..]) > PairsMax
            || Int(bytes[56..]) > ImpactsMax
        )
        {
            return "A count is out of bounds";
        }

        if (bytes.Length != PhysicsTask.SizeOf(read.BoxCount, read.BodyCount, read.ImpulseCount, read.BlastCount))
            return "The length is not what the counts say";
        if (Int(bytes[60..]) > 3)
            return "The mode is not known";
        if (!IsValid(read.Settings))
            return "A setting is out of bounds";
        for (var i = 0; i < read.BoxCount; i++)
        {
            var box = read.Box(i);
            if (box.MinX >= box.MaxX || box.MinY >= box.MaxY || box.MinZ >= box.MaxZ)
                return "A box is empty";
        }

        for (var i = 0; i < read.BodyCount; i++)
        {
            if (Int(read.BodyBytes(i)) > 127 || !IsValid(read.Body(i)))
                return "A body is out of bounds";
        }

        for (var i = 0; i < read.ImpulseCount; i++)
        {
            var impulse = read.Impulse(i);
            if (
                (uint)impulse.Body >= (uint)read.BodyCount
                || !Within(impulse.Impulse, ImpulseMax)
                || !Within(impulse.Point, CoordinateMax)
            )
            {
                return "An impulse is out of bounds";
            }
        }

        for (var i = 0; i < read.BlastCount; i++)
        {
            var blast = read.Blast(i);
            if (
                !Within(blast.Centre, CoordinateMax)
                || !Within(blast.Radius, 0.01f, 256)
                || !Within(blast.Strength, 0, ImpulseMax)
            )
            {
                return "A blast is out of bounds";
            }
        }

        input = read;
        return null;
    }

    /// <summary>A box of voxels.</summary>
    public PhysicsBox Box(int index)
    {
        var box = _bytes.Slice(Header + (index * Static), Static);
        return new PhysicsBox(
            BinaryPrimitives.ReadInt16LittleEndian(box),
            BinaryPrimitives.ReadInt16LittleEndian(box[2..]),
            BinaryPrimitives.ReadInt16LittleEndian(box[4..]),
            BinaryPrimitives.ReadInt16LittleEndian(box[6..]),
            BinaryPrimitives.ReadInt16LittleEndian(box[8..]),
            BinaryPrimitives.ReadInt16LittleEndian(box[10..])
        );
    }

    /// <summary>A body.</summary>
    public PhysicsBody Body(int index)
    {
        var body = BodyBytes(index);
        var flags = Int(body);
        return new PhysicsBody
        {
            IsAsleep = (flags & 1) != 0,
            IsBall = (flags & 2) != 0,
            IsImmovable = (flags & 4) != 0,
            IsCapsule = (flags & 8) != 0,
            ReportsImpacts = (flags & 16) != 0,
            IsPlayer = (flags & 32) != 0,
            IgnoresPlayers = (flags & 64) != 0,
            HalfExtents = Vector(body[4..]),
            Position = Vector(body[16..]),
            Rotation = Rotation(body[28..]),
            LinearVelocity = Vector(body[44..]),
            AngularVelocity = Vector(body[56..]),
            Density = Float(body[68..]),
            Friction = Float(body[72..]),
            Restitution = Float(body[76..]),
        };
    }

    /// <summary>An impulse.</summary>
    public PhysicsImpulse Impulse(int index)
    {
        var impulse = _bytes.Slice(PhysicsTask.SizeOf(BoxCount, BodyCount, index, 0), PhysicsLayout.Impulse);
        return new PhysicsImpulse((int)Int(impulse), Vector(impulse[4..]), Vector(impulse[16..]));
    }

    /// <summary>A blast.</summary>
    public PhysicsBlast Blast(int index)
    {
        var blast = _bytes.Slice(PhysicsTask.SizeOf(BoxCount, BodyCount, ImpulseCount, index), PhysicsLayout.Blast);
        return new PhysicsBlast(Vector(blast), Float(blast[12..]), Float(blast[16..]));
    }

    private ReadOnlySpan<byte> BodyBytes(int index) =>
        _bytes.Slice(PhysicsTask.SizeOf(BoxCount, index, 0, 0), PhysicsLayout.Body);

    private static bool IsValid(in PhysicsSettings settings) =>
        settings.Steps is >= 1 and <= StepsMax
        && Within(settings.StepSeconds, 0.0001f, 0.0667f)
        && Within(settings.Gravity, SpeedMax)
        && Within(settings.VoxelMetres, 0.05f, 4)
        && Within(settings.StaticFriction, 0, 10)
        && Within(settings.StaticRestitution, 0, 1);

    private static bool IsValid(in PhysicsBody body)
    {
        var half = body.HalfExtents;
        var turned = body.Rotation;
        return !(body.IsAsleep && body.IsImmovable)
            && Within(half.X, 0.01f, 64)
            && Within(half.Y, 0.01f, 64)
            && Within(half.Z, 0.01f, 64)
            && (!body.IsBall || (half.X == half.Y && half.X == half.Z))
            && (!body.IsCapsule || (!body.IsBall && half.X == half.Z && half.Y > half.X))
            && Within(body.Position, CoordinateMax)
            && Within(new Vector3(turned.X, turned.Y, turned.Z), 1.01f)
            && Within(turned.W, -1.01f, 1.01f)
            && Within(turned.LengthSquared(), 0.98f, 1.02f)
            && Within(body.LinearVelocity, SpeedMax)
            && Within(body.AngularVelocity, SpeedMax)
            && Within(body.Density, 0.000001f, 10_000_000)
            && Within(body.Friction, 0, 10)
            && Within(body.Restitution, 0, 1);
    }
}
