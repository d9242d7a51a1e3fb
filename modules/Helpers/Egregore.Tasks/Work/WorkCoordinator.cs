using System.Buffers.Binary;
using Egregore.Kernels.Work;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>Leases tasks to untrusted helpers, verifies their results, and pays for them.</summary>
/// <remarks>
/// <para>
/// Each task is a state machine (<see cref="TaskState"/>). An event, such as a result, a disconnect or a timer, only
/// records what has happened and wakes the tasks that it concerns. <see cref="Tick"/>, with which every call ends, then
/// takes each woken task's next step, and afterwards runs the submitters' callbacks, which may submit and cancel.
/// </para>
/// <para>
/// It does no I/O, and is for one thread at a time. Times are microseconds of the host's clock, and must not decrease.
/// The same calls with the same random numbers lead to the same decisions.
/// </para>
/// </remarks>
public sealed class WorkCoordinator
{
    /// <summary>The maximum number of free slots that one helper may offer.</summary>
    public const int FreeSlotsMax = 64;

    private const int SampleRunBytes = KernelHash.Size + sizeof(uint);
    private const int SampleRunsMax = 8;

    // What each byte of input adds to WorkOptions.SendFuel.
    private const int SendFuelPerByte = 10;

    private readonly WorkOptions _options;
    private readonly IWorkLedger _ledger;
    private readonly Dictionary<KernelHash, KernelEntry> _kernels = [];
    private readonly List<HelperEntry> _cloud = [];
    private readonly BlockStore _blocks = new();
    private readonly TaskTable _tasks;
    private readonly HelperPool _pool;
    private readonly Leases _leases;
    private readonly Budgets _budgets;
    private readonly Payouts _payouts;
    private readonly ServerRuns _server;
    private readonly Dispatcher _dispatcher;
    private readonly Verifier _verifier;
    private bool _isTicking;

    /// <param name="options">The operator's settings.</param>
    /// <param name="ledger">Receives the helpers' pay.</param>
    /// <param name="random">
    /// On a server, <see cref="Random.Next(int)"/>, <see cref="Random.NextInt64(long)"/> and
    /// <see cref="Random.NextDouble"/> must be unpredictable, or helpers can guess leases and predict audits.
    /// </param>
    /// <param name="startRun">Starts a kernel on the server. Call <see cref="CompleteRun"/> after it returns.</param>
    public WorkCoordinator(WorkOptions options, IWorkLedger ledger, Random random, Action<ServerRun> startRun)
    {
        _options = options;
        _ledger = ledger;
        Reputations = new(Counters, OnCaught);
        _tasks = new();
        _pool = new(random, isPaid: ledger.HasValue);
        _leases = new(_tasks, Reputations, random);
        _budgets = new(options, ledger);
        _payouts = new(options, ledger, _budgets, Reputations, Counters, random);
        _server = new(options.LocalRunsMax, _payouts, Counters, startRun);
        _dispatcher = new(_tasks, _pool, _leases, _server, _blocks, Counters, random);
        _verifier = new(_tasks, _leases, _dispatcher, _server, Reputations, _budgets, _payouts, Counters, random);
    }

    /// <summary>Totals since the start.</summary>
    public WorkCounters Counters { get; } = new();

    /// <summary>The registered kernels.</summary>
    public IReadOnlyCollection<KernelEntry> Kernels => _kernels.Values;

    /// <summary>The number of tasks that are not settled.</summary>
    public int TaskCount => _tasks.Count;

    /// <summary>The number of connected helpers.</summary>
    public int HelperCount { get; private set; }

    /// <summary>The number of helpers that have offered a free slot.</summary>
    public int ParkedCount => _pool.Count;

    /// <summary>When the next task is due, if any. Pay audits need a <see cref="Tick"/> every few seconds.</summary>
    public long? NextTickUs => _tasks.NextDueUs;

    /// <summary>Increases whenever a reputation changes.</summary>
    public ulong ReputationVersion => Reputations.Version;

    /// <inheritdoc cref="WorkOptions.SendFuel"/>
    public long SendFuel => _options.SendFuel;

    internal Reputations Reputations { get; }

    /// <summary>Registers a kernel, unless it is known.</summary>
    /// <returns>False if there are <see cref="WorkLimits.KernelsMax"/> others.</returns>
    public bool AddKernel(KernelManifest manifest) =>
        _kernels.ContainsKey(manifest.Hash)
        || (_kernels.Count < WorkLimits.KernelsMax && _kernels.TryAdd(manifest.Hash, new KernelEntry(manifest)));

