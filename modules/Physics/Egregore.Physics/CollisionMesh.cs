using System.Numerics;
using System.Runtime.InteropServices;

namespace Egregore.Physics;

/// <summary>
/// A convex hull, a mesh of triangles or a height field. List it in a <see cref="Level"/>, and place it with
/// <see cref="RigidBody.Of"/>. It is immutable.
/// </summary>
/// <remarks>Hulls are solid, and the fastest. Triangles have no inside, and stop things from both sides.</remarks>
public sealed class CollisionMesh
{
    /// <summary>The limit of a hull's points.</summary>
    public const int HullPointsMax = 1_024;

    /// <summary>The limit of triangles in one mesh, and in one level.</summary>
    public const int TrianglesMax = 65_536;

    private const float CoordinateMax = 4_096;
    private const double ThicknessMin = 0.01;

    // Rapier's errors grow with a triangle's size, so longer edges are split.
    private const int EdgeMax = 12;

    private readonly Vector3[] _vertices;
    private readonly int[] _indices;

    private CollisionMesh(string name, ReadOnlySpan<Vector3> vertices, int[] indices)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        CheckRange(name, vertices);
        var bounds = Aabb.Around(new Vec(vertices[0]), default);
        foreach (var vertex in vertices)
            bounds = bounds.With(Aabb.Around(new Vec(vertex), default));

