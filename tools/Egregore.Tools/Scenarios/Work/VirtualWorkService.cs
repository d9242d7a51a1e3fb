using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Tasks.Work;

namespace Egregore.Tools.Scenarios.Work;

/// <summary>The production coordinator on a virtual clock, with the messages that helpers send it.</summary>
internal sealed class VirtualWorkService
{
    private readonly PriorityQueue<Action, (long AtUs, long Order)> _events = new();
    private long _order;

    public VirtualWorkService(WorkOptions options, KernelManifest kernel, ulong seed, Action<ServerRun> startRun)
    {
        Coordinator = new WorkCoordinator(options, Credits, new Random((int)seed), startRun);
        Coordinator.AddKernel(kernel);
    }

    public WorkCoordinator Coordinator { get; }

    public WorkCredits Credits { get; } = new();

    public long NowUs { get; private set; }

    /// <summary>The tasks so far, and the runs that were spent on audits and hedges.</summary>
    public (long Tasks, long Extra) Totals =>
        (Counters.Submitted, Counters.HelperAudits + Counters.ServerAudits + Counters.Hedges);

    private WorkCounters Counters => Coordinator.Counters;

    public void After(long delayUs, Action action) => _events.Enqueue(action, (NowUs + delayUs, _order++));

    /// <summary>Runs the next event, or else the tick at the next full millisecond.</summary>
    /// <returns>Whether it was the tick.</returns>
    public bool Step()
    {
        var tickUs = (NowUs / 1_000 * 1_000) + 1_000;
        if (_events.TryPeek(out _, out var next) && next.AtUs < tickUs)
        {
            NowUs = next.AtUs;
            _events.Dequeue()();
            return false;
        }

        Coordinator.Tick(NowUs = tickUs);
        return true;
    }

    /// <returns>Null if it is banned.</returns>
    public HelperEntry? Join(HelperProfile profile, Action<WorkAssign> onAssign) =>
        Coordinator.Join(profile, new Link(onAssign), NowUs);

    public void Park(HelperEntry helper, int slots) =>
        Coordinator.Receive(helper, Kind.WorkPark, new WorkPark { Slots = (ushort)slots }.ToArray(), NowUs);

    public void Answer(HelperEntry helper, ulong lease, byte[] output, ulong fuel, double runUs)
    {
        var result = new WorkResult
        {
            Lease = lease,
            Output = output,
            Hash = KernelHash.Of(output).ToArray(),
            Fuel = fuel,
            RunUs = (uint)runUs,
            Park = 1,
        };
        Coordinator.Receive(helper, Kind.WorkResult, result.ToArray(), NowUs);
    }

    public void CompleteLater(ServerRun run, byte[] output, ulong fuel, long runUs) =>
        After(runUs, () => Coordinator.CompleteRun(run, WorkFault.None, output, fuel, runUs, NowUs));

    private sealed class Link(Action<WorkAssign> onAssign) : IHelperLink
    {
        public void Assign(WorkAssign assignment) => onAssign(assignment);

        public void Cancel(ulong lease) { }

        public void SendReceipt(Receipt receipt) { }

        public void SendStanding() { }
    }
}
