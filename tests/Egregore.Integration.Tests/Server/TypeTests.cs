using System.Collections.Immutable;
using System.Text.Json;
using Egregore.Games;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Api;
using Egregore.Server.Pages;
using Egregore.Testing;
using Egregore.Tests;
using Egregore.World;
using static Egregore.Games.Hoard;
using static Egregore.Games.RandomValues;

namespace Egregore.Server.Tests;

/// <summary>Random values of every supported type. The end-to-end tests add both browser clients.</summary>
public sealed partial class TypeTests
{
    private static readonly PeerId Ann = new(1, 1);

    private readonly RandomValues _values = new(seed: 1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Values_survive_calls_events_deltas_and_restarts(bool rollsBack)
    {
        var world = new TestWorld(
            () => new Hoard { RollsBack = rollsBack },
            options: new() { ChecksDeterminism = true }
        );
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var expected = new SortedDictionary<int, Chest>();
        for (var round = 1; round <= 60; round++)
        {
            var chest = expected[round % 4] = _values.Chest(round % 4);
            Assert.Equal(Print(chest), Print(ada.Call(Calls.Put(chest)).Chest));
            world.Advance(seconds: 0.5);
            Assert.Equal(Print(chest.Loot), Print(bob.Events<Found>()[^1].Loot));
            if (round % 20 == 0)
            {
                Assert.Equal(expected.Remove(1), ada.Call(Calls.Take("top", 1)));
                world.StopServer(kill: round != 40);
                world.StartServer();
                world.Advance(seconds: 10);
            }
            foreach (var rows in new[] { world.Rows<Chest>(), ada.Rows<Chest>(), bob.Rows<Chest>() })
                Assert.Equal(expected.Values.Select(Print), rows.Select(Print));
        }
        Assert.Equal(expected.Values.Count(one => one.Class.Rank == Rank.Ace), ada.Call(Calls.Count("top", Rank.Ace)));
        Assert.Equal(expected[2], bob.Sees<Chest>(("top", 2)));
        Assert.NotEqual(expected[2] with { Loot = expected[3].Loot }, expected[2]);
    }

    [Fact]
    public void Values_survive_rollbacks()
    {
        var world = new TestWorld(
            () => new Hoard { RollsBack = true },
            options: new() { Network = new() { LatencyMs = 60 } }
        );
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        for (var round = 0; round < 20; round++)
        {
            Chest[] chests = [_values.Chest(0), _values.Chest(1)];
            Array.ForEach(chests, chest => ada.Call(Calls.Put(chest)));
            // Bob learns of the press and of the release only after he has simulated their ticks.
            ada.Move(new Pad(Swap: true));
            world.Advance(seconds: 0.1 + (0.02 * round));
            ada.Stop();
            world.Advance(seconds: 1);
            Assert.Equal(world.Rows<Chest>().Select(Print), bob.Rows<Chest>().Select(Print));
            Assert.Equal(
                Print(chests.Select(one => one.Loot).ToHashSet()),
                Print(bob.Rows<Chest>().Select(one => one.Loot).ToHashSet())
            );
        }
    }

    [Fact]
    public void A_large_list_of_records_arrives()
    {
        var ada = new TestWorld<Hoard>().Join("Ada");
        var items = Enumerable.Range(0, 8_000).Select(count => new Item("pebble", count)).ToImmutableArray();
        Assert.InRange(((ReducerCall)Calls.Weigh(items)).Arguments.Length, 256 << 10, 400_000);
        Assert.Equal(items.Sum(item => item.Count), ada.Call(Calls.Weigh(items)));
    }

    [Fact]
    public void Values_survive_the_JSON_of_the_console()
    {
        var put = JsonReducer.Of(WorldDefinition.Of(new Hoard())).Single(one => one.Name == "put");
        foreach (var chest in Enumerable.Range(0, 50).Select(_values.Chest))
        {
            var json = JsonSerializer.SerializeToElement(new { chest = (object)chest }, GameJson.Options);
            Assert.Equal(Bytes(chest), put.Bind([.. json.EnumerateObject()], body: null).Call.Arguments.ToArray());
        }
        var wrong = JsonElement.Parse("""{ "chest": { "loot": { "spell": { "$type": "Nap" } } } }""");
        var error = Assert.Throws<FormatException>(() => put.Bind([.. wrong.EnumerateObject()], body: null));
        Assert.EndsWith(
            "chest.loot.spell.$type must be one of Combo, Heal, Sleep.",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_damaged_call_is_rejected_and_changes_nothing_or_is_another_valid_value()
    {
        var (run, random, rejected) = (Joined(), new Random(1), 0);
        for (var round = 0; round < 1_500; round++)
        {
            var (bytes, before) = (Bytes(_values.Chest(0)), run.Db.Table<Chest, (string, int)>().Rows.ToArray());
            bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            run.Wait(1_000);
            if (
                run.Call(Ann, new ReducerCall("put", round % 10 == 0 ? bytes[..random.Next(bytes.Length)] : bytes))
                == ""
            )
            {
                continue;
            }
            rejected++;
            Assert.Equal(before, run.Db.Table<Chest, (string, int)>().Rows, ReferenceEquals);
        }
        Assert.InRange(rejected, 500, 1_400);
        Assert.Empty(run.Failures);
    }

    [Fact]
    public void Invalid_and_oversized_values_are_rejected()
    {
        var (run, chest) = (Joined(), _values.Chest(0));
        var before = run.Db.StateHash();
        Refuses(
            "chest.Loot.Spell.Steps.Amount must be a finite",
            With(chest.Loot with { Spell = new Combo([new Heal(double.NaN)], null) })
        );
        Refuses(
            "chest.Loot.Chain.Next.Rank must be a value",
            With(chest.Loot with { Chain = new(Rank.Two, new(0, null)) })
        );
        Refuses("BytesMax", Bytes(chest with { Note = new string('x', 30_000) }));
        var repeated = With(chest.Loot with { Maps = chest.Loot.Maps with { Words = ["word1", "word2"] } });
        "word1"u8.CopyTo(repeated.AsSpan(repeated.AsSpan().IndexOf("word2"u8)));
        Refuses("do not match", repeated);
        Assert.Equal(before, run.Db.StateHash());

        byte[] With(Loot loot) => Bytes(chest with { Loot = loot });

        void Refuses(string reason, byte[] bytes) =>
            Assert.Contains(reason, run.Call(Ann, new ReducerCall("put", bytes)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_that_nobody_could_read_is_not_written()
    {
        var (world, loot) = (new TestWorld<Hoard> { ExpectsExceptions = true }, _values.Chest(0).Loot);
        var ada = world.Join("Ada");
        ada.Call(Calls.Summon(links: 63));
        Assert.ThrowsAny<Exception>(() => ada.Call(Calls.Summon(links: 100_000)));
        Assert.Equal(world.Rows<Wisp>().Single(), ada.Rows<Wisp>().Single());
        Throws("over 64 levels", loot with { Chain = world.Rows<Wisp>()[0].Chain! });

        var shared = Enumerable
            .Range(0, 25)
            .Aggregate((Spell)new Sleep(), (spell, _) => new Combo([spell, spell], spell));
        Throws("takes over", loot with { Spell = shared });
        Throws("Spell is null", loot with { Spell = null! });
        Throws("A Curse cannot be written", loot with { Spell = new Curse() });
        Throws("surrogate", loot with { Maps = loot.Maps with { Words = ["\uD800"] } });
        Throws(
            "comparer",
            loot with
            {
                Maps = loot.Maps with { Words = ImmutableSortedSet.Create<string>(StringComparer.OrdinalIgnoreCase) },
            }
        );

        static void Throws(string reason, Loot loot) =>
            Assert.Contains(
                reason,
                Assert.Throws<ArgumentException>(() => new Found(loot).ToArray()).Message,
                StringComparison.Ordinal
            );
    }

    [Fact]
    public void Keys_with_one_hash_code_are_refused()
    {
        var keys = Enumerable.Range(0, 300).Select(i => ((long)i << 32) + i).ToImmutableArray();
        Assert.Throws<ArgumentException>(() => FlatValues.ToImmutableHashSet(keys));
        Assert.Equal(keys.Length, FlatValues.ToImmutableSortedSet(keys).Count);
    }

    [Fact]
    public void Private_records_are_empty_and_no_constructor_is_skipped_or_stops_the_world()
    {
        var world = new TestWorld<Strict> { ExpectsExceptions = true };
        var ada = world.Join("Ada");
        var empty = new ReducerCall("hide", new byte[] { 8, 0, 0, 0, 4, 0, 4, 0, 4, 0, 0, 0 });
        Assert.Contains(
            "accepts these arguments",
            Assert.ThrowsAny<Exception>(() => ada.Call(empty)).Message,
            StringComparison.Ordinal
        );
        Assert.ThrowsAny<Exception>(() => ada.Call(Strict.Calls.Hide(new(6))));
        Assert.Contains(world.Log, line => line.Contains("Make it nullable", StringComparison.Ordinal));

        ada.Call(Strict.Calls.Give(_values.Chest(0).Loot));
        var seen = Print(ada.Rows<Strict.Gift>().Single());
        ada.Call(Strict.Calls.Give(_values.Chest(0).Loot));
        Assert.Equal(seen, Print(ada.Rows<Strict.Gift>().Single()));
    }

    [Fact]
    public void A_row_that_each_read_would_change_is_not_stored()
    {
        var world = new TestWorld<Strict> { ExpectsExceptions = true };
        var ada = world.Join("Ada");
        Assert.ThrowsAny<Exception>(() => ada.Call(Strict.Calls.Climb()));
        Assert.Contains(world.Log, line => line.Contains("changes a field each time", StringComparison.Ordinal));
        Assert.Empty(world.Rows<Strict.Stair>());
    }

    [Theory]
    [InlineData("type IMark = ({ readonly $type: 'Heal' } & Game.Heal) | ({ readonly $type: 'Spot' } & Game.Spot);")]
    [InlineData("readonly chests: Table<Game.Chest, readonly [shelf: string, slot: number]>;")]
    [InlineData("put(chest: Game.Chest): Promise<Game.PutResult>;")]
    [InlineData("peek(shelf: string, slot: number): Game.Chest | null | undefined;")]
    [InlineData("readonly byPlayer: ReadonlyMap<string, ReadonlyMap<bigint, boolean>>;")]
    [InlineData("readonly grid: readonly (readonly bigint[])[];")]
    [InlineData("readonly tile: { readonly x: number; readonly y: number; };")]
    [InlineData("readonly ranks: ReadonlySet<Game.Rank> | null;")]
    [InlineData("readonly spells: ReadonlyMap<string, Game.Spell>;")]
    public void Each_type_has_a_form_in_TypeScript(string line) =>
        Assert.Contains(line, PageTypes.Write(new Hoard()), StringComparison.Ordinal);

    private static byte[] Bytes(Chest chest) => ((ReducerCall)Calls.Put(chest)).Arguments.ToArray();

    private static GameRun Joined()
    {
        var run = new GameRun(new Hoard());
        run.Join(Ann);
        return run;
    }

    private sealed record Curse : Spell;

    internal sealed partial class Strict : Game
    {
        public readonly record struct Die(int Pips)
        {
            public int Pips { get; } = Pips > 0 ? Pips : throw new ArgumentOutOfRangeException(nameof(Pips));
        }

        public sealed record Level(int Number)
        {
            public int Number { get; } = Number + 1;
        }

        [Table]
        public partial record Stair([Key] int Id, Level Level);

        [Reducer]
        private void Climb(ReducerContext ctx) => Stairs.Put(new(1, new(0)));

        [Table]
        public partial record Cup([Key] int Id, [Private] Die Die);

        [Table]
        public partial record Gift([Index] PeerId From, [Key] PeerId To, [Key] int Number, [Private] Loot Loot);

        [Reducer]
        private void Hide(ReducerContext ctx, Die die) => Cups.Put(new(1, die));

        [Reducer(BytesMax = 16_000)]
        private void Give(ReducerContext ctx, Loot loot) => Gifts.Put(new(default, ctx.Sender, 1, loot));
    }
}
