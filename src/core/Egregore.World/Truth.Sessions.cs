using System.ComponentModel;
using Egregore.Wire;
using Egregore.World.Feeds;
using Egregore.World.Journal;

namespace Egregore.World;

/// <content>Sessions, subscriptions and the tick.</content>
public sealed partial class Truth
{
    // A client's area is two cells larger than its view, and follows when the player has moved as far.
    private const int ViewSlackCells = 4;

    private readonly List<RowChange> _inFlight = [];

    /// <summary>
    /// Opens a session for a peer whose identity the host has proved, or resumes one of the same peer. With
    /// <paramref name="session"/> 0, or one that has ended or is another's, a new one begins. If the peer still has an
    /// earlier one, the new one takes its place, and no reducer runs. Subscriptions of a resumed session go on: what it
    /// missed since <paramref name="lastTransaction"/> comes as one batch with the next <see cref="Flush"/>.
    /// </summary>
    /// <remarks>A new session costs a look at all sessions, at most <see cref="TruthOptions.SessionsMax"/>.</remarks>
    public SessionOpening Open(PeerId peer, ulong session, ulong lastTransaction, long nowMs) =>
        Open(peer, session, lastTransaction, join: null, nowMs);

    /// <summary>The same, but a peer without a session joins by the given call, if there is one.</summary>
    internal SessionOpening Open(PeerId peer, ulong session, ulong lastTransaction, ReducerCall? join, long nowMs)
    {
        Advance(nowMs);
        if (session != 0 && _sessions.TryGetValue(session, out var known) && known.Peer == peer && !known.HasEnded)
        {
            _disconnected.Remove(known);
            known.DisconnectedMs = null;
            var resumed = known.HasFeed;
            if (resumed)
            {
                Publisher.Resume(known.Feed, lastTransaction);
            }
            else
            {
                known.HasFeed = true;
                _publisher.Add(known.Feed);
            }
            return new SessionOpening(RefusalCode.None, "", session, SameSession: true, resumed)
            {
                CameMs = known.CameMs + LagMs,
            };
        }
        if (_sessions.Count >= _options.SessionsMax)
        {
            return new SessionOpening(RefusalCode.Overloaded, "the world is full", 0, false, false);
        }
        var earlier = FindSession(peer);
        if (earlier is not null)
        {
            Disconnected(earlier.Id, nowMs);
            End(earlier, isReplaced: true);
        }
        if (!TryEndOthers(peer))
        {
            return new SessionOpening(
                RefusalCode.StorageUnavailable,
                "the last session could not end",
                0,
                false,
                false
            );
        }
        var id = NewSessionId();
        var reducer =
            earlier is not null ? null
            : join is { } call ? Definition.FindReducer(call.Reducer)
            : Definition.OnConnect;
        var bytes = reducer is null ? default : join.GetValueOrDefault().Arguments.Span;
        var outcome = Execute(
            new Call(RecordKind.Connect, reducer, reducer?.ReadArguments(bytes) ?? "")
            {
                Sender = peer,
                Session = id,
                ArgumentBytes = bytes,
            }
        );
        if (outcome.Code != RefusalCode.None)
        {
            return new SessionOpening(outcome.Code, outcome.Text, 0, false, false) { Beyond = _beyond };
        }
        var feed = new SessionFeed(id, peer) { OpenedAt = outcome.Transaction, SentTransaction = DurableTransaction };
        var state = new SessionState(id, peer, feed) { HasFeed = true };
        _sessions.Add(id, state);
        _publisher.Add(state.Feed);
        _open.Answers.Add(new PendingAnswer(state, RecordKind.Connect, 0, default));
        return new SessionOpening(RefusalCode.None, "", id, false, false) { Replaces = earlier?.Id ?? 0 };
    }