    /// <summary>Refuses further tasks of a kernel. Those in progress continue.</summary>
    public void RemoveKernel(KernelHash kernel) => _kernels.Remove(kernel);

    /// <summary>
    /// Lists the cloud workers, and the helpers of some owners, that have a game's kernel and accept tasks. If there
    /// are any, it registers the kernel.
    /// </summary>
    public IReadOnlyList<HelperEntry> FindHelpers(IGameKernel kernel, IEnumerable<PeerId> owners, long nowUs)
    {
        if (HelperCount == 0)
            return [];
        var hash = KernelHash.Read(kernel.Id.Span);
        var found = _cloud
            .Union(owners.SelectMany(owner => Reputations.Find(owner)?.Helpers ?? []))
            .Where(helper => helper.Held.Contains(hash) && !helper.IsPaused && !helper.Owner.IsBanned(nowUs))
            .ToArray();
        var manifest = new KernelManifest
        {
            Hash = hash,
            Name = kernel.Name,
            GameCode = kernel.Run,
        };
        return found.Length > 0 && AddKernel(manifest) ? found : [];
    }

    /// <summary>Accepts or refuses a task. An accepted one gets exactly one final settlement.</summary>
    public SubmitResult Submit(WorkTask work, long nowUs)
    {
        var kernel = _kernels.GetValueOrDefault(work.Kernel);
        // A game's code has no sandbox, so only its own module may give it tasks.
        if (kernel is null || (kernel.Manifest.GameCode is not null && work.Helpers is null))
            return new(default, TaskFailure.UnknownKernel);
        if (work.Input.Length + (long)work.Shared.Bytes.Length > kernel.Manifest.InputBytesMax)
            return new(default, TaskFailure.TooLarge);

        // The store keeps one copy of each block, so the task does not keep the submitter's.
        var block = work.Shared.Hash.IsNone ? null : _blocks.Add(work.Shared);
        var task = new TaskEntry(work with { Shared = default }, kernel, block, _options.CriticalQuorum, nowUs);
        if ((block is null && !work.Shared.Hash.IsNone) || !TryShedFor(task, nowUs))
            return new(default, TaskFailure.Overloaded);
        var isOverBudget = _budgets.IsWorldOverBudget(work.Payer, nowUs);
        if ((isOverBudget && !_server.CanQueue(task)) || !_budgets.TryCharge(task, nowUs))
            return new(default, TaskFailure.NoCredit);

        task.SkipsHelpers = isOverBudget || work.IsSecret || (work.IsLocalIfCheaper && IsCheaperOnServer(task));
        Counters.Submitted++;
        kernel.RecordTask(task.FuelExpected);
        _tasks.Add(task);
        Tick(nowUs);
        return new(task.Id, TaskFailure.None);
    }

    /// <summary>Settles a task as failed, unless it is settled.</summary>
    public void Cancel(TaskId id, long nowUs)
    {
        if (_tasks.Find(id) is { } task)
            _verifier.Fail(task, TaskFailure.Cancelled, nowUs);
        Tick(nowUs);
    }

    /// <summary>
    /// Connects a helper. It gets no task until it offers a free slot. The host bounds the number of helpers.
    /// </summary>
    /// <returns>Null if its owner is banned, or if there is no room for another owner.</returns>
    public HelperEntry? Join(HelperProfile profile, IHelperLink link, long nowUs)
    {
        if (Reputations.FindOrAdd(profile.Owner, nowUs) is not { } owner || owner.IsBanned(nowUs))
            return null;
        var helper = new HelperEntry(profile, owner, link) { Load = _pool.AverageLoad };
        Reputations.Connect(helper);
        if (profile.Tier == HelperTier.Cloud)
            _cloud.Add(helper);
        HelperCount++;
        return helper;
    }

    /// <summary>Disconnects a helper, and reassigns its tasks. Its owner's reputation and balance remain.</summary>
    public void Leave(HelperEntry helper, long nowUs)
    {
        if (helper.Link is null)
            return;
        helper.Link = null;
        _cloud.Remove(helper);
        HelperCount--;
        Withdraw(helper, nowUs);
        Reputations.Disconnect(helper);
        Tick(nowUs);
    }

