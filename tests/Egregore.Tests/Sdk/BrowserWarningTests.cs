using System.Globalization;
using Egregore.Generator;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Egregore.Tests;

/// <summary>The build warns about code and data that should not reach a browser.</summary>
public sealed class BrowserWarningTests
{
    private const string Predicted = "[Reducer(Predicted = true)] void P(ReducerContext ctx)";

    [Theory]
    // A | marks the position of the warning.
    [InlineData("EGGAME207", "[ServerOnly] const int Answer = 42; [Query] int Q() => |Answer;")]
    [InlineData("EGGAME201", "[ServerOnly] static class S { public static int[] A = []; } int[] _a = |S.A;")]
    [InlineData("EGGAME201", "[ServerOnly] void S() { } void H() => |S(); " + Predicted + " => H();")]
    [InlineData("EGGAME202", "[Reducer(Internal = true)] void I(ReducerContext c) { } " + Predicted + " => |I(ctx);")]
    [InlineData("EGGAME202", "[Reducer(Internal = true, Predicted = true)] void |I(ReducerContext ctx) { }")]
    [InlineData(
        "EGGAME203",
        "static readonly string ApiKey = |\"a\"; [Reducer] void R(ReducerContext c) => _ = ApiKey;"
    )]
    [InlineData("EGGAME203", "const string Password = |\"a\"; " + Predicted + " => _ = Password;")]
    [InlineData("EGGAME203", "[Query] string Q() => |\"https://hooks.slack.com/services/T0/B0/x\";")]
    [InlineData("EGGAME204", "[ServerOnly] static readonly int[] |Answers = [1];")]
    [InlineData(
        "EGGAME205",
        "[Table] public partial record Coin([Key] int Id); [Effect] async Task E(EffectContext c) => |Coins.Delete(1);"
    )]
    public async Task The_warning_points_at_its_cause(string id, string members)
    {
        var code = InGame(members);
        var warning = Assert.Single(await AnalyzeAsync(code.Replace("|", "", StringComparison.Ordinal)));
        // These two would give a secret away.
        var severity = id is "EGGAME204" or "EGGAME207" ? DiagnosticSeverity.Error : DiagnosticSeverity.Warning;
        Assert.Equal(
            (id, severity, code.IndexOf('|', StringComparison.Ordinal)),
            (warning.Id, warning.Severity, warning.Location.SourceSpan.Start)
        );
    }

    [Theory]
    [InlineData("", "_ = |ctx.Random;", "use ctx.PredictableRandom")]
    [InlineData("", "|ctx.LockRoom();", "no ctx.LockRoom")]
    [InlineData("", "_ = |ctx.MatchedPlayers();", "OnServer")]
    [InlineData("", "|ctx.Kick(ctx.Sender, null);", "OnServer")]
    [InlineData("void H(ReducerContext c) => |c.Schedule(default, 0);", "H(ctx);", "H runs on every client")]
    [InlineData("[Table(Private = true)] public partial record Coin([Key] int Id);", "_ = |Coins;", "no table Coins")]
    [InlineData("[Table(Scope = Scope.Game)] public partial record Coin([Key] int Id);", "_ = |Coins;", "OnServer")]
    [InlineData("[Table] public partial record Coin([Key] int Id, [Owner] PeerId Of);", "_ = |Coins;", "OnServer")]
    [InlineData(
        "[Table] public partial record Coin([Key] int Id); [Visibility] bool V(PeerId p, Coin c) => true;",
        "_ = |Coins;",
        "OnServer"
    )]
    public async Task The_tick_of_a_rollback_game_may_not_use_a_secret(string members, string tick, string advice)
    {
        var code = InGame($"{members} protected override void OnTick(ReducerContext ctx) {{ {tick} }} // netcode\n");
        var plain = code.Replace("|", "", StringComparison.Ordinal);
        var error = Assert.Single(await AnalyzeAsync(With("Rollback")));

        Assert.Equal(
            ("EGGAME206", DiagnosticSeverity.Error, code.IndexOf('|', StringComparison.Ordinal)),
            (error.Id, error.Severity, error.Location.SourceSpan.Start)
        );
        Assert.Contains(advice, error.GetMessage(CultureInfo.InvariantCulture), StringComparison.Ordinal);
        Assert.Empty(await AnalyzeAsync(With("Replicated")));

        string With(string netcode) =>
            plain.Replace(
                "// netcode",
                $"protected override Netcode Netcode => Netcode.{netcode};",
                StringComparison.Ordinal
            );
    }

    [Fact]
    public async Task A_grid_for_tasks_in_a_field_of_the_game_gets_a_warning_that_says_where_to_put_it()
    {
        const string Grid = "public static readonly Egregore.Tasks.PathGrid Grid = new(1, 1, [1]);";
        Assert.Equal(
            "Grid is sent to browsers and uses PathGrid, which is server-only: it fails there, so move Grid into a "
                + "static class with [ServerOnly]",
            Assert.Single(await AnalyzeAsync(InGame(Grid))).GetMessage(CultureInfo.InvariantCulture)
        );
        Assert.Empty(await AnalyzeAsync(InGame($"[ServerOnly] static class Level {{ {Grid} }}")));
    }

    [Fact]
    public async Task Code_that_stays_on_the_server_gets_no_warning()
    {
        const string Members = $$"""
            const string ApiKey = "a", UnusedSecret = "b", Token = "a piece on the board";
            [ServerOnly] static class Words { public static readonly string[] All = ["sk_live_12345678"]; }
            static class Hooks { public static readonly string Webhook = "c"; }
            [Effect] async Task E(EffectContext ctx) => await Task.FromResult(ApiKey + Hooks.Webhook + Pick());
            string Pick() => Words.All[0];
            [Reducer(Internal = true)] void I(ReducerContext ctx) => Pick();
            [Reducer] void R(ReducerContext ctx) => I(ctx);
            protected override void OnJoin(ReducerContext ctx) => I(ctx);
            [ServerOnly] void S() => Pick();
            {{Predicted}} { _ = Token; ctx.Schedule(Calls.I(), 0); ctx.Start(Calls.E()); if (!ctx.IsPrediction) S(); }
            """;
        Assert.Empty(await AnalyzeAsync(InGame(Members)));
    }

    private static string InGame(string members) => $"public partial class G : Game {{ {members} }}";

    private static async Task<IEnumerable<Diagnostic>> AnalyzeAsync(string code)
    {
        GameCompilation
            .Driver()
            .RunGeneratorsAndUpdateCompilation(GameCompilation.Of(code), out var compilation, out _);
        Assert.DoesNotContain(compilation.GetDiagnostics(), diagnostic =>
            diagnostic.Severity == DiagnosticSeverity.Error
        );
        return await compilation.WithAnalyzers([new BrowserAnalyzer()]).GetAnalyzerDiagnosticsAsync();
    }
}
