using System.Security.Cryptography;
using Egregore.Kernels;
using Egregore.Kernels.Work;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Server;
using Egregore.Server.Hosting;
using Egregore.Server.Identity;
using Egregore.Server.Nodes;
using Egregore.Server.Seams;
using Egregore.Tasks;
using Egregore.Tasks.Work;

namespace Egregore.Helpers;

/// <summary>Gives the coordinator a clock, a lock, threads for kernels, and storage.</summary>
/// <remarks>
/// The thread that reads a helper's message calls the coordinator itself, so a result is settled and the next task is
/// sent without a change of threads. Messages are queued under the lock, and flushed outside it.
/// </remarks>
internal sealed partial class WorkService : IWorkService, IHostedService, IDisposable
{
    private const int StoreEverySeconds = 2;
    private const int EarningsEveryMs = 500;
    private const int RefusalsMax = 64;

    // A stopping server audits pay for at most this long.
    private const int LastAuditsMs = 5_000;

    // The clock thread's maximum sleep time, with and without helpers.
    private const long IdleUs = 250_000;
    private const long NoHelpersIdleUs = 2_000_000;

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly WorkCoordinator _coordinator;
    private readonly KernelSandbox _sandbox;
    private readonly KernelThreads _threads;
    private readonly ReputationStore _store;
    private readonly NodeDrain _drain;
    private readonly string _folder;
    private readonly HashSet<HelperSession> _unflushed = [];
    private readonly AutoResetEvent _wake = new(false);
    private readonly long _startTimestamp;
    private Task _storingEarnings = Task.CompletedTask;
    private volatile bool _isStopped;
    private long _wakeAtUs;
    private long _lastNowUs;

    public WorkService(
        ServerOptions server,
        HelpersOptions options,
        TimeProvider time,
        IHostApplicationLifetime lifetime,
        NodeDrain drain,
        ILogger<WorkService> log,
        IHelperPayroll? payroll = null
    )
    {
        (_time, _lifetime, _log, _startTimestamp) = (time, lifetime, log, time.GetTimestamp());
        _sandbox = new KernelSandbox(options.Sandbox, time);
        Library = new KernelLibrary(_sandbox, log);
        Signer = new ReceiptSigner(SigningKey.Load(server));
        Demand = new WorkDemand(server.World);
        Earnings = payroll is null ? null : new EarningsBatches(payroll, SigningKey.Load(server), Credits, () => NowMs);
        _threads = new KernelThreads(Library, options.Coordinator.LocalRunsMax, OnRunEnded);
        var random = new SecureRandom();
        _coordinator = new(options.Coordinator, (IWorkLedger?)Earnings ?? Credits, random, _threads.Start);
        // The salt keeps helpers from knowing which parts of an output the invariants sample.
        foreach (var manifest in StandardKernels.Salted((ulong)random.NextInt64(long.MaxValue)))
        {
            if (StandardKernels.TryGetModule(manifest.Hash, out var module))
                AddKernel(manifest, module);
        }

        _store = new ReputationStore(
            server.DataFolder,
            "work.db",
            "helpers' trust and balances",
            StoreEverySeconds,
            () => Read((work, _) => work.ReputationVersion + Credits.Version),
            () => Read((work, nowUs) => StandingFile.Write(work, Credits, nowUs, NowMs * 1_000)),
            log
        );
        _drain = drain;
        _folder = server.DataFolder;
    }

    public KernelLibrary Library { get; }

    /// <summary>Null in a game without payments.</summary>
    public EarningsBatches? Earnings { get; }

    // Use these five only under the lock.
    public WorkCredits Credits { get; } = new();
    public ReceiptSigner Signer { get; }
    public WorkDemand Demand { get; }
    public HashSet<HelperSession> Sessions { get; } = [];
    public Queue<WorkRefusal> Refusals { get; } = new();

    public long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public int HelperCount => Read((coordinator, _) => coordinator.HelperCount);

    public long SendFuel => _coordinator.SendFuel;

    private long NowUs =>
        _lastNowUs = Math.Max(_lastNowUs, (long)_time.GetElapsedTime(_startTimestamp).TotalMicroseconds);

