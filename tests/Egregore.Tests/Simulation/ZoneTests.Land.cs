using Egregore.Wire;
using Egregore.World.Tests.One;
using Egregore.World.Zones;

namespace Egregore.World.Tests;

// Single splits and merges.
public sealed partial class ZoneTests
{
    // Cells 0 to 15 on both axes.
    private static readonly ZoneId Quadrant = new(1, 1, 1);

    [Fact]
    public void The_quadrant_with_half_of_the_players_is_split_off_first()
    {
        var map = new ZoneMap(SideCells, default);
        Cell[] players = [new(-1, -1), new(0, 0), new(15, 15), new(-1, 5), new(16, 0)];

        Assert.Equal([Quadrant, new(0, 0, 1), new(0, 1, 1)], map.QuadrantsToSplit(players, sideCellsMin: 16));
        Assert.Empty(map.QuadrantsToSplit(players, sideCellsMin: 17));
        Assert.Empty(new ZoneMap(33, default).QuadrantsToSplit(players, sideCellsMin: 4));
    }

    [Fact]
    public void A_crowd_that_no_border_can_divide_causes_no_split()
    {
        var map = new ZoneMap(SideCells, default);

        Assert.Empty(map.QuadrantsToSplit([new(0, 0), new(7, 7)], sideCellsMin: 8));
        Assert.Equal([Quadrant], map.QuadrantsToSplit([new(0, 0), new(7, 8)], sideCellsMin: 8));
    }

    [Fact]
    public void A_large_handoff_survives_a_snapshot_and_a_crash_and_an_oversized_one_is_not_sent()
    {
        var (parent, child) = (new OneZone(default), new OneZone(Quadrant));
        for (var key = 1; key <= 5_000; key++)
            parent.Mint(key, x: key % 16);

        Assert.False(parent.Transactor.Zone!.Regions.Give(Quadrant, ViewCells, bytesMax: 500_000, 0));
        Assert.Equal(RefusalCode.None, parent.Mint(5_001, x: 0));
        Assert.True(parent.Transactor.Zone!.Regions.Give(Quadrant, ViewCells, RegionBytesMax, 0));
        Assert.Equal(RefusalCode.Rejected, parent.Mint(5_002, x: 0));
        Assert.Empty(parent.Transactor.Zone!.Regions.Handoffs);
        parent.Restart();
        parent.SendTo(child);

        Assert.Equal(5_001, child.Coins.Count);
    }

    [Fact]
    public void A_key_that_is_used_on_both_sides_costs_no_row()
    {
        var (parent, child) = (new OneZone(default), new OneZone(Quadrant));
        parent.Transactor.Zone!.Regions.Give(Quadrant, ViewCells, RegionBytesMax, 0);
        parent.SendTo(child);
        parent.Mint(7, x: -1);
        child.Mint(7, x: 1);

        parent.Transactor.Zone!.Borders.Apply(
            child.Transactor.Zone!.Borders.Watch(default, ViewCells).Take([])!,
            Quadrant,
            0
        );
        Assert.True(child.Transactor.Zone!.Regions.Give(Quadrant, ViewCells, RegionBytesMax, 0));
        child.SendTo(parent);
        parent.SendTo(child);

        Assert.Equal((-1, 1), (parent.Coins.Find(7)!.X, child.Coins.Find(7)!.X));
        Assert.Equal([new Ownership(Quadrant, 3)], child.Transactor.Zone!.Regions.Ownerships);
    }

    [Fact]
    public void Scheduled_calls_wait_for_time_that_lags()
    {
        var zone = new OneZone(default);
        zone.Mint(1, x: 0);
        var dueMs = zone.Transactor.Scheduler.NextDueMs!.Value;
        zone.Transactor.Simulation.LagMs = 500;

        zone.Transactor.Tick(dueMs + 499);
        Assert.Equal(0, zone.Coins.Find(1)!.Kind);
        zone.Transactor.Tick(dueMs + 500);
        Assert.Equal(1, zone.Coins.Find(1)!.Kind);
    }

    [Theory]
    [InlineData(15, true)]
    [InlineData(3, false)]
    public void An_older_version_takes_rows_only_while_their_new_column_has_its_default(int light, bool isTaken)
    {
        var (newer, older) = (new OneZone(default, LitCoinGame()), new OneZone(Quadrant));
        newer.Transactor.Run(
            "mint",
            new Two.Block
            {
                Key = 1,
                Z = 1,
                Light = light,
            },
            default,
            0
        );
        Assert.True(newer.Transactor.Zone!.Regions.Give(Quadrant, ViewCells, RegionBytesMax, 0));
        newer.Restart();

        Assert.Equal(
            isTaken,
            older.Transactor.Zone!.Regions.Accept(newer.Transactor.Zone!.Regions.Handoffs.Single(), 0)
        );
        var upgraded = new OneZone(Quadrant, LitCoinGame());
        newer.SendTo(upgraded);
        Assert.Equal(light, upgraded.Transactor.Db.Table<Two.Block, long>().Find(1)!.Light);
    }

    private static WorldDefinition LitCoinGame() => WorldDefinition.Create("coins", 1, world =>
        {
            var coins = world.Table<Two.Block, long>("coin", coin => coin.Key).Cell(coin => new Cell(coin.X, coin.Z));
            world.Reducer<Two.Block>("mint", (ctx, coin) => ctx.Db.Table(coins).Insert(coin));
            world.Zones(SideCells);
        });

    private sealed class OneZone
    {
        private readonly WorldDefinition _game;

        public OneZone(ZoneId at, WorldDefinition? game = null)
        {
            _game = game ?? new CoinGame().Build();
            Transactor = Open(at);
        }

        public MemoryStore Store { get; } = new();

        public Transactor Transactor { get; private set; }

        public Table<Block, long> Coins => Transactor.Db.Table<Block, long>();

        public RefusalCode Mint(long key, int x) =>
            Transactor.Run("mint", new Block { Key = key, X = x }, default, 0).Code;

        public void Restart()
        {
            Persist();
            Transactor.Journal.RequestSnapshot();
            Transactor.Journal.TakeSnapshot()!.WriteAll(Store);
            Transactor = Open(Transactor.Zone!.Map.Here);
        }

        public void SendTo(OneZone other)
        {
            Persist();
            Assert.True(other.Transactor.Zone!.Regions.Accept(Transactor.Zone!.Regions.Handoffs.Single(), 0));
            other.Persist();
            Transactor.Zone!.Regions.ApplyOwnerships(other.Transactor.Zone!.Regions.Ownerships, 0);
            Assert.False(Transactor.Zone!.Regions.IsInTransit);
        }

        private Transactor Open(ZoneId at)
        {
            var transactor = WorldRecovery.Open(_game, Store, new Output()).Transactor;
            transactor.EnterZone(at, splits: true, 0);
            return transactor;
        }

        private void Persist()
        {
            if (Transactor.Journal.TakeGroup() is not { } group)
                return;
            Store.Append(group.Number, group.Bytes.Span);
            Transactor.Journal.Persisted(group);
        }
    }
}
