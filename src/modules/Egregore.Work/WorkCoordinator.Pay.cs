using Egregore.Wire;
using Egregore.Work.Verification;

namespace Egregore.Work;

// What helpers are paid, and the audits that come before it.
public sealed partial class WorkCoordinator
{
    /// <summary>Full batches first, and then the oldest. A batch grows until its audit starts.</summary>
    private readonly LinkedList<PayBatch> _unpaid = [];
    private readonly Dictionary<(OwnerEntry, PeerId Payer), LinkedListNode<PayBatch>> _batches = [];
    private long _unpaidBytes;

    /// <summary>
    /// Whether pay waits until the server has recomputed a sample of each helper's results. Set it if credits have
    /// value: bans alone deter nobody, since keys are free. It needs <see cref="WorkOptions.LocalRunsMax"/> above 0.
    /// </summary>
    public bool AuditsPay { get; init; }

    /// <summary>Before the host stops: starts the pay audits without waiting for more results.</summary>
    /// <returns>Whether all of them have ended.</returns>
    public bool FinishPayAudits(long nowUs)
    {
        foreach (var batch in _unpaid)
            batch.DueUs = Math.Min(batch.DueUs, nowUs);
        Tick(nowUs);
        return _unpaid.Count == 0 && Array.TrueForAll(_localRuns, run => run.Batch is null);
    }

    private void Reward(TaskEntry task, in Answer answer, PeerId payer, VerifiedBy by, long nowUs)
    {
        var (owner, kernel) = (answer.Owner, task.Kernel);
        var earning = new Earning(
            answer.Helper,
            answer.HelperGeneration,
            kernel,
            answer.Lease,
            answer.Fuel,
            task.World,
            payer
        );
        CountAccepted(owner, kernel, isChecked: by != VerifiedBy.Trust, nowUs);
        if (!AuditsPay || _options.LocalRunsMax == 0 || by == VerifiedBy.Truth || earning.Amount == 0)
        {
            Pay(owner, earning, nowUs);
            return;
        }

        if (!_batches.TryGetValue((owner, payer), out var node))
            _batches[(owner, payer)] = node = _unpaid.AddLast(new PayBatch(owner, nowUs + _options.PayBatchUs));
        var batch = node.Value;
        _unpaidBytes -= batch.Bytes;
        batch.Add(earning, task, answer.Hash, ref _random);
        _unpaidBytes += batch.Bytes;
        if (batch.Earnings.Count == _options.PayBatchSize)
        {
            // It takes the place of the first, so that a stream of full batches cannot renew their grace.
            batch.DueUs = Math.Min(nowUs, _unpaid.First!.Value.DueUs);
            _unpaid.Remove(node);
            _unpaid.AddFirst(node);
        }
    }

    /// <summary>Runs with deadlines go first, unless a batch is long overdue or memory is short.</summary>
    private PayBatch? TakeDueBatch(long nowUs)
    {
        if (_unpaid.First?.Value is not { } batch)
            return null;
        var graceUs = _localUrgent.Count + _localAudits.Count > 0 ? _options.PayBatchUs : 0;
        if (nowUs < batch.DueUs + graceUs && _unpaidBytes < _options.BytesMax / 4)
            return null;
        _unpaid.RemoveFirst();
        _unpaidBytes -= batch.Bytes;
        _batches.Remove((batch.Owner, batch.Sample.Earning.Payer));
        return batch;
    }

    private void EndPayAudit(PayBatch batch, bool hasPassed, long nowUs)
    {
        foreach (var earning in batch.Earnings)
        {
            var (helper, generation, kernel, lease, _, _, _) = earning;
            if (hasPassed)
                Pay(batch.Owner, earning, nowUs);
            else if (lease == batch.Sample.Earning.Lease)
                Wrong(batch.Owner, helper, generation, kernel, lease, "the audit found another result or fuel", nowUs);
            else
                RefusePay(earning, "its batch was wrong");
        }
    }

    private void RefusePay(in Earning earning, string reason)
    {
        if (Reachable(earning.Helper, earning.Generation))
            _sink.Receipt(earning.Helper.Id, new(earning.Lease, earning.Kernel.Hash, WorkVerdict.Failed, 0, 0, reason));
    }

    private void Pay(OwnerEntry owner, in Earning earning, long nowUs)
    {
        StandingVersion++;
        var (helper, generation, kernel, lease, fuel, world, payer) = earning;
        var (account, amount) = (world?.Account ?? Ledger.OperatorAccount, earning.Amount);
        if (amount > 0 && Ledger.TryPost(account, owner.Account, amount, nowUs, kernel.Hash, fuel, out var line))
        {
            if (world is not null)
            {
                world.Paid += amount;
                world.Budget.Used += fuel;
            }

            _sink.Posted(line with { Payer = payer });
        }
        else
        {
            amount = 0;
        }

        Counters.FuelPaid += fuel;
        if (Reachable(helper, generation))
            _sink.Receipt(helper.Id, new Receipt(lease, kernel.Hash, WorkVerdict.Accepted, fuel, amount, null));
    }
}
