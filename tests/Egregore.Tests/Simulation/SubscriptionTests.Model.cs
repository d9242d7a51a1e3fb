using Egregore.Wire;
using Egregore.World.Client;
using Egregore.World.Journal;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

// Random clients, each compared with a model of the rows that it should have.
public sealed partial class SubscriptionTests
{
    [Theory]
    [InlineData(21, 0)]
    [InlineData(22, 8)]
    [InlineData(23, 100000)]
    [InlineData(24, 200)]
    public void Caches_are_the_servers_rows_filtered_by_subscription_and_visibility(int seed, int recent)
    {
        var world = new World(new TransactorOptions { RecentChangesMax = recent });
        world.Output.IsRecording = false;
        var random = new DeterministicRandom((ulong)seed);
        var clients = new List<Client>();
        for (ulong peer = 1; peer <= 4; peer++)
        {
            clients.Add(new Client(world, peer));
        }
        var actor = world.Open(99);
        uint request = 0;
        for (var step = 0; step < 1500; step++)
        {
            var client = clients[random.Next(clients.Count)];
            switch (random.Next(16))
            {
                case 0:
                    client.SubscribeArea(random);
                    break;
                case 1:
                    client.SubscribeOther(random);
                    break;
                case 2:
                    client.Cancel(random);
                    break;
                case 3 when random.Chance(1, 3):
                    client.Fail(random);
                    break;
                case 4:
                    client.Reconnect();
                    break;
                case 5:
                    world.Call(
                        actor,
                        ++request,
                        "put-secret",
                        new PutSecret
                        {
                            Id = (ulong)random.Next(15),
                            Owner = (ulong)random.Next(5),
                            Text = $"{step}",
                            Delete = random.Chance(1, 3),
                        }
                    );
                    break;
                case 6:
                    world.Call(
                        actor,
                        ++request,
                        "put-friend",
                        new PutFriend
                        {
                            Id = (ulong)random.Next(10),
                            A = (ulong)random.Next(5),
                            B = (ulong)random.Next(5),
                            Delete = random.Chance(1, 2),
                        }
                    );
                    break;
                case 7 or 8:
                    world.Call(
                        actor,
                        ++request,
                        "put-item",
                        World.Item((ulong)random.Next(30), step) with
                        {
                            Owner = (ulong)random.Next(5),
                        }
                    );
                    break;
                case 9:
                    world.Call(actor, ++request, "take-item", new TakeItem { Id = (ulong)random.Next(30) });
                    break;
                case 10 or 11:
                    Put(world, actor, ++request, random.Next(100), random.Next(160) - 80, random.Next(160) - 80);
                    break;
                case 12:
                    world.Call(actor, ++request, "take-block", new TakeBlock { Key = random.Next(100) });
                    break;
                case 13 when random.Chance(1, 3) && world.Transactor.Journal.TakeGroup() is { } group:
                    if (random.Chance(1, 2))
                    {
                        world.Transactor.Journal.Failed(group, "full");
                        request += 1000;
                    }
                    else
                    {
                        world.Transactor.Journal.Persisted(group);
                    }
                    break;
                case 14:
                    world.Transactor.Replicator.Flush();
                    break;
                default:
                    foreach (var each in clients)
                    {
                        each.Reconnect();
                    }
                    while (world.Transactor.Journal.TakeGroup() is { } open)
                    {
                        world.Transactor.Journal.Persisted(open);
                    }
                    world.Transactor.Replicator.Flush();
                    foreach (var each in clients)
                    {
                        each.Check();
                    }
                    break;
            }
        }
    }

    /// <summary>
    /// A client that subscribes, disconnects and reconnects, and tracks the rows that it should hold.
    /// </summary>
    private sealed class Client
    {
        private readonly World _world;
        private readonly PeerId _peer;
        private readonly ClientCache _cache;
        private readonly Dictionary<uint, Subscribe> _wanted = [];
        private readonly Dictionary<long, Block> _mirror = [];
        private ulong _session;
        private bool _connected;
        private bool _dropsIncoming;
        private bool _dropsOutgoing;

        public Client(World world, ulong peer)
        {
            _world = world;
            _peer = new PeerId(1, peer);
            _cache = new ClientCache(world.Definition, _peer);
            _cache.Watch(world.Game.Blocks, (before, after) =>
            {
                Assert.Equal(before, _mirror.GetValueOrDefault((before ?? after)!.Key));
                Assert.NotEqual(before, after);
                _mirror.Remove((before ?? after)!.Key);
                if (after is not null)
                {
                    _mirror.Add(after.Key, after);
                }
            });
            Reconnect();
        }

