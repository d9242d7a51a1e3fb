using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>The helpers that have a free slot, and the choice of one for a task.</summary>
/// <remarks>
/// It draws a few helpers at random, and takes the least loaded one that can finish in time. This is the power of d
/// choices (Mitzenmacher, 2001), whose cost does not grow with the number of helpers. Helpers that hold the task's
/// block come first, and cloud workers last, unless two other helpers have failed. If the pay has value, any helper
/// that qualifies is as likely as another, because blocks, slots and speed are claims, and must not win money.
/// </remarks>
internal sealed class HelperPool(Random random, bool isPaid)
{
    private const int Candidates = 12;

    /// <summary>The maximum number of helpers that get a lease on one task.</summary>
    private const int HelpersPerTaskMax = 12;

    private readonly List<HelperEntry> _peers = [];
    private readonly List<HelperEntry> _cloud = [];

    public int Count => _peers.Count + _cloud.Count;

    /// <summary>A new helper starts with this load. At zero, it would get all tasks until it had caught up.</summary>
    public HelperLoad AverageLoad { get; private set; }

    /// <summary>Whether a helper may get a task, and is expected to finish it in time.</summary>
    public static bool Qualifies(HelperEntry helper, TaskEntry task, long nowUs, out double predictedUs)
    {
        (predictedUs, _, var jitterUs) = helper.Predict(task, nowUs);
        var (timeUs, profile) = (task.LeasesEndUs - nowUs, helper.Profile);
        // An acceptable delay covers jitter only: the predicted time itself must fit.
        if (predictedUs > timeUs || predictedUs + (2 * jitterUs) > timeUs + (task.Work.LateMs * 1_000.0))
            return false;
        if (profile.Owner == task.Work.Payer || (task.Work.IsSecret && profile.Tier != HelperTier.Cloud))
            return false;
        if (task.Work.Helpers?.Contains(helper) == false)
            return false;
        foreach (var (owner, _, _, range) in task.TriedHelpers)
        {
            if (owner == profile.Owner || (range != 0 && range == profile.AddressRange))
                return false;
        }

        return helper.FreeSlots > 0
            && task.TriedHelpers.Count < HelpersPerTaskMax
            && nowUs >= helper.Owner.BackoffUntilUs;
    }

    public void SetFreeSlots(HelperEntry helper, int slots)
    {
        var list = helper.Profile.Tier == HelperTier.Cloud ? _cloud : _peers;
        if (helper.FreeSlots == 0 && slots > 0)
        {
            helper.PoolIndex = list.Count;
            list.Add(helper);
        }
        else if (helper.FreeSlots > 0 && slots == 0)
        {
            list[^1].PoolIndex = helper.PoolIndex;
            list[helper.PoolIndex] = list[^1];
            list.RemoveAt(list.Count - 1);
        }

        helper.FreeSlots = slots;
    }

    /// <returns>Null if none of the candidates qualifies.</returns>
    public HelperEntry? Choose(TaskEntry task, long nowUs)
    {
        // Critical tasks and audits go to proven helpers, as long as there are any.
        var prefersProven = task.Class == VerificationClass.Critical || task.State == TaskState.Auditing;
        var (peers, cloud) = (Allowed(HelperTier.Peer) ?? _peers, Allowed(HelperTier.Cloud) ?? _cloud);
        var (first, second) = task is { State: TaskState.Open, TriedHelpers.Count: >= 2 }
            ? (cloud, peers)
            : (peers, cloud);
        return isPaid ? Draw(first) ?? Holder() ?? Draw(second) : Holder() ?? Draw(first) ?? Draw(second);

        HelperEntry? Holder() =>
            task.Block is { } block ? Best(block.Holders.Where(IsInTurn), task, prefersProven, nowUs) : null;

        // Holding the block does not change the order of failover.
        bool IsInTurn(HelperEntry holder) => isPaid || first is [] || holder.Profile.Tier == first[0].Profile.Tier;

        List<HelperEntry>? Allowed(HelperTier tier) =>
            task.Work.Helpers?.Where(helper => helper.Profile.Tier == tier && helper.FreeSlots > 0).ToList();

        HelperEntry? Draw(List<HelperEntry> list) =>
            Best(Sample(list), task, prefersProven, nowUs) ?? Best(Sample(list), task, provenOnly: false, nowUs);
    }

    private IEnumerable<HelperEntry> Sample(List<HelperEntry> list) =>
        list.Count <= Candidates ? list : Enumerable.Range(0, Candidates).Select(_ => list[random.Next(list.Count)]);

    private HelperEntry? Best(IEnumerable<HelperEntry> candidates, TaskEntry task, bool provenOnly, long nowUs)
    {
        (HelperEntry? Helper, double Score) best = (null, double.MaxValue);
        foreach (var helper in candidates)
        {
            if ((provenOnly && !helper.Owner.IsProven(task.Kernel)) || !Qualifies(helper, task, nowUs, out var timeUs))
                continue;
            var loadUs = helper.Load.At(nowUs);
            AverageLoad = new(AverageLoad.Us + ((loadUs - AverageLoad.Us) / 100), nowUs);
            // The predicted time breaks ties between idle helpers.
            var score = isPaid
                ? random.Next(int.MaxValue)
                : loadUs + helper.LoadOf(task.Kernel, task.FuelExpected) + (timeUs / 16);
            if (score < best.Score)
                best = (helper, score);
        }

        return best.Helper;
    }
}
