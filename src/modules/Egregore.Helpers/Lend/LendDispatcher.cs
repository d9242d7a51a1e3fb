using System.Security.Cryptography;
using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Helpers.Lend;

/// <summary>
/// The tasks that are here: takes what the server assigns, hands it to the workers, and answers. Where workers never
/// rest, one task for each may wait, so that the next is here when one ends.
/// </summary>
internal sealed class LendDispatcher(
    IReadOnlyList<WorkerSlot> slots,
    bool slotsRest,
    BlockCache blocks,
    FreeSlots parking,
    ServerLine line,
    LendLedger ledger,
    ILendView view
)
{
    private const int LeasesMax = 128;
    private const int FaultCharsMax = 200;
    private const int BusyMs = 2_500;

    private readonly Dictionary<ulong, WorkItem> _leases = [];

    // Those of the leases that no worker has taken yet, in the order in which they came; at most one for each worker.
    private readonly List<WorkItem> _waiting = [];
    private readonly RateMeter _rate = new();
    private long _busyAtMs = long.MinValue / 2;

    /// <summary>Tasks that could be taken now.</summary>
    public int Room => slots.Count(slot => slot.State == SlotState.Free) + Ahead() - _waiting.Count;

    /// <summary>Whether nothing is leased to this helper.</summary>
    public bool IsEmpty => _leases.Count == 0;

    /// <summary>Whether it computes, or did a moment ago.</summary>
    public bool IsBusy(long nowMs) => nowMs - _busyAtMs < BusyMs || !IsEmpty;

    /// <summary>Answers a second, lately.</summary>
    public double PerSecond(long nowMs) => _rate.PerSecond(nowMs);

    /// <exception cref="InvalidDataException">It names no kernel.</exception>
    public void Assigned(WorkAssign assign)
    {
        parking.Used();
        if (assign.Kernel.Length != KernelHash.Size)
            throw new InvalidDataException("a task without a kernel");
        var shared = ReadOnlyMemory<byte>.Empty;
        var isHere = assign.Shared.IsEmpty || blocks.TryTake(assign.Shared.Span, assign.SharedBytes, out shared);
        var item = new WorkItem(assign, shared, Environment.TickCount64);
        ledger.Begin(item);
        if (!isHere)
        {
            Fail(item, WorkFault.Missing, "the shared block is not here", parkAgain: true);
        }
        else if (WhyDeclined(item) is { } why)
        {
            Fail(item, WorkFault.Declined, why, parkAgain: false);
        }
        else
        {
            _leases.Add(item.Lease, item);
            _waiting.Add(item);
        }

        RunWaiting();
        _busyAtMs = Environment.TickCount64;
    }

    public void Cancelled(ulong lease)
    {
        // A worker that runs it does so until its deadline; nobody is told what it finds.
        if (!_leases.Remove(lease))
            return;
        _waiting.RemoveAll(item => item.Lease == lease);
        ledger.CancelledOne(lease);
    }

    /// <summary>Hands waiting tasks to free workers.</summary>
    public void RunWaiting()
    {
        while (_waiting.Count > 0 && slots.Any(slot => slot.TryRun(_waiting[0])))
            _waiting.RemoveAt(0);
    }

    /// <summary>A worker has run a task.</summary>
    public void Ended(WorkItem item, WorkerRun run)
    {
        _busyAtMs = Environment.TickCount64;
        if (!_leases.TryGetValue(item.Lease, out var known) || known != item)
            return;
        if (run.Fault != WorkFault.None)
        {
            Fail(item, run.Fault, run.Text, parkAgain: false, run);
            return;
        }

        _leases.Remove(item.Lease);
        _rate.Add(Environment.TickCount64);
        var record = ledger.Ended(item.Lease, WorkFault.None, run.RunUs / 1000.0, run.Fuel, null);
        line.Send(
            Kind.WorkResult,
            new WorkResult
            {
                Lease = item.Lease,
                Output = run.Output,
                Hash = SHA256.HashData(run.Output.Span),
                Fuel = run.Fuel,
                RunUs = run.RunUs,
            }
        );
        if (record is not null)
            view.Task(record, isReceipt: false);
    }

    /// <summary>Gives back what waited too long for a worker.</summary>
    public void DropLate(long nowMs)
    {
        foreach (var item in _waiting.Where(item => nowMs > item.DeadlineMs).ToArray())
            Fail(item, WorkFault.TooLate, "no worker was free in time", parkAgain: false);
    }

    /// <summary>Gives back all that is here.</summary>
    public void DeclineAll(string why)
    {
        foreach (var item in _leases.Values.ToArray())
            Fail(item, WorkFault.Declined, why, parkAgain: false);
    }

    /// <summary>
    /// Forgets all that is here. Truth gives it to others the moment the connection is lost; answers under those leases
    /// would be refused.
    /// </summary>
    public void Forget()
    {
        foreach (var lease in _leases.Keys)
            ledger.CancelledOne(lease);
        _leases.Clear();
        _waiting.Clear();
    }

    private string? WhyDeclined(WorkItem item) =>
        parking.Pause is { } pause ? $"paused: {pause}"
        : parking.IsLeaving || _leases.Count >= LeasesMax ? "too many tasks at one time"
        : _waiting.Count >= Ahead() && slots.All(slot => slot.State != SlotState.Free) ? "no worker is free"
        : _leases.ContainsKey(item.Lease) ? "its lease is here already"
        : null;

    private int Ahead() => slotsRest ? 0 : slots.Count(slot => slot.State is SlotState.Free or SlotState.Busy);

    private void Fail(WorkItem item, WorkFault fault, string text, bool parkAgain, WorkerRun? run = null)
    {
        _leases.Remove(item.Lease);
        _waiting.Remove(item);
        line.Send(
            Kind.WorkFailure,
            new WorkFailure
            {
                Lease = item.Lease,
                Code = fault,
                Text = text[..Math.Min(text.Length, FaultCharsMax)],
                Fuel = run?.Fuel ?? 0,
                Park = (byte)(parkAgain ? parking.Again(Room) : 0),
            }
        );
        if (ledger.Ended(item.Lease, fault, (run?.RunUs ?? 0) / 1000.0, run?.Fuel ?? 0, text) is { } record)
            view.Task(record, isReceipt: false);
    }
}
