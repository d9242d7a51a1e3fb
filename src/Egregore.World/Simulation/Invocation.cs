namespace Egregore.World;

/// <summary>
/// One run of a reducer, with everything that determines its result besides the state of the simulation.
/// </summary>
/// <param name="Reducer">Null for a transaction that the engine writes itself.</param>
/// <param name="Arguments">The reducer's decoded arguments.</param>
/// <param name="Sender">The caller; none for the server.</param>
internal readonly record struct Invocation(ReducerDefinition? Reducer, object Arguments, PeerId Sender)
{
    /// <summary>The scheduled call that it consumes, if any.</summary>
    public ScheduledId? Scheduled { get; init; }

    /// <summary>Seeds <c>ctx.Random</c> in a simulation without <see cref="Simulation.Random"/>.</summary>
    public ulong Seed { get; init; }

    /// <summary>The tick in which its client has predicted it, for <see cref="SpawnKeys"/>; 0 if none has.</summary>
    public uint PredictedTick { get; init; }

    /// <summary>The players as an earlier run of the same call saw them; null for the simulation's own.</summary>
    public Avatars? Avatars { get; init; }
}

/// <summary>The source of <c>ctx.Random</c>. A call's numbers depend only on the counter at its start.</summary>
internal interface ICallRandom
{
    ulong Counter { get; set; }

    void BeginCall();

    ulong NextUInt64();
}

/// <summary>
/// Runs the transactions that a <see cref="Simulation"/> starts by itself, and decides what else they need. The server
/// journals and throttles them.
/// </summary>
internal interface ITransactionRunner : ISeatRuleRunner
{
    /// <summary>Whether game loops and <c>OnTick</c> run now.</summary>
    bool RunsLoops { get; }

    /// <summary>Whether another scheduled call may run now, on the way to that world time.</summary>
    bool MayRunScheduled(long untilMs);

    /// <summary>Runs a scheduled call. Unless it has to wait, it is no longer scheduled afterwards.</summary>
    void RunScheduled(ScheduledCall call);

    /// <summary>Runs a game loop or <c>OnTick</c>.</summary>
    void RunLoop(ReducerDefinition loop, long dueMs);

    void RunHook(ReducerCall call, PeerId player);

    /// <summary>Runs a call of the <c>[Bot]</c> method as a player's call.</summary>
    void RunBotCall(ReducerCall call, PeerId seat) { }

    /// <summary>On the server: commits or undoes what the steps of controlled rows have already written.</summary>
    void CommitSteps(List<RowChange> changes) { }
}
