using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Egregore.Tests;

/// <summary>An invalid game causes a build error that points at the cause and says how to fix it.</summary>
public sealed class GameErrorTests
{
    [Theory]
    // A | marks the position of the error.
    [InlineData("EGGAME001", "'partial class G'", "public class |G : Game { }")]
    [InlineData("EGGAME001", "'partial class Outer'", "class |Outer { public partial class G : Game { } }")]
    [InlineData("EGGAME002", "[Table]", "[Table] partial record |Coin([Key] int Id);")]
    [InlineData("EGGAME002", "[Reducer]", "class Rules { [Reducer] void |Take(ReducerContext ctx) { } }")]
    [InlineData("EGGAME002", "[Table]", "abstract partial class G : Game { [Table] partial record |A([Key] int Id); }")]
    [InlineData(
        "EGGAME009",
        "cannot have",
        "partial class As : GameSystem { [Table] partial record |A([Key] int I); }"
    )]
    [InlineData("EGGAME040", "only the game", "partial class S : GameSystem { void |OnMatch(ReducerContext ctx) { } }")]
    [InlineData("EGGAME002", "the tables of A", "partial class A : Game { } partial class |B : A { }")]
    [InlineData("EGGAME009", "the build adds Calls", "public partial class G : Game { int |Calls; }")]
    [InlineData("EGGAME011", "new G()", "public partial class |G(int size) : Game { }")]
    [InlineData("EGGAME011", "new G()", "public partial class |G<T> : Game { }")]
    [InlineData("EGGAME001", "'partial class M'", "class |M : Module { [Reducer] void R(ReducerContext ctx) { } }")]
    [InlineData("EGGAME004", "no field is", "partial class M : Module { [Table] partial record |A(int Id); }")]
    public void An_invalid_game_class_is_refused(string id, string says, string code) => Check(id, says, code);

