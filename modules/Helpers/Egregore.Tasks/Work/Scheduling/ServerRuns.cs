using Egregore.Kernels.Work;

namespace Egregore.Tasks.Work;

/// <summary>A run of a kernel on the server. Report its end with <see cref="WorkCoordinator.CompleteRun"/>.</summary>
public sealed class ServerRun
{
    internal ServerRun(KernelManifest kernel, ReadOnlyMemory<byte> shared, ReadOnlyMemory<byte> input) =>
        (Kernel, Shared, Input) = (kernel, shared, input);

    /// <summary>The kernel, with the limits of its fuel and output.</summary>
    public KernelManifest Kernel { get; }

    /// <summary>The shared block; may be empty.</summary>
    public ReadOnlyMemory<byte> Shared { get; }

    /// <summary>The input.</summary>
    public ReadOnlyMemory<byte> Input { get; }

    internal TaskEntry? Task { get; init; }
    internal PayBatch? Batch { get; init; }
    internal bool IsUrgent { get; init; }
}

/// <summary>Queues the server's own runs, and starts them as threads become free.</summary>
/// <remarks>
/// Urgent runs answer a task or decide a dispute. Routine audits go after them, and leave one thread free for them.
/// </remarks>
internal sealed class ServerRuns(int threads, Payouts payouts, WorkCounters counters, Action<ServerRun> start)
{
    public const int QueuedMax = 512;

    private readonly List<TaskEntry> _urgent = [];
    private readonly List<TaskEntry> _audits = [];
    private readonly List<ServerRun> _running = [];

    public bool IsEnabled => threads > 0;

    public bool IsIdle => _running.Count + _urgent.Count < threads;

    /// <summary>Optional audits may fill half of their queue. The rest is for results that need the server.</summary>
    public bool HasSpareCapacity => IsEnabled && _audits.Count < QueuedMax / 2;

    public bool IsAuditingPay => _running.Exists(run => run.Batch is not null);

    /// <summary>The server audits cosmetic tasks, but never answers them.</summary>
    public bool MayAnswer(TaskEntry task) => IsEnabled && task.Class != VerificationClass.Cosmetic;

    public bool CanQueue(TaskEntry task) => MayAnswer(task) && _urgent.Count < QueuedMax;

    /// <summary>The time until an urgent run that is queued now would end.</summary>
    public long EstimateUs(TaskEntry task) =>
        (long)(task.FuelExpected / task.Kernel.ServerSpeed * (1 + (_urgent.Count / Math.Max(1.0, threads))));

    /// <returns>Whether the task is queued or running now.</returns>
    public bool TryQueue(TaskEntry task, bool isUrgent)
    {
        var queue = isUrgent ? _urgent : _audits;
        if (IsEnabled && task.ServerRun == ServerRunState.None && queue.Count < QueuedMax)
        {
            task.ServerRun = ServerRunState.Queued;
            queue.Add(task);
        }

        return task.IsOnServer;
    }

    public void Dequeue(TaskEntry task)
    {
        if (task.ServerRun == ServerRunState.Queued && !_urgent.Remove(task))
            _audits.Remove(task);
    }

    /// <returns>False if it was not running.</returns>
    public bool End(ServerRun run) => _running.Remove(run);

    public void StartQueued(long nowUs)
    {
        while (_running.Count < threads && Next(nowUs) is { } run)
        {
            _running.Add(run);
            counters.ServerAudits += run.IsUrgent ? 0 : 1;
            start(run);
        }
    }

    private ServerRun? Next(long nowUs)
    {
        var mayAudit = _running.Count(run => !run.IsUrgent) < Math.Max(1, threads - 1);
        if (mayAudit && payouts.DequeueDue(isServerBusy: _urgent.Count + _audits.Count > 0, nowUs) is { } batch)
            return new(batch.Sample.Kernel.Manifest, batch.SampleShared, batch.SampleInput) { Batch = batch };

        var queue = _urgent.Count > 0 || !mayAudit ? _urgent : _audits;
        if (queue is not [var task, ..])
            return null;
        queue.RemoveAt(0);
        task.ServerRun = ServerRunState.Running;
        return new(task.Kernel.Manifest, task.Shared, task.Input) { Task = task, IsUrgent = queue == _urgent };
    }
}
