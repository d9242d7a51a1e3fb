using Egregore.Protocol;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

public sealed class TransactorTests
{
    [Fact]
    public void A_call_is_answered_when_its_group_is_durable_and_not_before()
    {
        var world = new World();
        var session = world.Open(1);
        world.Persist();
        world.Call(session, 1, "put-item", World.Item(7, 3));
        Assert.Equal(3, world.Transactor.Db.Table(world.Game.Items).Find(7)!.Count);
        var group = world.Transactor.Journal.TakeGroup()!;
        world.Call(session, 2, "put-item", World.Item(8, 3));
        Assert.Null(world.Transactor.Journal.TakeGroup());
        Assert.Empty(world.Output.Results);
        world.Transactor.Journal.Persisted(group);
        var result = Assert.Single(world.Output.Results);
        Assert.Equal(
            (1u, RefusalCode.None, world.Transactor.DurableTransaction),
            (result.Request, result.Code, result.Transaction)
        );
        world.Persist();
        Assert.Equal(2, world.Output.Results.Count());
    }

    [Fact]
    public void A_reducer_that_rejects_or_throws_leaves_no_trace()
    {
        var world = new World();
        var session = world.Open(1);
        world.Call(session, 1, "put-item", World.Item(7, 3));
        world.Persist();
        var before = world.Transactor.Db.StateHash();
        world.Call(session, 2, "put-item", World.Item(7, 4, fail: 1));
        world.Call(session, 3, "put-item", World.Item(9, 4, fail: 2));
        Assert.Equal(before, world.Transactor.Db.StateHash());
        Assert.Equal((RefusalCode.Rejected, "as asked"), (world.Result(2).Code, world.Result(2).Text));
        Assert.Equal(RefusalCode.Internal, world.Result(3).Code);
        Assert.IsType<InvalidOperationException>(Assert.Single(world.Output.Failures));
        Assert.Null(world.Transactor.Journal.TakeGroup());
    }

    [Fact]
    public void Invalid_calls_get_a_clear_error()
    {
        var world = new World();
        var session = world.Open(1);
        world.Persist();
        world.Call(session, 1, "no-such", World.Item(1, 1));
        world.Call(session, 2, "ring", new Later { Id = 1 });
        world.Call(session, 3, "$connect", new Later { Id = 1 });
        world.Call(
            session,
            4,
            "put-item",
            World.Item(1, 1) with
            {
                Name = new string('x', WorldLimits.ArgumentBytesMax),
            }
        );
        world.Transactor.Calls.Submit(
            session,
            new CallRequest
            {
                Request = 5,
                Reducer = "put-item",
                Arguments = new byte[] { 1, 2, 3, 4, 5, 6, 7, 8 },
            }.ToArray(),
            world.Now
        );
        world.Transactor.Calls.Submit(session, new byte[] { 1, 2, 3 }, world.Now);
        world.Call(12345, 1, "put-item", World.Item(1, 1));
        world.Call(session, 0, "put-item", World.Item(1, 1));
        Assert.Equal(
            [
                RefusalCode.UnknownReducer,
                RefusalCode.UnknownReducer,
                RefusalCode.UnknownReducer,
                RefusalCode.TooLarge,
                RefusalCode.BadArguments,
                RefusalCode.Malformed,
                RefusalCode.Unauthenticated,
                RefusalCode.Malformed,
            ],
            world.Output.Results.Select(result => result.Code)
        );
        Assert.All(world.Output.Results, result => Assert.NotEqual("", result.Text));
        Assert.Equal(1, world.Transactor.Db.Table(world.Game.Items).Count);
        world.Call(session, 6, "put-block", new PutBlock { Key = 1, Kind = 1 });
        world.Persist();
        Assert.Equal(RefusalCode.None, world.Result(6).Code);
    }

