using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Tests;

/// <summary>Changes within nested records, collections, unions and composite keys.</summary>
public sealed class NestedMigrationTests : IDisposable
{
    /// <summary>The first version. Each test edits its text, as in <c>old -> new &amp;&amp; old -> new</c>.</summary>
    private const string First = """
        public record Item(string Name, int Count = 1);
        public record Node(short Depth, Node? Next);
        public record Tag(string Word);
        public readonly record struct Vec(float X, float Y);
        public interface IGear;
        public record Sword(int Edge) : IGear;
        public readonly record struct Wand(int Mana) : IGear;
        public partial class G : Game
        {
            [Table] public partial record Bag([Key] int Id, ImmutableList<Item> Items, Node Tree, Vec At,
                ImmutableDictionary<byte, Item?> Slots, ImmutableArray<IGear> Gear, ImmutableHashSet<int> Seen,
                ImmutableArray<ImmutableArray<int>> Grid, (string A, int B) Pair, string Note);
            [Table] public partial record Tile([Key] int Column, [Key] int Row, int Layer);
            [Table] public partial record Label([Key] Tag Tag);
            [Reducer] private void Give(ReducerContext ctx, IGear gift, Item? extra) { }
            //members
        }
        """;

    private const string Fill = """
        protected override void OnJoin(ReducerContext ctx)
        {
            Bags.Put(new(1, [new("axe"), new("", 0)], new(1, new(2, null)), new(3, 4),
                ImmutableDictionary<byte, Item?>.Empty.Add(5, new("gem", 6)).Add(7, null),
                [new Sword(8), new Wand(0)], [0, 9], [[0, 1], []], ("a", 2), ""));
            Tiles.Put(new(1, 2, 3));
            Tiles.Put(new(1, -2, 3));
            Labels.Put(new(new Tag("old")));
            ctx.Schedule(Calls.Give(new Wand(5), null), ctx.WorldTimeMs + 1000);
        }
        """;

    private const string Stored =
        "{ Id = 1, Items = [{ Name = axe, Count = 1 }, { Name = , Count = 0 }], "
        + "Tree = { Depth = 1, Next = { Depth = 2, Next = null } }, At = (3, 4), "
        + "Slots = [5: { Name = gem, Count = 6 }, 7: null], Gear = [Sword { Edge = 8 }, Wand (0)], Seen = [0, 9], "
        + "Grid = [[0, 1], []], Pair = { A = a, B = 2 }, Note =  } "
        + "{ Column = 1, Row = -2, Layer = 3 } { Column = 1, Row = 2, Layer = 3 } { Tag = { Word = old } } "
        + "{ Gift = Wand (5), Extra = null }";

    private const string Parameters =
        "int id, ImmutableArray<Item> items, Node tree, Vec at, ImmutableDictionary<byte, Item?> slots, "
        + "ImmutableArray<IGear> gear, ImmutableHashSet<int> seen, ImmutableArray<ImmutableArray<int>> grid, "
        + "(string A, int B) pair, string note";

    private const string SecondVersion = "] public partial record Bag -> (Version = 2)] public partial record Bag";

    private static readonly Lazy<Type> Filling = new(() => Compile($"//members -> {Fill}").GetType());

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-nested-");
    private readonly SqliteJournalStore _store;
    private readonly GameRun _first;

    public NestedMigrationTests()
    {
        _store = new SqliteJournalStore(Path.Combine(_folder.FullName, "world.db"));
        _first = new GameRun((Game)Activator.CreateInstance(Filling.Value)!, _store);
        _first.Join(new PeerId(1, 1));
    }

