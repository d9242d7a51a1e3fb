using Egregore.Internal;
using Egregore.Physics.Internal;

namespace Egregore.Physics;

/// <summary>
/// The convex polygons that Recast has baked. A* finds a corridor of them, and the funnel algorithm (Lee and Preparata,
/// 1984) the shortest line through it. Without polygons, all ground is open.
/// </summary>
internal sealed class NavMesh : INavMesh
{
    private const int SquareUnits = 4;

    private readonly Polygon[] _polygons = [];

    // Each square lists the polygons within a unit of it.
    private readonly Dictionary<(int X, int Z), List<Polygon>> _squares = [];

    // The character for which it was baked: radius, height, step height and slope.
    private readonly float[] _agent = [0.4f];

    public NavMesh(Stream? baked)
    {
        if (baked is null)
            return;
        using var reader = new BinaryReader(baked);
        _agent = [reader.ReadSingle(), reader.ReadSingle(), reader.ReadSingle(), reader.ReadSingle()];
        _polygons = reader.Many(() => new Polygon(reader));
        foreach (var polygon in _polygons)
        {
            var bounds = polygon.Bounds.Grown(1);
            for (var x = Square(bounds.Min.X); x <= Square(bounds.Max.X); x++)
            {
                for (var z = Square(bounds.Min.Z); z <= Square(bounds.Max.Z); z++)
                    (_squares.GetValueOrDefault((x, z)) ?? (_squares[(x, z)] = [])).Add(polygon);
            }

            for (var open = new Stack<Polygon>([polygon]); open.TryPop(out var next); next.Island ??= polygon)
            {
                foreach (var neighbour in next.Island is null ? next.Neighbours : [])
                    open.Push(neighbour < _polygons.Length ? _polygons[neighbour] : next);
            }
        }
    }

    public double Radius => _agent[0];

    /// <summary>Describes why a character cannot walk on it; null if it can.</summary>
    public string? FindProblem(Character character) =>
        _agent is not [var radius, var height, var step, var slope] ? null
        : (float)character.Radius > radius ? Mismatch(nameof(character.Radius), character.Radius)
        : (float)character.Height > height ? Mismatch(nameof(character.Height), character.Height)
        : (float)character.StepHeight < step ? Mismatch(nameof(character.StepHeight), character.StepHeight)
        : (float)character.SlopeDegrees < slope ? Mismatch(nameof(character.SlopeDegrees), character.SlopeDegrees)
        : null;

    public Position? Nearest(Position at) =>
        _polygons is [] ? at
        : Closest(new Vec(at), Around(at)) is ({ }, var point) ? point.ToPosition()
        : null;

    public int FindPath(Position from, Position target, List<Position> corners)
    {
        if (_polygons is [])
        {
            corners.Add(target);
            return 1;
        }

        var (first, start) = Closest(new Vec(from), Around(from) is { Count: > 0 } near ? near : _polygons);
        var (last, end) = Closest(new Vec(target), Array.FindAll(_polygons, one => one.Island == first!.Island));
        // A polygon is entered at the point of its edge that is nearest to the entry of the one before.
        var reached = new Dictionary<Polygon, (Polygon? Before, int Edge, Vec At, double Cost)>();
        reached[first!] = (null, 0, start, 0);
        var (open, closed) = (new PriorityQueue<Polygon, double>([(first!, 0)]), new HashSet<Polygon>());
        while (open.TryDequeue(out var polygon, out _) && polygon != last)
        {
            var (_, _, at, cost) = reached[polygon];
            for (var (edge, isNew) = (0, closed.Add(polygon)); isNew && edge < polygon.Neighbours.Length; edge++)
            {
                if (_polygons.ElementAtOrDefault(polygon.Neighbours[edge]) is not { } next || closed.Contains(next))
                    continue;
                var entry = OnSegment(at, polygon.Points[edge], polygon.After(edge));
                var (total, rest) = (cost + (entry - at).Length, (end - entry).Length);
                if (reached.TryGetValue(next, out var old) && old.Cost + (end - old.At).Length <= total + rest)
                    continue;
                reached[next] = (polygon, edge, entry, total);
                open.Enqueue(next, total + rest);
            }
        }

        List<(Vec Left, Vec Right)> portals = [(end, end)];
        for (var step = reached[last!]; step.Before is { } before; step = reached[before])
            portals.Add((before.Points[step.Edge], before.After(step.Edge)));
        portals.Reverse();
        Funnel(start, portals, corners);
        corners.Add(end.ToPosition());
        return reached.Count + (_polygons.Length / 16);
    }

