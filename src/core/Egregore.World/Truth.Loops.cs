using Egregore.Wire;
using Egregore.World.Journal;

namespace Egregore.World;

/// <content>Reducers that run on the server's clock: scheduled calls and game loops.</content>
public sealed partial class Truth
{
    // A scheduled call that is later than this sees the present, so that it does not make up for a pause.
    private const int CatchUpMsMax = 250;

    // A broken loop fails at every run, which would flood the log.
    private const int LoopReportEveryMs = 5_000;

    private readonly Loop[] _loops;
    private readonly StepThrottle _scheduledThrottle = new();
    private int _scheduledLeft;

    /// <summary>
    /// When the next scheduled call or loop is due, in milliseconds since the Unix epoch; null if there is none.
    /// </summary>
    public long? NextCallMs =>
        (FirstCall()?.At, FirstLoop()?.DueMs) switch
        {
            ({ } call, { } loop) => Math.Min(call, loop),
            var (call, loop) => call ?? loop,
        };

    /// <summary>When the next scheduled call is due, in milliseconds of world time; null if there is none.</summary>
    internal long? NextScheduledMs => FirstCall()?.At;

    /// <summary>Says whether loops run now. Null: they always do.</summary>
    internal Func<bool>? RunsLoops { get; set; }

    /// <summary>The arguments of a loop: a FlatBuffer with no fields.</summary>
    internal static ReadOnlySpan<byte> NoArguments => [8, 0, 0, 0, 4, 0, 4, 0, 4, 0, 0, 0];

    /// <summary>
    /// Advances the world's time, and runs the calls and loops on the way, each at the time at which it is due. They
    /// therefore keep their period, however the ticks fall.
    /// </summary>
    private void RunDue(long nowMs)
    {
        var untilMs = Math.Max(WorldTimeMs, nowMs - LagMs);
        foreach (var loop in _loops)
        {
            loop.SkipMissed(untilMs, _options.LoopCatchUpMsMax);
        }
        while (!IsJournalBehind)
        {
            var mayCall = _scheduledLeft > 0 && !_scheduledThrottle.IsClosed(untilMs);
            var call = mayCall && FirstCall() is { } first && first.At <= untilMs ? first : null;
            if (FirstLoop() is { } loop && loop.DueMs <= (call?.At ?? untilMs))
            {
                RunLoop(loop);
            }
            else if (call is not null)
            {
                _scheduledLeft--;
                WorldTimeMs = call.At < untilMs - CatchUpMsMax ? untilMs : Math.Max(WorldTimeMs, call.At);
                RunScheduled(call);
            }
            else
            {
                break;
            }
        }
        WorldTimeMs = untilMs;
    }

    private ScheduledCall? FirstCall()
    {
        var calls = Db.Table(Definition.Scheduled).Rows.GetEnumerator();
        return calls.MoveNext() ? calls.Current : null;
    }

    private Loop? FirstLoop()
    {
        Loop? first = null;
        foreach (var loop in _loops)
        {
            first = first is null || loop.DueMs < first.DueMs ? loop : first;
        }
        return first is not null && RunsLoops?.Invoke() == false ? null : first;
    }

    private void RunLoop(Loop loop)
    {
        var dueMs = loop.DueMs;
        loop.DueMs += loop.Reducer.EveryMs;
        WorldTimeMs = Math.Max(WorldTimeMs, dueMs);
        var isQuiet = dueMs < loop.QuietUntilMs;
        var outcome = Execute(
            new Call(RecordKind.Action, loop.Reducer, loop.Arguments)
            {
                ArgumentBytes = NoArguments,
                DueMs = dueMs,
                IsQuiet = isQuiet,
            }
        );
        // A loop that exceeds its budget skips runs, so that it cannot occupy the thread.
        loop.DueMs += _penaltyMs / loop.Reducer.EveryMs * loop.Reducer.EveryMs;
        if (outcome.Code == RefusalCode.StorageUnavailable)
        {
            // One run makes up for all that are missed.
            loop.IsPostponed = loop.IsPostponed || TryPostpone(new(loop.Reducer.Name, NoArguments.ToArray()), default);
            return;
        }
        if (outcome.Code == RefusalCode.None || isQuiet)
        {
            return;
        }
        loop.QuietUntilMs = dueMs + LoopReportEveryMs;
        if (outcome.Code == RefusalCode.Rejected)
        {
            _output.ReducerRejected(loop.Reducer.Name, outcome.Text);
        }
    }

    /// <summary>A reducer that is due at every multiple of its period, so its schedule needs no storage.</summary>
    private sealed class Loop(ReducerDefinition reducer)
    {
        public ReducerDefinition Reducer { get; } = reducer;

        public object Arguments { get; } = reducer.ReadArguments(NoArguments)!;

        /// <summary>The world time of its next run; 0 before the world's first tick.</summary>
        public long DueMs { get; set; }

        /// <summary>Its failures are not reported before this world time.</summary>
        public long QuietUntilMs { get; set; }

        /// <summary>Whether a run of it waits for the shared tables.</summary>
        public bool IsPostponed { get; set; }

        /// <summary>Drops the runs that are too late, except the newest one.</summary>
        public void SkipMissed(long nowMs, int lateMsMax)
        {
            var newestMs = nowMs - (nowMs % Reducer.EveryMs);
            var oldestMs = newestMs - (Math.Max(0, lateMsMax - (nowMs - newestMs)) / Reducer.EveryMs * Reducer.EveryMs);
            DueMs = DueMs == 0 ? newestMs + Reducer.EveryMs : Math.Max(DueMs, oldestMs);
        }
    }
}
