using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>Checks helpers' results, audits a sample of them, and settles tasks.</summary>
/// <remarks>
/// Every result must pass its kernel's invariant. Whether it is also audited depends on its helper's reputation, as in
/// BOINC's adaptive replication (Anderson, <i>BOINC: A Platform for Volunteer Computing</i>, 2020). An audit compares
/// output and fuel with a second run, on the server or on an independent helper. The server decides every dispute that
/// it can, and recomputes some agreements, because helpers may collude.
/// </remarks>
internal sealed class Verifier(
    TaskTable tasks,
    Leases leases,
    Dispatcher dispatcher,
    ServerRuns server,
    Reputations reputations,
    Budgets budgets,
    Payouts payouts,
    WorkCounters counters,
    Random random
)
{
    // An audit ends within this time. Helpers have the first half of it, and the server the second.
    private const long AuditUs = 1_000_000;

    // For this long, an unsampled result is still audited if its helper is caught.
    private const long UnsampledUs = 500_000;

    private const double ServerAuditShare = 0.2;
    private const double AgreementAuditShare = 0.1;

    // A result that claims more than this multiple of the expected fuel is always audited, if possible by the server.
    private const double ExcessiveFuel = 4;

    public void OnResult(Answer answer, uint runUs, long nowUs)
    {
        var lease = answer.Lease!;
        var (task, manifest) = (lease.Task, lease.Task.Kernel.Manifest);
        lease.Helper.Owner.ResetTimeouts();
        if (KernelHash.Of(answer.Output) != answer.Hash)
        {
            reputations.RecordForged(lease.Helper, lease.Refusal(WorkVerdict.Wrong, "the hash does not match"), nowUs);
            return;
        }

        var verdict =
            answer.Output.Length > manifest.OutputBytesMax ? InvariantVerdict.Broken("the output is too large")
            : answer.Fuel == 0 || answer.Fuel > manifest.FuelMax ? InvariantVerdict.Broken("the fuel is out of range")
            : task.State == TaskState.Ringer || manifest.Invariant is not { } invariant ? InvariantVerdict.Held
            : invariant.Check(task.Shared.Span, task.Input.Span, answer.Output);
        var reason = verdict.Holds ? null : verdict.Reason ?? "an invariant is violated";
        if (reason is not null && (verdict.IsProof || !server.MayAnswer(task)))
        {
            reputations.RecordWrong(lease.Helper, lease.Refusal(WorkVerdict.Wrong, reason), nowUs);
            return;
        }

        lease.Helper.Owner.RecordOf(task.Kernel).Speed.Measure(lease, answer.Fuel, runUs, nowUs);
        // Players are charged by this mean, so claims count only if the server measures nothing.
        if (!server.IsEnabled)
            task.Kernel.MeasureFuel(answer.Fuel);
        AddAnswer(task, answer with { Doubt = reason }, nowUs);
    }

    public void OnTrap(Lease lease, long nowUs) => AddAnswer(lease.Task, Answer.Trap with { Lease = lease }, nowUs);

    /// <summary>The result is null if the run has failed for a reason outside the kernel.</summary>
    public void OnServerResult(TaskEntry task, Answer? result, long runUs, long nowUs)
    {
        if (result is null)
        {
            task.ServerRun = ServerRunState.Unavailable;
            tasks.Wake(task);
            return;
        }

        if (result.Fuel > 0)
        {
            if (runUs > 0)
                task.Kernel.MeasureServer(result.Fuel / (double)runUs, task.Kernel.WeightOf(task.FuelExpected));
            if (task.Work.FuelExpected == 0)
                task.Kernel.MeasureFuel(result.Fuel);
            task.Kernel.Ringers.Offer(task, result);
        }

        if (task.State == TaskState.Open && !result.HasTrapped)
            CountFirstResult(task, result, nowUs);
        Conclude(task, result, VerifiedBy.Server, nowUs);
    }

    /// <summary>Starts audits of the unsampled results of an owner that was caught.</summary>
    public void AuditUnsampled(OwnerEntry owner)
    {
        foreach (var task in owner.Unsampled)
        {
            task.State = TaskState.Auditing;
            task.IsSuspect = true;
            tasks.Wake(task);
        }

        owner.Unsampled.Clear();
    }

    public void AdvanceUnsampled(TaskEntry task, long nowUs)
    {
        if (nowUs < task.AnsweredUs + UnsampledUs)
            tasks.WakeBy(task, task.AnsweredUs + UnsampledUs);
        else
            Conclude(task, task.First!, VerifiedBy.Trust, nowUs);
    }

    public void AdvanceAudit(TaskEntry task, long nowUs)
    {
        var (agreed, isDisputed) = (Agreement(task), task.IsDisputed);
        var isUrgent = isDisputed || task.IsSuspect;
        // A critical task has no provisional result, so its audit may take until the deadline.
        var endUs = Math.Max(task.AnsweredUs + AuditUs, task.Class == VerificationClass.Critical ? task.DeadlineUs : 0);
        if (nowUs >= endUs)
        {
            if (agreed is not null)
                Conclude(task, agreed, VerifiedBy.Replication, nowUs);
            else if (isUrgent || !task.WasReported)
                Fail(task, TaskFailure.Undecided, nowUs);
            else
                Conclude(task, task.First!, VerifiedBy.Trust, nowUs);
            return;
        }

        var helpersHaveTime = nowUs < task.LeasesEndUs && !task.OnlyServerVerifies;
        task.WantsServerAudit |=
            isUrgent || !helpersHaveTime || (agreed is not null && random.NextDouble() < AgreementAuditShare);
        if (task.IsOnServer || (task.WantsServerAudit && server.TryQueue(task, isUrgent)))
        {
            leases.CancelAll(task, nowUs);
            tasks.WakeBy(task, endUs);
            return;
        }

        // A majority decides a dispute early only if the server never will.
        if (agreed is not null && (!isDisputed || !server.IsEnabled || task.ServerRun == ServerRunState.Unavailable))
        {
            Conclude(task, agreed, VerifiedBy.Replication, nowUs);
            return;
        }

        var copies = Math.Clamp(isDisputed ? task.Answers.Count + 1 : 2, task.Quorum, WorkLimits.CopiesMax);
        if (helpersHaveTime && !dispatcher.TryAssign(task, copies, nowUs) && !server.TryQueue(task, isUrgent))
            tasks.Wait(task);
        tasks.WakeBy(task, helpersHaveTime ? task.LeasesEndUs : Math.Min(endUs, nowUs + Dispatcher.RetryUs));
    }

    public void Fail(TaskEntry task, TaskFailure failure, long nowUs)
    {
        if (task.TriedHelpers.Count == 0 && task.ServerRun != ServerRunState.Running)
            budgets.CorrectCharge(task, 0);
        Close(task, nowUs);
        ReportFailure(task, failure, nowUs);
        foreach (var lease in task.Answers.Select(answer => answer.Lease!))
            lease.Helper.Link?.SendReceipt(lease.Refusal(WorkVerdict.Failed, "the task has failed"));
    }

    /// <summary>The result that has a quorum, and an absolute majority of all answers.</summary>
    private static Answer? Agreement(TaskEntry task)
    {
        var needed = Math.Max(Math.Max(2, task.Quorum), (task.Answers.Count / 2) + 1);
        return task.OnlyServerVerifies
            ? null
            : task.Answers.Find(answer => answer.IsUsable && task.Answers.Count(answer.Matches) >= needed);
    }

    private void AddAnswer(TaskEntry task, Answer answer, long nowUs)
    {
        tasks.AddAnswer(task, answer);
        if (task.State == TaskState.Ringer)
        {
            // It is paid like any other task, or the helper could recognise it.
            Close(task, nowUs);
            Judge(task, task.First!, VerifiedBy.Server, nowUs);
        }
        else if (task.State == TaskState.Open && answer.IsUsable)
        {
            OnFirstResult(task, answer, nowUs);
        }
    }

    private void OnFirstResult(TaskEntry task, Answer answer, long nowUs)
    {
        var owner = answer.Lease!.Helper.Owner;
        var isExcessive = answer.Fuel > task.FuelExpected * ExcessiveFuel;
        var mustAudit = task.Class == VerificationClass.Critical || task.Quorum > 1 || task.IsDisputed || isExcessive;
        var isAudited = mustAudit || random.NextDouble() < owner.RecordOf(task.Kernel).AuditShare(nowUs);
        CountFirstResult(task, answer, nowUs);
        if (!isAudited && task.Class == VerificationClass.Cosmetic)
        {
            Conclude(task, answer, VerifiedBy.Trust, nowUs);
            return;
        }

        (task.First, task.AnsweredUs, task.LeasesEndUs) = (answer, nowUs, nowUs + (AuditUs / 2));
        task.State = isAudited ? TaskState.Auditing : TaskState.Unsampled;
        tasks.StopWaiting(task);
        task.WasReported = task.Class != VerificationClass.Critical && !(isAudited && task.Work.WaitsForAudit);
        if (task.WasReported)
            Report(task, TaskOutcome.Provisional, answer, VerifiedBy.None, nowUs);
        // Among a task's few helpers, two new keys could easily confirm each other's lies.
        var needsServer = isExcessive || (task.Work.Helpers is not null && !owner.IsProven(task.Kernel));
        if (isAudited)
            task.WantsServerAudit = server.HasSpareCapacity && (needsServer || random.NextDouble() < ServerAuditShare);
        else
            owner.Unsampled.Add(task);

        // A copy that is already running serves as the audit, and gets an audit's deadline.
        leases.CancelAll(task, nowUs, keepCount: isAudited ? Math.Max(2, task.Quorum) - task.Answers.Count : 0);
        task.Leases.ForEach(lease => lease.ExpiresUs = Math.Max(lease.ExpiresUs, task.LeasesEndUs));
    }

    /// <summary>Settles a task with its right result, and judges every helper that has answered.</summary>
    private void Conclude(TaskEntry task, Answer right, VerifiedBy by, long nowUs)
    {
        Close(task, nowUs);
        // A trap reports no fuel, and may have used all of it. A helper's claim counts only up to the estimate.
        var fuel = right.HasTrapped ? task.Kernel.Manifest.FuelMax : right.Fuel;
        budgets.CorrectCharge(task, by == VerifiedBy.Server ? fuel : Math.Min(fuel, task.FuelExpected));

        var upheld = task.First?.Hash == right.Hash ? task.First : null;
        var outcome =
            !task.WasReported ? TaskOutcome.Verified
            : upheld is null ? TaskOutcome.RolledBack
            : TaskOutcome.Confirmed;
        if (right.HasTrapped)
            ReportFailure(task, TaskFailure.KernelRefused, nowUs);
        else
            Report(task, outcome, right with { Lease = (upheld ?? right).Lease }, by, nowUs);
        Judge(task, right, by, nowUs);
    }

    private void Judge(TaskEntry task, Answer right, VerifiedBy by, long nowUs)
    {
        var payer = task.Work.Payer;
        foreach (var answer in task.Answers)
        {
            var lease = answer.Lease!;
            if (answer.Matches(right))
            {
                reputations.RecordAccepted(lease, wasAudited: by != VerifiedBy.Trust, nowUs);
                payouts.Reward(answer, payer, by, nowUs);
                // A player pays once. New keys could otherwise have each task copied to an accomplice.
                payer = default;
            }
            else
            {
                var reason = answer.Doubt ?? (answer.Hash == right.Hash ? "the fuel differs" : "the output differs");
                reputations.RecordWrong(lease.Helper, lease.Refusal(WorkVerdict.Wrong, reason), nowUs);
            }
        }
    }

    private void Close(TaskEntry task, long nowUs)
    {
        leases.CancelAll(task, nowUs);
        server.Dequeue(task);
        task.First?.Lease?.Helper.Owner.Unsampled.Remove(task);
        tasks.Remove(task);
    }

    private void CountFirstResult(TaskEntry task, Answer answer, long nowUs)
    {
        counters.ByLevel[(int)answer.Level]++;
        task.Kernel.ByLevel[(int)answer.Level]++;
        task.Kernel.ElapsedUs += nowUs - task.SubmittedUs;
    }

    private void Report(TaskEntry task, TaskOutcome outcome, Answer result, VerifiedBy by, long nowUs)
    {
        counters.RolledBack += outcome == TaskOutcome.RolledBack ? 1 : 0;
        var elapsedUs = nowUs - task.SubmittedUs;
        tasks.Report(
            task,
            new(outcome, result.Output, result.Fuel, by, result.Level, default, elapsedUs)
            {
                Helper = result.Lease?.Helper.Profile.Owner,
            }
        );
    }

    private void ReportFailure(TaskEntry task, TaskFailure failure, long nowUs)
    {
        counters.Failed++;
        task.Kernel.Failed++;
        tasks.Report(task, Settlement.Of(failure, nowUs - task.SubmittedUs));
    }
}
