using Egregore.Authority;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Kernels;
using Egregore.Sandbox;
using Egregore.Server;
using Egregore.Server.Hosting;
using Egregore.Server.Identity;
using Egregore.Server.Seams;
using Egregore.Tasks;
using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Helpers;

/// <summary>
/// The coordinator with its clock. It is called under one lock, by the thread that reads a helper's message, so that a
/// result is settled and the next task sent without a change of threads; what it decides to send waits in the outboxes
/// until the lock is left.
/// </summary>
internal sealed partial class WorkHost : IWorkHost, IHostedService, IDisposable
{
    /// <summary>All worlds of a server share one account with the coordinator.</summary>
    public static readonly WorldId World = IWorkHost.World;

    /// <summary>The bits of a task's tag that its submitter chooses.</summary>
    public const ulong KeyMask = IWorkHost.KeyMask;

    /// <summary>Shared block and input of any task.</summary>
    public const int TaskBytesMax = IWorkHost.TaskBytesMax;

    private const int IdleWaitMs = 250,
        AloneWaitMs = 2_000,
        LastAuditsMs = 5_000,
        StandingEveryMs = 1_000;

    /// <summary>
    /// With more tasks than this unanswered a new one leaves with others, at the next answer or tick: a system call for
    /// each took a third of the server's time.
    /// </summary>
    private const int PromptTasksMax = 64;

    private readonly HelpersOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly Lock _gate = new();
    private readonly WorkCoordinator _coordinator;
    private readonly KernelSandbox _sandbox;
    private readonly LocalRuns _local;
    private readonly ReputationStore _keeper;
    private readonly ReceiptSigner _signer;
    private readonly WorkTally _tally;
    private readonly WorkDemand _demand;
    private readonly HelperConnections _helpers;
    private readonly WorkDecisions _decisions;
    private readonly Thread _thread;
    private readonly AutoResetEvent _tickCameCloser = new(false);
    private readonly long _startTimestamp;
    private readonly EarningsBatches? _earnings;
    private Task _storing = Task.CompletedTask;
    private volatile bool _stopped;
    private long _wakesUs;
    private long _lastNowUs;

    public WorkHost(
        ServerOptions options,
        HelpersOptions helpers,
        TimeProvider time,
        RandomSource random,
        IHostApplicationLifetime lifetime,
        ILogger<WorkHost> log,
        IHelperPayroll? payroll = null
    )
    {
        _options = helpers;
        _time = time;
        _lifetime = lifetime;
        _log = log;
        _startTimestamp = time.GetTimestamp();
        _signer = new ReceiptSigner(options, helpers);
        _sandbox = new KernelSandbox(_options.Sandbox, time);
        Library = new KernelLibrary(_sandbox, log);
        _demand = new WorkDemand(options.World);
        _tally = new WorkTally(Library);
        _helpers = new HelperConnections(_gate);
        _local = new LocalRuns(_sandbox, Library, _options.Coordinator.LocalRunsMax, LocalDone);
        _earnings = payroll is null ? null : new(payroll, TruthKey.Load(options), helpers.ReceiptsWaitingMax);
        _decisions = new WorkDecisions(
            _helpers,
            _signer,
            _tally,
            helper => _coordinator!.StandingOf(helper, NowUs),
            _local,
            () => NowMs,
            _earnings
        );
        _coordinator = new WorkCoordinator(_options.Coordinator, _decisions, seed: 0, random.NextUInt64)
        {
            AuditsPay = payroll is not null,
        };
        _coordinator.AddWorld(World, new WorldTerms());
        // Where answers are sampled is nobody's business.
        foreach (var manifest in StandardKernels.Salted(random.NextUInt64()))
        {
            if (StandardKernels.TryGetModule(manifest.Hash, out var module))
                AddKernel(manifest, module);
        }

        _keeper = new ReputationStore(
            options.DataFolder,
            "work.db",
            "helpers' trust and balances",
            _options.KeepEverySeconds,
            () => With((coordinator, _) => coordinator.StandingVersion),
            () => With((coordinator, nowUs) => coordinator.ExportStanding(nowUs, WallUs)),
            log
        );
        _thread = new Thread(Run) { IsBackground = true, Name = "work" };
        try
        {
            _keeper.Load(bytes => With((coordinator, nowUs) => coordinator.ImportStanding(bytes, nowUs, WallUs)));
            _earnings?.CarryOver(options.DataFolder, _coordinator.Ledger);
        }
        catch (EgregoreEnvironmentException)
        {
            Dispose();
            throw;
        }
    }

