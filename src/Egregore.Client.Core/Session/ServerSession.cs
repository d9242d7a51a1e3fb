using System.Collections.Immutable;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Client.Core;

/// <summary>The session with the server: hello, welcome, resumption, refusals, pings and the clock offset.</summary>
internal sealed class ServerSession(ClientContext context, Prediction prediction, string name)
{
    private const int PingIntervalMs = 5_000;

    /// <summary>
    /// After this much silence, the platform reconnects. TCP may take 6.2 s to get over a stall of 5 s.
    /// </summary>
    private const int SilenceMsMax = 6_500;

    private const int OutageMs = 2_000;
    private const int PingWindow = 8;
    private const int LevelRetryMs = 1_000;

    /// <summary>At most this much of the time between two ticks counts as silence, in milliseconds.</summary>
    private const int ListenMsMax = 1_000;

    /// <summary>With each ping, the fastest earlier one counts as this much slower, in milliseconds.</summary>
    private const int RttAgeingMs = 2;

    /// <summary>The estimate of the server's clock is never further ahead than this, in milliseconds.</summary>
    private const int OneWayMsMax = 250;

    // A retransmitted ping misleads the clock by 100 ms, so a connection starts with several, as NTP's iburst does.
    private const int BurstPings = 4;
    private const int BurstIntervalMs = 400;
    private const int DoubtIntervalMs = 1_000;
    private const int ViewIntervalMs = 100;

    private int _burstLeft;
    private long _minRttMs;
    private uint _sequence;
    private uint _ping;
    private long _helloMs;
    private long _pingAtMs;

    // The level that the server has not answered yet, and when it was asked.
    private PredictionLevel? _askedLevel;
    private long _askedMs;
    private long _listenedAtMs;
    private long _liveAtMs = context.NowMs;
    private long _silenceMs;
    private bool _isPingOpen;
    private bool _sentConsent;
    private bool _isClockInDoubt;

    // The last message, if it was a refusal: the server gives its reason before it closes.
    private Refusal? _lastRefusal;
    private Handoff? _handoff;
    private Handoff? _nextZone;

    public ConnectionState State { get; private set; }

    public bool IsLive => State == ConnectionState.Live;

    /// <summary>Whether the server has been gone for longer than a zone handoff or a quick reconnect takes.</summary>
    public bool IsOutage => !IsLive && context.NowMs - _liveAtMs >= OutageMs;

    public bool IsSilent => State is ConnectionState.Live or ConnectionState.Greeting && _silenceMs >= SilenceMsMax;

    public Refusal? Refusal { get; private set; }

    public Handoff? Moved => Refusal?.Code == RefusalCode.Moved ? _handoff : null;

    public ulong Id { get; private set; }

    /// <summary>How often a second the server sends snapshots.</summary>
    public int SendRateHz { get; private set; } = 1;

    /// <summary>How much longer than usual this client waits for an update, in milliseconds.</summary>
    public int PauseMs => context.Budget.Level == PredictionLevel.None ? ProtocolLimits.UnpredictedUpdateMs : 0;

    public ulong Seed { get; private set; }

    /// <summary>The server's clock minus the platform's, in milliseconds.</summary>
    public long OffsetMs { get; private set; }

    /// <summary>The estimate of the server's clock.</summary>
    public long TimeMs => context.NowMs + OffsetMs;

    public double RttMs { get; private set; } = -1;

    public ushort WireRttMs => (ushort)Math.Clamp(Math.Ceiling(RttMs), 0, ushort.MaxValue);

    public Handoff? TakeNextZone()
    {
        (var ahead, _nextZone) = (_nextZone, null);
        return ahead;
    }

    public void OnHandoff(Handoff handoff)
    {
        if (handoff.IsAhead)
            _nextZone = handoff;
        else
            _handoff = handoff;
    }

    public void OnOpened(string ticket)
    {
        State = ConnectionState.Greeting;
        // A hello asks for an answer, as a ping does.
        _isPingOpen = true;
        _listenedAtMs = context.NowMs;
        _helloMs = context.NowMs;
        _silenceMs = 0;
        _sequence = 0;
        RttMs = -1;
        _askedLevel = null;
        var hello = new Hello
        {
            Ticket = ticket,
            Protocol = ProtocolLimits.Version,
            Game = $"{context.World.Name}/{context.World.Version}",
            Session = Id,
            Name = name,
            Motion = context.World.Fingerprint,
            Schemas = context.Options.Schemas,
            Options = context.Options.RoomOptions,
            Prediction = context.Budget.Level,
            IsSpectator = context.Options.IsSpectator,
            LinksWithStrangers = _sentConsent = context.LinkWithStrangers,
            Player = context.PublicKey.Length == PlayerKeys.CertifiedBytes ? context.Self : null,
        };
        Send(Kind.Hello, hello.ToArray());
    }