    /// <summary>Handles an untrusted message of a helper.</summary>
    /// <returns>None; or Forbidden or Malformed, both of which count as a forgery.</returns>
    public RefusalCode Receive(HelperEntry helper, Kind kind, ReadOnlySpan<byte> payload, long nowUs)
    {
        if (helper.Link is null)
            return RefusalCode.None;
        // Expires leases first, so that a late result finds none.
        Tick(nowUs);
        var isValid = kind switch
        {
            Kind.WorkPark => OnPark(helper, payload, nowUs),
            Kind.WorkResult => OnResult(helper, payload, nowUs),
            Kind.WorkFailure => OnFailure(helper, payload, nowUs),
            _ => false,
        };
        var code =
            isValid ? RefusalCode.None
            : kind is Kind.WorkPark or Kind.WorkResult or Kind.WorkFailure ? RefusalCode.Malformed
            : RefusalCode.Forbidden;
        if (!isValid)
        {
            var reason = code == RefusalCode.Malformed ? "a malformed message" : "a message that helpers may not send";
            Reputations.RecordForged(helper, new Receipt(0, default, WorkVerdict.Refused, 0, 0, reason), nowUs);
        }

        Tick(nowUs);
        return code;
    }

    /// <summary>Reports the end of a run on the server.</summary>
    /// <param name="run">A second report of it is ignored.</param>
    /// <param name="fault">None if there is an output.</param>
    /// <param name="output">The kernel's output, which must not change afterwards.</param>
    /// <param name="fuel">The fuel that it has used.</param>
    /// <param name="runUs">Its duration.</param>
    /// <param name="nowUs">The host's time.</param>
    public void CompleteRun(ServerRun run, WorkFault fault, byte[] output, ulong fuel, long runUs, long nowUs)
    {
        if (!_server.End(run))
            return;
        var result =
            fault == WorkFault.None ? new Answer(output, KernelHash.Of(output), fuel)
            : Answer.IsTrap(fault) ? Answer.Trap
            : null;
        if (fault == WorkFault.None)
            (Counters.ServerFuel, Counters.ServerUs) = (Counters.ServerFuel + fuel, Counters.ServerUs + runUs);
        if (run.Batch is { } batch)
            _payouts.EndAudit(batch, result, nowUs);
        else if (run.Task is { State: not TaskState.Settled } task)
            _verifier.OnServerResult(task, result, runUs, nowUs);
        Tick(nowUs);
    }

    /// <summary>Advances the tasks that are due, runs callbacks, and starts runs on the server.</summary>
    public void Tick(long nowUs)
    {
        if (_isTicking)
            return;
        _isTicking = true;
        try
        {
            do
            {
                while (_tasks.DequeueDue(nowUs) is { } task)
                    Advance(task, nowUs);
            } while (_tasks.RunNextCallback());
            _server.StartQueued(nowUs);
        }
        finally
        {
            _isTicking = false;
        }
    }

    /// <summary>Starts the pay audits without waiting for more results. Call it before the host stops.</summary>
    /// <returns>Whether all of them have ended.</returns>
    public bool FinishPayAudits(long nowUs)
    {
        _payouts.MakeAllDue(nowUs);
        Tick(nowUs);
        return _payouts.IsEmpty && !_server.IsAuditingPay;
    }

    /// <summary>An owner's balance, ban and reputation; null if the owner is unknown.</summary>
    public WorkStanding? StandingOf(PeerId owner, long nowUs) =>
        Reputations.Find(owner)?.Describe(_kernels.Values, _ledger.BalanceOf(owner), nowUs);

    private void Advance(TaskEntry task, long nowUs)
    {
        _leases.ExpireOverdue(task, nowUs);
        switch (task.State)
        {
            case TaskState.Open:
                if (!_dispatcher.Advance(task, nowUs))
                    _verifier.Fail(task, TaskFailure.DeadlineMissed, nowUs);
                break;
            case TaskState.Unsampled:
                _verifier.AdvanceUnsampled(task, nowUs);
                break;
            case TaskState.Auditing:
                _verifier.AdvanceAudit(task, nowUs);
                break;
            case TaskState.Ringer when task.Leases.Count == 0:
                _tasks.Remove(task);
                break;
            case TaskState.Ringer:
                _tasks.WakeBy(task, long.MaxValue);
                break;
        }
    }