    [Theory]
    [InlineData("EGGAME003", "partial record Coin(", "[Table] public record |Coin([Key] int Id);")]
    [InlineData("EGGAME003", "partial record Coin(", "[Table] public partial record |Coin;")]
    [InlineData("EGGAME003", "partial record Coin(", "[Table] public partial class |Coin { }")]
    [InlineData("EGGAME003", "partial record Coin(", "[Table] public partial record |Coin<T>([Key] int Id);")]
    [InlineData(
        "EGGAME003",
        "X would not be",
        "[Table] public partial record A([Key] int Id) { public int |X { get; init; } }"
    )]
    [InlineData("EGGAME004", "no field is", "[Table] public partial record |Coin(int Id);")]
    [InlineData("EGGAME004", "use int or long", "[Table] public partial record Coin([Key(Auto = true)] byte |Id);")]
    [InlineData("EGGAME004", "float cannot be a key", "[Table] public partial record Coin([Key] float |Id);")]
    [InlineData(
        "EGGAME004",
        "cannot have an index",
        "[Table] public partial record Coin([Key] int Id, [Index] double |X);"
    )]
    [InlineData("EGGAME004", "[Cell] before", "[Table] public partial record Coin([Key] int Id, [Cell] int |X);")]
    [InlineData(
        "EGGAME004",
        "exactly one cell",
        "[Table] public partial record Coin([Key] int Id, [Cell] Cell At, [Cell] Cell |X);"
    )]
    [InlineData("EGGAME073", "that owns a", "[Table(Scope = Scope.Account)] public partial record |A([Key] int Id);")]
    [InlineData(
        "EGGAME073",
        "remove Durable",
        "[Table(Scope = Scope.Game, Durable = false)] public partial record |A([Key] int Id);"
    )]
    [InlineData(
        "EGGAME073",
        "[Cell]",
        "[Table(Scope = Scope.Game)] public partial record A([Key] int Id, [Cell] Cell |At);"
    )]
    [InlineData("EGGAME074", "only shared tables", "[Table] public partial record A([Key] int Id, [Ranked] int |X);")]
    [InlineData(
        "EGGAME074",
        "cannot be ranked",
        "[Table(Scope = Scope.Game)] public partial record A([Key] int Id, [Ranked] string |X);"
    )]
    [InlineData(
        "EGGAME074",
        "no field Y",
        "[Table(Scope = Scope.Game)] public partial record A([Key] int Id, [Ranked(Per = \"Y\")] int |X);"
    )]
    [InlineData(
        "EGGAME074",
        "would reveal Y",
        "[Table(Scope = Scope.Game)] public partial record A([Key] int Id, [Private] int Y, "
            + "[Ranked(Per = \"Y\")] int |X);"
    )]
    [InlineData(
        "EGGAME074",
        "has an [Owner]: write [Ranked(Public = true)]",
        "[Table(Scope = Scope.Account)] public partial record A([Key, Owner] PeerId Id, [Ranked] int |X);"
    )]
    [InlineData(
        "EGGAME074",
        "has a [Visibility] method",
        "[Table(Scope = Scope.Game)] public partial record A([Key] int Id, [Ranked] int |X); "
            + "[Visibility] bool Sees(PeerId viewer, A row) => false;"
    )]
    [InlineData(
        "EGGAME074",
        "from Y, which is [Private]",
        "[Table(Scope = Scope.Game)] public partial record A([Key] int Id, [Private] int Y) "
            + "{ [Ranked] public int |X => Y; }"
    )]
    [InlineData(
        "EGGAME074",
        "A is private",
        "[Table(Scope = Scope.Game, Private = true)] public partial record A([Key] int Id, "
            + "[Ranked(Public = true)] int |X);"
    )]
    [InlineData("EGGAME012", "[Gone(3)]", "[Table, Gone(3)] public partial record |Coin([Key] int Id);")]
    [InlineData("EGGAME009", "a member Coins", "private int Coins; [Table] public partial record |Coin([Key] int Id);")]
    [InlineData("EGGAME009", "a member Calls", "[Table] public partial record |Call([Key] int Id);")]
    [InlineData("EGGAME009", "a member Motion", "[Table(Name = \"Motion\")] public partial record |A([Key] int Id);")]
    [InlineData(
        "EGGAME009",
        "a member Coins",
        "[Table] public partial record Coin([Key] int Id); "
            + "[Table(Name = \"Coins\")] public partial record |Money([Key] int Id);"
    )]
    [InlineData("EGGAME009", "kept_places", "[Table] public partial record |KeptPlace([Key] int Id);")]
    [InlineData("EGGAME010", "only ASCII letters", "[Table] public partial record |Münze([Key] int Id);")]
    [InlineData(
        "EGGAME010",
        "'' is not a valid name",
        "[Table(Name = \"\")] public partial record |Coin([Key] int Id);"
    )]
    [InlineData(
        "EGGAME010",
        "the limit is 48",
        "[Table] public partial record |AVeryLongNameOfATableThatNobodyWouldWriteByHand([Key] int Id);"
    )]
    public void An_invalid_table_is_refused(string id, string says, string code) => Check(id, says, InGame(code));

