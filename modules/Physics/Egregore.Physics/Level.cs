using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.Physics.Internal;

namespace Egregore.Physics;

#pragma warning disable EGGAME107 // It reads the bytes of numbers that are validated, so none is NaN.

/// <summary>
/// The part of a 3D world that never moves: its ground and walls, spawn points and areas. Give it to a
/// <see cref="Character"/> or to the <see cref="PhysicsModule"/>. It is immutable, so keep it in a static field.
/// </summary>
public sealed class Level
{
    /// <summary>The limit of a level's solids. Merge further ones into meshes.</summary>
    public const int SolidsMax = 2_048;

    /// <summary>The limit of a level's meshes.</summary>
    public const int MeshesMax = 2_048;

    private const int SideMax = 8_192;
    private const double SquareUnits = 8;

    // A larger solid is tested in each query, instead of being listed in its squares.
    private const int SquaresMax = 256;

    private readonly Dictionary<int, CollisionMesh> _meshes = [];
    private readonly Dictionary<long, List<Solid>> _squares = [];
    private readonly List<Solid> _large = [];
    private readonly Solid[] _solids;

    /// <param name="solids">
    /// Its shapes, as in <c>RigidBody.Box(at, 40, 1, 40)</c>, with sides of up to 8,192 units. Only their poses,
    /// shapes, materials and layers count.
    /// </param>
    /// <param name="meshes">The meshes of the solids, and of the game's bodies.</param>
    /// <exception cref="ArgumentException">
    /// A solid is invalid, two meshes have one name, or there are too many.
    /// </exception>
    public Level(IEnumerable<RigidBody> solids, params IEnumerable<CollisionMesh> meshes)
    {
        (Solids, Meshes) = ([.. solids], [.. meshes]);
        var triangles = Meshes.Sum(static mesh => mesh.Indices.Length / 3);
        if (Solids.Count > SolidsMax || Meshes.Count > MeshesMax || triangles > CollisionMesh.TrianglesMax)
        {
            throw new ArgumentException(
                $"The level has {Solids.Count} solids, {Meshes.Count} meshes and {triangles} triangles; the limits are "
                    + $"{SolidsMax}, {MeshesMax} and {CollisionMesh.TrianglesMax}. Give it simpler colliders."
            );
        }

        foreach (var mesh in Meshes)
        {
            if (!_meshes.TryAdd(mesh.Id, mesh))
            {
                throw new ArgumentException(
                    $"The meshes '{_meshes[mesh.Id].Name}' and '{mesh.Name}' clash: rename one."
                );
            }
            Hash = Fnv.Add(Fnv.Add(Hash, MemoryMarshal.AsBytes(mesh.Vertices)), MemoryMarshal.AsBytes(mesh.Indices));
        }

        List<Solid> joined = [.. Solids.Select(SolidOf)];
        FlushBoxes.Join(joined, SideMax);
        joined.ForEach(Add);
        _solids = [.. joined];
    }

    /// <summary>Its shapes.</summary>
    public IReadOnlyList<RigidBody> Solids { get; }

    /// <summary>The meshes that its solids and the game's bodies can have.</summary>
    public IReadOnlyList<CollisionMesh> Meshes { get; }

    /// <summary>Where the feet of a new <see cref="Character"/> are put. Without any, at the origin.</summary>
    public IReadOnlyList<Position> Spawns { get; init; } = [];

    /// <summary>Its triggers. Return them from the game's <c>Areas</c>. Default: none.</summary>
    public IReadOnlyList<Area> Areas { get; init; } = [];

    /// <summary>The named empties, spawn points and areas of its glTF file.</summary>
    public IReadOnlyList<LevelObject> Markers { get; init; } = [];

    /// <summary>The bodies of its glTF file. They exist once the game inserts their rows.</summary>
    public IReadOnlyList<LevelObject> Bodies { get; init; } = [];

    /// <summary>
    /// Where NPCs walk. Only a glTF level has one, in a game with NPCs, and not in browsers. Otherwise all its paths
    /// are straight, so do not use it in predicted code.
    /// </summary>
    public INavMesh NavMesh => Walkable;

    internal NavMesh Walkable { get; init; } = new(null);

    internal static Level Empty { get; } = new([]);

    internal int Hash { get; private set; } = Fnv.Start;

    /// <summary>The height of its lowest point, or 0 if that is higher.</summary>
    internal double Bottom { get; private set; }

