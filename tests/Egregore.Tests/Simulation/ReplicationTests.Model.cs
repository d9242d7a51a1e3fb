using Egregore.Protocol;
using Egregore.World.Client;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

// Random clients, each compared with a model of the rows that it should have.
public sealed partial class ReplicationTests
{
    [Theory]
    [InlineData(21)]
    [InlineData(22)]
    [InlineData(23)]
    [InlineData(24)]
    public void Caches_are_the_servers_rows_filtered_by_range_and_visibility(int seed)
    {
        var world = new World(motion: new TopDown());
        world.Output.IsRecording = false;
        var random = new DeterministicRandom((ulong)seed);
        var clients = new List<Client>();
        for (ulong peer = 1; peer <= 4; peer++)
        {
            clients.Add(new Client(world, peer));
        }
        world.Transactor.Replicator.CameraOf = peer => clients.Find(one => one.Peer == peer)?.At;
        var actor = world.Open(99);
        // A join that cannot be stored would end its session.
        world.Persist();
        uint request = 0;
        for (var step = 0; step < 1500; step++)
        {
            var client = clients[random.Next(clients.Count)];
            switch (random.Next(16))
            {
                case 0:
                    client.Jump(random);
                    break;
                case 1 or 2:
                    client.Walk(random);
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
                    Put(world, actor, ++request, random.Next(100), random.Next(400) - 200, random.Next(400) - 200);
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
    /// A client that moves, disconnects and reconnects, and tracks the rows that it should hold.
    /// </summary>
    private sealed class Client
    {
        private readonly World _world;
        private readonly ClientCache _cache;
        private readonly Dictionary<long, Block> _mirror = [];
        private ulong _session;
        private bool _connected;
        private bool _dropsIncoming;
        private int _x;
        private int _z;

        public Client(World world, ulong peer)
        {
            _world = world;
            Peer = new PeerId(1, peer);
            _cache = new ClientCache(world.Definition, Peer);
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

        public PeerId Peer { get; }

        public Position At => Position.At(_x, _z);

        /// <summary>Simulates a failing connection: the server's messages are first lost, and then it closes.</summary>
        public void Fail(DeterministicRandom random)
        {
            _dropsIncoming |= _connected && random.Chance(1, 2);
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
            if (_dropsIncoming)
            {
                Drop();
            }
            if (_connected)
            {
                return;
            }
            _dropsIncoming = false;
            _session = _world.Connect(Peer.Low, _session, _cache);
            _connected = true;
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

        public void Jump(DeterministicRandom random) => (_x, _z) = (random.Next(400) - 200, random.Next(400) - 200);

        public void Walk(DeterministicRandom random) =>
            (_x, _z) = (_x + random.Next(41) - 20, _z + random.Next(41) - 20);

        public void Check()
        {
            // A cell is dropped only 8 units beyond the range.
            var (blocks, range) = (_cache.Db.Table(_world.Game.Blocks), _world.Game.Blocks.Range);
            Equal(_world.Game.Blocks, block =>
                IsWithin(block, range) || (IsWithin(block, range + 8) && blocks.Contains(block.Key))
            );
            Equal(_world.Game.Items, _ => true);
            Equal(_world.Game.Friends, _ => true);
            Equal(_world.Game.Secrets, secret => _world.Game.SeesSecret(Peer, secret, _world.Transactor.Db));
            Assert.Equal(blocks.Rows.Select(block => block.Key), _mirror.Keys.Order());
        }

        /// <summary>Whether a block's cell reaches within a distance on both axes.</summary>
        private bool IsWithin(Block block, int units)
        {
            return IsNear(block.X, _x) && IsNear(block.Z, _z);

            bool IsNear(int at, int viewer) => at >> 4 >= (viewer - units) >> 4 && at >> 4 <= (viewer + units) >> 4;
        }

        private void Equal<TRow, TKey>(TableDefinition<TRow, TKey> table, Func<TRow, bool> wanted)
            where TRow : class, IFlatTable<TRow>
            where TKey : notnull =>
            Assert.Equal(_world.Transactor.Db.Table(table).Rows.Where(wanted), _cache.Db.Table(table).Rows);
    }
}
