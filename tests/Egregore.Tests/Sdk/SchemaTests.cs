using System.Text.Json.Nodes;
using Egregore.Protocol;
using Egregore.Protocol.Tests.Oracle;
using static Egregore.Tests.Everything;

namespace Egregore.Tests;

/// <summary>A game's schema describes its rows correctly, both to flatc and to this project's own compiler.</summary>
public sealed class SchemaTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-schema-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    [Trait("Suite", "Full")]
    public void Flatc_reads_the_rows_and_writes_them()
    {
        using var flatc = new Flatc(SchemaFile(Everything.Schema));
        var texts = flatc.ToJson("Thing", [.. DeclarationTests.Things.Select(thing => thing.ToArray())]);
        var read = flatc.ToBinary("Thing", texts).Select(DeclarationTests.Read<Thing>);
        Assert.Equal(DeclarationTests.Things, read);

        var json = JsonNode.Parse(texts[1])!;
        Assert.Equal("Zoë \"the\" great", (string?)json["name"]);
        Assert.Equal(long.MinValue, (long)json["time"]!);
        Assert.Equal("Gold", (string?)json["metal"]);
        Assert.Equal("""{"high":1,"low":1}""", json["owner"]!.ToJsonString());
        Assert.Equal("""{"x":-1,"y":2,"is_high":true}""", json["at"]!.ToJsonString());
        Assert.Equal("""["a","","c"]""", json["texts"]!.ToJsonString());
        Assert.Equal(0, (int)json["maybe"]!);
        Assert.Equal(0, (int)json["lives"]!);
        Assert.Null(JsonNode.Parse(texts[0])!["maybe"]);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Flatc_writes_arguments()
    {
        using var flatc = new Flatc(SchemaFile(CoinRush.Schema));
        var bytes = Assert.Single(flatc.ToBinary("TakeArgs", ["""{ "id": 7 }"""]));
        Assert.Equal("""{"id":7}""", JsonNode.Parse(flatc.ToJson("TakeArgs", [bytes])[0])!.ToJsonString());
        Assert.Equal("""{"id":7}""", Json(flatc, "TakeArgs", CoinRush.Calls.Take(7).Arguments));
    }

    /// <summary>
    /// plain.fbs is the game's schema in a namespace, compiled like any other schema. Changing it would affect every
    /// stored world.
    /// </summary>
    [Fact]
    public void A_row_has_the_bytes_of_the_same_table_in_a_schema()
    {
        var file = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "plain.fbs"));
        Assert.Equal(file, "namespace Egregore.Tests.Plain;\n\n" + Everything.Schema.TrimEnd() + "\n");
        foreach (var thing in DeclarationTests.Things)
        {
            var bytes = thing.ToArray();
            Assert.Equal(VerifyError.None, Plain.Thing.TryRead(bytes, out var plain));
            Assert.Equal(thing.Name, plain!.Name);
            Assert.Equal(bytes, plain.ToArray());
            Assert.Equal(((IFlatTable<Plain.Thing>)plain).SizeMax, ((IFlatTable<Thing>)thing).SizeMax);
        }
    }

    private static string Json(Flatc flatc, string table, ReadOnlyMemory<byte> bytes) =>
        JsonNode.Parse(flatc.ToJson(table, [bytes.ToArray()])[0])!.ToJsonString();

    private string SchemaFile(string text)
    {
        var path = Path.Combine(_folder.FullName, "game.fbs");
        File.WriteAllText(path, text);
        return path;
    }
}