    /// <summary>
    /// The session's connection is gone; it may be resumed for <see cref="TruthOptions.ResumeWithinMs"/>.
    /// </summary>
    public void Disconnected(ulong session, long nowMs)
    {
        Advance(nowMs);
        if (_sessions.TryGetValue(session, out var state) && state.DisconnectedMs is null)
        {
            state.DisconnectedMs = WorldTimeMs;
            state.Feed.Connected = false;
            state.Feed.ResumeFrom = null;
            _disconnected.Add(state);
        }
    }

    /// <summary>
    /// The session's owner is done with it: it disconnects for good at once, in a transaction of its own. One that is
    /// not there, or has ended, is left as it is.
    /// </summary>
    public void End(ulong session, long nowMs)
    {
        Advance(nowMs);
        if (_sessions.TryGetValue(session, out var state))
        {
            EndForGood(state);
        }
    }

    /// <summary>
    /// Starts the time to resume for the sessions that came from the journal. Without this call, it starts at the first
    /// <see cref="Tick"/>.
    /// </summary>
    /// <param name="sinceMs">Since when their players could have reconnected.</param>
    public void AwaitResume(long sinceMs)
    {
        Advance(sinceMs);
        foreach (var state in _disconnected)
        {
            state.DisconnectedMs ??= WorldTimeMs;
        }
    }

    /// <summary>The name of the reducer that is running, or null. Any thread may read it, for diagnostics.</summary>
    public string? RunningReducer => _context.Running?.Name;

    /// <summary>Whose session it is, or null when there is none or it has ended.</summary>
    public PeerId? PeerOf(ulong session) =>
        _sessions.TryGetValue(session, out var state) && !state.HasEnded ? state.Peer : null;

    /// <summary>The sessions, including those whose end is being written.</summary>
    internal Dictionary<ulong, SessionState>.ValueCollection Sessions => _sessions.Values;

    /// <summary>A peer's session that has not ended, or null. It costs a look at all sessions.</summary>
    internal SessionState? FindSession(PeerId peer) =>
        _sessions.Values.FirstOrDefault(state => state.Peer == peer && !state.HasEnded);

    /// <summary>
    /// The rows of a table that a session has subscribed to and may see, by rising key, including changes that are not
    /// durable yet. Read them before the next transaction. None for an unknown session or table.
    /// </summary>
    public IEnumerable<object> RowsSeenBy(ulong session, string table) =>
        _sessions.TryGetValue(session, out var state) ? _publisher.Find(table)?.RowsSeenBy(state.Feed) ?? [] : [];

    /// <summary>
    /// A Subscribe's bytes. First rows, or the difference for an area that moved, come with the next
    /// <see cref="Flush"/>. Anything but None is also sent as a Refusal that names the subscription.
    /// </summary>
    public RefusalCode Subscribe(ulong session, ReadOnlySpan<byte> subscribe)
    {
        if (!_sessions.TryGetValue(session, out var state) || state.HasEnded)
        {
            return RefusalCode.Unauthenticated;
        }
        var code = TrySubscribe(state, subscribe, out var id, out var text);
        if (code != RefusalCode.None)
        {
            Counters.Refused++;
            _output.Send(
                session,
                Kind.Refusal,
                new Refusal
                {
                    Code = code,
                    Text = text,
                    Subscription = id,
                }.ToArray()
            );
        }
        return code;
    }

    /// <summary>Runs the scheduled calls and loops that are due, and ends sessions that were not resumed.</summary>
    public void Tick(long nowMs)
    {
        _scheduledLeft = _options.ScheduledPerTickMax;
        RunPostponed();
        RunDue(nowMs);
        for (var i = 0; i < _disconnected.Count; i++)
        {
            var state = _disconnected[i];
            state.DisconnectedMs ??= WorldTimeMs;
            if (!state.Ending && (state.HasEnded || WorldTimeMs - state.DisconnectedMs >= _options.ResumeWithinMs))
            {
                End(state);
            }
        }
    }