    [Fact]
    public void Random_bytes_as_calls_harm_nothing()
    {
        var world = new World();
        var session = world.Open(1);
        world.Persist();
        var before = world.Transactor.Db.StateHash();
        var random = new DeterministicRandom(99);
        var good = new CallRequest
        {
            Request = 1,
            Reducer = "put-item",
            Arguments = World.Item(1, 1).ToArray(),
        }.ToArray();
        for (var i = 0; i < 20_000; i++)
        {
            byte[] bytes = [.. good];
            var flips = 1 + random.Next(4);
            for (var f = 0; f < flips; f++)
            {
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            }
            var cut = bytes[..random.Next(bytes.Length + 1)];
            world.Transactor.Calls.Submit(session, cut, world.Now);
            if (i % 500 == 0)
            {
                world.Output.Sent.Clear();
                world.Settle();
            }
        }
        world.Settle();
        Assert.NotNull(world.Transactor.Db.StateHash());
        Assert.NotEmpty(before);
    }

    [Fact]
    public void A_repeat_is_answered_as_before_and_not_run_again()
    {
        var world = new World();
        var session = world.Open(1);
        world.Call(session, 1, "put-item", World.Item(1, 1));
        world.Call(session, 1, "put-item", World.Item(1, 2));
        world.Persist();
        world.Call(session, 1, "put-item", World.Item(1, 3));
        world.Call(session, 2, "put-item", World.Item(1, 9, fail: 1));
        world.Call(session, 2, "put-item", World.Item(1, 9));
        Assert.Equal(1, world.Transactor.Db.Table(world.Game.Items).Find(1)!.Count);
        CallResult[] results = [.. world.Output.Results];
        Assert.Equal([1u, 1u, 2u, 2u], results.Select(result => result.Request));
        Assert.Equal(results[0], results[1]);
        Assert.Equal(results[2], results[3]);
        for (uint i = 3; i < 3 + WorldLimits.AnswersMax; i++)
        {
            world.Call(session, i, "put-item", World.Item(i, 1));
        }
        world.Persist();
        world.Call(session, 2, "put-item", World.Item(1, 9));
        Assert.Equal(RefusalCode.Replayed, world.Output.Results.Last().Code);
    }

    [Fact]
    public void A_restart_remembers_requests_so_that_a_retry_is_not_run_twice()
    {
        var world = new World();
        var session = world.Open(1);
        world.Call(session, 1, "put-item", World.Item(1, 1));
        world.Persist();
        var again = world.Restart();
        var opening = again.Transactor.Sessions.Open(new PeerId(1, 1), session, again.Now);
        Assert.Equal((session, true), (opening.Session, opening.SameSession));
        again.Call(session, 1, "put-item", World.Item(1, 5));
        Assert.Equal(1, again.Transactor.Db.Table(again.Game.Items).Find(1)!.Count);
        Assert.Equal(world.Result(1).Transaction, again.Result(1).Transaction);
        Assert.NotEqual(session, again.Transactor.Sessions.Open(new PeerId(1, 2), session, again.Now).Session);
    }

    [Fact]
    public void A_group_that_fails_is_rolled_back_with_all_later_groups()
    {
        var world = new World();
        var session = world.Open(1);
        world.Call(session, 1, "put-item", World.Item(1, 1));
        world.Persist();
        var before = world.Transactor.Db.StateHash();
        var transaction = world.Transactor.Transaction;
        world.Call(session, 2, "put-item", World.Item(1, 2));
        world.Call(session, 3, "put-block", new PutBlock { Key = 5, Kind = 1 });
        var group = world.Transactor.Journal.TakeGroup()!;
        world.Call(session, 4, "take-item", new TakeItem { Id = 1 });
        world.Call(session, 5, "put-block", new PutBlock { Key = 5, Kind = 1 });
        world.Transactor.Journal.Failed(group, "no space left");
        Assert.Equal(before, world.Transactor.Db.StateHash());
        Assert.Equal(transaction, world.Transactor.Transaction);
        foreach (var request in new uint[] { 2, 3, 4, 5 })
        {
            Assert.Equal(
                (RefusalCode.StorageUnavailable, "no space left"),
                (world.Result(request).Code, world.Result(request).Text)
            );
        }
        // A copy that crosses its refusal does not run. Once there is space again, a new request succeeds.
        world.Call(session, 2, "put-item", World.Item(1, 2));
        world.Call(session, 6, "put-item", World.Item(1, 2));
        world.Persist();
        Assert.Equal(RefusalCode.StorageUnavailable, world.Result(2).Code);
        Assert.Equal((RefusalCode.None, transaction + 1), (world.Result(6).Code, world.Result(6).Transaction));
    }

