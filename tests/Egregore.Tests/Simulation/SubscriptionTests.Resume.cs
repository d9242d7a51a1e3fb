using Egregore.Wire;
using Egregore.World.Client;
using Egregore.World.Journal;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

// Sessions that lose their connection and resume.
public sealed partial class SubscriptionTests
{
    [Fact]
    public void Resuming_sends_one_batch_of_what_changed()
    {
        var world = new World();
        var session = world.Open(1);
        var other = world.Open(2);
        var cache = Attach(world, session, 1);
        Area(world, cache, session, 1, 0, 0, 1);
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
        var opening = world.Transactor.Sessions.Open(new PeerId(1, 1), session, cache.Transaction, world.Now);
        Assert.True(opening.Resumed);
        world.Output.Caches[session] = cache;
        foreach ((var kind, var payload) in cache.Connected(opening.SameSession, opening.Resumed))
        {
            Assert.Equal(Kind.Subscribe, kind);
            world.Transactor.Replicator.Subscribe(session, payload);
        }
        world.Settle();
        Assert.Equal(VerifyError.None, Delta.TryRead(Assert.Single(world.Output.Sent).Payload, out var delta));
        Assert.Equal(1, delta!.Tables.Sum(table => table.Upserts.Length));
        Assert.Equal(1, delta.Tables.Sum(table => table.Deletes.Length));
        Assert.Equal(20, Keys(world, cache).Count());
    }

    [Fact]
    public void Initial_rows_that_were_lost_with_the_connection_are_sent_again()
    {
        var world = new World();
        var session = world.Open(1);
        var cache = Attach(world, session, 1);
        Area(world, cache, session, 1, 0, 0, 1);
        for (uint i = 1; i <= 20; i++)
        {
            Put(world, session, i, i, (int)i * 16, 0);
        }
        world.Settle();
        // The area moves, and its new rows never arrive.
        world.Output.Caches.Clear();
        Area(world, cache, session, 1, 10, 0, 1);
        world.Settle();
        world.Transactor.Sessions.Disconnected(session, world.Now);
        var opening = world.Transactor.Sessions.Open(new PeerId(1, 1), session, cache.Transaction, world.Now);
        world.Output.Caches[session] = cache;
        foreach ((_, var payload) in cache.Connected(opening.SameSession, opening.Resumed))
        {
            world.Transactor.Replicator.Subscribe(session, payload);
        }
        world.Settle();
        Assert.Equal([9L, 10L, 11L], Keys(world, cache));
    }
}
