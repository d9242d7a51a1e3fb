using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Tasks.Work;

namespace Egregore.Tasks;

/// <summary>A task's output or error, in the form in which journals store it.</summary>
internal readonly record struct TaskReport(ReadOnlyMemory<byte> Output, string? Error = null)
{
    public long Fuel { get; init; }

    public bool IsFromHelper { get; init; }

    public bool IsCorrection { get; init; }

    /// <summary>Whether a final report follows.</summary>
    public bool IsEarly { get; init; }
}

/// <summary>Submits one typed task, and turns its settlements into reports.</summary>
/// <param name="host">The coordinator's host.</param>
/// <param name="report">Called on any thread and under the coordinator's lock, also from within the start.</param>
internal sealed class TaskRun(IWorkService host, Action<TaskReport> report)
{
    public const string NoHost = "the server has no helpers module: reference the package Egregore.Helpers";

    private TaskId _id;

    public void Start<TResult>(ComputeTask<TResult> task, PeerId payer, string? origin = null)
        where TResult : ITaskResult<TResult>
    {
        try
        {
            var work = new WorkTask
            {
                Kernel = host.Use(TResult.Kernel),
                Shared = task.Shared is { } shared ? (shared.Hash, shared.Bytes) : default,
                Input = task.Input,
                OnSettled = OnSettled,
                DeadlineMs = task.DeadlineMs,
                LateMs = task.DeadlineMs,
                Priority = task.IsUrgent ? TaskPriority.Urgent : TaskPriority.Normal,
                Class = task.IsCritical ? VerificationClass.Critical : null,
                IsAlwaysAudited = TResult.Kernel.Manifest.Invariant is null,
                Payer = payer,
                Origin = origin,
                IsSecret = task.IsSecret != false,
                IsLocalIfCheaper = true,
                FuelExpected = (ulong)task.FuelExpected,
            };
            (_id, var refusal) = host.Submit(work);
            if (refusal != TaskFailure.None)
                OnSettled(Settlement.Of(refusal));
        }
        catch (KernelRefusedException e)
        {
            report(new TaskReport(default, e.Message));
        }
    }

    public void Cancel() => host.Cancel(_id);

    private void OnSettled(Settlement settlement) =>
        report(
            new TaskReport(settlement.Output, settlement.Error)
            {
                Fuel = (long)settlement.Fuel,
                IsFromHelper = settlement.Level != FailoverLevel.Server,
                IsCorrection = settlement.Outcome == TaskOutcome.RolledBack,
                IsEarly = !settlement.IsFinal,
            }
        );
}
