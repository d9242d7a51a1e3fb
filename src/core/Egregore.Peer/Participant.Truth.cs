using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Peer;

/// <summary>Where a participant stands with truth.</summary>
public enum TruthState : byte
{
    /// <summary>No socket: what truth decides waits.</summary>
    Down = 0,

    /// <summary>The socket is open, the ticket on its way.</summary>
    Greeting = 1,

    /// <summary>The session lives.</summary>
    Live = 2,

    /// <summary>
    /// Truth refused, or the session goes on elsewhere; <see cref="Participant.TruthRefusal"/> says why. Trying again
    /// is for a person to decide.
    /// </summary>
    Refused = 3,
}

/// <summary>Where a session goes on.</summary>
public sealed class NextTruth
{
    private readonly string[] _parts;

    internal NextTruth(string text) => _parts = text.Split(' ');

    /// <summary>The path of the WebSocket there.</summary>
    public string Path => "/ws" + _parts[0];

    /// <summary>Good there, once and soon; null: the host has to get one.</summary>
    public string? Ticket => _parts.Length > 1 ? _parts[1] : null;

    /// <summary>The address of the server; empty: the same as before.</summary>
    public string Node => _parts.Length > 2 ? _parts[2] : "";
}

// The session with truth: greeting, resuming, actions, deltas, crowd frames, pings, and relay for the mesh.
public sealed partial class Participant
{
    private const int PingsKept = 8;

    /// <summary>Of the time between two ticks, so much counts as silence.</summary>
    private const int ListenMsMax = 1_000;

    private readonly List<PeerId> _relaysToOpen = [];
    private readonly Dictionary<ushort, PeerId> _handles = [];

    // Subscriptions that wait for their turn, in order. Those of a reconnect have the id 0.
    private readonly List<(uint Id, byte[] Payload)> _subscribes = [];
    private TokenBucket _subscribeRate;
    private TokenBucket _callRate;
    private TokenBucket _callBytes;
    private int _callsPerSecond;
    private uint _truthSequence;
    private uint _ping;
    private long _pingAtMs;
    private long _listenedAtMs;
    private long _silenceMs;
    private bool _isPingOpen;

    // Truth has dropped a message unread, which may have been an action or a subscription.
    private bool _hasDropped;
    private double _rttMs = -1;

    // The last message, if it was a refusal: truth says why before it closes.
    private Refusal? _lastWord;
    private Refusal? _ahead;

    /// <summary>Where the session stands.</summary>
    public TruthState TruthState { get; private set; }

    /// <summary>The session lives.</summary>
    public bool TruthLive => TruthState == TruthState.Live;

    /// <summary>Why there is no session, as truth said it; null: truth did not answer, or there is one.</summary>
    public Refusal? TruthRefusal { get; private set; }

    /// <summary>
    /// Where the session goes on, since its player has crossed a border inside the world; null: where it was. The host
    /// connects there at once.
    /// </summary>
    public NextTruth? TruthMoved =>
        TruthRefusal is { Code: RefusalCode.Moved } moved ? new NextTruth(moved.Text) : null;

    /// <summary>
    /// Where the session may go on soon, once for each time that truth announced it; else null. The host may open a
    /// socket there, and say hello on it after <see cref="TruthMoved"/>.
    /// </summary>
    public NextTruth? TakeTruthAhead()
    {
        (var ahead, _ahead) = (_ahead, null);
        return ahead is null ? null : new NextTruth(ahead.Text);
    }

    /// <summary>The session's number; 0 before the first welcome.</summary>
    public ulong Session { get; private set; }

    /// <summary>Who decides reflexes in this world.</summary>
    public AuthorityMode Authority { get; private set; } = AuthorityMode.Hybrid;

    /// <summary>The world's seed, from truth's welcome.</summary>
    public ulong Seed { get; private set; }

    /// <summary>
    /// Truth has said nothing for <see cref="ParticipantOptions.TruthSilenceMs"/> although it was asked: the socket is
    /// open, but nobody serves it. The host closes it and connects anew.
    /// </summary>
    public bool IsTruthSilent =>
        TruthState is TruthState.Live or TruthState.Greeting && _silenceMs >= _options.TruthSilenceMs;

