using System.Security.Cryptography;
using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Tasks.Work;

namespace Egregore.Helpers.Lend;

/// <summary>An assigned task, its shared block, and its deadline on <see cref="Environment.TickCount64"/>.</summary>
internal sealed record Lease(WorkAssign Task, ReadOnlyMemory<byte> Shared, long DeadlineMs);

/// <summary>
/// Credit-based flow control between the server and the workers. The helper parks a slot for each free worker, and the
/// server uses up a slot with each task. Workers without a duty cycle limit get a second slot, so that their next task
/// is already here when one ends.
/// </summary>
internal sealed class LeaseTable(LendOptions options, KernelStore kernels, LendStatus status, ILendView view)
{
    private const int HeldMax = 64;
    private const int TextCharsMax = 200;
    private const uint RunMsMax = 600_000;

    private readonly BlobCache _blocks = new(countMax: 48, bytesMax: 64 << 20);
    private readonly Dictionary<ulong, Lease> _leases = [];
    private readonly List<Lease> _waiting = [];
    private readonly Queue<TaskCompletionSource<Lease?>> _freeWorkers = [];
    private LendSocket? _socket;
    private int _slotsMax;
    private int _parked;
    private byte[] _heldSent = [];
    private byte[] _speedsSent = [];

    /// <summary>The reason for the current pause, or null.</summary>
    public string? Pause { get; private set; }

    public bool IsEmpty => _leases.Count == 0;

    /// <summary>Starts accepting tasks. The free workers first load the kernels that have been downloaded.</summary>
    public void Connect(LendSocket socket, int slotsMax)
    {
        (_socket, _slotsMax, _parked) = (socket, slotsMax > 0 ? slotsMax : int.MaxValue, 0);
        _heldSent = _speedsSent = [];
        while (_freeWorkers.TryDequeue(out var worker))
            worker.SetResult(null);
    }

    /// <summary>Forgets all tasks. The server reassigns them when it loses the connection.</summary>
    public void Disconnect()
    {
        _socket = null;
        foreach (var lease in _leases.Keys.ToArray())
            Cancel(lease);
    }

    /// <summary>A pause withdraws the parked slots, and lets tasks that have already arrived finish.</summary>
    public void SetPause(string? reason)
    {
        if (reason is not null && Pause is null)
        {
            _parked = 0;
            _socket?.Send(Kind.WorkPark, new WorkPark { Paused = true });
        }

        Pause = reason;
    }

    /// <exception cref="InvalidDataException">A hash has the wrong length.</exception>
    public void Assign(WorkAssign task)
    {
        if (task.Kernel.Length != KernelHash.Size || task.Shared.Length is not (0 or KernelHash.Size))
            throw new InvalidDataException("a task's hash has the wrong length");
        var wasOffered = _parked > 0 || _freeWorkers.Count > 0;
        _parked = Math.Max(0, _parked - 1);
        var shared = task.Shared.IsEmpty
            ? default
            : _blocks.GetOrAdd(KernelHash.Read(task.Shared.Span), task.SharedBytes);
        var lease = new Lease(task, shared, Environment.TickCount64 + Math.Min(task.RunMs, RunMsMax));
        if (shared.IsEmpty && !task.Shared.IsEmpty)
            Answer(task.Lease, new(WorkFault.Missing, "the shared block is not cached"));
        else if (Pause is not null || !wasOffered || !_leases.TryAdd(task.Lease, lease))
            Answer(task.Lease, new(WorkFault.Declined, Pause ?? "no free slot was offered for the task"));
        else
            _waiting.Add(lease);
        Dispatch();
    }

    /// <summary>A worker that runs the task continues until its deadline, but its result is dropped.</summary>
    public void Cancel(ulong id)
    {
        if (_leases.Remove(id, out var lease))
        {
            _waiting.Remove(lease);
            status.Cancelled++;
        }
    }

