using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.World;

/// <summary>
/// Runs the reducers that no client calls: scheduled calls, game loops and hooks. No client would retry them, so they
/// wait, in order, while their shared rows are unavailable. A hook that waits becomes a scheduled call before anything
/// else is stored, so that no crash parts it from its cause. Those that exceed their budget are throttled.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CallScheduler : ITransactionRunner
{
    private const int CallsPerTickMax = 1_000;
    private const int PostponedMax = 10_000;

    private const string NoHome =
        "This scheduled call writes in more than one zone, so it can run in none. Schedule one call for each.";

    // A broken loop fails at every run, which would flood the log.
    private const int LoopReportEveryMs = 5_000;

    private readonly Transactor _transactor;
    private readonly ITransactorOutput _output;
    private readonly Dictionary<ReducerDefinition, Loop> _loops = [];
    private readonly Queue<(ReducerCall Call, PeerId Sender)> _postponed = new();
    private readonly Dictionary<PeerId, int> _postponedBySender = [];

    // The senders of the hooks that have become scheduled calls, until no call is overdue.
    private readonly HashSet<PeerId> _storedSenders;

    // Hooks and loops that used shared rows or were stored, until that is durable. They wait again if it is undone.
    private readonly Queue<(ulong Transaction, ReducerCall Call, PeerId Sender)> _undurable = new();
    private readonly StepThrottle _throttle = new();
    private int _callsLeft;
    private bool _isCallHeldUp;
    private long _seatRulesQuietUntilMs;

    internal CallScheduler(Transactor transactor, ITransactorOutput output)
    {
        _transactor = transactor;
        _output = output;
        var senders = transactor.Db.Table(transactor.Definition.Scheduled).Rows.Select(SenderOf);
        _storedSenders = [.. senders.Where(sender => !sender.IsNone)];
    }

    /// <summary>The world time at which the next scheduled call or loop is due; null if there is none.</summary>
    public long? NextDueMs =>
        (Timers.NextCallMs, RunsLoops?.Invoke() == false ? null : Timers.NextLoopMs) switch
        {
            ({ } call, { } loop) => Math.Min(call, loop),
            var (call, loop) => call ?? loop,
        };

    /// <summary>Whether a hook or a scheduled call is overdue, because its shared rows are unavailable.</summary>
    internal bool IsHeldUp => _postponed.Count > 0 || _isCallHeldUp;

    /// <summary>Returns whether loops run now. If it is null, they always run.</summary>
    internal Func<bool>? RunsLoops { get; set; }

    /// <summary>Whether everybody has left a closed room. Its bots and bodies then set off no rules.</summary>
    internal bool IsPlayOver { get; set; }

    /// <summary>Whether loops and <c>OnTick</c> are skipped, as in the catch-up ticks of a slowed room.</summary>
    internal bool SkipsLoops { get; set; }

    /// <summary>The scheduled call that is running, or was when the engine threw.</summary>
    internal ScheduledCall? Running { get; private set; }

    /// <summary>Returns whether a scheduled call has made this world fault before, so that it must not run.</summary>
    internal Func<ScheduledCall, bool> IsDropped { get; set; } = static _ => false;

    private Timers Timers => _transactor.Simulation.Timers;

    bool ITransactionRunner.RunsLoops => !SkipsLoops && !_transactor.Journal.IsBehind && RunsLoops?.Invoke() != false;

    internal void Tick(long nowMs)
    {
        _callsLeft = CallsPerTickMax;
        _isCallHeldUp = false;
        RunPostponed();
        RunDue(nowMs);
        if (_storedSenders.Count > 0 && !(Timers.NextCallMs <= _transactor.WorldTimeMs))
            _storedSenders.Clear();
    }

    internal void RunDue(long nowMs) => Timers.Run(this, nowMs - _transactor.Simulation.LagMs);

    internal bool HasPostponed(PeerId player) =>
        _postponedBySender.ContainsKey(player) || _storedSenders.Contains(player);

    /// <summary>Runs a hook now or later, but always after the earlier hooks of its player.</summary>
    public void RunHook(ReducerCall call, PeerId player, long nowMs)
    {
        if (IsPlayOver)
            return;
        CallOutcome? outcome = HasPostponed(player) ? null : Run(call, player, nowMs);
        if (outcome is null or { Code: RefusalCode.StorageUnavailable })
            TryPostpone(call, player);
        else if (outcome is { Code: RefusalCode.Rejected, Text: var reason })
            _output.ReducerRejected(_transactor.Definition.FindReducer(call.Reducer)!.Title, reason);
    }

    /// <summary>Puts the hooks that were undone ahead of those that are still postponed.</summary>
    internal void OnUndone()
    {
        ForgetDurable();
        var later = _postponed.ToArray();
        _postponed.Clear();
        while (_undurable.TryDequeue(out var undone))
        {
            if (TryPostpone(undone.Call, undone.Sender))
                SetPostponed(undone.Call, true);
        }
        Array.ForEach(later, _postponed.Enqueue);
    }

    /// <summary>Stores the postponed hooks as scheduled calls, which are due at once.</summary>
    /// <param name="isStopping">Whether it stores loops too. Otherwise their next run would be stored as well.</param>
    internal void StorePostponed(bool isStopping)
    {
        var hasRoom = true;
        for (var left = _postponed.Count; left > 0; left--)
        {
            var (call, sender) = _postponed.Peek();
            if ((isStopping || FindLoop(call) is null) && hasRoom && (hasRoom = TryStore(call, sender)))
                DequeuePostponed();
            else
                _postponed.Enqueue(_postponed.Dequeue());
        }
    }

    /// <summary>Reports the calls that are still postponed when the world has stopped.</summary>
    internal void AbandonPostponed()
    {
        while (_postponed.TryDequeue(out var lost))
            _output.CallLost(lost.Call.Reducer, lost.Sender, "the world has stopped");
    }

    void ITransactionRunner.RunHook(ReducerCall call, PeerId player) => RunHook(call, player, _transactor.HostTimeMs);

    void ITransactionRunner.RunBotCall(ReducerCall call, PeerId seat) => _transactor.Calls.RunAsBot(call, seat);

    void ITransactionRunner.CommitSteps(List<RowChange> changes)
    {
        if (_transactor.Journal.IsBehind)
            Database.Undo(changes);
        else
            _transactor.Execute(new(RecordKind.Border) { Steps = changes, DueMs = _transactor.WorldTimeMs });
    }

    bool ITransactionRunner.MayRunScheduled(long untilMs) =>
        _callsLeft > 0 && !_transactor.Journal.IsBehind && !_throttle.IsClosed(untilMs);

    void ITransactionRunner.RunScheduled(ScheduledCall call)
    {
        _callsLeft--;
        Running = call;
        Run(call);
        Running = null;
    }

    private void Run(ScheduledCall call)
    {
        var id = new ScheduledId(call.At, call.Id);
        var reducer = _transactor.Definition.FindReducer(call.Reducer);
        if (IsDropped(call))
        {
            _output.ReducerRejected(call.Reducer, "this scheduled call has made the world restart");
        }
        else if (reducer?.ReadArguments(call.Arguments.Span) is { } arguments)
        {
            var outcome = _transactor.Execute(
                new(RecordKind.Scheduled, reducer, arguments)
                {
                    Scheduled = id,
                    Sender = SenderOf(call),
                    ArgumentBytes = call.Arguments.Span,
                }
            );
            if (IsDoneOrWaits(outcome.Code))
                return;
            _throttle.Charge(_transactor.WorldTimeMs, _transactor.PenaltyMs);
            if (_transactor.Zone is { TargetZone: { } target } zone)
            {
                if (IsDoneOrWaits(zone.Strays.Forward(call, target, zone.IsTargetInTransit)))
                    return;
                _output.ReducerFailed(reducer.Title, new ReducerRejectedException(NoHome));
            }
            else if (outcome.Code == RefusalCode.Rejected)
            {
                _output.ReducerRejected(call.Reducer, outcome.Text);
            }
        }
        else
        {
            _output.ReducerRejected(call.Reducer, "this version of the game cannot run the scheduled call");
        }
        // A call that is refused, or whose reducer this version lacks, is still removed.
        _transactor.Execute(new(RecordKind.Scheduled) { Scheduled = id });
    }

    /// <summary>While storage is unavailable, a call stays first in the queue, and the next tick tries again.</summary>
    private bool IsDoneOrWaits(RefusalCode code)
    {
        _isCallHeldUp = code == RefusalCode.StorageUnavailable;
        if (_isCallHeldUp)
            _callsLeft = 0;
        return _isCallHeldUp || code == RefusalCode.None;
    }

    void ITransactionRunner.RunLoop(ReducerDefinition reducer, long dueMs)
    {
        if (!_loops.TryGetValue(reducer, out var loop))
            _loops[reducer] = loop = new Loop(reducer);
        if (dueMs <= loop.PausedUntilMs)
            return;
        var isQuiet = dueMs < loop.QuietUntilMs;
        var outcome = _transactor.Execute(
            new(RecordKind.Action, reducer, loop.Arguments)
            {
                ArgumentBytes = loop.Call.Arguments.Span,
                DueMs = dueMs,
                IsQuiet = isQuiet,
            }
        );
        Remember(outcome, loop.Call, default);
        // A loop that exceeds its budget skips runs, so that it cannot occupy the thread.
        loop.PausedUntilMs = _transactor.PenaltyMs == 0 ? 0 : dueMs + _transactor.PenaltyMs;
        if (outcome.Code == RefusalCode.StorageUnavailable)
        {
            // One postponed run replaces all missed runs.
            loop.IsPostponed = loop.IsPostponed || TryPostpone(loop.Call, default);
        }
        else if (outcome.Code != RefusalCode.None && !isQuiet)
        {
            loop.QuietUntilMs = dueMs + LoopReportEveryMs;
            // A loop has no caller to reject, so this is a mistake, such as an insert with a key that exists.
            if (outcome.Code == RefusalCode.Rejected)
                _output.ReducerFailed(reducer.Title, new ReducerRejectedException(outcome.Text));
        }
    }

    /// <summary>A run that cannot happen now is dropped. If the rows still touch, the next tick finds them.</summary>
    void ISeatRuleRunner.RunSeatRule(in SeatCall call)
    {
        if (IsPlayOver)
            return;
        var nowMs = _transactor.WorldTimeMs;
        var avatar = _transactor.Simulation.Avatars.Get(call.Seat);
        if (avatar is not { IsPresent: true } || _transactor.Journal.IsBehind || avatar.Throttle.IsClosed(nowMs))
            return;
        var wasMispredicted = avatar.IsMispredicted;
        var outcome = _transactor.Execute(
            new(RecordKind.Action, call.Reducer, call.Arguments)
            {
                Sender = call.Seat,
                ArgumentBytes = (call.Arguments as TouchedRows)?.ToArray(),
                PredictedTick = (uint)call.Tick,
                Author = _transactor.Replicator.PredictorOf(call.Seat),
                DueMs = nowMs,
                IsQuiet = nowMs < _seatRulesQuietUntilMs,
            }
        );
        avatar.Throttle.Charge(nowMs, _transactor.PenaltyMs);
        // A rule may reject itself on purpose. But it has no caller who would hear of the engine's bound.
        var isSeatFull = outcome.Code == RefusalCode.Rejected && outcome.Text == RowControl.TooManyRows;
        if ((isSeatFull || outcome.Code == RefusalCode.Internal) && nowMs >= _seatRulesQuietUntilMs)
        {
            _seatRulesQuietUntilMs = nowMs + LoopReportEveryMs;
            if (isSeatFull)
                _output.ReducerRejected(call.Reducer.Title, outcome.Text);
        }

        // Its client has run the rule too, so the next checksum decides whether it needs a correction.
        if (avatar.IsMispredicted && !wasMispredicted)
            avatar.Changes |= AvatarChanges.Stepped;
        avatar.IsMispredicted = wasMispredicted;
    }

    private CallOutcome Run(ReducerCall call, PeerId sender, long nowMs)
    {
        var outcome = _transactor.Run(call, sender, nowMs);
        Remember(outcome, call, sender);
        return outcome;
    }

    private void Remember(in CallOutcome outcome, ReducerCall call, PeerId sender)
    {
        if (outcome.Code == RefusalCode.None && _transactor.Shared?.WasUsed == true)
            _undurable.Enqueue((outcome.Transaction, call, sender));
        ForgetDurable();
    }

    private void ForgetDurable()
    {
        while (_undurable.TryPeek(out var first) && first.Transaction <= _transactor.DurableTransaction)
            _undurable.Dequeue();
    }

    private static PeerId SenderOf(ScheduledCall call) => new(call.SenderHigh, call.SenderLow);

    private Loop? FindLoop(ReducerCall call) =>
        _transactor.Definition.FindReducer(call.Reducer) is { } reducer ? _loops.GetValueOrDefault(reducer) : null;

    private void SetPostponed(ReducerCall call, bool isPostponed) => FindLoop(call)?.IsPostponed = isPostponed;

    private bool TryPostpone(ReducerCall call, PeerId sender)
    {
        if (_postponed.Count >= PostponedMax)
        {
            if (!TryStore(call, sender))
                _output.CallLost(call.Reducer, sender, $"{PostponedMax} calls are already waiting");
            return false;
        }
        _postponed.Enqueue((call, sender));
        _postponedBySender[sender] = _postponedBySender.GetValueOrDefault(sender) + 1;
        return true;
    }

    private void RunPostponed()
    {
        for (var i = 0; i < CallsPerTickMax && !_transactor.Journal.IsBehind && _postponed.TryPeek(out var first); i++)
        {
            if (_storedSenders.Contains(first.Sender) && FindLoop(first.Call) is null)
            {
                StorePostponed(isStopping: false);
                return;
            }

            var outcome = Run(first.Call, first.Sender, _transactor.HostTimeMs);
            if (outcome.Code == RefusalCode.StorageUnavailable)
                return;
            DequeuePostponed();
            if (outcome.Code == RefusalCode.Rejected)
                _output.ReducerRejected(first.Call.Reducer, outcome.Text);
        }
    }

    private void DequeuePostponed()
    {
        var (call, sender) = _postponed.Dequeue();
        if (--_postponedBySender[sender] == 0)
            _postponedBySender.Remove(sender);
        SetPostponed(call, false);
    }

    private bool TryStore(ReducerCall call, PeerId sender)
    {
        var row = ScheduledCalls.RowOf(call, _transactor.WorldTimeMs) with
        {
            SenderHigh = sender.High,
            SenderLow = sender.Low,
        };
        // It moves with its player, if that is still in this zone.
        var home = _transactor.Sessions.Find(sender) is null ? default : sender;
        var outcome = _transactor.Write(() => _transactor.Context.AddCall(row, home));
        if (outcome.Code != RefusalCode.None)
            return false;
        _storedSenders.Add(sender);
        ForgetDurable();
        _undurable.Enqueue((outcome.Transaction, call, sender));
        return true;
    }

    private sealed class Loop(ReducerDefinition reducer)
    {
        public ReducerCall Call { get; } =
            new(reducer.Name, reducer.EveryMs > 0 ? ReducerDefinition.NoArguments.ToArray() : default);

        public object Arguments => field ??= reducer.ReadArguments(Call.Arguments.Span)!;

        /// <summary>Runs that are due up to this world time are skipped.</summary>
        public long PausedUntilMs { get; set; }

        /// <summary>Its failures are not reported before this world time.</summary>
        public long QuietUntilMs { get; set; }

        /// <summary>Whether a run of it waits for the shared tables.</summary>
        public bool IsPostponed { get; set; }
    }
}
