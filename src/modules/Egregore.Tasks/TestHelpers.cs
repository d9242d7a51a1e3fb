using Egregore.Modules;
using Egregore.Sandbox;
using Egregore.Wire;
using Egregore.Work;
using Egregore.Work.Credits;

namespace Egregore.Tasks;

/// <summary>How a <see cref="TestHelper"/> answers.</summary>
public enum TestHelperKind
{
    /// <summary>With the kernel's output.</summary>
    Honest,

    /// <summary>With an output whose last byte is wrong.</summary>
    Lying,

    /// <summary>Never.</summary>
    Silent,
}

/// <summary>A simulated helper with four slots, 20 ms away from the server.</summary>
public sealed class TestHelper
{
    private readonly Action<TestHelper> _leave;

    internal TestHelper(Action<TestHelper> leave) => _leave = leave;

    /// <summary>How it answers from now on.</summary>
    public TestHelperKind Kind { get; set; }

    /// <summary>How many times as long as the server it takes for a run. Default 1.</summary>
    public int Slowdown
    {
        get;
        set => field = value >= 1 ? value : throw Kernel.OutOfRange(nameof(Slowdown), value, "1 or more");
    } = 1;

    /// <summary>The number of tasks that it was sent.</summary>
    public int Tasks { get; internal set; }

    /// <summary>What it has earned, in millionths of a credit.</summary>
    public long Credits { get; internal set; }

    internal HelperId Id { get; set; }

    /// <summary>Disconnects it. Its tasks go to other helpers, or to the server.</summary>
    public void Leave() => _leave(this);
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
public sealed class TestHelpers : IWorkHost, IWorkSink
{
    internal const string TypeName = "Egregore.Tasks.TestHelpers, Egregore.Tasks";

    private const int FuelPerUs = 2_000;
    private const int RoundTripUs = 40_000;
    private const int TickUs = 2_000;
    private const int Slots = 4;

    // All tests of a process share the compiled kernels.
    private static readonly KernelSandbox Sandbox = new(null, TimeProvider.System);

    private readonly TimeProvider _time;
    private readonly WorkCoordinator _coordinator;
    private readonly Dictionary<KernelHash, Kernel> _kernels = [];
    private readonly Dictionary<KernelHash, byte[]> _blocks = [];
    private readonly Dictionary<ulong, ISettlements> _listeners = [];
    private readonly Dictionary<HelperId, TestHelper> _helpers = [];
    private ulong _lastTag;
    private ulong _lastOwner;
    private bool _isTicking;

    internal TestHelpers(IServiceProvider services)
    {
        _time = (TimeProvider)services.GetService(typeof(TimeProvider))!;
        var options = services.GetService(typeof(WorkOptions)) as WorkOptions ?? new();
        _coordinator = new WorkCoordinator(options with { LocalFuelPerUs = FuelPerUs }, this, seed: 1);
        _coordinator.AddWorld(IWorkHost.World, new WorldTerms());
    }

    /// <summary>The number of tasks that the server has run itself, to answer them or to verify a helper.</summary>
    public int ServerRuns { get; private set; }

    long IWorkHost.NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    int IWorkHost.HelperCount => _coordinator.HelperCount;

    private long NowUs => (long)_time.GetElapsedTime(0).TotalMicroseconds;

    /// <summary>Connects a helper.</summary>
    /// <param name="kind">How it answers.</param>
    /// <param name="isCloud">
    /// Whether it is one of the operator's workers, which are asked after players' machines.
    /// </param>
    public TestHelper Add(TestHelperKind kind = TestHelperKind.Honest, bool isCloud = false)
    {
        var profile = new HelperProfile
        {
            Owner = new PeerId(1, ++_lastOwner),
            Tier = isCloud ? HelperTier.Cloud : HelperTier.Peer,
            Slots = Slots,
        };
        if (_coordinator.Join(profile, NowUs, out var id) is not JoinStatus.Joined and var status)
            throw new InvalidOperationException($"The coordinator has refused the helper: {status}.");
        var helper = _helpers[id] = new TestHelper(gone => _coordinator.Leave(gone.Id, NowUs)) { Id = id, Kind = kind };
        _coordinator.Park(id, Slots, NowUs);
        return helper;
    }

