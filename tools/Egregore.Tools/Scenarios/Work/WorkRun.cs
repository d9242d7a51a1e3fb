using System.Security.Cryptography;
using Egregore.Kernels.Work;
using Egregore.Tasks.Work;

namespace Egregore.Tools.Scenarios.Work;

/// <summary>One run: the production coordinator, virtual helpers, and a checker that knows the results.</summary>
internal sealed class WorkRun
{
    private const long SecondUs = 1_000_000;
    private const long FrameUs = 100_000;
    private const int FramesInFlightMax = 3;
    private const int DeadlineMs = 200;
    private const int CriticalDeadlineMs = 500;
    private const int CosmeticDeadlineMs = 1_000;
    private const long RetransmissionUs = 200_000;
    private const long SilenceUs = 5 * SecondUs;
    private const double ServerFuelPerUs = 300;

    private readonly WorkSettings _settings;
    private readonly CancellationToken _cancel;
    private readonly VirtualWorkService _host;
    private readonly VirtualHelper[] _helpers;
    private readonly Queue<Frame>[] _worlds;
    private readonly List<string> _failures = [];
    private readonly List<float> _frameMs = [];
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly (long All, long InTime)[] _frames = new (long, long)[(int)Phase.Drain];
    private SimulationRandom _random;
    private Phase _phase;
    private ulong _lastTask;
    private double _singleTasksDue;
    private long _criticalCommitted;
    private long _criticalWrong;
    private long _wrongShown;
    private long _wrongRolledBack;
    private long _finals;
    private (long Settled, long Wrong, long Failed) _steady;
    private double _rollbackMaxMs;

    public WorkRun(WorkSettings settings, CancellationToken cancel)
    {
        (_settings, _cancel, _random) = (settings, cancel, new SimulationRandom(settings.Seed));
        _helpers = VirtualHelper.Create(settings, ref _random);
        _worlds = [.. Enumerable.Range(0, settings.Worlds).Select(_ => new Queue<Frame>())];
        var options = new WorkOptions { LocalRunsMax = settings.LocalRuns, CriticalQuorum = settings.Quorum };
        _host = new VirtualWorkService(options, VirtualKernel.Manifest, _random.Next(), RunOnServer);
    }

    private enum Phase
    {
        Warmup,
        Steady,
        Spike,
        Drain,
    }

    private WorkCoordinator Coordinator => _host.Coordinator;

    public WorkReport Run()
    {
        foreach (var helper in _helpers)
            _host.After(helper.IsCloud ? SecondUs : _random.Next(2_000_000), () => Join(helper));
        RunPhase(Phase.Warmup, _settings.WarmupS);
        var before = _host.Totals;
        RunPhase(Phase.Steady, _settings.SteadyS);
        var redundant = (_host.Totals.Extra - before.Extra) / Math.Max(1.0, _host.Totals.Tasks - before.Tasks);
        foreach (var helper in _helpers)
            helper.WasOfflineInSpike = helper.Entry is null || helper.IsSilent;
        RunPhase(Phase.Spike, _settings.SpikeS);

        // Only peers should share the load fairly. Cloud workers take what is left.
        var peers = Array.FindAll(_helpers, one => !one.WasOfflineInSpike && !one.IsCloud && !IsBanned(one));
        RunPhase(Phase.Drain, seconds: 3);
        var report = Report(redundant, peers);
        Judge(report);
        return report with { Failures = [.. _failures] };
    }

    private void RunPhase(Phase phase, int seconds)
    {
        _phase = phase;
        for (var endUs = _host.NowUs + (seconds * SecondUs); _host.NowUs < endUs; )
        {
            if (!_host.Step() || phase == Phase.Drain)
                continue;
            _cancel.ThrowIfCancellationRequested();
            SubmitDue();
            Churn();
        }
    }

    private void SubmitDue()
    {
        var rate = _settings.Rate * (_phase == Phase.Spike ? _settings.Spike : 1);
        var singleShare = _settings.Critical + _settings.Cosmetic;
        for (_singleTasksDue += rate * singleShare / 1_000; _singleTasksDue >= 1; _singleTasksDue--)
        {
            if (_random.Chance(_settings.Critical / singleShare))
                Submit(VerificationClass.Critical, CriticalDeadlineMs);
            else
                Submit(VerificationClass.Cosmetic, CosmeticDeadlineMs);
        }

        // The worlds' frames are spread over the interval.
        var parts = (int)Math.Max(1, rate * (1 - singleShare) * FrameUs / SecondUs / _worlds.Length);
        for (var i = 0; i < _worlds.Length; i++)
        {
            if ((_host.NowUs + (i * FrameUs / _worlds.Length / 1_000 * 1_000)) % FrameUs == 0)
                BeginFrame(_worlds[i], parts);
        }
    }

