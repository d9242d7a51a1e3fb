using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Tests;

/// <summary>Stored data keeps its meaning in a new version of the game, or the world refuses to open.</summary>
public sealed class SchemaChangeTests : IDisposable
{
    /// <summary>The first version. Each test edits its text, as in <c>old -> new &amp;&amp; old -> new</c>.</summary>
    private const string First = """
        public partial class G : Game
        {
            public enum Kind { Stick, Sword, Crown }
            [Flags] public enum Mark { None = 0, Wet = 1, Hot = 2, All = 3 }
            public readonly record struct Spot(int X, int Y);
            public readonly record struct Leg(Spot From, Mark Mark);
            public readonly record struct Code(int High, int Low)
            {
                public static implicit operator int(Code code) => code.High;
            }
            [Table] public partial record Purse([Key] int Id, int Gold, int Gems);
            [Table] public partial record Item([Key] Code Code, Spot? At, int? Luck, Kind Kind = Kind.Sword);
            [Table] public partial record Route([Key] int Number, ImmutableArray<Leg> Legs);
            [Table(Private = true)] public partial record Secret([Key] int Card, string Text);
            [Table] public partial record Hand([Key, Owner] PeerId Player);
            [Table] public partial record Plan([Key] int Team, [Private] Spot? SecretGoal = null);
            [Visibility] static bool Sees(PeerId viewer, Plan plan) => false;
            [Table] public partial record Unused([Key] int Nothing);
            [Reducer(Internal = true)] private void Grow(ReducerContext ctx, int crop, int height) { }
            [Reducer] private void Wave(ReducerContext ctx, int hand) { }
            //members
        }
        """;

    private const string Fill = """
        protected override void OnJoin(ReducerContext ctx)
        {
            Purses.Put(new(1, 5000, 2));
            Purses.Put(new(2, 800, 2));
            Items.Put(new(new Code(1, 2), null, 0, Kind.Crown));
            Routes.Put(new(1, [new(new(3, 4), Mark.Hot), new(new(5, 6), Mark.Wet)]));
            Secrets.Put(new(1, "ace"));
            Hands.Put(new(ctx.Sender));
            Plans.Put(new(1));
            ctx.Schedule(Calls.Grow(1, 2), ctx.WorldTimeMs + 1000);
        }
        """;

    private static readonly Lazy<Type> Filling = new(() => Compile($"//members -> {Fill}").GetType());

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-schemas-");

