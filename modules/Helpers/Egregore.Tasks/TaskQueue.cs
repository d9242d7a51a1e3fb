using System.Collections.Concurrent;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Tasks;

/// <summary>
/// Runs tasks for a <see cref="WorldModule"/>. Unlike those of <c>ctx.Compute</c>, they are not stored, and end with
/// the world. They reach players' machines only if <see cref="ComputeTask{TResult}.IsSecret"/> is false.
/// </summary>
/// <remarks>For the world's thread only. Call <see cref="Poll"/> from the module's own <c>Poll</c>.</remarks>
public sealed class TaskQueue : IDisposable
{
    private readonly IWorldModuleContext _world;
    private readonly IWorkService _host;
    private readonly Dictionary<long, (TaskRun Run, Action<TaskReport> Handle)> _pending = [];
    private readonly ConcurrentQueue<(long Id, TaskReport Report)> _reports = new();
    private long _lastId;

    /// <param name="world">The module's world, which is woken for each result.</param>
    /// <exception cref="EgregoreEnvironmentException">The server has no helpers module.</exception>
    public TaskQueue(IWorldModuleContext world)
    {
        _world = world;
        _host =
            world.Services.GetService(typeof(IWorkService)) as IWorkService
            ?? throw new EgregoreEnvironmentException($"A module needs tasks, but {TaskRun.NoHost}.");
    }

    /// <summary>The number of tasks without a final result.</summary>
    public int Count => _pending.Count;

    /// <summary>The number of helpers that are connected to the server.</summary>
    public int HelperCount => _host.HelperCount;

    /// <summary>Whether a world's server has the helpers module, without which no queue can be created.</summary>
    public static bool IsAvailable(IWorldModuleContext world) =>
        world.Services.GetService(typeof(IWorkService)) is not null;

    /// <summary>Starts a task.</summary>
    /// <param name="task">Its bytes must not change until it has ended.</param>
    /// <param name="done">Gets the final result, once, from <see cref="Poll"/>.</param>
    /// <param name="payer">The player whose allowance pays for it. Default: the world pays.</param>
    /// <param name="early">
    /// Gets a helper's answer as soon as it has passed the kernel's check, about half a second before it is final. It
    /// is not called for a critical task, for a kernel without a check, or if the first result is final.
    /// </param>
    /// <returns>The task's id, for <see cref="Cancel"/>.</returns>
    public long Submit<TResult>(
        ComputeTask<TResult> task,
        Action<TaskResult<TResult>> done,
        PeerId payer = default,
        Action<TResult>? early = null
    )
        where TResult : ITaskResult<TResult>
    {
        var id = ++_lastId;
        var run = new TaskRun(_host, report =>
        {
            if (report.IsEarly && (early is null || TResult.Kernel.Manifest.Invariant is null))
                return;
            _reports.Enqueue((id, report));
            _world.Wake();
        });
        run.Start(task, payer, _world.Name);
        _pending.Add(id, (run, Handle));
        return id;

        void Handle(TaskReport report)
        {
            var result = new TaskResult<TResult>(task, report);
            if (report.IsEarly)
                early!(result.Value);
            else
                done(result);
        }
    }

    /// <summary>Cancels a task, unless it has ended. Its callbacks are not called any more.</summary>
    public void Cancel(long id)
    {
        if (_pending.Remove(id, out var pending))
            pending.Run.Cancel();
    }

    /// <summary>Calls the callbacks of new results. If one throws, the rest wait for the next call.</summary>
    public void Poll()
    {
        for (var left = _reports.Count; left > 0 && _reports.TryDequeue(out var next); left--)
        {
            if (!_pending.TryGetValue(next.Id, out var pending))
                continue;
            if (!next.Report.IsEarly)
                _pending.Remove(next.Id);
            try
            {
                pending.Handle(next.Report);
            }
            catch
            {
                _world.Wake();
                throw;
            }
        }
    }

    /// <summary>Cancels all tasks. Call it from <see cref="WorldModule.Stop"/>.</summary>
    public void Dispose()
    {
        foreach (var id in _pending.Keys.ToArray())
            Cancel(id);
    }
}