    /// <summary>Truth's clock minus the host's, milliseconds.</summary>
    public long TruthOffsetMs
    {
        get => _mesh.TimeOffsetMs;
        private set => _mesh.TimeOffsetMs = value;
    }

    /// <summary>Round trip to truth, smoothed, milliseconds; -1 before the first answer.</summary>
    public double TruthRttMs => _rttMs;

    /// <summary>Raised when a session lives, new or resumed; subscribe here.</summary>
    public event Action<Welcome>? Welcomed;

    /// <summary>
    /// Raised before <see cref="Welcomed"/>, and whenever logins are renewed: servers for direct links from now on.
    /// </summary>
    public event Action<IceServers>? IceServersTold;

    /// <summary>Raised when truth found a state against the rules: the last good one, from which to go on.</summary>
    public event Action<ReadOnlyMemory<byte>>? Corrected;

    /// <summary>Raised when truth refuses something that is no action: a rate, a message, a state.</summary>
    public event Action<Refusal>? RefusedByTruth;

    /// <summary>
    /// Asks truth to run a reducer; a predicted one shows in <see cref="Cache"/> at once. Without a session it waits
    /// and is sent when there is one.
    /// </summary>
    /// <returns>False when too many actions wait already.</returns>
    public bool Act<TArgs>(string reducer, TArgs arguments, long nowMs)
        where TArgs : class, IFlatTable<TArgs> =>
        Send(Cache.Act(reducer, arguments, nowMs + TruthOffsetMs, _reflexTick)) != 0;

    /// <summary>The same for a call that the build made for the game, or whose arguments are bytes already.</summary>
    /// <returns>The request's number, which <see cref="ClientCache.Settled"/> names; 0: too many wait.</returns>
    /// <exception cref="ArgumentException">The game has no such reducer with such arguments.</exception>
    public uint Act(ReducerCall call, long nowMs) => Send(Cache.Act(call, nowMs + TruthOffsetMs, _reflexTick));

    private uint Send(ActionRequest? action)
    {
        SendPaced(_output.NowMs);
        return action?.Request ?? 0;
    }

    /// <summary>
    /// The server lets two seconds' worth of calls pass at once. With one second's worth as the burst and as many in
    /// flight, no delay on the way can make more than that arrive together.
    /// </summary>
    private void SendPaced(long nowMs)
    {
        while (TruthLive && _subscribes.Count > 0 && _subscribeRate.TryTake(1, nowMs))
        {
            SendToTruth(Kind.Subscribe, _subscribes[0].Payload);
            _subscribes.RemoveAt(0);
        }

        while (TruthLive && Cache.NextToSend(_callsPerSecond, ref _callRate, ref _callBytes, nowMs) is { } action)
            SendToTruth(Kind.Action, Encode(action));
    }

    /// <summary>Raised with a part of a picture that was asked for.</summary>
    public event Action<PhotoTile>? PhotoTileCame;

    /// <summary>Raised with how far a picture is, and when it has ended.</summary>
    public event Action<PhotoState>? PhotoChanged;

    /// <summary>
    /// Asks truth for a traced picture, or takes one back. Not kept over reconnects: truth gives up a picture with the
    /// connection.
    /// </summary>
    /// <returns>False without a session.</returns>
    public bool AskPhoto(PhotoRequest request)
    {
        if (TruthLive)
            SendToTruth(Kind.PhotoRequest, Encode(request));
        return TruthLive;
    }

    /// <summary>Subscribes to rows; kept over reconnects. The same id again replaces it.</summary>
    public void Subscribe(Subscribe subscription) => Send(Cache.Subscribed(subscription));

    private void Send(Subscribe subscription)
    {
        _subscribes.RemoveAll(waiting => waiting.Id == subscription.Id);
        _subscribes.Add((subscription.Id, Encode(subscription)));
        SendPaced(_output.NowMs);
    }

    /// <summary>Ends the session for a reason that another attempt would meet again.</summary>
    internal void GiveUp(RefusalCode code, string text)
    {
        Leave(_output.NowMs);
        TruthState = TruthState.Refused;
        TruthRefusal = new Refusal { Code = code, Text = text };
    }

