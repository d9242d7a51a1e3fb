using System.Security.Cryptography;
using Egregore.Content.Maps;
using Egregore.Protocol;

namespace Egregore.Content.Tests;

public sealed class MapTests
{
    private static readonly string[] Sizes = ["size:small", "", "size:large"];

    private static readonly string[] Good =
    [
        "############",
        "#<...#.....#",
        "#....+..$..#",
        "#....#.....#",
        "######.....#",
        "#....#.....#",
        "#..........#",
        "#....#.....#",
        "#....#.....#",
        "#....#.....#",
        "#....#....>#",
        "############",
    ];

    [Theory]
    [InlineData("forest", "8E2B4ACC8836A51E")]
    [InlineData("ruins", "095C5D73572E68A1")]
    [InlineData("sea", "FF37D6B26F1C1367")]
    [InlineData("mountains", "EB8D1152D3F7AF8E")]
    public void A_recipe_gives_the_same_bytes_everywhere(string theme, string hash)
    {
        using var all = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (ulong seed = 0; seed < 20; seed++)
            all.AppendData(ContentGenerator.Make(new Recipe(AssetDataType.Map, seed) { Theme = theme }).ToArray());
        Assert.Equal(hash, Convert.ToHexString(all.GetHashAndReset())[..16]);
    }

    [Fact]
    public void Maps_follow_the_rules_and_have_something_to_see() => Assert.All(Enumerable.Range(0, 120), CheckMap);

    [Fact]
    public void A_map_without_a_nook_has_treasure_too() => CheckMap(947_059_530);

    [Fact]
    [Trait("Suite", "Soak")]
    public void A_thousand_other_maps_do_too() => Soak.ForSeeds(1_000, CheckMap);

    private static void CheckMap(int seed)
    {
        var recipe = new Recipe(AssetDataType.Map, (ulong)seed)
        {
            Theme = ContentGenerator.Themes[seed % 6],
            Wanted = [Sizes[seed % 5 % 3]],
        };
        var asset = ContentGenerator.Make(recipe);
        Assert.Equal(recipe.Theme, asset.Theme);
        var map = Assert.IsType<Map>(asset.Data.Value);
        Assert.Null(MapRules.Check(map));
        Assert.Contains((byte)Tile.Treasure, map.Tiles.ToArray());
        var ground = map.Tiles.ToArray().Count(tile => MapRules.IsWalkable((Tile)tile));
        Assert.InRange(ground, map.Tiles.Length / 5, map.Tiles.Length * 9 / 10);
    }

    [Fact]
    public void A_valid_map_passes() => Assert.Null(MapRules.Check(Read(Good)));

    [Theory]
    [InlineData(1, 1, '.', "A map must have one entry and one exit.")]
    [InlineData(2, 1, '<', "A map must have one entry and one exit.")]
    [InlineData(1, 2, '>', "A map must have one entry and one exit.")]
    [InlineData(0, 1, '.', "The map's edge is open.")]
    [InlineData(2, 2, '+', "A door must be in a wall.")]
    [InlineData(1, 3, '$', "The map has more treasure than its size allows.")]
    [InlineData(2, 2, '?', "The map has a tile of an unknown kind.")]
    [InlineData(5, 6, '#', "Not all of the map's ground can be reached.")]
    [InlineData(9, 10, '#', null)]
    public void Each_bad_tile_has_an_error_message(int x, int y, char tile, string? sentence)
    {
        var rows = Good.ToArray();
        rows[y] = rows[y][..x] + tile + rows[y][(x + 1)..];
        if (tile == '$')
            rows[1] = "#<$..#.....#";
        Assert.Equal(sentence, MapRules.Check(Read(rows)));
    }

    [Fact]
    public void Closed_rooms_and_wrong_sizes_are_refused()
    {
        var closed = Good.Select(row => row.Replace("+", "#").Replace("#..........#", "#....#.....#")).ToArray();
        Assert.Equal("Not all of the map's ground can be reached.", MapRules.Check(Read(closed)));
        Assert.Equal("A map must be 12 to 64 tiles wide and high.", MapRules.Check(new Map()));
        Assert.Equal(
            "The map's tiles do not fill its width and height.",
            MapRules.Check(Read(Good) with { Width = 13 })
        );
    }

    [Fact]
    public void Damaged_maps_never_throw()
    {
        var random = new DeterministicRandom(1);
        var bytes = ContentGenerator.Make(new Recipe(AssetDataType.Map, 1)).ToArray();
        for (var i = 0; i < 20_000; i++)
        {
            var damaged = bytes.ToArray();
            for (var changes = random.Next(1, 8); changes > 0; changes--)
                damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
            if (Asset.TryRead(damaged, out var read) == VerifyError.None && read?.Data?.Value is Map map)
                _ = MapRules.Check(map);
        }
    }

    private static Map Read(string[] rows) =>
        new()
        {
            Width = (byte)rows[0].Length,
            Height = (byte)rows.Length,
            Tiles = string.Concat(rows).Select(tile => (byte)" #.+<>$".IndexOf(tile)).ToArray(),
        };
}