    /// <summary>A world applies its frames in order, each when all its tasks have a first settlement.</summary>
    private void BeginFrame(Queue<Frame> inFlight, int parts)
    {
        _frames[(int)_phase].All++;
        if (inFlight.Count == FramesInFlightMax)
            return;
        var frame = new Frame(_host.NowUs, _phase) { PartsLeft = parts };
        inFlight.Enqueue(frame);
        for (var i = 0; i < parts; i++)
            Submit(VerificationClass.Simulated, DeadlineMs, OnPart);

        void OnPart(bool hasResult)
        {
            (frame.PartsLeft, frame.HasGap) = (frame.PartsLeft - 1, frame.HasGap || !hasResult);
            while (inFlight.TryPeek(out var first) && first.PartsLeft == 0)
            {
                var ms = (_host.NowUs - inFlight.Dequeue().BeganUs) / 1_000f;
                if (first.Phase == Phase.Steady)
                    _frameMs.Add(ms);
                _frames[(int)first.Phase].InTime += !first.HasGap && ms <= DeadlineMs ? 1 : 0;
            }
        }
    }

    private void Submit(VerificationClass kind, int deadlineMs, Action<bool>? onFirst = null)
    {
        var number = SimulationRandom.Of(_settings.Seed, ++_lastTask, 9);
        long? wrongSinceUs = null;
        var task = new WorkTask
        {
            Kernel = VirtualKernel.Manifest.Hash,
            Input = BitConverter.GetBytes(number),
            Class = kind,
            DeadlineMs = deadlineMs,
            OnSettled = OnSettled,
        };
        if (!Coordinator.Submit(task, _host.NowUs).Taken)
            onFirst?.Invoke(false);

        void OnSettled(Settlement settlement)
        {
            _hash.AppendData(BitConverter.GetBytes(number ^ (ulong)((_host.NowUs << 4) | (long)settlement.Outcome)));
            var hasResult = settlement.Outcome != TaskOutcome.Failed;
            var isWrong = hasResult && !settlement.Output.Span.SequenceEqual(VirtualKernel.Output(number));
            if (isWrong && wrongSinceUs is null)
                (wrongSinceUs, _wrongShown) = (_host.NowUs, _wrongShown + 1);
            if (settlement.IsFinal)
                CountFinal(kind, settlement.Outcome, isWrong, wrongSinceUs);
            onFirst?.Invoke(hasResult);
            onFirst = null;
        }
    }

    private void CountFinal(VerificationClass kind, TaskOutcome outcome, bool isWrong, long? wrongSinceUs)
    {
        _finals++;
        if (kind == VerificationClass.Critical && outcome != TaskOutcome.Failed)
            (_criticalCommitted, _criticalWrong) = (_criticalCommitted + 1, _criticalWrong + (isWrong ? 1 : 0));
        if (outcome == TaskOutcome.RolledBack && isWrong && _failures.Count < 20)
            _failures.Add("a rollback to a wrong result");
        if (!isWrong && wrongSinceUs is { } sinceUs)
        {
            _wrongRolledBack++;
            _rollbackMaxMs = Math.Max(_rollbackMaxMs, (_host.NowUs - sinceUs) / 1_000.0);
        }

        if (_phase != Phase.Steady)
            return;
        _steady.Settled++;
        _steady.Wrong += isWrong ? 1 : 0;
        _steady.Failed += outcome == TaskOutcome.Failed ? 1 : 0;
    }

    /// <summary>Half of the helpers that leave fall silent first, so that their leases expire.</summary>
    private void Churn()
    {
        if (!_random.Chance(_settings.Churn * _settings.Helpers / 1_000))
            return;
        var helper = _helpers[_random.Next(_settings.Helpers)];
        if (helper.Entry is not { } entry || helper.IsSilent)
            return;
        (helper.WasOfflineInSpike, helper.IsSilent) = (true, true);
        _host.After(_random.Chance(0.5) ? SilenceUs : 0, () =>
        {
            (helper.Entry, helper.IsSilent) = (null, false);
            Coordinator.Leave(entry, _host.NowUs);
            _host.After(SecondUs + _random.Next(5_000_000), () => Join(helper));
        });
    }

    private void Join(VirtualHelper helper)
    {
        if ((helper.Entry = _host.Join(helper.Profile, task => OnAssign(helper, task))) is { } entry)
            _host.Park(entry, helper.Slots);
    }

    private void OnAssign(VirtualHelper helper, Protocol.WorkAssign task)
    {
        var (entry, number) = (helper.Entry!, BitConverter.ToUInt64(task.Input.Span));
        if (_phase == Phase.Spike)
            helper.SpikeFuel += VirtualKernel.Fuel(number);
        var runUs = VirtualKernel.Fuel(number) / helper.FuelPerUs;
        var isStaller = helper.Kind == HelperKind.Staller;
        _host.After(isStaller ? SecondUs / 2 : DelayUs(helper) + (long)runUs + DelayUs(helper), Reply);

        void Reply()
        {
            if (helper.Entry != entry || helper.IsSilent)
                return;
            if (isStaller)
            {
                _host.Park(entry, 1);
                return;
            }

            var (output, fuel) = helper.Answer(number, ref _random);
            _host.Answer(entry, task.Lease, output, fuel, runUs);
        }
    }

