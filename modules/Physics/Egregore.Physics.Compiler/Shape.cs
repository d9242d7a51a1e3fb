using System.Numerics;

namespace Egregore.Physics.Compiler;

/// <summary>The cheapest collider that matches some triangles: a sphere, a box, a hull or the triangles.</summary>
internal sealed class Shape
{
    private const float StepsPerUnit = 4_096;
    private const float Tolerance = 0.004f;
    private const float SideMin = 0.1f;
    private const int SpherePointsMin = 42;

    /// <param name="name">The name for a mesh.</param>
    /// <param name="corners">Three for each triangle, anticlockwise as seen from the outside.</param>
    /// <param name="isConvex">Whether to fill any holes and dents.</param>
    public Shape(string name, IEnumerable<Vector3> corners, bool isConvex)
    {
        var numbers = new Dictionary<Vector3, int>();
        var welded = corners.Select(at => Vector3.Round(at * StepsPerUnit) / StepsPerUnit);
        Indices = [.. welded.Select(at => numbers.TryAdd(at, numbers.Count) ? numbers.Count - 1 : numbers[at])];
        Points = [.. numbers.OrderBy(pair => pair.Value).Select(pair => pair.Key)];
        var (min, max) = (Points.Aggregate(Vector3.Min), Points.Aggregate(Vector3.Max));
        var (centre, size) = ((min + max) / 2, max - min);
        var (radius, shortest) = (
            Math.Max(size.X, Math.Max(size.Y, size.Z)) / 2,
            Math.Min(size.X, Math.Min(size.Y, size.Z))
        );
        var isRound = Points.All(at => Math.Abs(Vector3.Distance(at, centre) - radius) < 0.02 * radius);
        isRound &= Points.Length >= SpherePointsMin && shortest >= Math.Max(SideMin, 1.85f * radius);
        var isBox = Cube.All(to => Points.Any(at => Vector3.Distance(at, centre + (to * size / 2)) <= Tolerance));
        isConvex = isConvex || (IsClosed() && Points.Length <= CollisionMesh.HullPointsMax && Faces.All(IsOutermost));
        if (isConvex && isRound)
            Body = RigidBody.Sphere(PositionOf(centre), radius);
        else if (isConvex && isBox && shortest >= SideMin - 0.001)
            Body = RigidBody.Box(PositionOf(centre), size.X, size.Y, size.Z);
        else if (isConvex)
            Body = RigidBody.Of(Mesh = CollisionMesh.Hull(name, Points));
        else
            Body = RigidBody.Of(Mesh = CollisionMesh.Triangles(name, Points, Indices));
    }

    /// <summary>The corners of the cube that Blender draws for an empty.</summary>
    public static IEnumerable<Vector3> Cube =>
        Enumerable.Range(0, 8).Select(i => (2 * new Vector3(i & 1, (i >> 1) & 1, i >> 2)) - Vector3.One);

    public Vector3[] Points { get; }

    public int[] Indices { get; }

    public RigidBody Body { get; }

    public CollisionMesh? Mesh { get; }

    public IEnumerable<Vector3[]> Faces => Indices.Select(i => Points[i]).Chunk(3);

    public static Position PositionOf(Vector3 point) => Position.At(point.X, point.Y, point.Z);

    public static Vector3 CrossOf(Vector3[] face) => Vector3.Cross(face[1] - face[0], face[2] - face[0]);

    private bool IsClosed()
    {
        var edges = Indices.Select((from, i) => (From: from, To: Indices[i - (i % 3) + ((i + 1) % 3)])).ToHashSet();
        return edges.All(edge => edges.Contains((edge.To, edge.From)));
    }

    /// <summary>Whether all points lie behind a face, and not all in its plane.</summary>
    private bool IsOutermost(Vector3[] face)
    {
        var normal = Vector3.Normalize(CrossOf(face));
        var heights = Array.ConvertAll(Points, at => Vector3.Dot(at - face[0], normal));
        return !float.IsFinite(normal.Length()) || (heights.Max() <= Tolerance && heights.Min() < -5 * Tolerance);
    }
}
