using System.Collections.Immutable;
using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World.Replication;
using Egregore.World.Rollback;

namespace Egregore.World.Client;

/// <summary>
/// A client's rows and pending calls: the server's rows, with the predictions of a <see cref="Predictor"/> or a
/// <see cref="Replica"/> on top. Watchers get only the net change, so a correct prediction raises nothing.
/// </summary>
/// <remarks>
/// It does no I/O, and is not thread-safe. It verifies the server's bytes, and refuses malformed ones with a reason.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClientCache
{
    private readonly ClientCacheOptions _options;
    private readonly PeerId _self;
    private readonly List<PendingCall> _pending = [];
    private readonly DeltaReader _deltas;
    private readonly TableWatch[] _watches;
    private bool _awaitsReset = true;
    private uint _request;
    private Replica? _replica;

    /// <summary>Creates an empty cache.</summary>
    /// <param name="definition">The same game as the server's.</param>
    /// <param name="self">The local peer, which is the sender in predictions.</param>
    /// <param name="options">The cache's limits.</param>
    public ClientCache(WorldDefinition definition, PeerId self, ClientCacheOptions? options = null)
    {
        _options = options ?? new ClientCacheOptions();
        _self = self;
        Simulation = new Simulation(new Database(definition)) { IsPrediction = true, StepFailed = OnStepFailed };
        _deltas = new DeltaReader(Db, _options.RowsMax)
        {
            Skipped = OnRowSkipped,
            OwnRowArrived = (table, row) => _watches![table.Definition.Ordinal].MarkOwn(row),
            LastVersionArrived = OnLastVersion,
        };
        Predictor = new Predictor(this, _pending);
        _watches = new TableWatch[Db.Tables.Length];
        foreach (var table in Db.Tables)
        {
            table.Known = [];
            _watches[table.Definition.Ordinal] = new TableWatch(table);
        }
    }

    /// <summary>The rows as the screen shows them: confirmed ones with pending predictions on top.</summary>
    public Database Db => Simulation.Db;

    /// <summary>Whether the server's first rows have arrived. During a reconnect, the old ones stay.</summary>
    public bool IsLoaded { get; private set; }

    /// <summary>Runs the predictions.</summary>
    public Simulation Simulation { get; }

    /// <summary>Predicts the local seats, unless a replica does.</summary>
    public Predictor Predictor { get; }

    /// <summary>
    /// The motion states that predictions see. The host supplies the local player's state and those of nearby players.
    /// </summary>
    public Avatars States => Simulation.Avatars;

    /// <summary>The server's last transaction in the cache; 0 until a connection's first rows have arrived.</summary>
    public ulong Transaction { get; private set; }

    /// <summary>While a watcher is called: when its change is to be drawn.</summary>
    public ChangeTiming Timing { get; internal set; }

    /// <summary>Called for each table whose smoothed fields a delta moves, with the delta's server time.</summary>
    public Action<TableDefinition, long>? MotionArrived
    {
        get => _deltas.MotionArrived;
        set => _deltas.MotionArrived = value;
    }

    /// <summary>The number of this connection's last reliable delta; 0 until the server starts to count them.</summary>
    public uint Delta => _awaitsReset ? 0 : _deltas.Delta;

    /// <summary>Called with the number of each delta that the server wants acknowledged.</summary>
    public Action<uint>? Acknowledge { get; set; }

    /// <summary>Longer arguments are not sent with their call. The server asks for them in pieces.</summary>
    public int ArgumentBytesMax { get; set; } = int.MaxValue;

    /// <summary>The number of calls whose result or rows have not arrived yet.</summary>
    public int PendingCount => _pending.Count;

    /// <summary>
    /// Reports the result of each call: its request number, its transaction (0 if refused), code and reason. A call
    /// that succeeded is reported once its rows are in the tables, with its return value or else with
    /// <see cref="RefusalCode.ValueLost"/>.
    /// </summary>
    public Action<CallResult>? Settled { get; set; }

    /// <summary>
    /// Gets the reducer's name and the exception when a prediction throws anything but a rejection; once for each call.
    /// It also gets the first exception of the motion, of simulated code, or of a received row's own code.
    /// </summary>
    public Action<string, Exception>? PredictionFailed { get; set; }

    /// <summary>
    /// What a second reader needs to follow this connection's deltas from now on: for each table, its number as a
    /// varint, and its name and layout as in a delta.
    /// </summary>
    public byte[] Layouts()
    {
        var writer = new PartWriter();
        _deltas.WriteLayouts(writer);
        return writer.Written.ToArray();
    }

    /// <summary>Hands the simulated tables, and the prediction of calls, to a replica.</summary>
    /// <param name="replica">One that has ended, to be used again.</param>
    public Replica BeginRollback(Replica? replica = null)
    {
        Predictor.IsOn = false;
        foreach (var table in Db.Tables)
            table.Known = table.Definition.IsSimulated ? [CellRange.All] : table.Known;
        _replica = replica ?? new Replica(Db, _self) { Failed = OnReplicaFailed, Seats = Predictor.Seats };
        Db.SimulationState = _replica.Simulation;
        return _replica;
    }

    /// <summary>Takes them back. The server's next delta replaces the replica's rows.</summary>
    public void EndRollback()
    {
        _replica = null;
        Db.SimulationState = Simulation;
    }

    /// <summary>Notifies the watchers of the changes since the last call.</summary>
    /// <param name="timing">When they are to be drawn.</param>
    /// <param name="isCorrection">Whether the server has caused them, so that predicted rows were wrong.</param>
    public void RaiseChanges(ChangeTiming timing = default, bool isCorrection = false)
    {
        var corrected = isCorrection && Predictor.HasRows ? Predictor : null;
        foreach (var watch in _watches)
            watch.Collect(timing, corrected);
        // A watcher may start a call, whose prediction raises the rest of these changes.
        var outerTiming = Timing;
        try
        {
            foreach (var watch in _watches)
            {
                if (watch.HasChanges)
                    watch.Raise(this);
            }
        }
        finally
        {
            Timing = outerTiming;
        }
    }

    /// <summary>
    /// Reports each net change of a table's rows, once the cache is consistent. The old row is null for an insert, and
    /// the new row for a delete.
    /// </summary>
    public void Watch<TRow, TKey>(TableDefinition<TRow, TKey> table, Action<TRow?, TRow?> changed)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull => _watches[table.Ordinal].Add(changed);

    /// <summary>Watches a table that <see cref="Database.Table{TRow, TKey}()"/> finds by its types.</summary>
    public void Watch<TRow, TKey>(Action<TRow?, TRow?> changed)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull => _watches[Db.Table<TRow, TKey>().Definition.Ordinal].Add(changed);

    /// <summary>Watches a table whose types the caller does not know.</summary>
    /// <param name="table">A table of the cache's world definition.</param>
    /// <param name="changed">
    /// Gets a row's bytes, which are valid until it returns or starts a call, and whether the row exists. For a deleted
    /// row, these are its last bytes.
    /// </param>
    public void Watch(TableDefinition table, Action<ReadOnlyMemory<byte>, bool> changed) =>
        _watches[table.Ordinal].Add(changed);

    /// <summary>
    /// Leaves the decoding and dead reckoning of smoothed tables to the host, because a browser's interpreter is too
    /// slow for thousands of moving rows. A table is forwarded, and its watchers hear nothing, until code on this
    /// client first opens it. Call it before any rows arrive.
    /// </summary>
    /// <param name="forwarded">Gets deltas of these tables; see docs/internals/browser.md.</param>
    /// <param name="ended">Gets each table that is opened. Its watchers continue from the forwarded rows.</param>
    public void Forward(Action<ReadOnlyMemory<byte>> forwarded, Action<TableDefinition> ended)
    {
        if (Db.Definition.IsRollback)
            return;
        _deltas.Forwarded = forwarded;
        foreach (var table in Db.Tables)
        {
            // The engine and modules reach the others without opening them.
            if (table.Definition is { SmoothFields.Count: > 0, IsControlled: false, Extension: null })
                table.Unpack = Unpack;
        }

        void Unpack(Table table)
        {
            table.Unpack = null;
            _deltas.Unpack(table);
            Predictor.Confirm(table);
            _watches[table.Definition.Ordinal].Skip();
            ended(table.Definition);
        }
    }

    /// <summary>Whether a prediction has written or deleted a row, and the server has not confirmed that yet.</summary>
    public bool IsProvisional<TRow, TKey>(TableDefinition<TRow, TKey> table, TKey key)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        var rows = Db.Table(table);
        foreach (var action in _pending)
        {
            foreach (var change in action.Changes)
            {
                if (
                    ReferenceEquals(change.Table, rows)
                    && EqualityComparer<TKey>.Default.Equals(table.Key((TRow)(change.After ?? change.Before)!), key)
                )
                {
                    return true;
                }
            }
        }
        return false;
    }

    /// <summary>
    /// Starts a reducer call. A predicted call takes effect locally at once. <see cref="NextToSend"/> returns it when
    /// it may be sent.
    /// </summary>
    /// <param name="reducer">Its name.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="worldTimeMs">The server's clock, as the client estimates it.</param>
    /// <param name="tick">The motion tick at whose start it should run; 0: the next one.</param>
    /// <returns>Null when <see cref="ClientCacheOptions.PendingMax"/> calls have no answer yet.</returns>
    /// <exception cref="ArgumentException">There is no reducer with this name and argument type.</exception>
    public CallRequest? Act<TArgs>(string reducer, TArgs arguments, long worldTimeMs, uint tick = 0)
        where TArgs : class, IFlatTable<TArgs>
    {
        if (Db.Definition.FindReducer(reducer) is not ReducerDefinition<TArgs> definition)
        {
            throw new ArgumentException($"No reducer {reducer} with arguments {typeof(TArgs)}.", nameof(reducer));
        }
        return Begin(definition, arguments, arguments.ToArray(), worldTimeMs, tick);
    }

    /// <summary>Starts a reducer call whose arguments are already encoded.</summary>
    /// <exception cref="ArgumentException">The reducer does not exist, or the arguments do not match it.</exception>
    public CallRequest? Act(
        ReducerCall call,
        long worldTimeMs,
        uint tick = 0,
        ImmutableArray<SeenPlayer> seen = default,
        byte seat = 0
    )
    {
        var definition = Db.Definition.FindReducer(call.Reducer);
        if (definition is null || !Accepts(definition, call.Arguments.Span, out var arguments))
        {
            throw new ArgumentException($"No reducer {call.Reducer} accepts these arguments.", nameof(call));
        }
        return Begin(definition, arguments, call.Arguments, worldTimeMs, tick, seen, seat);
    }

    /// <summary>Arguments whose constructors exceed the budget stay null, and are left to the server.</summary>
    private bool Accepts(ReducerDefinition reducer, ReadOnlySpan<byte> bytes, out object? arguments)
    {
        try
        {
            using var scope = Db.Meter.Begin();
            arguments = reducer.Decode(bytes);
            return arguments is not null;
        }
        catch (StepBudgetException)
        {
            arguments = null;
            return true;
        }
    }

    private CallRequest? Begin(
        ReducerDefinition definition,
        object? arguments,
        ReadOnlyMemory<byte> bytes,
        long worldTimeMs,
        uint tick,
        ImmutableArray<SeenPlayer> seen = default,
        byte seat = 0
    )
    {
        if (_pending.Count >= _options.PendingMax)
        {
            return null;
        }
        var request = new CallRequest
        {
            Request = ++_request,
            Reducer = definition.Name,
            Arguments = bytes,
            Tick = tick,
            Seen = seen.IsDefault ? [] : seen,
            Seat = seat,
        };
        var action = new PendingCall(request, definition, _self.LocalSeat(seat))
        {
            WorldTimeMs = worldTimeMs,
            Tick = tick,
            Seed = request.Request,
        };
        _pending.Add(action);
        _replica?.AddCall(request, MotionClock.Expand(tick, _replica.Tick));
        if (Predictor.IsOn && definition.IsPredicted)
        {
            action.Arguments = arguments;
            Predictor.Begin(action);
        }

        RaiseChanges();
        return action.Request;
    }

    /// <summary>Handles a Delta or CallResult payload from the server, with its number if it is a datagram.</summary>
    /// <returns>
    /// None, or the reason for rejecting it. After a rejected delta, the rows stay until a reconnect.
    /// </returns>
    public RefusalCode Receive(Kind kind, ReadOnlySpan<byte> payload, uint datagram = 0) =>
        kind switch
        {
            Kind.Delta => ReceiveDelta(payload, datagram),
            Kind.CallResult => ReceiveResult(payload),
            _ => RefusalCode.UnknownTarget,
        };

    /// <summary>
    /// Call it after a welcome. The rows stay until the first delta replaces them. <see cref="NextToSend"/> returns the
    /// unanswered calls again; in a new session, those that were sent end with an unknown outcome.
    /// </summary>
    /// <param name="sameSession">Whether Welcome.session is the session that the Hello requested.</param>
    public void Connected(bool sameSession)
    {
        _awaitsReset = true;
        Transaction = 0;
        foreach (var confirmed in _pending.Where(action => action.Transaction != 0))
        {
            // Another server may number its transactions differently. The first delta has the rows of this call.
            confirmed.Transaction = 1;
            // The welcome has what it did to its seat, so no correction must be followed by it again.
            confirmed.Request = confirmed.Request with { Checksum = 0 };
        }
        if (!sameSession)
        {
            ForgetPending();
        }
        SendAgain();
    }

    /// <summary>
    /// Continues the calls of a thin client with their original request numbers. They are not predicted.
    /// </summary>
    /// <exception cref="ArgumentException">The game has no such reducer.</exception>
    public void TakeOver(Takeover session)
    {
        _request = session.LastRequest;
        foreach (var call in session.Calls)
        {
            var reducer = Db.Definition.FindReducer(call.Reducer)
                ?? throw new ArgumentException($"No reducer {call.Reducer}.", nameof(session));
            var wasSent = call.Request <= session.LastSent;
            _pending.Add(new PendingCall(call, reducer, _self) { WasSent = wasSent, IsInFlight = wasSent });
        }
    }

    /// <summary>Takes the oldest unsent call, and marks it as sent.</summary>
    /// <param name="inFlightMax">The maximum number of sent calls that await a result.</param>
    /// <param name="rate">Each call takes one token.</param>
    /// <param name="bytes">Each call takes a token for each byte of its arguments.</param>
    /// <param name="nowMs">The clock of both buckets.</param>
    /// <returns>Null if no call is waiting, or a limit prevents sending yet.</returns>
    public CallRequest? NextToSend(int inFlightMax, ref TokenBucket rate, ref TokenBucket bytes, long nowMs)
    {
        foreach (var action in _pending)
        {
            if (action.Transaction != 0)
            {
                continue;
            }
            var size = action.Request.Arguments.Length;
            var isLarge = size > ArgumentBytesMax;
            if (!action.IsInFlight)
            {
                var left = rate;
                if (
                    Predictor.FindSeat(action.Sender) is { IsJoining: true }
                    || !left.TryTake(1, nowMs)
                    || !bytes.TryTake(isLarge ? 0 : size, nowMs)
                )
                {
                    break;
                }
                rate = left;
                action.IsInFlight = action.WasSent = true;
                return isLarge ? action.Request with { Arguments = default, Size = (uint)size } : action.Request;
            }
            // Calls run in order, so later ones wait for a large one.
            if (--inFlightMax == 0 || isLarge)
            {
                break;
            }
        }
        return null;
    }

    /// <summary>Queues the unanswered calls again. No call runs twice.</summary>
    public void SendAgain() => _pending.ForEach(static action => action.IsInFlight = false);

    /// <summary>The encoded arguments of a call; empty once it is settled.</summary>
    public ReadOnlyMemory<byte> ArgumentsOf(uint request) =>
        _pending.Find(action => action.Request.Request == request)?.Request.Arguments ?? default;

    private void ForgetPending()
    {
        var lost = _pending.FindAll(static action => action.WasSent && action.Transaction == 0);
        Predictor.Undo();
        _pending.RemoveAll(lost.Contains);
        Predictor.Redo();
        RaiseChanges(isCorrection: true);
        foreach (var action in lost)
        {
            RaiseSettled(
                new CallResult
                {
                    Request = action.Request.Request,
                    Code = RefusalCode.Unauthenticated,
                    Text = "the session ended; the outcome is not known",
                }
            );
        }
    }

    private RefusalCode ReceiveResult(ReadOnlySpan<byte> payload)
    {
        if (CallResult.TryRead(payload, out var result) != VerifyError.None)
        {
            return RefusalCode.Malformed;
        }
        var at = _pending.FindIndex(action => action.Request.Request == result!.Request);
        if (at < 0 || _pending[at].Transaction != 0)
        {
            return RefusalCode.None;
        }
        if (result!.Code == RefusalCode.None && result.Value.IsEmpty && _pending[at].Reducer.Result is not null)
        {
            result = result with
            {
                Code = RefusalCode.ValueLost,
                Text =
                    $"The call of {_pending[at].Reducer.Name} ran, but its return value was lost in a server restart "
                    + "or a zone handoff.",
            };
        }
        if (result.Transaction > Transaction)
        {
            // The call is confirmed, but its rows arrive in a later Delta. The prediction stays in place until then.
            _pending[at].Transaction = result.Transaction;
            _pending[at].Result = result;
            return RefusalCode.None;
        }
        Settle(at, result);
        return RefusalCode.None;
    }

    private void Settle(int at, CallResult result)
    {
        Predictor.Undo();
        _pending.RemoveAt(at);
        Predictor.Redo();
        RaiseChanges(isCorrection: true);
        RaiseSettled(result);
    }

    private RefusalCode ReceiveDelta(ReadOnlySpan<byte> payload, uint datagram)
    {
        // It was sent before a reset.
        if (datagram > 0 && Delta == 0 && !_awaitsReset)
            return RefusalCode.None;
        var reader = new PartReader(payload);
        var header =
            datagram == 0 ? DeltaHeader.Read(ref reader) : DeltaHeader.ReadDatagram(ref reader, datagram, Transaction);
        if (reader.Failed || (_awaitsReset && !header.IsReset))
        {
            return RefusalCode.Malformed;
        }
        Predictor.Undo();
        List<PendingCall>? done = null;
        var code = _deltas.Apply(ref reader, header, skipsSimulated: _replica is { Tick: > 0 });
        _awaitsReset = code != RefusalCode.None;
        if (code == RefusalCode.None)
        {
            (Transaction, IsLoaded) = (header.Transaction, true);
            Predictor.OnDelta(header.TimeMs);
        }
        if (code == RefusalCode.None && _pending.Count > 0)
        {
            done = _pending.FindAll(action => action.Transaction != 0 && action.Transaction <= Transaction);
            _pending.RemoveAll(done.Contains);
        }
        if (code == RefusalCode.None && header.ConfirmedTick is { } tick)
            Predictor.ConfirmRules(tick);
        Predictor.Redo(header.TimeMs);
        RaiseChanges(header.TimeMs == 0 ? default : new(ChangeKind.Delayed, header.TimeMs), isCorrection: true);
        done?.ForEach(action => RaiseSettled(action.Result!));
        if (header.Ack != 0)
        {
            Acknowledge?.Invoke(header.Ack);
        }
        return code;
    }

    private void OnLastVersion(Table table, object row, bool wasHeld)
    {
        _watches[table.Definition.Ordinal].AddLastVersion(row, wasHeld);
        Predictor.OnRowEnded(table, row);
    }

    private void RaiseSettled(CallResult result)
    {
        _replica?.RemoveCall(result.Request);
        Settled?.Invoke(result);
    }

    /// <summary>Simulated code runs many times a second, so only its first failure is reported.</summary>
    private void OnReplicaFailed(string name, Exception exception)
    {
        _replica!.Failed = null;
        PredictionFailed?.Invoke(name, exception);
    }

    private void OnRowSkipped(Table table)
    {
        const string Advice = "A row's code has failed on a rounded or smoothed value. Let it clamp that value.";
        _deltas.Skipped = null;
        PredictionFailed?.Invoke(table.Definition.Name, new InvalidOperationException(Advice));
    }

    private void OnStepFailed(Exception exception)
    {
        Simulation.StepFailed = null;
        PredictionFailed?.Invoke("the motion", exception);
    }
}
