using System.Collections.Immutable;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Tests;

/// <summary>A journal on SQLite, written by <see cref="V1"/>, is opened by later versions of the game.</summary>
public sealed partial class MigrationTests : IDisposable
{
    private static readonly PeerId Ada = new(1, 1);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-migrations-");

    public MigrationTests()
    {
        using var store = Store();
        var run = new GameRun(new V1(), store);
        run.Join(Ada);
        run.Call(Ada, V1.Calls.Fill());
        run.TakeSnapshot();
        // Some rows are in the snapshot, and some in the records after it.
        run.Call(Ada, V1.Calls.Change());
    }

    private string Journal => Path.Combine(_folder.FullName, "world.db");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Wider_fields_keys_and_parameters_keep_their_values()
    {
        using var store = Store();
        var old = new GameRun(new V1(), store);
        old.Transactor.Run(V1.Calls.Announce(), Ada, old.Now);
        old.Wait(0);
        var run = new GameRun(new V2(), store);

        Assert.Equal(
            [
                new V2.Sample(
                    int.MinValue,
                    -128,
                    255,
                    uint.MaxValue,
                    0.1f,
                    V2.Suit.Hearts,
                    new(-1, 2.5),
                    [-7, 8],
                    ["é", ""],
                    0,
                    null
                ),
                new V2.Sample(0, 0, 0, 0, double.NaN, V2.Suit.Clubs, new(0, 0), [], [], 9, new(3, 4)),
            ],
            run.Db.Rows<V2.Sample>()
        );
        var pending = run
            .Db.Find("$scheduled")!
            .Objects.Cast<ScheduledCall>()
            .Single(call => call.Reducer == "$effect");
        PendingEffect.TryRead(pending.Arguments.Span, out var effect);
        Assert.Equal(-6, Read<V2.Calls.TellArgs>(effect!.Arguments).Amount);
        run.Wait(10_000);
        Assert.Contains(new V2.Wallet(-5, -500), run.Db.Rows<V2.Wallet>());
    }

    [Fact]
    public void A_renamed_table_keeps_its_rows_and_its_next_key_and_frees_its_name()
    {
        using var store = Store();
        foreach (var id in (int[])[4, 5])
        {
            var run = new GameRun(new V2(), store);
            run.Transactor.Run(V2.Calls.Write(), Ada, run.Now);
            run.Wait(0);
            Assert.Equal([1, 2, .. Enumerable.Range(4, id - 3)], run.Db.Rows<V2.Letter>().Select(letter => letter.Id));
            Assert.Equal(id - 3, run.Db.Rows<V2.Note>().Count);
        }
    }

    [Fact]
    public void A_method_converts_each_row_once_and_replays_match()
    {
        using var store = Store();
        var definition = WorldDefinition.Of(new V2());
        var early = Assert.Throws<SchemaRefusedException>(() => JournalReplay.Run(definition, store));
        Assert.Contains("has not been migrated", early.Message, StringComparison.Ordinal);

        var run = new GameRun(new V2(), store);
        AssertConverted(run.Db);
        run.Wait(10_000);

        var replay = JournalReplay.Run(definition, store);
        Assert.Equal((true, 1), (replay.IsEqual, replay.Transactions));
        Assert.Equal(run.Db.StateHash(), new GameRun(new V2(), store).Db.StateHash());
        Assert.True(WorldRecovery.Preview(definition, store).IsEmpty);
        // No snapshot with the old rows is left for a damaged journal to fall back on.
        Assert.Single(store.Snapshots());
        Assert.Contains("rows", Refusal(new V1(), store), StringComparison.Ordinal);
    }

    [Fact]
    public void A_crash_at_any_write_neither_loses_nor_repeats_the_conversion()
    {
        var original = File.ReadAllBytes(Journal);
        var crashes = 0;
        for (var isDone = false; !isDone; crashes++)
        {
            Array.ForEach(_folder.GetFiles(), file => file.Delete());
            File.WriteAllBytes(Journal, original);
            using (var crashing = new Crashing(Store(), crashes))
            {
                isDone = Record.Exception(() => new GameRun(new V2(), crashing)) is null;
            }
            using var store = Store();
            // Until the snapshot is complete, the old version can still start.
            Assert.Equal(isDone, WorldRecovery.Preview(WorldDefinition.Of(new V1()), store).IsRefused);
            AssertConverted(new GameRun(new V2(), store).Db);
            Assert.True(JournalReplay.Run(WorldDefinition.Of(new V2()), store).IsEqual);
        }
        Assert.InRange(crashes, 8, 30);
    }

