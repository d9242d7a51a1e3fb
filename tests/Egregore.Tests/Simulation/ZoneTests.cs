using Egregore.Wire;
using Egregore.World.Journal;
using Egregore.World.Tests.One;
using Egregore.World.Zones;

namespace Egregore.World.Tests;

/// <summary>Players wander between zones while messages get lost, journal writes fail and hosts crash.</summary>
public sealed class ZoneTests
{
    private const int SideCells = 32;
    private const int ViewCells = 8;
    private const int PolishMsMax = 20_000;
    private const int StepsMin = 2_000;
    private const int StepsMax = 20_000;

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
        var earlier = WorldDefinition.Create("coins", 1, world =>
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

        Assert.Equal(refusal is not null, SchemaPlan.Preview(game, store).IsRefused);
        if (refusal is null)
            Assert.Null(failure);
        else
            Assert.Contains(refusal, Assert.IsType<SchemaRefusedException>(failure).Message);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public void Nothing_is_lost_or_duplicated_with_many_seeds() => Soak.ForSeeds(20, Nothing_is_lost_or_duplicated);

    [Theory]
    [InlineData(1)]
    public void Nothing_is_lost_or_duplicated(int seed)
    {
        var cluster = new ZoneCluster((ulong)seed);
        for (var step = 0; step < StepsMin || (step < StepsMax && !cluster.HasHadRareEvents); step++)
            cluster.Step();
        cluster.Settle();
        cluster.Check();
    }

    /// <summary>Opens a zone of a game whose only table has one row, which belongs to a player.</summary>
    private static Transactor OpenZone<TRow>(ZoneId at, PeerId player)
        where TRow : class, IFlatTable<TRow>
    {
        var game = WorldDefinition.Create("coins", 1, world =>
        {
            var rows = world.Table<TRow, PeerId>("row", _ => player);
            world.Reducer<TRow>("put", (ctx, row) => ctx.Db.Table(rows).Insert(row));
            world.Zones(SideCells);
        });
        var zone = WorldRecovery.Open(game, new MemoryStore(), new Output()).Transactor;
        zone.EnterZone(at, 0);
        return zone;
    }

    /// <summary>Coins lie in three zones in a row, for players to take. Each is polished once, later.</summary>
    private sealed class CoinGame
    {
        public TableDefinition<Block, long> Coins { get; private set; } = null!;

        public TableDefinition<Purse, PeerId> Purses { get; private set; } = null!;

        public WorldDefinition Build() => WorldDefinition.Create("coins", 1, Define);

        private void Define(WorldBuilder world)
        {
            Coins = world.Table<Block, long>("coin", coin => coin.Key).Cell(coin => new Cell(coin.X, coin.Z));
            Purses = world.Table<Purse, PeerId>("purse", purse => new PeerId(purse.High, purse.Low));
            world.Reducer<PutBlock>("drop", (ctx, args) =>
            {
                var purse = ctx.Db.Table(Purses).Find(ctx.Sender);
                if (purse is not { Coins: > 0 })
                    throw ctx.Reject("nothing to drop");
                ctx.Db.Table(Purses).Put(purse with { Coins = purse.Coins - 1 });
                PlaceCoin(
                    ctx,
                    new Block
                    {
                        Key = args.Key,
                        X = args.X,
                        Z = args.Z,
                    }
                );
            });
            world.Reducer<TakeBlock>("take", (ctx, args) =>
            {
                if (!ctx.Db.Table(Coins).Delete(args.Key))
                    throw ctx.Reject("no coin");
                var coins = (ctx.Db.Table(Purses).Find(ctx.Sender)?.Coins ?? 0) + 1;
                ctx.Db.Table(Purses)
                    .Put(
                        new Purse
                        {
                            High = ctx.Sender.High,
                            Low = ctx.Sender.Low,
                            Coins = coins,
                        }
                    );
            });
            world.Reducer<Block>("mint", PlaceCoin).Internal();
            world.Reducer<TakeBlock>("polish", (ctx, args) =>
            {
                if (ctx.Db.Table(Coins).Find(args.Key) is { } coin)
                    ctx.Db.Table(Coins).Put(coin with { Kind = (byte)(coin.Kind + 1) });
            });
            world.Zones(SideCells);
        }

        private void PlaceCoin(ReducerContext ctx, Block coin)
        {
            ctx.Db.Table(Coins).Insert(coin);
            ctx.Schedule(
                new("polish", new TakeBlock { Key = coin.Key }.ToArray()),
                ctx.WorldTimeMs + ctx.Random.Next(PolishMsMax)
            );
        }
    }

    /// <summary>Simulates three zones with their hosts and players, and injects faults.</summary>
    private sealed class ZoneCluster
    {
        private const int Players = 4;
        private const int Coins = 30;
        private const int Squares = 3;

        private readonly DeterministicRandom _random;
        private readonly CoinGame _game = new();
        private readonly WorldDefinition _definition;
        private readonly List<Zone> _zones = [];
        private readonly Client[] _clients;
        private long _now = 1_000_000;
        private int _rejected;

        public ZoneCluster(ulong seed)
        {
            _random = new DeterministicRandom(seed);
            _definition = _game.Build();
            for (var i = 0; i < Squares; i++)
                Find(new ZoneId(i, 0));
            _clients = [.. Enumerable.Range(1, Players).Select(id => new Client { Peer = new PeerId(1, (ulong)id) })];
            foreach (var client in _clients)
                client.Zone = _zones[0];
        }

        /// <summary>Whether a player has crossed, and a zone has rejected one.</summary>
        public bool HasHadRareEvents => _clients.Any(client => client.Crossings > 0) && _rejected > 0;

        public void Step()
        {
            _now += 10;
            var zone = _zones[_random.Next(_zones.Count)];
            zone.Transactor.Tick(_now);
            switch (_random.Next(100))
            {
                case < 35:
                    SendCall(_clients[_random.Next(Players)]);
                    break;
                case < 55:
                    Persist(zone, fails: _random.Next(10) == 0);
                    break;
                case < 65:
                    Walk(_clients[_random.Next(Players)]);
                    break;
                case < 80:
                    Deliver(zone);
                    break;
                case < 97:
                    SyncBorders(zone);
                    break;
                case < 98:
                    Start(zone);
                    break;
                default:
                    _clients[_random.Next(Players)].Session = 0;
                    break;
            }
        }

        /// <summary>Runs for a while without faults.</summary>
        public void Settle()
        {
            for (var i = 0; i < 40; i++)
            {
                _now += 1_000;
                foreach (var zone in _zones.ToArray())
                {
                    Persist(zone, fails: false);
                    Deliver(zone, loses: false);
                    zone.Transactor.Tick(_now);
                    SyncBorders(zone, loses: false);
                }
                foreach (var client in _clients)
                    SendCall(client, onlyAgain: true);
            }
        }

        public void Check()
        {
            var coins = 0;
            foreach (var client in _clients)
            {
                Zone[] homes = [.. _zones.Where(zone => IsHome(zone, client.Peer))];
                Assert.Single(homes);
                var purse = homes[0].Transactor.Db.Table(_game.Purses).Find(client.Peer)?.Coins ?? 0;
                Assert.Equal(client.Coins, purse);
                coins += purse;
            }
            foreach (var zone in _zones)
            {
                coins += OwnedCoins(zone).Length;
                Assert.All(OwnedCoins(zone), coin => Assert.Equal(1, coin.Kind));
                // Rows beyond the borders match those in their own zones, and no other foreign rows are kept.
                var there = _zones
                    .SelectMany(OwnedCoins)
                    .Where(coin => zone.Map.Outside(zone.At, new Cell(coin.X, coin.Z)) <= ViewCells);
                Assert.Equal(there.OrderBy(coin => coin.Key), zone.Transactor.Db.Table(_game.Coins).Rows);
                Assert.True(JournalReplay.Run(_definition, zone.Store).IsEqual);
            }
            Assert.Equal(Coins * Squares, coins);
            Assert.True(HasHadRareEvents);
        }

        private Cell AnyCell() =>
            new(_random.Next(Squares * SideCells) - (SideCells / 2), _random.Next(SideCells) - (SideCells / 2));

        private Zone Find(ZoneId at)
        {
            if (_zones.Find(known => known.At == at) is not { } zone)
            {
                _zones.Add(zone = new Zone { At = at });
                Start(zone);
            }
            return zone;
        }

        private Zone Find(string name) =>
            Find(ZoneId.TryParse(name, out var at) ? at : throw new FormatException(name));

        private Block[] OwnedCoins(Zone zone) =>
            [
                .. zone
                    .Transactor.Db.Table(_game.Coins)
                    .Rows.Where(coin => zone.Map.Of(new Cell(coin.X, coin.Z)) == zone.At),
            ];

        private static bool IsHome(Zone zone, PeerId player) =>
            zone.Transactor.Zone!.Players.WhereIs(player) is { } location
                ? location.Zone.Length == 0
                : zone.At == default;

        /// <summary>Starts a zone's host, after a crash if it ran before.</summary>
        private void Start(Zone zone)
        {
            zone.Output.Sent.Clear();
            var isNew = zone.Store.Complete.Count == 0;
            var options = new TransactorOptions { RandomSecret = BitConverter.GetBytes(_random.NextUInt64()) };
            zone.Transactor = WorldRecovery.Open(_definition, zone.Store, zone.Output, options).Transactor;
            zone.Transactor.EnterZone(zone.At, _now);
            zone.Transactor.Zone!.Redirect = (_, next) =>
            {
                zone.Drawn.Add(next);
                return true;
            };
            zone.Watches.Clear();
            zone.Watched.Clear();
            zone.Drawn.Clear();
            foreach (var client in _clients ?? [])
            {
                if (client.Zone == zone)
                    client.IsLive = false;
            }
            if (!isNew)
                return;
            for (var i = 0; i < Coins; i++)
            {
                var x = (zone.At.X * SideCells) - (SideCells / 2) + _random.Next(SideCells);
                var coin = new Block
                {
                    Key = (zone.At.X * 1_000) + i + 1,
                    X = x,
                    Z = AnyCell().Z,
                };
                Assert.Equal(RefusalCode.None, zone.Transactor.Run("mint", coin, default, _now).Code);
            }
            Persist(zone, fails: false);
        }

        private static void Persist(Zone zone, bool fails)
        {
            if (zone.Transactor.Journal.TakeGroup() is { } group)
            {
                if (fails)
                {
                    zone.Transactor.Journal.Failed(group, "full");
                    // The crash may have lost the neighbours' updates.
                    zone.Watched.Clear();
                }
                else
                {
                    zone.Store.Append(group.Number, group.Bytes.Span);
                    zone.Transactor.Journal.Persisted(group);
                }
            }
            zone.Transactor.Replicator.Flush();
        }

        private void SendCall(Client client, bool onlyAgain = false)
        {
            Read(client);
            if (!client.IsLive && !Connect(client))
                return;
            if (client.Waiting is null)
            {
                if (onlyAgain)
                    return;
                var request = ++client.Request;
                client.Waiting =
                    _random.Next(2) == 0
                        ? new CallRequest
                        {
                            Request = request,
                            Reducer = "take",
                            Arguments = new TakeBlock { Key = Any(client.Zone) }.ToArray(),
                        }
                        : new CallRequest
                        {
                            Request = request,
                            Reducer = "drop",
                            Arguments = new PutBlock
                            {
                                Key = (long)(_random.NextUInt64() >> 1),
                                X = AnyCell().X,
                                Z = AnyCell().Z,
                            }.ToArray(),
                        };
            }
            client.Zone.Transactor.Calls.Submit(client.Session, client.Waiting.ToArray(), _now);
            foreach (var next in client.Zone.Drawn.ToArray())
                client.Zone.Transactor.Zone!.Players.Depart(client.Peer, next, _now);
            client.Zone.Drawn.Clear();
            Read(client);
        }

        private long Any(Zone zone)
        {
            var coins = zone.Transactor.Db.Table(_game.Coins);
            return coins.Count == 0 ? 1 : coins.Rows.ElementAt(_random.Next(coins.Count)).Key;
        }

        /// <summary>Processes a client's call results and redirects.</summary>
        private static void Read(Client client)
        {
            foreach (var (session, kind, payload) in client.Zone.Output.Sent)
            {
                if (session != client.Session || kind != Kind.CallResult)
                    continue;
                CallResult.TryRead(payload, out var result);
                if (result!.Request != client.Waiting?.Request || result.Code == RefusalCode.StorageUnavailable)
                    continue;
                // A session that has been handed off cannot run calls.
                if (result.Code == RefusalCode.Unauthenticated)
                    continue;
                if (result.Transaction != 0)
                    client.Coins += client.Waiting.Reducer == "take" ? 1 : -1;
                client.Waiting = null;
            }
            client.Zone.Output.Sent.RemoveAll(message => message.Session == client.Session);
            if (client.IsLive && client.Zone.Transactor.Sessions.PeerOf(client.Session) is null)
                client.IsLive = false;
        }

        /// <summary>Follows the player from zone to zone, as a client follows the server's redirects.</summary>
        private bool Connect(Client client)
        {
            var location = client.Zone.Transactor.Zone!.Players.WhereIs(client.Peer);
            if (location is { Handoff.Length: > 0 })
                return false;
            if (location is null ? client.Zone.At != default : location.Value.Zone.Length > 0)
            {
                client.Zone = location is null ? _zones[0] : Find(location.Value.Zone);
                client.Crossings++;
                return false;
            }
            var opening = client.Zone.Transactor.Sessions.Open(client.Peer, client.Session, _now);
            if (opening.Code != RefusalCode.None)
                return false;
            if (!opening.SameSession)
            {
                // A call in flight may or may not have run, so the player checks the current state.
                client.Request = 0;
                client.Waiting = null;
                client.Coins = client.Zone.Transactor.Db.Table(_game.Purses).Find(client.Peer)?.Coins ?? 0;
            }
            client.Session = opening.Session;
            return client.IsLive = true;
        }

        private void Walk(Client client)
        {
            if (!client.IsLive)
                return;
            var to = client.Zone.Map.Of(AnyCell());
            if (to != client.Zone.At)
                client.Zone.Transactor.Zone!.Players.Depart(client.Peer, to, _now);
        }

        /// <summary>
        /// Delivers durable handoffs to the next zone. Some handoffs and some acknowledgements get lost.
        /// </summary>
        private void Deliver(Zone zone, bool loses = true)
        {
            foreach (var player in zone.Transactor.Zone!.Players.InTransit.ToArray())
            {
                var location = zone.Transactor.Zone!.Players.WhereIs(player)!.Value;
                // A handoff that is not durable may still be rolled back.
                if (zone.Transactor.DurableTransaction < zone.Transactor.Transaction || (loses && _random.Next(3) == 0))
                    continue;
                var next = Find(location.Zone);
                // The zone is full for a moment, and then another copy of the handoff comes.
                if (loses && _random.Next(5) == 0)
                    next.Transactor.Zone!.Players.Reject(player, location.Number, zone.At, _now);
                var outcome = next.Transactor.Zone!.Players.Arrive(location.Handoff, location.Number, _now);
                if (outcome.Code == RefusalCode.Rejected)
                {
                    Persist(next, fails: false);
                    if (!loses || _random.Next(2) == 0)
                    {
                        Assert.Equal(
                            RefusalCode.None,
                            zone.Transactor.Zone!.Players.Arrive(location.Handoff, location.Number + 1, _now).Code
                        );
                    }
                    _rejected++;
                    continue;
                }
                Assert.Equal(RefusalCode.None, outcome.Code);
                Persist(next, loses && _random.Next(10) == 0);
                Persist(next, fails: false);
                var hasArrived =
                    next.Transactor.Zone!.Players.WhereIs(player) is { } there && there.Number >= location.Number;
                if (
                    hasArrived
                    && next.Transactor.DurableTransaction >= outcome.Transaction
                    && !(loses && _random.Next(3) == 0)
                )
                {
                    zone.Transactor.Zone!.Players.Delivered(player, location.Number, _now);
                }
            }
        }

        /// <summary>Each zone asks its neighbours for the rows that it can see.</summary>
        private void SyncBorders(Zone next, bool loses = true)
        {
            foreach (var zone in _zones.Where(zone => Math.Abs(zone.At.X - next.At.X) == 1))
            {
                if (!zone.Watches.TryGetValue(next, out var watch))
                    zone.Watches.Add(next, watch = zone.Transactor.Zone!.Borders.Watch(next.At, ViewCells));
                // A new neighbour needs everything.
                if (next.Watched.Add(zone))
                    watch.Restart();
                // An update stays in flight until the next call.
                if (next.Incoming.Remove(zone, out var earlier))
                    next.Transactor.Zone!.Borders.Apply(earlier, zone.At, _now);
                PeerId[] players = [.. _clients.Select(client => client.Peer).Where(peer => IsHome(zone, peer))];
                if (watch.Take(players) is not { } update)
                    continue;
                if (loses && _random.Next(4) == 0)
                    watch.Restart();
                else
                    next.Incoming.Add(zone, update);
            }
        }

        public sealed class Zone
        {
            public required ZoneId At { get; init; }

            public ZoneMap Map => Transactor.Zone!.Map;

            public Dictionary<Zone, BorderNews> Incoming { get; } = [];

            public MemoryStore Store { get; } = new();

            public Output Output { get; } = new();

            public Transactor Transactor { get; set; } = null!;

            public Dictionary<Zone, BorderWatch> Watches { get; } = [];

            public HashSet<Zone> Watched { get; } = [];

            public List<ZoneId> Drawn { get; } = [];
        }

        private sealed class Client
        {
            public required PeerId Peer { get; init; }

            public Zone Zone { get; set; } = null!;

            public ulong Session { get; set; }

            public bool IsLive { get; set; }

            public uint Request { get; set; }

            public CallRequest? Waiting { get; set; }

            public int Coins { get; set; }

            public int Crossings { get; set; }
        }
    }
}
