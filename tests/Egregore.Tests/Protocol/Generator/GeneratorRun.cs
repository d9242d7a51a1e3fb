using System.Collections.Immutable;
using Egregore.Generator;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Egregore.Protocol.Tests.Generator;

/// <summary>Runs the generator over a schema as the compiler does.</summary>
internal static class GeneratorRun
{
    public const string Path = "/game/arena.fbs";

    /// <summary>
    /// Only the assemblies that generated code needs. Loading all of .NET would dominate the compile time.
    /// </summary>
    private static readonly PortableExecutableReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(System.IO.Path.PathSeparator)
            .Where(p =>
                System.IO.Path.GetFileNameWithoutExtension(p)
                    is "System.Private.CoreLib"
                        or "System.Runtime"
                        or "System.Runtime.InteropServices"
                        or "System.Memory"
                        or "System.Collections"
                        or "System.Collections.Immutable"
            )
            .Append(typeof(VerifyError).Assembly.Location)
            .Select(p => MetadataReference.CreateFromFile(p)),
    ];

    /// <summary>The generator's diagnostics for a schema.</summary>
    public static ImmutableArray<Diagnostic> Diagnose(string schema) => Generate(schema).Diagnostics;

    /// <summary>The generator's diagnostics and output, in an otherwise empty compilation.</summary>
    public static GeneratorDriverRunResult Generate(string schema) =>
        Driver()
            .AddAdditionalTexts([new Schema(schema)])
            .RunGenerators(CSharpCompilation.Create("empty"))
            .GetRunResult();

    public static GeneratorDriver Start(string schema) =>
        Driver().AddAdditionalTexts([new Schema(schema)]).RunGenerators(Compilation());

    /// <summary>Runs the generator once, and adds its output to a compilation.</summary>
    public static Compilation Compile(string schema, out ImmutableArray<Diagnostic> diagnostics)
    {
        Driver()
            .AddAdditionalTexts([new Schema(schema)])
            .RunGeneratorsAndUpdateCompilation(Compilation(), out var compilation, out diagnostics);
        return compilation;
    }

    public static CSharpCompilation Compilation() =>
        CSharpCompilation.Create(
            "game",
            references: References,
            options: new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary)
        );

    private static CSharpGeneratorDriver Driver() =>
        CSharpGeneratorDriver.Create(
            [new FlatBuffersGenerator().AsSourceGenerator()],
            driverOptions: new GeneratorDriverOptions(
                IncrementalGeneratorOutputKind.None,
                trackIncrementalGeneratorSteps: true
            )
        );

    public sealed class Schema(string text) : AdditionalText
    {
        public override string Path => GeneratorRun.Path;

        public override SourceText GetText(CancellationToken cancellationToken = default) => SourceText.From(text);
    }
}
