using System.Text.RegularExpressions;
using Egregore.Generator.Emit;
using Egregore.Generator.Schema;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Egregore.Generator.Resolution;

/// <summary>
/// The names that generated code needs for itself. They are read from the code that the emitters write for an example,
/// so that a member added to an emitter is picked up automatically.
/// </summary>
internal sealed class ReservedNames
{
    private const string Example = """
        enum Sort : ubyte (bit_flags) { Bit }
        struct Spot { flag: bool; number: double; }
        table Empty { }
        union Choice { Empty }
        table Full {
          flag: bool; number: float; maybe: int = null; sort: Sort; spot: Spot; text: string; empty: Empty;
          choice: Choice; bytes: [ubyte]; flags: [bool]; numbers: [int]; spots: [Spot]; texts: [string];
          empties: [Empty];
        }
        """;

    /// <summary>No reserved names; used to resolve the example.</summary>
    private static readonly ReservedNames None = new();

    /// <summary>The names of this generator's code.</summary>
    public static readonly ReservedNames All = new(SchemaResolver.Resolve(SchemaParser.Parse(Example), None));

    private ReservedNames() { }

    private ReservedNames(SchemaFile example)
    {
        foreach (var declaration in example.Declarations)
        {
            foreach (var (suffix, code) in DeclarationEmitter.Emit(declaration))
            {
                foreach (Match match in Regex.Matches(code, @"global::(\w+(\.\w+)*)"))
                {
                    AddExternal(match.Groups[1].Value, example);
                }
                (
                    declaration switch
                    {
                        StructDeclaration => Struct,
                        UnionDeclaration => Union,
                        TableDeclaration { Fields.Count: 0 } when suffix.Length == 0 => Record,
                        TableDeclaration { Fields.Count: 0 } => View,
                        _ => [],
                    }
                ).UnionWith(MembersOf(code));
            }
        }
        Struct.ExceptWith(["Flag", "Number"]);
        Union.Remove("Empty");
    }

    /// <summary>Members of a struct.</summary>
    public HashSet<string> Struct { get; } = [];

    /// <summary>Members of a union's record.</summary>
    public HashSet<string> Union { get; } = [];

    /// <summary>Members of a table's record.</summary>
    public HashSet<string> Record { get; } = [];

    /// <summary>Members of a table's view.</summary>
    public HashSet<string> View { get; } = [];

    /// <summary>Types that generated code uses, with their namespaces, and these namespaces.</summary>
    public HashSet<string> External { get; } = [];

    /// <summary>Returns the names of the members that a piece of code declares.</summary>
    public static IEnumerable<string> MembersOf(string code) =>
        CSharpSyntaxTree
            .ParseText(code)
            .GetRoot()
            .DescendantNodes(node => node is not TypeDeclarationSyntax { Parent: TypeDeclarationSyntax })
            .Where(node => node.Parent is TypeDeclarationSyntax)
            .SelectMany(node =>
                node switch
                {
                    PropertyDeclarationSyntax property => [property.Identifier.ValueText],
                    MethodDeclarationSyntax method => [method.Identifier.ValueText],
                    BaseTypeDeclarationSyntax type => [type.Identifier.ValueText],
                    FieldDeclarationSyntax field => field.Declaration.Variables.Select(v => v.Identifier.ValueText),
                    _ => Enumerable.Empty<string>(),
                }
            );

    private void AddExternal(string name, SchemaFile example)
    {
        if (example.Declarations.Any(d => name.StartsWith(d.Name, StringComparison.Ordinal)))
        {
            return;
        }
        for (var end = name.Length; end > 0; end = name.LastIndexOf('.', end - 1))
        {
            External.Add(name.Substring(0, end));
        }
    }
}