    private long DelayUs(VirtualHelper helper) =>
        helper.DelayUs + _random.Next(helper.JitterUs) + (_random.Chance(_settings.Loss) ? RetransmissionUs : 0);

    private void RunOnServer(ServerRun run)
    {
        var number = BitConverter.ToUInt64(run.Input.Span);
        var fuel = VirtualKernel.Fuel(number);
        _host.CompleteLater(run, VirtualKernel.Output(number), fuel, (long)(fuel / ServerFuelPerUs));
    }

    private bool IsBanned(VirtualHelper helper) =>
        Coordinator.StandingOf(helper.Profile.Owner, _host.NowUs) is { BannedMs: > 0 };

    private WorkReport Report(double redundant, VirtualHelper[] spikePeers)
    {
        _frameMs.Sort();
        var levels = Coordinator.Counters.ByLevel;
        var (capacity, fuel) = (spikePeers.Sum(one => one.Capacity), Math.Max(1, spikePeers.Sum(one => one.SpikeFuel)));
        var hostCapacity = VirtualHelper.Classes[0].FuelPerUs * VirtualHelper.Classes[0].Slots;
        return new WorkReport
        {
            Seed = _settings.Seed,
            Helpers = _settings.Helpers,
            Tasks = Coordinator.Counters.Submitted,
            CriticalCommitted = _criticalCommitted,
            CriticalWrong = _criticalWrong,
            Redundant = redundant,
            FramesInTime = ShareInTime(Phase.Steady),
            SpikeFramesInTime = ShareInTime(Phase.Spike),
            FrameP99Ms = Measures.Percentile(_frameMs, 0.99),
            SpikeShare = spikePeers
                .Select(one => one.SpikeFuel / fuel * capacity / one.Capacity)
                .DefaultIfEmpty()
                .Max(),
            HostShare = capacity / hostCapacity,
            HostBusyS = _helpers.Sum(one => one.SpikeFuel) / hostCapacity / SecondUs,
            WrongShown = _wrongShown,
            WrongRolledBack = _wrongRolledBack,
            RollbackMaxMs = _rollbackMaxMs,
            WrongStayed = _steady.Wrong / Math.Max(1.0, _steady.Settled),
            LevelTasks = [.. levels],
            Levels = [.. levels.Select(tasks => tasks / Math.Max(1.0, levels.Sum()))],
            LiarsBanned = _helpers.Count(one => one.IsLiar && IsBanned(one)),
            Liars = _helpers.Count(one => one.IsLiar),
            HonestBanned = _helpers.Count(one => one.Kind == HelperKind.Honest && IsBanned(one)),
            Failed = _steady.Failed / Math.Max(1.0, _steady.Settled),
            Hash = Convert.ToHexStringLower(_hash.GetHashAndReset()),
            Command = _settings.ToCommandLine(),
        };

        double ShareInTime(Phase phase) =>
            _frames[(int)phase] is (> 0 and var all, var inTime) ? inTime / (double)all : 1;
    }

    private void Judge(WorkReport report)
    {
        if (report.CriticalWrong > 0)
            _failures.Add($"{report.CriticalWrong} wrong critical results were committed");
        if (report.Redundant > WorkSimulation.RedundantMax)
            _failures.Add($"redundant work {report.Redundant:P1}, at most {WorkSimulation.RedundantMax:P0}");
        if (report.FramesInTime < WorkSimulation.FramesInTimeMin)
            _failures.Add($"frames in time {report.FramesInTime:P2}, minimum {WorkSimulation.FramesInTimeMin:P0}");
        if (report.SpikeShare > WorkSimulation.SpikeShareMax)
        {
            _failures.Add(
                $"a helper had {report.SpikeShare:F2} of its fair share, maximum {WorkSimulation.SpikeShareMax}"
            );
        }
        if (report.RollbackMaxMs > WorkSimulation.RollbackMaxMs)
            _failures.Add($"a rollback took {report.RollbackMaxMs:F0} ms (limit {WorkSimulation.RollbackMaxMs:F0})");
        if (report.HonestBanned > 0)
            _failures.Add($"{report.HonestBanned} honest helpers were banned");
        if (_finals != report.Tasks || Coordinator.TaskCount != 0)
            _failures.Add($"{report.Tasks} tasks, {_finals} settled, {Coordinator.TaskCount} left");
        if (_host.Credits.Balances.Values.Sum() != Coordinator.Counters.Paid)
            _failures.Add("the balances do not add up to the total paid");
    }

    private sealed record Frame(long BeganUs, Phase Phase)
    {
        public int PartsLeft { get; set; }

        public bool HasGap { get; set; }
    }
}
