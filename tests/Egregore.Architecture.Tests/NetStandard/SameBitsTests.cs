using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Egregore.Cli.Export;
using Egregore.Cli.Retargeting;
using Egregore.Generator;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Xunit.Abstractions;

namespace Egregore.Architecture.Tests;

/// <summary>
/// Calls every member of .NET that rules may use with edge values: on .NET 11, and retargeted under a Mono that
/// computes floats as doubles. Each gives the same results, or the export refuses it.
/// </summary>
[Trait("Suite", "Full")]
public sealed class SameBitsTests(ITestOutputHelper output) : IDisposable
{
    /// <summary>The compiler takes much longer for larger classes.</summary>
    private const int ProbesInClass = 25;

    /// <summary>Refusing everything would be no way to pass.</summary>
    private const int ComparedMin = 7_000;
    private const int Seeds = 256;

    private const string Usings = """
        global using System; global using System.Buffers; global using System.Collections; global using System.IO;
        global using System.Collections.Frozen; global using System.Collections.Generic; global using System.Linq;
        global using System.Collections.Immutable; global using System.Globalization; global using System.Numerics;
        global using System.Text; global using System.Threading;
        """;

    private static readonly CSharpParseOptions Woven = new(preprocessorSymbols: ["EGREGORE_WOVEN"]);

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-bits-").FullName;

    private static string[] References { get; } =
    [
        .. Directory.GetFiles(FindReferencePack(), "System*.dll"),
        .. ((Type[])[typeof(Game), typeof(ReducerContext), typeof(PeerId)]).Select(type => type.Assembly.Location),
    ];

