using System.ComponentModel;
using System.Text;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.World;

/// <summary>
/// Checks, throttles and answers the reducer calls of players. Each request number of a session runs at most once, and
/// its answer is sent only when everything that it may depend on is durable.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClientCalls
{
    private const string TooManySteps = "your calls take too many steps; wait a moment";
    private const string TooManyBytes = "your calls return too many bytes; wait a moment";

    /// <summary>What an answer takes beside its return value.</summary>
    private const int AnswerBytesMax = 1_024;

    private readonly Transactor _transactor;
    private readonly ITransactorOutput _output;
    private byte[] _answer = [];
    private readonly StepThrottle _botThrottle = new();

    internal ClientCalls(Transactor transactor, ITransactorOutput output) =>
        (_transactor, _output) = (transactor, output);

    /// <summary>The number of duplicate requests that arrived after their answer.</summary>
    public long Repeated { get; private set; }

    /// <summary>Runs a <c>CallRequest</c>. A request that was answered before gets the same answer again.</summary>
    /// <remarks>The host has checked that the session holds the seat that the request names.</remarks>
    /// <returns>False if it has to wait for shared rows. It has no answer yet, so submit it again then.</returns>
    public bool Submit(ulong session, ReadOnlySpan<byte> actionRequest, long nowMs)
    {
        _transactor.Scheduler.RunDue(nowMs);
        if (_transactor.Sessions.FindOpen(session) is not { } state)
        {
            Refuse(session, 0, RefusalCode.Unauthenticated, "no such session");
            return true;
        }
        var error = CallRequestView.TryRead(actionRequest, out var view);
        if (error != VerifyError.None || view.Request == 0)
        {
            var reason = error == VerifyError.None ? "request numbers start at 1" : $"malformed call: {error}";
            Refuse(session, 0, RefusalCode.Malformed, reason);
            return true;
        }
        if (TryRepeat(state, view.Request))
            return true;
        var reducer = FindReducer(view.ReducerUtf8);
        // These refusals depend only on the request, so they are sent at once and are not remembered.
        if (Check(reducer, Math.Max(view.Arguments.Length, view.Size)) is var (code, text))
            Refuse(session, view.Request, code, text);
        else if (state.Throttle.IsClosed(_transactor.HostTimeMs))
            Decline(session, view.Request, RefusalCode.RateLimited, TooManySteps);
        else if (reducer is { Result: not null, BytesMax: > WorldLimits.ArgumentBytesMax } && !TryLoad(state, 0))
            Decline(session, view.Request, RefusalCode.RateLimited, TooManyBytes);
        else
            return TryRun(state, view, reducer!);
        return true;
    }

    /// <summary>Refuses a request that the host does not let run. One that ran before keeps its first answer.</summary>
    public void Decline(ulong session, uint request, RefusalCode code, string text)
    {
        if (_transactor.Sessions.FindOpen(session) is not { } state || TryRepeat(state, request))
            return;
        // A second copy must not run after the first was refused. The answer is not remembered: a flood would evict the
        // answers of calls that ran.
        state.Request = request;
        Refuse(session, request, code, text);
    }

    /// <summary>Runs a hook that a player can repeat at will. It shares the allowance of the session's calls.</summary>
    internal CallOutcome RunFor(ulong session, ReducerCall call, long nowMs)
    {
        _transactor.Advance(nowMs);
        if (_transactor.Sessions.Find(session) is not { } state)
            return new(RefusalCode.Unauthenticated, "no such session", 0);
        if (state.Throttle.IsClosed(_transactor.HostTimeMs))
            return new(RefusalCode.RateLimited, TooManySteps, 0);
        var outcome = _transactor.Run(call, state.Peer, nowMs);
        Charge(state);
        return outcome;
    }

    /// <summary>Runs a call of a player who has no session, with the checks of <see cref="Submit"/>.</summary>
    internal CallOutcome RunAsPlayer(ReducerCall call, PeerId sender, long nowMs)
    {
        var reducer = _transactor.Definition.FindReducer(call.Reducer);
        if (Check(reducer, call.Arguments.Length) is var (code, text))
            return new(code, text, 0);
        var decoding = _transactor.Decode(reducer!, call.Arguments.Span, out var arguments);
        return decoding.Code == RefusalCode.None
            ? _transactor.Run(reducer!, arguments!, call.Arguments.Span, sender, nowMs)
            : decoding;
    }

    /// <summary>Runs a call of the <c>[Bot]</c> method. One that exceeds its budget pauses all bots' calls.</summary>
    internal CallOutcome RunAsBot(ReducerCall call, PeerId seat)
    {
        if (_transactor.Scheduler.IsPlayOver)
            return new(RefusalCode.RoomClosed, "the room is closed", 0);
        var nowMs = _transactor.HostTimeMs;
        if (_botThrottle.IsClosed(nowMs))
            return new(RefusalCode.RateLimited, TooManySteps, 0);
        var outcome = RunAsPlayer(call, seat, nowMs);
        if (outcome.Code == RefusalCode.Internal)
            _botThrottle.Charge(nowMs, _transactor.PenaltyMs);
        return outcome;
    }

    internal void OnDurable(in PendingAnswer pending)
    {
        Invariant.Check(pending.Answer.Transaction <= _transactor.DurableTransaction);
        pending.Session.MarkGiven(pending.Answer.Request);
        pending.Session.Viewer.IsAnswered = true;
        Send(pending.Session.Id, pending.Answer);
    }

    /// <summary>The answer is final: after a reconnect, a second copy of the request may be on its way.</summary>
    internal void OnUndone(in PendingAnswer pending, string reason, bool mayBeStored)
    {
        var mayHaveRun = mayBeStored && pending.Answer.Code == RefusalCode.None;
        var (code, text) = mayHaveRun
            ? (RefusalCode.Replayed, $"{reason}; the outcome is not known")
            : (RefusalCode.StorageUnavailable, reason);
        var answer = new Answer(pending.Answer.Request, 0, code, text, IsGiven: true);
        pending.Session.Revise(answer);
        Send(pending.Session.Id, answer);
    }

    private bool TryRun(SessionState state, in CallRequestView view, ReducerDefinition reducer)
    {
        var decoding = _transactor.Decode(reducer, view.Arguments, out var arguments);
        Charge(state);
        if (decoding.Code != RefusalCode.None)
        {
            Refuse(state.Id, view.Request, decoding.Code, decoding.Text);
            return true;
        }

        Invariant.Check(view.Request > state.Request && !state.HasEnded);
        var outcome = _transactor.Execute(
            new(RecordKind.Action, reducer, arguments)
            {
                Sender = state.Peer.LocalSeat(view.Seat),
                Session = state.Id,
                Request = view.Request,
                Author = state.Viewer,
                PredictedTick = IsRecent(view.Tick) ? view.Tick : 0,
                ArgumentBytes = view.Arguments,
            }
        );
        Charge(state);
        if (outcome.IsWaiting)
            return false;
        if (outcome.Code != RefusalCode.None && _transactor.Zone?.TryRedirect(state, view.Request) == true)
            return true;
        var context = _transactor.Context;
        if (context.HitAfterMs is not null || context.WasTargetVisible is not null)
            _output.ObservationReported(state.Id, context.HitAfterMs, context.WasTargetVisible);
        state.Request = view.Request;
        var group = _transactor.Journal.NewestGroup;
        var answer = new Answer(view.Request, outcome.Transaction, outcome.Code, outcome.Text, IsGiven: group is null)
        {
            Value = outcome.Value,
        };
        state.Remember(answer);
        if (answer.IsLarge)
            TryLoad(state, answer.Value.Length);
        if (group is not null)
        {
            group.Answers.Add(new PendingAnswer(state, RecordKind.Action, answer));
            return true;
        }
        state.Viewer.IsAnswered |= answer.Transaction != 0;
        Send(state.Id, answer);
        return true;
    }

    /// <summary>A client that could claim any tick could give its rows any key.</summary>
    private bool IsRecent(uint tick)
    {
        if (_transactor.Definition.Motion is not { } motion)
            return false;
        var clock = new MotionClock(motion.TickRateHz);
        var errorTicks = (long)(int)(tick - (uint)clock.TickAt(_transactor.HostTimeMs));
        return Math.Abs(errorTicks) <= clock.TickAt(SpawnKeys.TickErrorMsMax);
    }

    private void Charge(SessionState state)
    {
        var stepsMs = _transactor.Db.Meter.LastSteps * 1_000 / _transactor.Db.Meter.Budget.StepsMax;
        state.Throttle.Charge(_transactor.HostTimeMs, Math.Max(_transactor.PenaltyMs, stepsMs));
    }

    /// <summary>Charges a large return value to the player's budget for loading rows, unless that is in debt.</summary>
    private bool TryLoad(SessionState state, int bytes)
    {
        if (state.Viewer.Budget?.Loads.TryTake(0, _transactor.HostTimeMs) == false)
            return false;
        state.Viewer.Budget?.Loads.Charge(bytes);
        return true;
    }

    /// <summary>Answers a request again, unless it is new.</summary>
    private bool TryRepeat(SessionState state, uint request)
    {
        if (request > state.Request)
            return false;
        Repeated++;
        if (state.Find(request) is not { } known)
        {
            Refuse(state.Id, request, RefusalCode.Replayed, "too late; the outcome is not known");
        }
        else if (known.IsGiven)
        {
            state.Viewer.IsAnswered = true;
            Send(
                state.Id,
                !known.IsLarge || TryLoad(state, known.Value.Length) ? known : known with { Value = default }
            );
        }
        return true;
    }

    private ReducerDefinition? FindReducer(ReadOnlySpan<byte> utf8)
    {
        Span<char> name = stackalloc char[64];
        return utf8.Length <= name.Length && Encoding.UTF8.TryGetChars(utf8, name, out var length)
            ? _transactor.Definition.FindReducer(name[..length])
            : null;
    }

    /// <summary>Returns why a call may not run, or null. It runs none of the game's code.</summary>
    private (RefusalCode, string)? Check(ReducerDefinition? reducer, long sizeBytes)
    {
        if (reducer is null || reducer.IsInternal)
            return (RefusalCode.UnknownReducer, "no such reducer");
        if (sizeBytes > reducer.BytesMax)
        {
            var excess = WorldLimits.Excess(sizeBytes, reducer.BytesMax, "Reducer");
            return (RefusalCode.TooLarge, $"The arguments of {reducer.Name} take {excess}");
        }
        return _transactor.Journal.IsBehind ? (RefusalCode.Overloaded, "the journal cannot keep up") : null;
    }

    private void Refuse(ulong session, uint request, RefusalCode code, string text) =>
        Send(session, new Answer(request, 0, code, text, IsGiven: true));

    /// <summary>
    /// Encodes a <c>CallResult</c>. It allocates only for a value that is large, or the largest so far.
    /// </summary>
    private void Send(ulong session, in Answer answer)
    {
        // An answer without a value has no slot for one.
        var slots = answer.Value.IsEmpty ? 4 : 5;
        var text = answer.Text.Length > 200 ? answer.Text[..200] : answer.Text;
        var size = AnswerBytesMax + answer.Value.Length;
        var bytes = size > _answer.Length ? new byte[size] : _answer;
        if (!answer.IsLarge)
            _answer = bytes;
        var writer = new FlatWriter(bytes);
        var table = writer.BeginTable(slots, true);
        writer.Add(table, slots, 1, answer.Transaction);
        writer.Add(table, slots, 0, answer.Request);
        var textAt = text.Length == 0 ? 0 : writer.AddOffset(table, slots, 3);
        var valueAt = answer.Value.IsEmpty ? 0 : writer.AddOffset(table, slots, 4);
        writer.Add(table, slots, 2, answer.Code);
        writer.EndTable(table, slots);
        writer.Patch(0, table);
        if (text.Length > 0)
            writer.String(textAt, text);
        if (!answer.Value.IsEmpty)
            writer.Bytes(valueAt, answer.Value.Span);
        _output.Send(session, Kind.CallResult, bytes.AsSpan(0, writer.Length));
    }
}
