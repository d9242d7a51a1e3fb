using Egregore.Protocol;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

// Sessions that lose their connection and resume.
public sealed partial class ReplicationTests
{
    [Fact]
    public void A_resume_reports_only_net_changes()
    {
        var world = new World();
        var session = world.Open(1);
        var other = world.Open(2);
        var cache = Attach(world, session, 1);
        world.Settle();
        for (uint i = 1; i <= 20; i++)
        {
            Put(world, other, i, i, (int)i % 3, 0);
        }
        world.Settle();
        world.Output.Caches.Remove(session);
        world.Transactor.Sessions.Disconnected(session, world.Now);
        Put(world, other, 21, 99, 1, 1);
        world.Call(other, 22, "take-block", new TakeBlock { Key = 3 });
        Put(world, other, 23, 98, 999, 1);
        world.Settle();
        world.Output.Sent.Clear();
        var changes = new List<(long Key, bool Exists)>();
        cache.Watch(world.Game.Blocks, (before, after) => changes.Add(((before ?? after)!.Key, after is not null)));
        Assert.Equal(session, world.Connect(1, session, cache));
        world.Settle();
        Assert.Equal(Kind.Delta, Assert.Single(world.Output.Sent).Kind);
        Assert.Equal([(3L, false), (99L, true)], changes);
        Assert.Equal(20, Keys(world, cache).Count());
    }

    [Fact]
    public void Rows_that_were_lost_with_the_connection_are_sent_again()
    {
        var world = new World(motion: new TopDown());
        var session = world.Open(1);
        var cache = Attach(world, session, 1);
        LookAt(world, cell: 0);
        for (uint i = 1; i <= 20; i++)
        {
            Put(world, session, i, i, (int)i * 16, 0);
        }
        world.Settle();
        // The viewer moves, and its new rows never arrive.
        world.Output.Caches.Clear();
        LookAt(world, cell: 10);
        world.Settle();
        world.Transactor.Sessions.Disconnected(session, world.Now);
        world.Connect(1, session, cache);
        world.Settle();
        Assert.Equal(Span(4, 16), Keys(world, cache));
    }
}
