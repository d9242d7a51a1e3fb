namespace Egregore.Tasks.Work;

/// <summary>Gets an open task its first result: from a helper, another helper, a cloud worker, or the server.</summary>
/// <remarks>
/// If a lease takes longer than 95 % of comparable ones, a second helper gets the task too. These are hedged requests
/// (Dean and Barroso, <i>The Tail at Scale</i>, 2013), and they have a budget. A lease that is so late that the task
/// would fall to the server is hedged even without one. The server takes a task over at the last moment at which it can
/// finish in time, or earlier if it is idle and no helper was found.
/// </remarks>
internal sealed class Dispatcher(
    TaskTable tasks,
    HelperPool pool,
    Leases leases,
    ServerRuns server,
    BlockStore blocks,
    WorkCounters counters,
    Random random
)
{
    /// <summary>The interval at which a step that could not be taken is tried again.</summary>
    public const long RetryUs = 10_000;

    // How many waiting tasks are considered for a free slot.
    private const int LookAhead = 8;

    // Each lease adds this fraction of a hedge to a budget, which holds at most HedgesSavedMax.
    private const double HedgeShare = 0.03;
    private const int HedgesSavedMax = 64;
    private const int HedgesPerTaskMax = 2;

    // A lease is late after this multiple of its predicted time, and half of the time until the server must start.
    private const int LateSlowness = 2;

    // The share of leases that come with a ringer.
    private const double RingerShare = 0.005;

    private double _hedgesSaved;

    /// <summary>Takes the next step of an open task.</summary>
    /// <returns>False if it has missed its deadline.</returns>
    public bool Advance(TaskEntry task, long nowUs)
    {
        // An open task's answers are traps or doubted results, which only the server can judge.
        if (task.SkipsHelpers || task.Answers.Count > 0 || nowUs >= task.DeadlineUs)
            QueueOnServer(task);
        if (nowUs >= task.DeadlineUs)
            return task.IsOnServer;

        var dueUs = task.DeadlineUs;
        if (!task.IsOnServer)
        {
            var copies = Math.Min(WorkLimits.CopiesMax, task.Quorum + task.Answers.Count);
            var needsHelper = nowUs < task.LeasesEndUs && !TryAssign(task, copies, nowUs);
            if (needsHelper)
                dueUs = Math.Min(dueUs, nowUs < task.FindByUs ? task.FindByUs : nowUs + RetryUs);
            dueUs = Math.Min(dueUs, Hedge(task, nowUs));

            var serverAtUs = LatestServerStartUs(task);
            if (nowUs >= serverAtUs || (task.Leases.Count == 0 && nowUs >= task.FindByUs && server.IsIdle))
                QueueOnServer(task);
            if (server.MayAnswer(task))
                dueUs = Math.Min(dueUs, Math.Max(serverAtUs, nowUs + RetryUs));
            if (needsHelper && !task.IsOnServer)
                tasks.Wait(task);
        }

        tasks.WakeBy(task, dueUs);
        return true;
    }

    /// <summary>Grants leases until the task has this many leases and answers in total.</summary>
    /// <returns>False if it found too few helpers.</returns>
    public bool TryAssign(TaskEntry task, int copies, long nowUs)
    {
        while (task.Leases.Count + task.Answers.Count < copies)
        {
            if (pool.Choose(task, nowUs) is not { } helper)
                return false;
            Assign(task, helper, nowUs);
        }

        return true;
    }

    /// <summary>Fills a helper's free slots with the first waiting tasks for which it qualifies.</summary>
    public void AssignWaiting(HelperEntry helper, long nowUs)
    {
        while (helper.FreeSlots > 0 && tasks.Waiting.Count > 0)
        {
            var waiting = tasks.Waiting.Take(LookAhead);
            if (waiting.FirstOrDefault(one => HelperPool.Qualifies(helper, one, nowUs, out _)) is not { } task)
                return;
            tasks.StopWaiting(task);
            Assign(task, helper, nowUs);
            tasks.Wake(task);
        }
    }

    /// <returns>When to try again.</returns>
    private long Hedge(TaskEntry task, long nowUs)
    {
        if (task.Leases is not [.., var lease] || task.Hedges == HedgesPerTaskMax)
            return long.MaxValue;
        var slowAtUs = lease.GrantedUs + (long)(lease.PredictedUs * task.Kernel.Slowness);
        var lateAtUs = Math.Max(
            lease.GrantedUs + (long)(lease.PredictedUs * LateSlowness),
            (lease.GrantedUs + LatestServerStartUs(task)) / 2
        );
        var hedgeAtUs = task.Leases.Count == 1 ? Math.Min(slowAtUs, lateAtUs) : lateAtUs;
        if (nowUs >= (_hedgesSaved >= 1 ? hedgeAtUs : lateAtUs) && pool.Choose(task, nowUs) is { } helper)
        {
            _hedgesSaved = Math.Max(0, _hedgesSaved - 1);
            task.Hedges++;
            counters.Hedges++;
            Assign(task, helper, nowUs);
        }

        return Math.Max(hedgeAtUs, nowUs + RetryUs);
    }

    private void QueueOnServer(TaskEntry task)
    {
        if (server.MayAnswer(task))
            server.TryQueue(task, isUrgent: true);
    }

    private long LatestServerStartUs(TaskEntry task)
    {
        var areProven = task.Leases.TrueForAll(lease => lease.Helper.Owner.IsProven(task.Kernel));
        return task.LeasesEndUs - Math.Max(0, server.EstimateUs(task) - (areProven ? task.Work.LateMs * 1_000L : 0));
    }

    private void Assign(TaskEntry task, HelperEntry helper, long nowUs)
    {
        counters.Leases++;
        if (task.State != TaskState.Open || (task.Leases.Count > 0 && task.Leases.Count < task.Quorum))
            counters.HelperAudits++;
        _hedgesSaved = Math.Min(HedgesSavedMax, _hedgesSaved + HedgeShare);
        pool.SetFreeSlots(helper, helper.FreeSlots - 1);
        leases.Grant(task, helper, nowUs);
        if (task.State != TaskState.Ringer && helper.FreeSlots > 0 && random.NextDouble() < RingerShare)
            AssignRinger(task, helper, nowUs);
    }

    /// <summary>Sends a ringer under the same terms as the real task, so the helper cannot tell them apart.</summary>
    private void AssignRinger(TaskEntry real, HelperEntry helper, long nowUs)
    {
        if (real.Kernel.Ringers.Draw(helper.Profile.Owner, random) is not { } ringer)
            return;
        var work = new WorkTask
        {
            Kernel = real.Work.Kernel,
            Input = ringer.Input,
            FuelExpected = ringer.Result.Fuel,
        };
        var task = new TaskEntry(work, real.Kernel, blocks.Find(ringer.Shared), criticalQuorum: 0, nowUs)
        {
            State = TaskState.Ringer,
            First = ringer.Result,
            LeasesEndUs = real.LeasesEndUs,
        };
        if ((task.Block is null && !ringer.Shared.IsNone) || !tasks.HasCapacityFor(task, otherBytes: 0))
            return;
        tasks.Add(task);
        Assign(task, helper, nowUs);
    }
}
