using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Egregore.Physics.Internal;
using static Egregore.Physics.Compiler.GltfFile;

namespace Egregore.Physics.Compiler;

/// <summary>Turns the nodes of a glTF scene into the records of a <see cref="LevelFile"/>.</summary>
internal sealed class LevelReader(GltfFile file, BinaryWriter writer, Action<string> warn)
{
    private const int DepthMax = 64;
    private const int NodesMax = 65_536;
    private const int ObjectsMax = 4_096;
    private const int TextLengthMax = 1_024;
    private const int UnitsMax = 100_000;
    private const string Solid = "|col|convcol|colonly|convcolonly|";
    private const string OffCentre =
        "Its origin is not its centre. In Blender, use Origin to Geometry (Bounds Center).";

    // Blender numbers copies, as in Wall-col.001.
    private static readonly Regex Suffix = new(
        $@"(?i)[-_]({Solid[1..]}nocol|noimp|rigid|kinematic|sensor|spawn|area|marker|navbounds)(?=([._]\d+)?$)"
    );

    private readonly HashSet<int> _visited = [];
    private readonly Dictionary<string, Shape> _shapes = [];
    private readonly HashSet<string> _meshes = [];
    private readonly HashSet<string> _areas = [];
    private readonly SpawnCheck _spawns = new();
    private int _objects;
    private int _triangles;

    /// <summary>The node that is being read, for messages.</summary>
    public string Place { get; private set; } = "";

    /// <summary>The triangles of each solid, in the world.</summary>
    public List<IEnumerable<Vector3[]>> Solids { get; } = [];

    /// <summary>The corners of the nodes that limit the navmesh.</summary>
    public List<Vector3> Bounds { get; } = [];

    /// <summary>A custom property of a node or a scene.</summary>
    public float Number(JsonNode owner, string name, float fallback, float min, float max)
    {
        var properties = owner["extras"] as JsonObject ?? [];
        if (properties[name] is { } value)
        {
            Require(
                value.GetValueKind() == JsonValueKind.Number && (float)value >= min && (float)value <= max,
                $"Its property {name} must be a number from {min} to {max}."
            );
            return (float)value;
        }

        foreach (var (key, _) in properties.Where(one => one.Value?.GetValueKind() == JsonValueKind.Number))
        {
            if (name.Equals(string.Concat(key.Where(char.IsLetterOrDigit)), StringComparison.OrdinalIgnoreCase))
                warn($"{Place}The build does not know the property '{key}'. Did you mean {name}?");
        }

        return fallback;
    }

    public void Read(JsonNode? nodes, Matrix4x4 parent, int depth = 1)
    {
        foreach (var id in nodes?.AsArray().GetValues<int>() ?? [])
        {
            Place = $"Node {id}: ";
            var node = file.Json["nodes"]![id]!;
            var name = ((string?)node["name"] ?? "").Trim();
            Place = name.Length is > 0 and < TextLengthMax ? $"Node '{name}': " : Place;
            Require(_visited.Add(id), "It has two parents, or is its own ancestor.");
            Require(
                _visited.Count <= NodesMax && depth <= DepthMax,
                $"A level can have {NodesMax} nodes, {DepthMax} deep."
            );
            var kind = node["skin"] is null ? Suffix.Match(name).Groups[1].Value.ToLowerInvariant() : "nocol";
            if (kind == "" && FindMisspelled(name) is { } meant)
                warn($"{Place}Its name has no known suffix. Did you mean -{meant}?");
            var (world, isSolid) = (
                TransformOf(node) * parent,
                kind == "" || Solid.Contains($"|{kind}|", StringComparison.Ordinal)
            );
            if (isSolid && node["mesh"] is null)
                kind = name == "" || node["children"] is JsonArray { Count: > 0 } ? "group" : "marker";
            else if (isSolid)
                kind = kind.StartsWith("conv", StringComparison.Ordinal) ? "convcol" : "col";
            foreach (var instance in kind is "group" or "nocol" or "noimp" ? [] : file.InstancesOf(node))
                Write(id, node, Suffix.Replace(name, ""), kind, instance * world);
            if (isSolid)
                Read(node["children"], world, depth + 1);
        }

        Place = "";
    }

    /// <summary>Warns of misplaced spawn points. Call it after <see cref="Read"/>.</summary>
    public void CheckSpawns() => _spawns.Report(warn);

    /// <summary>A suffix that has the letters of a name's last word, except for one.</summary>
    private static string? FindMisspelled(string name)
    {
        var word = Regex.Match(name, @"(?i)[-_]([a-z]{4,12})([._]\d+)?$").Groups[1].Value.ToLowerInvariant();
        return Array.Find(["nocol", "colonly", "convcol", "rigid", "kinematic", "sensor", "spawn"], suffix =>
            word.StartsWith(suffix[0])
            && suffix.Distinct().Sum(letter => Math.Min(word.Count(letter.Equals), suffix.Count(letter.Equals)))
                >= Math.Max(word.Length, suffix.Length) - 1
        );
    }

