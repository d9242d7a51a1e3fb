using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Server.Hosting;
using Egregore.Server.Sqlite;
using Egregore.Storage.KillTarget;
using Egregore.World;

namespace Egregore.Storage.Tests;

public sealed class WorldLoopTests
{
    [Fact]
    public async Task Many_callers_share_commits_and_everything_is_stored()
    {
        using var journal = new Journal();
        const int callers = 64;
        const int each = 50;
        long groups;
        var output = new Waiters();
        using (var store = journal.Store())
        {
            var transactor = WorldRecovery.Open(journal.Definition, store, output).Transactor;
            (var host, var inbox) = Inbox.Start(
                transactor,
                store,
                new WorldLoopOptions { SnapshotEveryBytes = 50_000 }
            );
            using var running = host;
            await Task.WhenAll(Enumerable.Range(0, callers).Select(caller => Call(inbox, output, (ulong)caller, each)));
            groups = host.Statistics.Groups;
            Assert.Null(host.Statistics.LastError);
            Assert.NotEqual(0, host.Statistics.Snapshots);
        }
        Assert.InRange(groups, 1, callers * each / 2);
        using var again = journal.Store();
        var world = WorldRecovery.Open(journal.Definition, again, new NullOutput());
        Assert.Equal(callers, world.Transactor.Db.Table(journal.Game.Counters).Count);
        Assert.All(world.Transactor.Db.Table(journal.Game.Counters).Rows, counter =>
            Assert.Equal((ulong)each, counter.Value)
        );
        Assert.True(JournalReplay.Run(journal.Definition, again).IsEqual);
    }

    [Fact]
    public void A_snapshot_is_completed_although_another_group_always_waits()
    {
        const int Rounds = 40;
        using var journal = new Journal();
        using var store = journal.Store();
        var transactor = WorldRecovery.Open(journal.Definition, store, new NullOutput()).Transactor;
        var (world, writer, inbox) = (new ManualScheduler(), new ManualScheduler(), new Inbox(transactor));
        var options = new WorldLoopOptions { SnapshotEveryBytes = 5_000 };
        using var host = new WorldLoop(transactor, store, inbox, options, TimeProvider.System, new(world, writer));
        inbox.Host = host;

        // On a busy machine, or on a thread that worlds share, the world hands over a group before each iteration of
        // the writer.
        for (var round = 0; round < Rounds; round++)
        {
            for (var call = 0; call < 8; call++)
                inbox.Post((t, now) => t.Run("add", new Add { Amount = 1, Note = "" }, new PeerId(1, 1), now));
            world.RunIteration();
            writer.RunIteration();
        }

        Assert.Equal(Rounds, host.Statistics.Groups);
        Assert.NotEqual(0, host.Statistics.Snapshots);
        Assert.True(JournalReplay.Run(journal.Definition, store).IsEqual);
    }

    [Fact]
    public async Task A_full_journal_refuses_calls_and_nothing_crashes()
    {
        using var journal = new Journal();
        var output = new Waiters();
        using var store = journal.Store(new SqliteJournalOptions { JournalSizeBytesMax = 200_000 });
        var transactor = WorldRecovery.Open(journal.Definition, store, output).Transactor;
        (var host, var inbox) = Inbox.Start(
            transactor,
            store,
            new WorldLoopOptions { SnapshotEveryBytes = long.MaxValue }
        );
        using var running = host;
        var session = await inbox.InvokeAsync((t, now) => t.Sessions.Open(new PeerId(1, 1), 0, now).Session);
        uint request = 0;
        CallResult result;
        do
        {
            result = await output.CallAsync(
                inbox,
                session,
                ++request,
                new Add
                {
                    Id = 1,
                    Amount = 1,
                    Note = new string('x', 3000),
                }
            );
        } while (result.Code == RefusalCode.None && request < 1000);
        Assert.Equal(RefusalCode.StorageUnavailable, result.Code);
        // The cause may name files, so only the log has it.
        Assert.Equal("the server cannot store changes at the moment", result.Text);
        Assert.Equal(
            request - 1,
            await inbox.InvokeAsync((t, _) => (uint)t.Db.Table(journal.Game.Counters).Find(1)!.Value)
        );
        Assert.NotNull(host.Statistics.LastError);
    }

    [Fact]
    public void Stopping_runs_the_posted_work_and_makes_it_durable()
    {
        using var journal = new Journal();
        Inbox inbox;
        using (var store = journal.Store())
        {
            var transactor = WorldRecovery.Open(journal.Definition, store, new NullOutput()).Transactor;
            inbox = new Inbox(transactor);
            using var host = new WorldLoop(
                transactor,
                store,
                inbox,
                new WorldLoopOptions { TickRateHz = 1 },
                TimeProvider.System,
                HostThreads.Dedicated()
            );
            inbox.Host = host;
            for (var i = 0; i < 100; i++)
            {
                inbox.Post(
                    (t, now) =>
                        t.Run(
                            "add",
                            new Add
                            {
                                Id = 1,
                                Amount = 1,
                                Note = "",
                            },
                            new PeerId(1, 1),
                            now
                        )
                );
            }
            host.BeginStop();
            host.Start();
            host.Stop();
            Assert.True(inbox.IsStopped);
            Assert.Equal(transactor.Transaction, transactor.DurableTransaction);
            // Waking a stopped host is not an error, because connections may still be closing.
            host.Wake();
        }
        using var again = journal.Store();
        Assert.Equal(
            100ul,
            WorldRecovery
                .Open(journal.Definition, again, new NullOutput())
                .Transactor.Db.Table(journal.Game.Counters)
                .Find(1)!
                .Value
        );
    }