    public void Dispose()
    {
        _store.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("Vec At -> System.Numerics.Vector2 At && Node -> Link && List< -> Array<", "", true)]
    [InlineData("""int Count -> [RenamedFrom("Count")] int N && int B -> int C""", "Count -> N && B = -> C =", true)]
    [InlineData("int Edge -> int Edge, int Rust = 4", "Edge = 8 -> Edge = 8, Rust = 4", true)]
    [InlineData("public record Sword(int Edge) -> [Gone(0)] public record Sword", "Edge = 8 -> ", true)]
    [InlineData(
        """(int Edge) : IGear; ->  : IGear { [RenamedFrom("Edge")] public int E { get; init; } }""",
        "Edge -> E",
        true
    )]
    [InlineData("int  -> long  && <int> -> <long> && short -> double && <byte -> <int", "", false)]
    [InlineData("int Count = 1 -> int? Count && string N -> string? N && Node Tree -> Node? Tree", "", false)]
    [InlineData("<Item> -> <Item?>? && Array<int> -> Array<int?>? && <IGear> -> <IGear?>", "", false)]
    [InlineData("HashSet -> List", "", false)]
    [InlineData("//members -> public record Axe : IGear;", "", false)]
    [InlineData(
        """public record Sword -> public record Sword : IGear; [RenamedFrom("Sword")] public record Z""",
        "Sword -> Z",
        false
    )]
    [InlineData(
        """public readonly record struct Wand -> [RenamedFrom("Wand")] public record struct A""",
        "Wand -> A",
        false
    )]
    [InlineData("float Y -> float Y, string S = \"s\"", "(3, 4) -> { X = 3, Y = 4, S = s }", false)]
    [InlineData("readonly record struct Wand -> record Wand", "(0) -> { Mana = 0 } && (5) -> { Mana = 5 }", false)]
    [InlineData("record Sword -> record struct Sword", "{ Edge = 8 } -> (8)", false)]
    [InlineData("string Note -> string Note, Item Z", "Note =  -> Note = , Z = { Name = , Count = 1 }", false)]
    [InlineData("string Word -> string Word, int N", "old -> old, N = 0", false)]
    public void A_lossless_change_keeps_all_values(string edits, string effects, bool keepsClients)
    {
        var next = Compile(edits);

        // The second start finds what the first one wrote.
        Assert.Equal(Edit(Stored, effects), Open(next));
        Assert.Equal(Edit(Stored, effects), Open(next));
        var (old, now) = (new GameLayouts(_first.Db.Definition), new GameLayouts(WorldDefinition.Of(next)));
        Assert.Equal(keepsClients, now.FindMismatch(old.Bytes.Span) is null);
        Assert.Equal(keepsClients, old.FindMismatch(now.Bytes.Span) is null);
    }