    internal CollisionMesh? MeshOf(in RigidBody body) =>
        body.MeshId == 0 ? null : _meshes.GetValueOrDefault(body.MeshId);

    /// <summary>Describes why a body cannot exist in this level; null if it can.</summary>
    internal string? FindProblem(in RigidBody body, int sideMax) =>
        body.FindProblem(sideMax)
        ?? (
            body.MeshId == 0 ? null
            : MeshOf(body) is not { } mesh ? "the game's Level does not list its mesh"
            : mesh.Size != body.Size ? $"its Size differs from that of its mesh '{mesh.Name}', which cannot be scaled"
            : body.IsDynamic && !mesh.Indices.IsEmpty
                ? $"its mesh '{mesh.Name}' is made of triangles; set IsKinematic, or use a hull"
            : null
        );

    /// <summary>Adds the solids that may reach into a box. Their order depends only on the box.</summary>
    internal void Collect(in Aabb box, List<Solid> found)
    {
        var (minX, minZ, maxX, maxZ) = SquaresOf(box);
        if ((maxX - minX + 1L) * (maxZ - minZ + 1L) > _solids.Length)
        {
            Collect(_solids, box, found);
            return;
        }

        Collect(CollectionsMarshal.AsSpan(_large), box, found);
        for (var x = minX; x <= maxX; x++)
        {
            for (var z = minZ; z <= maxZ; z++)
            {
                foreach (var solid in CollectionsMarshal.AsSpan(_squares.GetValueOrDefault(KeyOf(x, z))))
                {
                    // A solid counts only in the first square that it shares with the box.
                    if (
                        solid.Bounds.Meets(box)
                        && (x == minX || x == Square(solid.Bounds.Min.X))
                        && (z == minZ || z == Square(solid.Bounds.Min.Z))
                    )
                    {
                        found.Add(solid);
                    }
                }
            }
        }
    }

    private static void Collect(ReadOnlySpan<Solid> solids, in Aabb box, List<Solid> found)
    {
        foreach (var solid in solids)
        {
            if (solid.Bounds.Meets(box))
                found.Add(solid);
        }
    }

    private static int Square(double units) => Aabb.Floor(units / SquareUnits);

    private static (int MinX, int MinZ, int MaxX, int MaxZ) SquaresOf(in Aabb box) =>
        (Square(box.Min.X), Square(box.Min.Z), Square(box.Max.X), Square(box.Max.Z));

    private static long KeyOf(int x, int z) => (x * 1_000_003L) + z;

    private Solid SolidOf(RigidBody body, int index)
    {
        body = body with { IsKinematic = true, IsSensor = false, Velocity = default, Spin = default };
        if (FindProblem(body, SideMax) is { } problem)
            throw new ArgumentException($"Solid {index} of the level is invalid: {problem}.");
        var solid = new Solid();
        solid.Set(body, MeshOf(body), isFlat: false);
        solid.Shape = solid.Shape.Fixed() with { Groups = (solid.Shape.Groups & 0xFFFF) | (KernelBody.Walls << 16) };
        return solid;
    }

    private void Add(Solid solid)
    {
        Hash = Fnv.Add(Hash, MemoryMarshal.AsBytes(new ReadOnlySpan<KernelBody>(in solid.Shape)));
        Bottom = Math.Min(Bottom, solid.Bounds.Min.Y);
        var (minX, minZ, maxX, maxZ) = SquaresOf(solid.Bounds);
        if ((maxX - minX + 1) * (maxZ - minZ + 1) > SquaresMax)
        {
            _large.Add(solid);
            return;
        }

        for (var x = minX; x <= maxX; x++)
        {
            for (var z = minZ; z <= maxZ; z++)
            {
                if (!_squares.TryGetValue(KeyOf(x, z), out var solids))
                    _squares[KeyOf(x, z)] = solids = [];
                solids.Add(solid);
            }
        }
    }
}

/// <summary>A shape in the world, in the form that the kernel takes.</summary>
internal sealed class Solid
{
    public KernelBody Shape;
    public Aabb Bounds;
    public CollisionMesh? Mesh;

    public void Set(in RigidBody body, CollisionMesh? mesh, bool isFlat)
    {
        (Shape, Bounds, Mesh) = (KernelBody.Of(body, isFlat), new Collider(body).Bounds, mesh);
        if (isFlat)
            Bounds = new(new(Bounds.Min.X, Bounds.Min.Y, -1), new(Bounds.Max.X, Bounds.Max.Y, 1));
    }
}