    [Fact]
    public void A_preview_lists_the_steps_and_changes_nothing()
    {
        var before = File.ReadAllBytes(Journal);
        SchemaPlan plan;
        using (var store = Store())
        {
            plan = WorldRecovery.Preview(WorldDefinition.Of(new V2()), store);
        }

        Assert.Subset(
            plan.Preview().ToHashSet(),
            new HashSet<string>
            {
                "RenameTable: wallets: takes over 2 rows of purses",
                "ConvertRows: wallets: ToCents converts 2 rows from version 1 to 2, and deletes 1",
                "WidenField: samples: Id from int to long",
                "WidenField: samples: Level is now nullable",
                "WidenField: pay: id from int to long, in 1 scheduled call",
            }
        );
        Assert.Contains(plan.Steps, step => step.Example == "{ Id = 1, Gold = 12 } becomes { Id = 1, Cents = 1200 }");
        Assert.Equal(before, File.ReadAllBytes(Journal));
    }

    [Theory]
    [InlineData("", "Write [Migration(From = 1)] private static Purse? FromVersion1(int id, int gold) => new(...);")]
    [InlineData("(int id, int golt) => new(id, golt)", "parameter golt of M names no stored field")]
    [InlineData("(int id, short gold) => new(id, gold)", "gold of M cannot hold all stored values")]
    [InlineData("(int gold) => new(7, gold)", "the row { Id = 2, Gold = 30 } would get the key of another row")]
    [InlineData("(int id, int gold) => new(id, 1 / gold)", "{ Id = 3, Gold = 0 } makes M throw DivideByZeroException")]
    [InlineData("(int id) => Purses.Find(id)", "tables can be used only inside a reducer or query")]
    [InlineData("(int id) => new(id, 0, new string('x', 20_000))", "bytes; the limit is 16384")]
    [InlineData("([RenamedFrom(\"Gold\")] long coins, int id, int gems = 3) => new(id, coins + gems)", null)]
    public void A_method_that_cannot_convert_all_rows_changes_nothing(string method, string? advice)
    {
        var next = GameCompilation.Load(
            $$"""
            [RemovedTable("Samples", "Notes")]
            public partial class G : Game
            {
                [Table(Version = 2)] public partial record Purse([Key] int Id, long Cents, string Text = "");
                [Reducer] private void Pay(ReducerContext ctx, int id) { }
                {{(method.Length > 0 ? $"[Migration] private Purse? M{method};" : "")}}
            }
            """
        );
        var before = File.ReadAllBytes(Journal);
        using (var store = Store())
        {
            if (advice is null)
            {
                var rows = new GameRun(next, store).Db.Find("purses")!.Objects;
                Assert.Equal("Purse { Id = 1, Cents = 15, Text =  }", rows.First().ToString());
                return;
            }
            Assert.Contains(advice, Refusal(next, store), StringComparison.Ordinal);
            Assert.True(WorldRecovery.Preview(WorldDefinition.Of(next), store).IsRefused);
        }
        Assert.Equal(before, File.ReadAllBytes(Journal));
    }

    [Fact]
    public void A_world_that_slept_through_a_version_uses_the_method_for_its_own()
    {
        var original = File.ReadAllBytes(Journal);
        foreach (var sawSecond in (bool[])[true, false])
        {
            Array.ForEach(_folder.GetFiles(), file => file.Delete());
            File.WriteAllBytes(Journal, original);
            using var store = Store();
            if (sawSecond)
            {
                _ = new GameRun(new V2(), store);
            }
            Assert.Equal([new("1", "12.00"), new("2", "30.00")], new GameRun(new V3(), store).Db.Rows<V3.Wallet>());
            Assert.Contains(
                "have version 3, and the game has version 2",
                Refusal(new V2(), store),
                StringComparison.Ordinal
            );
        }
    }

    private static void AssertConverted(Database db) =>
        Assert.Equal([new(1, 1200), new(2, 3000)], db.Rows<V2.Wallet>());

    private static T Read<T>(ReadOnlyMemory<byte> bytes)
        where T : class, IFlatTable<T> =>
        T.TryRead(bytes.Span, out var value) == VerifyError.None ? value! : throw new InvalidDataException();

    private static string Refusal(Game game, IJournalStore store) =>
        Assert.Throws<SchemaRefusedException>(() => new GameRun(game, store)).Message;

    private SqliteJournalStore Store() => new(Journal);

    public sealed partial class V1 : Game
    {
        public enum Suit : byte
        {
            Clubs,
            Hearts = 200,
        }

        public readonly record struct Spot(short X, float Y);

        [Table]
        public partial record Purse([Key] int Id, int Gold);

        [Table]
        public partial record Note([Key(Auto = true)] int Id);