    [Theory]
    [InlineData("EGGAME005", "decimal", "decimal |X")]
    [InlineData("EGGAME021", "use ImmutableArray<int>", "int[] |X")]
    [InlineData("EGGAME021", "use ImmutableArray<int>", "List<int> |X")]
    [InlineData("EGGAME021", "ImmutableSortedDictionary<int, ImmutableArray<int>>", "Dictionary<int, List<int>> |X")]
    [InlineData("EGGAME005", "a key must be", "ImmutableHashSet<float> |X")]
    [InlineData("EGGAME005", "Make Tool abstract", "Tool |X")]
    [InlineData("EGGAME005", "Use ImmutableDictionary", "ImmutableSortedDictionary<(string, int), int> |X")]
    [InlineData("EGGAME005", "Axe has no order", "ImmutableSortedSet<Axe> |X")]
    [InlineData("EGGAME005", "char", "char |X")]
    [InlineData("EGGAME005", "DateTime", "DateTime |X")]
    [InlineData("EGGAME005", "Guid", "Guid |X")]
    [InlineData("EGGAME005", "object", "object |X")]
    [InlineData("EGGAME021", "ReadOnlyMemory<int>", "ReadOnlyMemory<int> |X")]
    [InlineData("EGGAME005", "X can change", "Open |X")]
    [InlineData("EGGAME005", "Hiding", "Hiding |X")]
    [InlineData("EGGAME005", "closed record Either", "Either |X")]
    [InlineData("EGGAME006", "remove the ? or the default", "bool? |X = true")]
    [InlineData("EGGAME006", "X cannot have this default", "string |X = null!")]
    [InlineData("EGGAME006", "X cannot have this default", "int? |X = 5")]
    [InlineData("EGGAME010", "a C# keyword", "int |@class")]
    [InlineData("EGGAME010", "only ASCII letters", "int |a_b")]
    [InlineData("EGGAME010", "Schema is a reserved member", "int |Schema")]
    [InlineData("EGGAME012", "two fields named x", "int X, int |x")]
    public void A_type_or_name_is_refused_in_rows_and_arguments(string id, string says, string fields)
    {
        const string Types = """

            public class Open { public int X { get; set; } }
            public record Tool(int X);
            public record Axe(int X) : Tool(X);
            public union Either(int, string);
            public readonly record struct Hiding(int X) { private readonly int _y = 3; }
            """;
        Check(id, says, InGame($"[Table] public partial record Row([Key] int Id, {fields});") + Types);
        Check(id, says, InGame($"[Reducer] void Take(ReducerContext ctx, {fields}) {{ }}") + Types);
    }

    [Theory]
    [InlineData("EGGAME007", "not generic", "[Reducer] void |Take<T>(ReducerContext ctx) { }")]
    [InlineData("EGGAME007", "async", "[Reducer] async void |Take(ReducerContext ctx) { }")]
    [InlineData("EGGAME005", "cannot be stored or sent", "[Reducer] object |Take(ReducerContext ctx) => 1;")]
    [InlineData("EGGAME014", "declare it as void", "[Reducer(EveryMs = 10)] int |Tick(ReducerContext ctx) => 1;")]
    [InlineData("EGGAME007", "not generic", "[Reducer] void |Take(ReducerContext ctx, ref int id) { }")]
    [InlineData("EGGAME008", "ReducerContext ctx", "[Reducer] void |Take(int id) { }")]
    [InlineData("EGGAME008", "ReducerContext ctx", "[Reducer] void |Take() { }")]
    [InlineData(
        "EGGAME009",
        "another reducer is named take",
        "[Reducer] void Take(ReducerContext ctx) { } [Reducer] void |Take(ReducerContext ctx, int id) { }"
    )]
    [InlineData("EGGAME009", "keep_place", "[Reducer] void |KeepPlace(ReducerContext ctx) { }")]
    public void An_invalid_reducer_is_refused(string id, string says, string code) => Check(id, says, InGame(code));

    [Theory]
    [InlineData("a record of options", "void |OnCreate(ReducerContext ctx, int size, int rounds) { }")]
    [InlineData(
        "'partial record Rules(",
        "record Rules(int Size); void |OnCreate(ReducerContext ctx, Rules rules) { }"
    )]
    [InlineData("'Lobby? Describe()'", "[RoomListing] void |Describe() { }")]
    [InlineData(
        "already describes",
        "partial record A(int X); [RoomListing] A? B() => null; [RoomListing] A? |C() => null;"
    )]
    [InlineData(
        "the record that OnCreate takes",
        "partial record A(int X); MatchRules |OnMatch(ReducerContext ctx, A a) => new();"
    )]
    public void An_invalid_room_hook_is_refused(string says, string code) => Check("EGGAME040", says, InGame(code));