    /// <summary>The socket to truth is open; the ticket goes in the first message.</summary>
    public void TruthOpened(string ticket, long nowMs)
    {
        _output.NowMs = nowMs;
        TruthState = TruthState.Greeting;
        // A hello asks for an answer, as a ping does.
        (_isPingOpen, _listenedAtMs) = (true, nowMs);
        _silenceMs = 0;
        _truthSequence = 0;
        SaltWith(ticket);
        _rttMs = -1;
        SendToTruth(
            Kind.Hello,
            Encode(
                new Hello
                {
                    Ticket = ticket,
                    Protocol = 1,
                    Game = $"{World.Name}/{World.Version}",
                    Session = Session,
                    LastTransaction = Cache.Transaction,
                    Name = Name,
                    Motion = _rules.Fingerprint,
                    Schemas = _options.Schemas,
                }
            )
        );
    }

    /// <summary>
    /// The host could not connect: truth's server refused it a ticket or the socket, or, with null, did not answer.
    /// </summary>
    public void TruthMissed(Refusal? refusal)
    {
        // Who said that it stops is not expected to answer.
        if (refusal is null && TruthRefusal?.Code == RefusalCode.Stopping)
            return;
        TruthRefusal = refusal;
        if (refusal is not null && IsFinal(refusal.Code))
            TruthState = TruthState.Refused;
    }

    /// <summary>
    /// Goodbye to all: links close, and truth ends the session at once and not after the time in which it might be
    /// resumed. The host closes the socket when what was sent is out; the next session is a new one.
    /// </summary>
    /// <param name="nowMs">Now.</param>
    /// <param name="mayReturn">True: a room holds the player's seat, because the page may be reloading.</param>
    public void Leave(long nowMs, bool mayReturn = false)
    {
        _output.NowMs = nowMs;
        _mesh.Leave(nowMs);
        // The next session begins at the last place that truth was told.
        if (TruthLive && _toldTruth is not null)
            SendToTruth(Kind.Reflex, _reflexTick, _signedState);
        if (TruthLive)
            SendToTruth(Kind.PeerLeave, Encode(new PeerLeave { Peer = Self, Reason = mayReturn ? "reload" : "" }));
        Session = 0;
    }

    /// <summary>The socket to truth closed. Links stay; actions wait.</summary>
    public void TruthClosed(long nowMs)
    {
        _output.NowMs = nowMs;
        _gathered = 0;
        if (TruthLive)
            TruthRefusal = _lastWord;
        if (TruthState != TruthState.Refused)
            TruthState = TruthState.Down;
        LoseSight(nowMs);
        Span<LinkStats> links = stackalloc LinkStats[32];
        var count = _mesh.CopyLinks(links);
        foreach (ref readonly var link in links[..count])
        {
            if (link.Kind == LinkKind.Relay)
                _mesh.LinkClosed(link.Peer, LinkKind.Relay, nowMs);
        }
    }

    /// <summary>One message from truth's socket.</summary>
    public void ReceiveTruth(ReadOnlySpan<byte> message, long nowMs)
    {
        _output.NowMs = nowMs;
        Stats.TruthBytesIn += message.Length;
        if (EnvelopeCodec.TryRead(message, out var view) != VerifyError.None)
        {
            Stats.TruthRefused++;
            return;
        }

        if (view.Header.Kind != Kind.Batch)
        {
            ReceiveTruth(view, message, nowMs);
            return;
        }

        var batch = new BatchReader(view.Payload);
        while (batch.TryNext(out var inner))
        {
            if (EnvelopeCodec.TryRead(inner, out var part) == VerifyError.None && part.Header.Kind != Kind.Batch)
                ReceiveTruth(part, inner, nowMs);
            else
                Stats.TruthRefused++;
        }
    }