    /// <summary>Narrows a wedge through the portals. Where one side crosses the other, the path turns.</summary>
    private static void Funnel(Vec apex, List<(Vec Left, Vec Right)> portals, List<Position> corners)
    {
        var (left, right) = ((At: apex, Index: -1), (At: apex, Index: -1));
        for (var i = 0; i < portals.Count; i++)
        {
            var (toLeft, toRight) = portals[i];
            var isPastLeft = Side(apex, right.At, toRight) <= 0 && Side(apex, left.At, toRight) < 0;
            if (isPastLeft || (Side(apex, left.At, toLeft) >= 0 && Side(apex, right.At, toLeft) > 0))
            {
                (apex, i) = left = right = isPastLeft ? left : right;
                corners.Add(apex.ToPosition());
                continue;
            }

            right = Side(apex, right.At, toRight) <= 0 ? (toRight, i) : right;
            left = Side(apex, left.At, toLeft) >= 0 ? (toLeft, i) : left;
        }
    }

    /// <summary>Above 0 for a point to the right of a line. Each polygon lies to the right of its edges.</summary>
    private static double Side(Vec from, Vec to, Vec point) => (to - from).Cross(point - from).Y;

    private static Vec OnSegment(Vec point, Vec from, Vec to)
    {
        var line = (to - from).Level;
        return from + ((to - from) * Math.Clamp((point - from).Dot(line) / Math.Max(1e-12, line.Dot(line)), 0, 1));
    }

    /// <summary>Ground below a point counts as nearer, because a player may be in the air.</summary>
    private static double Distance(Vec offset) =>
        new Vec(offset.X, offset.Y < 0 ? offset.Y / 2 : offset.Y, offset.Z).Length;

    private static (Polygon? Polygon, Vec Point) Closest(Vec at, IReadOnlyList<Polygon> polygons)
    {
        var (best, distance) = (default((Polygon?, Vec)), double.MaxValue);
        for (var i = 0; i < polygons.Count; i++)
        {
            var (polygon, bounds) = (polygons[i], polygons[i].Bounds);
            if (Distance(Vec.Max(bounds.Min, Vec.Min(at, bounds.Max)) - at) >= distance)
                continue;
            for (var j = 0; j < polygon.Triangles.Length; j += 4)
            {
                if (polygon.OnTriangle(j, at) is var point && Distance(point - at) < distance)
                    (best, distance) = ((polygon, point), Distance(point - at));
            }
        }

        return best;
    }

    private static int Square(double units) => DeterministicMath.ToInt(Math.Floor(units / SquareUnits));

    private static string Mismatch(string name, double value) =>
        FormattableString.Invariant($"its navmesh needs the custom property agent{name} = {value} in the glTF scene");

    private List<Polygon> Around(Position at) => _squares.GetValueOrDefault((Square(at.X), Square(at.Z))) ?? [];

    private sealed class Polygon
    {
        public Polygon(BinaryReader reader)
        {
            Neighbours = reader.Many(reader.Read7BitEncodedInt);
            var floats = reader.Many(() => BitConverter.Int32BitsToSingle(reader.Read7BitEncodedInt()));
            Points = [.. floats.Chunk(3).Select(static at => new Vec(at[0], at[1], at[2]))];
            Triangles = reader.Many(reader.Read7BitEncodedInt);
            Bounds = new(Points.Aggregate(Vec.Min), Points.Aggregate(Vec.Max));
        }

        /// <summary>For each edge, an index, or 65,535 at a wall or a drop.</summary>
        public int[] Neighbours { get; }

        /// <summary>Its corners, and then further points that give its heights.</summary>
        public Vec[] Points { get; }

        /// <summary>Three indices of points and an unused number for each.</summary>
        public int[] Triangles { get; }

        public Aabb Bounds { get; }

        /// <summary>The first of the polygons that are connected with it.</summary>
        public Polygon? Island { get; set; }

        public Vec After(int corner) => Points[(corner + 1) % Neighbours.Length];

        /// <summary>The point of a triangle that is nearest as seen from above.</summary>
        public Vec OnTriangle(int start, Vec at)
        {
            var (a, b, c) = (Points[Triangles[start]], Points[Triangles[start + 1]], Points[Triangles[start + 2]]);
            var (area, u, v) = (Side(a, b, c), Side(b, c, at), Side(c, a, at));
            if (u / area >= 0 && v / area >= 0 && (u + v) / area <= 1)
                return c + ((a - c) * (u / area)) + ((b - c) * (v / area));
            return Nearer(OnSegment(at, a, b), Nearer(OnSegment(at, b, c), OnSegment(at, c, a)));

            Vec Nearer(Vec one, Vec other) => (one - at).Level.Length <= (other - at).Level.Length ? one : other;
        }
    }
}
