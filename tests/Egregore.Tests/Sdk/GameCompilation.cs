using System.Collections.Immutable;
using System.Runtime.Loader;
using Egregore.Generator;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Egregore.Tests;

/// <summary>Compiles a game's code with the generator, as a build does.</summary>
internal static class GameCompilation
{
    private const string Usings = """
        global using System;
        global using System.Collections.Generic;
        global using System.Collections.Immutable;
        global using System.Threading.Tasks;
        global using Egregore;
        """;

    private static readonly CSharpParseOptions Woven = new(preprocessorSymbols: ["EGREGORE_WOVEN"]);

    private static readonly PortableExecutableReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator)
            .Where(path =>
                Path.GetFileNameWithoutExtension(path)
                    is "System.Private.CoreLib"
                        or "System.Runtime"
                        or "System.Memory"
                        or "System.Collections"
                        or "System.Collections.Immutable"
                        or "System.Linq"
                        or "System.Numerics.Vectors"
                        or "Egregore.Content"
                        or "Egregore.Game"
                        or "Egregore.Effects"
                        or "Egregore.Npcs"
                        or "Egregore.Physics"
                        or "Egregore.Tasks"
                        or "Egregore.Protocol"
                        or "Egregore.World"
            )
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    public static CSharpCompilation Of(string code, string assembly = "game") =>
        CSharpCompilation.Create(
            assembly,
            [CSharpSyntaxTree.ParseText(Usings), CSharpSyntaxTree.ParseText(code, Woven, path: "Game.cs")],
            References,
            new CSharpCompilationOptions(
                OutputKind.DynamicallyLinkedLibrary,
                nullableContextOptions: NullableContextOptions.Enable
            )
        );

    public static GeneratorDriver Driver() =>
        CSharpGeneratorDriver.Create(
            [new GameGenerator().AsSourceGenerator()],
            driverOptions: new GeneratorDriverOptions(
                IncrementalGeneratorOutputKind.None,
                trackIncrementalGeneratorSteps: true
            )
        );

    /// <summary>Runs the generator and the compiler, and returns the assembly. Both must succeed.</summary>
    public static byte[] Emit(
        CSharpCompilation compilation,
        GeneratorDriver? driver = null,
        ResourceDescription[]? resources = null
    )
    {
        (driver ?? Driver()).RunGeneratorsAndUpdateCompilation(compilation, out var built, out var diagnostics);
        Assert.Empty(diagnostics);
        using var library = new MemoryStream();
        var result = built.Emit(library, manifestResources: resources);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        return library.ToArray();
    }

    /// <summary>Compiles a game whose class is named <c>G</c>, and creates it.</summary>
    public static Game Load(string code, GeneratorDriver? driver = null)
    {
        using var library = new MemoryStream(Emit(Of(code), driver));
        return (Game)new AssemblyLoadContext("game").LoadFromStream(library).CreateInstance("G")!;
    }

    /// <summary>The generator's diagnostics for a game.</summary>
    public static ImmutableArray<Diagnostic> Diagnose(string code) =>
        Driver().RunGenerators(Of(code)).GetRunResult().Diagnostics;

    /// <summary>The compiler's diagnostics for a game and its generated code.</summary>
    public static ImmutableArray<Diagnostic> Compile(string code)
    {
        Driver().RunGeneratorsAndUpdateCompilation(Of(code), out var compilation, out var diagnostics);
        return [.. diagnostics, .. compilation.GetDiagnostics().Where(d => d.Severity >= DiagnosticSeverity.Warning)];
    }
}
