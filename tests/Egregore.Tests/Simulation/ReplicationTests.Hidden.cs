using Egregore.Protocol;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

// Owned rows and visibility rules.
public sealed partial class ReplicationTests
{
    [Fact]
    public void A_secret_is_sent_only_to_players_who_may_see_it_and_is_withdrawn()
    {
        var world = new World();
        var owner = world.Open(1);
        var other = world.Open(2);
        var mine = Attach(world, owner, 1);
        var theirs = Attach(world, other, 2);
        world.Call(
            owner,
            1,
            "put-secret",
            new PutSecret
            {
                Id = 9,
                Owner = 1,
                Text = "the hidden word",
            }
        );
        world.Settle();
        Assert.Single(mine.Db.Table(world.Game.Secrets).Rows);
        Assert.Empty(theirs.Db.Table(world.Game.Secrets).Rows);
        Assert.DoesNotContain(world.Output.Sent, message =>
            message.Session == other && message.Payload.AsSpan().IndexOf("the hidden word"u8) >= 0
        );
        world.Call(
            owner,
            2,
            "put-friend",
            new PutFriend
            {
                Id = 1,
                A = 1,
                B = 2,
            }
        );
        world.Settle();
        Assert.Single(theirs.Db.Table(world.Game.Secrets).Rows);
        world.Call(owner, 3, "put-friend", new PutFriend { Id = 1, Delete = true });
        world.Settle();
        Assert.Empty(theirs.Db.Table(world.Game.Secrets).Rows);
        world.Call(
            owner,
            4,
            "put-secret",
            new PutSecret
            {
                Id = 9,
                Owner = 2,
                Text = "given away",
            }
        );
        world.Settle();
        Assert.Empty(mine.Db.Table(world.Game.Secrets).Rows);
        Assert.Equal("given away", theirs.Db.Table(world.Game.Secrets).Find(9)!.Text);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_visibility_rule_does_not_see_changes_that_are_not_durable(bool loadsMeanwhile)
    {
        var world = new World();
        var (owner, other) = (world.Open(1), world.Open(2));
        var theirs = Attach(world, other, 2);
        world.Settle();
        var secret = new PutSecret
        {
            Id = 9,
            Owner = 1,
            Text = "the hidden word",
        };
        world.Call(owner, 1, "put-secret", secret);
        world.Persist();

        // The secret is durable, and is gone before the friendship begins.
        world.Call(owner, 2, "put-secret", secret with { Delete = true });
        world.Call(
            owner,
            3,
            "put-friend",
            new PutFriend
            {
                Id = 1,
                A = 1,
                B = 2,
            }
        );
        var state = world.Transactor.Db.StateHash();
        if (loadsMeanwhile)
        {
            world.Connect(2, other, theirs);
        }
        world.Transactor.Replicator.Flush();
        Assert.Equal(state, world.Transactor.Db.StateHash());
        world.Settle();

        Assert.Equal(
            [owner],
            world
                .Output.Sent.Where(sent => sent.Payload.AsSpan().IndexOf("hidden word"u8) >= 0)
                .Select(sent => sent.Session)
        );
    }

    [Fact]
    public void The_work_for_an_owned_row_does_not_grow_with_the_number_of_viewers()
    {
        Assert.Equal(Publish(viewers: 1), Publish(viewers: 100));

        static (int OwnerChecks, int Messages) Publish(ulong viewers)
        {
            var checks = 0;
            var definition = WorldBuilder.Define("owned", 1, world =>
            {
                var items = world.Table<Item, ulong>("item", item => item.Id).OwnedBy(OwnerOf);
                world.Reducer<Item>("put", (ctx, item) => ctx.Db.Table(items).Put(item));
            });
            var output = new Output();
            var transactor = new Transactor(definition, new TransactorOptions(), output);
            var sessions = new List<ulong>();
            for (var viewer = 1UL; viewer <= viewers; viewer++)
            {
                sessions.Add(transactor.Sessions.Open(new PeerId(1, viewer), 0, 0).Session);
            }
            Settle();
            checks = 0;
            output.Sent.Clear();

            var call = new CallRequest
            {
                Request = 1,
                Reducer = "put",
                Arguments = new Item { Id = 1, Owner = 1 }.ToArray(),
            };
            transactor.Calls.Submit(sessions[0], call.ToArray(), 0);
            Settle();
            Assert.NotEqual(0, checks);
            return (checks, output.Sent.Count);

            PeerId OwnerOf(Item item)
            {
                checks++;
                return new PeerId(1, item.Owner);
            }

            void Settle()
            {
                transactor.Journal.Persisted(transactor.Journal.TakeGroup()!);
                transactor.Replicator.Flush();
            }
        }
    }
}
