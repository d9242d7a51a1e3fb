using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>The session with the server: hello, welcome, resumption, refusals, pings and the clock offset.</summary>
internal sealed class ServerSession(ClientCore client)
{
    private const int PingsKept = 8;
    private const int UpgradeRetryMs = 1_000;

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

    private int _burstLeft;
    private long _leastRttMs;
    private uint _sequence;
    private uint _ping;
    private long _helloMs;
    private long _pingAtMs;
    private long _upgradeAgainMs = long.MaxValue;
    private long _listenedAtMs;
    private long _silenceMs;
    private bool _isPingOpen;
    private bool _isClockInDoubt;

    // The last message, if it was a refusal: the server gives its reason before it closes.
    private Refusal? _lastWord;
    private Handoff? _handoff;
    private Handoff? _ahead;

    public TruthState State { get; private set; }

    public bool IsLive => State == TruthState.Live;

    public bool IsSilent =>
        State is TruthState.Live or TruthState.Greeting && _silenceMs >= client.Options.TruthSilenceMs;

    public Refusal? Refusal { get; private set; }

    public Handoff? Moved => Refusal?.Code == RefusalCode.Moved ? _handoff : null;

    public ulong Id { get; private set; }

    /// <summary>How often a second the server sends snapshots.</summary>
    public int SendRateHz { get; private set; } = 1;

    public ulong Seed { get; private set; }

    public double RttMs { get; private set; } = -1;

    public ushort WireRttMs => (ushort)Math.Clamp(Math.Ceiling(RttMs), 0, ushort.MaxValue);

    public Handoff? TakeAhead()
    {
        (var ahead, _ahead) = (_ahead, null);
        return ahead;
    }

    public void OnHandoff(Handoff handoff)
    {
        if (handoff.IsAhead)
            _ahead = handoff;
        else
            _handoff = handoff;
    }

    public void OnOpened(string ticket, long nowMs)
    {
        State = TruthState.Greeting;
        // A hello asks for an answer, as a ping does.
        (_isPingOpen, _listenedAtMs, _helloMs) = (true, nowMs, nowMs);
        _silenceMs = 0;
        _sequence = 0;
        RttMs = -1;
        var hello = new Hello
        {
            Ticket = ticket,
            Protocol = ProtocolLimits.Version,
            Game = $"{client.World.Name}/{client.World.Version}",
            Session = Id,
            LastTransaction = client.Cache.Transaction,
            Name = client.Name,
            Motion = client.Rules.Fingerprint,
            Schemas = client.Options.Schemas,
            Options = client.Options.RoomOptions,
            IsSpectator = client.Options.IsSpectator,
            Player = client.PublicKey.Length == PlayerKeys.CertifiedBytes ? client.Self : null,
        };
        Send(Kind.Hello, hello.ToArray());
    }

    public void OnMissed(Refusal? refusal)
    {
        // A server that has announced its stop is not expected to answer.
        if (refusal is null && Refusal?.Code == RefusalCode.Stopping)
            return;
        Refusal = refusal;
        if (refusal is not null && IsFinal(refusal.Code))
            State = TruthState.Refused;
    }

    public void OnClosed()
    {
        if (IsLive)
            Refusal = _lastWord;
        if (State != TruthState.Refused)
            State = TruthState.Down;
    }

    /// <summary>Call it for every message from the server, before handling it.</summary>
    public void OnMessage()
    {
        _lastWord = null;
        _isPingOpen = false;
        _silenceMs = 0;
    }

    /// <summary>Returns whether the previous session continues.</summary>
    public bool OnWelcome(Welcome welcome, long nowMs)
    {
        var isSameSession = Id != 0 && Id == welcome.Session;
        State = TruthState.Live;
        Refusal = null;
        Id = welcome.Session;
        SendRateHz = Math.Max(1, (int)welcome.TickRateHz);
        Seed = welcome.Seed;
        client.Certificates.ServerKey = welcome.ServerKey;
        // The server may have been slow to answer, so an earlier estimate is better unless this is another clock.
        var offsetMs = (long)welcome.Time - nowMs;
        if (!client.Player.HasBegun || offsetMs > client.TruthOffsetMs || offsetMs < client.TruthOffsetMs - 1_000)
            client.Mesh.TimeOffsetMs = offsetMs + Math.Min((nowMs - _helloMs) / 2, OneWayMsMax / 2);
        if (!client.Player.HasBegun)
            client.Player.Lead.Restart((long)welcome.Time - _helloMs, client.TruthOffsetMs, nowMs);
        _leastRttMs = long.MaxValue / 2;
        (_pingAtMs, _burstLeft) = (0, BurstPings);
        return isSameSession;
    }

    /// <summary>Continues with the measurements of a thin client.</summary>
    public void TakeOver(Takeover session)
    {
        (client.Mesh.TimeOffsetMs, _leastRttMs, RttMs) = (session.OffsetMs, session.RttMs, session.RttMs);
        client.Player.Lead.Restart(session.OffsetMs + (session.RttMs / 2), session.OffsetMs, client.NowMs);
        _upgradeAgainMs = client.NowMs + UpgradeRetryMs;
    }

    /// <summary>The server takes this client for a thin one. A rate limit may have dropped its upgrade.</summary>
    public void OnOwnState(long nowMs)
    {
        if (nowMs < _upgradeAgainMs)
            return;
        _upgradeAgainMs = nowMs + UpgradeRetryMs;
        Send(Kind.Upgrade, []);
    }