    /// <summary>Waits for a task, and runs it. It returns without one after <see cref="Connect"/>.</summary>
    public async Task RunNextAsync(Func<Lease, Task> run, CancellationToken stop)
    {
        var next = new TaskCompletionSource<Lease?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _freeWorkers.Enqueue(next);
        Dispatch();
        if (await next.Task.WaitAsync(stop) is not { } lease)
            return;
        try
        {
            await run(lease);
        }
        finally
        {
            status.BusyWorkers--;
        }
    }

    /// <summary>False if the task has been cancelled or answered.</summary>
    public bool IsOpen(Lease lease) => ReferenceEquals(_leases.GetValueOrDefault(lease.Task.Lease), lease);

    /// <summary>Answers a task, if it is still open.</summary>
    public void Complete(Lease lease, WorkerRun run)
    {
        if (!IsOpen(lease))
            return;
        _leases.Remove(lease.Task.Lease);
        _waiting.Remove(lease);
        Answer(lease.Task.Lease, Environment.TickCount64 > lease.DeadlineMs ? WorkerRun.TooLate : run);
    }

    /// <summary>Abandons the tasks that have missed their deadline. Call it regularly.</summary>
    public void Tick()
    {
        foreach (var lease in _leases.Values.Where(lease => Environment.TickCount64 > lease.DeadlineMs).ToArray())
            Complete(lease, WorkerRun.TooLate);
        Dispatch();
    }

    public void DeclineAll()
    {
        foreach (var lease in _leases.Values.ToArray())
            Complete(lease, new(WorkFault.Declined, "the helper is leaving"));
    }

    /// <summary>The message repeats a list only if it has changed.</summary>
    private static ReadOnlyMemory<byte> IfChanged(ref byte[] sent, byte[] bytes) =>
        sent.AsSpan().SequenceEqual(bytes) ? default(ReadOnlyMemory<byte>) : sent = bytes;

    /// <summary>Hands waiting tasks to free workers, and parks the slots that are left.</summary>
    private void Dispatch()
    {
        for (; _waiting.Count > 0 && _freeWorkers.TryDequeue(out var worker); _waiting.RemoveAt(0))
        {
            status.BusyWorkers++;
            worker.SetResult(_waiting[0]);
        }

        var free = status.FreeWorkers = _freeWorkers.Count;
        var room = (options.Share < 1 ? free : (2 * free) + status.BusyWorkers) - _waiting.Count;
        var slots = Math.Min(room, _slotsMax) - _parked;
        if (_socket is null || Pause is not null || slots <= 0)
            return;
        _parked += slots;
        var own = options.GameKernels.Select(kernel => KernelHash.Read(kernel.Id.Span));
        var held = kernels.Held.Concat(_blocks.Hashes).Concat(own).TakeLast(HeldMax).SelectMany(hash => hash.ToArray());
        var speeds = kernels.FuelPerMs.SelectMany(one => one.Key.ToArray().Concat(BitConverter.GetBytes(one.Value)));
        var park = new WorkPark
        {
            Slots = (ushort)slots,
            Held = IfChanged(ref _heldSent, [.. held]),
            Tried = IfChanged(ref _speedsSent, [.. speeds]),
        };
        _socket.Send(Kind.WorkPark, park);
    }

    private void Answer(ulong lease, WorkerRun run)
    {
        var text = run.Text[..Math.Min(run.Text.Length, TextCharsMax)];
        if (run.Fault == WorkFault.None)
        {
            var result = new WorkResult
            {
                Lease = lease,
                Output = run.Output,
                Fuel = run.Fuel,
                RunUs = run.RunUs,
            };
            _socket?.Send(Kind.WorkResult, result with { Hash = SHA256.HashData(run.Output.Span) });
            status.Done++;
        }
        else
        {
            var failure = new WorkFailure
            {
                Lease = lease,
                Code = run.Fault,
                Text = text,
                Fuel = run.Fuel,
            };
            _socket?.Send(Kind.WorkFailure, failure);
            status.Failed += run.Fault == WorkFault.Declined ? 0 : 1;
        }

        view.Show(new TaskEvent("task", lease, run.Fault == WorkFault.None ? "sent" : $"{run.Fault}", run.Fuel, text));
    }
}
