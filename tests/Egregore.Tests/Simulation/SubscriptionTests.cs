using Egregore.Wire;
using Egregore.World.Client;
using Egregore.World.Journal;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

// Initial rows, changes, areas and refusals.
public sealed partial class SubscriptionTests
{
    [Fact]
    public void Initial_rows_are_followed_by_changes_and_rows_that_leave_are_deleted()
    {
        var world = new World();
        var session = world.Open(1);
        var cache = Attach(world, session, 1);
        Put(world, session, 1, 10, x: 5, z: 5);
        Put(world, session, 2, 11, x: 500, z: 5);
        world.Settle();
        Area(world, cache, session, 1, 0, 0, 2);
        world.Settle();
        Assert.Equal([10L], Keys(world, cache));
        Put(world, session, 3, 12, x: 20, z: 20);
        world.Settle();
        Assert.Equal([10L, 12L], Keys(world, cache));
        world.Call(session, 4, "take-block", new TakeBlock { Key = 10 });
        world.Settle();
        Assert.Equal([12L], Keys(world, cache));
        Assert.Equal(world.Transactor.DurableTransaction, cache.Transaction);
    }

    [Fact]
    public void Initial_rows_include_what_the_game_wrote_when_the_player_joined()
    {
        var world = new World();
        var session = world.Open(1);
        var cache = Attach(world, session, 1);
        world.Subscribe(session, cache.Subscriptions.Add(new Subscribe { Id = 1, TableName = "item" }));
        world.Transactor.Replicator.Flush();
        Assert.False(cache.Subscriptions.IsComplete(1));
        world.Settle();
        Assert.True(cache.Subscriptions.IsComplete(1));
        Assert.NotNull(cache.Db.Table(world.Game.Items).Find(1_000_001));
    }

    [Fact]
    public void Moving_the_area_sends_only_the_difference()
    {
        var world = new World();
        var session = world.Open(1);
        var cache = Attach(world, session, 1);
        for (var i = 0; i < 20; i++)
        {
            Put(world, session, (uint)i + 1, i, x: i * 16, z: 0);
        }
        Area(world, cache, session, 1, 5, 0, 2);
        world.Settle();
        Assert.Equal([3L, 4L, 5L, 6L, 7L], Keys(world, cache));
        world.Output.Sent.Clear();
        Area(world, cache, session, 1, 6, 0, 2);
        world.Settle();
        Assert.Equal([4L, 5L, 6L, 7L, 8L], Keys(world, cache));
        Assert.Equal(VerifyError.None, Delta.TryRead(Assert.Single(world.Output.Sent).Payload, out var delta));
        var table = Assert.Single(delta!.Tables);
        Assert.Single(table.Upserts);
        Assert.Single(table.Deletes);
    }

    [Fact]
    public void Subscribers_of_a_cell_get_the_very_same_table_bytes()
    {
        var world = new World();
        var sessions = new List<ulong>();
        for (ulong peer = 1; peer <= 3; peer++)
        {
            var session = world.Open(peer);
            sessions.Add(session);
            Area(world, Attach(world, session, peer), session, 1, 0, 0, 1);
        }
        world.Settle();
        world.Output.Sent.Clear();
        Put(world, sessions[0], 1, 7, 3, 3);
        world.Settle();
        byte[][] deltas =
        [
            .. world.Output.Sent.Where(message => message.Kind == Kind.Delta).Select(message => message.Payload),
        ];
        Assert.Equal(3, deltas.Length);
        Assert.Equal(deltas[0], deltas[1]);
        Assert.Equal(deltas[0], deltas[2]);
    }

    [Fact]
    public void Nothing_is_sent_before_it_is_durable()
    {
        var world = new World();
        var session = world.Open(1);
        var cache = Attach(world, session, 1);
        Put(world, session, 1, 1, 0, 0);
        world.Settle();
        world.Call(session, 2, "take-block", new TakeBlock { Key = 1 });
        Put(world, session, 3, 2, 0, 0);
        var group = world.Transactor.Journal.TakeGroup()!;
        Put(world, session, 4, 3, 0, 0);
        Area(world, cache, session, 1, 0, 0, 1);
        world.Transactor.Replicator.Flush();
        Assert.Equal([1L], Keys(world, cache));
        world.Transactor.Journal.Failed(group, "full");
        world.Transactor.Replicator.Flush();
        Assert.Equal([1L], Keys(world, cache));
    }

