using Egregore.Protocol;
using Egregore.World.Tests.One;
using Egregore.World.Zones;

namespace Egregore.World.Tests;

/// <summary>The map of zones, and handoffs between versions of a game.</summary>
public sealed class ZoneTests
{
    private const int SideCells = 32;
    private const int ViewCells = 8;
    private const int PolishMs = 20_000;

    [Theory]
    [InlineData(0, 0, 0, 0, 0)]
    [InlineData(-16, 15, 0, 0, 0)]
    [InlineData(16, -17, 1, -1, 1)]
    [InlineData(int.MaxValue, int.MinValue, 67_108_864, -67_108_864, 2_147_483_632)]
    public void Each_cell_is_in_one_zone(int x, int z, int zoneX, int zoneZ, long outside)
    {
        var map = new ZoneMap(SideCells, default);
        var zone = map.Of(new Cell(x, z));

        Assert.Equal(new ZoneId(zoneX, zoneZ), zone);
        Assert.Equal(0, map.Outside(zone, new Cell(x, z)));
        Assert.Equal(outside, map.Outside(default, new Cell(x, z)));
        Assert.True(ZoneId.TryParse(zone.ToString(), out var named));
        Assert.Equal(zone, named);
    }

    [Theory]
    [InlineData("z-")]
    [InlineData("z-1")]
    [InlineData("z-01-1")]
    [InlineData("z--1-1")]
    [InlineData("z-n0-1")]
    [InlineData("p-1-1")]
    [InlineData("z-1-1-1")]
    [InlineData("z-1-99999999999")]
    public void Other_world_names_are_not_zones(string name) => Assert.False(ZoneId.TryParse(name, out _));

    [Fact]
    public void The_strip_at_a_border_is_what_a_neighbour_sees()
    {
        var map = new ZoneMap(SideCells, new ZoneId(1, 0));
        var strip = map.Strip(default, ViewCells).ToArray();

        Assert.Equal(SideCells * ViewCells, strip.Length);
        Assert.All(strip, cell => Assert.Equal(new ZoneId(1, 0), map.Of(cell)));
        Assert.All(strip, cell => Assert.InRange(map.Outside(default, cell), 1, ViewCells));
        Assert.Equal(ViewCells * ViewCells, map.Strip(new ZoneId(0, 1), ViewCells).Count());
    }

    [Fact]
    public void Scheduled_calls_wait_for_time_that_lags()
    {
        var game = new CoinGame();
        var zone = WorldRecovery.Open(game.Build(), new MemoryStore(), new Output()).Transactor;
        zone.Run("mint", new Block { Key = 1 }, default, 0);
        var dueMs = zone.Scheduler.NextDueMs!.Value;
        zone.Simulation.LagMs = 500;

        zone.Tick(dueMs + 499);
        Assert.Equal(0, zone.Db.Table(game.Coins).Find(1)!.Kind);
        zone.Tick(dueMs + 500);
        Assert.Equal(1, zone.Db.Table(game.Coins).Find(1)!.Kind);
    }

    [Theory]
    [InlineData(15, RefusalCode.None)]
    [InlineData(3, RefusalCode.Rejected)]
    public void An_older_version_takes_rows_only_while_their_new_column_has_its_default(int light, RefusalCode code)
    {
        var player = new PeerId(1, 1);
        var newer = OpenZone<Two.Block>(default, player);
        newer.Run("put", new Two.Block { Key = 1, Light = light }, player, 0);
        newer.Zone!.Players.Depart(player, new ZoneId(1, 0), 0);
        var departure = newer.Zone.Players.WhereIs(player)!.Value;

        var older = OpenZone<Block>(new ZoneId(1, 0), player);

        Assert.Equal(code, older.Zone!.Players.Arrive(departure.Handoff, departure.Number, 0).Code);
    }

    [Theory]
    [InlineData(2, "z-1-0", null)]
    [InlineData(3, "z-1-0", "a zone is split into quadrants")]
    [InlineData(2, "z-1-1-1", "1 player left this zone for a quadrant")]
    public void A_zone_that_an_earlier_version_has_split_opens_unless_a_quadrant_has_its_rows(
        uint handoffs,
        string playersZone,
        string? refusal
    )
    {
        var earlier = WorldBuilder.Define("coins", 1, world =>
        {
            world.SystemTable<LandDeed, string>("$deeds", deed => deed.Quarter);
            world.Zones(SideCells);
        });
        var store = new MemoryStore();
        var zone = WorldRecovery.Open(earlier, store, new Output()).Transactor;
        zone.EnterZone(default, 0);
        zone.Write(() =>
        {
            zone.Db.Table<LandDeed, string>().ApplyRow("z-1-1-1", new() { Quarter = "z-1-1-1", Number = handoffs });
            zone.Zone!.Players.Put(new PeerId(1, 1), 1, playersZone);
        });
        var group = zone.Journal.TakeGroup()!;
        store.Append(group.Number, group.Bytes.Span);

        var game = new CoinGame().Build();
        var failure = Record.Exception(() => WorldRecovery.Open(game, store, new Output()));

        Assert.Equal(refusal is not null, WorldRecovery.Preview(game, store).IsRefused);
        if (refusal is null)
            Assert.Null(failure);
        else
            Assert.Contains(refusal, Assert.IsType<SchemaRefusedException>(failure).Message);
    }

    /// <summary>Opens a zone of a game whose only table has one row, which belongs to a player.</summary>
    private static Transactor OpenZone<TRow>(ZoneId at, PeerId player)
        where TRow : class, IFlatTable<TRow>
    {
        var game = WorldBuilder.Define("coins", 1, world =>
        {
            var rows = world.Table<TRow, PeerId>("row", _ => player);
            world.Reducer<TRow>("put", (ctx, row) => ctx.Db.Table(rows).Insert(row));
            world.Zones(SideCells);
        });
        var zone = WorldRecovery.Open(game, new MemoryStore(), new Output()).Transactor;
        zone.EnterZone(at, 0);
        return zone;
    }

    /// <summary>A coin is polished once, some time after it was minted.</summary>
    private sealed class CoinGame
    {
        public TableDefinition<Block, long> Coins { get; private set; } = null!;

        public WorldDefinition Build() => WorldBuilder.Define("coins", 1, Define);

        private void Define(WorldBuilder world)
        {
            Coins = world.Table<Block, long>("coin", coin => coin.Key).Cell(coin => new Cell(coin.X, coin.Z));
            world.Reducer<Block>("mint", (ctx, coin) =>
            {
                ctx.Db.Table(Coins).Insert(coin);
                ctx.Schedule(new("polish", coin.ToArray()), ctx.WorldTimeMs + PolishMs);
            });
            world.Reducer<Block>("polish", (ctx, coin) => ctx.Db.Table(Coins).Put(coin with { Kind = 1 }));
            world.Zones(SideCells);
        }
    }
}
