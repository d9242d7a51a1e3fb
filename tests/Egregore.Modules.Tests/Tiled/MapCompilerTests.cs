using static Egregore.Tiled.Tests.TiledImportTests;

namespace Egregore.Tiled.Tests;

public sealed class MapCompilerTests : IDisposable
{
    private const string Walls = """<layer width="3" height="2"><data encoding="csv">2,1,1,1,1,1</data></layer>""";

    private readonly string _root = Directory.CreateTempSubdirectory("egregore-tiled-").FullName;
    private readonly StringWriter _log = new();

    public MapCompilerTests()
    {
        Directory.CreateDirectory(InProject("art"));
        foreach (var image in new[] { InProject("art/set.png"), Path.Combine(_root, "outside.png") })
            File.WriteAllBytes(image, [0x89, .. "PNG"u8]);
    }

    private string Code => InProject("obj/" + MapCompiler.CodeFile);

    public void Dispose()
    {
        _log.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public void Maps_share_their_images_and_every_file_that_was_read_is_an_input()
    {
        Write("set.tsx", Sheet);
        Write("dark-cave_2.tmx", Map(Walls).Replace(Sheet, """<tileset firstgid="1" source="set.tsx"/>"""));
        Write("1.tmx", Map(Walls));
        Assert.Equal("", Compile("dark-cave_2.tmx", "1.tmx"));
        Assert.Matches(
            @"^[0-9a-f]{16}\.png DarkCave2.json DarkCave2.json.br Map1.json Map1.json.br$",
            string.Join(
                ' ',
                Directory
                    .GetFiles(InProject("obj/page"))
                    .Select(Path.GetFileName)
                    .OrderBy(name => name![^1] != 'g')
                    .ThenBy(name => name, StringComparer.Ordinal)
            )
        );
        Assert.Equal(
            ["1.tmx", "set.png", "dark-cave_2.tmx", "set.tsx"],
            File.ReadAllLines(InProject("obj/inputs.txt")).Select(Path.GetFileName)
        );
    }

    [Fact]
    public void An_object_gets_its_templates_shape_and_properties_and_its_text_cannot_become_code()
    {
        Write(
            "chest.tx",
            """
            <template><object type="chest" width="16" height="8"><properties><property name="gold" value="1"/>
            <property name="lock" type="class"><properties><property name="key" value="red"/></properties></property>
            </properties></object></template>
            """
        );
        const string Chest = """
            <objectgroup name="Loot" offsetx="8"><object id="4" template="chest.tx" name="&quot;);&#10;\" rotation="90">
            <properties><property name="gold" value="9"/></properties></object></objectgroup>
            """;
        Write("a.tmx", Map(Walls + Chest));
        Assert.Equal("", Compile("a.tmx"));
        Assert.Contains(
            """new(4, "\u0022);\u000a\u005c", "chest", "Loot", [_Position.FromRaw(256, 0, 0), """
                + "_Position.FromRaw(256, 512, 0), _Position.FromRaw(0, 512, 0), _Position.FromRaw(0, 0, 0)], "
                + """true, [("gold", "9"), ("lock.key", "red")])""",
            File.ReadAllText(Code)
        );
    }

    [Theory]
    [InlineData("../outside.png", "'../outside.png' is outside the project.")]
    [InlineData(@"art\..\..\outside.png", "is outside the project.")]
    [InlineData("../game-secrets/key.png", "is outside the project.")]
    [InlineData("/etc/passwd", "is outside the project.")]
    [InlineData("a.tmx", "is not a PNG, JPEG, GIF, BMP or WebP image.")]
    [InlineData("art", "does not exist, or cannot be read.")]
    [InlineData("gone.png", "does not exist, or cannot be read.")]
    [InlineData("a&#10;b", "'a b' is not the path of a file.")]
    public void A_map_can_publish_only_images_of_its_project_and_compiles_without_others(string source, string reason)
    {
        Write("a.tmx", Map(Walls));
        Assert.Equal("", Compile("a.tmx"));
        Write("a.tmx", Map(Walls).Replace("art/set.png", source));
        var log = Compile("a.tmx");
        Assert.StartsWith("a.tmx(2): warning EGGAME051: ", log);
        Assert.Contains(reason, log);
        Assert.True(File.Exists(Code));
        Assert.Equal(
            ["A.json", "A.json.br"],
            Directory.GetFiles(InProject("obj/page")).Select(Path.GetFileName).Order()
        );
    }

    [Theory]
    [InlineData("", "a.tmx(1): warning EGGAME051: The map has no walls.")]
    [InlineData(
        Walls + "\n<objectgroup><object type='spawn' x='1' y='1'/></objectgroup>",
        "a.tmx(8): warning EGGAME051: This spawn point is in a wall"
    )]
    [InlineData(
        "<layer name='A' width='3' height='1'><data encoding='csv'>2,0,6</data></layer>",
        "a.tmx(7): warning EGGAME051: The tile at 2, 0 in the layer 'A' is in no tileset."
    )]
    [InlineData(
        "<objectgroup name='Walls'><object width='24' height='16'/></objectgroup>",
        "a.tmx(1): error EGGAME050: Every tile of the map is a wall"
    )]
    [InlineData(
        "<objectgroup><object template='gone.tx'/></objectgroup>",
        "a.tmx(7): error EGGAME050: gone.tx does not exist"
    )]
    public void A_likely_mistake_is_reported_at_its_line(string layers, string start)
    {
        Write("a.tmx", Map(layers));
        Assert.StartsWith(start, Compile("a.tmx"));
    }

    [Fact]
    public void Two_maps_cannot_have_one_name()
    {
        Write("a.tmx", Map(Walls));
        Write("A.tmj", Map(Walls));
        Assert.StartsWith("a.tmx(1): error EGGAME050: The name A is taken by A.tmj.", Compile("a.tmx", "A.tmj"));
    }

    [Fact]
    public void An_area_contains_its_inside_and_has_its_properties()
    {
        Position[] corners =
        [
            .. new[] { (0, 0), (4, 0), (4, 4), (2, 2), (0, 4) }.Select(at => Position.At(at.Item1, at.Item2)),
        ];
        var area = new MapObject(
            1,
            "well",
            "shrine",
            "Places",
            [.. corners],
            true,
            [("gold", "2.5"), ("open", "true")]
        );
        Assert.Equal(
            [true, true, true, false, false, false],
            new[] { (0, 0), (2, 1.9), (3.9, 3), (2, 2.1), (4, 1), (-0.1, 1.0) }.Select(at =>
                area.Contains(Position.At(at.Item1, at.Item2))
            )
        );
        Assert.False(new MapObject(2, "", "", "", [.. corners], false, []).Contains(Position.At(1, 1)));
        Assert.Equal((Position.At(2, 2), 2.5, true), (area.Position, area.Number("gold") ?? 0, area.Flag("open")));
        Assert.Null(area.Number("open"));

        var map = new TileMap(new TileMap(".#") { Objects = [area] }) { HasAutomaticDoors = true };
        Assert.All(["well", "shrine", "Places"], name => Assert.Same(area, Assert.Single(map.FindObjects(name))));
        Assert.Empty(map.FindObjects("Well"));
    }

    private string InProject(string path) => Path.Combine(_root, "game", path);

    private void Write(string path, string text) => File.WriteAllText(InProject(path), text);

    /// <summary>Returns the errors and warnings, without the project's folder.</summary>
    private string Compile(params string[] maps)
    {
        var isValid = new MapCompiler(Path.Combine(_root, "game"), InProject("obj"), _log).Compile(maps);
        var log = _log.ToString().Replace(Path.Combine(_root, "game") + Path.DirectorySeparatorChar, "");
        Assert.Equal(!isValid, log.Contains("error EGGAME050", StringComparison.Ordinal));
        return log;
    }
}