    KernelHash IWorkHost.Use(Kernel kernel, byte[]? sample)
    {
        if (_kernels.TryAdd(kernel.Manifest.Hash, kernel))
            _coordinator.AddKernel(kernel.Manifest);
        return kernel.Manifest.Hash;
    }

    ulong IWorkHost.Listen(ISettlements listener)
    {
        _listeners[_lastTag += IWorkHost.KeyMask + 1] = listener;
        return _lastTag;
    }

    void IWorkHost.StopListening(ulong tag) => _listeners.Remove(tag);

    bool IWorkHost.AddBlock(ReadOnlySpan<byte> content, out KernelHash hash) =>
        _coordinator.AddBlock(content, out hash);

    long IWorkHost.DeadlineUs(long atMs) => NowUs + (Math.Max(1, atMs - ((IWorkHost)this).NowMs) * 1_000);

    SubmitResult IWorkHost.Submit(in WorkTask task)
    {
        if (!_isTicking)
            After(TickUs, Tick);
        _isTicking = true;
        return _coordinator.Submit(task, NowUs);
    }

    void IWorkHost.Cancel(TaskId task) => _coordinator.Cancel(task, NowUs);

    void IWorkSink.Assign(HelperId helper, in Assignment assignment)
    {
        var target = _helpers[helper];
        target.Tasks++;
        if (!assignment.SharedBytes.IsEmpty)
            _blocks[assignment.Shared] = assignment.SharedBytes.ToArray();
        if (target.Kind == TestHelperKind.Silent)
            return;
        var shared = _blocks.GetValueOrDefault(assignment.Shared);
        var run = Run(assignment.Kernel, shared, assignment.Input, assignment.Fuel, (int)assignment.OutputMax);
        if (target.Kind == TestHelperKind.Lying && run.Output.Length > 0)
            run.Output[^1] ^= 1;
        var (lease, runUs) = (assignment.Lease, (uint)(run.Fuel * (ulong)target.Slowdown / FuelPerUs));
        After(RoundTripUs + runUs, () =>
        {
            if (run.Fault == WorkFault.None)
                _coordinator.Result(helper, lease, run.Output, KernelHash.Of(run.Output), run.Fuel, runUs, 1, NowUs);
            else
                _coordinator.Failure(helper, lease, run.Fault, 1, NowUs);
        });
    }

    void IWorkSink.RunHere(in LocalRun run)
    {
        ServerRuns++;
        var (token, done) = (run.Token, Run(run.Kernel, run.Shared, run.Input, run.Fuel, run.OutputMax));
        var runUs = (long)(done.Fuel / FuelPerUs);
        After(runUs, () =>
        {
            if (done.Fault == WorkFault.None)
                _coordinator.CompleteLocal(token, done.Output, done.Fuel, runUs, NowUs);
            else
                _coordinator.FailLocal(token, done.Fault, NowUs);
        });
    }

    void IWorkSink.Settled(in Settlement settlement) =>
        _listeners.GetValueOrDefault(settlement.Tag & ~IWorkHost.KeyMask)?.Settled(settlement);

    void IWorkSink.Receipt(HelperId helper, in Receipt receipt) => _helpers[helper].Credits += receipt.Credits;

    void IWorkSink.Cancel(HelperId helper, ulong lease) { }

    void IWorkSink.StandingChanged(HelperId helper) { }

    void IWorkSink.Posted(in LedgerLine line) { }

    private KernelRun Run(KernelHash kernel, ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input, ulong fuel, int max)
    {
        Sandbox.Load(kernel, _kernels[kernel].Module.Span);
        return Sandbox.Run(kernel, shared, input, fuel, max);
    }

    private void Tick()
    {
        _coordinator.Tick(NowUs);
        _isTicking = _coordinator.TaskCount > 0;
        if (_isTicking)
            After(TickUs, Tick);
    }

    // The virtual clock holds the timer until it has fired.
    private void After(long delayUs, Action action) =>
        _time.CreateTimer(_ => action(), null, TimeSpan.FromMicroseconds(delayUs), Timeout.InfiniteTimeSpan);
}