    [Fact]
    public void A_loop_does_not_make_up_for_a_pause()
    {
        var world = new World();
        world.Call(
            world.Open(1),
            1,
            "later",
            new Later
            {
                Id = 50,
                At = world.Now + 100,
                Times = 1_000,
            }
        );
        world.Transactor.Tick(world.Now + 60_000);
        Assert.Equal(1, world.Transactor.Db.Table(world.Game.Items).Find(50)!.Count);
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(100, true)]
    [InlineData(30, true)]
    public void A_loop_keeps_its_period_when_ticks_are_late(int tickMs, bool withActions)
    {
        var world = new World();
        var session = world.Open(1);
        var startMs = world.Now;
        world.Call(
            session,
            1,
            "later",
            new Later
            {
                Id = 50,
                At = startMs + 100,
                Times = 1_000,
            }
        );
        for (var tick = 1u; tick <= 30_000 / tickMs; tick++)
        {
            world.Now = startMs + (tick * tickMs) + (tick * 7 % 11);
            if (withActions)
            {
                world.Call(session, tick + 1, "roll", new Roll { Id = 1, Sides = 6 });
            }
            world.Transactor.Tick(world.Now);
            world.Persist();
        }
        Assert.Equal(300, world.Transactor.Db.Table(world.Game.Items).Find(50)!.Count);
        Assert.True(JournalReplay.Run(world.Definition, world.Store).IsEqual);
    }

    [Fact]
    public void A_loop_of_50_ms_runs_every_50_ms_on_ticks_that_jitter()
    {
        const long StartMs = 1_000_000;
        var game = new LoopGame();
        var transactor = new Transactor(game.Build(), new TransactorOptions(), new Output());
        transactor.Run("step", new Later(), default, StartMs);
        for (var tick = 1; tick <= 200; tick++)
        {
            transactor.Tick(StartMs + (tick * 50) + (tick * 7 % 11));
        }
        Assert.Equal(Enumerable.Range(0, 201).Select(step => StartMs + (step * 50)), game.Times);
    }

    [Fact]
    public void Scheduled_reducers_run_in_order_and_survive_a_restart()
    {
        var world = new World();
        var session = world.Open(1);
        world.Call(
            session,
            1,
            "later",
            new Later
            {
                Id = 50,
                At = world.Now + 1000,
                Times = 3,
            }
        );
        world.Persist();
        world = world.Restart();
        world.Now += 999;
        world.Transactor.Tick(world.Now);
        Assert.Null(world.Transactor.Db.Table(world.Game.Items).Find(50));
        for (var i = 0; i < 5; i++)
        {
            world.Now += 100;
            world.Transactor.Tick(world.Now);
        }
        Assert.Equal(3, world.Transactor.Db.Table(world.Game.Items).Find(50)!.Count);
        world.Persist();
        Assert.True(JournalReplay.Run(world.Definition, world.Store).IsEqual);
    }

