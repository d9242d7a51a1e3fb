using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using SharpGLTF.Schema2;
using SharpGLTF.Validation;

namespace Egregore.Physics.Compiler;

/// <summary>
/// An untrusted .glb or .gltf file. SharpGLTF gets only its geometry. So materials can use any extension, and the
/// hierarchy stays JSON, in which a fault can be traced to its node.
/// </summary>
internal sealed class GltfFile
{
    public const string Simplify =
        "End the names of details with -nocol, and add simple meshes named -colonly. Or merge and simplify all meshes, "
        + "which drops their names: npx gltfpack -i FILE -o simple.glb -noq -mm -sa -si 0.1";

    private const int BytesMax = 256 << 20;
    private const int JsonLengthMax = 32 << 20;
    private const int ElementsMax = 6_000_000;

    private readonly ModelRoot _model;
    private long _bytes;
    private long _elements;

    /// <summary>Reads a full path, and adds it and those of its buffers to <paramref name="inputs"/>.</summary>
    public GltfFile(string path, ISet<string> inputs)
    {
        var folder = Path.GetDirectoryName(path) + Path.DirectorySeparatorChar;
        var context = ReadContext.Create(uri => Read(Path.GetFullPath(Uri.UnescapeDataString(uri), folder)));
        context.Validation = ValidationMode.Skip;
        context.JsonPreprocessor = KeepGeometry;
        _model = context.ReadSchema2(new MemoryStream(Read(path)));

        byte[] Read(string file)
        {
            Require(file.StartsWith(folder, StringComparison.Ordinal), $"{file} is outside its folder. Export a .glb.");
            inputs.Add(file);
            Require(new FileInfo(file) is { Exists: true, Length: > 0 }, $"{file} is missing or empty.");
            Require((_bytes += new FileInfo(file).Length) <= BytesMax, $"It is larger than {BytesMax >> 20} MiB.");
            var bytes = File.ReadAllBytes(file);
            Require(!bytes.AsSpan().StartsWith("version https://git-lfs"u8), "It is a pointer. Run git lfs pull.");
            return bytes;
        }
    }

    public JsonNode Json { get; private set; } = null!;

    public static void Require(bool condition, string problem) =>
        _ = condition ? 0 : throw new InvalidDataException(problem);

    public static Matrix4x4 TransformOf(JsonNode node) =>
        Floats<Matrix4x4>(node["matrix"])
        ?? Compose(
            Floats<Vector3>(node["scale"]),
            Floats<Vector4>(node["rotation"]),
            Floats<Vector3>(node["translation"])
        );

    /// <summary>The transforms of a node's EXT_mesh_gpu_instancing, or else the identity.</summary>
    public IEnumerable<Matrix4x4> InstancesOf(JsonNode node)
    {
        var attributes = node["extensions"]?["EXT_mesh_gpu_instancing"]?["attributes"];
        var (scales, turns) = (Find("SCALE")?.AsVector3Array(), Find("ROTATION")?.AsVector4Array());
        var places = Find("TRANSLATION")?.AsVector3Array();
        var count = places?.Count ?? turns?.Count ?? scales?.Count ?? 1;
        return Enumerable.Range(0, count).Select(i => Compose(scales?[i], turns?[i], places?[i]));

        Accessor? Find(string name) => Counted((int?)attributes?[name] is { } i ? _model.LogicalAccessors[i] : null);
    }

    /// <summary>Three for each triangle of a mesh. Points and lines are ignored.</summary>
    public IEnumerable<Vector3> CornersOf(int mesh) =>
        from primitive in _model.LogicalMeshes[mesh].Primitives
        let indices = Counted(primitive.IndexAccessor)
        let points = Counted(primitive.GetVertexAccessor("POSITION"))?.AsVector3Array()
        from face in points is null ? [] : primitive.GetTriangleIndices()
        from i in (int[])[face.A, face.B, face.C]
        select (uint)i < points!.Count ? points[i] : throw new InvalidDataException($"Its mesh lacks the vertex {i}.");

    /// <summary>Counts vertices, indices and instances, as often as they are used.</summary>
    public void Spend(int elements) =>
        Require((_elements += Math.Max(1, elements)) <= ElementsMax, $"The solids have too many vertices. {Simplify}");

    private static T? Floats<T>(JsonNode? array)
        where T : struct =>
        array is null ? null : MemoryMarshal.Cast<float, T>(array.AsArray().GetValues<float>().ToArray().AsSpan())[0];

    private static Matrix4x4 Compose(Vector3? scale, Vector4? rotation, Vector3? translation) =>
        Matrix4x4.CreateScale(scale ?? Vector3.One)
        * Matrix4x4.CreateFromQuaternion(Vector4.Normalize(rotation ?? Vector4.UnitW).AsQuaternion())
        * Matrix4x4.CreateTranslation(translation ?? default);

    private Accessor? Counted(Accessor? accessor)
    {
        Spend(accessor?.Count ?? 0);
        return accessor;
    }

    private string KeepGeometry(string text)
    {
        Require(text.Length <= JsonLengthMax, $"Its JSON is larger than {JsonLengthMax >> 20} MiB. Export a .glb.");
        Json = JsonNode.Parse(text)!;
        var needs = Json["extensionsRequired"]?.ToString() ?? "";
        var isCompressed = needs.Contains("_draco_") || needs.Contains("_meshopt_");
        Require(
            !isCompressed,
            "Its meshes are compressed with Draco or meshopt. Convert it: npx @gltf-transform/cli copy FILE plain.glb"
        );
        var geometry = new JsonObject { ["extensionsUsed"] = new JsonArray("KHR_mesh_quantization") };
        geometry["extensionsRequired"] = geometry["extensionsUsed"]!.DeepClone();
        foreach (var key in (string[])["asset", "meshes", "accessors", "bufferViews", "buffers"])
            geometry[key] = Json[key]?.DeepClone() ?? throw new InvalidDataException($"It has no {key}.");
        foreach (var primitive in geometry["meshes"]!.AsArray().SelectMany(mesh => mesh!["primitives"]!.AsArray()))
            Array.ForEach(["material", "targets", "extensions"], key => primitive!.AsObject().Remove(key));
        return geometry.ToJsonString();
    }
}
