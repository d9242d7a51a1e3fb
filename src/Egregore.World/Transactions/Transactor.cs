using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World.Journal;
using Egregore.World.Replication;
using Egregore.World.Zones;

namespace Egregore.World;

/// <summary>
/// Runs a world's transactions on the server, one at a time and in memory, without I/O. Every write to the tables goes
/// through <see cref="Execute"/>, and no client learns of a transaction before it is durable.
/// </summary>
/// <remarks>
/// Not thread-safe. The host submits <see cref="Calls"/>, calls <see cref="Tick"/> and <see cref="Replicator.Flush"/>
/// once per tick, and stores the groups of the <see cref="Journal"/>. Times are milliseconds since the Unix epoch; a
/// time that goes backwards is clamped to the previous one.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Transactor
{
    /// <summary>The maximum encoded size of all events of one transaction.</summary>
    internal const int EventBytesMax = 32 * 1024;

    private readonly ITransactorOutput _output;
    private readonly SecretRandom _random;
    private readonly ReadLog _reads = new();

    /// <summary>Creates an empty world. <see cref="WorldRecovery.Open"/> loads one from a journal.</summary>
    /// <exception cref="ArgumentException">An option is invalid. The message names it.</exception>
    public Transactor(WorldDefinition definition, TransactorOptions options, ITransactorOutput? output = null)
        : this(new SnapshotTarget(definition, [], false), new(), options, output) { }

    internal Transactor(SnapshotTarget loaded, JournalPosition at, TransactorOptions options, ITransactorOutput? output)
    {
        Options = options;
        _output = output ?? new NoOutput();
        _random = new SecretRandom(options.RandomSecret);
        Simulation = new Simulation(loaded.Db, options)
        {
            Random = _random,
            Transaction = at.Transaction,
            WorldTimeMs = at.WorldTimeMs,
        };
        var history = new RowHistory(Simulation, player => Simulation.Avatars.Rewind?.RowDelayMsOf(player));
        Context.Events = [];
        Context.EventBytesMax = EventBytesMax;
        Context.History = history;
        var publisher = new Publisher(Db, _output);
        Journal = new JournalQueue(this, at, loaded.Retained);
        Sessions = new SessionRegistry(this, _output, publisher, _random, [.. loaded.Sessions]);
        Calls = new ClientCalls(this, _output);
        Scheduler = new CallScheduler(this, _output);
        Replicator = new Replicator(this, publisher, history);
    }

    /// <summary>The state and the rules.</summary>
    public Simulation Simulation { get; }

    public JournalQueue Journal { get; }

    public SessionRegistry Sessions { get; }

    public ClientCalls Calls { get; }

    public CallScheduler Scheduler { get; }

    public Replicator Replicator { get; }

    internal WorkProfile Profile { get; } = new();

    /// <summary>Null before <see cref="EnterZone"/>.</summary>
    public ZonePartition? Zone { get; private set; }

    /// <summary>Null unless the game has shared tables.</summary>
    internal ISharedTables? Shared
    {
        get;
        set => Db.Shared = field = value;
    }

    /// <summary>The game's registered tables and reducers.</summary>
    public WorldDefinition Definition => Db.Definition;

    /// <summary>The tables, including changes that are not durable yet. Do not answer clients from them.</summary>
    public Database Db => Simulation.Db;

    /// <summary>The last transaction that has run.</summary>
    public ulong Transaction => Simulation.Transaction;

    /// <summary>The last transaction that cannot be undone: it is in the journal, or needs no record there.</summary>
    public ulong DurableTransaction => Journal.DurableTransaction;

    /// <summary>The largest time that the host has passed so far, less the lag of time dilation.</summary>
    public long WorldTimeMs => Simulation.WorldTimeMs;

    internal TransactorOptions Options { get; }

    /// <summary>The world's time on the host's clock.</summary>
    public long HostTimeMs => WorldTimeMs + Simulation.LagMs;

    /// <summary>The context in which all reducers run.</summary>
    internal ReducerContext Context => Simulation.Context;

    /// <summary>What the last transaction costs a throttle; 0 unless it exceeded its budget.</summary>
    internal long PenaltyMs { get; private set; }

    /// <summary>Whether the last transaction's reducer ran to its end. The engine may still have refused it.</summary>
    internal bool HasReducerReturned { get; private set; }

    /// <summary>How many reducers have thrown anything but a rejection, whether or not it was reported.</summary>
    public long ReducersFailed { get; private set; }

    /// <summary>Makes this world one zone of a larger one. Call it once, before anything else.</summary>
    /// <param name="zone">The zone's id.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <exception cref="InvalidOperationException">The game has no zones, or its zones are too small.</exception>
    public ZonePartition EnterZone(ZoneId zone, long nowMs) => Zone = new ZonePartition(this, zone, nowMs);

    /// <summary>Runs the scheduled calls and loops that are due, and ends sessions that were not resumed.</summary>
    public void Tick(long nowMs)
    {
        Scheduler.Tick(nowMs);
        Sessions.EndExpired();
        Journal.StoreSteps(onlyIfDue: true);
    }

    /// <summary>
    /// Runs a reducer for the host, or for a player without a session. The result is durable once
    /// <see cref="DurableTransaction"/> has reached it.
    /// </summary>
    public CallOutcome Run<TArgs>(string reducer, TArgs arguments, PeerId sender, long nowMs)
        where TArgs : class, IFlatTable<TArgs> =>
        Definition.FindReducer(reducer) is ReducerDefinition<TArgs> definition
            ? Run(definition, arguments, arguments.ToArray(), sender, nowMs)
            : new(RefusalCode.UnknownReducer, "no such reducer", 0);

    /// <summary>
    /// Runs an encoded call, such as a generated one, for the host or for a player without a session.
    /// </summary>
    public CallOutcome Run(ReducerCall call, PeerId sender, long nowMs) =>
        Definition.FindReducer(call.Reducer) is { } reducer && reducer.ReadArguments(call.Arguments.Span) is { } read
            ? Run(reducer, read, call.Arguments.Span, sender, nowMs)
            : new(RefusalCode.UnknownReducer, "no such reducer with these arguments", 0);

    internal CallOutcome Run(
        ReducerDefinition reducer,
        object read,
        ReadOnlySpan<byte> bytes,
        PeerId sender,
        long nowMs
    )
    {
        Advance(nowMs);
        return Execute(new(RecordKind.Action, reducer, read) { Sender = sender, ArgumentBytes = bytes });
    }

    /// <summary>
    /// Decodes and validates a player's arguments. That runs the game's constructors and getters, so it has a budget,
    /// and fails as a reducer does.
    /// </summary>
    internal CallOutcome Decode(ReducerDefinition reducer, ReadOnlySpan<byte> bytes, out object? arguments)
    {
        PenaltyMs = 0;
        arguments = null;
        try
        {
            using var scope = Db.Meter.Begin();
            arguments = reducer.Decode(bytes);
            var problem = arguments is null
                ? $"the arguments do not match {reducer.Name}"
                : reducer.Validate(arguments);
            return string.IsNullOrEmpty(problem)
                ? new(RefusalCode.None, "", 0)
                : new(RefusalCode.BadArguments, problem, 0);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return Fail(new(RecordKind.Action, reducer), exception);
        }
    }

    /// <summary>
    /// Runs a hook again after a restart, to refill the non-durable tables. All its other effects are discarded,
    /// because the journal has them from its first run.
    /// </summary>
    /// <param name="hook">The hook's name in the game, for the log.</param>
    /// <param name="call">The reducer, and the arguments of its first run.</param>
    /// <param name="sender">The sender of its first run.</param>
    /// <param name="nowMs">The host's clock.</param>
    internal void Rebuild(string hook, ReducerCall call, PeerId sender, long nowMs)
    {
        if (!Definition.HasNonDurableTables)
            return;
        Advance(nowMs);
        var reducer = Definition.FindReducer(call.Reducer)!;
        var arguments = reducer.ReadArguments(call.Arguments.Span);
        var problem = arguments is null ? "Its stored arguments do not fit this version." : reducer.Validate(arguments);
        if (problem is not null)
        {
            _output.ReducerRejected(hook, $"{problem} It could not rebuild its non-durable rows.");
            return;
        }

        Context.IsRebuild = true;
        var outcome = Execute(new(RecordKind.Action, reducer, arguments) { Sender = sender, Write = Discard });
        Context.IsRebuild = false;
        if (outcome.Code == RefusalCode.Rejected)
        {
            _output.ReducerRejected(
                hook,
                $"It ran again to rebuild non-durable rows; skip this check if ctx.IsRebuild: {outcome.Text}"
            );
        }

        void Discard()
        {
            Db.UndoDurable();
            Shared?.End();
            Context.BeginEvents();
            Context.DiscardMoves();
        }
    }

    /// <summary>Writes rows without a reducer. If nothing changes, no transaction is recorded.</summary>
    internal CallOutcome Write(Action write) => Execute(new(RecordKind.Border) { Write = write });

    internal void Advance(long nowMs) => Simulation.AdvanceTime(nowMs - Simulation.LagMs);

    /// <summary>Runs one transaction. If anything throws, it is rolled back completely.</summary>
    internal CallOutcome Execute(in TransactionCall call)
    {
        if (call.Reducer is null)
            return Transact(call);
        using var part = Profile.Enter(call.Reducer);
        return Transact(call);
    }

    private CallOutcome Transact(in TransactionCall call)
    {
        Zone?.TargetZone = null;
        PenaltyMs = 0;
        HasReducerReturned = false;
        int heldBytes;
        ReadOnlyMemory<byte> value;
        try
        {
            Db.Reads = _reads.Begin();
            Shared?.Begin(mayLag: call.DueMs is not null || Context.IsRebuild);
            _random.Resume(call);
            value = Simulation.Begin(
                new Invocation(call.Reducer, call.Arguments, call.Sender)
                {
                    Scheduled = call.Kind == RecordKind.Scheduled ? call.Scheduled : null,
                    PredictedTick = call.PredictedTick,
                }
            );
            HasReducerReturned = true;
            if (call.Steps is { } steps)
                Db.Changes.AddRange(steps);
            Shared?.ThrowIfIncomplete();
            if (call.Reducer is { } reducer && value.Length > reducer.BytesMax)
            {
                throw new ReducerRejectedException(
                    $"the return value of {reducer.Name} takes "
                        + WorldLimits.Excess(value.Length, reducer.BytesMax, "Reducer")
                );
            }
            Db.Reads = null;
            call.Write?.Invoke();
            if (call.Kind == RecordKind.Border && Db.Changes.Count == 0)
            {
                Simulation.Abort();
                return new(RefusalCode.None, "", Transaction);
            }
            heldBytes = Journal.Prepare(call, _reads, _random) + value.Length;
        }
        catch (Exception exception) when (Shared?.OutcomeOf(exception) is { } refusal)
        {
            Simulation.Abort();
            Shared.End();
            _random.Defer(call);
            return refusal.IsWaiting && Shared.TryBlock() ? Transact(call) : refusal;
        }
        catch (ReducerRejectedException rejection)
        {
            Simulation.Abort();
            return new(RefusalCode.Rejected, rejection.Message, 0);
        }
#pragma warning disable CA1031 // A game's bug must not stop the world.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            Simulation.Abort();
            return Fail(call, exception);
        }
        finally
        {
            Db.Reads = null;
            Shared?.End();
        }
        var isPredicted = call.Request != 0 || call.Arguments is TouchedRows;
        Context.PlayersCall = isPredicted ? Transaction + 1 : null;
        if (Simulation.Recorder is { } recorder)
            recorder.Commit(call);
        else
            Simulation.Commit();
        var timeMs = (call.DueMs ?? WorldTimeMs) + Simulation.LagMs;
        Replicator.OnCommitted(call, timeMs);
        var outcome = new CallOutcome(RefusalCode.None, "", Transaction) { Value = value };
        Journal.Commit(heldBytes);
        return outcome;
    }

    private CallOutcome Fail(in TransactionCall call, Exception exception)
    {
        ReducersFailed++;
        if (!call.IsQuiet)
            _output.ReducerFailed(call.Reducer?.Title ?? "", exception);
        PenaltyMs = exception switch
        {
            StepBudgetException => Db.Meter.LastPenaltyMs,
            // A regular expression has run out of time.
            TimeoutException => (long)Db.Meter.Budget.TimeMsMax * StepThrottle.TimeFactor,
            _ => 0,
        };
        var text = exception is StepBudgetException ? "the reducer exceeded its step budget" : "the reducer failed";
        return new(RefusalCode.Internal, text, 0);
    }

    private sealed class NoOutput : ITransactorOutput
    {
        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload) { }

        public void ReducerFailed(string reducer, Exception exception) { }
    }
}

