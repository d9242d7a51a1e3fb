using System.Buffers;
using System.ComponentModel;
using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.World;

namespace Egregore.Physics.Internal;

#pragma warning disable EGGAME105, EGGAME108 // The buffers are emptied before each use, and only copy bytes.
#pragma warning disable EGGAME107 // The kernel gets the bytes of bodies and meshes that are validated.

/// <summary>
/// The input of one call of the physics kernel, whose README describes the layouts. A call is a pure function of it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Scene
{
    private const int Version = 2;
    private const int BodyBytes = 88;
    private const int QueryBytes = 48;
    private const int OutputHeaderBytes = 32;
    private const int CastCall = 0x51000002;
    private const int TouchCall = 0x51000003;
    private const int MoveCall = 0x51000004;

    // The friction of blocks. A contact has the lesser friction, which is then the body's own.
    private const float BlockFriction = 10;

    [ThreadStatic]
    private static Scene? s_scratch;

    private readonly List<(int Body, CollisionMesh Mesh)> _meshes = [];
    private readonly List<short> _blocks = [];
    private readonly List<KernelJoint> _joints = [];
    private readonly ArrayBufferWriter<byte> _input = new();

    // The first element is room for a query's header, so that a query copies nothing.
    private KernelBody[] _bodies = new KernelBody[32];

    /// <summary>The number of bodies.</summary>
    public int Count { get; private set; }

    /// <summary>The bodies, in the order in which they were added.</summary>
    public Span<KernelBody> Bodies => new(_bodies, 1, Count);

    internal ref KernelBody this[int index] => ref _bodies[index + 1];

    /// <summary>Room for a search.</summary>
    internal List<Solid> Found { get; } = [];

    /// <summary>Adds a body, and returns its index.</summary>
    public int Add(in KernelBody body, CollisionMesh? mesh = null)
    {
        if (Count + 1 == _bodies.Length)
            Array.Resize(ref _bodies, 2 * _bodies.Length);
        _bodies[Count + 1] = body;
        if (mesh is not null)
            _meshes.Add((Count, mesh));
        return Count++;
    }

    /// <summary>Adds a box of solid blocks, within 32,767 units of the origin.</summary>
    public void Add(in BlockBounds blocks, bool isFlat)
    {
        var (minZ, maxZ) = isFlat ? (-KernelBody.HalfDepth, KernelBody.HalfDepth) : (blocks.MinZ, blocks.MaxZ + 1);
        foreach (
            var edge in (ReadOnlySpan<int>)[blocks.MinX, blocks.MinY, minZ, blocks.MaxX + 1, blocks.MaxY + 1, maxZ]
        )
        {
            _blocks.Add(checked((short)edge));
        }
    }

    /// <summary>Adds a joint between two bodies, by their indices; -1 is the world.</summary>
    /// <param name="joint">The joint.</param>
    /// <param name="body">Its first body.</param>
    /// <param name="other">Its second body.</param>
    /// <param name="origin">The point of the world that is the scene's origin.</param>
    public void Add(in Joint joint, int body, int other, Position origin = default) =>
        _joints.Add(new KernelJoint(joint, body, other, origin));

    /// <summary>Adds the parts of a level within some blocks, whose lowest corner is the scene's origin.</summary>
    /// <remarks>A task carries only the near triangles, but <see cref="Run"/> caches whole meshes.</remarks>
    public void Add(Level level, in BlockBounds blocks, bool isFlat, bool isForTask = true)
    {
        var box = new Aabb(blocks).Grown(isFlat ? 1 : 0);
        Found.Reset();
        level.Collect(box, Found);
        foreach (var solid in Found)
        {
            var (at, back) = (new Vec(solid.Shape.At), solid.Shape.Rotation.Inverse());
            var reach = (box.Max - box.Min).Length / 2;
            var near = Aabb.Around(back.Rotate(((box.Min + box.Max) * 0.5) - at), default).Grown(reach);
            var mesh = isForTask ? solid.Mesh?.Within(near) : solid.Mesh;
            if (mesh is not null || solid.Mesh is null)
                Add(solid.Shape with { At = (at - new Aabb(blocks).Min).ToFloats() }, mesh);
        }
    }

    /// <summary>Encodes a task that any helper can compute, because it contains its meshes.</summary>
    public byte[] ToTask(in KernelStep step)
    {
        List<CollisionMesh> distinct = [.. _meshes.Select(static one => one.Mesh).Distinct()];
        var meshes = new ArrayBufferWriter<byte>();
        distinct.ForEach(mesh => Rapier.Write(mesh, meshes));
        foreach (var (body, mesh) in _meshes)
            this[body].Mesh = distinct.IndexOf(mesh) + 1;
        WriteTask(step, meshes.WrittenSpan);
        return _input.WrittenSpan.ToArray();
    }

    /// <summary>Computes a task's output on this thread. It is valid until the kernel's next call.</summary>
    /// <exception cref="InvalidOperationException">The kernel has failed.</exception>
    public ReadOnlySpan<byte> Run(scoped in KernelStep step)
    {
        var rapier = Rapier.With(this, _meshes);
        WriteTask(step, []);
        var input = MemoryMarshal.AsMemory(_input.WrittenMemory).Span;
        return rapier.Call(input, OutputHeaderBytes + (56 * Count) + (20 * step.ImpactsMax));
    }

    /// <summary>
    /// This thread's scene, emptied. It and its results are valid until the next call of this method.
    /// </summary>
    internal static Scene Begin()
    {
        var scene = s_scratch ??= new();
        scene.Clear();
        return scene;
    }

    internal void Clear()
    {
        Count = 0;
        _meshes.Reset();
        _blocks.Clear();
        _joints.Clear();
        Found.Reset();
    }

    /// <summary>Steps the bodies on this thread.</summary>
    internal ReadOnlySpan<BodyResult> Step(in KernelStep step, out ReadOnlySpan<Impact> impacts)
    {
        var output = Run(step)[OutputHeaderBytes..];
        impacts = MemoryMarshal.Cast<byte, Impact>(output[(56 * Count)..]);
        return MemoryMarshal.Cast<byte, BodyResult>(output[..(56 * Count)]);
    }

    /// <summary>The first body on a line; empty if there is none.</summary>
    internal ReadOnlySpan<RayResult> Cast(Vec from, Vec by) =>
        Query<RayResult>(
            new()
            {
                Call = CastCall,
                First = from.ToFloats(),
                Second = by.ToFloats(),
            }
        );

    /// <summary>The bodies that are within a distance of the first one.</summary>
    internal ReadOnlySpan<Touching> Touch(double distance) =>
        Query<Touching>(
            new()
            {
                Call = TouchCall,
                First = new((float)distance, 0, 0),
                Reach = ReachOfFirst(distance),
            }
        );

    /// <summary>
    /// Moves the first body as a character: out of immovable bodies and as others force it to, and then by itself.
    /// </summary>
    /// <param name="forced">Only walls and players stop this move.</param>
    /// <param name="own">Its own move.</param>
    /// <param name="slope">The angle of the steepest slope that it climbs, and its cosine.</param>
    /// <param name="stepHeight">The highest step that it climbs.</param>
    /// <param name="depth">How far below it to look for ground.</param>
    /// <param name="walls">The normals of what it has run into.</param>
    internal Moved Move(
        Vec forced,
        Vec own,
        Vector2 slope,
        double stepHeight,
        double depth,
        out ReadOnlySpan<Vector3> walls
    )
    {
        var output = Query<byte>(
            new(
                MoveCall,
                forced.ToFloats(),
                own.ToFloats(),
                slope,
                (float)stepHeight,
                (float)depth,
                ReachOfFirst(forced.Length + own.Length + depth)
            )
        );
        var moved = MemoryMarshal.Read<Moved>(output);
        walls = MemoryMarshal.Cast<byte, Vector3>(output[36..])[..moved.Walls];
        return moved;
    }

    private float ReachOfFirst(double travel) => (float)(this[0].Half.X + this[0].Half.Y + this[0].Half.Z + travel + 1);

    private ReadOnlySpan<T> Query<T>(QueryHeader header)
        where T : unmanaged
    {
        var input = MemoryMarshal.AsBytes(new Span<KernelBody>(_bodies, 0, Count + 1))[(BodyBytes - QueryBytes)..];
        MemoryMarshal.Write(input, header);
        return MemoryMarshal.Cast<byte, T>(Rapier.With(this, _meshes).Call(input, 256 + (32 * Count)));
    }

    private void WriteTask(in KernelStep step, ReadOnlySpan<byte> meshes)
    {
        _input.ResetWrittenCount();
        Write([Version, step.Steps]);
        Write([step.StepSeconds, 0, -step.Gravity, 0, 1, BlockFriction, 0]);
        Write([_blocks.Count / 6, Count, 0, 0, 0, step.ImpactsMax, step.IsFlat ? 3 : 2, _joints.Count, meshes.Length]);
        Write<short>(CollectionsMarshal.AsSpan(_blocks));
        Write<KernelBody>(Bodies);
        foreach (var joint in _joints)
            Write([joint with { Other = joint.Other < 0 ? Count : joint.Other }]);
        Write(meshes);
    }

    private void Write<T>(scoped ReadOnlySpan<T> values)
        where T : unmanaged
    {
        var bytes = MemoryMarshal.AsBytes(values);
        bytes.CopyTo(_input.GetSpan(bytes.Length));
        _input.Advance(bytes.Length);
    }

    internal readonly record struct BodyResult(
        Vector3 At,
        Quaternion Rotation,
        Vector3 Velocity,
        Vector3 Spin,
        int State
    );

    /// <summary>The other body is 65,535 for a block. The normal points at the first.</summary>
    internal readonly record struct Impact(ushort Body, ushort Other, float Speed, Vector3 Normal);

    internal readonly record struct RayResult(int Body, float Fraction, Vector3 Normal);

    /// <summary>The distance is negative if they overlap. The point and the normal are the other body's.</summary>
    internal readonly record struct Touching(int Body, float Distance, Vector3 Point, Vector3 Normal);

    /// <summary>The ground is the index of a body, or 0 if there is none.</summary>
    internal readonly record struct Moved(Vector3 At, int Ground, float Drop, Vector3 GroundNormal, int Walls);

    private readonly record struct QueryHeader(
        int Call,
        Vector3 First,
        Vector3 Second,
        Vector2 Slope,
        float StepHeight,
        float Depth,
        float Reach
    );

    private readonly record struct KernelJoint(
        int Body,
        int Other,
        int LockedAxes,
        Vector3 Anchor,
        Quaternion Frame,
        Vector3 OtherAnchor,
        Quaternion OtherFrame,
        Vector2 Limits,
        Vector3 Motor
    )
    {
        public KernelJoint(in Joint joint, int body, int other, Position origin)
            : this(
                body,
                other,
                joint.LockedAxes,
                new Vec(joint.Anchor).ToFloats(),
                joint.Frame,
                (new Vec(joint.OtherAnchor) - (other < 0 ? new Vec(origin) : default)).ToFloats(),
                joint.OtherFrame,
                new(joint.Min, joint.Max),
                new(joint.MotorSpeed, joint.Stiffness, joint.Damping)
            ) { }
    }
}
