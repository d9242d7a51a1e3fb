using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Text;
using Egregore.Generator;
using Egregore.Internal;
using Egregore.Server.Pages;
using Egregore.Testing;
using Egregore.World;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Egregore.Tests;

/// <summary>The analyzers and the stripper treat systems and class libraries as parts of the game.</summary>
public sealed class RuleLibraryTests : IDisposable
{
    private const string Mark = "[assembly: Egregore.Modules.Rules] ";
    private const string Lists = "public partial class G : Game { protected override IReadOnlyList<GameSystem> Systems";
    private const string Tick = "protected override void OnTick(ReducerContext ctx)";

    private static readonly byte[] Library = GameCompilation.Emit(
        GameCompilation.Of(
            Mark
                + """
                public partial class Inventory(Func<int> capacity) : GameSystem
                {
                    [Table] public partial record Item([Key] string Name);
                    public static int Gifts { get; set; }
                    public static void Give(ReducerContext ctx, string name) => Items.Put(new(name + "shown-helper"));
                    [Reducer] public static void Loot(ReducerContext ctx) => Give(ctx, "hush-reducer");
                    [Effect] async Task Report(EffectContext ctx) => await Task.FromResult("hush-effect");
                    protected virtual int Capacity() => capacity();
                    protected override void OnJoin(ReducerContext ctx) => Give(ctx, "hush-join");
                }
                public class Decay : GameSystem
                {
                    protected override void OnTick(ReducerContext ctx) => Inventory.Items.Delete("in-the-tick");
                    protected override void OnLeave(ReducerContext ctx) => Inventory.Items.Delete("hush-leave");
                }
                public static class Drops { public static string Best() => "hush-drop"; }
                """,
            "inventory"
        )
    );

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-libraries-");

    public void Dispose()
    {
        // Windows locks loaded assemblies.
        if (!OperatingSystem.IsWindows())
            _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("EGGAME024", Lists + " => []; } class S : GameSystem;")]
    [InlineData("EGGAME025", "class S : GameSystem { " + Tick + " { ctx.Random.Shuffle(new int[2]); } }")]
    [InlineData("EGGAME105", "class S : GameSystem { int _ticks; " + Tick + " => _ticks++; }")]
    [InlineData("EGGAME105", "class S(int ticks) : GameSystem { " + Tick + " => ticks++; }")]
    [InlineData("EGGAME105", "class S : GameSystem { " + Tick + " => Inventory.Gifts++; }")]
    [InlineData("EGGAME101", Mark + "public class Clock<T> { public int Now => Environment.TickCount; }")]
    [InlineData("EGGAME101", Lists + " => [new Inventory(() => Environment.TickCount)]; }")]
    [InlineData("EGGAME101", "class S() : Inventory(null!) { protected override int Capacity() => DateTime.Now.Day; }")]
    [InlineData(
        "EGGAME206",
        Lists
            + " => [new S()]; protected override Netcode Netcode => Netcode.Rollback; } "
            + "class S : B; class B : GameSystem { "
            + Tick
            + " => ctx.Random.Next(); }"
    )]
    [InlineData("", Lists + " => [new S()]; } class S : GameSystem { " + Tick + " => ctx.Random.Next(); }")]
    [InlineData("", Mark + "public class Shop { public Task Order() => Task.Delay(1); }")]
    [InlineData("", "class S : GameSystem { void Old(Random r) => r.Next(); " + Tick + " => Old(ctx.Random); }")]
    public async Task The_build_checks_systems_and_libraries(string id, string code)
    {
        var source = GameCompilation.Of(code).AddReferences(MetadataReference.CreateFromImage(Library));
        GameCompilation.Driver().RunGeneratorsAndUpdateCompilation(source, out var compilation, out _);
        var found = await compilation
            .WithAnalyzers([new DeterminismAnalyzer(), new BrowserAnalyzer(), new UsageAnalyzer()])
            .GetAllDiagnosticsAsync();
        Assert.Equal(
            id,
            string.Concat(found.Where(one => one.Severity >= DiagnosticSeverity.Warning).Select(one => one.Id))
        );
    }

    [Fact]
    public void Two_games_share_a_library_and_browsers_get_only_what_each_game_predicts()
    {
        var context = new AssemblyLoadContext("server");
        context.LoadFromAssemblyPath(Save("inventory", Library));
        foreach (var netcode in Enum.GetValues<Netcode>())
        {
            var game = context.LoadFromAssemblyPath(Save($"{netcode}", GameWith(netcode)));
            var world = new TestWorld(() => (Game)game.CreateInstance("G")!);
            Assert.Equal(2, world.Join("Ada").Query<int>("Carried"));

            var files = BrowserAssembly.Collect(game, static _ => true);
            Assert.False(Has("hush-"));
            Assert.True(Has("shown-helper"));
            Assert.Equal(netcode == Netcode.Rollback, Has("in-the-tick"));
            AssertLoads(files);

            bool Has(string text) =>
                files.Exists(file => file.Bytes.AsSpan().IndexOf(Encoding.Unicode.GetBytes(text)) >= 0);
        }
    }

    private static byte[] GameWith(Netcode netcode)
    {
        var code = $$"""
            {{Lists}} => [new Inventory(() => 8), new FastDecay()];
                protected override Netcode Netcode => Netcode.{{netcode}};
                protected override IMotion Motion => new TopDown { Width = 10, Height = 10 };
                protected override void OnJoin(ReducerContext ctx) => Inventory.Give(ctx, Drops.Best());
                [Reducer(Predicted = true)] void Pick(ReducerContext ctx) => Inventory.Give(ctx, "");
                [Query] int Carried() => Inventory.Items.Count;
            }
            class FastDecay : Decay { protected override void OnDrop(ReducerContext ctx) => ctx.Reject("hush-own"); }
            """;
        return GameCompilation.Emit(
            GameCompilation.Of(code, $"{netcode}").AddReferences(MetadataReference.CreateFromImage(Library))
        );
    }

    private static void AssertLoads(List<BrowserAssembly> files)
    {
        var page = new AssemblyLoadContext("page");
        var assemblies = files.ConvertAll(file => page.LoadFromStream(new MemoryStream(file.Bytes)));
        foreach (var method in assemblies.SelectMany(one => one.DefinedTypes).SelectMany(type => type.DeclaredMethods))
        {
            if (!method.ContainsGenericParameters)
                RuntimeHelpers.PrepareMethod(method.MethodHandle);
        }
        Assert.NotNull(WorldDefinition.Of((Game)assemblies[0].CreateInstance("G")!).FindReducer("loot"));
    }

    private string Save(string name, byte[] image)
    {
        var path = Path.Combine(_folder.FullName, name + ".dll");
        File.WriteAllBytes(path, image);
        return path;
    }
}
