using Egregore.Kernels.Work;

namespace Egregore.Tasks.Work;

/// <summary>The unsettled tasks: their memory, their timers, the queue for helpers, and pending callbacks.</summary>
internal sealed class TaskTable
{
    public const int TasksMax = 65_536;
    public const int WaitingMax = 8_192;

    /// <summary>The size limit of all inputs and outputs, including those that wait for a pay audit.</summary>
    public const long BytesMax = 256L << 20;

    private static readonly Comparer<TaskEntry> ByPriority = Order(task => (long)task.Work.Priority);

    private readonly Dictionary<TaskId, TaskEntry> _tasks = [];
    private readonly SortedSet<TaskEntry> _timers = new(Order(task => task.DueUs));
    private readonly SortedSet<TaskEntry> _waiting = new(ByPriority);
    private readonly SortedSet<TaskEntry> _sheddable = new(Order(_ => 0));
    private readonly Queue<(Action<Settlement> Callback, Settlement Settlement)> _callbacks = new();
    private long _lastNumber;
    private long _bytes;

    public int Count => _tasks.Count;

    public long? NextDueUs => _timers.Min?.DueUs;

    /// <summary>The tasks that wait for a helper, by priority and then by age.</summary>
    public IReadOnlyCollection<TaskEntry> Waiting => _waiting;

    /// <summary>The oldest waiting cosmetic task without a result.</summary>
    public TaskEntry? FirstSheddable => _sheddable.Min;

    public TaskEntry? Find(TaskId id) => _tasks.GetValueOrDefault(id);

    /// <summary>Cosmetic tasks may fill only three quarters of each limit.</summary>
    public bool HasCapacityFor(TaskEntry task, long otherBytes)
    {
        var quarters = task.Class == VerificationClass.Cosmetic ? 3 : 4;
        return Count < TasksMax / 4 * quarters
            && _waiting.Count < WaitingMax / 4 * quarters
            && _bytes + otherBytes + task.Input.Length <= BytesMax / 4 * quarters;
    }

    public void Add(TaskEntry task)
    {
        task.Id = new TaskId(++_lastNumber);
        _tasks.Add(task.Id, task);
        _bytes += task.Input.Length;
        task.Block?.Users += 1;
        Wake(task);
    }

    public void AddAnswer(TaskEntry task, Answer answer)
    {
        task.Answers.Add(answer);
        _bytes += answer.Output.Length;
    }

    public void Remove(TaskEntry task)
    {
        task.State = TaskState.Settled;
        _tasks.Remove(task.Id);
        _timers.Remove(task);
        StopWaiting(task);
        _bytes -= task.Input.Length + task.Answers.Sum(answer => (long)answer.Output.Length);
        task.Block?.Users -= 1;
    }

    /// <summary>Schedules the task to advance before the current call of the coordinator ends.</summary>
    public void Wake(TaskEntry task) => WakeBy(task, long.MinValue);

    /// <summary>Sets the task's one timer to this time, or to the first expiry of its leases.</summary>
    public void WakeBy(TaskEntry task, long dueUs)
    {
        _timers.Remove(task);
        task.DueUs = dueUs;
        foreach (var lease in task.Leases)
            task.DueUs = Math.Min(task.DueUs, lease.ExpiresUs + 1);
        _timers.Add(task);
    }

    /// <summary>
    /// Returns a task that is due. It leaves the timers and the waiting queue until its next step adds it again.
    /// </summary>
    public TaskEntry? DequeueDue(long nowUs)
    {
        if (_timers.Min is not { } task || task.DueUs > nowUs)
            return null;
        _timers.Remove(task);
        StopWaiting(task);
        return task;
    }

    public void Wait(TaskEntry task)
    {
        _waiting.Add(task);
        if (task is { Class: VerificationClass.Cosmetic, State: TaskState.Open })
            _sheddable.Add(task);
    }

    public void StopWaiting(TaskEntry task)
    {
        if (_waiting.Remove(task))
            _sheddable.Remove(task);
    }

    public void Report(TaskEntry task, Settlement settlement)
    {
        if (task.Work.OnSettled is { } callback)
            _callbacks.Enqueue((callback, settlement));
    }

    public bool RunNextCallback()
    {
        if (!_callbacks.TryDequeue(out var next))
            return false;
        next.Callback(next.Settlement);
        return true;
    }

    private static Comparer<TaskEntry> Order(Func<TaskEntry, long> key) =>
        Comparer<TaskEntry>.Create((a, b) => (key(a), a.Id.Number).CompareTo((key(b), b.Id.Number)));
}