    private void Write(int id, JsonNode node, string name, string kind, Matrix4x4 world)
    {
        // The rotation without scale and shear. As in three.js, a mirrored node has a negative scale along x.
        var up = new Vector3(world.M21, world.M22, world.M23);
        var forward = Vector3.Cross(up, new(world.M11, world.M12, world.M13)) * (world.GetDeterminant() < 0 ? -1 : 1);
        var turn = Quaternion.CreateFromRotationMatrix(Matrix4x4.CreateWorld(default, forward, up));
        turn = float.IsFinite(turn.Length()) ? Quaternion.Normalize(turn) : Quaternion.Identity;
        var local = (world with { Translation = default }) * Matrix4x4.CreateFromQuaternion(Quaternion.Conjugate(turn));
        var shape = kind is "marker" or "spawn" ? null : ShapeOf(name, (int?)node["mesh"], local, kind);
        var (body, isSolid) = (shape?.Body ?? default, kind is "col" or "convcol");
        var centre = new Vector3((float)body.At.X, (float)body.At.Y, (float)body.At.Z);
        Require(Placed(centre).Length() < UnitsMax, $"It must be within {UnitsMax} units of the origin.");
        body = body with
        {
            At = Shape.PositionOf(Placed(centre)),
            Rotation = new(turn.X, turn.Y, turn.Z, turn.W),
            Mass = Number(node, "mass", body.Mass, 0.01f, 1_000),
            Friction = Number(node, "friction", body.Friction, 0, 10),
            Bounce = Number(node, "bounce", body.Bounce, 0, 1),
            Damping = Number(node, "damping", body.Damping, 0, 100),
            Layer = (byte)Number(node, "layer", 0, 0, RigidBody.LayerCount - 1),
            IsKinematic = kind == "kinematic",
            IsSensor = kind == "sensor",
        };
        var (size, isBody) = (body.Size, kind is "rigid" or "kinematic" or "sensor");
        var sideMax =
            kind == "rigid" ? 8
            : isBody ? 32
            : 8_192;
        Require(Math.Max(size.X, Math.Max(size.Y, size.Z)) <= sideMax, $"Its size is {size}; a side can be {sideMax}.");
        Require(kind != "area" || _areas.Add(name), "Another area has the same name. Rename it.");
        if (isBody && centre.Length() > 0.02)
            warn(Place + OffCentre);
        Bounds.AddRange(kind == "navbounds" ? shape!.Points.Select(Placed) : []);
        var faces = shape?.Faces.Select(face => Array.ConvertAll(face, Placed)) ?? [];
        if (kind == "spawn")
            _spawns.AddSpawn(Place, world.Translation);
        else if (isSolid || kind is "rigid" or "kinematic")
            _spawns.AddSolid(name, body, faces);
        writer.Write(
            isSolid ? "solid"
            : isBody ? "body"
            : kind
        );
        writer.Write(MemoryMarshal.AsBytes([body]));
        if (isSolid)
        {
            Solids.Add(faces);
            Require(Solids.Count <= Level.SolidsMax, $"A level can have {Level.SolidsMax} solids. {Simplify}");
            return;
        }

        // Blender's add-ons store their settings as nested objects.
        var properties = (node["extras"] as JsonObject ?? []).Where(one => one.Value is JsonValue);
        List<string> texts = [name, .. properties.SelectMany(one => (string[])[one.Key, one.Value!.ToString()])];
        Require(texts.Sum(text => text.Length + 1) <= TextLengthMax, "Its name or its properties are too long.");
        Require(++_objects <= ObjectsMax, $"A level can have {ObjectsMax} markers and bodies. Name others -nocol.");
        writer.Write(id);
        writer.Write7BitEncodedInt(texts.Count);
        texts.ForEach(writer.Write);

        Vector3 Placed(Vector3 point) => world.Translation + Vector3.Transform(point, turn);
    }

    /// <summary>Instances with the same scale share a shape. For a new one, it writes the mesh's record.</summary>
    private Shape ShapeOf(string name, int? mesh, Matrix4x4 local, string kind)
    {
        var cells = Enumerable.Range(0, 9).Select(i => local[i / 3, i % 3]).ToArray();
        var (scale, isConvex) = (cells.Max(Math.Abs), mesh is null || kind is not ("col" or "kinematic"));
        var key = $"{mesh} {isConvex} {scale:G5} {string.Join(' ', cells.Select(x => Math.Round(x / scale, 4) + 0))}";
        if (_shapes.TryGetValue(key, out var shape))
            return shape;
        var corners = (mesh is null ? Shape.Cube : file.CornersOf(mesh.Value))
            .Select(at => Vector3.Transform(at, local))
            .ToList();
        Require(corners.Count > 0, "Its mesh has no triangles. End its name with -nocol.");
        Require(
            corners.TrueForAll(at => at.Length() < UnitsMax),
            "Its mesh has a vertex that is far away or no number."
        );
        Require(
            isConvex || corners.Count <= 3 * CollisionMesh.TrianglesMax,
            $"It raises the colliders to {_triangles + (corners.Count / 3)} triangles. {Simplify}"
        );
        if (local.GetDeterminant() < 0)
            corners.Reverse();
        shape = _shapes[key] = new(
            name == "" || _meshes.Contains(name) ? $"{name}#{_shapes.Count}" : name,
            corners,
            isConvex
        );
        if (shape.Mesh is not { } made)
            return shape;
        Require(
            _meshes.Add(made.Name) && _meshes.Count <= Level.MeshesMax,
            $"The level has too many meshes. {Simplify}"
        );
        _triangles += made.Indices.Length / 3;
        Require(
            _triangles <= CollisionMesh.TrianglesMax,
            $"It raises the colliders to {_triangles} triangles. {Simplify}"
        );
        writer.Write("mesh");
        writer.Write(made.Name);
        writer.Write7BitEncodedInt(shape.Points.Length);
        writer.Write(MemoryMarshal.AsBytes(shape.Points.AsSpan()));
        var indices = made.Indices.IsEmpty ? [] : shape.Indices;
        Array.ForEach([indices.Length, .. indices], writer.Write7BitEncodedInt);
        return shape;
    }
}