    [Fact]
    public async Task What_rules_may_use_gives_the_same_results_under_Mono_or_is_refused()
    {
        var harness = CompileHarness();
        var all = ScenariosIn(harness).Concat(Probe.For(harness)).ToLookup(probe => probe.Body is not null);
        var probes = await KeepAllowedAsync(harness, [.. all[true]]);
        Build(harness.AddSyntaxTrees(SourcesOf(probes)));
        var refused = Retarget();
        int[] compared = [.. Enumerable.Range(0, probes.Length).Except(refused)];

        var (expected, actual) = await RunOnBothAsync("hashes", compared);
        int[] different = [.. compared.Where(number => !expected[number].SequenceEqual(actual[number]))];
        (expected, actual) = await RunOnBothAsync("cases", different);

        output.WriteLine(
            $"{compared.Length} compared, {refused.Count} refused, {all[false].Count()} without arguments"
        );
        var differences = different.Select(number =>
        {
            var (one, other) = expected[number].Zip(actual[number]).FirstOrDefault(pair => pair.First != pair.Second);
            return $"{probes[number].Name}\n  .NET: {one}\n  Mono: {other}\n";
        });
        Assert.InRange(compared.Length, ComparedMin, int.MaxValue);
        Assert.True(different is [], string.Concat(differences.Take(200)));
        Assert.DoesNotContain(refused, number =>
            probes[number].Name.StartsWith("Scenarios.", StringComparison.Ordinal)
        );
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static string FindReferencePack()
    {
        var packs = Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../../packs/Microsoft.NETCore.App.Ref");
        return Path.Combine(Directory.GetDirectories(packs, "11.*").Max()!, "ref/net11.0");
    }

    private static CSharpCompilation CompileHarness() =>
        CSharpCompilation.Create(
            "Probes",
            Directory
                .GetFiles(Path.Combine(Repository.Root, "tests/engines/probes"))
                .Select(File.ReadAllText)
                .Append(Usings)
                .Select(source => CSharpSyntaxTree.ParseText(source, Woven)),
            References.Select(path => MetadataReference.CreateFromFile(path)),
            new(OutputKind.ConsoleApplication, optimizationLevel: OptimizationLevel.Release)
        );

    private static IEnumerable<Probe> ScenariosIn(Compilation harness) =>
        from member in harness.GetTypeByMetadataName("Scenarios")!.GetMembers()
        where member.DeclaredAccessibility == Accessibility.Public
        select new Probe($"Scenarios.{member.Name}", [Seeds], $"Scenarios.{member.Name}(ctx, Harness.In(i[0]));");

    /// <summary>Each probe has a line, whose number in its file says which it is.</summary>
    private static IEnumerable<SyntaxTree> SourcesOf(Probe[] probes)
    {
        var classes = probes.Index().Chunk(ProbesInClass).Index().ToArray();
        foreach (var (number, members) in classes)
        {
            var rules = members.Select(one =>
                $"static void P{one.Index}(Egregore.ReducerContext ctx, int[] i) {{ {one.Item.Body} }}"
            );
            var cases = members.Select(one =>
                $"{one.Index} => (new int[] {{ {string.Join(',', one.Item.Counts)} }}, P{one.Index})"
            );
            yield return Parse(
                $"{number}",
                $"static class Probes{number} {{ {string.Join('\n', rules)}\n{Finder("n", cases)} }}"
            );
        }

        var parts = classes.Select(one => $"{one.Index} => Probes{one.Index}.Find(n)");
        yield return Parse("", $"static class Probes {{ {Finder($"(n / {ProbesInClass})", parts)} }}");

        static string Finder(string key, IEnumerable<string> cases) =>
            $"public static (int[], Action<Egregore.ReducerContext, int[]>) Find(int n) => "
            + $"{key} switch {{ {string.Join(',', cases)} }};";

        static SyntaxTree Parse(string path, string source) => CSharpSyntaxTree.ParseText(source, Woven, path);
    }

    /// <summary>Leaves out the instances that break a constraint, and what the analyzer refuses in a rule.</summary>
    private static async Task<Probe[]> KeepAllowedAsync(CSharpCompilation harness, Probe[] probes)
    {
        var analysis = harness.AddSyntaxTrees(SourcesOf(probes)).WithAnalyzers([new DeterminismAnalyzer()]);
        var errors = (await analysis.GetAllDiagnosticsAsync())
            .Where(one =>
                one.Severity == DiagnosticSeverity.Error || one.Id.StartsWith("EGGAME", StringComparison.Ordinal)
            )
            .Select(one => (Error: one, At: one.Location.GetLineSpan()))
            .Where(one => one.At.Path is { Length: > 0 })
            .ToLookup(
                one => (int.Parse(one.At.Path) * ProbesInClass) + one.At.StartLinePosition.Line,
                one => one.Error
            );
        return [.. probes.Where((_, number) => !errors.Contains(number))];
    }

    /// <summary>Compiles and weaves the probes, as a game's build does.</summary>
    private void Build(Compilation compilation)
    {
        var (program, references) = (PathOf("Probes.dll"), PathOf("references.txt"));
        var result = compilation.Emit(program);
        Assert.True(
            result.Success,
            string.Join('\n', result.Diagnostics.Where(one => one.Severity == DiagnosticSeverity.Error).Take(5))
        );
        File.WriteAllLines(references, References);
        foreach (
            var engine in References.Where(path =>
                Path.GetFileName(path).StartsWith("Egregore", StringComparison.Ordinal)
            )
        )
        {
            File.Copy(engine, PathOf(Path.GetFileName(engine)));
        }
        File.Copy(
            NetStandard.Built("src/Egregore.Weaver", "net11.0/Egregore.Weaver.runtimeconfig.json"),
            PathOf("Probes.runtimeconfig.json")
        );
        using var weaver = Process.Start(
            "dotnet",
            [NetStandard.Built("src/Egregore.Weaver", "net11.0/Egregore.Weaver.dll"), program, references, "false"]
        );
        weaver.WaitForExit();
        Assert.Equal(0, weaver.ExitCode);
    }

    /// <summary>Returns the numbers of the probes that an export would refuse.</summary>
    private HashSet<int> Retarget()
    {
        using var retargeter = new Retargeter(
            Directory.GetFiles(_folder, "*.dll").Select(File.ReadAllBytes),
            NetStandard.Polyfills,
            _folder
        );
        var files = new EngineFiles();
        foreach (var (name, image) in retargeter.Run())
            files[name] = image;
        files.WriteTo(PathOf("mono"));
        var users = retargeter
            .Gaps.Where(gap => gap is { Assembly: "Probes", User.Length: > 0 })
            .ToLookup(gap => gap.User);
        Assert.All(users, gaps =>
            Assert.True(gaps.Key.StartsWith("Probes", StringComparison.Ordinal), $"{gaps.First()}")
        );
        return [.. users.Select(gaps => int.Parse(Regex.Match(gaps.Key, @"\.P(\d+)$").Groups[1].Value))];
    }

    private async Task<(ILookup<int, string>, ILookup<int, string>)> RunOnBothAsync(string mode, int[] numbers)
    {
        await File.WriteAllLinesAsync(PathOf(mode), numbers.Select(number => $"{number}"));
        var underMono = RunAsync("mono", "-O=-float32", PathOf("mono/Probes.dll"), mode, PathOf(mode));
        return (await RunAsync("dotnet", PathOf("Probes.dll"), mode, PathOf(mode)), await underMono);
    }

    private static async Task<ILookup<int, string>> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var lines = (await process.StandardOutput.ReadToEndAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{program} has failed after:\n{string.Join('\n', lines.TakeLast(60))}");
        return lines.Select(line => line.Split(' ', 2)).ToLookup(parts => int.Parse(parts[0]), parts => parts[1]);
    }

    private string PathOf(string name) => Path.Combine(_folder, name);
}
