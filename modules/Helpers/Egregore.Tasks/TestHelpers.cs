using Egregore.Kernels.Work;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Tasks.Work;

namespace Egregore.Tasks;

/// <summary>How a <see cref="TestHelper"/> answers.</summary>
public enum TestHelperKind
{
    /// <summary>Answers with the kernel's output.</summary>
    Honest,

    /// <summary>Answers with an output whose last byte is wrong.</summary>
    Lying,

    /// <summary>Never answers.</summary>
    Silent,
}

/// <summary>A simulated helper with four slots, 20 ms away from the server.</summary>
public sealed class TestHelper : IHelperLink
{
    private const int Slots = 4;

    private readonly TestHelpers _host;
    private readonly HelperEntry _entry;
    private readonly Dictionary<KernelHash, ReadOnlyMemory<byte>> _blocks = [];

    internal TestHelper(TestHelpers host, PeerId owner, HelperTier tier, TestHelperKind kind)
    {
        _host = host;
        Kind = kind;
        _entry = host.Coordinator.Join(new HelperProfile(owner, Slots, tier), this, host.NowUs)!;
        Send(Protocol.Kind.WorkPark, new WorkPark { Slots = Slots }.ToArray());
    }

    /// <summary>How it answers from now on.</summary>
    public TestHelperKind Kind { get; set; }

    /// <summary>The factor by which its runs are slower than the server's. Default 1.</summary>
    public int Slowdown
    {
        get;
        set => field = value >= 1 ? value : throw Kernel.OutOfRange(nameof(Slowdown), value, "1 or more");
    } = 1;

    /// <summary>The number of tasks that it was sent.</summary>
    public int Tasks { get; private set; }

    /// <summary>What it has earned, in millionths of a credit.</summary>
    public long Credits { get; private set; }

    internal long RoundTripUs { get; set; } = 40_000;

    /// <summary>Wraps each run, to time it or to forge its output.</summary>
    internal Func<Func<KernelRun>, KernelRun> Intercept { get; set; } = run => run();

    /// <summary>Disconnects it. Its tasks go to other helpers, or to the server.</summary>
    public void Leave() => _host.Coordinator.Leave(_entry, _host.NowUs);

    void IHelperLink.Assign(WorkAssign task)
    {
        Tasks++;
        var block = task.Shared.IsEmpty ? default : KernelHash.Read(task.Shared.Span);
        if (!task.SharedBytes.IsEmpty)
            _blocks[block] = task.SharedBytes;
        if (Kind == TestHelperKind.Silent)
            return;

        var run = Intercept(() =>
            _host.Run(KernelHash.Read(task.Kernel.Span), _blocks.GetValueOrDefault(block), task.Input)
        );
        if (Kind == TestHelperKind.Lying && run.Output.Length > 0)
            run.Output[^1] ^= 1;
        var result = new WorkResult
        {
            Lease = task.Lease,
            Output = run.Output,
            Hash = KernelHash.Of(run.Output).ToArray(),
            Fuel = run.Fuel,
            RunUs = (uint)(run.Fuel * (ulong)Slowdown / TestHelpers.FuelPerUs),
            Park = 1,
        };
        var failure = new WorkFailure
        {
            Lease = task.Lease,
            Code = run.Fault,
            Park = 1,
        };
        var (kind, payload) =
            run.Fault == WorkFault.None
                ? (Protocol.Kind.WorkResult, result.ToArray())
                : (Protocol.Kind.WorkFailure, failure.ToArray());
        _host.After(RoundTripUs + result.RunUs, () => Send(kind, payload));
    }

    void IHelperLink.SendReceipt(Receipt receipt) => Credits += receipt.Credits;

    void IHelperLink.Cancel(ulong lease) { }

    void IHelperLink.SendStanding() { }

    internal void Install(KernelHash kernel) => _entry.Held.Add(kernel);

    private void Send(Kind kind, byte[] payload) => _host.Coordinator.Receive(_entry, kind, payload, _host.NowUs);
}