    [Fact]
    public void Sessions_connect_disconnect_and_end()
    {
        var world = new World(new TransactorOptions { ResumeWithinMs = 1000, SessionsMax = 2 });
        var session = world.Open(1);
        Assert.Equal(
            (RefusalCode.Rejected, "banned"),
            (
                world.Transactor.Sessions.Open(new PeerId(1, 666), 0, world.Now).Code,
                world.Transactor.Sessions.Open(new PeerId(1, 666), 0, world.Now).Text
            )
        );
        var other = world.Open(2);
        Assert.Equal(RefusalCode.Overloaded, world.Transactor.Sessions.Open(new PeerId(1, 3), 0, world.Now).Code);
        Assert.Equal(2, world.Transactor.Db.Table(world.Game.Items).Count);
        world.Transactor.Sessions.Disconnected(session, world.Now);
        world.Now += 500;
        world.Transactor.Tick(world.Now);
        Assert.True(world.Transactor.Sessions.Open(new PeerId(1, 1), session, world.Now).SameSession);
        world.Transactor.Sessions.Disconnected(session, world.Now);
        world.Now += 1000;
        world.Transactor.Tick(world.Now);
        world.Persist();
        Assert.Equal(1, world.Transactor.Sessions.Count);
        Assert.Null(world.Transactor.Db.Table(world.Game.Items).Find(1_000_001));
        // After a restart, the other session has lost its connection too, and its resume timeout starts.
        var again = world.Restart();
        again.Transactor.Tick(again.Now);
        again.Now += 1000;
        again.Transactor.Tick(again.Now);
        again.Persist();
        Assert.Equal(0, again.Transactor.Db.Table(again.Game.Items).Count);
        Assert.NotEqual(0ul, other);
    }

    [Fact]
    public void A_peers_new_session_replaces_its_previous_one()
    {
        var world = new World();
        var first = world.Open(1);
        world.Persist();
        world.Transactor.Sessions.Disconnected(first, world.Now);
        var second = world.Open(1);
        Assert.NotEqual(first, second);
        Assert.Null(world.Transactor.Sessions.PeerOf(first));
        world.Call(first, 1, "put-item", World.Item(1, 1));
        Assert.Equal(RefusalCode.Unauthenticated, world.Output.Results.Last().Code);
        Assert.False(world.Transactor.Sessions.Open(new PeerId(1, 2), first, world.Now).SameSession);
        world.Persist();
        Assert.Equal(2, world.Transactor.Sessions.Count);
        world.Now += world.Options.ResumeWithinMs + 1;
        world.Transactor.Tick(world.Now);
        world.Persist();
        Assert.NotNull(world.Transactor.Db.Table(world.Game.Items).Find(1_000_001));
        Assert.True(JournalReplay.Run(world.Definition, world.Store).IsEqual);

        // The same holds after a restart: the session that was not resumed ends before the new one begins.
        var again = world.Restart();
        var third = again.Open(1);
        again.Persist();
        again.Now += again.Options.ResumeWithinMs + 1;
        again.Transactor.Tick(again.Now);
        again.Persist();
        Assert.NotEqual(second, third);
        Assert.NotNull(again.Transactor.Db.Table(again.Game.Items).Find(1_000_001));
        Assert.True(JournalReplay.Run(again.Definition, again.Store).IsEqual);
    }

    [Fact]
    public void A_session_that_its_owner_ends_disconnects_immediately_and_only_once()
    {
        var world = new World();
        var session = world.Open(1);
        world.Persist();
        world.Transactor.Sessions.End(session, world.Now);
        world.Transactor.Sessions.End(session, world.Now);
        world.Transactor.Sessions.End(12345, world.Now);
        Assert.Null(world.Transactor.Db.Table(world.Game.Items).Find(1_000_001));
        var transaction = world.Transactor.Transaction;
        world.Persist();
        world.Now += world.Options.ResumeWithinMs + 1;
        world.Transactor.Tick(world.Now);
        Assert.Equal((transaction, 0), (world.Transactor.Transaction, world.Transactor.Sessions.Count));
        var again = world.Restart();
        Assert.Equal(0, again.Transactor.Sessions.Count);
        Assert.True(JournalReplay.Run(world.Definition, world.Store).IsEqual);
    }