        /// <summary>
        /// Simulates a failing connection: messages are first lost in one direction, and then it closes.
        /// </summary>
        public void Fail(DeterministicRandom random)
        {
            _dropsIncoming |= _connected && random.Chance(1, 2);
            _dropsOutgoing |= _connected && random.Chance(1, 2);
            if (_dropsIncoming)
            {
                _world.Output.Caches.Remove(_session);
            }
            if (random.Chance(1, 3))
            {
                Drop();
            }
        }

        public void Reconnect()
        {
            if (_dropsIncoming || _dropsOutgoing)
            {
                Drop();
            }
            if (_connected)
            {
                return;
            }
            _dropsIncoming = false;
            _dropsOutgoing = false;
            var opening = _world.Transactor.Sessions.Open(_peer, _session, _cache.Transaction, _world.Now);
            _session = opening.Session;
            _connected = true;
            _world.Output.Caches[_session] = _cache;
            foreach ((var kind, var payload) in _cache.Connected(opening.SameSession, opening.Resumed))
            {
                Assert.Equal(Kind.Subscribe, kind);
                Assert.Equal(RefusalCode.None, _world.Transactor.Replicator.Subscribe(_session, payload));
            }
        }

        public void Drop()
        {
            if (_connected)
            {
                _connected = false;
                _world.Output.Caches.Remove(_session);
                _world.Transactor.Sessions.Disconnected(_session, _world.Now);
            }
        }

        public void SubscribeArea(DeterministicRandom random) =>
            Want(
                new Subscribe
                {
                    Id = 1 + (uint)random.Next(3),
                    TableName = "block",
                    Area = true,
                    CellX = random.Next(8) - 4,
                    CellZ = random.Next(8) - 4,
                    Radius = (ushort)random.Next(4),
                }
            );

        public void SubscribeOther(DeterministicRandom random)
        {
            switch (random.Next(5))
            {
                case 0:
                    Want(new Subscribe { Id = 4, TableName = "item" });
                    break;
                case 1:
                    var key = new byte[8];
                    key[7] = (byte)random.Next(5);
                    Want(
                        new Subscribe
                        {
                            Id = 5,
                            TableName = "item",
                            Index = "owner",
                            Key = key,
                        }
                    );
                    break;
                case 2:
                    Want(new Subscribe { Id = 6, TableName = "block" });
                    break;
                case 3:
                    Want(new Subscribe { Id = (uint)random.Next(3) + 1, TableName = "friend" });
                    break;
                default:
                    Want(new Subscribe { Id = 7, TableName = "secret" });
                    break;
            }
        }

        public void Cancel(DeterministicRandom random)
        {
            var id = 1 + (uint)random.Next(7);
            if (_connected && _wanted.Remove(id, out var known))
            {
                var cancel = known with { Cancel = true };
                _cache.Subscriptions.Add(cancel);
                if (!_dropsOutgoing)
                {
                    _world.Subscribe(_session, cancel);
                }
            }
        }

        public void Check()
        {
            Equal(_world.Game.Blocks, block =>
                _wanted.Values.Any(want =>
                    want.TableName == "block"
                    && (
                        !want.Area
                        || new Cell(want.CellX, want.CellZ).DistanceTo(new Cell(block.X >> 4, block.Z >> 4))
                            <= want.Radius
                    )
                )
            );
            Equal(_world.Game.Items, item =>
                _wanted.Values.Any(want =>
                    want.TableName == "item" && (want.Index.Length == 0 || want.Key.Span[7] == item.Owner)
                )
            );
            Equal(_world.Game.Friends, _ => _wanted.Values.Any(want => want.TableName == "friend"));
            Equal(_world.Game.Secrets, secret =>
                _wanted.ContainsKey(7) && _world.Game.SeesSecret(_peer, secret, _world.Transactor.Db)
            );
            Assert.Equal(_cache.Db.Table(_world.Game.Blocks).Rows.Select(block => block.Key), _mirror.Keys.Order());
            Assert.Equal(0, _cache.Subscriptions.UnreadTables);
        }

        private void Want(Subscribe subscribe)
        {
            if (_connected)
            {
                _wanted[subscribe.Id] = subscribe;
                subscribe = _cache.Subscriptions.Add(subscribe);
                if (!_dropsOutgoing)
                {
                    Assert.Equal(RefusalCode.None, _world.Subscribe(_session, subscribe));
                }
            }
        }

        private void Equal<TRow, TKey>(TableDefinition<TRow, TKey> table, Func<TRow, bool> wanted)
            where TRow : class, IFlatTable<TRow>
            where TKey : notnull, IComparable<TKey> =>
            Assert.Equal(_world.Transactor.Db.Table(table).Rows.Where(wanted), _cache.Db.Table(table).Rows);
    }
}
