using System.Collections.Concurrent;
using Egregore.Server.Core.Loop;
using Egregore.Server.Hosting;
using Egregore.World;

namespace Egregore.Storage.KillTarget;

/// <summary>A minimal workload for a world's thread: it runs posted actions, and ticks.</summary>
internal sealed class Inbox(Transactor transactor) : ILoopWork
{
    private readonly ConcurrentQueue<Action<Transactor, long>> _posted = new();
    private volatile TaskCompletionSource _ticked = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The host that runs this; set before the first post.</summary>
    public WorldLoop? Host { get; set; }

    public bool IsStopped { get; private set; }

    public int RestTicks { get; set; }

    /// <summary>Completes with the next tick.</summary>
    public Task NextTickAsync() => _ticked.Task;

    /// <summary>Starts a host with an inbox.</summary>
    public static (WorldLoop Host, Inbox Inbox) Start(
        Transactor transactor,
        World.Journal.IJournalStore store,
        WorldLoopOptions options
    )
    {
        var inbox = new Inbox(transactor);
        var host = new WorldLoop(transactor, store, inbox, options, TimeProvider.System, HostThreads.Dedicated());
        inbox.Host = host;
        host.Start();
        return (host, inbox);
    }

    public void Post(Action<Transactor, long> work)
    {
        _posted.Enqueue(work);
        Host!.Wake();
    }

    public Task<T> InvokeAsync<T>(Func<Transactor, long, T> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post((transactor, now) => done.SetResult(work(transactor, now)));
        return done.Task;
    }

    public void Take(long nowMs)
    {
        while (_posted.TryDequeue(out var work))
        {
            work(transactor, nowMs);
        }
    }

    public void Tick(long tick, long nowMs)
    {
        var ticked = _ticked;
        _ticked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        transactor.Tick(nowMs);
        transactor.Replicator.Flush();
        ticked.SetResult();
    }

    public void EndTurn() { }

    public void Committed(GroupCommit commit) { }

    public void Stopped() => IsStopped = true;

    public void Faulted(Exception exception) => Environment.FailFast("the world's thread ended", exception);
}