        [Table]
        public partial record Sample(
            [Key] int Id,
            sbyte Signed,
            byte Unsigned,
            uint Large,
            float Real,
            Suit Suit,
            Spot At,
            ImmutableArray<short> Numbers,
            ImmutableArray<string> Words,
            int Level = 9,
            Spot? Goal = null
        );

        [Reducer]
        private void Fill(ReducerContext ctx)
        {
            foreach (var id in (int[])[1, 2, 3])
            {
                Purses.Put(new(id, 0));
                Notes.Insert(new(0));
            }
            Samples.Put(
                new(int.MinValue, -128, 255, uint.MaxValue, 0.1f, Suit.Hearts, new(-1, 2.5f), [-7, 8], ["é", ""], 0)
            );
            Samples.Put(new(5, 0, 0, 0, 0, default, default, [], []));
            ctx.Schedule(Calls.Pay(-5), ctx.WorldTimeMs + 5_000);
        }

        [Reducer]
        private void Announce(ReducerContext ctx) => ctx.Start(Calls.Tell((short)(-2 * Purses.Count)));

        [Effect]
        private static Task Tell(EffectContext ctx, short amount) => Task.CompletedTask;

        [Reducer]
        private void Change(ReducerContext ctx)
        {
            Purses.Put(new(1, 12));
            Purses.Put(new(2, 30));
            Notes.Delete(3);
            Samples.Delete(5);
            Samples.Put(new(0, 0, 0, 0, float.NaN, default, default, [], [], Goal: new(3, 4)));
        }

        [Reducer]
        private void Pay(ReducerContext ctx, int id) => Purses.Put(new(id, id));
    }

    public sealed partial class V2 : Game
    {
        public enum Suit
        {
            Clubs,
            Hearts = 200,
        }

        public readonly record struct Spot(long X, double Y);

        [Table(Version = 2), RenamedFrom("Purse")]
        public partial record Wallet([Key] long Id, long Cents);

        [Table, RenamedFrom("Notes")]
        public partial record Letter([Key(Auto = true)] int Id);

        [Table]
        public partial record Note([Key(Auto = true)] long Number, string Text);

        [Table]
        public partial record Sample(
            [Key] long Id,
            int Signed,
            short Unsigned,
            double Large,
            double Real,
            Suit Suit,
            Spot? At,
            ImmutableArray<long> Numbers,
            ImmutableArray<string> Words,
            long? Level,
            Spot? Goal
        );

        [Effect]
        private static Task Tell(EffectContext ctx, long amount) => Task.CompletedTask;

        [Migration]
        private static Wallet? ToCents(int gold, int id) => gold == 0 ? null : new(id, gold * 100L);

        [Reducer]
        private void Write(ReducerContext ctx) => Notes.Insert(new(0, $"{Letters.Insert(new(0))}"));

        [Reducer]
        private void Pay(ReducerContext ctx, long id) => Wallets.Put(new(id, id * 100));
    }

    [RemovedTable("Samples", "Notes")]
    [RemovedTable("Letters")]
    public sealed partial class V3 : Game
    {
        [Table(Version = 3), RenamedFrom("Purses")]
        public partial record Wallet([Key] string Id, string Amount);

        [Migration(From = 1)]
        private static Wallet? FromGold(int id, int gold) => gold == 0 ? null : FromCents(id, gold * 100L);

        [Migration(From = 2)]
        private static Wallet FromCents(long id, long cents) => new($"{id}", $"{cents / 100}.{cents % 100:00}");

        [Reducer]
        private void Pay(ReducerContext ctx, long id) => Wallets.Delete($"{id}");
    }

    /// <summary>Stops at a write, like a process that is killed just before that write.</summary>
    private sealed class Crashing(IJournalStore store, int writes) : IJournalStore
    {
        private IJournalStore Alive => writes-- > 0 ? store : throw new OperationCanceledException();

        public void Append(ulong group, ReadOnlySpan<byte> bytes) => Alive.Append(group, bytes);

        public void WriteSnapshotPart(ulong snapshot, int part, ReadOnlySpan<byte> bytes) =>
            Alive.WriteSnapshotPart(snapshot, part, bytes);

        public void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom) =>
            Alive.CompleteSnapshot(snapshot, keepGroupsFrom, keepSnapshotsFrom);

        public IEnumerable<StoredGroup> ReadGroups(ulong from) => store.ReadGroups(from);

        public IReadOnlyList<ulong> Snapshots() => store.Snapshots();

        public IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot) => store.ReadSnapshot(snapshot);

        public string SetAside() => store.SetAside();

        public void Dispose() => store.Dispose();
    }
}