    private bool OnPark(HelperEntry helper, ReadOnlySpan<byte> payload, long nowUs)
    {
        if (WorkParkView.TryRead(payload, out var park) != VerifyError.None)
            return false;
        if (park.Held.Length % KernelHash.Size != 0 || park.Tried.Length % SampleRunBytes != 0)
            return false;

        if (!park.Held.IsEmpty)
        {
            helper.Blocks.Clear();
            helper.Held.Clear();
        }

        for (var i = 0; i < Math.Min(park.Held.Length / KernelHash.Size, HelperEntry.BlocksMax); i++)
        {
            var hash = KernelHash.Read(park.Held.Slice(i * KernelHash.Size, KernelHash.Size));
            helper.Held.Add(hash);
            _blocks.Find(hash)?.AddHolder(helper);
        }

        for (var i = 0; i < Math.Min(park.Tried.Length / SampleRunBytes, SampleRunsMax); i++)
        {
            var run = park.Tried[(i * SampleRunBytes)..];
            var fuelPerMs = BinaryPrimitives.ReadUInt32LittleEndian(run[KernelHash.Size..]);
            if (_kernels.TryGetValue(KernelHash.Read(run[..KernelHash.Size]), out var kernel))
                helper.Owner.RecordOf(kernel).Speed.Claim(Math.Min(fuelPerMs / 1_000.0, kernel.SpeedMax));
        }

        helper.IsPaused = park.Paused;
        if (park.Paused)
            _pool.SetFreeSlots(helper, 0);
        Park(helper, park.Slots, nowUs);
        return true;
    }

    private bool OnResult(HelperEntry helper, ReadOnlySpan<byte> payload, long nowUs)
    {
        // The socket bounds the message, and the kernel's manifest bounds the output.
        var error = WorkResultView.TryRead(payload, VerifyLimits.OfSize(payload.Length), out var result);
        if (error != VerifyError.None || result.Hash.Length != KernelHash.Size)
            return false;
        if (_leases.Redeem(helper, result.Lease, nowUs) is { } lease)
        {
            var answer = new Answer(result.Output.ToArray(), KernelHash.Read(result.Hash), result.Fuel, lease);
            _verifier.OnResult(answer, result.RunUs, nowUs);
        }

        Park(helper, result.Park, nowUs);
        return true;
    }

    private bool OnFailure(HelperEntry helper, ReadOnlySpan<byte> payload, long nowUs)
    {
        if (WorkFailureView.TryRead(payload, out var failure) != VerifyError.None)
            return false;
        if (_leases.Redeem(helper, failure.Lease, nowUs) is { } lease)
        {
            if (Answer.IsTrap(failure.Code))
                _verifier.OnTrap(lease, nowUs);
            else if (failure.Code == WorkFault.Missing)
                helper.Blocks.Clear();
            else if (failure.Code == WorkFault.TooLate)
                Reputations.RecordLate(lease, nowUs);
        }

        Park(helper, failure.Park, nowUs);
        return true;
    }

    private void Park(HelperEntry helper, int slots, long nowUs)
    {
        if (slots == 0 || helper.IsPaused || helper.Owner.IsBanned(nowUs))
            return;
        _pool.SetFreeSlots(helper, Math.Min(FreeSlotsMax, helper.FreeSlots + slots));
        _dispatcher.AssignWaiting(helper, nowUs);
    }

    private void Withdraw(HelperEntry helper, long nowUs)
    {
        _pool.SetFreeSlots(helper, 0);
        foreach (var lease in helper.Leases.ToArray())
            _leases.Cancel(lease, nowUs);
    }

    private void OnCaught(OwnerEntry owner, long nowUs)
    {
        _verifier.AuditUnsampled(owner);
        if (owner.IsBanned(nowUs))
            owner.Helpers.ForEach(helper => Withdraw(helper, nowUs));
    }

    private bool IsCheaperOnServer(TaskEntry task) =>
        HelperCount == 0
        || task.OnlyServerVerifies
        || task.FuelExpected <= _options.SendFuel + ((double)task.Input.Length * SendFuelPerByte);

    /// <summary>Sheds waiting cosmetic tasks until a more important one fits.</summary>
    private bool TryShedFor(TaskEntry task, long nowUs)
    {
        while (!_tasks.HasCapacityFor(task, _payouts.Bytes))
        {
            if (task.Class == VerificationClass.Cosmetic || _tasks.FirstSheddable is not { } shed)
                return false;
            _verifier.Fail(shed, TaskFailure.Overloaded, nowUs);
        }

        return true;
    }
}
