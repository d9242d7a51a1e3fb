using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>One helper's right to answer one task until a time.</summary>
internal sealed class Lease(ulong token, HelperEntry helper, TaskEntry task, long grantedUs)
{
    public ulong Token => token;
    public HelperEntry Helper => helper;
    public TaskEntry Task => task;
    public long GrantedUs => grantedUs;
    public required FailoverLevel Level { get; init; }
    public required double PredictedUs { get; init; }

    /// <summary>The part of the predicted time in which the task waits for a slot.</summary>
    public required double WaitUs { get; init; }
    public long ExpiresUs { get; set; } = task.LeasesEndUs;

    public Receipt Refusal(WorkVerdict verdict, string reason) =>
        new(token, task.Kernel.Manifest.Hash, verdict, 0, 0, reason);
}

/// <summary>Grants and ends leases. Whenever one ends, its task is woken.</summary>
/// <remarks>
/// A result counts only under its active lease (Gray and Cheriton, 1989). The token has 63 random bits, and belongs to
/// one connection. Ended leases are remembered for a while, to tell a late helper what has happened.
/// </remarks>
internal sealed class Leases(TaskTable tasks, Reputations reputations, Random random)
{
    private const int EndedMax = 16_384;

    private readonly Dictionary<ulong, Lease> _active = [];
    private readonly Dictionary<ulong, (HelperEntry Helper, Receipt Refusal)> _ended = [];
    private readonly Queue<ulong> _endedOrder = new();

    public void Grant(TaskEntry task, HelperEntry helper, long nowUs)
    {
        ulong token;
        do token = (ulong)random.NextInt64(long.MaxValue) + 1;
        while (_active.ContainsKey(token) || _ended.ContainsKey(token));

        var (predictedUs, waitUs, _) = helper.Predict(task, nowUs);
        var lease = new Lease(token, helper, task, nowUs)
        {
            Level =
                helper.Profile.Tier == HelperTier.Cloud ? FailoverLevel.Cloud
                : task.TriedHelpers.Count == 0 ? FailoverLevel.Peer
                : FailoverLevel.AnotherPeer,
            PredictedUs = predictedUs,
            WaitUs = waitUs,
        };
        _active.Add(token, lease);
        task.Leases.Add(lease);
        task.TriedHelpers.Add(helper.Profile);
        helper.Leases.Add(lease);
        helper.LeasedFuel += task.FuelExpected;
        helper.Load = helper.Load.Plus(helper.LoadOf(task.Kernel, task.FuelExpected), nowUs);
        helper.Owner.RecordOf(task.Kernel).Speed.LeasedAtUs = nowUs;

        var manifest = task.Kernel.Manifest;
        helper.Link!.Assign(
            new WorkAssign
            {
                Lease = token,
                Kernel = manifest.Hash.ToArray(),
                Shared = task.Block?.Hash.ToArray(),
                SharedBytes = task.Block is { } block && !helper.Blocks.Contains(block.Hash) ? block.Bytes : default,
                Input = task.Input,
                RunMs = (uint)Math.Max(1, (lease.ExpiresUs - nowUs) / 1_000),
                Fuel = manifest.FuelMax,
                OutputMax = (uint)manifest.OutputBytesMax,
            }
        );
        task.Block?.AddHolder(helper);
    }

    /// <summary>Ends the lease that a helper answers. If it is not active or not that helper's, refuses it.</summary>
    public Lease? Redeem(HelperEntry helper, ulong token, long nowUs)
    {
        if (_active.TryGetValue(token, out var lease) && lease.Helper == helper)
        {
            End(lease, WorkVerdict.Refused, "the lease was already answered");
            return lease;
        }

        var isEnded = _ended.TryGetValue(token, out var ended);
        var unknown = new Receipt(token, default, WorkVerdict.Refused, 0, 0, "no such lease");
        if (lease is not null || (isEnded && ended.Helper != helper))
            reputations.RecordForged(helper, unknown with { Text = "another helper's lease" }, nowUs);
        else
            // An unknown token costs no reputation, because it may be that of a forgotten lease.
            helper.Link?.SendReceipt(isEnded ? ended.Refusal : unknown);
        return null;
    }

    public void Cancel(Lease lease, long nowUs)
    {
        if (lease.Helper.Link is not null && nowUs - lease.GrantedUs > lease.PredictedUs)
            MeasureTimeout(lease, nowUs);
        End(lease, WorkVerdict.Cancelled, "the lease was cancelled");
        lease.Helper.Link?.Cancel(lease.Token);
    }

    /// <summary>Cancels a task's leases, the newest first.</summary>
    public void CancelAll(TaskEntry task, long nowUs, int keepCount = 0)
    {
        while (task.Leases.Count > Math.Max(0, keepCount))
            Cancel(task.Leases[^1], nowUs);
    }

    public void ExpireOverdue(TaskEntry task, long nowUs)
    {
        while (task.Leases.Find(one => nowUs > one.ExpiresUs) is { } lease)
        {
            MeasureTimeout(lease, nowUs);
            End(lease, WorkVerdict.Late, "the lease has expired");
            lease.Helper.Owner.RecordTimeout(lease.GrantedUs, nowUs);
            reputations.RecordLate(lease, nowUs);
            lease.Helper.Link?.Cancel(lease.Token);
        }
    }

    private static void MeasureTimeout(Lease lease, long nowUs) =>
        lease.Helper.Owner.RecordOf(lease.Task.Kernel).Speed.MeasureTimeout(lease.GrantedUs, nowUs);

    /// <summary>The verdict and the reason are for results that arrive under this lease later.</summary>
    private void End(Lease lease, WorkVerdict verdict, string reason)
    {
        var (helper, task) = (lease.Helper, lease.Task);
        _active.Remove(lease.Token);
        task.Leases.Remove(lease);
        helper.Leases.Remove(lease);
        helper.LeasedFuel = helper.Leases.Count == 0 ? 0 : helper.LeasedFuel - task.FuelExpected;
        tasks.Wake(task);

        if (_endedOrder.Count == EndedMax)
            _ended.Remove(_endedOrder.Dequeue());
        _endedOrder.Enqueue(lease.Token);
        _ended.Add(lease.Token, (helper, lease.Refusal(verdict, reason)));
    }
}