    public Task StartAsync(CancellationToken cancellationToken)
    {
        // Not earlier, because the previous version writes the file until it has been taken over.
        _store.Load(bytes => Read((work, nowUs) => StandingFile.Read(bytes, work, Credits, nowUs, NowMs * 1_000)));
        Earnings?.CarryOver(_folder);
        _drain.Started.Register(_store.Stop);
        new Thread(RunClock) { IsBackground = true, Name = "work" }.Start();
        new Thread(Library.WarmUp) { IsBackground = true, Priority = ThreadPriority.BelowNormal }.Start();
        _store.Start();
        if (Earnings is not null)
            _lifetime.ApplicationStarted.Register(() => _storingEarnings = StoreEarningsAsync(Earnings));
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        _isStopped = true;
        _wake.Set();
        return _storingEarnings.WaitAsync(cancellationToken);
    }

    public void Dispose()
    {
        _isStopped = true;
        _threads.Dispose();
        _store.Dispose();
        _sandbox.Dispose();
        Signer.Dispose();
        Earnings?.Dispose();
    }

    /// <summary>Calls a function under the lock, with the coordinator and its time.</summary>
    public T Read<T>(Func<WorkCoordinator, long, T> read)
    {
        lock (_gate)
            return read(_coordinator, NowUs);
    }

    /// <summary>The same for changes. Afterwards, it sends the messages that they have caused.</summary>
    public void Update(Action<WorkCoordinator, long> update)
    {
        lock (_gate)
            update(_coordinator, NowUs);
        Flush();
    }

    /// <returns>False if the server has too many kernels.</returns>
    /// <exception cref="KernelRefusedException">An uploaded module is invalid.</exception>
    public bool AddKernel(KernelManifest manifest, ReadOnlyMemory<byte> metered, bool isUploaded = false)
    {
        if (isUploaded)
            _sandbox.Load(manifest.Hash, metered.Span);
        lock (_gate)
        {
            if (!_coordinator.AddKernel(manifest))
                return false;
            Library.Add(manifest.Hash, new KernelFile(metered, isUploaded));
            return true;
        }
    }

    /// <returns>False if it is not an uploaded kernel.</returns>
    public bool RevokeKernel(KernelHash kernel)
    {
        lock (_gate)
        {
            if (Library.Find(kernel) is not { IsUploaded: true })
                return false;
            Library.Remove(kernel);
            _coordinator.RemoveKernel(kernel);
            return true;
        }
    }

    public KernelHash Use(Kernel kernel, byte[]? sample = null)
    {
        var hash = kernel.Manifest.Hash;
        if (Library.Find(hash) is null && !AddKernel(kernel.Manifest, kernel.Module))
            throw new KernelRefusedException($"the server already has {WorkLimits.KernelsMax} kernels");
        Library.Find(hash)?.Sample ??= sample;
        return hash;
    }

    public IReadOnlyList<HelperEntry> FindHelpers(IGameKernel kernel, IEnumerable<PeerId> owners) =>
        Read((coordinator, nowUs) => coordinator.FindHelpers(kernel, owners, nowUs));

    public SubmitResult Submit(WorkTask task)
    {
        SubmitResult result;
        lock (_gate)
        {
            if ((result = _coordinator.Submit(task, NowUs)).Taken)
                Demand.Count(task.Origin, NowMs);
        }

        Flush();
        return result;
    }

    /// <summary>Submits a task, and returns its first settlement. A refusal is returned as a failure.</summary>
    public async Task<Settlement> RunAsync(WorkTask task, CancellationToken cancel)
    {
        var first = new TaskCompletionSource<Settlement>(TaskCreationOptions.RunContinuationsAsynchronously);
        var result = Submit(task with { OnSettled = settlement => first.TrySetResult(settlement) });
        await using var cancellation = cancel.Register(() => Cancel(result.Task));
        return result.Taken ? await first.Task : Settlement.Of(result.Refusal);
    }

    public void Cancel(TaskId task) => Update((coordinator, nowUs) => coordinator.Cancel(task, nowUs));