    private void ReceiveTruth(in EnvelopeView view, ReadOnlySpan<byte> raw, long nowMs)
    {
        _lastWord = null;
        _isPingOpen = false;
        _silenceMs = 0;
        var payload = view.Payload;
        // What a peer says through truth names the peer; truth stamped it.
        if (view.HasSender && view.Sender != Self)
        {
            ReceiveRelayed(view, raw, nowMs);
            return;
        }

        var error = view.Header.Kind switch
        {
            Kind.Welcome => Welcome.TryRead(payload, out var welcome) is var e && welcome is not null
                ? Greeted(welcome, nowMs)
                : e,
            Kind.Refusal => Refusal.TryRead(payload, out var refusal) is var e && refusal is not null
                ? Refused(refusal, nowMs)
                : e,
            Kind.ActionResult or Kind.Delta => ReceiveRows(view.Header.Kind, payload) == RefusalCode.None
                ? VerifyError.None
                : VerifyError.VectorOutOfBounds,
            Kind.Pong => Pong.TryRead(payload, out var pong) is var e && pong is not null ? Ponged(pong, nowMs) : e,
            Kind.Neighbours => Wire.Neighbours.TryRead(payload, out var near) is var e && near is not null
                ? Near(near, nowMs)
                : e,
            Kind.Crowd => ReceiveCrowd(payload, nowMs),
            Kind.IceServers => IceServers.TryRead(payload, out var ice) is var e && ice is not null
                ? Told(IceServersTold, ice)
                : e,
            Kind.Attend => AttendView.TryRead(payload, out var wish) is var e && e == VerifyError.None
                ? Attended(wish)
                : e,
            Kind.Witnesses => Witnesses.TryRead(payload, out var drawn) is var e && drawn is not null
                ? Drawn(drawn)
                : e,
            Kind.AccountRequest => AccountRequestView.TryRead(payload, out var request) is var e
            && e == VerifyError.None
                ? Examined(request.Tick)
                : e,
            Kind.Vote => VoteView.TryRead(payload, out var question) is var e && e == VerifyError.None
                ? Asked(question)
                : e,
            Kind.Trust => TrustSnapshot.TryRead(payload, out _trust),
            Kind.PhotoTile => PhotoTile.TryRead(payload, out var tile) is var e && tile is not null
                ? Told(PhotoTileCame, tile)
                : e,
            Kind.PhotoState => PhotoState.TryRead(payload, out var state) is var e && state is not null
                ? Told(PhotoChanged, state)
                : e,
            Kind.Reflex when payload.Length == _rules.StateSizeBytes => Correct(payload),
            _ => VerifyError.UnknownUnionType,
        };
        if (error != VerifyError.None)
            Stats.TruthRefused++;
    }

    private RefusalCode ReceiveRows(Kind kind, ReadOnlySpan<byte> payload)
    {
        var code = Cache.Receive(kind, payload);
        if (code is RefusalCode.TooLarge or RefusalCode.Overloaded)
        {
            GiveUp(
                RefusalCode.TooLarge,
                $"The world has more rows than this client can hold ({_options.Cache.RowsMax} rows, or "
                    + $"{_options.Cache.BatchBytesMax >> 20} MiB)."
            );
        }

        foreach (var subscription in Cache.TakeAgain())
            Send(subscription);
        return code;
    }

    private void ReceiveRelayed(in EnvelopeView view, ReadOnlySpan<byte> raw, long nowMs)
    {
        var from = view.Sender;
        if (!_relayed.Admits(from, view.Payload.Length, nowMs))
        {
            Stats.RelayedRefused++;
            return;
        }

        if (view.Header.Kind == Kind.Signal)
        {
            if (Signal.TryRead(view.Payload, out var signal) == VerifyError.None)
                ReceiveSignal(from, signal!, byTruth: true, nowMs);
            else
                Stats.SignalsRefused++;
            return;
        }

        if (!_mesh.IsLinked(from) && !_mesh.LinkOpened(from, LinkKind.Relay, nowMs))
        {
            // Otherwise it would go on for as long as a silent link lasts.
            SendSignal(from, new Signal { Type = SignalType.Bye, Data = NoRoom }, byTruth: true, nowMs);
            return;
        }

        // Most of what comes ends here, and the mesh takes it as it is: its sender is the other end of the link, its
        // target this peer.
        if (view.Header.Kind is Kind.Reflex or Kind.Heartbeat)
        {
            _mesh.Receive(from, raw, nowMs);
            return;
        }

        // What may be passed on is what a direct link would have brought: the sender is the other end of the link, and
        // nobody is the target.
        var header = view.Header;
        var length = EnvelopeCodec.Write(
            _scratch,
            header.Kind,
            header.Sequence,
            view.Payload,
            header.Ttl,
            time: view.Time,
            signature: view.Signature
        );
        _mesh.Receive(from, _scratch.AsSpan(0, length).ToArray(), nowMs);
    }