    [Theory]
    [InlineData("EGGAME035", "1 to 1048576", "[Reducer(BytesMax = 1_048_577)] void |Draw(ReducerContext ctx) { }")]
    [InlineData("EGGAME035", "is 0", "[Table(BytesMax = 0)] public partial record |Sketch([Key] int Id);")]
    [InlineData("EGGAME038", "two tables", "[Touch] void |Eat(ReducerContext ctx, int coin) { }")]
    [InlineData("EGGAME038", "motion's input", "[AfterStep] void |Shoot(ReducerContext ctx) { }")]
    [InlineData("EGGAME037", "PeerId seat", "[Bot] Stick |Think(ReducerContext ctx) => default;")]
    [InlineData("EGGAME037", "motion's input", "[Bot] void |Think(ReducerContext ctx, PeerId seat) { }")]
    [InlineData("EGGAME014", "EveryMs is 9;", "[Reducer(EveryMs = 9)] void |Tick(ReducerContext ctx) { }")]
    [InlineData("EGGAME014", "10 to 86400000", "[Reducer(EveryMs = 86_400_001)] void |Tick(ReducerContext ctx) { }")]
    [InlineData("EGGAME014", "no caller", "[Reducer(EveryMs = 10)] void |Tick(ReducerContext ctx, int x) { }")]
    [InlineData("EGGAME014", "Predicted", "[Reducer(EveryMs = 10, Predicted = true)] void |T(ReducerContext ctx) { }")]
    [InlineData("EGGAME015", "X cannot be", "[Table] public partial record A([Key] int Id, [Smooth] long |X);")]
    [InlineData("EGGAME015", "X cannot be", "[Table] public partial record A([Key] int Id, [Smooth] Position? |X);")]
    [InlineData("EGGAME015", "X cannot be", "[Table] public partial record A([Key] int Id, [Smooth] PeerId |X);")]
    [InlineData("EGGAME015", "not the key", "[Table] public partial record A([Key, Smooth] int |Id);")]
    [InlineData("EGGAME003", "partial record Bang(", "[Event] public record |Bang(int X);")]
    [InlineData("EGGAME003", "X would not be sent", "[Event] public partial record A() { public int |X; }")]
    [InlineData("EGGAME005", "cannot be stored or sent", "[Event] public partial record A(object |X);")]
    [InlineData("EGGAME013", "its result type", "[Query] void |Best() { }")]
    [InlineData("EGGAME013", "not generic", "[Query] T |Best<T>() => default!;")]
    [InlineData("EGGAME013", "without ref", "[Query] int |Best(out int id) => id = 1;")]
    [InlineData("EGGAME013", "async", "[Query] async System.Threading.Tasks.Task<int> |Best() => 1;")]
    [InlineData("EGGAME005", "decimal", "[Query] decimal |Best() => 1;")]
    [InlineData("EGGAME005", "char", "[Query] int Best(char |of) => 1;")]
    [InlineData("EGGAME009", "named best", "[Reducer] void Best(ReducerContext ctx) { } [Query] int |Best() => 1;")]
    public void An_invalid_query_is_refused(string id, string says, string code) => Check(id, says, InGame(code));

    [Theory]
    [InlineData("remove [Reducer]", "[Touch, Reducer] void |Eat(ReducerContext ctx, Coin coin) { }")]
    [InlineData("remove [Reducer]", "[AfterStep, Reducer] void |Shoot(ReducerContext ctx, Stick stick) { }")]
    [InlineData("finite", "[Touch(Radius = double.PositiveInfinity)] void |Eat(ReducerContext ctx, Coin coin) { }")]
    public void An_invalid_seat_rule_is_refused(string says, string code) =>
        Check("EGGAME038", says, InGame($"[Table] public partial record Coin([Key] int Id); {code}"));

    [Theory]
    [InlineData("use PeerId instead of int", "[Table] public partial record A([Key, Owner] int |Id);")]
    [InlineData("one owner", "[Table] public partial record A([Key, Owner] PeerId X, [Owner] PeerId |Y);")]
    [InlineData("remove Private", "[Table(Private = true)] public partial record A([Key, Owner] PeerId |X);")]
    [InlineData("to: player", "[Event] public partial record A([Owner] PeerId |X);")]
    [InlineData("hides nothing", "[Reducer] void Give(ReducerContext ctx, [Owner] PeerId |to) { }")]
    public void An_invalid_owner_field_is_refused(string says, string code) => Check("EGGAME016", says, InGame(code));

