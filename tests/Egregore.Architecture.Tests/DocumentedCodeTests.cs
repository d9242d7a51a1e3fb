using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Egregore.Generator;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;

namespace Egregore.Architecture.Tests;

/// <summary>
/// Compiles the C# blocks of the README and the guides with the source generator, one page at a time.
/// </summary>
/// <remarks>
/// A block is a whole file, unless a comment appears directly above it: <c>&lt;!-- members --&gt;</c> for members of a
/// game, or <c>&lt;!-- statements --&gt;</c> for the body of an async method. Code that the reader need not see follows
/// a colon, as in <c>&lt;!-- statements: Uri server = null!; --&gt;</c>. Such fragments get every <c>using</c> of their
/// page.
/// </remarks>
public sealed partial class DocumentedCodeTests
{
    /// <summary>The implicit usings of .NET, ASP.NET Core, a test project and the package <c>Egregore</c>.</summary>
    private static readonly string[] ImplicitUsings =
    [
        "System",
        "System.Collections.Generic",
        "System.Collections.Immutable",
        "System.IO",
        "System.Linq",
        "System.Net.Http",
        "System.Net.Http.Json",
        "System.Threading",
        "System.Threading.Tasks",
        "Microsoft.AspNetCore.Builder",
        "Microsoft.AspNetCore.Hosting",
        "Microsoft.AspNetCore.Http",
        "Microsoft.AspNetCore.Routing",
        "Microsoft.Extensions.Configuration",
        "Microsoft.Extensions.DependencyInjection",
        "Microsoft.Extensions.Hosting",
        "Microsoft.Extensions.Logging",
        "Xunit",
        "Egregore",
    ];

    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator)
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    public static TheoryData<string> Pages() =>
        [
            "README.md",
            .. new[] { "docs/tutorials", "docs/guides" }
                .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(Repository.Root, folder), "*.md"))
                .Where(path => File.ReadAllText(path).Contains("```csharp", StringComparison.Ordinal))
                .Select(path => Path.GetRelativePath(Repository.Root, path)),
        ];

    [Theory]
    [MemberData(nameof(Pages))]
    public Task The_code_of_a_page_compiles(string page) =>
        AssertCompilesAsync(page, File.ReadAllText(Path.Combine(Repository.Root, page)));

    internal static async Task AssertCompilesAsync(string page, string text)
    {
        Assert.NotEmpty(Block().Matches(text));
        var errors = Compile(page, text, out var compilation);
        Assert.True(errors.Length == 0, string.Join('\n', errors));
        var refused = await compilation.WithAnalyzers([new DeterminismAnalyzer()]).GetAnalyzerDiagnosticsAsync();
        Assert.True(refused.IsEmpty, string.Join('\n', refused));
    }

    [Theory]
    [InlineData("docs/guides/3d.md")]
    [InlineData("docs/guides/accounts.md")]
    [InlineData("docs/guides/payments.md")]
    [InlineData("docs/guides/action-games.md")]
    [InlineData("docs/guides/controlled-rows.md")]
    [InlineData("docs/guides/dialogs.md")]
    [InlineData("docs/guides/hidden-information.md")]
    [InlineData("docs/guides/netcode.md")]
    [InlineData("docs/guides/physics.md")]
    [InlineData("docs/guides/rooms.md")]
    [InlineData("docs/guides/server-side.md")]
    [InlineData("docs/guides/shared-tables.md")]
    [InlineData("docs/guides/structure.md")]
    [InlineData("docs/guides/tasks.md")]
    public Task The_tests_in_a_guide_pass(string page) =>
        RunTestsAsync(page, File.ReadAllText(Path.Combine(Repository.Root, page)));

    internal static async Task RunTestsAsync(string page, string text)
    {
        Assert.Empty(Compile(page, text, out var compilation));
        using var image = new MemoryStream();
        var dialogs = Regex
            .Matches(text, "```yarn\n(.*?)```", RegexOptions.Singleline)
            .Select(block => Encoding.UTF8.GetBytes(block.Groups[1].Value))
            .Select((bytes, i) => new ResourceDescription($"{i}.yarn", () => new MemoryStream(bytes), isPublic: true));
        Assert.True(compilation.Emit(image, manifestResources: dialogs).Success);
        var tests = Assembly
            .Load(image.ToArray())
            .GetTypes()
            .Where(type => type.Name.StartsWith("Line", StringComparison.Ordinal))
            .Select(type => type.GetMethod("Run", BindingFlags.Instance | BindingFlags.NonPublic))
            .OfType<MethodInfo>()
            .ToArray();

        Assert.NotEmpty(tests);
        foreach (var test in tests)
            await (Task)test.Invoke(Activator.CreateInstance(test.DeclaringType!), [Array.Empty<string>()])!;
    }

    /// <summary>Each example is compiled in a small game: as a declaration, or else as a reducer's body.</summary>
    [Fact]
    public void The_examples_of_the_most_used_members_compile()
    {
        const string Game = """
            [Table] public partial record Coin([Key(Auto = true)] int Id, [Cell] Position At);
            [Table] public partial record Score([Key] PeerId Player, int Points);
            [Event] public partial record Bang(Position At);
            [Reducer(Internal = true)] private void Respawn(ReducerContext ctx, int id) { }
            [Reducer] private void Board(ReducerContext ctx) { }
            """;
        const string MostUsed =
            @":Egregore\.((ReducerContext|Table`2|Position|GameSystem)\.|Game\.Motion"
            + "|(Table|Key|Index|Reducer|Event)Attribute)";
        var examples = CompletionTests
            .Assemblies.Select(assembly => XDocument.Load(Path.ChangeExtension(assembly.Location, "xml")))
            .Descendants("member")
            .Where(member => Regex.IsMatch(member.Attribute("name")!.Value, MostUsed))
            .Elements("example")
            .Select(example => example.Value.Trim())
            .Select((code, i) => Regex.IsMatch(code, @"^(\[|protected )") ? code : AsMethod(code, i))
            .ToArray();

        Assert.InRange(examples.Length, 24, int.MaxValue);
        var page = $"<!-- members -->\n```csharp\n{Game}\n{string.Join('\n', examples)}\n```";
        Assert.Empty(Compile("examples", page, out _));

        static string AsMethod(string body, int number) =>
            $"void Example{number}(ReducerContext ctx, int id, PeerId player) {{ {body}\n}}";
    }

    [Theory]
    [InlineData("", "class A : Missing;", "CS0246")]
    [InlineData("<!-- members -->", "[Table] public partial record Coin(int Id);", "EGGAME004")]
    [InlineData("<!-- statements: var a = 1; -->", "a.Missing();", "CS1061")]
    public void An_error_is_reported_with_its_line(string comment, string code, string id)
    {
        var errors = Compile("page.md", $"# Title\n{comment}\n```csharp\n{code}\n```\n", out _);
        Assert.Contains(errors, error => Regex.IsMatch(error, $@"^page\.md\(4,\d+\): error {id}"));
    }

    private static string[] Compile(string page, string text, out Compilation compilation)
    {
        text = text.ReplaceLineEndings("\n");
        var blocks = Block().Matches(text);
        var usings = string.Concat(
            blocks
                .SelectMany(block => Using().Matches(block.Groups["hidden"].Value + "\n" + block.Groups["code"].Value))
                .Select(match => match.Value)
                .Distinct()
        );
        var files = blocks
            .Select(block => Source(block, line: text.AsSpan(0, block.Groups["code"].Index).Count('\n') + 1))
            .Append(string.Concat(ImplicitUsings.Select(name => $"global using {name};\n")))
            // A game's build writes these classes from its maps and levels.
            .Append("""public static class TiledMaps { public static TileMap Dungeon { get; } = new("."); }""")
            .Append("public static class Levels { public static Egregore.Physics.Level Keep { get; } = new([]); }")
            .Select(source => CSharpSyntaxTree.ParseText(source, new(preprocessorSymbols: ["EGREGORE_WOVEN"]), page))
            .ToArray();
        var isProgram = files.Any(file => file.GetCompilationUnitRoot().Members.Any(SyntaxKind.GlobalStatement));
        var options = new CSharpCompilationOptions(
            isProgram ? OutputKind.ConsoleApplication : OutputKind.DynamicallyLinkedLibrary,
            nullableContextOptions: NullableContextOptions.Enable,
            // A page that uses a preview has to show the line that opts in.
            specificDiagnosticOptions: Regex
                .Matches(text, @"(?<=<NoWarn>\$\(NoWarn\);)EGPREVIEW\d+")
                .Select(id => KeyValuePair.Create(id.Value, ReportDiagnostic.Suppress))
        );
        CSharpGeneratorDriver
            .Create(new GameGenerator())
            .AddAdditionalTexts([new DataFile(text)])
            .RunGeneratorsAndUpdateCompilation(
                CSharpCompilation.Create("Page", files, References, options),
                out compilation,
                out var generated
            );
        return
        [
            .. generated
                .Concat(compilation.GetDiagnostics().Where(d => d.Severity == DiagnosticSeverity.Error))
                .Select(d => d.ToString()),
        ];

        string Source(Match block, int line)
        {
            var (code, hidden) = (block.Groups["code"].Value, Using().Replace(block.Groups["hidden"].Value, ""));
            var (before, after) = block.Groups["kind"].Value switch
            {
                "members" => ($"{usings}public sealed partial class Line{line} : Game {{ {hidden}", "}"),
                "statements" => ($"{usings}class Line{line} {{ async Task Run(string[] args) {{ {hidden}", "} }"),
                _ => ("", ""),
            };
            // The code begins on the same line as in the page, so that errors point there.
            var padding = new string('\n', line - 1 - before.AsSpan().Count('\n'));
            return before + padding + (before == "" ? code : Using().Replace(code, "")) + after;
        }
    }

    /// <summary>A page's first block of JSON, as the file that its first <c>[Data]</c> names.</summary>
    private sealed class DataFile(string page) : AdditionalText
    {
        public override string Path => "/" + Regex.Match(page, @"Data\(""(.+?)""").Groups[1];

        public override SourceText GetText(CancellationToken cancellationToken = default) =>
            SourceText.From(Regex.Match(page, "```json\n(.*?)```", RegexOptions.Singleline).Groups[1].Value);
    }

    [GeneratedRegex(
        @"(?:<!-- (?<kind>members|statements):?(?<hidden>(?:(?!-->).)*)-->\s*)?```(?:csharp|cs)\n(?<code>.*?)```",
        RegexOptions.Singleline
    )]
    private static partial Regex Block();

    [GeneratedRegex(@"\busing (?:static )?[\w.]+;")]
    private static partial Regex Using();
}
