using System.Runtime.Loader;
using Egregore.Internal;
using Egregore.Server.Pages;
using Microsoft.CodeAnalysis;

namespace Egregore.Tests;

/// <summary>The build refuses a game if, and only if, its clients can reach code that would fail there.</summary>
public sealed class BrowserCheckTests : IDisposable
{
    private const string Predicted = "[Reducer(Predicted = true)] void Play(ReducerContext ctx, bool x) ";
    private const string Rollback = "protected override Netcode Netcode => Netcode.Rollback; ";
    private const string Tick = "protected override void OnTick(ReducerContext ctx) => Hush();";
    private const string Bot = "[Bot] Pad? Think(ReducerContext ctx, PeerId seat) => new Pad(Hush());";
    private const string Step = "[Table] public partial record Dot([Key, Controlled] PeerId Player, int X); ";
    private const string Move = "static Dot Move(ReducerContext ctx, Dot dot, Pad pad) => ";
    private const string After = "[AfterStep] static void After(ReducerContext ctx, Pad pad) ";
    private const string Gems = "[Table] public partial record Gem([Key] int Id, [Cell] Position At); ";
    private const string Touch = Gems + "[Touch] static void Take(ReducerContext ctx, Gem gem) ";
    private const string Coins = "[Table] public partial record Coin([Key] int Id)";
    private const string Setter = "static void Set(ref bool go) => go = true;";
    private const string Implementation = "class C : I { public int M() => Hush(); }";