    /// <summary>
    /// Sends what became durable since the last flush to its subscribers, one batch a session. Once a tick.
    /// </summary>
    public void Flush()
    {
        Db.Shared?.Update();
        _inFlight.Clear();
        if (_writing is not null)
        {
            _inFlight.AddRange(_writing.Changes);
        }
        _inFlight.AddRange(_open.Changes);
        _publisher.Flush(DurableTransaction, _inFlight, WorldTimeMs);
        _inFlight.Clear();
        SendEvents();
    }

    /// <summary>Makes an open session pay for its subscriptions and catch-ups.</summary>
    internal void SetBudget(ulong session, SubscriptionBudget budget) => _sessions[session].Feed.Budget = budget;

    /// <summary>Sends each session only the rows within so many cells of its player or camera.</summary>
    internal void BoundViews(int cells)
    {
        if (Definition.Tables.Any(table => table.HasCells))
        {
            _publisher.ViewOf = peer =>
                ViewpointOf(peer) is { } position
                    ? CellRange.Around(Cell.Of(position, States.Rules.IsFlat), cells + ViewSlackCells)
                    : null;
        }
    }

    private void RunScheduled(ScheduledCall call)
    {
        var id = new ScheduledId(call.At, call.Id);
        var reducer = Definition.FindReducer(call.Reducer);
        var arguments = reducer?.ReadArguments(call.Arguments.Span);
        if (reducer is not null && arguments is not null)
        {
            var outcome = Execute(
                new Call(RecordKind.Scheduled, reducer, arguments)
                {
                    Scheduled = id,
                    ArgumentBytes = call.Arguments.Span,
                }
            );
            if (outcome.Code == RefusalCode.StorageUnavailable)
            {
                // It has to change shared rows. It stays first in line, and the next tick tries again.
                _scheduledLeft = 0;
            }
            if (outcome.Code is RefusalCode.None or RefusalCode.StorageUnavailable)
            {
                return;
            }
            _scheduledThrottle.Charge(WorldTimeMs, _penaltyMs);
            if (outcome.Code == RefusalCode.Rejected)
            {
                _output.ReducerRejected(call.Reducer, outcome.Text);
            }
        }
        // A call that is refused (or whose reducer this version lacks) is taken off the list all the same.
        Execute(new Call(RecordKind.Scheduled, null, "") { Scheduled = id });
    }

    private bool TryEndOthers(PeerId peer)
    {
        var haveEnded = true;
        foreach (var other in _sessions.Values)
        {
            if (other.Peer == peer)
            {
                EndForGood(other);
                haveEnded &= other.Ending;
            }
        }
        return haveEnded;
    }

    private void EndForGood(SessionState state)
    {
        if (state.DisconnectedMs is null)
        {
            Disconnected(state.Id, WorldTimeMs);
        }
        state.HasEnded = true;
        if (!state.Ending)
        {
            End(state);
        }
    }

    private void End(SessionState state, bool isReplaced = false)
    {
        // The player's waiting hooks come before OnLeave.
        var outcome =
            isReplaced ? Disconnect(null)
            : _postponedBySender.ContainsKey(state.Peer) ? new CallOutcome(RefusalCode.StorageUnavailable, "", 0)
            : Disconnect(Definition.OnDisconnect);
        if (outcome.Code == RefusalCode.StorageUnavailable)
        {
            // It has to change shared rows, and the next tick tries again.
            state.HasEnded = true;
            return;
        }
        if (outcome.Code == RefusalCode.Rejected)
        {
            _output.ReducerRejected("OnLeave", outcome.Text);
        }
        // The game's reducer failed: the session ends without it.
        if (
            outcome.Code != RefusalCode.None
            && Disconnect(Definition.FindReducer(WorldBuilder.ForgetName)).Code != RefusalCode.None
        )
        {
            Disconnect(null);
        }
        state.Ending = true;
        state.HasEnded = true;
        // If its successor cannot be stored, a replaced session goes on, like one that could not depart.
        var kind = isReplaced ? RecordKind.Departed : RecordKind.Disconnect;
        _open.Answers.Add(new PendingAnswer(state, kind, 0, default));

        CallOutcome Disconnect(ReducerDefinition? reducer) =>
            Execute(new Call(RecordKind.Disconnect, reducer, "") { Sender = state.Peer, Session = state.Id });
    }

