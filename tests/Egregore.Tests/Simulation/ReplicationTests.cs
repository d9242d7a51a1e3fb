using Egregore.Protocol;
using Egregore.World.Client;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

// First rows, changes and ranges.
public sealed partial class ReplicationTests
{
    [Fact]
    public void First_rows_are_followed_by_changes_and_rows_that_leave_are_deleted()
    {
        var world = new World();
        var session = world.Open(1);
        var cache = Attach(world, session, 1);
        Put(world, session, 1, 10, x: 5, z: 5);
        Put(world, session, 2, 11, x: 500, z: 5);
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
    public void First_rows_include_what_the_game_wrote_when_the_player_joined()
    {
        var world = new World();
        var session = world.Open(1);
        var cache = Attach(world, session, 1);
        world.Transactor.Replicator.Flush();
        Assert.False(cache.IsLoaded);
        world.Settle();
        Assert.True(cache.IsLoaded);
        Assert.NotNull(cache.Db.Table(world.Game.Items).Find(1_000_001));
    }

    [Fact]
    public void A_viewer_that_moves_is_sent_only_the_difference()
    {
        var world = new World(motion: new TopDown());
        var session = world.Open(1);
        var cache = Attach(world, session, 1);
        for (var i = 0; i < 20; i++)
        {
            Put(world, session, (uint)i + 1, i, x: i * 16, z: 0);
        }
        LookAt(world, cell: 8);
        world.Settle();
        Assert.Equal(Span(2, 14), Keys(world, cache));
        world.Output.Sent.Clear();
        LookAt(world, cell: 9);
        world.Settle();
        Assert.Equal(Span(3, 15), Keys(world, cache));
        // The new cells, one row and one removal. All 13 rows would take more than twice as much.
        Assert.InRange(Assert.Single(world.Output.Sent).Payload.Length, 1, 30);
    }

    [Fact]
    public void Viewers_of_a_cell_get_the_very_same_bytes()
    {
        var world = new World();
        var sessions = new List<ulong>();
        for (ulong peer = 1; peer <= 3; peer++)
        {
            var session = world.Open(peer);
            sessions.Add(session);
            Attach(world, session, peer);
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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Nothing_is_sent_before_it_is_durable(bool loadsMeanwhile)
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
        if (loadsMeanwhile)
        {
            world.Connect(1, session, cache = new ClientCache(world.Definition, new PeerId(1, 1)));
        }
        world.Transactor.Replicator.Flush();
        Assert.Equal([1L], Keys(world, cache));
        world.Transactor.Journal.Failed(group, "full");
        world.Transactor.Replicator.Flush();
        Assert.Equal([1L], Keys(world, cache));
    }

    [Fact]
    public void A_large_first_load_is_applied_as_one()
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
        world.Connect(1, session, cache);
        world.Settle();
        Assert.InRange(Assert.Single(world.Output.Sent).Payload.Length, 3000 * 60, int.MaxValue);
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

    private static IEnumerable<long> Span(int first, int last) =>
        Enumerable.Range(first, last - first + 1).Select(key => (long)key);

    /// <summary>Puts all viewers into the middle of a cell on the x axis. The world needs a motion.</summary>
    private static void LookAt(World world, int cell) =>
        world.Transactor.Replicator.CameraOf = _ => Position.At((16 * cell) + 8, 8);
}