        Name = name;
        _indices = indices;
        Id = Fnv.Add(Fnv.Start, MemoryMarshal.AsBytes(name.AsSpan())) | 1;
        Centre = ((bounds.Min + bounds.Max) * 0.5).ToPosition();
        // The margin covers the rounding of the centre and of the size.
        Size = Vec.Max(bounds.Grown(0.004).Max - bounds.Grown(0.004).Min, new Vec(0.1, 0.1, 0.1)).ToPosition();
        _vertices = Array.ConvertAll(vertices.ToArray(), vertex => (new Vec(vertex) - new Vec(Centre)).ToFloats());
    }

    /// <summary>Identifies it in its level, and in stored bodies.</summary>
    public string Name { get; }

    /// <summary>A hash of the name.</summary>
    public int Id { get; }

    /// <summary>The centre of its bounding box, in the coordinates of the vertices that it was made from.</summary>
    public Position Centre { get; }

    /// <summary>The size of its bounding box, in units.</summary>
    public Position Size { get; }

    /// <summary>The vertices, relative to <see cref="Centre"/>.</summary>
    public ReadOnlySpan<Vector3> Vertices => _vertices;

    /// <summary>Three vertices for each triangle; empty for a hull.</summary>
    public ReadOnlySpan<int> Indices => _indices;

    /// <summary>The smallest convex shape around some points.</summary>
    /// <param name="name">Unique in its level.</param>
    /// <param name="points">4 to 1,024 points that are not in one plane, in units.</param>
    /// <exception cref="ArgumentException">They do not meet these conditions.</exception>
    public static CollisionMesh Hull(string name, params ReadOnlySpan<Vector3> points) =>
        points.Length is < 4 or > HullPointsMax
            ? throw Invalid(name, $"has {points.Length} points; a hull needs 4 to {HullPointsMax}")
        : IsFlat(points) ? throw Invalid(name, "is flat, so it cannot be a hull; give it depth, or use triangles")
        : new(name, points, []);

    /// <summary>
    /// A surface of any form. Triangles with an edge of over 12 units are split, and count as several.
    /// </summary>
    /// <param name="name">Unique in its level.</param>
    /// <param name="vertices">In units.</param>
    /// <param name="indices">Three for each of 1 to 65,536 triangles.</param>
    /// <exception cref="ArgumentException">An index is out of range, or no triangle has an area.</exception>
    public static CollisionMesh Triangles(string name, ReadOnlySpan<Vector3> vertices, ReadOnlySpan<int> indices)
    {
        if (indices.Length % 3 != 0 || indices.Length > 3 * TrianglesMax || vertices.Length > 3 * TrianglesMax)
        {
            throw Invalid(
                name,
                $"has {indices.Length} indices; it needs three for each of 1 to {TrianglesMax} triangles"
            );
        }
        if (indices.IndexOfAnyExceptInRange(0, vertices.Length - 1) is >= 0 and var wrong)
            throw Invalid(name, $"has the index {indices[wrong]}, but only {vertices.Length} vertices");
        CheckRange(name, vertices);
        var (points, kept, middles) = (
            new List<Vector3>(vertices.ToArray()),
            new List<int>(),
            new Dictionary<(int, int), int>()
        );
        for (var i = 0; i < indices.Length; i += 3)
        {
            var corner = new Vec(vertices[indices[i]]);
            var normal = (new Vec(vertices[indices[i + 1]]) - corner).Cross(new Vec(vertices[indices[i + 2]]) - corner);
            if (normal.Length > 1e-8)
                Split(indices[i], indices[i + 1], indices[i + 2]);
        }

        return kept.Count > 0 ? new(name, [.. points], [.. kept]) : throw Invalid(name, "has no triangle with an area");

        // Halves the longest edge. Both triangles of an edge split it at the same point, so no crack opens.
        void Split(int a, int b, int c)
        {
            var (first, second, third) = (LengthOf(a, b), LengthOf(b, c), LengthOf(c, a));
            if (kept.Count >= 3 * TrianglesMax)
            {
                throw Invalid(
                    name,
                    $"is too large: it has over {TrianglesMax} triangles with edges of up to {EdgeMax} "
                        + "units. Use boxes for large, flat areas"
                );
            }
            if (Math.Max(first, Math.Max(second, third)) <= EdgeMax)
            {
                kept.AddRange([a, b, c]);
                return;
            }

            (a, b, c) =
                first >= second && first >= third ? (a, b, c)
                : second >= third ? (b, c, a)
                : (c, a, b);
            var edge = (Math.Min(a, b), Math.Max(a, b));
            if (middles.TryAdd(edge, points.Count))
                points.Add(((new Vec(points[a]) + new Vec(points[b])) * 0.5).ToFloats());
            Split(a, middles[edge], c);
            Split(middles[edge], b, c);
        }

        double LengthOf(int a, int b) => (new Vec(points[a]) - new Vec(points[b])).Length;
    }

    /// <summary>Terrain: a grid of heights, whose first point lies at x = 0 and z = 0.</summary>
    /// <param name="name">Unique in its level.</param>
    /// <param name="columns">The number of points along x, at least 2.</param>
    /// <param name="heights">
    /// In units, one row along x after the other: at least 2 rows, and 32,768 squares at most.
    /// </param>
    /// <param name="spacing">The distance between two points, in units.</param>
    /// <exception cref="ArgumentException">The heights are not such a grid.</exception>
    public static CollisionMesh HeightField(string name, int columns, ReadOnlySpan<float> heights, float spacing = 1)
    {
        if (columns < 2 || heights.Length % columns != 0 || heights.Length < 2 * columns)
            throw Invalid(name, $"has {heights.Length} heights, which are not 2 or more rows of {columns} columns");
        var vertices = new Vector3[heights.Length];
        List<int> indices = [];
        for (var i = 0; i < heights.Length; i++)
        {
            vertices[i] = new(i % columns * spacing, heights[i], i / columns * spacing);
            if (i % columns > 0 && i > columns)
                indices.AddRange([i - columns - 1, i - 1, i - columns, i - columns, i - 1, i]);
        }

        return Triangles(name, vertices, [.. indices]);
    }

    /// <summary>The triangles that may reach into a box around the mesh's centre; null if there is none.</summary>
    internal CollisionMesh? Within(in Aabb box)
    {
        if (_indices.Length == 0)
            return this;
        var (numbers, vertices, indices) = (new Dictionary<int, int>(), new List<Vector3>(), new List<int>());
        for (var i = 0; i < _indices.Length; i += 3)
        {
            var (a, b, c) = (Corner(i), Corner(i + 1), Corner(i + 2));
            for (var j = i; j < i + 3 && box.Meets(new Aabb(Vec.Min(a, Vec.Min(b, c)), Vec.Max(a, Vec.Max(b, c)))); j++)
            {
                if (numbers.TryAdd(_indices[j], vertices.Count))
                    vertices.Add(_vertices[_indices[j]]);
                indices.Add(numbers[_indices[j]]);
            }
        }

        return indices.Count == 0 ? null : new(this, [.. vertices], [.. indices]);

        Vec Corner(int index) => new(_vertices[_indices[index]]);
    }

    private CollisionMesh(CollisionMesh whole, Vector3[] vertices, int[] indices) =>
        (Name, _vertices, _indices) = (whole.Name, vertices, indices);

    private static void CheckRange(string name, ReadOnlySpan<Vector3> vertices)
    {
        foreach (var vertex in vertices)
        {
            if (new Vec(vertex).DistanceToBox(new Vec(CoordinateMax, CoordinateMax, CoordinateMax)) is not 0)
                throw Invalid(name, $"has the vertex {vertex}; each coordinate must be within {CoordinateMax}");
        }
    }

    /// <summary>Spans a tetrahedron between the farthest points, and measures its heights.</summary>
    private static bool IsFlat(ReadOnlySpan<Vector3> points)
    {
        var offsets = Array.ConvertAll(points.ToArray(), static point => new Vec(point));
        var origin = offsets[0];
        offsets = Array.ConvertAll(offsets, point => point - origin);
        for (var dimension = 0; dimension < 3; dimension++)
        {
            var farthest = offsets.MaxBy(static offset => offset.Length);
            if (farthest.Length < ThicknessMin)
                return true;
            var along = farthest.Normalized();
            offsets = Array.ConvertAll(offsets, offset => offset - (along * offset.Dot(along)));
        }

        return false;
    }

    private static ArgumentException Invalid(string name, string problem) => new($"The mesh '{name}' {problem}.");
}

/// <summary>The hash FNV-1a.</summary>
internal static class Fnv
{
    public const int Start = unchecked((int)2166136261);

    public static int Add(int hash, ReadOnlySpan<byte> bytes)
    {
        foreach (var one in bytes)
            hash = (hash ^ one) * 16777619;
        return hash;
    }
}