    public void SendConsentIfChanged()
    {
        if (!IsLive || _sentConsent == context.LinkWithStrangers)
            return;
        _sentConsent = context.LinkWithStrangers;
        Send(Kind.Strangers, [_sentConsent ? (byte)1 : (byte)0]);
    }

    public void OnUnreachable(Refusal? refusal)
    {
        // A server that has announced its stop is not expected to answer.
        if (refusal is null && Refusal?.Code == RefusalCode.Stopping)
            return;
        Refusal = refusal;
        if (refusal is not null && IsFinal(refusal.Code))
            State = ConnectionState.Refused;
    }

    public void OnClosed()
    {
        if (IsLive)
            Refusal = _lastRefusal;
        if (State != ConnectionState.Refused)
            State = ConnectionState.Down;
    }

    /// <summary>Call it for every message from the server, before handling it.</summary>
    public void OnMessage()
    {
        _lastRefusal = null;
        _isPingOpen = false;
        _silenceMs = 0;
    }

    /// <summary>Returns whether the previous session continues.</summary>
    public bool OnWelcome(Welcome welcome)
    {
        var isSameSession = Id != 0 && Id == welcome.Session;
        State = ConnectionState.Live;
        _liveAtMs = context.NowMs;
        Refusal = null;
        Id = welcome.Session;
        SendRateHz = Math.Max(1, (int)welcome.TickRateHz);
        Seed = welcome.Seed;
        // The server may have been slow to answer, so an earlier estimate is better unless this is another clock.
        var timeMs = MotionClock.Bound((long)welcome.Time);
        var offsetMs = timeMs - context.NowMs;
        if (!prediction.HasBegun || offsetMs > OffsetMs || offsetMs < OffsetMs - 1_000)
            OffsetMs = offsetMs + Math.Min((context.NowMs - _helloMs) / 2, OneWayMsMax / 2);
        if (!prediction.HasBegun)
            prediction.Lead.Restart(timeMs - _helloMs, OffsetMs, context.NowMs);
        _minRttMs = long.MaxValue / 2;
        _pingAtMs = 0;
        _burstLeft = BurstPings;
        return isSameSession;
    }

    /// <summary>Continues with the measurements of a thin client.</summary>
    public void TakeOver(Takeover session)
    {
        (OffsetMs, _minRttMs, RttMs) = (MotionClock.Bound(session.OffsetMs), session.RttMs, session.RttMs);
        prediction.Lead.TakeOver(OffsetMs + (session.RttMs / 2), OffsetMs, context.NowMs);
    }

    /// <summary>Asks for the wanted level of prediction, until the server answers: a rate limit may drop it.</summary>
    public void AskForLevelIfDue()
    {
        var isDue = _askedLevel is null
            ? context.Budget.Wanted != context.Budget.Level
            : context.NowMs - _askedMs >= LevelRetryMs;
        if (isDue && IsLive)
            AskForLevel(context.Budget.Wanted);
    }

    public void AskForLevel(PredictionLevel level)
    {
        _askedLevel = level;
        _askedMs = context.NowMs;
        Send(Kind.Prediction, [(byte)level]);
    }

    public void OnLevel(PredictionLevel level) => _askedLevel = _askedLevel == level ? null : _askedLevel;

    /// <summary>Returns true if the refusal is only of one message, and the session goes on.</summary>
    public bool OnRefusal(Refusal refusal)
    {
        if (!IsLive || EndsSession(refusal.Code))
        {
            State = ConnectionState.Down;
            OnUnreachable(refusal);
            return false;
        }

        _lastRefusal = refusal;
        return refusal.Code is not (RefusalCode.Stopping or RefusalCode.Moved);
    }

    public void OnPong(Pong pong)
    {
        if (pong.Id == 0 || pong.Id > _ping || _ping - pong.Id >= PingWindow || pong.Sent > (ulong)context.NowMs)
            return;
        var rtt = Math.Max(0, context.NowMs - (long)pong.Sent);
        // A page that stalls while it starts inflates the first samples, and pings are rare.
        RttMs = RttMs < 0 || 2 * rtt < RttMs ? rtt : RttMs + ((rtt - RttMs) / 4);
        // The server's clock lies in an interval as wide as the round trip. A slow answer only confirms the estimate.
        var offsetMax = MotionClock.Bound((long)pong.Received) - (long)pong.Sent;
        prediction.Lead.AddSample(offsetMax);
        _isClockInDoubt |= _minRttMs > 2 * OneWayMsMax && rtt > 2 * OneWayMsMax;
        _minRttMs = Math.Min(rtt, _minRttMs + RttAgeingMs);
        OffsetMs =
            rtt == _minRttMs
                ? offsetMax - rtt + Math.Min(rtt / 2, OneWayMsMax)
                : Math.Clamp(OffsetMs, offsetMax - rtt, offsetMax);
    }

