using Egregore.Kernels.Work;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Tasks.Work;

namespace Egregore.Tasks;

/// <summary>
/// Runs the tasks of a room that a player hosts, one at a time and on the room's thread. Nothing is sent or paid for.
/// </summary>
internal sealed class DeviceWork(IServiceProvider services) : IWorkService
{
    public const int QueuedMax = 512;

    // Half the speed of a slow device. The next task waits this long, which leaves the room half of the thread.
    private const ulong FuelPerMs = 500_000;

    private readonly TimeProvider _time = (TimeProvider)services.GetService(typeof(TimeProvider))!;
    private readonly Dictionary<KernelHash, Kernel> _kernels = [];
    private readonly List<(TaskId Id, WorkTask Task)> _queue = [];
    private ITimer? _next;
    private long _lastId;

    public long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public int HelperCount => 0;

    public long SendFuel => long.MaxValue;

    public IReadOnlyList<HelperEntry> FindHelpers(IGameKernel kernel, IEnumerable<PeerId> owners) => [];

    public KernelHash Use(Kernel kernel, byte[]? sample = null)
    {
        _kernels.TryAdd(kernel.Manifest.Hash, kernel);
        return kernel.Manifest.Hash;
    }

    public SubmitResult Submit(WorkTask task)
    {
        if (!_kernels.TryGetValue(task.Kernel, out var kernel))
            return new(default, TaskFailure.UnknownKernel);
        if (task.Shared.Bytes.Length + task.Input.Length > kernel.Manifest.InputBytesMax)
            return new(default, TaskFailure.TooLarge);
        if (_queue.Count == QueuedMax)
            return new(default, TaskFailure.Overloaded);
        var id = new TaskId(++_lastId);
        _queue.Insert(_queue.FindLastIndex(other => other.Task.Priority <= task.Priority) + 1, (id, task));
        _next ??= RunAfter(0);
        return new(id, TaskFailure.None);
    }

    public void Cancel(TaskId task)
    {
        if (_queue.FindIndex(queued => queued.Id == task) is >= 0 and var index)
            Dequeue(index).OnSettled?.Invoke(Settlement.Of(TaskFailure.Cancelled));
    }

    private static KernelRun Run(Kernel kernel, byte[] input)
    {
        try
        {
            return OperatingSystem.IsBrowser()
                ? BrowserSandbox.Run(kernel.Manifest, kernel.Module.Span, input)
                : NativeKernels.Run(kernel, [], input);
        }
        catch (KernelRefusedException e)
        {
            return new(WorkFault.Missing, [], 0, e.Message);
        }
    }

    private ITimer RunAfter(long delayMs) =>
        _time.CreateTimer(_ => RunNext(), null, TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);

    private void RunNext()
    {
        _next?.Dispose();
        _next = null;
        if (_queue.Count == 0)
            return;
        var task = Dequeue(0);
        var run = Run(_kernels[task.Kernel], [.. task.Shared.Bytes.Span, .. task.Input.Span]);
        _next = RunAfter(1 + (long)(run.Fuel / FuelPerMs));
        task.OnSettled?.Invoke(
            run.Fault == WorkFault.None
                ? new(TaskOutcome.Verified, run.Output, run.Fuel, VerifiedBy.Server, FailoverLevel.Server, default, 0)
                : Settlement.Of(run.Fault == WorkFault.Missing ? TaskFailure.UnknownKernel : TaskFailure.KernelRefused)
        );
    }

    private WorkTask Dequeue(int index)
    {
        var task = _queue[index].Task;
        _queue.RemoveAt(index);
        return task;
    }
}
