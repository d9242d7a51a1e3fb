using System.Numerics;
using Egregore.Physics.Internal;
using Egregore.Physics.Journal;

namespace Egregore.Physics.Server;

/// <summary>What the server knows of a body beyond its row.</summary>
internal sealed class BodyRecord(ulong id, TrackedBody tracked, Database db, Surroundings surroundings)
{
    private const int Shift = 4;
    private const float SpinMax = 200;

    public ulong Id => id;

    public TrackedBody Tracked => tracked;

    /// <summary>The row's body as physics has last seen it. A difference is a change by the game.</summary>
    public RigidBody Known { get; set; } = tracked.Body;

    /// <inheritdoc cref="BodyState.Touched"/>
    public uint Touched { get; set; }

    /// <summary>The game's changes of its velocity that the cascade has not received yet.</summary>
    public Func<BodyState, BodyState>? Kick { get; set; }

    /// <summary>The blocks around it while it is slow, and the hash of which of them were solid.</summary>
    public (BlockBounds Blocks, int Hash)? Ground { get; set; }

    /// <summary>Whether it belongs to this zone, and is not a copy of a neighbour's row.</summary>
    public bool IsLocal => IsLocalAs(tracked.Row);

    public static Vector3 Vector(Position value) => new((float)value.X, (float)value.Y, (float)value.Z);

    public static Position Rounded(Vector3 value) => Position.At(value.X, value.Y, value.Z);

    public static RawVector Raw(Vector3 value)
    {
        var rounded = Rounded(value);
        return new(rounded.RawX, rounded.RawY, rounded.RawZ);
    }

    /// <summary>The blocks that a body reaches into or leans on.</summary>
    public static BlockBounds BlocksOf(in RigidBody body, bool isFlat)
    {
        const int Margin = Position.RawPerUnit / 4;
        var (min, max) = body.Bounds;
        return new(
            Block(min.RawX - Margin),
            Block(min.RawY - Margin),
            isFlat ? 0 : Block(min.RawZ - Margin),
            Block(max.RawX + Margin),
            Block(max.RawY + Margin),
            isFlat ? 0 : Block(max.RawZ + Margin)
        );

        static int Block(int raw) => raw >> 8;
    }

    public static BodyMove MoveOf(in BodyState state, MoveKind kind, int keyBytes)
    {
        var rotation = Quaternion.Normalize(state.Rotation) * BodyTable.RotationOne;
        return new(
            new(Round(state.X), Round(state.Y), Round(state.Z)),
            Raw(state.Velocity),
            Raw(state.Spin),
            (short)MathF.Round(rotation.X),
            (short)MathF.Round(rotation.Y),
            (short)MathF.Round(rotation.Z),
            (short)MathF.Round(rotation.W),
            (ushort)keyBytes,
            kind
        );

        static int Round(int units) => (units + (1 << (Shift - 1))) >> Shift;
    }

    public bool IsLocalAs(object row) => tracked.Kind.IsLocal(db, row);

    /// <summary>The body as the cascade needs it: within the speed limit, and in 2D within the plane.</summary>
    public BodyState State(CascadeTuning tuning)
    {
        var body = tracked.Body;
        var (z, w) = (body.Rotation.Z, body.Rotation.W);
        var half = Vector(body.Size) / 2;
        var state = new BodyState
        {
            Id = id,
            Touched = Touched,
            Shape = body.Shape,
            Awake = !body.IsAsleep,
            X = body.At.RawX << Shift,
            Y = body.At.RawY << Shift,
            Z = tuning.IsFlat ? 0 : body.At.RawZ << Shift,
            Rotation = Quaternion.Normalize(
                !tuning.IsFlat ? body.Rotation
                : (z * z) + (w * w) > 0.01f ? new(0, 0, z, w)
                : Quaternion.Identity
            ),
            Half = body.Shape switch
            {
                BodyShape.Sphere => new(half.X),
                BodyShape.Capsule => half with { Z = half.X },
                BodyShape.Box when tuning.IsFlat => half with { Z = Math.Min(half.X, half.Y) },
                _ => half,
            },
            Friction = body.Friction,
            Bounce = body.Bounce,
            Damping = body.Damping,
            SpinDamping = body.SpinDamping,
            ReportsImpacts = tracked.Kind.HasContactMethod,
            Groups = body.IsSensor ? 0 : KernelBody.GroupsOf(body) & ~(tracked.StopsPlayers ? 0 : KernelBody.Players),
            Mesh = surroundings.MeshOf(body),
            IsKinematic = body.IsKinematic || body.IsSensor,
            HasTag = body.Tag != 0,
            IsHidden = tracked.Table.Definition.IsPrivate,
        };
        state = state with { Density = body.Mass / state.Volume };
        return body.IsAsleep ? state : Moving(state, Vector(body.Velocity), Vector(body.Spin), tuning);
    }

    /// <summary>An awake body with a velocity and a spin, within their limits.</summary>
    public static BodyState Moving(in BodyState state, Vector3 velocity, Vector3 spin, CascadeTuning tuning) =>
        state with
        {
            Awake = true,
            Velocity = ClampLength(tuning.IsFlat ? velocity with { Z = 0 } : velocity, tuning.SpeedMax),
            Spin = ClampLength(tuning.IsFlat ? new(0, 0, spin.Z) : spin, SpinMax),
        };

    public static Vector3 ClampLength(Vector3 value, float length) =>
        value.Length() > length ? value * (length / value.Length()) : value;
}
