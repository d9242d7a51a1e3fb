using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Pages;
using Egregore.Server.Sqlite;
using Egregore.Server.Tests.Support;
using Egregore.Tests;
using Egregore.World;
using Egregore.World.Client;
using static Egregore.Server.Tests.Support.ValuesGame;

namespace Egregore.Server.Tests;

/// <summary>Values between C#, the journal and JavaScript, and the values that a player may not send.</summary>
public sealed class ValueTests
{
    private static readonly PeerId Ann = new(1, 1);

    [Fact]
    public async Task Random_rows_survive_the_journal_and_JavaScript()
    {
        using var folder = new TestFolder();
        var file = Path.Combine(folder.Path, "world.db");
        byte[] written;
        using (var store = new SqliteJournalStore(file))
        {
            var first = Joined(store);
            foreach (var call in RandomCalls(new Random(50), rounds: 40))
                Assert.Equal("", first.Call(Ann, call));
            written = first.Db.StateHash();
        }

        using var reopened = new SqliteJournalStore(file);
        var db = new GameRun(new ValuesGame(), reopened).Db;
        Assert.Equal(written, db.StateHash());
        var echoes = await NodeScript.RunAsync<string[][]>(
            "test/echo-rows.mjs",
            new
            {
                Game = GameDescription.Of(new ValuesGame(), db.Definition, "Values", [], [], [], "0"),
                Rows = new
                {
                    Wholes = Bytes(db.Table<Whole, long>()),
                    Reals = Bytes(db.Table<Real, Cell>()),
                    Words = Bytes(db.Table<Word, string>()),
                    Shapes = Bytes(db.Table<Shape, PeerId>()),
                },
            }
        );
        var second = Joined();
        foreach (var echo in echoes)
            Assert.Equal("", second.Call(Ann, new ReducerCall(echo[0], Convert.FromBase64String(echo[1]))));
        Assert.Equal(written, second.Db.StateHash());
    }

    [Theory]
    [InlineData(float.NaN)]
    [InlineData(float.PositiveInfinity)]
    [InlineData(float.NegativeInfinity)]
    public void Arguments_are_finite_unless_the_parameter_allows_more(float value)
    {
        var run = Joined();
        var point = new Point(value, Mood.Calm);
        Assert.Equal("step must be a finite number.", run.Call(Ann, Calls.PutReals(default, null, 0, 0, value)));
        Assert.Equal(
            "trail.From.X must be a finite number.",
            run.Call(Ann, Calls.PutShapes(Ann, Perk.None, null, new(true, point, 0, Ann), []))
        );
        Assert.Equal(
            "points.X must be a finite number.",
            run.Call(Ann, Calls.PutShapes(Ann, Perk.None, null, null, [default, point]))
        );
        Assert.Equal("", run.Call(Ann, Calls.PutReals(default, value, value, value, 0)));
    }

    [Fact]
    public void Undefined_enum_values_are_refused()
    {
        var run = Joined();
        Assert.Equal("perk must be a value of Perk.", run.Call(Ann, Calls.PutShapes(Ann, (Perk)2, null, null, [])));
        Assert.Equal(
            "mood must be a value of Mood.",
            run.Call(Ann, Calls.PutShapes(Ann, Perk.None, (Mood)1, null, []))
        );
    }

    [Fact]
    public void A_key_that_the_journal_would_change_is_refused() =>
        Assert.Contains("surrogate", Joined().Call(Ann, Calls.Initial("😀")), StringComparison.Ordinal);

    [Fact]
    public void A_prediction_reports_an_exception_but_no_rejection()
    {
        var failures = new List<string>();
        var cache = new ClientCache(WorldDefinition.Of(new ValuesGame()), Ann)
        {
            PredictionFailed = (reducer, exception) => failures.Add($"{reducer} {exception.GetType().Name}"),
        };
        cache.Act(Calls.Initial(""), 0);
        var rejected = cache.Act(Calls.Initial("?"), 0)!;
        // The answer runs the first prediction again.
        cache.Receive(
            Kind.CallResult,
            new CallResult { Request = rejected.Request, Code = RefusalCode.Rejected }.ToArray()
        );
        Assert.Equal(["initial ArgumentOutOfRangeException"], failures);
    }

    [Fact]
    public void A_change_from_zero_to_negative_zero_reaches_listeners_and_the_same_value_does_not()
    {
        var cache = new ClientCache(WorldDefinition.Of(new ValuesGame()), Ann);
        var signs = new List<bool>();
        var reals = (TableDefinition<Real, Cell>)cache.Db.Table<Real, Cell>().Definition;
        cache.Watch(reals, (_, now) => signs.Add(double.IsNegative(now!.Best)));
        foreach (var zero in new[] { 0.0, -0.0, -0.0 })
            cache.Act(Calls.PutReals(default, null, zero, 0, 0), 0);
        Assert.Equal([false, true], signs);
    }

    private static GameRun Joined(SqliteJournalStore? store = null)
    {
        var run = new GameRun(new ValuesGame(), store);
        run.Join(Ann);
        return run;
    }

    private static byte[][] Bytes<TRow, TKey>(Table<TRow, TKey> table)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull => [.. table.Rows.Select(row => FlatTable.ToArray(row))];

    private static IEnumerable<ReducerCall> RandomCalls(Random random, int rounds)
    {
        for (var i = 0; i < rounds; i++)
        {
            yield return Calls.PutWholes(
                Bits(),
                (sbyte)Bits(),
                (byte)Bits(),
                (short)Bits(),
                (ushort)Bits(),
                (uint)Bits(),
                (ulong)Bits(),
                OneOf<int?>(null, 0, (int)Bits()),
                OneOf(true, false)
            );
            yield return Calls.PutReals(
                new Cell((int)Bits(), (int)Bits()),
                OneOf<double?>(null, Number()),
                Number(),
                (float)Number(),
                OneOf(0.1f, -0f, float.MaxValue, float.Epsilon)
            );
            yield return Calls.PutWords(Text(), [.. Some(Text)], Some(() => (byte)Bits()));
            yield return Calls.PutShapes(
                Player(),
                OneOf(Perk.None, Perk.High, Perk.HighFirst, Perk.Last | Perk.First),
                OneOf<Mood?>(null, Mood.Calm, Mood.Cross),
                OneOf<Trail?>(null, new Trail(OneOf(true, false), AnyPoint(), Bits(), Player())),
                [.. Some(AnyPoint)]
            );
        }

        T OneOf<T>(params T[] values) => values[random.Next(values.Length)];
        T[] Some<T>(Func<T> make) => [.. Enumerable.Range(0, random.Next(4)).Select(_ => make())];
        long Bits() => OneOf(0, -1, long.MinValue, long.MaxValue, 1L << 53, (1L << 53) + 1, random.NextInt64());
        double Number() =>
            OneOf(
                0,
                -0d,
                double.Epsilon,
                double.MaxValue,
                double.PositiveInfinity,
                double.NegativeInfinity,
                random.NextDouble()
            );
        string Text() => string.Concat(Some(() => OneOf("\0", "\uFEFF", "\uFFFD", "😀", "é", "__proto__", "1")));
        PeerId Player() => new((ulong)Bits(), (ulong)Bits());
        Point AnyPoint() => new(OneOf(-0f, random.NextSingle()), OneOf(Mood.Calm, Mood.Angry));
    }
}