    private string Journal => Path.Combine(_folder.FullName, "world.db");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("Stick, Sword -> Stick, Dagger, Sword", "Write 'Sword = 1'")]
    [InlineData("Sword, Crown -> Dagger, Sword = 1, Crown", "give Dagger another number")]
    [InlineData("Sword, Crown -> Sword", "Keep 'Crown = 2'")]
    [InlineData("Crown } -> Hat }", "[RenamedFrom(\"Crown\")] before Hat")]
    [InlineData("int Gold -> uint Gold", "was int and is now uint")]
    [InlineData("int Gold -> float Gold", "was int and is now float")]
    [InlineData("enum Kind -> enum Kind : byte", "'enum Kind : int'")]
    [InlineData("Wet = 1, Hot = 2 -> Wet = 2, Hot = 1", "Write 'Wet = 1'")]
    [InlineData("[Flags] public -> public", "put [Flags] back")]
    [InlineData("int X, int Y -> float X, float Y", "struct Spot was (int X, int Y) and is now (float X, float Y)")]
    [InlineData("int X, int Y -> int X, int Z, int Y", "routes: struct Spot was (int X, int Y)")]
    [InlineData("int X, int Y -> int Y, int X", "struct Spot was (int X, int Y) and is now (int Y, int X)")]
    [InlineData("int X, int Y -> int X, int Z", "[RenamedFrom(\"Y\")] before Z")]
    [InlineData("int High, int Low -> int Low, int High", "struct Code was")]
    [InlineData("code.High -> code.Low", "items: stored rows would get different keys")]
    [InlineData("int Gold, int Gems -> int Gems, int Gold", "Keep the order (Id, Gold, Gems)")]
    [InlineData("int Gold, -> int Level, int Gold,", "field Gold moved from position 1 to 2")]
    [InlineData("int Gold, -> ", "write [Gone(1)] on the record")]
    [InlineData("int Gold -> int Level", "[RenamedFrom(\"Gold\")] before Level")]
    [InlineData("int Gold -> short Gold", "was int and is now short. Change it back, or write [Gone(1)]")]
    [InlineData("[Key] int Id -> int Id && int Gems -> [Key] int Gems", "the key was Id (id 0) and is now Gems")]
    [InlineData("int Gems -> int Gems = 3", "the default of Gems was 0 and is now 3")]
    [InlineData("string Text -> string Text = \"x\"", "the default of Text was \"\" and is now \"x\"")]
    [InlineData("= Kind.Sword -> = Kind.Crown", "the default of Kind was Sword and is now Crown")]
    [InlineData("int? Luck -> int Luck", "Luck is no longer nullable")]
    [InlineData("Spot? At -> Spot At", "At is no longer nullable")]
    [InlineData("record Purse -> record Wallet", "has 2 rows, and the game no longer has it")]
    [InlineData("(Private = true) -> ", "[Table(WasPrivate = true)]")]
    [InlineData("Key, Owner -> Key", "Restore its [Owner] or [Visibility], or write [Table(WasPrivate = true)]")]
    [InlineData("[Visibility] -> ", "Restore its [Owner] or [Visibility], or write [Table(WasPrivate = true)]")]
    [InlineData("[Private] Spot -> Spot", "field SecretGoal was private, and players would now see it in 1 row")]
    [InlineData("[Private] Spot? SecretGoal -> [RenamedFrom(\"SecretGoal\")] Spot? Goal", "write [WasPrivate]")]
    [InlineData(
        "[Private] Spot -> Spot && ] public partial record Plan -> (WasPrivate = true)] public partial record Plan",
        "[WasPrivate]"
    )]
    [InlineData("void Grow -> void Ripen", "private void Grow(ReducerContext ctx, int crop, int height) { }")]
    [InlineData("int crop, int height -> int height, int crop", "Grow has 1 scheduled call, and field crop moved")]
    [InlineData("int height -> float height", "write [Gone(1)] on the reducer")]
    [InlineData("//members -> public override int ZoneCells => 32;", "ZoneCells was 0 and is now 32")]
    [Trait("Suite", "Full")]
    public void A_change_of_meaning_is_refused_with_advice_and_changes_nothing(string edit, string advice)
    {
        var next = Compile(edit);
        foreach (var fromSnapshot in new[] { false, true })
        {
            Array.ForEach(_folder.GetFiles(), file => file.Delete());
            var state = Play(fromSnapshot);
            var bytes = File.ReadAllBytes(Journal);
            var refusal = Assert.Throws<SchemaRefusedException>(() => Open(next));
            using (var store = new SqliteJournalStore(Journal))
            {
                Assert.True(WorldRecovery.Preview(WorldDefinition.Of(next), store).IsRefused);
            }
            Assert.Contains(advice, refusal.Message, StringComparison.Ordinal);
            Assert.DoesNotContain("deprecate", refusal.Message, StringComparison.Ordinal);
            Assert.Equal(bytes, File.ReadAllBytes(Journal));
            Assert.Equal(state, Open(FirstGame()).Transactor.Db.StateHash());
        }
    }

    [Theory]
    [InlineData("int Gold, int Gems -> int Gems, int Gold", "table purses")]
    [InlineData("int hand -> float hand", "reducer wave")]
    [InlineData("Stick, Sword -> Stick, Dagger, Sword", "table items")]
    [InlineData("int X, int Y -> int X, int Y, int Z", "table items")]
    [InlineData("int hand -> int hand, int times && Crown } -> Crown, Dagger } && int Gems -> int Gems, int L", null)]
    [InlineData("int Gold -> [RenamedFrom(\"Gold\")] int Coins && int crop, int height -> int height, int crop", null)]
    public void An_older_native_client_is_refused_only_if_it_would_misread_values(string edit, string? mismatch) =>
        Assert.Equal(
            mismatch,
            new GameLayouts(WorldDefinition.Of(Compile(edit))).FindMismatch(
                new GameLayouts(WorldDefinition.Of(FirstGame())).Bytes.Span
            )
        );

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_struct_that_has_grown_at_its_end_keeps_its_values_and_gets_zeros(bool fromSnapshot)
    {
        Play(fromSnapshot);

        var route = Open(Compile("int X, int Y -> int X, int Y, long Z"))
            .Transactor.Db.Find("routes")!
            .Objects.Single();

        var legs = (System.Collections.IEnumerable)route.GetType().GetProperty("Legs")!.GetValue(route)!;
        Assert.Equal(
            [
                "Leg { From = Spot { X = 3, Y = 4, Z = 0 }, Mark = Hot }",
                "Leg { From = Spot { X = 5, Y = 6, Z = 0 }, Mark = Wet }",
            ],
            legs.Cast<object>().Select(leg => $"{leg}")
        );
    }

    [Fact]
    public void One_refusal_lists_everything_that_has_to_change()
    {
        Play(snapshot: true);
        var next = Compile(
            "int Gold -> short Gold && void Grow -> void Ripen && (Private = true) ->  && code.High -> code.Low"
        );
        var lines = Assert.Throws<SchemaRefusedException>(() => Open(next)).Message.Split('\n')[1..^1];
        Assert.Equal(["grow", "items", "purses", "secrets"], lines.Select(line => line.Trim().Split(':')[0]).Order());
    }

    [Theory]
    [InlineData("int Gems -> [Index] int Gems, int Level = 5")]
    [InlineData("int Gems -> int Gems, ulong A = 0, byte B = 255, long C = long.MinValue, uint D = uint.MaxValue")]
    [InlineData("Crown } -> Crown, Dagger }")]
    [InlineData("Crown } -> Crown, Blade = 1 }")]
    [InlineData("Stick, Sword, Crown -> Dagger = 3, Stick = 0, Sword, Crown")]
    [InlineData("All = 3 -> Cold = 4, All = 7")]
    [InlineData("Sword, -> [RenamedFrom(\"Sword\")] Blade, && Kind.Sword -> Kind.Blade")]
    [InlineData("Spot -> Point")]
    [InlineData("int Gold -> long Gold && int Gems -> int? Gems && int X -> double X && int height -> long height")]
    [InlineData("int Y -> [RenamedFrom(\"Y\")] int Z")]
    [InlineData("int Gold -> [RenamedFrom(\"Silver\", \"Gold\")] int Coins")]
    [InlineData("[Table] public partial record Purse -> [Table(Name = \"Purses\")] public partial record Wallet")]
    [InlineData("Private = true -> WasPrivate = true")]
    [InlineData("] public partial record Hand([Key, Owner -> (WasPrivate = true)] public partial record Hand([Key")]
    [InlineData("[Private] Spot -> [WasPrivate] Spot")]
    [InlineData("record Unused -> record Other")]
    [InlineData("Wave(ReducerContext ctx, int hand) -> Bow(ReducerContext ctx)")]
    [InlineData("int hand -> string hand")]
    [InlineData("int height -> [RenamedFrom(\"height\")] int size, int water = 1")]
    public void A_harmless_or_declared_change_keeps_all_rows_and_calls(string edit)
    {
        Play(snapshot: false);
        var next = Compile(edit);
        // The second start finds what the first one wrote.
        foreach (var world in new[] { Open(next), Open(next) })
        {
            Assert.Null(world.Damage);
            Assert.Equal([1, 2, 1, 1, 1], Counts(world, "$scheduled", "purses", "items", "routes", "secrets"));
        }
    }

    [Fact]
    public void A_removed_table_is_kept_aside_and_returns()
    {
        var state = Play(snapshot: false);
        var world = Open(
            Compile(
                "record Purse -> record Wallet && "
                    + "public partial class -> [RemovedTable(\"Purses\")] public partial class"
            )
        );
        Assert.Contains(world.Schema.Steps, step => step is { Kind: SchemaStepKind.KeepTable, Table: "purses" });
        Assert.Equal(state, Open(FirstGame()).Transactor.Db.StateHash());
    }

    [Fact]
    public void A_version_is_compared_with_the_one_before_also_after_a_harmless_change()
    {
        Play(snapshot: true);
        Assert.True(Open(Compile("Crown } -> Crown, Dagger }")).Schema.IsEmpty);
        var refusal = Assert.Throws<SchemaRefusedException>(() => Open(Compile("Crown } -> Crown, Axe, Dagger }")));
        Assert.Contains("Kind.Dagger was 3 and is now 4", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_position_of_a_removed_field_is_not_used_again()
    {
        Play(snapshot: true);
        Open(
            Compile(
                "[Table] public partial record Purse -> [Table, Gone(2)] public partial record Purse && , int Gems -> "
            )
        );
        var refusal = Assert.Throws<SchemaRefusedException>(() => Open(Compile("int Gems -> byte Level")));
        Assert.Contains("write [Gone(2)]", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_smaller_snapshot_after_a_change_is_not_mixed_with_the_one_before()
    {
        Play(snapshot: true);
        var next = Compile("[Table] public partial record Unused([Key] int Nothing); -> ");
        using (var store = new SqliteJournalStore(Journal))
        {
            var recovery = new RecoveryOptions { DropRemovedTables = true };
            WorldRecovery.Open(WorldDefinition.Of(next), store, new GameRun(next), recovery: recovery);
        }
        Assert.Null(Open(next).Damage);
    }

    private static IEnumerable<int> Counts(RecoveredWorld world, params string[] tables) =>
        tables.Select(name => world.Transactor.Db.Find(name)!.Count);

    private static Game FirstGame() => (Game)Activator.CreateInstance(Filling.Value)!;

    /// <summary>Fills a new world with the first version, and returns the hash of its state.</summary>
    private byte[] Play(bool snapshot)
    {
        using var store = new SqliteJournalStore(Journal);
        var run = new GameRun(FirstGame(), store);
        run.Join(new PeerId(1, 1));
        if (snapshot)
        {
            run.TakeSnapshot();
        }
        return run.Db.StateHash();
    }

    private RecoveredWorld Open(Game game)
    {
        using var store = new SqliteJournalStore(Journal);
        var output = new GameRun(game);
        return WorldRecovery.Open(WorldDefinition.Of(game), store, output);
    }

    private static Game Compile(string edits)
    {
        var code = First;
        foreach (var edit in edits.Split(" && ").Select(edit => edit.Split(" -> ")))
        {
            Assert.Contains(edit[0], code, StringComparison.Ordinal);
            code = code.Replace(edit[0], edit[1], StringComparison.Ordinal);
        }
        return GameCompilation.Load(code);
    }
}
