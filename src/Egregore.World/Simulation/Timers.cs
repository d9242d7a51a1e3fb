namespace Egregore.World;

/// <summary>
/// Runs scheduled calls and game loops in the order of their due times. A loop is due at every multiple of its period,
/// so its schedule needs no storage.
/// </summary>
internal sealed class Timers(Simulation simulation, int loopCatchUpMsMax)
{
    // A scheduled call that is overdue by more than this sees the current time, so that it does not catch up after a
    // pause.
    private const int CatchUpMsMax = 250;

    private readonly ReducerDefinition[] _loops =
    [
        .. simulation.Db.Definition.Reducers.Where(reducer => reducer.EveryMs > 0),
    ];

    /// <summary>The world time of each loop's next run; 0 before the first <see cref="Run"/>.</summary>
    public long[] LoopsDueMs => field ??= new long[_loops.Length];

    public long? NextCallMs => FirstCall()?.At;

    public long? NextLoopMs => FirstLoop() is >= 0 and var loop ? LoopsDueMs[loop] : null;

    /// <summary>Advances the world's time. Each call and loop on the way sees the time at which it is due.</summary>
    public void Run(ITransactionRunner host, long untilMs)
    {
        untilMs = Math.Max(simulation.WorldTimeMs, simulation.Capped(untilMs));
        for (var i = 0; i < _loops.Length; i++)
            SkipMissed(ref LoopsDueMs[i], _loops[i].EveryMs, untilMs);
        while (true)
        {
            var call = FirstCall() is { } first && first.At <= untilMs && host.MayRunScheduled(untilMs) ? first : null;
            if (FirstLoop() is >= 0 and var loop && LoopsDueMs[loop] <= (call?.At ?? untilMs) && host.RunsLoops)
            {
                var dueMs = LoopsDueMs[loop];
                LoopsDueMs[loop] += _loops[loop].EveryMs;
                simulation.AdvanceTime(dueMs);
                host.RunLoop(_loops[loop], dueMs);
            }
            else if (call is not null)
            {
                simulation.AdvanceTime(call.At < untilMs - CatchUpMsMax ? untilMs : call.At);
                host.RunScheduled(call);
            }
            else
            {
                break;
            }
        }

        simulation.AdvanceTime(untilMs);
    }

    private ScheduledCall? FirstCall()
    {
        var calls = simulation.Db.Table(simulation.Db.Definition.Scheduled).Rows.GetEnumerator();
        return calls.MoveNext() && calls.Current.At < ScheduledCalls.NeverMs ? calls.Current : null;
    }

    private int FirstLoop()
    {
        var first = -1;
        for (var i = 0; i < _loops.Length; i++)
            first = first < 0 || LoopsDueMs[i] < LoopsDueMs[first] ? i : first;
        return first;
    }

    /// <summary>Drops the runs that are too late, except the newest one.</summary>
    private void SkipMissed(ref long dueMs, int everyMs, long nowMs)
    {
        var newestMs = nowMs - (nowMs % everyMs);
        var oldestMs = newestMs - (Math.Max(0, loopCatchUpMsMax - (nowMs - newestMs)) / everyMs * everyMs);
        dueMs = dueMs == 0 ? newestMs + everyMs : Math.Max(dueMs, oldestMs);
    }
}
