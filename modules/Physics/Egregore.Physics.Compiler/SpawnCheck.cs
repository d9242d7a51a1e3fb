using System.Numerics;

namespace Egregore.Physics.Compiler;

/// <summary>Finds spawn points inside a solid or over nothing, by the faces on a vertical line through each.</summary>
internal sealed class SpawnCheck
{
    // Each one may test all triangles of the level, so further spawn points are not checked.
    private const int SpawnsMax = 256;

    // A character that is sunk into the ground by less than this gets out by itself. In units.
    private const float DepthMax = 0.25f;

    private readonly List<(string Place, Vector3 At)> _spawns = [];
    private readonly List<(string Name, Position Min, Position Max, IEnumerable<Vector3[]> Faces)> _solids = [];

    public void AddSpawn(string place, Vector3 feet) => _spawns.Add((place, feet with { Y = feet.Y + DepthMax }));

    public void AddSolid(string name, RigidBody body, IEnumerable<Vector3[]> faces) =>
        _solids.Add((name, body.Bounds.Min, body.Bounds.Max, faces.Where(face => face.Length == 3)));

    public void Report(Action<string> warn)
    {
        foreach (var (place, at) in _spawns.Take(SpawnsMax))
        {
            if (FindProblem(at) is { } problem)
                warn(place + problem);
        }
    }

    /// <summary>How far above a point a triangle is, and whether it faces up; null if it is not in line.</summary>
    private static (float Height, bool FacesUp)? Crossing(Vector3[] face, Vector3 at)
    {
        var (a, b, c) = (face[0] - at, face[1] - at, face[2] - at);
        var (u, v, w) = (Vector3.Cross(b, c).Y, Vector3.Cross(c, a).Y, Vector3.Cross(a, b).Y);
        var area = u + v + w;
        return Math.Abs(area) > 1e-6 && Math.Min(u / area, Math.Min(v / area, w / area)) > -1e-5
            ? (((u * a.Y) + (v * b.Y) + (w * c.Y)) / area, area > 0)
            : null;
    }

    private string? FindProblem(Vector3 at)
    {
        var hasGround = false;
        foreach (var (name, min, max, faces) in _solids)
        {
            if (at.X < min.X || at.X > max.X || at.Z < min.Z || at.Z > max.Z)
                continue;
            var crossings = faces.Select(face => Crossing(face, at)).Order().ToList();
            var (below, above) = (crossings.FindLast(one => one?.Height <= 0), crossings.Find(one => one?.Height > 0));
            if (below is { FacesUp: false } && above is { FacesUp: true })
                return $"It is inside '{name}'. Move it out, or flip that mesh's normals if it is a room.";
            hasGround |= below is not null;
        }

        return hasGround ? null : "There is no ground below it. Put it on a solid mesh.";
    }
}
