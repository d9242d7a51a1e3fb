using Egregore.Generator;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Egregore.Tests;

/// <summary>The build warns about rules that a replay could not repeat.</summary>
public sealed class DeterminismTests
{
    [Theory]
    [InlineData("EGGAME101", "_ = |DateTime.UtcNow;")]
    [InlineData("EGGAME101", "_ = |DateTimeOffset.Now.Ticks;")]
    [InlineData("EGGAME101", "_ = |System.Diagnostics.Stopwatch.StartNew().Elapsed;")]
    [InlineData("EGGAME101", "_ = |Environment.TickCount64;")]
    [InlineData("EGGAME102", "_ = |Random.Shared.Next(6);")]
    [InlineData("EGGAME102", "_ = |new Random().Next(6);")]
    [InlineData("EGGAME102", "_ = |Guid.NewGuid();")]
    [InlineData("EGGAME102", "_ = |\"a\".GetHashCode();")]
    [InlineData("EGGAME103", "_ = |new System.Net.Http.HttpClient();")]
    [InlineData("EGGAME103", "_ = |System.IO.File.ReadAllText(\"a\");")]
    [InlineData("EGGAME103", "_ = |Environment.GetEnvironmentVariable(\"a\");")]
    [InlineData("EGGAME104", "_ = |System.Threading.Tasks.Task.Run(() => 1);")]
    [InlineData("EGGAME105", "|_count++;", "int _count;")]
    [InlineData("EGGAME105", "_ = |Round;", "public int Round { get; set; }")]
    [InlineData("EGGAME105", "|_seen.Add(1);", "readonly List<int> _seen = [];")]
    [InlineData("EGGAME105", "|_board[1][2] = 1;", "readonly int[][] _board = [];")]
    [InlineData("EGGAME105", "|_dice.Next();", "readonly Random _dice = new(1);")]
    [InlineData("EGGAME105", "|_box.Value = 1;", "class Box { public int Value; } readonly Box _box = new();")]
    [InlineData("EGGAME105", "|Box.Value = 1;", "static class Box { public static int Value; }")]
    [InlineData("EGGAME101", "A();", "void A() { A(); _ = B; } long B => |DateTime.Now.Ticks;")]
    [InlineData("EGGAME101", "_ = Start;", "static readonly DateTime Start = |DateTime.Now;")]
    [InlineData("EGGAME101", "Func<DateTime> now = () => |DateTime.Now;")]
    [InlineData(
        "EGGAME101",
        "((I)new C()).M();",
        "interface I { void M(); } class C : I { public void M() => _ = |DateTime.Now; }"
    )]
    [InlineData(
        "EGGAME105",
        "",
        "[Table] public partial record A([Key] int Id); bool _isOpen; [Visibility] bool S(PeerId v, A a) => |_isOpen;"
    )]
    [InlineData("EGGAME102", "", "protected override void OnJoin(ReducerContext ctx) => |Guid.NewGuid();")]
    [InlineData("EGGAME102", "", "protected override void OnLeave(ReducerContext ctx) => |Guid.NewGuid();")]
    public async Task The_warning_stands_at_the_use(string id, string body, string members = "")
    {
        var code = InGame(body, members);
        var warning = Assert.Single(await AnalyzeAsync(code.Replace("|", "", StringComparison.Ordinal)));
        Assert.Equal(
            (id, DiagnosticSeverity.Warning, code.IndexOf('|', StringComparison.Ordinal)),
            (warning.Id, warning.Severity, warning.Location.SourceSpan.Start)
        );
    }

    [Theory]
    [InlineData("EGGAME101", "[Reducer] void R(ReducerContext ctx) => _ = DateTime.UtcNow;")]
    [InlineData("EGGAME102", "protected override void OnJoin(ReducerContext ctx) => Guid.NewGuid();")]
    [InlineData("EGGAME105", "int _count; [Reducer] void R(ReducerContext ctx) => _count++;")]
    public async Task Modules_are_checked_like_games(string id, string members) =>
        Assert.Equal(id, Assert.Single(await AnalyzeAsync($"public partial class M : Module {{ {members} }}")).Id);

    [Fact]
    public async Task Tables_constants_locals_and_code_outside_the_rules_get_no_warning()
    {
        const string Body = """
            var seen = new List<int> { Prices[0], Names[1].Length, Max, new Random(7).Next(), (int)Options.Seed };
            seen.Add(Fixed.Add(1).Length + nameof(_cache).Length);
            Coins.Put(new Coin(seen.Count, ctx.WorldTimeMs) with { At = new DateTime(2020, 1, 1).Ticks });
            """;
        const string Members = """
            [Table] public partial record Coin([Key] int Id, long At);
            const int Max = 3;
            static readonly int[] Prices = [1];
            static readonly ImmutableArray<int> Fixed = [1];
            readonly Dictionary<int, string> Names = new() { [1] = "a" };
            long _cache;
            [Query] long Now() => _cache = DateTime.UtcNow.Ticks;
            """;
        Assert.Empty(await AnalyzeAsync(InGame(Body, Members)));
    }

    private static string InGame(string body, string members) =>
        $"public partial class G : Game {{ [Reducer] void Go(ReducerContext ctx) {{ {body} }} {members} }}";

    private static async Task<IEnumerable<Diagnostic>> AnalyzeAsync(string code)
    {
        var source = GameCompilation
            .Of(code)
            .AddReferences(MetadataReference.CreateFromFile(typeof(HttpClient).Assembly.Location));
        GameCompilation.Driver().RunGeneratorsAndUpdateCompilation(source, out var compilation, out _);
        Assert.DoesNotContain(compilation.GetDiagnostics(), said => said.Severity == DiagnosticSeverity.Error);
        return await compilation.WithAnalyzers([new DeterminismAnalyzer()]).GetAnalyzerDiagnosticsAsync();
    }
}