    [Fact]
    public void Bad_subscriptions_get_a_clear_answer()
    {
        var world = new World(new TransactorOptions { SubscriptionsPerSessionMax = 2 });
        var session = world.Open(1);
        Assert.Equal(
            RefusalCode.UnknownTarget,
            world.Subscribe(session, new Subscribe { Id = 1, TableName = "nothing" })
        );
        Assert.Equal(
            RefusalCode.UnknownTarget,
            world.Subscribe(session, new Subscribe { Id = 1, TableName = "$scheduled" })
        );
        Assert.Equal(
            RefusalCode.Malformed,
            world.Subscribe(session, new Subscribe { Id = 70_000, TableName = "block" })
        );
        Assert.Equal(
            RefusalCode.TooLarge,
            world.Subscribe(
                session,
                new Subscribe
                {
                    Id = 1,
                    TableName = "block",
                    Area = true,
                    Radius = WorldLimits.RadiusMax + 1,
                }
            )
        );
        Assert.Equal(
            RefusalCode.BadArguments,
            world.Subscribe(
                session,
                new Subscribe
                {
                    Id = 1,
                    TableName = "item",
                    Area = true,
                }
            )
        );
        Assert.Equal(
            RefusalCode.BadArguments,
            world.Subscribe(
                session,
                new Subscribe
                {
                    Id = 1,
                    TableName = "item",
                    Index = "color",
                }
            )
        );
        Assert.Equal(
            RefusalCode.BadArguments,
            world.Subscribe(
                session,
                new Subscribe
                {
                    Id = 1,
                    TableName = "item",
                    Index = "owner",
                    Key = new byte[3],
                }
            )
        );
        Assert.Equal(RefusalCode.None, world.Subscribe(session, new Subscribe { Id = 1, TableName = "item" }));
        Assert.Equal(
            RefusalCode.None,
            world.Subscribe(
                session,
                new Subscribe
                {
                    Id = 2,
                    TableName = "block",
                    Area = true,
                    CellX = int.MaxValue,
                    CellZ = int.MinValue,
                    Radius = 3,
                }
            )
        );
        Assert.Equal(RefusalCode.Overloaded, world.Subscribe(session, new Subscribe { Id = 3, TableName = "item" }));
        Assert.Equal(8, world.Output.Sent.Count(message => message.Kind == Kind.Refusal));
        world.Settle();
    }

    [Fact]
    public void A_large_initial_batch_comes_in_several_messages_and_is_applied_as_one()
    {
        var world = new World();
        var session = world.Open(1);
        for (uint i = 1; i <= 3000; i++)
        {
            world.Call(session, i, "put-item", World.Item(i, 1) with { Name = new string('n', 60) });
        }
        world.Settle();
        var cache = Attach(world, session, 1);
        var changes = 0;
        var sizeAtFirst = -1;
        cache.Watch(world.Game.Items, (_, _) =>
        {
            changes++;
            sizeAtFirst = sizeAtFirst < 0 ? cache.Db.Table(world.Game.Items).Count : sizeAtFirst;
        });
        world.Output.Sent.Clear();
        SubscribeTable(world, cache, session, 1, "item");
        world.Settle();
        Assert.True(world.Output.Sent.Count > 3);
        Assert.All(world.Output.Sent, message => Assert.True(message.Payload.Length <= 48 * 1024));
        Assert.Equal(3001, changes);
        Assert.Equal(3001, sizeAtFirst);
    }

    private static ClientCache Attach(World world, ulong session, ulong peer)
    {
        var cache = new ClientCache(world.Definition, new PeerId(1, peer));
        world.Output.Caches[session] = cache;
        return cache;
    }

    private static void Put(World world, ulong session, uint request, long key, int x, int z) =>
        world.Call(
            session,
            request,
            "put-block",
            new PutBlock
            {
                Key = key,
                Kind = 1,
                X = x,
                Z = z,
            }
        );

    private static IEnumerable<long> Keys(World world, ClientCache cache) =>
        cache.Db.Table(world.Game.Blocks).Rows.Select(block => block.Key);

    private static void Area(World world, ClientCache cache, ulong session, uint id, int x, int z, ushort radius) =>
        Send(
            world,
            cache,
            session,
            new Subscribe
            {
                Id = id,
                TableName = "block",
                Area = true,
                CellX = x,
                CellZ = z,
                Radius = radius,
            }
        );

    private static void SubscribeTable(World world, ClientCache cache, ulong session, uint id, string table) =>
        Send(world, cache, session, new Subscribe { Id = id, TableName = table });

    private static void Send(World world, ClientCache cache, ulong session, Subscribe subscribe)
    {
        Assert.Equal(RefusalCode.None, world.Subscribe(session, cache.Subscriptions.Add(subscribe)));
    }
}