    [Theory]
    [InlineData("'bool Sees(PeerId viewer, Row row)'", "int |Sees(PeerId viewer, A a) => 1;")]
    [InlineData("'bool Sees(PeerId viewer, Row row)'", "bool |Sees(A a, PeerId viewer) => true;")]
    [InlineData("'bool Sees(PeerId viewer, Row row)'", "bool |Sees(PeerId viewer) => true;")]
    [InlineData("'bool Sees(PeerId viewer, Row row)'", "bool |Sees(PeerId viewer, ref A a) => true;")]
    [InlineData("String is not a table", "bool |Sees(PeerId viewer, string a) => true;")]
    [InlineData("remove Private", "bool |Sees(PeerId viewer, B b) => true;")]
    [InlineData("One already", "bool One(PeerId v, A a) => true; [Visibility] bool |Two(PeerId v, A a) => true;")]
    public void An_invalid_visibility_method_is_refused(string says, string code)
    {
        const string Tables =
            "[Table] public partial record A([Key] int Id); "
            + "[Table(Private = true)] public partial record B([Key] int Id);";
        Check("EGGAME017", says, InGame($"{Tables} [Visibility] {code}"));
    }

    [Theory]
    [InlineData("needs a [Cell]", "[Table(Range = 9)] public partial record |A([Key] int Id);")]
    [InlineData("Fast or Atomic", "[Table(Fast = true, Atomic = true)] public partial record |A([Key] int Id);")]
    [InlineData("use 1 to 256", "[Table(Range = 0)] public partial record |A([Key] int Id, [Cell] Position At);")]
    [InlineData("must be a PeerId", "[Table] public partial record A([Key, Nearby] int |Id);")]
    [InlineData("one place", "[Table] public partial record A([Key, Nearby] PeerId |Id, [Cell] Position At);")]
    [InlineData("on a number", "[Table] public partial record A([Key] int Id, [Priority] bool |X);")]
    [InlineData("above 0", "[Table] public partial record A([Key] int Id, [Precision(0)] float |X);")]
    [InlineData("cannot be quantized", "[Table] public partial record A([Key] int Id, [Precision(2)] long |X);")]
    [InlineData("remove [Private]", "[Table] public partial record A([Key, Private] int |Id);")]
    [InlineData("does nothing", "[Event] public partial record A([Private] int |X);")]
    [InlineData("does nothing", "[Event] public partial record A([Radius] int |X);")]
    [InlineData("needs a centre", "[Table] public partial record A([Key] int Id, [Radius] int |X);")]
    [InlineData("needs a centre", "[Table] public partial record A([Key] int Id, [Cell] Cell At, [Radius] int |X);")]
    [InlineData("one [Radius]", "[Table] public partial record A([Key] int I, [Cell] Position At, [Radius] bool |X);")]
    [InlineData(
        "one [Radius]",
        "[Table] public partial record A([Key] int I, [Cell] Position At, [Radius] int X) { [Radius] int |Y => X; }"
    )]
    [InlineData(
        "because it is [Radius]",
        "[Table] public partial record A([Key] int Id, [Cell] Position At, [Radius, Private] int |X);"
    )]
    public void An_invalid_way_of_replicating_is_refused(string says, string code) =>
        Check("EGGAME020", says, InGame(code));

    [Theory]
    [InlineData("exactly one", "[Controlled] PeerId |P", "")]
    [InlineData("must be a PeerId", "[Controlled] PeerId? |P", "[Step] A Go(A a, int pad) => a;")]
    [InlineData("a row of its own", "[Controlled] PeerId |P, [Controlled] PeerId Q", "[Step] A Go(A a, int pad) => a;")]
    [InlineData("what is private", "[Controlled] PeerId |P, [Private] int X", "[Step] A Go(A a, int pad) => a;")]
    [InlineData("write [Controlled]", "PeerId P", "[Step] A |Go(A a, int pad) => a;")]
    [InlineData("declare it as", "[Controlled] PeerId P", "[Step] A |Go(A a, string pad) => a;")]
    public void An_invalid_step_is_refused(string says, string fields, string step) =>
        Check("EGGAME036", says, InGame($"[Table] public partial record A([Key] int Id, {fields}); {step}"));