    public void Leave(bool mayReturn)
    {
        if (IsLive)
            Send(Kind.PeerLeave, new PeerLeave { Peer = context.Self, Reason = mayReturn ? "reload" : "" }.ToArray());

        Id = 0;
    }

    /// <summary>Ends the session for a reason that another attempt would meet again.</summary>
    public void Abort(RefusalCode code, string text)
    {
        State = ConnectionState.Refused;
        Refusal = new Refusal { Code = code, Text = text };
    }

    /// <summary>
    /// Counts silence, but only while this client runs: after a sleep, the server's answer may still wait to be read.
    /// </summary>
    public void Listen()
    {
        if (_isPingOpen)
            _silenceMs += Math.Clamp(context.NowMs - _listenedAtMs, 0, ListenMsMax);
        _listenedAtMs = context.NowMs;
        if (IsLive)
            _liveAtMs = context.NowMs;
    }

    /// <summary>A wrong estimate of the server's clock makes inputs late, so the next ping comes sooner.</summary>
    public void DoubtClock() => _isClockInDoubt = true;

    /// <param name="hasViewChanged">Whether lag compensation needs to hear when this client draws what.</param>
    public bool IsPingDue(bool hasViewChanged)
    {
        var intervalMs =
            hasViewChanged ? ViewIntervalMs
            : _burstLeft > 0 ? BurstIntervalMs
            : _isClockInDoubt ? DoubtIntervalMs
            : PingIntervalMs;
        return IsLive && context.NowMs - _pingAtMs >= intervalMs;
    }

    /// <param name="linked">The linked players, and the times at which this client draws them.</param>
    /// <param name="delayMs">The interpolation delay.</param>
    public void SendPing(ImmutableArray<SeenPlayer> linked, int delayMs)
    {
        // The player's calls run in its own ticks, about half a tick after they are made.
        var viewMs = prediction.Lead.OffsetMs - OffsetMs + (RttMs / 2) + (500.0 / context.Motion.TickRateHz);
        _isClockInDoubt = false;
        _pingAtMs = context.NowMs;
        _burstLeft = Math.Max(0, _burstLeft - 1);
        _isPingOpen = true;
        var ping = new Ping
        {
            Id = ++_ping,
            Sent = (ulong)context.NowMs,
            RttMs = WireRttMs,
            Linked = linked,
            ViewMs = (ushort)Math.Clamp(viewMs, 0, ushort.MaxValue),
            DelayMs = (ushort)(context.Motion.RewindMs > 0 ? delayMs : 0),
        };
        if (ping.ViewMs > 0)
            context.Cache.Predictor.RowDelayMs = ping.ViewMs + ping.DelayMs;
        Send(Kind.Ping, ping.ToArray());
    }

    public void Send(Kind kind, ReadOnlySpan<byte> payload, PeerId target = default) =>
        Send(kind, ++_sequence, payload, target);

    public void Send(Kind kind, uint sequence, ReadOnlySpan<byte> payload, PeerId target = default)
    {
        var length = EnvelopeCodec.Write(context.Scratch, kind, sequence, payload, target: target);
        context.Platform.SendServer(context.Scratch.AsSpan(0, length));
    }

    /// <summary>
    /// Whether another attempt would end the same way, or would take the session from its current connection. An
    /// expired ticket, a full world and a rate limit are temporary.
    /// </summary>
    private static bool IsFinal(RefusalCode code) =>
        code
            is RefusalCode.VersionMismatch
                or RefusalCode.Forbidden
                or RefusalCode.Rejected
                or RefusalCode.BadArguments
                or RefusalCode.RoomLocked
                or RefusalCode.RoomNotFound
                or RefusalCode.Internal
        || EndsSession(code);

    /// <summary>Whether a code is final in a live session too, where most refusals are of one message.</summary>
    private static bool EndsSession(RefusalCode code) =>
        code
            is RefusalCode.Replaced
                or RefusalCode.Removed
                or RefusalCode.RoomClosed
                or RefusalCode.SignedOut
                or RefusalCode.SignInRequired;
}
