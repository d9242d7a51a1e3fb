using System.Globalization;
using System.Runtime.Loader;

namespace Egregore.Protocol.Tests.Generator;

/// <summary>Defaults in the spellings that flatc accepts have the values that flatc gives them.</summary>
public sealed class SchemaNumbersTests
{
    private const string Enums = "enum Kind : int { A, B } enum Mark : uint (bit_flags) { X, Y, Z }";

    private static readonly (string Type, string Written, string Value, string InSchema)[] Defaults =
    [
        ("float", "NaN", "NaN", "nan"),
        ("float", "NAN", "NaN", "nan"),
        ("double", "-nan", "NaN", "nan"),
        ("float", "Infinity", "Infinity", "inf"),
        ("float", "-Inf", "-Infinity", "-inf"),
        ("float", "+INF", "Infinity", "inf"),
        ("float", ".5", "0.5", "0.5"),
        ("float", "-.5", "-0.5", "-0.5"),
        ("float", "1.e5", "100000", "1.0e5"),
        ("float", "1.", "1", "1.0"),
        ("float", "1e40", "Infinity", "inf"),
        ("double", "1e40", "1E+40", "1e40"),
        ("double", "-1e400", "-Infinity", "-inf"),
        ("float", "1e-60", "0", "1e-60"),
        ("float", "0x1.8p1", "3", "3"),
        ("double", "-0x.8P-1", "-0.25", "-0.25"),
        ("float", "\" 1.5 \"", "1.5", "1.5"),
        ("int", "-0x10", "-16", "-16"),
        ("long", "+007", "7", "7"),
        ("int", "\"5 \"", "5", "5"),
        ("bool", "1", "True", "true"),
        ("bool", "0x1", "True", "true"),
        ("bool", "00", "False", "false"),
        ("Kind", "\"B\"", "B", "B"),
        ("Mark", "\"X Z\"", "X, Z", "5"),
    ];

    [Fact]
    public void Defaults_compile_to_their_values()
    {
        var fields = Defaults.Select((field, i) => $"f{i}: {field.Type} = {field.Written};");
        var compilation = GeneratorRun.Compile(
            $"{Enums} table Reading {{ {string.Concat(fields)} }}",
            out var diagnostics
        );
        Assert.Empty(diagnostics);
        using var library = new MemoryStream();
        var result = compilation.Emit(library);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        library.Position = 0;
        var row = new AssemblyLoadContext("numbers").LoadFromStream(library).CreateInstance("Reading")!;
        var schema = (TableSchema)row.GetType().GetProperty("Schema")!.GetValue(null)!;
        Assert.Equal(Defaults.Select(field => field.InSchema), schema.Fields.Select(field => field.Default));
        Assert.Equal(
            Defaults.Select(field => field.Value),
            Defaults.Select(
                (_, i) =>
                    Convert.ToString(row.GetType().GetProperty($"F{i}")!.GetValue(row), CultureInfo.InvariantCulture)
            )
        );
    }

    [Theory]
    [InlineData("float", "1e")]
    [InlineData("float", "1f")]
    [InlineData("float", "0x10")]
    [InlineData("int", "\"--0x1\"")]
    [InlineData("bool", "256")]
    [InlineData("Kind", "\"\"")]
    [InlineData("Mark", "\"X Q\"")]
    public void Other_spellings_are_errors_in_the_schema(string type, string written) =>
        Assert.Equal(
            "EGFB004",
            Assert.Single(GeneratorRun.Diagnose($"{Enums} table T {{ a: {type} = {written}; }}")).Id
        );
}