    [Theory]
    [InlineData("one RigidBody field", "[Table] public partial record C([Key] int Id, RigidBody X, RigidBody |Y);")]
    [InlineData("not nullable", "[Table] public partial record C([Key] int Id, RigidBody? |X);")]
    [InlineData("remove the Scope", "[Table(Scope = Scope.Game)] public partial record C([Key] int Id, RigidBody |X);")]
    [InlineData("declare it as", "[OnContact] void |M(ReducerContext ctx, A a) { }")]
    [InlineData("B is not a table of", "[OnContact] void |M(ReducerContext ctx, B b, Contact c) { }")]
    [InlineData(
        "M already handles",
        "[OnContact] void M(ReducerContext x, A a, Contact c) { } "
            + "[OnContact] void |N(ReducerContext x, A a, Contact c) { }"
    )]
    public void A_body_or_a_contact_method_that_cannot_work_is_refused(string says, string code)
    {
        const string Tables =
            "[Table] public partial record A([Key] int Id, RigidBody Body); "
            + "[Table] public partial record B([Key] int Id);";
        Check("EGGAME086", says, "using Egregore.Physics; " + InGame($"{Tables} {code}"));
    }

    [Theory]
    [InlineData("returns one of the [Table] records", "[Migration] int |M(int id) => id;")]
    [InlineData("write [Table(Version = 3)] on A", "[Migration(From = 2)] A |M(int id) => new(id);")]
    [InlineData("the first version of a table is 1", "[Migration(From = 0)] A |M(int id) => new(id);")]
    [InlineData("M already converts version 1", "[Migration] A M() => new(1); [Migration] A |N() => new(2);")]
    [InlineData("versions start at 1", "[Table(Version = 0)] public partial record |B([Key] int Id);")]
    public void A_migration_that_cannot_run_is_refused(string says, string code) =>
        Check("EGGAME018", says, InGame($"[Table(Version = 2)] public partial record A([Key] int Id); {code}"));

    [Theory]
    [InlineData("EGGAME004", "int Id, int X")]
    [InlineData("EGGAME005", "[Key] int Id, decimal X")]
    [InlineData("EGGAME012", "[Key] int Id, int X, int x")]
    public void One_error_causes_no_further_errors(string id, string fields)
    {
        const string Use = "[Reducer] void Take(ReducerContext ctx, int id) => Coins.Delete(Coins.Find(id)!.Id);";
        var diagnostics = GameCompilation.Compile(InGame($"[Table] public partial record Coin({fields}); {Use}"));
        Assert.Equal([id], diagnostics.Select(error => error.Id));
    }

