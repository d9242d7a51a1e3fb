using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>What a helper is owed for one result. It does not refer to the task, whose bytes are then freed.</summary>
internal sealed record Earning(HelperEntry Helper, ulong Lease, KernelEntry Kernel, KernelHash Output, ulong Fuel)
{
    public long Amount => Kernel.PriceOf(Fuel);

    public Receipt Receipt(WorkVerdict verdict, string reason) =>
        new(Lease, Kernel.Manifest.Hash, verdict, 0, 0, reason);
}

/// <summary>One owner's unpaid results for one payer, with the one that will be audited.</summary>
internal sealed class PayBatch(PeerId payer, Earning first)
{
    private const int EarningBytes = 128;

    public PeerId Payer => payer;
    public long DueUs { get; set; }
    public List<Earning> Earnings { get; } = [];
    public long Amount { get; set; }
    public Earning Sample { get; set; } = first;
    public ReadOnlyMemory<byte> SampleShared { get; set; }
    public ReadOnlyMemory<byte> SampleInput { get; set; }
    public long Bytes => ((long)Earnings.Count * EarningBytes) + SampleShared.Length + SampleInput.Length;
}

/// <summary>Pays helpers. If the credits have value, it first has the server audit a sample of their results.</summary>
/// <remarks>
/// Results that the server has not computed itself collect in batches. The server recomputes one result of each, and
/// pays for all if it is right, and for none otherwise. That result is picked with a probability proportional to its
/// price (monetary unit sampling), by weighted reservoir sampling (Chao, 1982). If true results are worth T and false
/// ones claim F, the batch pays T + F with probability T / (T + F), which is T on average, even with accomplices.
/// Payers do not share a batch, or a helper could hide lies among worthless tasks that it has ordered itself.
/// </remarks>
internal sealed class Payouts(
    WorkOptions options,
    IWorkLedger ledger,
    Budgets budgets,
    Reputations reputations,
    WorkCounters counters,
    Random random
)
{
    /// <summary>A batch of this size is due at once. It still grows until its audit starts.</summary>
    public const int BatchSize = 128;

    // Full batches come first, and then the oldest.
    private readonly LinkedList<PayBatch> _queue = [];
    private readonly Dictionary<(PeerId Owner, PeerId Payer), LinkedListNode<PayBatch>> _batches = [];

    public long Bytes { get; private set; }

    public bool IsEmpty => _queue.Count == 0;

    public void Reward(Answer answer, PeerId payer, VerifiedBy by, long nowUs)
    {
        var (helper, task) = (answer.Lease!.Helper, answer.Lease.Task);
        var earning = new Earning(helper, answer.Lease.Token, task.Kernel, answer.Hash, answer.Fuel);
        if (!ledger.HasValue || options.LocalRunsMax == 0 || by == VerifiedBy.Server || earning.Amount == 0)
        {
            Pay(earning, payer, nowUs);
            return;
        }

        var key = (helper.Profile.Owner, payer);
        if (!_batches.TryGetValue(key, out var node))
            _batches[key] = node = _queue.AddLast(new PayBatch(payer, earning) { DueUs = nowUs + options.PayBatchUs });
        var batch = node.Value;
        Bytes -= batch.Bytes;
        batch.Earnings.Add(earning);
        batch.Amount = long.CreateSaturating((Int128)batch.Amount + earning.Amount);
        if (random.NextInt64(batch.Amount) < earning.Amount)
            (batch.Sample, batch.SampleShared, batch.SampleInput) = (earning, task.Shared, task.Input.ToArray());
        Bytes += batch.Bytes;

        if (batch.Earnings.Count == BatchSize)
        {
            // It inherits the first batch's time, so that a stream of full batches cannot postpone all audits.
            batch.DueUs = Math.Min(nowUs, _queue.First!.Value.DueUs);
            _queue.Remove(node);
            _queue.AddFirst(node);
        }
    }

    /// <summary>Other runs go first, unless the batch is overdue by a whole period, or memory is short.</summary>
    public PayBatch? DequeueDue(bool isServerBusy, long nowUs)
    {
        if (_queue.First?.Value is not { } batch)
            return null;
        if (nowUs < batch.DueUs + (isServerBusy ? options.PayBatchUs : 0) && Bytes < TaskTable.BytesMax / 4)
            return null;
        _queue.RemoveFirst();
        _batches.Remove((batch.Sample.Helper.Profile.Owner, batch.Payer));
        Bytes -= batch.Bytes;
        return batch;
    }

    public void MakeAllDue(long nowUs)
    {
        foreach (var batch in _queue)
            batch.DueUs = Math.Min(batch.DueUs, nowUs);
    }

    /// <summary>Without a result from the server, nothing is paid, and the helper is not penalized.</summary>
    public void EndAudit(PayBatch batch, Answer? result, long nowUs)
    {
        var hasPassed = result is not null && result.Hash == batch.Sample.Output && result.Fuel == batch.Sample.Fuel;
        var reason = result is null ? "the server could not audit its batch" : "its batch has failed the pay audit";
        foreach (var earning in batch.Earnings)
        {
            if (hasPassed)
                Pay(earning, batch.Payer, nowUs);
            else if (result is not null && earning.Lease == batch.Sample.Lease)
                reputations.RecordWrong(earning.Helper, earning.Receipt(WorkVerdict.Wrong, reason), nowUs);
            else
                earning.Helper.Link?.SendReceipt(earning.Receipt(WorkVerdict.Failed, reason));
        }
    }

    private void Pay(Earning earning, PeerId payer, long nowUs)
    {
        var (helper, kernel, fuel) = (earning.Helper, earning.Kernel.Manifest.Hash, earning.Fuel);
        var payment = new WorkPayment(helper.Profile.Owner, payer, earning.Amount, kernel, fuel);
        var paid = payment.Amount > 0 && ledger.TryPay(payment, nowUs) ? payment.Amount : 0;
        if (paid > 0)
            budgets.ChargeWorld(fuel);
        counters.Paid += paid;
        counters.FuelPaid += fuel;
        helper.Link?.SendReceipt(new Receipt(earning.Lease, kernel, WorkVerdict.Accepted, fuel, paid, null));
    }
}
