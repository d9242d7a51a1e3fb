using Egregore.Protocol.Tests.Oracle;
using Microsoft.CodeAnalysis;

namespace Egregore.Protocol.Tests.Generator;

/// <summary>
/// FlatBuffers reserves almost no names. A schema that flatc accepts either compiles, or gets an error with its
/// location.
/// </summary>
public sealed class NameTests
{
    [Theory]
    // C# keywords.
    [InlineData("enum Access : byte { public, private, internal } table Door { access: Access; }")]
    [InlineData("namespace Game.event; table Bell { times: int; }")]
    [InlineData("table lock { open: bool; } table Door { lock: lock; }")]
    [InlineData("struct fixed { x: int; } table Door { at: fixed; }")]
    [InlineData("table operator { id: int; } union static { operator } table Door { by: static; }")]
    [InlineData("table record { id: int; } table required { id: int; } table file { id: int; }")]
    // Members that generated types have.
    [InlineData("table Letter { from: string; to: string; }")]
    [InlineData("table House { owner: string; has_owner: bool; }")]
    [InlineData("table House { has_owner: bool; owner: string; }")]
    [InlineData("table Page { text: string; text_utf8: [ubyte]; }")]
    [InlineData("table Box { size: int; } union Load { Box } table Shelf { load: Load; load_as_box: int; }")]
    [InlineData("table Schema { width: int; }")]
    [InlineData("table Vector { x: float; next: Vector; }")]
    [InlineData("struct Write { x: int; } table Log { last: Write; }")]
    [InlineData("table Int { bits: int; } union Type { Int } table Column { type: Type; }")]
    [InlineData("table Int { bits: int; } union Value { Int } table Cell { value: Value; }")]
    [InlineData(
        "table Clone { id: int; } table Equals { id: int; } union Step { Clone, Equals } table Plan { a: Step; }"
    )]
    // Names of types that are generated along with another type, or that generated code uses.
    [InlineData(
        "table Ring { r: int; } enum ShapeType : byte { A } union Shape { Ring } table T { a: Shape; b: ShapeType; }"
    )]
    [InlineData("table Planet { r: int; } table System { planets: [Planet]; } table Egregore { name: string; }")]
    [InlineData("namespace A; table B { x: int; } namespace A.B; table C { x: int; }")]
    // Types whose names differ in case only.
    [InlineData("enum colour : byte { Red } table Colour { is: colour; }")]
    public void A_schema_that_flatc_accepts_compiles(string schema) => Assert.Empty(Compile(schema));

    [Theory]
    [InlineData("table Box { x: int; } union Load { Box } table Shelf { load_type: ubyte; load: Load; }", 74)]
    [InlineData("table Box { x: int; } union Load { Box } table Shelf { load: Load; load_type: ubyte; }", 68)]
    [InlineData("table Bag { items: [int]; items_length: int; }", 27)]
    [InlineData("table Bag { name_byte_vector: int; name: string; }", 36)]
    [InlineData("table NONE { x: int; } union Load { NONE }", 37)]
    [InlineData("enum Ore : byte { null } table Rock { ore: Ore = null; }", 50)]
    // flatc accepts these schemas, but C# cannot express them.
    [InlineData("table DoorView { x: int; } table Door { x: int; }", 34)]
    public void A_name_collision_is_reported_at_the_second_declaration(string schema, int column)
    {
        var error = Assert.Single(GeneratorRun.Diagnose(schema));
        Assert.Equal("EGFB004", error.Id);
        Assert.Equal(column, error.Location.GetLineSpan().StartLinePosition.Character + 1);
    }

    [Fact]
    public void Adding_a_field_does_not_rename_the_others()
    {
        Assert.Equal(["HasOwner"], Properties("table House { has_owner: bool; }"));
        Assert.Equal(["HasOwner", "OwnerValue"], Properties("table House { has_owner: bool; owner: string; }"));
        Assert.Equal(["Owner", "HasOwnerValue"], Properties("table House { owner: string; has_owner: bool; }"));

        static IEnumerable<string> Properties(string schema)
        {
            return GeneratorRun
                .Compile(schema, out _)
                .GetTypeByMetadataName("House")!
                .GetMembers()
                .OfType<IPropertySymbol>()
                .Where(p => !p.IsStatic && !p.IsReadOnly)
                .Select(p => p.Name);
        }
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Schemas_of_difficult_names_are_judged_as_flatc_judges_them()
    {
        using var flatc = new Flatc("everything.fbs");
        var failures = new List<string>();
        var trees = new List<SyntaxTree>();
        var compiled = 0;
        const int Count = 15;
        for (var seed = 0; seed < Count; seed++)
        {
            var schema = new DifficultSchema(seed).Text;
            var refusal = flatc.Refusal(schema);
            var result = GeneratorRun.Generate(schema);
            var diagnostics = result.Diagnostics;
            // Only flatc rejects a field with the same name as an earlier table.
            var agrees = refusal is null
                ? diagnostics.All(IsExplained)
                : !diagnostics.IsEmpty || refusal.Contains("same as table/struct name");
            if (!agrees)
            {
                failures.Add($"seed {seed}: flatc: {refusal}\nwe: {string.Join('\n', diagnostics)}\n{schema}");
            }
            if (diagnostics.IsEmpty)
            {
                trees.AddRange(result.GeneratedTrees);
                compiled++;
            }
        }
        // All schemas share one compilation, because each compilation would load .NET's types again.
        failures.AddRange(
            GeneratorRun
                .Compilation()
                .AddSyntaxTrees(trees)
                .GetDiagnostics()
                .Where(d => d.Severity >= DiagnosticSeverity.Warning)
                .Select(d =>
                    $"{d}\n{d.Location.SourceTree?.GetText().Lines[d.Location.GetLineSpan().StartLinePosition.Line]}"
                )
        );
        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(5)));
        Assert.True(compiled > Count / 2, $"only {compiled} of {Count} schemas compiled");
    }

    /// <summary>Whether an error is about something that FlatBuffers allows but C# cannot express.</summary>
    private static bool IsExplained(Diagnostic error) =>
        error.Id == "EGFB004"
        && (
            error.GetMessage().Contains("has two fields named")
            || error.GetMessage().Contains("is already used by the reader of")
            || error.GetMessage().Contains("is taken")
        );

    private static string[] Compile(string schema)
    {
        var compilation = GeneratorRun.Compile(schema, out var diagnostics);
        return
        [
            .. diagnostics
                .Concat(compilation.GetDiagnostics())
                .Where(d => d.Severity >= DiagnosticSeverity.Warning)
                .Select(d => d.ToString()),
        ];
    }
}
