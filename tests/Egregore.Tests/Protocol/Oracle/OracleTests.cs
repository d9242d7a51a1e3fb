using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using Egregore.Protocol.Tests.Hostile;

namespace Egregore.Protocol.Tests.Oracle;

/// <summary>
/// Checks against flatc in both directions: it prints our buffers as expected, and we read its buffers as the same
/// values.
/// </summary>
[Trait("Suite", "Full")]
public sealed class OracleTests
{
    private const int ValuesPerTable = 40;

    [Fact]
    public void Everything_that_the_generator_supports() =>
        AgreeOnAll("everything.fbs", typeof(Wire.Tests.Everything.Root));

    [Fact]
    public void Every_message_of_the_wire() => AgreeOnAll("egregore.fbs", typeof(Hello));

    [Fact]
    public void Every_message_of_the_photos_module() => AgreeOnAll("photos.fbs", typeof(Photos.Server.PhotoRequest));

    private static void AgreeOnAll(string schema, Type one)
    {
        using var flatc = new Flatc(schema);
        var agree = typeof(OracleTests).GetMethod(nameof(Agree), BindingFlags.NonPublic | BindingFlags.Static)!;
        foreach (var type in Corpus.TypesOf(one))
        {
            agree.MakeGenericMethod(type).CreateDelegate<Action<Flatc>>()(flatc);
        }
    }

    private static void Agree<T>(Flatc flatc)
        where T : class, IFlatTable<T>
    {
        var random = new RandomValues(seed: 20);
        T[] values = [.. Enumerable.Range(0, ValuesPerTable).Select(_ => random.Table<T>())];
        JsonObject[] expected = [.. values.Select(v => FlatcJson.OfTable(v))];

        // The schema's own name is the one under which the type was first stored.
        var name = $"{typeof(T).Namespace}.{T.Schema.Name.Split('.')[^1]}";
        var printed = flatc.ToJson(name, [.. values.Select(v => v.ToArray())]);
        for (var i = 0; i < values.Length; i++)
        {
            Assert.Equal("", Difference(expected[i], JsonNode.Parse(printed[i]), T.Schema.Name) ?? "");
        }

        var packed = flatc.ToBinary(name, [.. expected.Select(e => e.ToJsonString())]);
        for (var i = 0; i < values.Length; i++)
        {
            Assert.Equal(VerifyError.None, T.TryRead(packed[i], out var read));
            Assert.Equal(values[i], read);
            Assert.Equal(values[i].ToArray(), read!.ToArray());
        }
    }

    // The first place where the two differ, or null. Numbers compare by value: flatc prints 1.0 where we have 1.
    private static string? Difference(JsonNode? ours, JsonNode? theirs, string path)
    {
        switch (ours, theirs)
        {
            case (JsonObject a, JsonObject b):
                return a.Select(p => Difference(p.Value, b[p.Key], path + "." + p.Key))
                    .FirstOrDefault(d => d is not null)
                    ?? b.Where(p => !a.ContainsKey(p.Key))
                        .Select(p => $"{path}.{p.Key}: only flatc has it")
                        .FirstOrDefault();
            case (JsonArray a, JsonArray b) when a.Count == b.Count:
                return a.Zip(b)
                    .Select((p, i) => Difference(p.First, p.Second, $"{path}[{i}]"))
                    .FirstOrDefault(d => d is not null);
            case (JsonValue a, JsonValue b)
                when a.GetValueKind() == JsonValueKind.Number
                    && b.GetValueKind() == JsonValueKind.Number
                    && decimal.Parse(a.ToJsonString()) == decimal.Parse(b.ToJsonString()):
                return null;
            default:
                return JsonNode.DeepEquals(ours, theirs)
                    ? null
                    : $"{path}: we wrote {ours?.ToJsonString()}, flatc printed {theirs?.ToJsonString()}";
        }
    }
}
