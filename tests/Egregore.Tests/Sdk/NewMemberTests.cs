using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Tests;

/// <summary>A new member of a stored record or struct gets the value that a new one would have.</summary>
public sealed class NewMemberTests : IDisposable
{
    private const string Source = """
        public enum Grade { Poor, Fine }
        public record Item(string Name) { public int Charges { get; init; } = 5; /*item*/ }
        public record struct Stats(int Power /*stats*/) { /*struct*/ }
        public record Socket { public int Size { get; init; } = 2; /*socket*/ }
        public partial class G : Game
        {
            [Table] public partial record Bag([Key] int Id, ImmutableArray<Item> Items, Stats Stats /*bag*/);
            [Reducer] private void Give(ReducerContext ctx, Item gift) { }
            protected override void OnJoin(ReducerContext ctx)
            {
                Bags.Put(new(1, [new("axe") { Charges = 0 }], new(3) /*new*/));
                ctx.Schedule(Calls.Give(new("gem")), ctx.WorldTimeMs + 1000);
            }
        }
        """;

    private static readonly Lazy<Type> First = new(() => GameCompilation.Load(Source).GetType());

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-members-");
    private readonly SqliteJournalStore _store;
    private readonly GameRun _first;

    public NewMemberTests()
    {
        _store = new SqliteJournalStore(Path.Combine(_folder.FullName, "world.db"));
        _first = new GameRun((Game)Activator.CreateInstance(First.Value)!, _store);
        _first.Join(new PeerId(1, 1));
    }

    public void Dispose()
    {
        _store.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public void Rows_and_scheduled_calls_get_each_constant_and_the_dry_run_prints_it()
    {
        var next = With(
            "item",
            """
            const int Full = 50;
            public int Durability { get; init; } = 2 * Full;
            public string Maker { get; init; } = "a;|b";
            public Grade Grade { get; init; } = Grade.Fine;
            public bool IsBound { get; init; } = true;
            public double Weight { get; init; } = 1.5f;
            public int? Slot { get; init; } = 0;
            public ImmutableList<int> Runes { get; init; } = [];
            public int Kills { get; init; }
            """
        );
        const string Added =
            "Durability = 100, Maker = a;|b, Grade = Fine, IsBound = true, Weight = 1.5, Slot = 0, "
            + "Runes = [], Kills = 0";

        var plan = Preview(next);
        Assert.Contains("WidenField: bags: Item.Durability is new, and old rows get 100", plan);
        Assert.Contains("WidenField: bags: Item.Grade is new, and old rows get Fine", plan);
        Assert.Contains("AddField: bags: Item.kills: int, and old rows get 0", plan);
        // The second start finds what the first one wrote. A stored 0 stays, although its member has an initializer.
        foreach (var stored in (string[])[Open(next), Open(next)])
        {
            Assert.Contains($"{{ Name = axe, Charges = 0, {Added} }}", stored, StringComparison.Ordinal);
            Assert.Contains($"{{ Name = gem, Charges = 5, {Added} }}", stored, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(
        "stats",
        ", float Speed = 1.5f, int Luck = 0",
        "Stats = (3, 1.5, 0)",
        "Stats.Speed is new, and old rows get 1.5"
    )]
    [InlineData("struct", "public Grade Grade { get; init; } = Grade.Fine;", "Stats = (3, Fine)", "old rows get Fine")]
    [InlineData("struct", "public short Armour = -7;", "Stats = (3, -7)", "Stats.Armour is new, and old rows get -7")]
    [InlineData("struct", "public string Tag { get; init; } = \"t\";", "{ Power = 3, Tag = t }", "old rows get t")]
    [InlineData("bag", ", Socket Socket", "Socket = { Size = 2 }", "Socket is new, and old rows get { Size = 2 }")]
    public void A_struct_and_a_new_record_get_their_constants_too(string place, string code, string row, string step)
    {
        var next = With(place, code);

        Assert.Contains(Preview(next), line => line.EndsWith(step, StringComparison.Ordinal));
        Assert.Contains(row, Open(next), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("item", "public int Value { get; init; } = Name.Length;", "Item.Value")]
    [InlineData("item", "public ImmutableList<int> Runes { get; init; } = [1];", "Item.Runes")]
    [InlineData("item", "public Position Home { get; init; } = Position.At(1, 1);", "Item.Home")]
    [InlineData("item", "public Socket? Socket { get; init; } = new();", "Item.Socket")]
    [InlineData("struct", "public int Health { get; init; } = 10 * Power;", "Stats.Health")]
    [InlineData("socket", "public int Depth { get; init; } public Socket() => Depth = Size;", "Socket.Depth")]
    public void A_value_that_is_no_constant_is_refused(string place, string code, string member)
    {
        var next = With(place, code);

        var refusal = Assert.Throws<SchemaRefusedException>(() => Open(next));

        Assert.Contains($"{member} is new, and its value is not a constant", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_client_that_would_leave_the_member_out_of_a_call_must_update()
    {
        var next = new GameLayouts(WorldDefinition.Of(With("item", "public int Wear { get; init; } = 9;")));

        Assert.Equal("reducer give", next.FindMismatch(new GameLayouts(_first.Db.Definition).Bytes.Span));
    }

    [Fact]
    public void A_reducer_that_a_running_version_schedules_has_to_stay_for_one_more_deploy()
    {
        const string Timer = "[Reducer(Internal = true)] private void Ring(ReducerContext ctx) { }";
        const string Start = "[Reducer] private void Wind(ReducerContext ctx) => ctx.Schedule(Calls.Ring(), 1);";
        using var store = new SqliteJournalStore(Path.Combine(_folder.FullName, "bell.db"));

        WorldRecovery.Open(Define(Timer + Start), store);
        Assert.False(WorldRecovery.Preview(Define(""), store).IsRefused);
        var step = Assert.Single(WorldRecovery.Preview(Define(""), store, isInUse: true).Steps);
        Assert.StartsWith("the version that is still running schedules reducer Ring", step.Text);

        WorldRecovery.Open(Define(Timer), store);
        Assert.False(WorldRecovery.Preview(Define(""), store, isInUse: true).IsRefused);

        static WorldDefinition Define(string members) =>
            WorldDefinition.Of(GameCompilation.Load($"public partial class G : Game {{ {members} }}"));
    }

    private static Game With(string place, string code)
    {
        var source = Source.Replace($"/*{place}*/", code, StringComparison.Ordinal);
        if (place is "bag" or "socket")
        {
            source = source
                .Replace("/*bag*/", ", Socket Socket", StringComparison.Ordinal)
                .Replace("/*new*/", ", new()", StringComparison.Ordinal);
        }

        return GameCompilation.Load(source);
    }

    private IReadOnlyList<string> Preview(Game game) =>
        WorldRecovery.Preview(WorldDefinition.Of(game), _store).Preview();

    /// <summary>Describes the row, as the game's own code has read and written it, and the scheduled call.</summary>
    private string Open(Game game)
    {
        var db = new GameRun(game, _store).Db;
        var bags = db.Find("bags")!;
        var bytes = new byte[bags.RowSizeMax(bags.Objects.Single())];
        bags.WriteRow(bags.Objects.Single(), bytes);
        var call = (ScheduledCall)db.Find("$scheduled")!.Objects.Single();
        var arguments = TypeLayout.Of(db.Definition.FindReducer("give")!.Arguments!);
        var row = StoredRecord.Read(bags.Definition.Layout(), bytes);
        return $"{row} {StoredRecord.Read(arguments, call.Arguments.Span)}";
    }
}