    private VerifyError Greeted(Welcome welcome, long nowMs)
    {
        TruthState = TruthState.Live;
        TruthRefusal = null;
        var sameSession = Session != 0 && Session == welcome.Session;
        Session = welcome.Session;
        Authority = welcome.Authority;
        Seed = welcome.Seed;
        _callsPerSecond = welcome.CallsPerSecond == 0 ? ushort.MaxValue : welcome.CallsPerSecond;
        _callRate = new TokenBucket(_callsPerSecond, _callsPerSecond, nowMs);
        var (messages, bytes) = (LimitOf(welcome.MessagesPerSecond), LimitOf(welcome.BytesPerSecond));
        _subscribeRate = new TokenBucket(Math.Max(1, messages / 4), Math.Max(1, messages / 2), nowMs);
        _callBytes = new TokenBucket(Math.Max(1, bytes / 4), bytes, nowMs);
        Cache.ArgumentBytesMax = Math.Min(LimitOf(welcome.ArgumentBytesMax), ProtocolLimits.MessageBytesMax - 1_024);
        TruthOffsetMs = (long)welcome.Time - nowMs;
        _pingAtMs = 0;
        _toldTruth = null;
        // Handles are of a connection; peers use the old ones until there are new ones.
        LoseSight(nowMs);
        _handles.Clear();
        _crowdId = welcome.Crowd;
        _witnesses = null;
        foreach (var neighbour in _order)
            neighbour.Handle = 0;
        _subscribes.Clear();
        foreach (var (_, payload) in Cache.Connected(sameSession, welcome.Resumed))
            _subscribes.Add((0, payload));
        SendPaced(nowMs);
        AskForTrust();
        IceServersTold?.Invoke(
            new IceServers
            {
                Urls = welcome.IceServers,
                TurnUsername = welcome.TurnUsername,
                TurnPassword = welcome.TurnPassword,
            }
        );
        Welcomed?.Invoke(welcome);
        return VerifyError.None;
    }

    private static int LimitOf(uint told) => told is 0 or > int.MaxValue ? int.MaxValue : (int)told;

    private static VerifyError Told<T>(Action<T>? listener, T what)
    {
        listener?.Invoke(what);
        return VerifyError.None;
    }

    private VerifyError Correct(ReadOnlySpan<byte> state)
    {
        Stats.Corrections++;
        Cache.States.Set(Self, state);
        Corrected?.Invoke(state.ToArray());
        return VerifyError.None;
    }

    private VerifyError Refused(Refusal refusal, long nowMs)
    {
        // The first final reason stands.
        if (TruthState == TruthState.Refused)
            return VerifyError.None;
        if (refusal is { Code: RefusalCode.UnknownTarget, Target: { } gone })
        {
            // Whoever left truth and has no direct link to us is no longer near.
            _mesh.LinkClosed(gone, LinkKind.Relay, nowMs);
            _mesh.ConnectFailed(gone, nowMs, refused: true);
            if (!IsDirect(gone) && FindNeighbour(gone) is { } neighbour)
                Forget(neighbour);
            return VerifyError.None;
        }

        if (refusal is { Code: RefusalCode.Removed, Target: { } removed } && removed != Self)
        {
            Shun(removed, nowMs);
            return VerifyError.None;
        }

        if (!TruthLive || refusal.Code is RefusalCode.Replaced or RefusalCode.Removed)
        {
            TruthState = TruthState.Down;
            TruthMissed(refusal);
            return VerifyError.None;
        }

        if (refusal is { Code: RefusalCode.Moved, Sequence: 1 })
        {
            _ahead = refusal;
            return VerifyError.None;
        }

        _lastWord = refusal;
        if (refusal.Code is RefusalCode.Stopping or RefusalCode.Moved)
            return VerifyError.None;
        _hasDropped |= refusal is { Code: RefusalCode.RateLimited or RefusalCode.Overloaded, Target: null };
        if (refusal.Subscription != 0)
            Cache.SubscriptionRefused(refusal.Subscription);
        RefusedByTruth?.Invoke(refusal);
        return VerifyError.None;
    }

    /// <summary>
    /// Whether another attempt would end the same way, or would take the session from whoever has it now. A ticket that
    /// ran out on the way, a full world or a rate pass.
    /// </summary>
    private static bool IsFinal(RefusalCode code) =>
        code
            is RefusalCode.VersionMismatch
                or RefusalCode.Forbidden
                or RefusalCode.Rejected
                or RefusalCode.Internal
                or RefusalCode.Replaced
                or RefusalCode.Removed;

