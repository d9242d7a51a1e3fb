using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Egregore.Physics.Tests;

/// <summary>Writes a glTF file.</summary>
internal sealed class Gltf
{
    private readonly List<byte> _buffer = [];

    /// <summary>Its mesh 0 is a cube with sides of 1, and four vertices for each face, as Blender exports it.</summary>
    public Gltf() => Mesh(Prism(new(-0.5f, -0.5f), new(0.5f, -0.5f), new(0.5f, 0.5f), new(-0.5f, 0.5f)));

    public JsonObject Json { get; } =
        JsonNode
            .Parse(
                """
                { "asset": { "version": "2.0" }, "scenes": [{ "nodes": [] }], "nodes": [], "meshes": [],
                  "accessors": [], "bufferViews": [] }
                """
            )!
            .AsObject();

    /// <summary>The triangles of an outline, extruded to z = ±0.5. It is anticlockwise, and a fan covers it.</summary>
    public static Vector3[] Prism(params Vector2[] outline)
    {
        List<Vector3> corners = [];
        for (var i = 0; i < outline.Length; i++)
        {
            var (o, a, b) = (outline[0], outline[i], outline[(i + 1) % outline.Length]);
            corners.AddRange([new(a, -0.5f), new(b, -0.5f), new(b, 0.5f), new(a, -0.5f), new(b, 0.5f), new(a, 0.5f)]);
            if (i > 0 && i < outline.Length - 1)
            {
                corners.AddRange([new(o, 0.5f), new(a, 0.5f), new(b, 0.5f)]);
                corners.AddRange([new(o, -0.5f), new(b, -0.5f), new(a, -0.5f)]);
            }
        }

        return [.. corners];
    }

    /// <summary>The triangles of a surface over a grid, facing up if its arguments are x and z.</summary>
    public static Vector3[] Grid(int columns, int rows, Func<int, int, Vector3> at) =>
        [
            .. from x in Enumerable.Range(0, columns)
            from z in Enumerable.Range(0, rows)
            from corner in new[] { at(x, z), at(x, z + 1), at(x + 1, z), at(x + 1, z), at(x, z + 1), at(x + 1, z + 1) }
            select corner,
        ];

    public int Accessor<T>(T[] values, string type = "VEC3", int component = 5126)
        where T : unmanaged
    {
        var bytes = MemoryMarshal.AsBytes(values.AsSpan());
        var view = Append(
            "bufferViews",
            new
            {
                buffer = 0,
                byteOffset = _buffer.Count,
                byteLength = bytes.Length,
            }
        );
        _buffer.AddRange(bytes);
        _buffer.AddRange(new byte[-_buffer.Count & 3]);
        return Append(
            "accessors",
            new
            {
                bufferView = view,
                componentType = component,
                count = values.Length,
                type,
            }
        );
    }

    public int Mesh(Vector3[] points, int[]? indices = null, int mode = 4)
    {
        var primitive = new
        {
            attributes = new { POSITION = Accessor(points) },
            indices = Accessor(indices ?? [.. Enumerable.Range(0, points.Length)], "SCALAR", 5125),
            mode,
        };
        return Append("meshes", new { primitives = new[] { primitive } });
    }

    /// <summary>Adds a node, which by default is a box of the size <paramref name="scale"/>.</summary>
    public JsonNode Node(
        string name,
        float[]? at = null,
        float[]? scale = null,
        int? mesh = 0,
        Quaternion? turn = null,
        JsonNode? parent = null,
        object? extras = null
    )
    {
        float[]? rotation = turn is { } q ? [q.X, q.Y, q.Z, q.W] : null;
        var id = Append(
            "nodes",
            new
            {
                name,
                translation = at,
                scale,
                mesh,
                rotation,
                extras,
            }
        );
        var node = Json["nodes"]![id]!.AsObject();
        foreach (var key in node.Where(one => one.Value is null).Select(one => one.Key).ToList())
            node.Remove(key);
        (parent is null ? Json["scenes"]![0]!["nodes"]! : parent["children"] ??= new JsonArray()).AsArray().Add(id);
        return node;
    }

    /// <summary>Writes a .glb file, or a .gltf file with a .bin file beside it.</summary>
    public string Save(string path, string? uri = null)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        Json["buffers"] = new JsonArray(new JsonObject { ["byteLength"] = _buffer.Count });
        if (path.EndsWith(".gltf", StringComparison.Ordinal))
        {
            File.WriteAllBytes(Path.ChangeExtension(path, "bin"), [.. _buffer]);
            Json["buffers"]![0]!["uri"] = uri ?? Uri.EscapeDataString(Path.GetFileNameWithoutExtension(path) + ".bin");
            File.WriteAllText(path, Json.ToJsonString());
            return path;
        }

        var text = Json.ToJsonString();
        var json = Encoding.UTF8.GetBytes(text.PadRight((text.Length + 3) & ~3));
        int[] header = [0x46546C67, 2, 28 + json.Length + _buffer.Count, json.Length, 0x4E4F534A];
        int[] chunk = [_buffer.Count, 0x004E4942];
        File.WriteAllBytes(
            path,
            [.. MemoryMarshal.AsBytes(header.AsSpan()), .. json, .. MemoryMarshal.AsBytes(chunk.AsSpan()), .. _buffer]
        );
        return path;
    }

    private int Append(string list, object item)
    {
        Json[list]!.AsArray().Add(JsonSerializer.SerializeToNode(item));
        return Json[list]!.AsArray().Count - 1;
    }
}
