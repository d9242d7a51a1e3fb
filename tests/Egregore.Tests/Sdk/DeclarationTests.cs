using System.Collections.Immutable;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;
using static Egregore.Tests.Everything;

namespace Egregore.Tests;

/// <summary>The code that the build generates from a game's records and methods.</summary>
public sealed class DeclarationTests
{
    private static readonly PeerId Ann = new(1, 1);
    private static readonly PeerId Bob = new(1, 2);

    [Fact]
    public void A_row_is_the_same_after_it_was_written_and_read()
    {
        foreach (var thing in Things)
        {
            var read = Read<Thing>(thing.ToArray());
            Assert.Equal(thing, read);
            Assert.Equal(thing.GetHashCode(), read.GetHashCode());
            Assert.NotEqual(thing, read with { Spots = [new Spot(9, 9, false)] });
            Assert.NotEqual(thing, read with { Lives = 77 });
        }
        var box = new Box(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, [14, 15], [new Spot(16, 17, true)], 18, 19);
        Assert.Equal(box, Read<Box>(box.ToArray()));
    }

    [Fact]
    public void Untrusted_bytes_give_a_row_or_an_error()
    {
        var good = Things[1].ToArray();
        var random = new Random(1);
        var read = 0;
        for (var round = 0; round < 20_000; round++)
        {
            var bytes = good.AsSpan(0, random.Next(10) == 0 ? random.Next(good.Length) : good.Length).ToArray();
            for (var i = random.Next(4); i >= 0 && bytes.Length > 0; i--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            if (TryRead<Thing>(bytes, out var thing) != VerifyError.None)
                continue;
            read++;
            Assert.Equal(thing, Read<Thing>(thing!.ToArray()));
        }
        Assert.InRange(read, 1_000, 19_000);
    }

    [Fact]
    public void A_reducer_receives_its_callers_arguments()
    {
        var run = new GameRun(new Everything());
        run.Join(Ann);
        Spot[] spots = [new(1, 2, true), new(-3, -4, false)];
        var call = Calls.PutThing(7, Bob, "fair", new byte[] { 1, 2 }, [.. spots], new Spot(5, 6, true), 8, none: 9);
        Assert.Equal("", run.Call(Ann, call));
        var expected = Blank(7) with
        {
            Owner = Bob,
            Name = "fair",
            Bytes = new byte[] { 1, 2 },
            Spots = [.. spots],
            There = new Spot(5, 6, true),
            Maybe = 8,
            Metal = Metal.Silver,
            Real = 0.1f,
            Numbers = [9],
        };
        Assert.Equal([expected], run.Db.Table<Thing, int>().Rows);
    }

    [Fact]
    public void Rows_are_found_by_index_and_scheduled_calls_run()
    {
        var run = new GameRun(new Everything());
        run.Join(Ann);
        Assert.Equal("", run.Call(Ann, Calls.Found("Rome", -7)));
        Assert.Equal("", run.Call(Ann, Calls.Found("Ur", 2)));
        Assert.Equal("There is Ur already.", run.Call(Ann, Calls.Found("Ur", 2)));
        Assert.Equal("2 0 1", run.Call(Ann, Calls.Count()));
        Assert.Equal([new Price(Ann, 2)], run.Db.Table<Price, PeerId>().Rows);
        Assert.NotEqual("", run.Call(Ann, Calls.Fall("Rome")));
        run.Wait(1000);
        Assert.Equal("0 0 0", run.Call(Ann, Calls.Count()));
    }

    [Fact]
    public void Names_and_permissions_match_the_declaration()
    {
        var world = WorldDefinition.Of(new Everything());
        Assert.Equal(
            [
                "things",
                "boxes",
                "cities",
                "tiles",
                "prices hidden",
                "kept_places hidden",
                "kept_names",
                "kept_match hidden",
                "kept_room hidden",
                "kept_mutes hidden",
                "kept_bans hidden",
                "kept_drops hidden",
                "kept_spectators hidden",
            ],
            world.Tables.Select(table => table.Name + (table.IsHidden ? " hidden" : ""))
        );
        Assert.Equal(["mayor", "metal", "zone"], world.Tables.Single(table => table.Name == "cities").IndexNames);
        Assert.Equal(
            ["put_thing", "found predicted", "fall internal", "count"],
            world
                .Reducers.Take(4)
                .Select(reducer =>
                    reducer.Name + (reducer.IsPredicted ? " predicted" : "") + (reducer.IsInternal ? " internal" : "")
                )
        );
    }

    [Fact]
    public void Tables_are_open_to_reducers_and_queries_only()
    {
        var game = new Everything();
        WorldDefinition.Of(game);
        var error = Assert.Throws<InvalidOperationException>(() => Everything.Cities);
        Assert.Contains("only inside a reducer or query", error.Message, StringComparison.Ordinal);
    }

    internal static ImmutableArray<Thing> Things { get; } =
    [
        Blank(0),
        Blank(int.MinValue) with
        {
            Flag = true,
            Small = -128,
            Tiny = 255,
            Short = -32768,
            Port = 65535,
            Colour = uint.MaxValue,
            Time = long.MinValue,
            Big = ulong.MaxValue,
            Real = -0.5f,
            Exact = 0.125,
            Name = "Zoë \"the\" great",
            Metal = Metal.Gold,
            Owner = Ann,
            At = new Spot(-1, 2, true),
            Way = new Leg(new Spot(3, 4, false), new Spot(5, -6, true), Metal.Silver),
            Bytes = new byte[] { 1, 2, 3 },
            Numbers = [1, -2, 3],
            Flags = [true, false],
            Texts = ["a", "", "c"],
            Metals = [Metal.Gold, Metal.None],
            Spots = [new Spot(7, 8, true), new Spot(9, 10, false)],
            Friends = [Ann, Bob],
            Maybe = 0,
            Perhaps = Metal.None,
            There = default(Spot),
            Lives = 0,
            Speed = 0,
            Coat = Metal.None,
            Note = "n",
        },
    ];

    private static VerifyError TryRead<T>(byte[] bytes, out T? value)
        where T : class, IFlatTable<T> => T.TryRead(bytes, out value);

    internal static T Read<T>(byte[] bytes)
        where T : class, IFlatTable<T>
    {
        Assert.Equal(VerifyError.None, T.TryRead(bytes, out var value));
        return value!;
    }
}
