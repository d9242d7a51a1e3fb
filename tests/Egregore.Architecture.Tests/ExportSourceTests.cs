using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using Egregore.Cli.Export;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Egregore.Architecture.Tests;

/// <summary>No project builds engines/library, so this test notices when a change to the client breaks it.</summary>
public sealed class ExportSourceTests
{
    private const string ImplicitUsings = """
        global using System; global using System.Collections.Generic; global using System.Net.Http;
        global using System.IO; global using System.Threading; global using System.Threading.Tasks;
        """;

    [Fact]
    public void The_native_library_compiles_against_the_client_and_a_stripped_game()
    {
        var files = NativeBuild.Project(new GameApi(new CoinRush())).ToLookup(file => Path.GetExtension(file.Key));
        var sources = files[".cs"]
            .Select(file => CSharpSyntaxTree.ParseText(Encoding.UTF8.GetString(file.Value), path: file.Key));
        var framework = Directory
            .GetFiles(RuntimeEnvironment.GetRuntimeDirectory(), "System.*.dll")
            .Where(path => !path.EndsWith(".Native.dll", StringComparison.Ordinal))
            .Select(path => MetadataReference.CreateFromFile(path));
        var compilation = CSharpCompilation.Create(
            "Library",
            sources.Append(CSharpSyntaxTree.ParseText(ImplicitUsings)),
            framework.Concat(files[".dll"].Select(file => MetadataReference.CreateFromImage(file.Value))),
            new(OutputKind.DynamicallyLinkedLibrary, allowUnsafe: true)
        );

        Assert.NotNull(compilation.GetTypeByMetadataName("Egregore.Interop.Exports"));
        Assert.All(compilation.GetDiagnostics(), one => Assert.NotEqual(DiagnosticSeverity.Error, one.Severity));
    }

    /// <summary>Only the soak runs Godot.</summary>
    [Fact]
    public void The_C_header_has_each_field_that_the_Godot_addon_uses()
    {
        var files = ExportTargets.Godot(new GameApi(new CoinRush()));
        var scripts = string.Concat(files.Values.Select(Encoding.UTF8.GetString));
        var uses = Regex.Matches(scripts, @"\b_C\.(\w+)\.(\w+)");

        Assert.NotEmpty(uses);
        Assert.All(uses, use => Assert.Matches($"enum {use.Groups[1]} .* {use.Groups[2]} = ", scripts));
    }
}