    /// <summary>Handles a helper's message. Call <see cref="Flush"/> afterwards.</summary>
    public RefusalCode Receive(HelperEntry helper, Kind kind, ReadOnlySpan<byte> payload)
    {
        lock (_gate)
            return _coordinator.Receive(helper, kind, payload, NowUs);
    }

    /// <summary>Call it under the lock.</summary>
    public void FlushLater(HelperSession session) => _unflushed.Add(session);

    /// <summary>Remembers a refusal for the console. Call it under the lock.</summary>
    public void RecordRefusal(HelperSession session, KernelHash kernel, string verdict, string reason)
    {
        if (Refusals.Count == RefusalsMax)
            Refusals.Dequeue();
        var name = _coordinator.Kernels.FirstOrDefault(one => one.Manifest.Hash == kernel)?.Manifest.Name ?? "";
        Refusals.Enqueue(new(NowMs, session.Entry!.Profile.Owner.ToString(), session.Name, name, verdict, reason));
    }

    /// <summary>Sends queued messages, and wakes the clock if a task is due before its next tick.</summary>
    public void Flush()
    {
        HelperSession[] sessions;
        lock (_gate)
        {
            sessions = [.. _unflushed];
            _unflushed.Clear();
            if (_coordinator.NextTickUs is { } dueUs && dueUs < _wakeAtUs)
            {
                _wakeAtUs = dueUs;
                _wake.Set();
            }
        }

        Array.ForEach(sessions, session => session.Flush());
    }

    private void OnRunEnded(ServerRun run, KernelRun result, long runUs) =>
        Update((work, nowUs) => work.CompleteRun(run, result.Fault, result.Output, result.Fuel, runUs, nowUs));

    private async Task StoreEarningsAsync(EarningsBatches earnings)
    {
        var stoppedMs = 0;
        for (var isLast = false; !isLast; )
        {
            await Task.Delay(EarningsEveryMs);
            stoppedMs += _isStopped ? EarningsEveryMs : 0;
            isLast = _isStopped && (stoppedMs > LastAuditsMs || Read((work, nowUs) => work.FinishPayAudits(nowUs)));
            var receipts = await earnings.StoreAsync();
            Update((_, _) => receipts.ForEach(one => one.Session.SendReceiptNow(one.Receipt)));
        }
    }

    private void RunClock()
    {
        try
        {
            for (var refreshAtUs = 0L; !_isStopped; )
            {
                long waitUs;
                lock (_gate)
                {
                    var nowUs = NowUs;
                    _coordinator.Tick(nowUs);
                    if (nowUs >= refreshAtUs)
                    {
                        refreshAtUs = nowUs + (Sessions.Count > 0 ? IdleUs : NoHelpersIdleUs);
                        foreach (var session in Sessions)
                            session.RefreshStanding(NowMs);
                    }

                    _wakeAtUs = Math.Min(refreshAtUs, _coordinator.NextTickUs ?? long.MaxValue);
                    waitUs = _wakeAtUs - nowUs;
                }

                Flush();
                // Under load it ticks once a millisecond, however often it is woken.
                Thread.Sleep(1);
                _wake.WaitOne((int)Math.Max(0, waitUs / 1_000));
            }
        }
        catch (Exception e)
        {
            // This is a bug. Without a clock no lease expires, so the process ends, and restarts from its journal.
            LogFault(_log, e);
            Environment.ExitCode = ExitCodes.Fault;
            _lifetime.StopApplication();
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "the clock of the work coordinator has failed")]
    private static partial void LogFault(ILogger log, Exception exception);

    /// <summary>The system's cryptographic generator, which is read in blocks to save calls.</summary>
    private sealed class SecureRandom : Random
    {
        private readonly byte[] _block = new byte[4_096];
        private int _left;

        public override int Next(int maxValue) => (int)NextInt64(maxValue);

        public override double NextDouble() => NextInt64(1L << 53) / (double)(1L << 53);

        public override long NextInt64(long maxValue)
        {
            if (_left == 0)
            {
                RandomNumberGenerator.Fill(_block);
                _left = _block.Length;
            }

            return (long)Math.BigMul(BitConverter.ToUInt64(_block, _left -= sizeof(ulong)), (ulong)maxValue, out _);
        }
    }
}
