using System.Collections.Concurrent;
using Egregore.Authority.Loop;
using Egregore.Server.Hosting;
using Egregore.World;

namespace Egregore.Storage.KillTarget;

/// <summary>The smallest program on truth's thread: runs what was posted, and ticks.</summary>
internal sealed class Inbox(Truth truth) : ITruthWork
{
    private readonly ConcurrentQueue<Action<Truth, long>> _posted = new();
    private volatile TaskCompletionSource _ticked = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The host that runs this; set before the first post.</summary>
    public TruthHost? Host { get; set; }

    public bool IsStopped { get; private set; }

    public int RestTicks { get; set; }

    /// <summary>Completes with the next tick.</summary>
    public Task NextTickAsync() => _ticked.Task;

    /// <summary>A host with an inbox, started.</summary>
    public static (TruthHost Host, Inbox Inbox) Start(
        Truth truth,
        World.Journal.IJournalStore store,
        TruthHostOptions options
    )
    {
        var inbox = new Inbox(truth);
        var host = new TruthHost(truth, store, inbox, options, TimeProvider.System, HostThreads.Dedicated());
        inbox.Host = host;
        host.Start();
        return (host, inbox);
    }

    public void Post(Action<Truth, long> work)
    {
        _posted.Enqueue(work);
        Host!.Wake();
    }

    public Task<T> InvokeAsync<T>(Func<Truth, long, T> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post((truth, now) => done.SetResult(work(truth, now)));
        return done.Task;
    }

    public void Take(long nowMs)
    {
        while (_posted.TryDequeue(out var work))
        {
            work(truth, nowMs);
        }
    }

    public void Tick(long tick, long nowMs)
    {
        var ticked = _ticked;
        _ticked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        truth.Tick(nowMs);
        truth.Replicator.Flush();
        ticked.SetResult();
    }

    public void EndTurn() { }

    public void Committed(GroupCommit commit) { }

    public void Stopped() => IsStopped = true;

    public void Faulted(Exception exception) => Environment.FailFast("truth's thread ended", exception);
}