    private void Remove(SessionState state)
    {
        _sessions.Remove(state.Id);
        _disconnected.Remove(state);
        _publisher.Remove(state.Feed);
    }

    private ulong NewSessionId()
    {
        ulong id;
        do
        {
            id = _random.NextId();
        } while (id == 0 || _sessions.ContainsKey(id));
        return id;
    }

    private RefusalCode TrySubscribe(SessionState state, ReadOnlySpan<byte> subscribe, out uint id, out string text)
    {
        var error = SubscribeView.TryRead(subscribe, out var view);
        id = error == VerifyError.None ? view.Id : 0;
        if (error != VerifyError.None || view.Id is 0 or > ushort.MaxValue)
        {
            text = error == VerifyError.None ? "subscription ids are 1 to 65535" : $"no subscription: {error}";
            return RefusalCode.Malformed;
        }
        var feed = _publisher.Find(view.TableName);
        if (feed is null)
        {
            text = "no such table";
            return RefusalCode.UnknownTarget;
        }
        text = "";
        if (view.Cancel)
        {
            Publisher.Subscribe(state.Feed, view.Id, feed, null);
            return RefusalCode.None;
        }
        if (view.Area && view.Radius > _options.RadiusMax)
        {
            text = $"an area's radius is at most {_options.RadiusMax} cells";
            return RefusalCode.TooLarge;
        }
        if (feed.Definition.HasCells && !view.Area && view.Index.Length > 0 && _publisher.ViewOf is not null)
        {
            text = $"table {feed.Definition.Name} has cells: subscribe to an area, not to an index";
            return RefusalCode.BadArguments;
        }
        var subscription = id;
        if (
            state.Feed.Find(view.Id) is null
            && !state.Feed.Pending.Exists(pending => pending.Id == subscription)
            && state.Feed.Subscriptions.Count + state.Feed.Pending.Count >= _options.SubscriptionsPerSessionMax
        )
        {
            text = $"a session has at most {_options.SubscriptionsPerSessionMax} subscriptions";
            return RefusalCode.Overloaded;
        }
        var request = new SubscribeRequest
        {
            Index = view.Index,
            Key = view.Key,
            IsArea = view.Area,
            Center = new Cell(view.CellX, view.CellZ),
            Radius = view.Radius,
        };
        var filter = feed.ParseFilter(request, out text);
        if (filter is null)
        {
            return RefusalCode.BadArguments;
        }
        if (view.RowSchema == feed.Definition.Schema.Hash)
        {
            state.Feed.Patched.Add(feed);
        }
        else if (state.Feed.Patched.Remove(feed))
        {
            state.Feed.Unread.Add(feed);
        }
        Publisher.Subscribe(state.Feed, view.Id, feed, filter);
        return RefusalCode.None;
    }
}

/// <summary>What opening a session gave.</summary>
/// <param name="Code">None, or why there is no session.</param>
/// <param name="Text">The reason.</param>
/// <param name="Session">Its number.</param>
/// <param name="SameSession">Whether it is the session asked for: what the client has no answer for may be sent again,
/// and is not run twice.</param>
/// <param name="Resumed">Whether subscriptions go on as before; else the client subscribes anew.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct SessionOpening(
    RefusalCode Code,
    string Text,
    ulong Session,
    bool SameSession,
    bool Resumed
)
{
    /// <summary>When its player came from another zone, on the host's clock; null: it began here.</summary>
    public long? CameMs { get; init; }

    /// <summary>The peer's earlier session, whose place this one takes; 0: none.</summary>
    public ulong Replaces { get; init; }

    /// <summary>The zone in which the game wanted to write for a player who joins; null: in no other.</summary>
    public Zones.ZoneId? Beyond { get; init; }
}
