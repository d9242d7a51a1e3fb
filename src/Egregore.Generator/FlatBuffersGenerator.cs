using System.Collections.Immutable;
using System.Text;
using Egregore.Generator.Emit;
using Egregore.Generator.Resolution;
using Egregore.Generator.Schema;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Egregore.Generator;

/// <summary>
/// Turns every <c>.fbs</c> file among a project's AdditionalFiles into C#: enums, structs, and for each table a view, a
/// record, a verifier and a writer over Egregore.Protocol's runtime types. A schema it cannot honour is an error at its
/// line (docs/reference/wire.md).
/// </summary>
[Generator(LanguageNames.CSharp)]
public sealed class FlatBuffersGenerator : IIncrementalGenerator
{
    private static readonly Dictionary<SchemaErrorKind, DiagnosticDescriptor> Descriptors = new()
    {
        [SchemaErrorKind.Syntax] = Describe("EGFB001", "Not a FlatBuffers schema"),
        [SchemaErrorKind.Unsupported] = Describe("EGFB002", "FlatBuffers feature that the generator does not support"),
        [SchemaErrorKind.UnknownType] = Describe("EGFB003", "Unknown type in a FlatBuffers schema"),
        [SchemaErrorKind.Invalid] = Describe("EGFB004", "Invalid declaration in a FlatBuffers schema"),
    };

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        // A pair of strings compares by value, so a schema is compiled again only when it changed.
        IncrementalValuesProvider<(string Path, string Text)> schemas = context
            .AdditionalTextsProvider.Where(file => file.Path.EndsWith(".fbs", StringComparison.OrdinalIgnoreCase))
            .Select((file, cancel) => (file.Path, file.GetText(cancel)?.ToString() ?? ""));
        context.RegisterSourceOutput(schemas.Collect(), (output, all) => Compile(output, all));
    }

    private static void Compile(SourceProductionContext output, ImmutableArray<(string Path, string Text)> schemas)
    {
        var owners = new Dictionary<string, string>();
        var files = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (path, text) in schemas)
        {
            try
            {
                var schema = SchemaResolver.Resolve(SchemaParser.Parse(text), ReservedNames.All);
                Claim(schema, path, owners);
                Emit(output, schema, Path.GetFileNameWithoutExtension(path), files);
            }
            catch (SchemaException error)
            {
                var at = new LinePosition(error.Position.Line, error.Position.Column);
                var location = Location.Create(path, default, new LinePositionSpan(at, at));
                output.ReportDiagnostic(Diagnostic.Create(Descriptors[error.Kind], location, error.Message));
            }
        }
    }

    /// <summary>All schemas of a project become types of one assembly.</summary>
    private static void Claim(SchemaFile schema, string path, Dictionary<string, string> owners)
    {
        foreach (var declaration in schema.Declarations)
        {
            foreach (var type in declaration.FullTypeNames)
            {
                if (owners.TryGetValue(type, out var owner) && owner != path)
                {
                    throw new SchemaException(
                        SchemaErrorKind.Invalid,
                        declaration.Position,
                        $"the name {type} is taken by {Path.GetFileName(owner)}: give each schema its own namespace"
                    );
                }
                owners[type] = path;
            }
        }
    }

    private static void Emit(SourceProductionContext output, SchemaFile schema, string name, HashSet<string> files)
    {
        foreach (var declaration in schema.Declarations)
        {
            foreach (var (suffix, code) in DeclarationEmitter.Emit(declaration))
            {
                // Type names may differ only in case, but file names may not.
                var file = $"{name}/{declaration.FullName}{suffix}";
                while (!files.Add(file))
                {
                    file += "_";
                }
                output.AddSource(file + ".g.cs", SourceText.From(code, Encoding.UTF8));
            }
        }
    }

    private static DiagnosticDescriptor Describe(string id, string title) =>
        new(id, title, "{0}", "Egregore.Protocol", DiagnosticSeverity.Error, isEnabledByDefault: true);
}