    [Fact]
    public async Task An_idle_host_sleeps_until_something_happens()
    {
        using var journal = new Journal();
        using var store = journal.Store();
        var transactor = WorldRecovery.Open(journal.Definition, store, new NullOutput()).Transactor;
        (var host, var inbox) = Inbox.Start(transactor, store, new WorldLoopOptions { TickRateHz = 100 });
        using var running = host;
        // A call that arrives early in the first, slow iteration would leave the wake flag set.
        await inbox.NextTickAsync();
        inbox.RestTicks = 60_000;
        // The host sleeps after the next tick, which could end before this thread starts to wait for it.
        await await inbox.InvokeAsync((_, _) => inbox.NextTickAsync());
        var rested = inbox.NextTickAsync();
        await Task.Delay(100);
        Assert.False(rested.IsCompleted);
        await inbox.InvokeAsync((_, _) => 0);
        await rested.WaitAsync(TimeSpan.FromSeconds(20));
    }

    [Fact]
    public async Task A_ticks_writes_are_stored_without_waiting_for_the_next_iteration()
    {
        using var journal = new Journal();
        using var store = journal.Store();
        var transactor = WorldRecovery.Open(journal.Definition, store, new NullOutput()).Transactor;
        using var work = new WritesInTick(transactor);
        using var host = new WorldLoop(
            transactor,
            store,
            work,
            new WorldLoopOptions(),
            TimeProvider.System,
            HostThreads.Dedicated()
        );
        host.Start();
        await work.IterationEnding.Task.WaitAsync(TimeSpan.FromSeconds(20));
        var isStored = SpinWait.SpinUntil(() => host.Statistics.Groups == 1, TimeSpan.FromSeconds(20));
        work.Released.Set();
        Assert.True(isStored);
    }

    private static async Task Call(Inbox inbox, Waiters output, ulong caller, int count)
    {
        var session = await inbox.InvokeAsync(
            (transactor, now) => transactor.Sessions.Open(new PeerId(2, caller), 0, now).Session
        );
        for (uint i = 1; i <= count; i++)
        {
            var result = await output.CallAsync(
                inbox,
                session,
                i,
                new Add
                {
                    Id = caller + 100,
                    Amount = 1,
                    Note = "",
                }
            );
            Assert.Equal(RefusalCode.None, result.Code);
        }
    }

    /// <summary>Runs one loop, and lets the test trigger each iteration.</summary>
    private sealed class ManualScheduler : IScheduler, IScheduledLoop
    {
        public Action RunIteration { get; private set; } = null!;

        public int Price { get; set; }

        public TimeSpan Paused => default;

        public IScheduledLoop Add(Action iteration, Func<int> waitMs)
        {
            RunIteration = iteration;
            return this;
        }

        public void Join() { }

        public void Wake() { }

        public void Leave() { }

        public void WaitUntilLeft() { }

        public int TakeLoadPercent() => 0;
    }

    /// <summary>Runs a reducer in each tick, and blocks at the end of the first such iteration.</summary>
    private sealed class WritesInTick(Transactor transactor) : ILoopWork, IDisposable
    {
        private bool _hasWritten;

        public TaskCompletionSource IterationEnding { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ManualResetEventSlim Released { get; } = new();

        public void Take(long nowMs) { }

        public void Tick(long tick, long nowMs)
        {
            transactor.Run("add", new Add { Amount = 1, Note = "" }, new PeerId(1, 1), nowMs);
            _hasWritten = true;
        }

        public void EndTurn()
        {
            if (_hasWritten && IterationEnding.TrySetResult())
            {
                Released.Wait();
            }
        }

        public void Committed(GroupCommit commit) { }

        public void Stopped() { }

        public void Faulted(Exception exception) => IterationEnding.TrySetException(exception);

        public void Dispose() => Released.Dispose();
    }

    /// <summary>Gives each answer to the caller that waits for it.</summary>
    private sealed class Waiters : ITransactorOutput
    {
        private readonly System.Collections.Concurrent.ConcurrentDictionary<
            (ulong, uint),
            TaskCompletionSource<CallResult>
        > _waiting = new();

        public Task<CallResult> CallAsync(Inbox inbox, ulong session, uint request, Add arguments)
        {
            var done = new TaskCompletionSource<CallResult>(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting[(session, request)] = done;
            var action = new CallRequest
            {
                Request = request,
                Reducer = "add",
                Arguments = arguments.ToArray(),
            }.ToArray();
            inbox.Post((transactor, now) => transactor.Calls.Submit(session, action, now));
            return done.Task;
        }

        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
        {
            if (
                kind == Kind.CallResult
                && CallResult.TryRead(payload, out var result) == VerifyError.None
                && _waiting.TryRemove((session, result!.Request), out var done)
            )
            {
                done.SetResult(result);
            }
        }

        public void ReducerFailed(string reducer, Exception exception) =>
            throw new InvalidOperationException(reducer, exception);
    }
}