    public KernelLibrary Library { get; }

    public long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Helpers connected.</summary>
    public int HelperCount => With((coordinator, _) => coordinator.HelperCount);

    private long WallUs => NowMs * 1_000;

    // Under the lock; the coordinator's time must not fall.
    private long NowUs =>
        _lastNowUs = Math.Max(_lastNowUs, (long)_time.GetElapsedTime(_startTimestamp).TotalMicroseconds);

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _thread.Start();
        _keeper.Start();
        if (_earnings is not null)
            _lifetime.ApplicationStarted.Register(() => _storing = StoreEarningsAsync(_earnings));
        // The first task does not wait for a compiler.
        new Thread(Library.Warm)
        {
            IsBackground = true,
            Name = "kernels",
            Priority = ThreadPriority.BelowNormal,
        }.Start();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        _stopped = true;
        _tickCameCloser.Set();
        return _storing.WaitAsync(cancellationToken);
    }

    public void Dispose()
    {
        _stopped = true;
        _local.Dispose();
        _keeper.Dispose();
        _sandbox.Dispose();
        _signer.Dispose();
        _earnings?.Dispose();
    }

    /// <summary>Registers a receiver of settlements.</summary>
    /// <returns>The upper bits of its tasks' tags. The bits of <see cref="KeyMask"/> are the receiver's own.</returns>
    public ulong Listen(ISettlements listener)
    {
        lock (_gate)
            return _decisions.Listen(listener);
    }

    /// <summary>Ends <see cref="Listen"/>. Later settlements of its tasks are dropped.</summary>
    public void StopListening(ulong tag)
    {
        lock (_gate)
            _decisions.StopListening(tag);
    }

    /// <summary>Makes a kernel known to helpers, truth and the coordinator.</summary>
    /// <returns>False where it is known already, or there is no room.</returns>
    /// <exception cref="KernelRefusedException">No kernel.</exception>
    public bool AddKernel(KernelManifest manifest, ReadOnlyMemory<byte> metered, bool uploaded = false)
    {
        if (!Library.Add(manifest, metered, uploaded))
            return false;
        if (With((coordinator, _) => coordinator.AddKernel(manifest)))
            return true;
        Library.Remove(manifest.Hash);
        return false;
    }

    public KernelHash Use(Kernel kernel, byte[]? sample = null)
    {
        var hash = kernel.Manifest.Hash;
        if (!Library.Holds(hash))
        {
            // Another world must not submit before the coordinator has the kernel.
            lock (_gate)
            {
                if (!AddKernel(kernel.Manifest, kernel.Module) && !Library.Holds(hash))
                    throw new KernelRefusedException("the server has Helpers:Coordinator:KernelsMax kernels already");
            }
        }

        if (sample is not null)
            Library.Expect(hash, sample);
        return hash;
    }

    /// <summary>Takes back a kernel that was uploaded: helpers and truth no longer get it.</summary>
    public bool RemoveKernel(KernelHash kernel) =>
        Library.IsUploaded(kernel)
        && Library.Remove(kernel)
        && With((coordinator, _) => coordinator.RemoveKernel(kernel));

    /// <summary>Submits a task of this server's world.</summary>
    public SubmitResult Submit(in WorkTask task)
    {
        SubmitResult result;
        bool waits;
        lock (_gate)
        {
            result = _coordinator.Submit(task, NowUs);
            if (result.Taken)
                _demand.Count(task.Origin, _lastNowUs / 1_000);
            waits = _coordinator.UnansweredCount > PromptTasksMax;
            WakeBy(waits ? _lastNowUs + 1_000 : _coordinator.NextTickUs);
        }

        if (!waits)
            Flush();
        return result;
    }

    /// <summary>The deadline of a task that is due at this time of the world.</summary>
    public long DeadlineUs(long atMs) => With((_, nowUs) => nowUs + (Math.Max(1, atMs - NowMs) * 1_000));

    /// <summary>Takes a task back.</summary>
    public void Cancel(TaskId task)
    {
        lock (_gate)
            _coordinator.Cancel(task, NowUs);
        Flush();
    }

    /// <summary>Keeps a shared block.</summary>
    public bool AddBlock(ReadOnlySpan<byte> content, out KernelHash hash)
    {
        lock (_gate)
            return _coordinator.AddBlock(content, out hash);
    }

    /// <summary>Reads or changes the coordinator, under its lock.</summary>
    public T With<T>(Func<WorkCoordinator, long, T> action)
    {
        lock (_gate)
            return action(_coordinator, NowUs);
    }

    /// <summary>What the helpers are now, for the dashboard; and what was refused of late.</summary>
    public (IReadOnlyList<(HelperSession Session, HelperView? View)> Helpers, IReadOnlyList<WorkRefusal> Refusals) Look(
        int max
    )
    {
        lock (_gate)
        {
            var now = NowUs;
            return (
                [
                    .. _helpers
                        .All.OrderBy(session => session.SinceMs)
                        .ThenBy(session => session.Id.Slot)
                        .Take(max)
                        .Select(session => (session, _coordinator.StandingOf(session.Id, now))),
                ],
                _tally.Refusals
            );
        }
    }

    public List<WantedHelp> Wanted(IReadOnlySet<string> publicRooms) =>
        _options.Enabled ? With((_, nowUs) => _demand.List(publicRooms, nowUs / 1_000)) : [];

    /// <summary>Tasks by kernel, for the dashboard.</summary>
    public IReadOnlyList<KernelInfo> KernelCounts()
    {
        lock (_gate)
            return _tally.Kernels;
    }

    /// <summary>Takes a helper in and welcomes it; or says why not, in words for it.</summary>
    public (RefusalCode Code, string Text)? Join(Connection connection, HelperProfile profile, string name)
    {
        lock (_gate)
        {
            switch (_coordinator.Join(profile, NowUs, out var id))
            {
                case JoinStatus.Banned:
                    var view = _coordinator.StandingOf(profile.Owner, NowUs);
                    return (
                        RefusalCode.Forbidden,
                        $"banned for {Math.Max(1, (view?.BannedUs ?? 0) / 60_000_000)} minutes: {view?.Reason}"
                    );
                case JoinStatus.Overloaded:
                    return (RefusalCode.Overloaded, "no room for more helpers");
                case JoinStatus.BadProfile:
                    return (RefusalCode.Malformed, "slots are 1 to 64");
            }

            var session = new HelperSession(connection, id, profile.Owner, name, profile.Tier, profile.Slots, NowMs);
            _helpers.Add(session);
            connection.HostState = session;
            _helpers.Send(
                session,
                Kind.HelperWelcome,
                new HelperWelcome
                {
                    Peer = session.Owner,
                    Time = (ulong)NowMs,
                    CreditsMax = (ushort)Math.Min(ushort.MaxValue, _options.Coordinator.CreditsMax),
                    TaskBytesMax = TaskBytesMax,
                    OutputBytesMax = (uint)Math.Max(0, _options.MessageBytesMax - 1_024),
                    PublicKey = _signer.PublicKey,
                    Kernels = Library.Expected.SelectMany(kernel => kernel.ToArray()).ToArray(),
                }.ToArray()
            );
            _decisions.TellStanding(session);
        }

        return null;
    }

    /// <summary>A helper's socket ended: its leases go on at once.</summary>
    public void Leave(HelperSession session)
    {
        lock (_gate)
        {
            _helpers.Remove(session);
            _coordinator.Leave(session.Id, NowUs);
        }

        Flush();
    }

    /// <summary>Takes what a helper says of its work. What is decided leaves with the next flush.</summary>
    public ReceiveStatus Receive(HelperSession session, Kind kind, ReadOnlySpan<byte> payload)
    {
        lock (_gate)
            return WorkWire.Receive(_coordinator, session.Id, kind, payload, NowUs);
    }

    /// <summary>Sends what was decided.</summary>
    public void Flush()
    {
        lock (_gate)
            WakeBy(_coordinator.NextTickUs);
        _helpers.Flush();
    }

    // Under the lock.
    private void WakeBy(long atUs)
    {
        if (atUs >= _wakesUs || _coordinator.TaskCount == 0)
            return;
        _wakesUs = atUs;
        _tickCameCloser.Set();
    }

    private async Task StoreEarningsAsync(EarningsBatches earnings)
    {
        var stoppedMs = 0L;
        for (var isLast = false; !isLast; )
        {
            await Task.Delay(_options.EarningsBatchMs);
            stoppedMs += _stopped ? _options.EarningsBatchMs : 0;
            isLast = _stopped && (stoppedMs > LastAuditsMs || With((work, nowUs) => work.FinishPayAudits(nowUs)));
            var receipts = await earnings.StoreAsync(NowMs);
            lock (_gate)
            {
                foreach (var (session, receipt) in receipts.Where(one => _helpers.Find(one.Session.Id) == one.Session))
                    _decisions.SendReceipt(session, receipt);
            }
            _helpers.Flush();
        }
    }

    private void Run()
    {
        var toldMs = 0L;
        try
        {
            while (!_stopped)
            {
                long waitUs;
                lock (_gate)
                {
                    var nowUs = NowUs;
                    _coordinator.Tick(nowUs);
                    if (NowMs - toldMs >= StandingEveryMs / 4)
                        TellStandings(toldMs = NowMs);
                    waitUs =
                        _coordinator.TaskCount > 0 ? _coordinator.NextTickUs - nowUs
                        : _coordinator.HelperCount > 0 ? IdleWaitMs * 1_000L
                        : AloneWaitMs * 1_000L;
                    _wakesUs = nowUs + waitUs;
                }

                _helpers.Flush();
                // Under load it ticks once a millisecond, however often it is woken.
                Thread.Sleep(1);
                if (waitUs > 1_000)
                    _tickCameCloser.WaitOne((int)((waitUs - 1) / 1_000));
            }
        }
        catch (Exception e)
        {
            // A bug of ours. Tasks are still settled by the messages that come, but nothing is timed any more: the
            // process ends, and comes back with its journal.
            LogFault(_log, e);
            Environment.ExitCode = 70;
            _lifetime.StopApplication();
        }
    }

    /// <summary>Helpers see how they stand, without asking, once a second at most.</summary>
    private void TellStandings(long nowMs)
    {
        foreach (var session in _helpers.All)
        {
            if (nowMs - session.ToldMs < StandingEveryMs || !session.Worked)
                continue;
            session.Worked = false;
            _decisions.TellStanding(session);
        }
    }

    private void LocalDone(ulong token, KernelRun run, long runUs)
    {
        lock (_gate)
        {
            if (run.Fault == WorkFault.None)
                _coordinator.CompleteLocal(token, run.Output, run.Fuel, runUs, NowUs);
            else
                _coordinator.FailLocal(token, run.Fault, NowUs);
        }

        Flush();
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "the work clock ended")]
    private static partial void LogFault(ILogger log, Exception exception);
}