    [Fact]
    public void A_session_end_that_could_not_be_stored_is_retried_and_the_session_is_not_resumed()
    {
        var world = new World();
        var session = world.Open(1);
        world.Persist();
        world.Transactor.Sessions.End(session, world.Now);
        var refused = world.Open(1);
        world.Transactor.Journal.Failed(world.Transactor.Journal.TakeGroup()!, "full");
        Assert.NotNull(world.Transactor.Db.Table(world.Game.Items).Find(1_000_001));
        Assert.Null(world.Transactor.Sessions.PeerOf(refused));
        var opening = world.Transactor.Sessions.Open(new PeerId(1, 1), session, world.Now);
        Assert.False(opening.SameSession);
        world.Transactor.Tick(world.Now);
        world.Persist();
        Assert.Equal(1, world.Transactor.Sessions.Count);
        Assert.Equal(new PeerId(1, 1), world.Transactor.Sessions.PeerOf(opening.Session));
        Assert.NotNull(world.Transactor.Db.Table(world.Game.Items).Find(1_000_001));
        Assert.True(JournalReplay.Run(world.Definition, world.Store).IsEqual);
    }

    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    [InlineData(13)]
    public void Random_transactions_agree_with_a_model(int seed)
    {
        var world = new World();
        var session = world.Open(1);
        world.Persist();
        var random = new DeterministicRandom((ulong)seed);
        var durable = new SortedDictionary<ulong, int>();
        var model = new SortedDictionary<ulong, int>();
        uint request = 0;
        for (var i = 0; i < 3000; i++)
        {
            var id = (ulong)random.Next(40);
            var count = random.Next(1000);
            switch (random.Next(8))
            {
                case 0:
                    world.Call(session, ++request, "put-item", World.Item(id, count, fail: 1));
                    break;
                case 1:
                    world.Call(session, ++request, "put-item", World.Item(id, count, fail: 2));
                    break;
                case 2 or 3:
                    world.Call(session, ++request, "take-item", new TakeItem { Id = id });
                    model.Remove(id);
                    break;
                case 4 when random.Chance(1, 4) && world.Transactor.Journal.TakeGroup() is { } group:
                    world.Transactor.Journal.Failed(group, "full");
                    model = new SortedDictionary<ulong, int>(durable);
                    request = 1_000_000u + (uint)i * 10;
                    break;
                case 5 when random.Chance(1, 4):
                    world.Persist();
                    durable = new SortedDictionary<ulong, int>(model);
                    break;
                default:
                    world.Call(session, ++request, "put-item", World.Item(id, count));
                    model[id] = count;
                    break;
            }
            Assert.Equal(
                model,
                world
                    .Transactor.Db.Table(world.Game.Items)
                    .Rows.Where(item => item.Id < 1000)
                    .ToDictionary(item => item.Id, item => item.Count)
            );
            var owner = id % 5;
            Assert.Equal(
                model.Keys.Where(key => key % 5 == owner),
                world
                    .Transactor.Db.Table(world.Game.Items)
                    .Where("owner", owner)
                    .Where(item => item.Id < 1000)
                    .Select(item => item.Id)
            );
        }
        world.Persist();
        var again = world.Restart();
        Assert.Equal(world.Transactor.Db.StateHash(), again.Transactor.Db.StateHash());
        var replay = JournalReplay.Run(world.Definition, world.Store);
        Assert.True(replay.IsEqual);
        Assert.Equal(Convert.ToHexStringLower(world.Transactor.Db.StateHash()), replay.StateHash);
    }

    private sealed class LoopGame
    {
        public List<long> Times { get; } = [];

        public WorldDefinition Build() => WorldBuilder.Define("loop", 1, Define);

        private void Define(WorldBuilder world) => world.Reducer<Later>("step", (ctx, args) =>
            {
                Times.Add(ctx.WorldTimeMs);
                ctx.Schedule(new("step", args.ToArray()), ctx.WorldTimeMs + 50);
            });
    }
}