    private VerifyError Ponged(Pong pong, long nowMs)
    {
        if (pong.Id == 0 || pong.Id > _ping || _ping - pong.Id >= PingsKept || pong.Sent > (ulong)nowMs)
            return VerifyError.None;
        var rtt = Math.Max(0, nowMs - (long)pong.Sent - pong.WaitedMs);
        _rttMs = _rttMs < 0 ? rtt : _rttMs + ((rtt - _rttMs) / 4);
        TruthOffsetMs = (long)pong.Received - (long)pong.Sent - (rtt / 2);
        return VerifyError.None;
    }

    private VerifyError Near(Wire.Neighbours near, long nowMs)
    {
        foreach (var handle in near.Left)
        {
            if (_handles.Remove(handle, out var peer) && FindNeighbour(peer) is { } neighbour)
            {
                neighbour.Handle = 0;
                neighbour.IsInSight = false;
                // Nobody else would say where it is now.
                if (!_mesh.IsLinked(peer))
                    Forget(neighbour);
            }

            _crowdReader.Forget(handle);
        }

        foreach (var one in near.Peers)
        {
            if (one.Peer == Self)
                continue;
            if (one.Handle != 0)
                _handles[one.Handle] = one.Peer;
            // Whoever truth lets in again has done their time.
            _removed.Remove(one.Peer);
            if (MeetNeighbour(one.Peer, nowMs) is not { } neighbour)
                break;
            neighbour.Name = one.Name;
            neighbour.Handle = one.Handle;
            neighbour.IsInSight = one.Handle != 0;
            neighbour.SightedMs = nowMs;
            Introduced(neighbour, one, nowMs);
            if (Authority != AuthorityMode.Server)
                _mesh.AddKnownPeer(one.Peer, one.Name, new MeshPosition(one.X, one.Y, one.Z), nowMs);
        }

        return VerifyError.None;
    }

    /// <summary>
    /// Only time in which this participant ran counts: after a machine's sleep, what truth said is still on its way.
    /// </summary>
    private void Listen(long nowMs)
    {
        if (_isPingOpen)
            _silenceMs += Math.Clamp(nowMs - _listenedAtMs, 0, ListenMsMax);
        _listenedAtMs = nowMs;
    }

    private void PingTruth(long nowMs)
    {
        if (!TruthLive || !IsDue(_pingAtMs, _options.PingMs, nowMs))
            return;
        _pingAtMs = nowMs;
        _isPingOpen = true;
        var ping = new Ping
        {
            Id = ++_ping,
            Sent = (ulong)nowMs,
            RttMs = WireRttMs,
        };
        SendToTruth(Kind.Ping, Encode(ping));
        Attest();
        _witnessed = 0;
        if (Authority != AuthorityMode.Server && nowMs - _reportAtMs >= _options.ReportMs)
            ReportLinks(nowMs);
        if (_trust?.IsOld(nowMs + TruthOffsetMs) == true)
            AskForTrust();
        if (!_hasDropped)
            return;
        _hasDropped = false;
        Cache.SendAgain();
        foreach (var subscription in Cache.Incomplete())
            Send(subscription);
    }

    private ushort WireRttMs => (ushort)Math.Clamp(Math.Ceiling(_rttMs), 0, ushort.MaxValue);

    private void OpenRelays(long nowMs)
    {
        foreach (var peer in _relaysToOpen)
        {
            if (TruthLive && !_mesh.IsLinked(peer) && !IsHeard(peer, nowMs))
                _mesh.LinkOpened(peer, LinkKind.Relay, nowMs);
        }

        _relaysToOpen.Clear();
    }

    private void SendToTruth(Kind kind, ReadOnlySpan<byte> payload, PeerId target = default) =>
        SendToTruth(kind, ++_truthSequence, payload, target);

    private void SendToTruth(Kind kind, uint sequence, ReadOnlySpan<byte> payload, PeerId target = default)
    {
        var length = EnvelopeCodec.Write(_scratch, kind, sequence, payload, target: target);
        Stats.TruthBytesOut += length;
        _host.SendTruth(_scratch.AsSpan(0, length));
    }
}