    [Fact]
    public void An_ambiguous_key_attribute_is_named()
    {
        const string Other = "using Other; namespace Other { class KeyAttribute : Attribute; } ";
        var diagnostics = GameCompilation.Compile(Other + InGame("[Table] public partial record Coin([Key] int Id);"));
        Assert.Contains(diagnostics, error =>
            error.ToString().Contains("write [Egregore.Key]", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_valid_game_compiles_without_a_warning_wherever_it_is_declared()
    {
        Assert.Empty(GameCompilation.Compile("public partial class Empty : Game { }"));
        Assert.Empty(
            GameCompilation.Compile(
                """
                namespace My.@event;
                internal partial record Outer
                {
                    private partial struct Inner
                    {
                        private sealed partial class G : Game, IDisposable
                        {
                            internal enum Kind { A, B }
                            [Table] private partial record Coin([Key] int Id, [Index] Kind Kind, Kind Other = Kind.B);
                            [Reducer] private void Take(ReducerContext ctx, Kind kind = Kind.B)
                            {
                                foreach (var coin in CoinsByKind(kind))
                                    Coins.Delete(coin.Id);
                            }
                            public void Dispose() { }
                        }
                    }
                }
                """
            )
        );
    }

    [Fact]
    public void Code_is_regenerated_only_if_a_declaration_changed()
    {
        var code = InGame("[Table] public partial record Coin([Key] int Id); int Size => 1;");
        var before = GameCompilation.Of(code);
        var driver = GameCompilation.Driver().RunGenerators(before);
        Assert.Equal(IncrementalStepRunReason.Cached, Reason("// a line more\n" + code.Replace("1", "2")));
        Assert.Equal(IncrementalStepRunReason.Modified, Reason(code.Replace("int Id", "uint Id")));

        IncrementalStepRunReason Reason(string changed)
        {
            var old = before.SyntaxTrees.Last();
            var after = before.ReplaceSyntaxTree(old, CSharpSyntaxTree.ParseText(changed, path: old.FilePath));
            return Assert.Single(
                driver
                    .RunGenerators(after)
                    .GetRunResult()
                    .Results.Single()
                    .TrackedOutputSteps.SelectMany(step => step.Value)
                    .SelectMany(step => step.Outputs)
                    .Select(output => output.Reason)
            );
        }
    }

    [Theory]
    [InlineData("EGGAME030", "async Task A(EffectContext", "[Effect] async void |A(EffectContext ctx) { }")]
    [InlineData("EGGAME030", "async Task A(EffectContext", "[Effect] async Task |A(ReducerContext ctx) { }")]
    [InlineData("EGGAME030", "Attempts is 0", "[Effect(Attempts = 0)] async Task |A(EffectContext ctx) { }")]
    [InlineData("EGGAME005", "decimal", "[Effect] async Task A(EffectContext ctx, decimal |x) { }")]
    [InlineData("EGGAME031", "nothing receives the result", "[Effect] async Task<int> |A(EffectContext ctx) => 1;")]
    [InlineData(
        "EGGAME031",
        "'void B(ReducerContext ctx, long id, int result)'",
        """[Effect(OnSuccess = "B")] async Task<int> |A(EffectContext c, long id) => 1; void B(ReducerContext c) { }"""
    )]
    [InlineData(
        "EGGAME031",
        "players could forge",
        """[Effect(OnSuccess = "B")] async Task A(EffectContext ctx) { } [Reducer] void |B(ReducerContext ctx) { }"""
    )]
    public void An_invalid_effect_is_refused(string id, string says, string code) => Check(id, says, InGame(code));

    [Theory]
    [InlineData("[Reducer(Predicted = true)] void |A(ReducerContext c, TaskResult<GridPath> r) { }")]
    [InlineData("[Reducer] void |A(ReducerContext c, TaskResult<GridPath> r, int id) { }")]
    [InlineData("[Reducer] int |A(ReducerContext c, TaskResult<GridPath> r) => 1;")]
    public void A_reducer_cannot_take_a_result(string code) =>
        Check("EGGAME031", "only ctx.Compute runs it", "using Egregore.Tasks; " + InGame(code));

    [Theory]
    [InlineData("as a [Table] record", "protected override void |Register(Egregore.World.WorldBuilder world) { }")]
    [InlineData("choose another name", "[Reducer] void |Register(ReducerContext ctx) { }")]
    public void Only_the_build_registers_tables(string says, string code) => Check("EGGAME041", says, InGame(code));

    private static string InGame(string code) => $"public partial class G : Game {{ {code} }}";

    private static void Check(string id, string message, string code)
    {
        var column = code.IndexOf('|', StringComparison.Ordinal);
        var error = Assert.Single(GameCompilation.Diagnose(code.Remove(column, 1)));
        Assert.Equal((id, DiagnosticSeverity.Error), (error.Id, error.Severity));
        Assert.Contains(message, error.GetMessage(), StringComparison.Ordinal);
        var span = error.Location.GetLineSpan();
        Assert.Equal(("Game.cs", 0, column), (span.Path, span.Span.Start.Line, span.Span.Start.Character));
    }
}
