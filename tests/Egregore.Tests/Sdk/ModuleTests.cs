using System.Runtime.Loader;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Sqlite;
using Egregore.World;
using Egregore.World.Journal;
using Microsoft.CodeAnalysis;

namespace Egregore.Tests;

/// <summary>A module declares tables, reducers and queries as a game does.</summary>
public sealed partial class ModuleTests : IDisposable
{
    private const string Shop = """
        public partial class Shop : Module
        {
            [Table] public partial record Offer([Key] int Id, int Price);
            [Reducer] void Sell(ReducerContext ctx, int price) => Offers.Put(new(Offers.Count, price));
        }
        """;

    private const string Market = """
        public partial class Market : Game
        {
            public override IReadOnlyList<Module> Modules => [new Shop()];
            protected override void OnJoin(ReducerContext ctx) => ctx.Schedule(Shop.Calls.Sell(7), 0);
        }
        """;

    private static readonly PeerId Ada = new(1, 1);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-modules-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Reducers_schedules_and_queries_use_the_modules_tables()
    {
        var run = new GameRun(new Host { List = [new GuestBook(lifeMs: 500)] });
        run.Join(Ada);
        Assert.Equal("", run.Call(Ada, GuestBook.Calls.Sign("Hello")));
        Assert.Equal("Write something.", run.Call(Ada, GuestBook.Calls.Sign("")));
        Assert.NotEqual("", run.Call(Ada, GuestBook.Calls.Erase(Ada)));
        Assert.Equal(new GuestBook.Entry(Ada, "Hello"), Assert.Single(run.Db.Table<GuestBook.Entry, PeerId>().Rows));
        Assert.Equal(1, CountWith("Hello"));
        run.Wait(500);
        Assert.Equal(0, CountWith("Hello"));

        int CountWith(string text)
        {
            var query = run.Db.Definition.FindQuery("count_with")!;
            var answer = query.Ask(run.Db, new GuestBook.Calls.CountWithArgs(text).ToArray());
            return Read<GuestBook.Calls.CountWithResult>(answer).Value;
        }
    }

    [Fact]
    public void A_generic_module_inherits_tables_and_reducers()
    {
        var module = new StampedBook<string>();
        var run = new GameRun(new Host { List = [module] });
        run.Join(Ada);
        Assert.Equal("", run.Call(Ada, GuestBook.Calls.Sign("Hello")));
        Assert.Equal(
            ("stamped-book", 1, 1),
            (module.Name, run.Db.Find("entries")!.Count, run.Db.Find("stamps")!.Count)
        );
    }

    [Fact]
    public void A_module_from_another_assembly_is_stored_and_its_schema_is_checked()
    {
        using var store = new SqliteJournalStore(Path.Combine(_folder.FullName, "journal.db"));
        var first = Compile(Shop);
        var run = new GameRun(first, store);
        run.Join(Ada);
        run.Wait(1);
        Assert.Equal(1, new GameRun(first, store).Db.Find("offers")!.Count);

        var changed = Compile(Shop.Replace("int Price", "float Price", StringComparison.Ordinal));
        var refusal = Assert.Throws<SchemaRefusedException>(() => new GameRun(changed, store));
        Assert.Contains("Price", refusal.Message, StringComparison.OrdinalIgnoreCase);
        var layouts = new GameLayouts(WorldDefinition.Of(changed));
        Assert.Equal("table offers", new GameLayouts(run.Db.Definition).FindMismatch(layouts.Bytes.Span));
    }

    [Theory]
    [InlineData("")]
    [InlineData("Chat")]
    [InlineData("guest_book")]
    [InlineData("a-name-of-thirty-three-characters")]
    [InlineData(null)]
    public void An_invalid_name_is_refused(string? name) =>
        AssertRefused($"The module Named is named '{name}': override Name", new Named(name!));

    [Fact]
    public void Null_and_duplicate_modules_are_refused()
    {
        AssertRefused("Game.Modules is null", null!);
        AssertRefused("Game.Modules[1] is null", new Named("a"), null!);
        AssertRefused("two modules named guest-book", new GuestBook(1), new Named("guest-book"));
    }

    [Fact]
    public void A_name_clash_names_both_owners()
    {
        AssertRefused(
            "The table entries of the module stamped-book has the same name as a table of the module guest-book",
            new GuestBook(1),
            new StampedBook<int>()
        );
        AssertRefused("reducer wave of the module waving has the same name as a reducer of the game", new Waving());
        AssertRefused("query wave of the module asking has the same name as a reducer of the game", new Asking());
    }

    private static void AssertRefused(string message, params Module[] modules) =>
        Assert.Contains(
            message,
            Assert.Throws<ArgumentException>(() => WorldDefinition.Of(new Host { List = modules })).Message,
            StringComparison.Ordinal
        );

    private static T Read<T>(byte[] bytes)
        where T : class, IFlatTable<T>
    {
        Assert.Equal(VerifyError.None, T.TryRead(bytes, out var value));
        return value!;
    }

    private static Game Compile(string module)
    {
        var library = GameCompilation.Emit(GameCompilation.Of(module, "shop"));
        var game = GameCompilation.Of(Market).AddReferences(MetadataReference.CreateFromImage(library));
        var context = new AssemblyLoadContext("market");
        context.LoadFromStream(new MemoryStream(library));
        return (Game)context.LoadFromStream(new MemoryStream(GameCompilation.Emit(game))).CreateInstance("Market")!;
    }

    private sealed partial class Host : Game
    {
        public IReadOnlyList<Module> List { get; init; } = [];

        public override IReadOnlyList<Module> Modules => List;

        [Reducer]
        private void Wave(ReducerContext ctx) => ctx.Reject(Name);
    }

    private partial class GuestBook(long lifeMs) : Module
    {
        [Table]
        public partial record Entry([Key] PeerId Player, [Index] string Text);

        [Reducer]
        private void Sign(ReducerContext ctx, string text)
        {
            if (text.Length == 0)
                ctx.Reject("Write something.");
            Entries.Put(new(ctx.Sender, text));
            ctx.Schedule(Calls.Erase(ctx.Sender), ctx.WorldTimeMs + lifeMs);
        }

        [Reducer(Internal = true)]
        private void Erase(ReducerContext ctx, PeerId player) => Entries.Delete(player);

        [Query]
        private int CountWith(string text) => EntriesByText(text).Count;
    }

    private sealed partial class StampedBook<T>() : GuestBook(lifeMs: 1)
    {
        [Table]
        public partial record Stamp([Key] PeerId Player, Ink Ink = Ink.Blue);

        public enum Ink
        {
            Red,
            Blue,
        }

        protected override void OnJoin(ReducerContext ctx) => Stamps.Put(new(ctx.Sender));
    }

    private sealed class Named(string name) : Module
    {
        public override string Name => name;
    }

    private sealed partial class Waving : Module
    {
        [Reducer]
        private void Wave(ReducerContext ctx) => ctx.Reject(Name);
    }

    private sealed partial class Asking : Module
    {
        [Query]
        private string Wave() => Name;
    }
}
