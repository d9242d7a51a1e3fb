using System.Runtime.InteropServices;
using Egregore.Immunity;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// Sends the player's inputs to its linked neighbours, and passes each neighbour's inputs to its
/// <see cref="InputExchange"/>. These are the same inputs that the server gets, so the mesh changes how soon a move is
/// seen, and never what happens.
/// </summary>
internal sealed class InputExchanges(
    ClientContext context,
    ServerSession server,
    PeerNetwork network,
    NeighbourTable neighbours,
    Prediction prediction,
    CryptoQueue crypto,
    ClientModules modules
)
{
    private const int OfferIntervalMs = 500;
    private const int SignedSeconds = 2;

    // Each message repeats the inputs of this period, so a shorter burst of loss leaves no gap.
    private const int RepeatedMs = InputExchange.OverdueMs + 50;

    // A player who has stood still for this long stops renewing its promise of an unchanged input.
    private const int QuietMs = 3_000;

    // After a welcome, the neighbours have this long to reconnect and come into sight again.
    private const int ReturnMs = 5_000;

    // A longer time between two frames is a stall of this client.
    private const int StallMs = 200;

    // Beyond this many, the exchange with the fewest points is forgotten.
    private const int ExchangesMax = 256;

    // An exchange without points is forgotten when its link is gone, and its last offer is this old.
    private const int ForgetMs = 60_000;

    private readonly List<InputExchange> _all = [];
    private readonly List<ushort> _used = [];
    private readonly List<ushort> _reported = [];
    private readonly byte[] _payload = new byte[InputRuns.SizeMax(context.Motion.InputSizeBytes)];
    private (uint WorldId, long Tick, long AtMs) _welcome;
    private long _loadingMs;
    private bool _mustReport;
    private long _updatedMs;
    private long _offeredMs;
    private long _sentTick;
    private long _promisedTick;
    private long _signedTick;

    /// <summary>
    /// Whether this client has just reconnected to a rollback room. After a restart its neighbours do too, and their
    /// first inputs miss their ticks.
    /// </summary>
    public bool IsReturning => context.NowMs - _loadingMs < ReturnMs;

    public InputExchange? Find(PeerId peer)
    {
        foreach (var exchange in _all)
        {
            if (exchange.Peer == peer)
                return exchange;
        }

        return null;
    }

    public void OnWelcome(Welcome welcome)
    {
        // A signature names the connection on which the server got the same inputs.
        Sign();
        _welcome = (welcome.WorldId, welcome.StateTick, context.NowMs);
        _reported.Clear();
    }

    /// <summary>The server may have dropped the last list of linked players.</summary>
    public void RepeatLinkedPlayers() => _mustReport = true;

    /// <summary>Sends the inputs up to a tick to every peer that is streaming. Call it once per frame.</summary>
    public void Send(long tick)
    {
        if (context.NowMs - _offeredMs >= OfferIntervalMs)
            Offer();
        var rateHz = context.Motion.TickRateHz;
        // The player's clock has been set back.
        if (prediction.Tick < _sentTick)
            _sentTick = _signedTick = _promisedTick = tick;
        if (tick <= _sentTick)
            return;

        _sentTick = tick;
        var first = tick - context.Clock.TickAt(RepeatedMs);
        // Silence never means "unchanged". An idle player declares that its input holds, for up to a second.
        var isResting = prediction.ActiveTick < first;
        if (!isResting || _promisedTick - tick < rateHz * 2 / 3)
        {
            var promised = isResting ? rateHz : 0;
            _promisedTick = tick + promised;
            var payload = prediction.WriteInputs(first, tick, (uint)promised, _payload);
            var isQuiet =
                isResting
                && server.IsLive
                && !context.IsRollback
                && tick - prediction.MovedTick > context.Clock.TickAt(QuietMs);
            foreach (var exchange in _all)
            {
                if (exchange.State != ExchangeState.Streaming)
                    continue;
                if (isQuiet && context.NowMs - exchange.OfferedMs > QuietMs)
                    continue;
                exchange.IsOwedSignature |= !isResting;
                network.Mesh.Send(exchange.Peer, Kind.Inputs, (uint)tick, payload, Reliability.Unreliable);
            }
        }

        if (tick - _signedTick >= SignedSeconds * rateHz)
            Sign();
    }

    /// <summary>
    /// Handles <see cref="Kind.Motion"/>, <see cref="Kind.Inputs"/> or signed inputs from a direct link.
    /// </summary>
    public void Receive(PeerId from, Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        if (!prediction.HasBegun)
            return;
        ForgiveOwnStall();
        var exchange = Find(from) ?? Add(from);
        var tick = MotionClock.Expand(sequence, prediction.Tick);
        if (kind == Kind.SignedInputs)
        {
            exchange.ReceiveSignature(payload);
            return;
        }

        if (!exchange.CheckPace(tick) || exchange.State > ExchangeState.Streaming)
            return;
        var neighbour = server.IsLive ? neighbours.Find(from) : neighbours.FindOrAdd(from);
        if (neighbour is null || !MayExchange(neighbour))
            return;
        neighbour.HeardAtMs = context.NowMs;
        if (kind == Kind.Motion)
            exchange.OfferedMs = context.NowMs;
        // Without the server, a player's own report is the only source. It affects only what is drawn.
        if (kind == Kind.Motion && !neighbour.IsInSight && payload.Length == context.Motion.StateSizeBytes)
            neighbour.Track.SetBase(tick, payload, isTeleport: false);
        if (exchange.State == ExchangeState.Offering && context.Motion is not Still)
        {
            exchange.Start();
            _promisedTick = 0;
        }

        if (kind == Kind.Inputs && exchange.Stream is not null)
        {
            exchange.Receive(
                new InputReader(payload, context.Motion.InputSizeBytes, tick),
                neighbour,
                neighbour.IsInSight
            );
        }
        Apply(exchange, neighbour);
    }

    /// <summary>
    /// Runs the checks, escalates what they have found, and tells the server which players' snapshots it may skip.
    /// </summary>
    /// <param name="isLoading">
    /// Whether a rollback client waits for a keyframe, and so has no server state to compare with.
    /// </param>
    public void Update(bool isLoading)
    {
        ForgiveOwnStall();
        _updatedMs = context.NowMs;
        _used.Clear();
        _loadingMs = isLoading ? context.NowMs : _loadingMs;
        foreach (var exchange in _all)
        {
            var neighbour = neighbours.Find(exchange.Peer);
            // A rollback room keeps all its links, so closing one counts as silence and does not avoid an audit.
            if (neighbour is null || !(!context.IsRollback ? MayExchange(neighbour) : IsAdmitted(neighbour)))
                exchange.Stop();
            exchange.Update(
                shown: !isLoading && neighbour is { IsInSight: true } ? neighbour : null,
                hasHungUp: context.IsRollback && !network.IsDirect(exchange.Peer)
            );
            if (neighbour is null)
                continue;
            Apply(exchange, neighbour);
            if (!neighbour.IsInSight)
                continue;
            if (exchange.IsSpared && _used.Count < ProtocolLimits.LinkedPlayersMax)
                _used.Add(neighbour.Handle);
            Escalate(exchange);
        }

        if (
            !server.IsLive
            // A rollback client reports this with each input.
            || context.IsRollback
            || (!_mustReport && CollectionsMarshal.AsSpan(_used).SequenceEqual(CollectionsMarshal.AsSpan(_reported)))
        )
        {
            return;
        }
        _mustReport = false;
        _reported.Clear();
        _reported.AddRange(_used);
        server.Send(Kind.LinkedPlayers, new LinkedPlayers { Handles = [.. _used] }.ToArray());
    }

    private void Apply(InputExchange exchange, Neighbour neighbour)
    {
        neighbour.Exchange = exchange.State;
        neighbour.Track.Inputs = exchange.IsUsed ? exchange.Stream : null;
        if (exchange.IsUsed && !neighbour.Track.IsEmpty)
            context.Cache.States.Set(neighbour.Peer, neighbour.Track.Newest);
    }

    private void Escalate(InputExchange exchange)
    {
        if (exchange.Vote is { } offence)
            Report(Kind.Vote, new Vote { Peer = exchange.Peer, Offence = (byte)offence }.ToArray());
        exchange.Vote = null;
        if (exchange.TakeEvidence() is not { } evidence)
            return;
        context.Stats.Accusations++;
        Report(Kind.SignedInputs, evidence);
    }

    /// <summary>
    /// Sends a report. Neighbours can provoke reports, so they are throttled to protect the player's rate limit.
    /// </summary>
    private void Report(Kind kind, byte[] message)
    {
        if (network.Guard.MayReport(message.Length, context.NowMs))
            server.Send(kind, message);
        else
            context.Stats.ReportsDropped++;
    }

    private bool MayExchange(Neighbour neighbour) => network.IsDirect(neighbour.Peer) && IsAdmitted(neighbour);

    private bool IsAdmitted(Neighbour neighbour) =>
        neighbour.IsInSight
            ? !neighbour.Marks.HasFlag(AvatarMarks.ServerOnly)
            : !server.IsLive || context.NowMs - _welcome.AtMs < ReturnMs;

    /// <summary>While the server is away, an offer goes to every link, and says where the player is.</summary>
    private void Offer()
    {
        _offeredMs = context.NowMs;
        _all.RemoveAll(exchange =>
            exchange is { State: ExchangeState.Offering, Points: 0 }
            && context.NowMs - exchange.OfferedMs > ForgetMs
            && !network.IsDirect(exchange.Peer)
        );
        var isLive = server.IsLive;
        foreach (var link in network.Mesh.Links)
        {
            var exchange = Find(link.Peer);
            var state = exchange?.State ?? ExchangeState.Offering;
            // A resting peer sends only after an offer, and its stream needs messages to prove that it is fast.
            var isOffered = isLive
                ? (state == ExchangeState.Offering || exchange is { IsUsed: false, Stream.IsResting: true })
                    && context.Motion is not Still
                    && neighbours.Find(link.Peer) is { } neighbour
                    && MayExchange(neighbour)
                : state <= ExchangeState.Streaming;
            var payload = isLive ? [] : prediction.Now;
            if (isOffered)
                network.Mesh.Send(link.Peer, Kind.Motion, (uint)prediction.Tick, payload, Reliability.Unreliable);
        }
    }

    /// <summary>Signs the inputs that were sent since the last signature, for the peers that got them.</summary>
    private void Sign()
    {
        var first = Math.Max(_signedTick, _sentTick - ProtocolLimits.InputTicksMax) + 1;
        var peers = _all.FindAll(static exchange => exchange.IsOwedSignature);
        _signedTick = _sentTick;
        if (peers.Count == 0 || !crypto.CanSign)
            return;
        peers.ForEach(static exchange => exchange.IsOwedSignature = false);
        var inputs = new SignedInputs
        {
            WorldId = _welcome.WorldId,
            WelcomeTick = _welcome.Tick,
            LastTick = _sentTick,
            Inputs = prediction.WriteInputs(first, _sentTick, 0, _payload).ToArray(),
            PublicKey = context.PublicKey,
        };
        crypto.Sign(InputProof.SigningBytes(inputs), signature =>
        {
            var message = (inputs with { Signature = signature }).ToArray();
            foreach (var exchange in peers)
                network.Mesh.Send(exchange.Peer, Kind.SignedInputs, 0, message, Reliability.Reliable);
        });
    }

    private void ForgiveOwnStall()
    {
        if (context.NowMs - _updatedMs > StallMs)
            _all.ForEach(static exchange => exchange.ForgiveStall());
    }

    private InputExchange Add(PeerId peer)
    {
        if (_all.Count == ExchangesMax)
            _all.Remove(_all.MinBy(static exchange => (exchange.State == ExchangeState.Streaming, exchange.Points))!);
        _all.Add(new InputExchange(context, server, crypto, peer) { Faulted = OnFault });
        return _all[^1];

        void OnFault(Offence offence, bool hasVoted)
        {
            neighbours.Find(peer)?.OnFault(offence, context.NowMs);
            if (hasVoted && !server.IsLive)
                modules.OnViolation(new Vote { Peer = peer, Offence = (byte)offence }.ToArray());
        }
    }
}
