using Egregore.Wire;
using Egregore.World.Journal;

namespace Egregore.World;

/// <content>The server's policy for the reducers that the simulation starts: throttles, retries and reports.</content>
public sealed partial class Truth : ISimulationHost
{
    // A broken loop fails at every run, which would flood the log.
    private const int LoopReportEveryMs = 5_000;

    private readonly Dictionary<ReducerDefinition, Loop> _loops = [];
    private readonly StepThrottle _scheduledThrottle = new();
    private int _scheduledLeft;

    /// <summary>
    /// When the next scheduled call or loop is due, in milliseconds since the Unix epoch; null if there is none.
    /// </summary>
    public long? NextCallMs =>
        (NextScheduledMs, RunsLoops?.Invoke() == false ? null : Simulation.Timers.NextLoopMs) switch
        {
            ({ } call, { } loop) => Math.Min(call, loop),
            var (call, loop) => call ?? loop,
        };

    /// <summary>When the next scheduled call is due, in milliseconds of world time; null if there is none.</summary>
    internal long? NextScheduledMs => Simulation.Timers.NextCallMs;

    /// <summary>Says whether loops run now. Null: they always do.</summary>
    internal Func<bool>? RunsLoops { get; set; }

    /// <summary>Whether loops and <c>OnTick</c> are left out, as in the ticks that a slow room makes up for.</summary>
    internal bool SkipsLoops { get; set; }

    /// <summary>The arguments of a loop: a FlatBuffer with no fields.</summary>
    internal static ReadOnlySpan<byte> NoArguments => [8, 0, 0, 0, 4, 0, 4, 0, 4, 0, 0, 0];

    bool ISimulationHost.RunsLoops => !SkipsLoops && !IsJournalBehind && RunsLoops?.Invoke() != false;

    bool ISimulationHost.MayRunScheduled(long untilMs) =>
        _scheduledLeft > 0 && !IsJournalBehind && !_scheduledThrottle.IsClosed(untilMs);

    void ISimulationHost.RunScheduled(ScheduledCall call)
    {
        _scheduledLeft--;
        RunScheduled(call);
    }

    void ISimulationHost.RunHook(ReducerCall call, PeerId player) => RunHook(call, player, WorldTimeMs + LagMs);

    void ISimulationHost.RunLoop(ReducerDefinition reducer, long dueMs)
    {
        if (!_loops.TryGetValue(reducer, out var loop))
            _loops[reducer] = loop = new Loop(reducer);
        if (dueMs <= loop.PausedUntilMs)
            return;
        var isQuiet = dueMs < loop.QuietUntilMs;
        var outcome = Execute(
            new Call(RecordKind.Action, reducer, loop.Arguments)
            {
                ArgumentBytes = loop.Call.Arguments.Span,
                DueMs = dueMs,
                IsQuiet = isQuiet,
            }
        );
        // A loop that exceeds its budget skips runs, so that it cannot occupy the thread.
        loop.PausedUntilMs = _penaltyMs == 0 ? 0 : dueMs + _penaltyMs;
        if (outcome.Code == RefusalCode.StorageUnavailable)
        {
            // One run makes up for all that are missed.
            loop.IsPostponed = loop.IsPostponed || TryPostpone(loop.Call, default);
            return;
        }
        if (outcome.Code == RefusalCode.None || isQuiet)
        {
            return;
        }
        loop.QuietUntilMs = dueMs + LoopReportEveryMs;
        if (outcome.Code == RefusalCode.Rejected)
        {
            _output.ReducerRejected(reducer.Name == Simulation.TickName ? "OnTick" : reducer.Name, outcome.Text);
        }
    }

    private void RunDue(long nowMs) => Simulation.Timers.Run(this, nowMs - LagMs);

    private sealed class Loop(ReducerDefinition reducer)
    {
        public ReducerCall Call { get; } = new(reducer.Name, reducer.EveryMs > 0 ? NoArguments.ToArray() : default);

        public object Arguments => field ??= reducer.ReadArguments(Call.Arguments.Span)!;

        /// <summary>Runs that are due up to this world time are skipped.</summary>
        public long PausedUntilMs { get; set; }

        /// <summary>Its failures are not reported before this world time.</summary>
        public long QuietUntilMs { get; set; }

        /// <summary>Whether a run of it waits for the shared tables.</summary>
        public bool IsPostponed { get; set; }
    }
}
