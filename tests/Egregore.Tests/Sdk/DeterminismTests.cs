using System.Globalization;
using Egregore.Generator;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Egregore.Tests;

/// <summary>The build refuses rules that a replay could not repeat.</summary>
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
    [InlineData("EGGAME101", "_ = _start;", "readonly long _start; public G() => _start = |DateTime.Now.Ticks;")]
    [InlineData("EGGAME101", "_ = -new C();", "class C { public static long operator -(C c) => |DateTime.Now.Ticks; }")]
    [InlineData("EGGAME101", "", "static class H { static long M(ReducerContext ctx) => |DateTime.Now.Ticks; }")]
    [InlineData(
        "EGGAME101",
        "",
        "[Table] public partial record A([Key] int Id) { [Index] public int Day => |DateTime.Now.Day; }"
    )]
    [InlineData(
        "EGGAME102",
        "new List<int>().Sort(new C());",
        "class C : IComparer<int> { public int Compare(int a, int b) => |Random.Shared.Next(); }"
    )]
    [InlineData(
        "EGGAME102",
        "",
        "[Table(Version = 2)] public partial record A([Key] int Id); [Migration] A M() => new(|Random.Shared.Next());"
    )]
    [InlineData("EGGAME102", "_ = |(1, 2).GetHashCode();")]
    [InlineData("EGGAME102", "_ = |new object().GetHashCode();")]
    [InlineData("EGGAME103", "|Console.WriteLine();")]
    [InlineData("EGGAME103", "|M();", "[System.Runtime.InteropServices.DllImport(\"c\")] static extern void M();")]
    [InlineData("EGGAME104", "|M();", "async void M() { }")]
    [InlineData("EGGAME104", "|System.Threading.SpinWait.SpinUntil(() => true);")]
    [InlineData("EGGAME105", "var seen = |_seen; seen.Add(1);", "readonly List<int> _seen = [];")]
    [InlineData("EGGAME105", "foreach (var row in |_board) row[0]++;", "readonly int[][] _board = [];")]
    [InlineData("EGGAME105", "Array.Sort(|Order);", "static readonly int[] Order = [];")]
    [InlineData("EGGAME105", "|Order.AsSpan().Fill(1);", "static readonly int[] Order = [];")]
    [InlineData(
        "EGGAME105",
        "A(1, |_seen);",
        "readonly List<int> _seen = []; void A(int n, List<int> l) => B(l); static void B(IList<int> l) => l.Clear();"
    )]
    [InlineData(
        "EGGAME105",
        "|_ids.Next();",
        "readonly Ids _ids = new(); class Ids { int _last; public int Next() => Bump(); int Bump() => ++_last; }"
    )]
    public async Task The_error_points_at_the_use(string id, string body, string members = "")
    {
        var code = InGame(body, members);
        var warning = Assert.Single(await AnalyzeAsync(code.Replace("|", "", StringComparison.Ordinal)));
        Assert.Equal(
            (id, DiagnosticSeverity.Error, code.IndexOf('|', StringComparison.Ordinal)),
            (warning.Id, warning.Severity, warning.Location.SourceSpan.Start)
        );
    }

    [Theory]
    [InlineData("Math.Sin(d)")]
    [InlineData("Math.Atan2(d, 1)")]
    [InlineData("MathF.Exp(f)")]
    [InlineData("double.Pow(d, 2)")]
    [InlineData("float.Lerp(f, 1, f)")]
    [InlineData("Math.Acos(d)")]
    [InlineData("Math.Cbrt(d)")]
    [InlineData("Vector3.Lerp(v, v, f)")]
    [InlineData("Vector3.Reflect(v, v)")]
    [InlineData("Vector3.Transform(v, Quaternion.Identity)")]
    [InlineData("Quaternion.Identity * Quaternion.Identity")]
    [InlineData("new[] { d }.Select(Math.Cos)")]
    [InlineData("(int)d")]
    [InlineData("(byte)Math.Clamp(f, 0, 9)")]
    [InlineData("(int?)(double?)d")]
    [InlineData("(DayOfWeek)f")]
    [InlineData("(int)(s.Length * 1.5)")]
    [InlineData("(int)(p.X / p.Y)")]
    [InlineData("(int)(p.X / 0.0)")]
    [InlineData("(uint)p.X")]
    [InlineData("0; foreach (int i in new[] { d }) { }")]
    [InlineData("MathF.CopySign(1, f)")]
    [InlineData("s.CompareTo(s)")]
    [InlineData("s.StartsWith(s)")]
    [InlineData("s.ToUpper()")]
    [InlineData("new SortedSet<string>()")]
    [InlineData("ImmutableSortedDictionary<string, int>.Empty")]
    [InlineData("map.OrderBy(pair => pair.Key).First()")]
    [InlineData("map.ToImmutableSortedDictionary()")]
    [InlineData("Math.SinCos(d)")]
    public async Task What_the_weaver_redirects_is_allowed_only_in_a_woven_project(string expression)
    {
        var code = WithValues($"_ = {expression};");
        Assert.Empty(await AnalyzeAsync(code));
        Assert.Equal("EGGAME107", Assert.Single(await AnalyzeAsync(code, isWoven: false)).Id);
    }

    [Theory]
    [InlineData("MathF.ReciprocalSqrtEstimate(f)", "compute it with")]
    [InlineData("Vector<float>.Count", "compute it with")]
    [InlineData("int.CreateSaturating(d)", "use a cast")]
    [InlineData("double.IsNegative(d)", "DeterministicMath.Canonical")]
    [InlineData("BitConverter.GetBytes(d)", "DeterministicMath.Canonical")]
    [InlineData("new[] { f }.Select(BitConverter.SingleToInt32Bits)", "DeterministicMath.Canonical")]
    [InlineData("System.Runtime.InteropServices.MemoryMarshal.AsBytes([v])", "DeterministicMath.Canonical")]
    [InlineData("(nint)s.Length", "use int or long")]
    [InlineData("s.Equals(s, StringComparison.CurrentCultureIgnoreCase)", "pass StringComparison.Ordinal")]
    [InlineData("new[] { s }.OrderBy(name => (1, name))", "OrderBy and ThenBy")]
    [InlineData("ImmutableHashSet.Create(s).First()", "sort it first")]
    [InlineData("0; foreach (var pair in map) { }", "sort it first")]
    [InlineData("map.Keys.ToList()", "sort it first")]
    [InlineData("map.Values.Sum(n => n * f)", "sort it first")]
    [InlineData("map.OrderBy(pair => pair.Value).First()", "sort it first")]
    [InlineData("map.MaxBy(pair => pair.Value)", "sort it first")]
    [InlineData("map.Count(pair => ctx.Random.Chance(1, pair.Value))", "sort it first")]
    [InlineData("map.ToBuilder().First()", "sort it first")]
    [InlineData("(IReadOnlyDictionary<string, int>)map", "sort it first")]
    [InlineData("ImmutableSortedSet<(string, int)>.Empty", "pass a comparer")]
    [InlineData("Vector3.Transform(v, default(Matrix4x4))", "compute it with")]
    public async Task Machine_dependent_code_is_refused_with_a_replacement(string expression, string advice)
    {
        var error = Assert.Single(await AnalyzeAsync(WithValues($"_ = {expression};")));
        Assert.Equal("EGGAME107", error.Id);
        Assert.Contains(advice, error.GetMessage(CultureInfo.InvariantCulture), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("EGGAME108", "AppContext.BaseDirectory")]
    [InlineData("EGGAME108", "typeof(H).GetMethods()")]
    [InlineData("EGGAME108", "new WeakReference(s)")]
    [InlineData("EGGAME108", "IntPtr.Size")]
    [InlineData("EGGAME108", "s.Normalize()")]
    [InlineData("EGGAME108", "System.Runtime.Intrinsics.X86.Fma.IsSupported")]
    [InlineData("EGGAME103", "new System.IO.StreamReader(s)")]
    [InlineData("EGGAME102", "new[] { s }.Shuffle()")]
    [InlineData("EGGAME102", "string.GetHashCode(s)")]
    [InlineData("EGGAME101", "DateTime.UnixEpoch.ToUniversalTime()")]
    public async Task Members_that_are_not_on_the_allowlist_are_refused(string id, string expression) =>
        Assert.Equal(id, Assert.Single(await AnalyzeAsync(WithValues($"_ = {expression};"))).Id);

    [Fact]
    public async Task Ordinary_code_is_allowed() =>
        Assert.Empty(
            await AnalyzeAsync(
                WithValues(
                    """
                    _ = (Math.Sqrt(d) % 2, MathF.Floor(f), Math.Round(d, 2), double.IsNaN(d), Math.PI, int.Log2(8));
                    _ = (DeterministicMath.ToInt(DeterministicMath.Sin(d)), checked((int)d), Convert.ToInt32(d));
                    _ = (Math.CopySign(d, p.X), BitConverter.GetBytes(DeterministicMath.Canonical(f)), Math.Sign(d));
                    _ = ((int)p.X, (int)Math.Floor((p.Y + 0.5) / 16), (long)(s.Length * 1.5), (int)2.5);
                    _ = Vector3.Normalize(Vector3.Cross(v, Vector3.UnitY) + (v * Vector3.Dot(v, v))).Length() + v.X;
                    _ = s.Trim().ToLowerInvariant().Split(' ')[0][1..].StartsWith("a", StringComparison.Ordinal);
                    _ = (s.IndexOf('a'), s.Contains("a"), s == "a", $"{s} {d:0.0}", int.Parse(s), char.IsLetter(s[0]));
                    _ = new System.Text.StringBuilder().Append($"{f}").ToString() + string.Join(",", 1, 2);
                    _ = new System.IO.StreamReader(typeof(H).Assembly.GetManifestResourceStream(s)!).ReadToEnd();
                    Span<int> span = stackalloc int[4];
                    span[1..].Sort();
                    var counts = new Dictionary<string, List<int>> { [s] = [1, .. span] };
                    foreach (var (name, list) in counts)
                        list.Sort((a, b) => b.CompareTo(a) + name.Length);
                    _ = counts.Keys.Order(StringComparer.Ordinal).GroupBy(name => name.Length).Max(group => group.Key);
                    _ = new[] { s }.MaxBy(name => name.Length) + new PriorityQueue<string, int>().Dequeue();
                    _ = ImmutableDictionary<string, int>.Empty.Add(s, 1).GetValueOrDefault(s);
                    _ = ImmutableArray.Create(1).First() + TimeSpan.FromSeconds(1).Ticks;
                    _ = (DateTimeOffset.FromUnixTimeMilliseconds(ctx.WorldTimeMs).DayOfWeek, BitOperations.PopCount(3));
                    _ = (Enum.GetValues<DayOfWeek>().Length, ((int?)1).Value, (1, 2).Item1, new { A = 1 }.A);
                    _ = (map.Values.Sum(), map.Any(pair => pair.Value > 1), map.Keys.Order().First(), map.Values.Max());
                    _ = map.OrderByDescending(pair => pair.Value).ThenBy(pair => pair.Key).First();
                    _ = map.Where(pair => pair.Value > 0).ToImmutableDictionary().SetItems(map).RemoveRange(map.Keys);
                    foreach (var (day, count) in ImmutableDictionary<DayOfWeek, int>.Empty)
                        _ = $"{day,5}: {count:N0}".ToLower() + Enum.Parse<DayOfWeek>(s).HasFlag(day);
                    ImmutableSortedSet<string> tags = [s];
                    Array.Sort(tags.ToArray());
                    tags.ToList().Sort();
                    _ = (from tag in tags orderby tag select tag).Min() + tags.Max + s.GetType().Name;
                    _ = Vector2.Transform(p.XY, Matrix3x2.CreateRotation(f) * Matrix3x2.CreateTranslation(1, 2));
                    ctx.Teleport(ctx.Sender, p + (v - p) + (p - ctx.Here) - (p - v));
                    _ = (ctx.PeersNear(p.XY * 2, 1), Math.Log10(d), Quaternion.Slerp(default, default, f).Length());
                    Func<int> next = () => throw new InvalidOperationException(nameof(next));
                    ArgumentOutOfRangeException.ThrowIfNegative(next());
                    """
                )
            )
        );

    [Theory]
    [InlineData(
        "class V { Action<double, Egregore.Content.ContentCheck> _v = (x, check) => Math.Sinh(x); }",
        "A validator in V"
    )]
    [InlineData(
        "class K : Egregore.Npcs.NpcKind { K() { Fact(\"f\", npc => Math.Sinh(npc.TimeMs) > 0); } }",
        "A mind in K"
    )]
    public async Task Validators_and_minds_must_agree_across_machines_too(string code, string subject) =>
        Assert.StartsWith(
            $"{subject} uses Math.Sinh,",
            Assert.Single(await AnalyzeAsync(code)).GetMessage(CultureInfo.InvariantCulture),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("EGGAME101", "[Reducer] void R(ReducerContext ctx) => _ = DateTime.UtcNow;")]
    [InlineData("EGGAME102", "protected override void OnJoin(ReducerContext ctx) => Guid.NewGuid();")]
    [InlineData("EGGAME105", "int _count; [Reducer] void R(ReducerContext ctx) => _count++;")]
    public async Task Modules_are_checked_like_games(string id, string members) =>
        Assert.Equal(id, Assert.Single(await AnalyzeAsync($"public partial class M : Module {{ {members} }}")).Id);

    [Fact]
    public async Task A_rule_that_uses_a_module_does_not_reach_its_setup()
    {
        const string Members = """
            static readonly M Listed = new();
            class M : Module
            {
                public override IReadOnlyList<Module> Complete(IReadOnlyList<Module> modules) =>
                    Environment.TickCount > 0 ? modules : [];
            }
            """;
        Assert.Empty(await AnalyzeAsync(InGame("_ = Listed.Name;", Members)));
    }

    [Theory]
    [InlineData("_ = DateTime.UtcNow;", "use ctx.WorldTimeMs")]
    [InlineData("_ = Guid.NewGuid();", "use ctx.Random")]
    [InlineData("Console.WriteLine();", "use an [Effect] for I/O and ctx.Log")]
    [InlineData("_ = System.Threading.Tasks.Task.Delay(1);", "use ctx.Schedule")]
    [InlineData("_count++;", "keep the value in a table")]
    public async Task An_error_in_a_helper_names_the_reducer_and_what_to_use(string statement, string advice)
    {
        var error = Assert.Single(await AnalyzeAsync(InGame("Help();", $"int _count; void Help() {{ {statement} }}")));
        var message = error.GetMessage(CultureInfo.InvariantCulture);
        Assert.StartsWith("Go ", message, StringComparison.Ordinal);
        Assert.Contains(advice, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("EGGAME101", "s + DateTime.Now.Second")]
    [InlineData("EGGAME105", "s + _steps++")]
    [InlineData("EGGAME107", "s + Math.Sign(Math.Sinh(s))")]
    public async Task The_step_of_a_motion_is_checked(string id, string next)
    {
        var code = $$"""
            class M : Motion<int, byte>
            {
                int _steps;
                protected override double ReachPerTick => 1;
                protected override int Start(PeerId peer) => 0;
                protected override Position Position(in int state) => default;
                protected override int Step(int s, byte input) => {{next}};
            }
            """;
        Assert.Equal(id, Assert.Single(await AnalyzeAsync(code)).Id);
    }

    [Theory]
    [InlineData("""Fact("f", npc => DateTime.Now.Hour > 6);""", "DateTime.Now")]
    [InlineData("""Goal("g", npc => npc.Wait(Random.Shared.Next()));""", "Random.Shared")]
    [InlineData("""Goal("g", npc => _count++ > 3);""", "_count")]
    [InlineData("""Goal("g", npc => _met.Add(npc.Name));""", "_met")]
    [InlineData("""Goal("g", npc => IsLate());""", "Environment.TickCount")]
    [InlineData("""var laps = 0; Goal("g", npc => ++laps > 3);""", "laps")]
    [InlineData("""Goal("g", Go); bool Go(Egregore.Npcs.Mind npc) => _count > 0;""", "_count")]
    public async Task The_mind_of_an_NPC_is_checked(string constructor, string used)
    {
        var error = Assert.Single(await AnalyzeAsync(InKind(constructor)));
        var message = error.GetMessage(CultureInfo.InvariantCulture);
        Assert.StartsWith($"EGGAME106 A mind in K uses {used},", $"{error.Id} {message}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_constructor_of_a_kind_may_prepare_what_its_minds_read() =>
        Assert.Empty(
            await AnalyzeAsync(
                InKind("""_met.Add("Ada"); var n = 1; n++; Goal("g", npc => _met.Contains(npc.Name) && npc.Wait(n));""")
            )
        );

    [Fact]
    public async Task A_pragma_allows_a_cache() =>
        Assert.Empty(await AnalyzeAsync(InGame("\n#pragma warning disable EGGAME105\n_cache = 1;", "int _cache;")));

    [Fact]
    public async Task Tables_constants_locals_and_code_outside_the_rules_are_allowed()
    {
        const string Body = """
            var seen = new List<int> { Prices[0], Names[1].Length, Max, new Random(7).Next(), (int)Options.Seed };
            seen.Add(Fixed.Add(1).Length + nameof(_cache).Length);
            var prices = Prices;
            prices = [.. prices];
            prices[0] = new Ids().Next() + _ids.Peek() + 7.GetHashCode();
            var origin = Origin;
            origin.X = Bump(Origin) + Bump(seen);
            _ = new HashSet<Ids> { new() };
            Coins.Put(new Coin(seen.Count, ctx.WorldTimeMs) with { At = new DateTime(2020, 1, 1).Ticks });
            """;
        const string Members = """
            [Table] public partial record Coin([Key] int Id, long At);
            const int Max = 3;
            static readonly int[] Prices = [1];
            static readonly ImmutableArray<int> Fixed = [1];
            readonly Dictionary<int, string> Names = new() { [1] = "a" };
            static readonly (int X, int Y) Origin = (1, 2);
            readonly Ids _ids = new();
            static int Bump((int X, int Y) copy) => ++copy.X;
            static int Bump(List<int> list) => ++list[0];
            class Ids
            {
                int _last;
                public int Next() => ++_last;
                public int Peek() => _last;
                public override int GetHashCode() => HashCode.Combine(_last);
            }
            long _cache;
            [Query] long Now() => _cache = DateTime.UtcNow.Ticks;
            """;
        Assert.Empty(await AnalyzeAsync(InGame(Body, Members)));
    }

    private static string WithValues(string body) =>
        "using System.Linq; using System.Numerics; static class H { "
        + "static void M(ReducerContext ctx, double d, float f, string s, Vector3 v, Position p, "
        + $"ImmutableDictionary<string, int> map) {{ {body} }} }}";

    private static string InKind(string constructor) =>
        $$"""
            class K : Egregore.Npcs.NpcKind
            {
                int _count;
                readonly HashSet<string> _met = [];
                K() { {{constructor}} }
                static bool IsLate() => Environment.TickCount > 0;
            }
            """;

    private static string InGame(string body, string members) =>
        $"public partial class G : Game {{ [Reducer] void Go(ReducerContext ctx) {{ {body} }} {members} }}";

    private static async Task<IEnumerable<Diagnostic>> AnalyzeAsync(string code, bool isWoven = true)
    {
        var source = GameCompilation
            .Of(code)
            .AddReferences(
                new[] { typeof(HttpClient), typeof(Console) }.Select(type =>
                    MetadataReference.CreateFromFile(type.Assembly.Location)
                )
            );
        if (!isWoven)
            source = source.ReplaceSyntaxTree(source.SyntaxTrees[1], CSharpSyntaxTree.ParseText(code));
        GameCompilation.Driver().RunGeneratorsAndUpdateCompilation(source, out var compilation, out _);
        Assert.DoesNotContain(compilation.GetDiagnostics(), diagnostic =>
            diagnostic.Severity == DiagnosticSeverity.Error
        );
        return await compilation.WithAnalyzers([new DeterminismAnalyzer()]).GetAnalyzerDiagnosticsAsync();
    }
}