    public void OnRefusal(Refusal refusal, long nowMs)
    {
        // The first final reason stands.
        if (State == TruthState.Refused)
            return;
        if (refusal is { Code: RefusalCode.UnknownTarget, Target: { } gone })
        {
            // A peer that left the server and has no direct link to us is no longer a neighbour.
            client.Mesh.LinkClosed(gone, LinkKind.Relay, nowMs);
            client.Mesh.ConnectFailed(gone, nowMs, refused: true);
            if (!client.IsDirect(gone) && client.Nearby.Find(gone) is { IsInSight: false } neighbour)
                client.Nearby.Forget(neighbour);
            return;
        }

        if (refusal is { Code: RefusalCode.Removed, Target: { } removed } && removed != client.Self)
        {
            client.Nearby.Shun(removed, nowMs);
            return;
        }

        if (!IsLive || EndsSession(refusal.Code))
        {
            State = TruthState.Down;
            OnMissed(refusal);
            return;
        }

        _lastWord = refusal;
        if (refusal.Code is RefusalCode.Stopping or RefusalCode.Moved)
            return;
        if (refusal is { Code: RefusalCode.RateLimited or RefusalCode.Overloaded, Target: null })
            client.Pacer.OnDropped();
        if (refusal.Subscription != 0)
            client.Cache.SubscriptionRefused(refusal.Subscription);
        client.RaiseRefused(refusal);
    }

    public void OnPong(Pong pong, long nowMs)
    {
        if (pong.Id == 0 || pong.Id > _ping || _ping - pong.Id >= PingsKept || pong.Sent > (ulong)nowMs)
            return;
        var rtt = Math.Max(0, nowMs - (long)pong.Sent);
        // A page that stalls while it starts inflates the first samples, and pings are rare.
        RttMs = RttMs < 0 || 2 * rtt < RttMs ? rtt : RttMs + ((rtt - RttMs) / 4);
        // The server's clock lies in an interval as wide as the round trip. A slow answer only confirms the estimate.
        var most = (long)pong.Received - (long)pong.Sent;
        client.Player.Lead.AddSample(most);
        _isClockInDoubt |= _leastRttMs > 2 * OneWayMsMax && rtt > 2 * OneWayMsMax;
        _leastRttMs = Math.Min(rtt, _leastRttMs + RttAgeingMs);
        client.Mesh.TimeOffsetMs =
            rtt == _leastRttMs
                ? most - rtt + Math.Min(rtt / 2, OneWayMsMax)
                : Math.Clamp(client.TruthOffsetMs, most - rtt, most);
    }

    public void Leave(bool mayReturn)
    {
        if (IsLive)
            Send(Kind.PeerLeave, new PeerLeave { Peer = client.Self, Reason = mayReturn ? "reload" : "" }.ToArray());

        Id = 0;
    }

    /// <summary>Ends the session for a reason that another attempt would meet again.</summary>
    public void GiveUp(RefusalCode code, string text)
    {
        client.Leave(client.NowMs);
        State = TruthState.Refused;
        Refusal = new Refusal { Code = code, Text = text };
    }

    /// <summary>
    /// Only time in which this client core ran counts: after a machine's sleep, what truth said is still on its way.
    /// </summary>
    public void Listen(long nowMs)
    {
        if (_isPingOpen)
            _silenceMs += Math.Clamp(nowMs - _listenedAtMs, 0, ListenMsMax);
        _listenedAtMs = nowMs;
    }

    /// <summary>A wrong estimate of the server's clock makes inputs late, so the next ping comes sooner.</summary>
    public void DoubtClock() => _isClockInDoubt = true;

    /// <summary>Periodic reports go with the ping, so the server handles them together.</summary>
    public void PingIfDue(long nowMs)
    {
        var intervalMs =
            _burstLeft > 0 ? BurstIntervalMs
            : _isClockInDoubt ? DoubtIntervalMs
            : client.Options.PingMs;
        if (!IsLive || nowMs - _pingAtMs < intervalMs)
            return;
        // The player's calls run in its own ticks, about half a tick after they are made.
        var viewMs =
            client.Player.Lead.OffsetMs - client.TruthOffsetMs + (RttMs / 2) + (500.0 / client.Rules.TickRateHz);
        _isClockInDoubt = false;
        (_pingAtMs, _burstLeft) = (nowMs, Math.Max(0, _burstLeft - 1));
        _isPingOpen = true;
        var ping = new Ping
        {
            Id = ++_ping,
            Sent = (ulong)nowMs,
            RttMs = WireRttMs,
            ViewMs = (ushort)Math.Clamp(viewMs, 0, ushort.MaxValue),
        };
        Send(Kind.Ping, ping.ToArray());
        if (client.Permissions.HasMesh)
            client.Probes.ReportLinks(nowMs);
        client.Modules.RenewTrust();
        client.Pacer.RepeatDropped();
    }

    public void Send(Kind kind, ReadOnlySpan<byte> payload, PeerId target = default) =>
        Send(kind, ++_sequence, payload, target);

    public void Send(Kind kind, uint sequence, ReadOnlySpan<byte> payload, PeerId target = default)
    {
        var length = EnvelopeCodec.Write(client.Scratch, kind, sequence, payload, target: target);
        client.Stats.TruthBytesOut += length;
        client.Host.SendTruth(client.Scratch.AsSpan(0, length));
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