/// <summary>What one transaction runs, and what its record in the journal says about it.</summary>
internal readonly ref struct TransactionCall(
    RecordKind kind,
    ReducerDefinition? reducer = null,
    object? arguments = null
)
{
    public RecordKind Kind { get; } = kind;

    public ReducerDefinition? Reducer { get; } = reducer;

    public object Arguments { get; } = arguments ?? "";

    public ReadOnlySpan<byte> ArgumentBytes { get; init; }

    public PeerId Sender { get; init; }

    public ulong Session { get; init; }

    public uint Request { get; init; }

    /// <inheritdoc cref="Invocation.PredictedTick"/>
    public uint PredictedTick { get; init; }

    /// <summary>The client that has caused it, and so shows its changes at once.</summary>
    public Viewer? Author { get; init; }

    public ScheduledId Scheduled { get; init; }

    /// <summary>For a run of a loop: the world time at which it was due.</summary>
    public long? DueMs { get; init; }

    /// <summary>For the steps of a tick: the controlled rows that they have already replaced.</summary>
    public List<RowChange>? Steps { get; init; }

    /// <summary>Whether an exception goes unreported.</summary>
    public bool IsQuiet { get; init; }

    /// <summary>Writes rows directly, after the reducer if there is one.</summary>
    public Action? Write { get; init; }
}