    private const string Library = """
        public class Machine
        {
            public static int Version() => 1;
            public int Fire() => new Func<int>(Peek)() + "idle".ToString().Length + $"{(object)1}".Length;
            public virtual int FireLater() => Task.Run(() => 1).Result;
            public override string ToString() => $"{Task.Factory.StartNew(() => 1).Result}";
            private int Peek() => 0;
        }
        public class Turbine : Machine;
        public interface IStore { int Load(); }
        public class Disk : IStore, IComparable<Disk>
        {
            public static int Blocks() => 8;
            int IStore.Load() => 0;
            public int CompareTo(Disk? other) => System.IO.File.ReadAllText("order").Length;
        }
        public class Cloud : IStore { int IStore.Load() => Task.Run(() => 1).Result; }
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-check-");

    public void Dispose()
    {
        // Windows locks loaded assemblies.
        if (!OperatingSystem.IsWindows())
            _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("dot with { X = dot.X + pad.X };")]
    [InlineData("dot with { X = dot.X + pad.X + (ctx.IsPrediction ? 0 : Hush()) };")]
    public void A_step_that_takes_a_context_runs_in_a_stripped_client(string body)
    {
        const string Join = "protected override void OnJoin(ReducerContext ctx) => Dots.Put(new(ctx.Sender, 0));";
        var game = Build(Step + Join + "[Step] " + Move + body);
        Assert.Empty(new BrowserCheck(game).Problems);
        var copy = BrowserAssembly.Collect(game.Assembly, static _ => true)[0].Bytes;
        var stripped = new AssemblyLoadContext("page").LoadFromStream(new MemoryStream(copy)).GetType("G")!;
        var client = new World.Client.ClientCache(World.WorldDefinition.Of(Create(stripped)), new PeerId(1, 1));
        var dots = client.Db.Find("dots")!;
        var dot = Activator.CreateInstance(stripped.GetNestedType("Dot")!, new PeerId(1, 1), 0)!;
        dots.Put(dot);

        client.Simulation.Rows!.Step([new(dots, dot)], new PeerId(1, 1), tick: 1, BitConverter.GetBytes(3));

        Assert.EndsWith("X = 3 }", Assert.Single(dots.Objects).ToString(), StringComparison.Ordinal);

        static Game Create(Type type) => (Game)Activator.CreateInstance(type)!;
    }

    [Theory]
    [InlineData("G.Hush", Predicted + "=> Hush();")]
    [InlineData("G.Hush", Predicted + "{ if (ctx.IsPrediction) Hush(); }")]
    [InlineData("G.Hush", Predicted + "{ if (!ctx.IsPrediction) Hush(); Hush(); }")]
    [InlineData("G.Hush", Predicted + "{ if (!ctx.IsPrediction || x) Hush(); }")]
    [InlineData("G.Hush", Predicted + "{ var go = !ctx.IsPrediction; while (x) { if (go) Hush(); go = true; } }")]
    [InlineData("G.Hush", Predicted + "{ var go = !ctx.IsPrediction; Set(ref go); if (go) Hush(); } " + Setter)]
    [InlineData("G.Hush", Predicted + "{ try { if (ctx.IsPrediction) return; } finally { Hush(); } }")]
    [InlineData("G.Hush", Predicted + "{ var go = false; try { x = !x; } finally { go = x; } if (go) Hush(); }")]
    [InlineData("G.Hush", Predicted + "=> Array.ForEach([1], _ => Hush());")]
    [InlineData("G.Hush", Predicted + "=> Other(ctx); [Reducer] void Other(ReducerContext ctx) => Hush();")]
    [InlineData("G.Hush", Predicted + "=> ((I)new C()).M(); interface I { int M(); } " + Implementation)]
    [InlineData("G.Hush", "[Query] int Ask() => Hush();")]
    [InlineData("G.Hush", "readonly int _early = Hush();")]
    [InlineData("G.Hush", Step + "[Step] " + Move + "dot with { X = Hush() };")]
    [InlineData("G.Hush", After + "=> Hush();")]
    [InlineData("", After + "=> ctx.Reject(\"no\");")]
    [InlineData("G.Hush", Touch + "=> Hush();")]
    [InlineData("", Touch + "=> Gems.Delete(gem.Id);")]
    [InlineData("G.Hush", Rollback + Tick)]
    [InlineData("G.Hush", Rollback + Bot)]
    [InlineData("G.Hush", Coins + " { [Index] public int Heap => Hush(); }")]
    [InlineData(
        "G.Hush",
        "[Table] public partial record Coin([Key] int Id, int X) { public int X { get; } = Hush(); }"
    )]
    [InlineData("Words.All", "[Query] int Ask() => Words.All.Length;")]
    [InlineData("G.Play", "[ServerOnly] " + Predicted + "{ }")]
    [InlineData("G.Ask", "[ServerOnly, Query] int Ask() => 1;")]
    [InlineData("G.Move", Step + "[ServerOnly, Step] " + Move + "dot;")]
    [InlineData("G.OnTick", Rollback + "[ServerOnly] " + Tick)]
    [InlineData("G.get_Areas", "[ServerOnly] protected override IReadOnlyList<Area> Areas => [];")]
    [InlineData("", Predicted + "{ if (!ctx.IsPrediction) Hush(); }")]
    [InlineData("", Predicted + "{ if (x && ctx.IsPrediction == false) Hush(); }")]
    [InlineData("", Predicted + "{ if (x || ctx is { IsPrediction: true }) return; _ = Words.All; }")]
    [InlineData("", Predicted + "{ var go = !ctx.IsPrediction; while (x) { if (go) Hush(); } }")]
    [InlineData("", Predicted + "{ var go = !ctx.IsPrediction; try { x = !x; } finally { if (go) Hush(); } }")]
    [InlineData("", Predicted + "{ if (!ctx.IsPrediction) Array.ForEach([1], _ => Hush()); }")]
    [InlineData("", Predicted + "{ if (!ctx.IsPrediction) System.IO.File.Delete(\"a\"); }")]
    [InlineData("", Predicted + "=> ctx.OnServer(Calls.Other()); [Reducer] void Other(ReducerContext ctx) => Hush();")]
    [InlineData("", Tick + Bot)]
    [InlineData("", "[ServerOnly, Reducer] void Other(ReducerContext ctx) { }")]
    [InlineData("", "protected override int? TeamOf(PeerId player) => Hush();")]
    [InlineData("", "protected override Sight? SightOf(PeerId seat) => Hush();")]
    [InlineData("", Coins + "; [Visibility] bool Sees(PeerId viewer, Coin coin) => Hush() > 0;")]
    [InlineData("", Coins + " { [Priority] public int Worth => Hush(); }")]
    [InlineData("", "public partial record Rules(int X = 0); void OnCreate(ReducerContext ctx, Rules r) => Hush();")]
    [InlineData("", "[Effect] async Task Post(EffectContext ctx) => await Task.FromResult(Hush());")]
    public void Clients_reach_stripped_code_only_behind_a_check_for_a_prediction(string stripped, string members)
    {
        foreach (var level in Enum.GetValues<OptimizationLevel>())
        {
            var problems = string.Concat(new BrowserCheck(Build(members, level)).Problems);
            if (stripped.Length == 0)
                Assert.Equal("", problems);
            else
                Assert.Contains($" {stripped}, which only the server has", problems, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Clients_get_the_override_of_a_predicted_reducer()
    {
        var game = Build(
            """
            protected override IReadOnlyList<GameSystem> Systems => [new Loud()];
            public partial class Bell : GameSystem
            {
                [Reducer(Predicted = true)] protected virtual void Ring(ReducerContext ctx) { }
            }
            class Loud : Bell { protected override void Ring(ReducerContext ctx) => ctx.Reject("dong"); }
            """
        );

        var copy = BrowserAssembly.Collect(game.Assembly, static _ => true)[0].Bytes;
        Assert.True(copy.AsSpan().IndexOf(System.Text.Encoding.Unicode.GetBytes("dong")) >= 0);
    }

    [Fact]
    public void The_error_says_how_clients_get_there_and_what_to_do() =>
        Assert.Equal(
            "Browsers run G.Play > G.Draw. It calls G.Hush, which only the server has. Put that behind "
                + "`if (!ctx.IsPrediction)`, move it into a reducer that `ctx.OnServer` starts, or remove "
                + "[ServerOnly].",
            Assert.Single(new BrowserCheck(Build(Predicted + "=> Draw(); int Draw() => Hush();")).Problems)
        );

    [Theory]
    [InlineData("", "new Machine().Fire()")]
    [InlineData("", "new Turbine().Fire() + Machine.Version() + Disk.Blocks()")]
    [InlineData("", "new Cloud() is { } cloud ? 1 : 0")]
    [InlineData("Task.Run", "new Turbine().FireLater()")]
    [InlineData("Task.Run", "((IStore)new Cloud()).Load()")]
    [InlineData("TaskFactory.StartNew", "new Turbine().ToString().Length")]
    [InlineData("TaskFactory.StartNew", "$\"{new Machine(),9}\".Length")]
    [InlineData("TaskFactory.StartNew", "string.Format(\"{0}\", new Machine()).Length")]
    [InlineData("TaskFactory.StartNew", "string.Concat(new object[] { new Machine() }).Length")]
    [InlineData("File.ReadAllText", "new SortedSet<Disk> { new Disk() }.Count")]
    public void A_virtual_method_of_a_library_counts_only_if_something_can_call_it(string missing, string expression)
    {
        var problems = new BrowserCheck(Build($"[Query] int Ask() => {expression};")).Problems;
        Assert.Equal(missing, string.Concat(problems.Select(one => one.Split("It calls ")[1].Split(',')[0])));
    }

    private Type Build(string members, OptimizationLevel level = OptimizationLevel.Release)
    {
        var code = $$"""
            public partial class G : Game
            {
                public readonly record struct Pad(int X);
                protected override IMotion Motion => new Controls<Pad>();
                [ServerOnly] static int Hush() => 0;
                [ServerOnly] static class Words { public static readonly string[] All = ["heron"]; }
                {{members}}
            }
            """;
        var folder = _folder.CreateSubdirectory(level.ToString()).FullName;
        var context = new AssemblyLoadContext("server");
        var library = GameCompilation.Emit(GameCompilation.Of(Library, "machines"));
        Load("machines", library);
        var game = GameCompilation.Of(code).AddReferences(MetadataReference.CreateFromImage(library));
        return Load("game", GameCompilation.Emit(game.WithOptions(game.Options.WithOptimizationLevel(level))))
            .GetType("G")!;

        System.Reflection.Assembly Load(string name, byte[] image)
        {
            var path = Path.Combine(folder, name + ".dll");
            File.WriteAllBytes(path, image);
            return context.LoadFromAssemblyPath(path);
        }
    }
}
