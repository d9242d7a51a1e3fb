using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Wasmtime;
using static Egregore.Physics.Compiler.GltfFile;

namespace Egregore.Physics.Compiler;

/// <summary>Bakes a navmesh with Recast's WebAssembly build, in the steps of its sample of a single tile.</summary>
internal static class Recast
{
    // Recast stores a clearance in 8 bits, and a height in 13.
    private const int AgentCellsMax = 200;
    private const int LevelCellsMax = 8_000;

    private const int HeightMax = 400;
    private const int CellsMax = 3_000_000;
    private const int TrianglesMax = 1_000_000;
    private const int MemoryPages = 16_384;
    private const ulong FuelMax = 200_000_000_000;
    private const string TooLarge = "It is too large for a navmesh. Put a cube named Walk-navbounds around a part.";

    // Compiling Recast takes longer than baking a small level, so all levels share it.
    private static readonly Lazy<(Engine, Wasmtime.Module)> Compiled = new(() =>
    {
        var engine = new Engine(new Config().WithFuelConsumption(true));
        return (engine, Wasmtime.Module.FromFile(engine, Path.Combine(AppContext.BaseDirectory, "Recast/recast.wasm")));
    });

    /// <summary>Writes the file that the class <c>NavMesh</c> reads.</summary>
    public static void Bake(LevelReader level, JsonNode scene, string path)
    {
        var radius = level.Number(scene, "agentRadius", 0.4f, 0.1f, 2);
        var tall = level.Number(scene, "agentHeight", 1.8f, 0.3f, 8);
        var step = level.Number(scene, "agentStepHeight", 0.35f, 0, 4);
        var slope = level.Number(scene, "agentSlopeDegrees", 46, 5, 70);
        // Players stand on either side of a triangle, so all are turned up.
        var faces = level.Solids.SelectMany(solid => solid).Take(TrianglesMax).ToList();
        var corners = faces.SelectMany(face => Shape.CrossOf(face).Y < 0 ? Enumerable.Reverse(face) : face).ToArray();
        IEnumerable<Vector3> bounds = level.Bounds is [] ? corners : level.Bounds;
        var (min, max) = (bounds.Aggregate(Vector3.Min) - Vector3.UnitY, bounds.Aggregate(Vector3.Max) + Vector3.UnitY);
        var cell = Math.Max(radius / 8, MathF.Sqrt((max.X - min.X) * (max.Z - min.Z) / CellsMax));
        var (columns, rows, count) = (
            (int)((max.X - min.X) / cell) + 1,
            (int)((max.Z - min.Z) / cell) + 1,
            faces.Count
        );
        Require(cell <= 0.75 * radius && max.Y - min.Y <= HeightMax && (columns | rows) <= short.MaxValue, TooLarge);
        Require(count < TrianglesMax, $"It has too many triangles for a navmesh. {Simplify}");
        var cellHeight = Math.Max(tall / AgentCellsMax, (max.Y - min.Y) / LevelCellsMax);
        var height = (int)Math.Ceiling(tall / cellHeight);
        // Neighbouring cells differ by a step or by the steepest slope, and by one more through rounding.
        var climb = (int)(Math.Max(step, cell * Math.Tan(slope * Math.PI / 180)) / cellHeight) + 1;

        var lines = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Recast/names.txt"));
        var names = lines.Select(line => line.Split(' ')).ToDictionary(pair => pair[0], pair => pair[1]);
        var (engine, module) = Compiled.Value;
        using var store = new Store(engine) { Fuel = FuelMax };
        using var linker = new Linker(engine);
        // It calls an import only to abort, or when its memory is full. Unused pages cost nothing.
        foreach (var import in module.Imports.Cast<FunctionImport>())
            linker.DefineFunction("a", import.Name, (_, _, _) => Require(false, ""), import.Parameters, import.Results);
        var instance = linker.Instantiate(store, module);
        var memory = instance.GetMemory(names["wasmMemory"])!;
        memory.Grow(MemoryPages);
        Call("start");

        var (recast, context) = (Call("Recast_Recast_0"), Call("rcContext_rcContext_0"));
        var (points, indices) = (Call("FloatArray_FloatArray_0"), Call("IntArray_IntArray_0"));
        var areas = Call("UnsignedCharArray_UnsignedCharArray_0");
        Call("FloatArray_copy_2", points, Copy(corners), 9 * count);
        Call("IntArray_copy_2", indices, Copy(Enumerable.Range(0, 3 * count).ToArray()), 3 * count);
        Call("UnsignedCharArray_copy_2", areas, Copy(new byte[count]), count);
        var (field, contours) = (Call("Recast_allocHeightfield_0", recast), Call("Recast_allocContourSet_0", recast));
        var (mesh, details) = (Call("Recast_allocPolyMesh_0", recast), Call("Recast_allocPolyMeshDetail_0", recast));
        var compact = Call("Recast_allocCompactHeightfield_0", recast);
        Step("Recast_createHeightfield_8", field, columns, rows, Copy([min]), Copy([max]), cell, cellHeight);
        Step("Recast_markWalkableTriangles_7", slope, points, 3 * count, indices, count, areas);
        // A cell with a tread and the next riser must stay walkable, so surfaces within a step of each other merge.
        Step("Recast_rasterizeTriangles_8", points, 3 * count, indices, areas, count, field, climb);
        Step("Recast_filterLowHangingWalkableObstacles_3", climb, field);
        Step("Recast_filterLedgeSpans_4", height, 2 * climb, field);
        Step("Recast_filterWalkableLowHeightSpans_3", height, field);
        Step("Recast_buildCompactHeightfield_5", height, climb, field, compact);
        // With any less, paths would lead through gaps that are narrower than a character.
        Step("Recast_erodeWalkableArea_3", Math.Max(1, (int)Math.Round(radius / cell)), compact);
        Step("Recast_buildDistanceField_2", compact);
        Step("Recast_buildRegions_5", compact, 0, 16, 400);
        Step("Recast_buildContours_6", compact, 1.1f, (int)(12 / cell), contours, 1);
        Step("Recast_buildPolyMesh_4", contours, 6, mesh);
        Step("Recast_buildPolyMeshDetail_6", mesh, compact, 1.5f, 0.2f, details);

        var polygons = Call("rcPolyMesh_get_npolys_0", mesh);
        Require(polygons > 0, "It has no surface on which an NPC can stand.");
        using var writer = new BinaryWriter(File.Create(path));
        writer.Write(MemoryMarshal.AsBytes([radius, tall, step, slope]));
        writer.Write7BitEncodedInt(polygons);
        for (var i = 0; i < polygons; i++)
        {
            // A polygon has six corners and six neighbours, or 65,535. Its detail mesh begins with those corners.
            var sides = Get("rcPolyMesh_get_polys_1", mesh, 12 * i, 6).Count(corner => corner != ushort.MaxValue);
            var part = Get("rcPolyMeshDetail_get_meshes_1", details, 4 * i, 4);
            Write(Get("rcPolyMesh_get_polys_1", mesh, (12 * i) + 6, sides));
            Write(Get("rcPolyMeshDetail_get_verts_1", details, 3 * part[0], 3 * part[1]));
            Write(Get("rcPolyMeshDetail_get_tris_1", details, 4 * part[2], 4 * part[3]));
        }

        // A float is returned as its bits, and no result as 1.
        int Call(string name, params ReadOnlySpan<ValueBox> arguments)
        {
            try
            {
                var result = instance.GetFunction(names[name])!.Invoke(arguments);
                return result is float value ? BitConverter.SingleToInt32Bits(value) : result as int? ?? 1;
            }
            catch (WasmtimeException)
            {
                throw new InvalidDataException(TooLarge);
            }
        }

        void Step(string name, params ValueBox[] values) =>
            Require(Call(name, [recast, context, .. values]) != 0, TooLarge);

        int[] Get(string name, int of, int at, int length) =>
            [.. Enumerable.Range(at, length).Select(i => Call(name, of, i))];

        void Write(int[] values) => Array.ForEach([values.Length, .. values], writer.Write7BitEncodedInt);

        int Copy<T>(T[] values)
            where T : unmanaged
        {
            var address = Call("_malloc", MemoryMarshal.AsBytes(values.AsSpan()).Length);
            values.CopyTo(memory.GetSpan<T>(address, values.Length));
            return address;
        }
    }
}
