using System.Runtime.CompilerServices;
using Egregore.Kernels.Work;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Tasks;
using Egregore.Tasks.Work;

namespace Egregore.Npcs.Server;

/// <summary>Submits batches of thoughts to the helpers' coordinator.</summary>
internal sealed class MindTasks(IWorkService work, IGameKernel kernel, string origin) : IMindHelpers
{
    private IReadOnlyList<HelperEntry> _helpers = [];

    public long SendFuel => work.SendFuel;

    // Compiling it loads Egregore.Tasks, which a game without the package Egregore.Helpers lacks.
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static IMindHelpers? Open(IWorldModuleContext world, IGameKernel kernel) =>
        world.Services.GetService(typeof(IWorkService)) is IWorkService work
            ? new MindTasks(work, kernel, world.Name)
            : null;

    public int Refresh(IEnumerable<PeerId> devices) => (_helpers = work.FindHelpers(kernel, devices)).Count;

    public void Submit(byte[] percepts, ulong fuel, int deadlineMs, Action<MindResult> report)
    {
        var task = new WorkTask
        {
            Kernel = KernelHash.Read(kernel.Id.Span),
            Input = percepts,
            FuelExpected = fuel,
            DeadlineMs = deadlineMs,
            Helpers = _helpers,
            Origin = origin,
            // A reducer call cannot be taken back.
            WaitsForAudit = true,
            OnSettled = settlement => report(ResultOf(settlement)),
        };
        if (work.Submit(task) is { Taken: false, Refusal: var refusal })
            report(ResultOf(Settlement.Of(refusal)));
    }

    private static MindResult ResultOf(Settlement settled) =>
        new(
            settled.Output,
            settled.Helper,
            IsCloud: settled.Level == FailoverLevel.Cloud,
            RanOnServer: settled.By == VerifiedBy.Server,
            IsCorrection: settled.Outcome == TaskOutcome.RolledBack
        );
}
