using System.ComponentModel;
using System.Text;
using Egregore.Wire;
using Egregore.World.Feeds;
using Egregore.World.Journal;
using Egregore.World.Shared;

namespace Egregore.World;

/// <summary>
/// The server of truth as a sans-I/O core: executes actions in memory, each in one transaction, fills groups for its
/// host to persist, and answers and publishes only what is durable.
/// </summary>
/// <remarks>
/// One thread. The host: calls <see cref="Submit"/> for each action, <see cref="Tick"/> and <see cref="Flush"/> once a
/// tick, <see cref="TakeGroup"/> whenever its writer is idle, then <see cref="Persisted"/> or <see cref="Failed"/>. One
/// group is being written while the next one fills. Times handed in are milliseconds since the Unix epoch; one that
/// lies behind the last is taken as the last.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class Truth
{
    private const string TooManySteps = "your calls take too many steps; wait a moment";

    private readonly TruthOptions _options;
    private readonly ITruthOutput _output;
    private readonly Publisher _publisher;
    private readonly ReducerContext _context;
    private readonly SecretRandom _random;
    private readonly Dictionary<ulong, SessionState> _sessions = [];
    private readonly List<SessionState> _disconnected = [];
    private readonly byte[] _answer;
    private JournalGroup _open = new();
    private JournalGroup _spare = new();
    private JournalGroup? _writing;

    /// <summary>What the last transaction costs a throttle; 0 unless it exceeded its budget.</summary>
    private long _penaltyMs;

    /// <summary>
    /// A new, empty world. <see cref="WorldRecovery.Open"/> makes one from a journal, and writes the new world's first
    /// snapshot.
    /// </summary>
    /// <exception cref="ArgumentException">An option that cannot work; names it.</exception>
    public Truth(WorldDefinition definition, TruthOptions options, ITruthOutput output)
        : this(new Database(definition), options, output, new RecoveredState()) { }

    internal Truth(Database db, TruthOptions options, ITruthOutput output, RecoveredState state)
    {
        options.Validate();
        _options = options;
        _output = output;
        _answer = new byte[1024 + options.ReturnValueBytesMax];
        _random = new SecretRandom(options.RandomSecret);
        Simulation = new Simulation(db, options.Limits)
        {
            Random = _random,
            Transaction = state.Transaction,
            WorldTimeMs = state.WorldTimeMs,
        };
        _context = Simulation.Context;
        (_context.Events, _context.EventBytesMax, _context.DrawnAtMs) = ([], options.EventBytesMax, DrawnAtMs);
        DurableTransaction = state.Transaction;
        NextGroup = state.NextGroup;
        state.Head.CopyTo(_head, 0);
        Kept = state.Kept;
        _publisher = new Publisher(db, options, output, state.Transaction);
        foreach (var session in state.Sessions)
        {
            _sessions.Add(session.Id, session);
            _disconnected.Add(session);
        }
    }

    /// <summary>What the game registered.</summary>
    public WorldDefinition Definition => Db.Definition;

    /// <summary>
    /// The tables, ahead of the journal by what is being written: for rules and checks, not for answers to peers.
    /// </summary>
    public Database Db => Simulation.Db;

    /// <summary>The state and the rules. This class adds sessions, the journal and subscriptions.</summary>
    public Simulation Simulation { get; }

    /// <summary>The players' motion states.</summary>
    public Avatars States => Simulation.Avatars;

    /// <summary>The last transaction executed.</summary>
    public ulong Transaction => Simulation.Transaction;

    /// <summary>The last transaction that cannot be undone: it is in the journal, or needs no record there.</summary>
    public ulong DurableTransaction { get; private set; }

    /// <summary>Milliseconds since the Unix epoch; the largest time handed in so far, less its lag.</summary>
    public long WorldTimeMs => Simulation.WorldTimeMs;

    /// <summary>Taken off each time that is handed in, milliseconds. A host slows time down by raising it.</summary>
    public long LagMs
    {
        get => Simulation.LagMs;
        set => Simulation.LagMs = value;
    }

    /// <summary>What happened so far.</summary>
    public TruthCounters Counters { get; } = new();

    /// <summary>Sessions, connected or resumable.</summary>
    public int SessionCount => _sessions.Count;

    /// <summary>
    /// Runs a reducer for the host itself or for a peer without session. The result is durable once
    /// <see cref="DurableTransaction"/> has reached it.
    /// </summary>
    public CallOutcome Run<TArgs>(string reducer, TArgs arguments, PeerId sender, long nowMs)
        where TArgs : class, IFlatTable<TArgs>
    {
        if (Definition.FindReducer(reducer) is not ReducerDefinition<TArgs> definition)
        {
            return Refused(RefusalCode.UnknownReducer, "no such reducer");
        }
        return Run(definition, arguments, arguments.ToArray(), sender, nowMs);
    }

    /// <summary>The same with a call that the build made for the game.</summary>
    public CallOutcome Run(ReducerCall call, PeerId sender, long nowMs)
    {
        var definition = Definition.FindReducer(call.Reducer);
        return definition?.ReadArguments(call.Arguments.Span) is { } arguments
            ? Run(definition, arguments, call.Arguments.Span, sender, nowMs)
            : Refused(RefusalCode.UnknownReducer, "no such reducer with such arguments");
    }

    /// <summary>Runs a hook that a player can repeat at will. It shares the allowance of the session's calls.</summary>
    internal CallOutcome RunFor(ulong session, ReducerCall call, long nowMs)
    {
        Advance(nowMs);
        if (!_sessions.TryGetValue(session, out var state))
        {
            return Refused(RefusalCode.Unauthenticated, "no such session");
        }
        if (state.Throttle.IsClosed(WorldTimeMs))
        {
            return Refused(RefusalCode.RateLimited, TooManySteps);
        }
        var outcome = Run(call, state.Peer, nowMs);
        Charge(state);
        return outcome;
    }

    private void Charge(SessionState state) =>
        state.Throttle.Charge(WorldTimeMs, Math.Max(_penaltyMs, Db.Meter.LastSteps * 1_000 / Db.Meter.Budget.StepsMax));

    /// <summary>Runs a call of a player who has no session, with the checks of <see cref="Submit"/>.</summary>
    internal CallOutcome RunAsPlayer(ReducerCall call, PeerId sender, long nowMs)
    {
        var reducer = Definition.FindReducer(call.Reducer);
        return
            Prepare(reducer, call.Arguments.Span, out var arguments, out var text) is var code and not RefusalCode.None
            ? Refused(code, text)
            : Run(reducer!, arguments!, call.Arguments.Span, sender, nowMs);
    }

    private CallOutcome Run(
        ReducerDefinition reducer,
        object arguments,
        ReadOnlySpan<byte> bytes,
        PeerId sender,
        long nowMs
    )
    {
        Advance(nowMs);
        return Execute(new Call(RecordKind.Action, reducer, arguments) { Sender = sender, ArgumentBytes = bytes });
    }

    /// <summary>
    /// An ActionRequest's bytes. The answer, an ActionResult, is sent once it is durable; a refusal as soon as nothing
    /// undurable stands before it. A request number that was answered before is answered the same and not run again.
    /// </summary>
    public void Submit(ulong session, ReadOnlySpan<byte> actionRequest, long nowMs)
    {
        RunDue(nowMs);
        if (!_sessions.TryGetValue(session, out var state) || state.HasEnded)
        {
            Answer(session, new Answer(0, 0, RefusalCode.Unauthenticated, "no such session", true));
            return;
        }
        var error = ActionRequestView.TryRead(actionRequest, out var view);
        if (error != VerifyError.None || view.Request == 0)
        {
            Counters.Refused++;
            Answer(
                session,
                new Answer(
                    0,
                    0,
                    RefusalCode.Malformed,
                    error == VerifyError.None ? "request numbers begin with 1" : $"no action: {error}",
                    true
                )
            );
            return;
        }
        if (view.Request <= state.Request)
        {
            Repeat(state, view.Request);
            return;
        }
        var reducer = FindReducer(view.ReducerUtf8);
        var code = Prepare(reducer, view.Arguments, out var arguments, out var text);
        if (code != RefusalCode.None)
        {
            // These depend on nothing but the request itself: answered at once, not remembered.
            Counters.Refused++;
            Answer(session, new Answer(view.Request, 0, code, text, true));
            return;
        }
        if (state.Throttle.IsClosed(WorldTimeMs))
        {
            Decline(session, view.Request, RefusalCode.RateLimited, TooManySteps);
            return;
        }
        var previous = state.Request;
        var call = new Call(RecordKind.Action, reducer!, arguments!)
        {
            Sender = state.Peer,
            Session = session,
            Request = view.Request,
            ArgumentBytes = view.Arguments,
        };
        var outcome = Execute(call);
        Charge(state);
        if (
            outcome.Code != RefusalCode.None
            && _beyond is { } zone
            && (state.BroughtBy != view.Request || _isBeyondGivenAway)
            && Drawn?.Invoke(session, zone) == true
        )
        {
            state.BroughtBy = view.Request;
            return;
        }
        if (_context.HitAfterMs is not null || _context.CouldKnow is not null)
        {
            _output.Noted(session, _context.HitAfterMs, _context.CouldKnow);
        }
        state.Request = view.Request;
        var answer = new Answer(view.Request, outcome.Transaction, outcome.Code, outcome.Text, false);
        Settle(state, previous, answer with { Value = outcome.Value });
    }

    /// <summary>
    /// Answers an ActionRequest that the host does not let run. A request that ran before keeps its first answer.
    /// </summary>
    public void Decline(ulong session, uint request, RefusalCode code, string text)
    {
        if (!_sessions.TryGetValue(session, out var state) || state.HasEnded)
        {
            return;
        }
        if (request <= state.Request)
        {
            Repeat(state, request);
            return;
        }
        Counters.Refused++;
        // A second copy must not run after its sender was told no. The answer is not kept: a flood would push out
        // those of actions that ran.
        state.Request = request;
        Answer(session, new Answer(request, 0, code, text, true));
    }

    private void Repeat(SessionState state, uint request)
    {
        Counters.Repeated++;
        if (!state.TryFind(request, out var known))
        {
            Answer(state.Id, new Answer(request, 0, RefusalCode.Replayed, "too late; the outcome is not known", true));
        }
        else if (known.IsGiven)
        {
            state.Feed.Answered = true;
            Answer(state.Id, known);
        }
    }

    private ReducerDefinition? FindReducer(ReadOnlySpan<byte> utf8)
    {
        Span<char> name = stackalloc char[64];
        return utf8.Length <= name.Length && Encoding.UTF8.TryGetChars(utf8, name, out var length)
            ? Definition.FindReducer(name[..length])
            : null;
    }

    private RefusalCode Prepare(
        ReducerDefinition? reducer,
        ReadOnlySpan<byte> bytes,
        out object? arguments,
        out string text
    )
    {
        arguments = null;
        if (reducer is null || reducer.IsInternal)
        {
            text = "no such reducer";
            return RefusalCode.UnknownReducer;
        }
        if (bytes.Length > _options.ArgumentBytesMax)
        {
            text = $"arguments take at most {_options.ArgumentBytesMax} bytes";
            return RefusalCode.TooLarge;
        }
        if (IsJournalBehind)
        {
            text = "the journal does not keep up";
            return RefusalCode.Overloaded;
        }
        arguments = reducer.ReadArguments(bytes);
        text = arguments is null ? $"the arguments are none of {reducer.Name}" : reducer.Validate(arguments) ?? "";
        return text.Length > 0 ? RefusalCode.BadArguments : RefusalCode.None;
    }

    /// <summary>Remembers an answer and gives it when everything it may rest on is durable.</summary>
    private void Settle(SessionState state, uint previousRequest, Answer answer)
    {
        if (NewestGroup is not { } waitFor)
        {
            state.Feed.Answered |= answer.Transaction != 0;
            answer = answer with { IsGiven = true };
            state.Remember(answer, _options.ResultsPerSessionMax);
            Answer(state.Id, answer);
            return;
        }
        state.Remember(answer, _options.ResultsPerSessionMax);
        waitFor.Answers.Add(new PendingAnswer(state, RecordKind.Action, previousRequest, answer));
    }

    /// <summary>
    /// One transaction: runs the reducer and, unless it throws, adds a record to the open group if it needs one.
    /// </summary>
    private CallOutcome Execute(in Call call)
    {
        var transaction = Transaction + 1;
        _beyond = null;
        _penaltyMs = 0;
        int unjournaledBytes;
        ReadOnlyMemory<byte> value;
        try
        {
            Db.Reads = _reads.Begin();
            Db.Shared?.Begin(mayLag: call.DueMs is not null);
            value = Simulation.Begin(
                new Invocation(call.Reducer, call.Arguments, call.Sender)
                {
                    Scheduled = call.Kind == RecordKind.Scheduled ? call.Scheduled : null,
                }
            );
            if (value.Length > _options.ReturnValueBytesMax)
            {
                throw new ReducerRejectedException(
                    $"the return value of {call.Reducer!.Name} takes {value.Length} bytes; the limit is "
                        + $"{_options.ReturnValueBytesMax}"
                );
            }
            Db.Reads = null;
            call.Write?.Invoke();
            if (call.Kind == RecordKind.Border && Db.Changes.Count == 0)
            {
                Simulation.Rollback();
                return new CallOutcome(RefusalCode.None, "", Transaction);
            }
            unjournaledBytes = MeasureUnjournaled() + value.Length;
            var changesSharedRows = Db.Shared?.Prepare() == true;
            if (changesSharedRows || NeedsRecord(call))
            {
                _open.Add(
                    new TransactionRecord
                    {
                        Kind = call.Kind,
                        Transaction = transaction,
                        WorldTimeMs = WorldTimeMs,
                        Reads = _reads.Write(),
                        MayFollowGap = _hasSkippedTransactions,
                        RandomKey = _random.Key,
                        Sender = call.Sender,
                        Session = call.Kind == RecordKind.Scheduled ? call.Scheduled.Number : call.Session,
                        Request = call.Request,
                        ScheduledAtMs = call.Scheduled.AtMs,
                        Reducer = call.Reducer is null ? default : call.Reducer.NameUtf8,
                        Arguments = call.ArgumentBytes,
                        StatesAsked = _context.AskedForStates ? _context.AskedCount + 1 : 0,
                        States = _context.AskedStates,
                    },
                    Db.Changes
                );
            }
            else
            {
                _hasSkippedTransactions = true;
            }
            if (changesSharedRows)
            {
                CommitShared();
            }
        }
        catch (SharedTablesException failure)
        {
            return RetryOrRefuse(call, failure);
        }
        catch (ReducerRejectedException rejection)
        {
            Simulation.Rollback();
            return Refused(RefusalCode.Rejected, rejection.Message);
        }
        // A game's bug must not stop the world: whatever it throws, its transaction leaves no trace, and the host is
        // told.
#pragma warning disable CA1031
        catch (Exception exception)
#pragma warning restore CA1031
        {
            Simulation.Rollback();
            Counters.ReducersFailed++;
            if (!call.IsQuiet)
            {
                _output.ReducerFailed(call.Reducer?.Name ?? "", exception);
            }
            if (exception is not StepBudgetException)
            {
                // A regular expression has run out of time.
                _penaltyMs =
                    exception is TimeoutException ? (long)Db.Meter.Budget.TimeMsMax * StepThrottle.TimeFactor : 0;
                return Refused(RefusalCode.Internal, "the reducer failed");
            }
            _penaltyMs = Db.Meter.LastPenaltyMs;
            return Refused(RefusalCode.Internal, "the reducer exceeded its step budget");
        }
        finally
        {
            Db.Reads = null;
            Db.Shared?.End();
        }
        Simulation.Commit();
        Release(call, unjournaledBytes);
        Counters.Executed++;
        if (call.Kind != RecordKind.Border)
        {
            _executed?.Invoke(call.Sender, call.Scheduled);
        }
        return new CallOutcome(RefusalCode.None, "", transaction) { Value = value };
    }

    private CallOutcome Refused(RefusalCode code, string text)
    {
        Counters.Refused++;
        return new CallOutcome(code, text, 0);
    }

    private void Advance(long nowMs) => Simulation.AdvanceTime(nowMs - LagMs);

    private void Answer(ulong session, in Answer answer)
    {
        // An answer without a value has no slot for one.
        var slots = answer.Value.IsEmpty ? 4 : 5;
        var text = answer.Text.Length > 200 ? answer.Text[..200] : answer.Text;
        var writer = new FlatWriter(_answer);
        var table = writer.BeginTable(slots, true);
        writer.Add(table, slots, 1, answer.Transaction);
        writer.Add(table, slots, 0, answer.Request);
        var textAt = text.Length == 0 ? 0 : writer.AddOffset(table, slots, 3);
        var valueAt = answer.Value.IsEmpty ? 0 : writer.AddOffset(table, slots, 4);
        writer.Add(table, slots, 2, answer.Code);
        writer.EndTable(table, slots);
        writer.Patch(0, table);
        if (text.Length > 0)
        {
            writer.String(textAt, text);
        }
        if (!answer.Value.IsEmpty)
        {
            writer.Bytes(valueAt, answer.Value.Span);
        }
        _output.Send(session, Kind.ActionResult, _answer.AsSpan(0, writer.Length));
    }

    /// <summary>What one transaction runs.</summary>
    private readonly ref struct Call(RecordKind kind, ReducerDefinition? reducer, object arguments)
    {
        public RecordKind Kind { get; } = kind;

        public ReducerDefinition? Reducer { get; } = reducer;

        public object Arguments { get; } = arguments;

        public ReadOnlySpan<byte> ArgumentBytes { get; init; }

        public PeerId Sender { get; init; }

        public ulong Session { get; init; }

        public uint Request { get; init; }

        public ScheduledId Scheduled { get; init; }

        /// <summary>For a run of a loop: the world time at which it was due.</summary>
        public long? DueMs { get; init; }

        /// <summary>Whether an exception goes unreported.</summary>
        public bool IsQuiet { get; init; }

        /// <summary>What is written without a reducer.</summary>
        public Action? Write { get; init; }
    }
}

/// <summary>What a truth has done so far; read by the host's meters.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TruthCounters
{
    /// <summary>Transactions executed, those undone later included.</summary>
    public long Executed { get; internal set; }

    /// <summary>Actions refused, for whatever reason.</summary>
    public long Refused { get; internal set; }

    /// <summary>Requests that were answered before.</summary>
    public long Repeated { get; internal set; }

    /// <summary>Reducers that threw something else than a rejection.</summary>
    public long ReducersFailed { get; internal set; }

    /// <summary>Transactions undone because their group could not be kept.</summary>
    public long Undone { get; internal set; }

    /// <summary>Groups persisted.</summary>
    public long Groups { get; internal set; }
}