/// <summary>
/// The helpers of a <c>TestWorld</c>, from <c>world.Service&lt;TestHelpers&gt;()</c>. At first there are none, so the
/// server runs all tasks.
/// </summary>
/// <remarks>
/// The coordinator and the sandbox are those of a real server. A run takes a microsecond of virtual time for every
/// 2,000 units of fuel. To change budgets or other options, pass a <see cref="WorkOptions"/> in
/// <c>TestWorldOptions.Services</c>.
/// </remarks>
[TestService(TypeName)]
public sealed class TestHelpers : IWorkService
{
    internal const string TypeName = "Egregore.Tasks.TestHelpers, Egregore.Tasks";
    internal const int FuelPerUs = 2_000;

    private const int TickUs = 2_000;

    private readonly TimeProvider _time;
    private readonly Dictionary<KernelHash, Kernel> _kernels = [];
    private readonly Dictionary<KernelHash, IGameKernel> _gameKernels = [];
    private readonly List<TestHelper> _helpers = [];
    private ulong _lastOwner;
    private bool _isTicking;

    internal TestHelpers(IServiceProvider services)
    {
        _time = (TimeProvider)services.GetService(typeof(TimeProvider))!;
        var options = services.GetService(typeof(WorkOptions)) as WorkOptions ?? new();
        Coordinator = new WorkCoordinator(options, new WorkCredits(), new Random(1), RunOnServer);
    }

    /// <summary>The number of tasks that the server has run itself, to answer them or to verify a helper.</summary>
    public int ServerRuns { get; private set; }

    long IWorkService.NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    int IWorkService.HelperCount => Coordinator.HelperCount;

    long IWorkService.SendFuel => Coordinator.SendFuel;

    internal WorkCoordinator Coordinator { get; }

    internal long NowUs => (long)_time.GetElapsedTime(0).TotalMicroseconds;

    /// <summary>Connects a helper.</summary>
    /// <param name="kind">How it answers.</param>
    /// <param name="isCloud">
    /// Whether it is one of the operator's workers, which are asked after players' machines.
    /// </param>
    /// <param name="player">The player whose device it runs on. Default: a stranger, who gets no NPC minds.</param>
    public TestHelper Add(TestHelperKind kind = TestHelperKind.Honest, bool isCloud = false, PeerId? player = null)
    {
        _helpers.Add(
            new(this, player ?? new PeerId(1, ++_lastOwner), isCloud ? HelperTier.Cloud : HelperTier.Peer, kind)
        );
        return _helpers[^1];
    }

    IReadOnlyList<HelperEntry> IWorkService.FindHelpers(IGameKernel kernel, IEnumerable<PeerId> owners)
    {
        var hash = KernelHash.Read(kernel.Id.Span);
        _gameKernels.TryAdd(hash, kernel);
        _helpers.ForEach(helper => helper.Install(hash));
        return Coordinator.FindHelpers(kernel, owners, NowUs);
    }

    KernelHash IWorkService.Use(Kernel kernel, byte[]? sample)
    {
        if (_kernels.TryAdd(kernel.Manifest.Hash, kernel))
            Coordinator.AddKernel(kernel.Manifest);
        return kernel.Manifest.Hash;
    }

    SubmitResult IWorkService.Submit(WorkTask task)
    {
        if (!_isTicking)
            After(TickUs, Tick);
        _isTicking = true;
        return Coordinator.Submit(task, NowUs);
    }

    void IWorkService.Cancel(TaskId task) => Coordinator.Cancel(task, NowUs);

    internal KernelRun Run(KernelHash hash, ReadOnlyMemory<byte> shared, ReadOnlyMemory<byte> input) =>
        _gameKernels.TryGetValue(hash, out var code)
            ? KernelRun.Of(code.Run(input))
            : NativeKernels.Run(_kernels[hash], shared.Span, input.Span);

    // The virtual clock holds the timer until it has fired.
    internal void After(long delayUs, Action action) =>
        _time.CreateTimer(_ => action(), null, TimeSpan.FromMicroseconds(delayUs), Timeout.InfiniteTimeSpan);

    private void RunOnServer(ServerRun run)
    {
        ServerRuns++;
        var done = Run(run.Kernel.Hash, run.Shared, run.Input);
        var runUs = (long)(done.Fuel / FuelPerUs);
        After(runUs, () => Coordinator.CompleteRun(run, done.Fault, done.Output, done.Fuel, runUs, NowUs));
    }

    private void Tick()
    {
        Coordinator.Tick(NowUs);
        _isTicking = Coordinator.TaskCount > 0;
        if (_isTicking)
            After(TickUs, Tick);
    }
}