    [Theory]
    [InlineData("Edge) : IGear -> Edge)", "IGear no longer has the case Sword")]
    [InlineData("Item?> -> Item>", "was ImmutableDictionary<byte, Item?> and is now ImmutableDictionary<byte, Item>")]
    [InlineData("List<Item> -> HashSet<Item>", "was ImmutableArray<Item> and is now ImmutableHashSet<Item>")]
    [InlineData("short Depth -> byte Depth", "field Node.Depth (id 0) was short and is now byte")]
    [InlineData("Count = 1 -> Count = 2", "the default of Item.Count was 1 and is now 2")]
    [InlineData("Item? extra -> Item extra", "1 scheduled call, and field extra is no longer nullable")]
    [InlineData("string A, int B -> string B, int A", "moved from position 0 to 1")]
    [InlineData("string Note -> string Note, IGear Z", "the new field Z: make it nullable")]
    [InlineData("[Key] int Row, -> int Row, [Key]", "was Column (id 0), Row (id 1) and is now Column (id 0), Layer")]
    [InlineData("void Give -> void Send", "void Give(ReducerContext ctx, IGear gift, Item? extra) { }")]
    [InlineData(SecondVersion, $"FromVersion1({Parameters})")]
    public void A_change_of_meaning_is_refused(string edits, string advice)
    {
        var refusal = Assert.Throws<SchemaRefusedException>(() => Open(Compile(edits)));
        Assert.Contains(advice, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_method_takes_the_advised_parameters_and_a_copy_of_a_union()
    {
        var next = Compile(
            $$"""
            {{SecondVersion}} && Edge) : IGear -> Edge) && IGear gift -> Old gift && //members -> // Version 1:
            public abstract record Old { public record Sword(int Edge) : Old; public record Wand(int Mana) : Old; }
            [Migration] private static Bag M({{Edit(Parameters, "IGear -> Old")}}) =>
                new(id, [.. items], tree, at, slots, [new Wand(((Old.Sword)gear[0]).Edge)], seen, grid, pair, note);
            """
        );
        Assert.Equal(Edit(Stored, "Sword { Edge = 8 }, Wand (0) -> Wand (8) && (5) -> { Mana = 5 }"), Open(next));
    }

    [Fact]
    public void A_zone_refuses_a_row_whose_nested_field_it_would_lose()
    {
        var older = new GameRun(Compile("Sword(int Edge) -> Sword")).Db;
        var bags = _first.Db.Find("bags")!;
        var bytes = Encode(bags, bags.Objects.Single());

        World.Zones.ZonePartition.ReadLossless(_first.Db, bags.Definition.Id, bytes);
        Assert.Throws<ReducerRejectedException>(() =>
            World.Zones.ZonePartition.ReadLossless(older, bags.Definition.Id, bytes)
        );
    }

    [Fact]
    public void A_union_takes_over_the_values_of_a_FlatBuffers_union()
    {
        var old = TypeLayout.Parse(
            "table|A.Row|;1|gift|A.U||r|;union|A.U|;1|Sword|A.S|||;table|A.S|;0|edge|int|||".Split(';')
        )!;
        var buffer = new byte[64];
        var writer = new FlatWriter(buffer);
        var row = writer.BeginTable(2, alignedTo8: false);
        var gift = writer.AddOffset(row, 2, 1);
        writer.Add(row, 2, 0, (byte)1);
        writer.Patch(0, row);
        var sword = writer.BeginTable(1, alignedTo8: false);
        writer.Add(sword, 1, 0, 8);
        writer.Patch(gift, sword);
        var now = TypeLayout.Of(
            WorldDefinition.Of(Compile("[Reducer] -> [Reducer, Gone(0)]")).FindReducer("give")!.Arguments!
        );

        Assert.True(LayoutComparison.Widens(LayoutComparison.OfCalls("give", old, now)));
        var converted = StoredRecord.Read(old, buffer).Write(now);
        Assert.Equal("{ Gift = Sword { Edge = 8 }, Extra = null }", $"{StoredRecord.Read(now, converted)}");
    }

    /// <summary>Describes the rows, as the game's own code has read and written them, and the scheduled call.</summary>
    private string Open(Game game)
    {
        var db = new GameRun(game, _store).Db;
        var rows = ((string[])["bags", "tiles", "labels"])
            .Select(name => db.Find(name)!)
            .SelectMany(
                table => table.Objects,
                (table, row) => StoredRecord.Read(table.Definition.Layout(), Encode(table, row))
            );
        var call = (ScheduledCall)db.Find("$scheduled")!.Objects.Single();
        var arguments = TypeLayout.Of(db.Definition.FindReducer("give")!.Arguments!);
        return string.Join(' ', rows.Append(StoredRecord.Read(arguments, call.Arguments.Span)));
    }

    private static byte[] Encode(Table table, object row)
    {
        var bytes = new byte[table.RowSizeMax(row)];
        return bytes[..table.WriteRow(row, bytes)];
    }

    private static Game Compile(string edits) => GameCompilation.Load(Edit(First, edits));

    private static string Edit(string text, string edits)
    {
        foreach (
            var edit in edits.Split(" && ", StringSplitOptions.RemoveEmptyEntries).Select(one => one.Split(" -> "))
        )
        {
            Assert.Contains(edit[0], text, StringComparison.Ordinal);
            text = text.Replace(edit[0], edit[1], StringComparison.Ordinal);
        }
        return text;
    }
}
