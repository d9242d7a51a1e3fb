using Egregore.Sandbox;
using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Tasks;

/// <summary>What has become of a task: its output, or why there is none.</summary>
internal readonly record struct TaskReport(ReadOnlyMemory<byte> Output, string? Error = null)
{
    public long Fuel { get; init; }

    public bool IsFromHelper { get; init; }

    public bool IsCorrection { get; init; }

    /// <summary>Whether a final report follows.</summary>
    public bool IsEarly { get; init; }
}

/// <summary>Follows one task through the coordinator.</summary>
/// <param name="host">The coordinator's host.</param>
/// <param name="report">Called on any thread and under the coordinator's lock, also from within the start.</param>
internal sealed class TaskRun(IWorkHost host, Action<TaskReport> report) : ISettlements
{
    public const string NoHost = "the server has no helpers module: reference the package Egregore.Helpers";

    private byte[] _output = [];
    private TaskId _id;
    private ulong _tag;

    public void Start<TResult>(ComputeTask<TResult> task, PeerId payer, string? origin = null)
        where TResult : ITaskResult<TResult>
    {
        var kernel = TResult.Kernel;
        KernelHash hash;
        try
        {
            hash = host.Use(kernel);
        }
        catch (KernelRefusedException e)
        {
            report(new TaskReport(default, e.Message));
            return;
        }

        var work = new WorkTask
        {
            Kernel = hash,
            World = IWorkHost.World,
            Shared = task.Shared?.Hash ?? default,
            Input = task.Input.Span,
            DeadlineUs = host.DeadlineUs(host.NowMs + task.DeadlineMs),
            // A late result is better than none.
            LateUs = task.DeadlineMs * 1_000L,
            Priority = task.IsUrgent ? TaskPriority.Urgent : TaskPriority.Normal,
            Class = task.IsCritical ? VerificationClass.Critical : null,
            Replicas = kernel.Manifest.Invariant is null ? 2 : 0,
            Beneficiary = payer,
            Payer = payer,
            Origin = origin,
            IsSecret = task.IsSecret != false,
            IsLocalIfCheaper = true,
            FuelExpected = (ulong)task.FuelExpected,
            Tag = _tag = host.Listen(this),
        };
        var submitted = host.Submit(work);
        if (submitted.Status == SubmitStatus.UnknownBlock && host.AddBlock(task.SharedBytes, out _))
            submitted = host.Submit(work);
        _id = submitted.Task;
        if (!submitted.Taken)
            End(new TaskReport(default, Describe(submitted.Status)));
    }

    public void Cancel()
    {
        if (!_id.IsNone)
            host.Cancel(_id);
    }

    public void Settled(in Settlement settlement)
    {
        // The confirmation of a provisional result does not repeat it.
        if (settlement.Outcome != TaskOutcome.Verified || !settlement.Output.IsEmpty)
            _output = settlement.Output.ToArray();
        var error = settlement.Outcome == TaskOutcome.Failed ? Describe(settlement.Failure) : null;
        var outcome = new TaskReport(_output, error)
        {
            Fuel = (long)settlement.Fuel,
            IsFromHelper = error is null && settlement.Level != FailoverLevel.Truth,
            IsCorrection = settlement.Outcome == TaskOutcome.RolledBack,
            IsEarly = !settlement.IsFinal,
        };
        if (settlement.IsFinal)
            End(outcome);
        else if (settlement.Class != VerificationClass.Critical)
            report(outcome);
    }

    private void End(TaskReport outcome)
    {
        host.StopListening(_tag);
        report(outcome);
    }

    private static string Describe(SubmitStatus status) =>
        status switch
        {
            SubmitStatus.NoCredit => "the budget for tasks is used up",
            SubmitStatus.TooLarge => "the input is larger than the kernel accepts",
            SubmitStatus.Overloaded => "the server has too many tasks (Helpers:Coordinator:TasksMax and BytesMax)",
            SubmitStatus.UnknownBlock =>
                "its shared block does not fit (Helpers:Coordinator:BlocksMax and BlockBytesMax)",
            SubmitStatus.UnknownKernel => "the server has too many kernels (Helpers:Coordinator:KernelsMax)",
            SubmitStatus.BadDeadline => "the deadline is longer than Helpers:Coordinator:DeadlineMaxUs",
            _ => $"the coordinator has refused it ({status})",
        };

    private static string Describe(TaskFailure failure) =>
        failure switch
        {
            TaskFailure.KernelRefused => "the kernel has refused the input, trapped, or exceeded its fuel or output",
            TaskFailure.DeadlineMissed => "no helper answered in time, and the server could not run it",
            TaskFailure.Undecided => "the result could not be verified in time",
            TaskFailure.Cancelled => "it was cancelled",
            _ => "the server has too many tasks",
        };
}
