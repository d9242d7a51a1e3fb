using System.Numerics;
using System.Text.Json.Nodes;
using Egregore.Physics.Compiler;
using Egregore.Physics.Internal;

namespace Egregore.Physics.Tests;

public sealed class LevelCompilerTests : IDisposable
{
    private static readonly Vector3[] Cube = Gltf.Prism(new(-1, -1), new(1, -1), new(1, 1), new(-1, 1));
    private static readonly Vector3[] Wedge = Gltf.Prism(new(0, 0), new(4, 0), new(4, 2));
    private static readonly Vector3[] Corner = Gltf.Prism(
        new(0, 0),
        new(4, 0),
        new(4, 1),
        new(1, 1),
        new(1, 4),
        new(0, 4)
    );

    private readonly string _root = Directory.CreateTempSubdirectory("egregore-levels-").FullName;
    private readonly Gltf _file = new();

    private string Output => Path.Combine(_root, "obj");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("cube", "", "Box")]
    [InlineData("turned cube", "", "Hull")]
    [InlineData("thin cube", "", "Hull")]
    [InlineData("open cube", "", "Triangles")]
    [InlineData("room", "", "Triangles")]
    [InlineData("wedge", "", "Hull")]
    [InlineData("cylinder", "", "Hull")]
    [InlineData("ball", "", "Sphere")]
    [InlineData("corner", "-col", "Triangles")]
    [InlineData("notched slab", "", "Triangles")]
    [InlineData("corner", "-convcolonly.001", "Hull")]
    [InlineData("hills", "-convcol", "Hull")]
    public void A_mesh_gets_the_cheapest_shape_that_matches_it(string form, string suffix, string expected)
    {
        var turn = Quaternion.CreateFromYawPitchRoll(0.5f, 0.3f, 0.2f);
        var points = form switch
        {
            "cube" => Cube,
            "turned cube" => [.. Cube.Select(at => Vector3.Transform(at * new Vector3(9, 1, 4), turn))],
            "thin cube" => [.. Cube.Select(at => at * new Vector3(1, 0.025f, 1))],
            "open cube" => Cube[6..],
            "room" => [.. Enumerable.Reverse(Cube)],
            "wedge" => Wedge,
            "cylinder" => Gltf.Prism([
                .. Enumerable.Range(0, 32).Select(i => new Vector2(float.CosPi(i / 16f), float.SinPi(i / 16f)) / 2),
            ]),
            "ball" => Gltf.Grid(32, 16, (x, z) =>
                new(
                    float.CosPi(x / 16f) * float.SinPi(z / 16f),
                    -float.CosPi(z / 16f),
                    float.SinPi(x / 16f) * float.SinPi(z / 16f)
                )
            ),
            "notched slab" => Gltf.Prism(new(0, 0), new(99, 0), new(99, 98), new(98, 98), new(98, 99), new(0, 99)),
            "hills" => Gltf.Grid(30, 30, (x, z) => new(x, MathF.Sin(x / 5f) * MathF.Cos(z / 7f), z)),
            _ => Corner,
        };
        // Mirroring changes nothing.
        _file.Node("A" + suffix, mesh: _file.Mesh(points));
        _file.Node("B" + suffix, scale: [1, -1, 1], mesh: 1);

        var level = Load();

        Assert.Equal([expected, expected], level.Solids.Select(solid => KindOf(level, solid)));
    }

    [Fact]
    public void Rays_hit_the_colliders_where_the_transformed_meshes_are()
    {
        var random = new Random(7);
        int[] meshes = [_file.Mesh(Cube), _file.Mesh(Wedge), _file.Mesh(Corner)];
        List<Vector3[]> drawn = [];
        for (var i = 0; i < 30; i++)
        {
            var (outer, inner) = (
                Quaternion.CreateFromYawPitchRoll(Next(), Next(), Next()),
                Quaternion.CreateFromYawPitchRoll(i % 2 * Next(), 0, 0)
            );
            float[] scale = [Next(), Next(), Next()];
            var group = _file.Node("Group", [40 * i, 3, -5], scale, mesh: null, outer);
            _file.Node("Part", [1, 2, 0], [2, 1, 3], meshes[i % 3], inner, group);
            var transform =
                Matrix4x4.CreateScale(2, 1, 3)
                * Matrix4x4.CreateFromQuaternion(inner)
                * Matrix4x4.CreateTranslation(1, 2, 0)
                * Matrix4x4.CreateScale(new Vector3(scale))
                * Matrix4x4.CreateFromQuaternion(outer)
                * Matrix4x4.CreateTranslation(40 * i, 3, -5);
            drawn.AddRange(
                new[] { Cube, Wedge, Corner }[i % 3].Select(at => Vector3.Transform(at, transform)).Chunk(3)
            );
        }

        var level = Load();
        var world = Course.Start(Netcode.Replicated, level);
        var ada = world.Join("Ada");
        foreach (var face in drawn)
        {
            var centre = (face[0] + face[1] + face[2]) / 3;
            var normal = Vector3.Normalize(Vector3.Cross(face[1] - face[0], face[2] - face[0]));
            // One of the two sides is the outside.
            Assert.InRange(Math.Min(Miss(centre, normal * 0.2f), Miss(centre, normal * -0.2f)), 0, 0.02);
        }

        Assert.Equal(
            ["Box", "Hull", "Triangles"],
            level.Solids.Select(solid => KindOf(level, solid)).Distinct().Order()
        );

        float Next() => (0.6f + random.NextSingle()) * ((2 * random.Next(2)) - 1);

        double Miss(Vector3 centre, Vector3 offset)
        {
            ada.Call(Course.Calls.Shoot(Shape.PositionOf(centre + offset), Shape.PositionOf(centre - offset)));
            return world.Rows<Course.Shot>().MaxBy(shot => shot.Id)!.At.DistanceTo(Shape.PositionOf(centre));
        }
    }

    [Fact]
    public void Instances_share_a_mesh_and_strips_fans_and_quantized_points_are_read()
    {
        var corner = _file.Mesh(Corner);
        for (var i = 0; i < 20; i++)
            _file.Node("Corner", [i * 31, 0, 0], [2, 1, 1], corner, Quaternion.CreateFromYawPitchRoll(i, 0, 0));
        var places = _file.Accessor<Vector3>([new(0, 5, 0), new(0, 7, 0)]);
        _file.Node("Posts", [1, 0, 0])["extensions"] = JsonNode.Parse(
            $$"""{ "EXT_mesh_gpu_instancing": { "attributes": { "TRANSLATION": {{places}} } } }"""
        );
        _file.Node(
            "Strip",
            mesh: _file.Mesh([new(0, 0, 0), new(0, 0, 1), new(1, 0, 0), new(1, 0, 1), new(2, 0, 0)], mode: 5)
        );
        _file.Node("Fan", mesh: _file.Mesh([new(0, 0, 0), new(0, 0, 1), new(1, 0, 1), new(1, 0, 0)], mode: 6));

        var small = _file.Mesh(new Vector3[3]);
        _file.Json["meshes"]![small]!["primitives"]![0]!["attributes"]!["POSITION"] = _file.Accessor<short>(
            [0, 0, 0, 0, 0, 300, 300, 0, 0],
            component: 5122
        );
        _file.Json["accessors"]!.AsArray()[^1]!["count"] = 3;
        _file.Json["extensionsRequired"] = new JsonArray("KHR_mesh_quantization", "KHR_texture_basisu");
        _file.Json["extensionsUsed"] = _file.Json["extensionsRequired"]!.DeepClone();
        _file.Json["images"] = JsonNode.Parse("""[{ "uri": "missing.ktx2" }]""");
        _file.Node("Tiny", scale: [0.01f, 0.01f, 0.01f], mesh: small);

        var level = Load();

        Assert.Equal(
            [("Corner", 20), ("Strip", 3), ("Fan", 2), ("Tiny", 1)],
            level.Meshes.Select(mesh => (mesh.Name, mesh.Indices.Length / 3))
        );
        Assert.Equal(3, level.Meshes[3].Size.X, 0.02);
        Assert.Equal(
            [Position.At(1, 5), Position.At(1, 7)],
            level.Solids.Where(solid => solid.MeshId == 0).Select(solid => solid.At)
        );
        Assert.Equal(25, level.Solids.Count);
    }

    [Fact]
    public void Names_and_properties_make_spawn_points_areas_markers_and_bodies()
    {
        _file.Node("Floor", [0, -0.5f, 0], [40, 1, 40], extras: new { friction = 0.1, layer = 3 });
        _file.Node("Leaf", parent: _file.Node("Tree-nocol"));
        _file.Node("Red-spawn.001", [4, 0, 0], mesh: null, extras: new { team = "red", plugin = new { a = 1 } });
        _file.Node("Blue_SPAWN", [-4, 0, 0]);
        _file.Node("Lava-area", [0, -9, 0], [50, 2, 50], mesh: null);
        _file.Node("Lava-area.001", [9, 1, 9], [2, 2, 2]);
        _file.Node("Coin.002", [1, 2, 3], mesh: null, extras: new { worth = 2.5, rare = true });
        _file.Node("Box-rigid", [0, 3, 5], extras: new { mass = 4 });
        _file.Node("Lamp", [0, 9, 0], parent: _file.Node("Lift-kinematic", [9, 0, 0], [2, 3, 2]));
        _file.Node("Gate-sensor", [0, 0, -9], mesh: null);
        _file.Node("Ramp-rigid", [-9, 1, 0], mesh: _file.Mesh(Wedge));

        var level = Load("a.glb: warning EGGAME053: Node 'Ramp-rigid': Its origin is not its centre");

        Assert.Equal(
            (Position.At(40, 1, 40), 0.1f, 3),
            (level.Solids.Single().Size, level.Solids[0].Friction, (int)level.Solids[0].Layer)
        );
        Assert.Equal([Position.At(4, 0), Position.At(-4, 0)], level.Spawns);
        Assert.Equal(
            [
                new("Lava", Position.At(-50, -11, -50), Position.At(50, -7, 50)),
                new Area("Lava.001", Position.At(8, 0, 8), Position.At(10, 2, 10)),
            ],
            level.Areas
        );
        Assert.Equal(["Red.001", "Blue", "Lava", "Lava.001", "Coin.002"], level.Markers.Select(marker => marker.Name));
        var (coin, red) = (level.Markers[4], level.Markers[0]);
        Assert.Equal(
            (Position.At(1, 2, 3), 7, 2.5, "true"),
            (coin.At, coin.Id, coin.Number("worth"), coin.Text("rare"))
        );
        Assert.Equal(("red", null, null), (red.Text("team"), red.Number("team"), red.Text("plugin")));
        Assert.Equal(
            [
                ("Box", "Box", 4, false),
                ("Lift", "Box", 1, true),
                ("Gate", "Box", 1, false),
                ("Ramp", "Hull", 1f, false),
            ],
            level.Bodies.Select(one => (one.Name, KindOf(level, one.Body), one.Body.Mass, one.Body.IsKinematic))
        );
        Assert.Equal((Position.At(2, 2, 2), true), (level.Bodies[2].Body.Size, level.Bodies[2].Body.IsSensor));

        var world = Course.Start(Netcode.Rollback, level);
        var ada = world.Join("Ada");
        foreach (var body in level.Bodies)
            ada.Call(Course.Calls.Put(body.Id, body.Body));
        world.Advance(2);
        Assert.Equal(0.5, world.Prop(level.Bodies[0].Id).At.Y, 0.03);
        Assert.Equal(1, world.Prop(level.Bodies[3].Id).At.Y, 0.03);
        Assert.Contains(world.PositionOf(ada.Id)!.Value, level.Spawns);
    }

    [Theory]
    [InlineData("index", "Node 'Bad': Its mesh lacks the vertex 9.")]
    [InlineData("nan", "Node 'Bad': Its mesh has a vertex that is far away or no number.")]
    [InlineData("huge", "Node 'Bad': The mesh 'Bad' has the vertex")]
    [InlineData("far", "Node 'Bad': It must be within 100000 units")]
    [InlineData("count", "Node 'Bad': The solids have too many vertices.")]
    [InlineData("short", "Node 'Bad': It is not valid glTF.")]
    [InlineData("mesh", "Node 'Bad': It is not valid glTF.")]
    [InlineData("lines", "Node 'Wire': Its mesh has no triangles.")]
    [InlineData("cycle", "Node 'Bad': It has two parents, or is its own ancestor.")]
    [InlineData("child", "Node 77: It is not valid glTF.")]
    [InlineData("deep", "Node 'Step 63': A level can have 65536 nodes, 64 deep.")]
    [InlineData("solids", "Node 'Rock 2047': A level can have 2048 solids.")]
    [InlineData("triangles", "Node 'Hill 2': It raises the colliders to 80001 triangles.")]
    [InlineData("flat", "Node 'Sheet-convcol': The mesh 'Sheet' has 3 points")]
    [InlineData("large", "Node 'Ship-rigid': Its size is (9, 1, 1); a side can be 8.")]
    [InlineData("mass", "Node 'Ship-rigid': Its property mass must be a number from 0.01 to 1000.")]
    [InlineData("area", "Node 'Goal-area': Another area has the same name.")]
    [InlineData("draco", "Its meshes are compressed with Draco or meshopt. Convert it: npx @gltf-transform/cli")]
    [InlineData("empty", "Its scene has no solid mesh.")]
    public void A_broken_or_oversized_file_gets_an_error_that_names_the_node(string fault, string expected)
    {
        Vector3[] triangle =
        [
            default,
            new(0, 0, 1),
            new(
                fault == "nan" ? float.NaN
                    : fault == "huge" ? 5_000
                    : 1,
                0,
                0
            ),
        ];
        var bad = _file.Node(
            fault == "empty" ? "Bad-nocol" : "Bad",
            mesh: _file.Mesh(triangle, [0, 1, fault == "index" ? 9 : 2])
        );
        var hill = fault == "triangles" ? _file.Mesh(Gltf.Grid(200, 100, (x, z) => new(x, 0, z))) : 0;
        _ = fault switch
        {
            "far" => bad["translation"] = new JsonArray(1e9, 0, 0),
            "count" => _file.Json["accessors"]![2]!["count"] = int.MaxValue,
            "short" => _file.Json["accessors"]![2]!["byteOffset"] = 4_000,
            "mesh" => bad["mesh"] = 9,
            "cycle" => bad["children"] = new JsonArray(0),
            "child" => bad["children"] = new JsonArray(77),
            "deep" => Enumerable.Range(0, 99).Aggregate(bad, (parent, i) => _file.Node($"Step {i}", parent: parent)),
            "solids" => Enumerable.Range(0, 3_000).Select(i => _file.Node($"Rock {i:0000}")).ToList()[0],
            "triangles" => Enumerable
                .Range(1, 2)
                .Select(i => _file.Node($"Hill {i}", scale: [i, 1, 1], mesh: hill))
                .ToList()[0],
            "flat" => _file.Node("Sheet-convcol", mesh: 1),
            "large" => _file.Node("Ship-rigid", scale: [9, 1, 1]),
            "mass" => _file.Node("Ship-rigid", extras: new { mass = "a lot" }),
            "lines" => _file.Node("Wire", mesh: _file.Mesh(Cube, mode: 1)),
            "area" => Enumerable.Range(0, 2).Select(_ => _file.Node("Goal-area")).ToList()[0],
            "draco" => _file.Json["extensionsRequired"] = new JsonArray("KHR_draco_mesh_compression"),
            _ => bad,
        };

        Assert.StartsWith($"a.glb: error EGGAME052: {expected}", Compile(Save("a.glb")));
        Assert.False(File.Exists(Path.Combine(Output, "Levels.g.cs")));
    }

    [Fact]
    public void A_damaged_file_is_refused_or_gives_a_valid_level()
    {
        _file.Node("Ramp", [1, 2, 3], mesh: _file.Mesh(Wedge), parent: _file.Node("Floor"));
        _file.Node("Box-rigid", extras: new { mass = 2 });
        var (path, random, refused) = (Save("a.glb"), new Random(1), 0);
        var whole = File.ReadAllBytes(path);
        for (var i = 0; i < 400; i++)
        {
            var bytes = i % 10 == 0 ? whole[..random.Next(whole.Length)] : [.. whole];
            bytes[random.Next(bytes.Length)] = i % 2 == 0 ? (byte)random.Next(256) : (byte)"0129-"[random.Next(5)];
            File.WriteAllBytes(path, bytes);
            if (Compile(path).Contains("a.glb: error EGGAME052: ", StringComparison.Ordinal))
                refused++;
            else
                Assert.NotEmpty(Read().Solids);
        }

        Assert.InRange(refused, 100, 390);
    }

    [Fact]
    public void It_lists_its_inputs_repeats_its_output_and_reads_nothing_outside_the_folder()
    {
        _file.Node("Ramp", mesh: _file.Mesh(Wedge));
        _file.Node("Box-rigid");
        var (text, binary) = (Save("dark cave-2.gltf"), Save("a.glb"));

        Assert.Equal("", Compile(text, binary));

        Assert.Equal(
            [binary, Path.ChangeExtension(text, "bin"), text],
            File.ReadAllLines(Path.Combine(Output, "inputs.txt"))
        );
        Assert.Contains("Level DarkCave2 =>", File.ReadAllText(Path.Combine(Output, "Levels.g.cs")));
        Assert.Equal(
            File.ReadAllBytes(Output + "/resources/A.level"),
            File.ReadAllBytes(Output + "/resources/DarkCave2.level")
        );
        Assert.Contains("Another level has the name A.", Compile(binary, Save("A.gltf")));
        foreach (var uri in (string[])["../A.bin", "%2E%2E/A.bin", Path.Combine(_root, "A.bin")])
            Assert.Contains("outside its folder", Compile(_file.Save(Path.Combine(_root, "inner/b.gltf"), uri)));
    }

    private static string KindOf(Level level, RigidBody body) =>
        level.Meshes.FirstOrDefault(mesh => mesh.Id == body.MeshId) is not { } mesh ? body.Shape.ToString()
        : mesh.Indices.IsEmpty ? "Hull"
        : "Triangles";

    private string Save(string name) => _file.Save(Path.Combine(_root, name));

    private string Compile(params string[] paths)
    {
        var log = new StringWriter();
        new LevelCompiler(Output, bakes: false, log).Compile(paths);
        return log.ToString().Replace(_root + Path.DirectorySeparatorChar, "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Lift-kinematc", "kinematic")]
    [InlineData("Red_Spwan.001", "spawn")]
    [InlineData("Wall-north", null)]
    public void A_misspelled_suffix_is_a_warning(string name, string? meant)
    {
        _file.Node("Floor", [0, 0, 0], mesh: _file.Mesh(Wedge));
        _file.Node(name, [0, 5, 0], mesh: null);

        Load(
            meant is null
                ? ""
                : $"a.glb: warning EGGAME053: Node '{name}': Its name has no known suffix. Did you mean -{meant}?"
        );
    }

    [Theory]
    [InlineData("Mass", 4, "mass")]
    [InlineData("friction ", 4, "friction")]
    [InlineData("Layer", "Default", null)]
    [InlineData("mass2", 4, null)]
    public void A_misspelled_property_is_a_warning(string key, object value, string? meant)
    {
        _file.Node("Floor", [0, 0, 0], extras: new Dictionary<string, object> { [key] = value });
        var warning = $"Node 'Floor': The build does not know the property '{key}'. Did you mean {meant}?";

        Load(meant is null ? "" : $"a.glb: warning EGGAME053: {warning}");
    }

    [Theory]
    [InlineData(0, 0, null)]
    [InlineData(0, -0.1f, null)]
    [InlineData(3, 4, null)]
    [InlineData(20, -1, null)]
    [InlineData(30, 0.5f, null)]
    [InlineData(3, 0, "It is inside 'Wall'.")]
    [InlineData(0, -0.5f, "There is no ground below it.")]
    [InlineData(9, 0, "There is no ground below it.")]
    public void A_spawn_point_in_a_solid_or_over_nothing_is_a_warning(float x, float y, string? problem)
    {
        _file.Node("Red-spawn ", [x, y, 0], mesh: null);
        _file.Node("Floor", [-5, 0, -5], mesh: _file.Mesh(Gltf.Grid(10, 10, (column, row) => new(column, 0, row))));
        _file.Node("Wall", [3, 2, 0], [-1, 4, 1]);
        _file.Node("Room", [20, 0, 0], mesh: _file.Mesh([.. Enumerable.Reverse(Cube)]));
        _file.Node("Raft-kinematic", [30, 0, 0]);

        var level = Load(problem is null ? "" : $"a.glb: warning EGGAME053: Node 'Red-spawn': {problem}");

        Assert.Single(level.Spawns);
    }

    private Level Read() =>
        LevelFile.Read(name => name == "levels/A" ? File.OpenRead(Output + "/resources/A.level") : null, "A");

    private Level Load(string warning = "")
    {
        var log = Compile(Save("a.glb"));
        Assert.True(warning == "" ? log == "" : log.StartsWith(warning, StringComparison.Ordinal), log);
        return Read();
    }
}
