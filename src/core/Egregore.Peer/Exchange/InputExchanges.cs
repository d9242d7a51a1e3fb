using System.Runtime.InteropServices;
using Egregore.Immunity;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore.Peer;

/// <summary>
/// Sends the player's inputs to its linked neighbours, and hands theirs to an <see cref="InputExchange"/> each. These
/// are the same inputs that the server gets, so the mesh changes how soon a move is seen, and never what happens.
/// </summary>
internal sealed class InputExchanges(ClientCore client)
{
    private const int OfferIntervalMs = 500;
    private const int SignedSeconds = 2;

    // A message repeats the inputs of this long, so a shorter burst of loss leaves no gap.
    private const int RepeatedMs = InputExchange.OverdueMs + 50;

    // After a welcome, the neighbours have this long to reconnect and come into sight again.
    private const int ReturnMs = 5_000;

    // A longer time between two frames is a stall of this client.
    private const int StallMs = 200;

    // Beyond this many, the exchange with the fewest points is forgotten.
    private const int ExchangesMax = 256;

    private readonly List<InputExchange> _all = [];
    private readonly List<ushort> _used = [];
    private readonly List<ushort> _told = [];
    private readonly byte[] _payload = new byte[InputRuns.SizeMax(client.Rules.InputSizeBytes)];
    private (uint Crowd, long Tick, long AtMs) _welcome;
    private long _loadingMs;
    private bool _mustTell;
    private long _updatedMs;
    private long _offeredMs;
    private long _sentTick;
    private long _promisedTick;
    private long _signedTick;

    public CryptoQueue Crypto { get; } = new(client, client.Options.CryptoPendingMax);

    /// <summary>
    /// Whether this client has just reconnected to a rollback room. After a restart its neighbours do too, and their
    /// first inputs miss their ticks.
    /// </summary>
    public bool IsReturning => client.NowMs - _loadingMs < ReturnMs;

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
        _welcome = (welcome.Crowd, welcome.StateTick, client.NowMs);
        _told.Clear();
    }

    /// <summary>The server may have dropped the last list of linked players.</summary>
    public void TellAgain() => _mustTell = true;

    /// <summary>Sends the inputs up to a tick to every peer that is streaming. Call it once per frame.</summary>
    public void Send(long tick)
    {
        if (client.NowMs - _offeredMs >= OfferIntervalMs)
            Offer();
        var (player, rateHz) = (client.Player, client.Rules.TickRateHz);
        // The player's clock has been set back.
        if (player.Tick < _sentTick)
            _sentTick = _signedTick = _promisedTick = tick;
        if (tick <= _sentTick)
            return;

        _sentTick = tick;
        var first = tick - client.Clock.TickAt(RepeatedMs);
        // Silence never means "unchanged". A resting player says so, for a second at most.
        var isResting = player.ActiveTick < first;
        if (!isResting || _promisedTick - tick < rateHz * 2 / 3)
        {
            var promised = isResting ? rateHz : 0;
            _promisedTick = tick + promised;
            var payload = player.WriteInputs(first, tick, (uint)promised, _payload);
            foreach (var exchange in _all)
            {
                if (exchange.State != ExchangeState.Streaming)
                    continue;
                exchange.IsOwedSignature |= !isResting;
                client.Mesh.Send(exchange.Peer, Kind.Inputs, (uint)tick, payload, Reliability.Unreliable);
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
        if (!client.Player.HasBegun)
            return;
        ExcuseStall();
        var exchange = Find(from) ?? Add(from);
        var tick = MotionClock.Expand(sequence, client.Player.Tick);
        if (kind == Kind.SignedInputs)
        {
            exchange.ReceiveSignature(payload);
            return;
        }

        if (!exchange.CheckPace(tick) || exchange.State > ExchangeState.Streaming)
            return;
        var neighbour = client.Server.IsLive ? client.Nearby.Find(from) : client.Nearby.Meet(from, client.NowMs);
        if (neighbour is null || !MayExchange(neighbour))
            return;
        neighbour.HeardAtMs = client.NowMs;
        // Without the server, a player's own word is all there is. It decides nothing but the picture.
        if (kind == Kind.Motion && !neighbour.IsInSight && payload.Length == client.Rules.StateSizeBytes)
            neighbour.Track.SetBase(tick, payload, isTeleport: false);
        if (exchange.State == ExchangeState.Offering && client.Rules is not Still)
        {
            exchange.Start();
            _promisedTick = 0;
        }

        if (kind == Kind.Inputs && exchange.Stream is not null)
        {
            exchange.Receive(
                new InputReader(payload, client.Rules.InputSizeBytes, tick),
                neighbour,
                neighbour.IsInSight
            );
        }
        Apply(exchange, neighbour);
    }

    /// <summary>
    /// Runs the checks, escalates what they have found, and tells the server which players it may spare.
    /// </summary>
    public void Update()
    {
        ExcuseStall();
        _updatedMs = client.NowMs;
        _used.Clear();
        // Until its next keyframe, a rollback client has no copy of the server's to compare with.
        var isLoading = client.Rollback?.Replica is { State: ReplicaState.Loading, Tick: > 0 };
        _loadingMs = isLoading ? client.NowMs : _loadingMs;
        foreach (var exchange in _all)
        {
            var neighbour = client.Nearby.Find(exchange.Peer);
            // A rollback room keeps all its links, so hanging up counts as silence, and escapes no audit.
            if (neighbour is null || !(client.Rollback is null ? MayExchange(neighbour) : IsAdmitted(neighbour)))
                exchange.Stop();
            exchange.Update(shown: !isLoading && neighbour is { IsInSight: true } ? neighbour : null);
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
            !client.Server.IsLive
            // A rollback client says it with each input.
            || client.Rollback is not null
            || (!_mustTell && CollectionsMarshal.AsSpan(_used).SequenceEqual(CollectionsMarshal.AsSpan(_told)))
        )
        {
            return;
        }
        _mustTell = false;
        _told.Clear();
        _told.AddRange(_used);
        client.Server.Send(Kind.LinkedPlayers, new LinkedPlayers { Handles = [.. _used] }.ToArray());
    }

    private void Apply(InputExchange exchange, Neighbour neighbour)
    {
        neighbour.Exchange = exchange.State;
        neighbour.Track.Inputs = exchange.IsUsed ? exchange.Stream : null;
        if (exchange.IsUsed && !neighbour.Track.IsEmpty)
            client.Cache.States.Set(neighbour.Peer, neighbour.Track.Newest);
    }

    private void Escalate(InputExchange exchange)
    {
        if (exchange.Vote is { } offence)
            Report(Kind.Vote, new Vote { Peer = exchange.Peer, Offence = (byte)offence }.ToArray());
        exchange.Vote = null;
        if (exchange.TakeEvidence() is not { } evidence)
            return;
        client.Stats.Accusations++;
        Report(Kind.SignedInputs, evidence);
    }

    /// <summary>Sends what a neighbour can provoke, within a rate that leaves the player's allowance alone.</summary>
    private void Report(Kind kind, byte[] message)
    {
        if (client.Relay.Guard.MayReport(message.Length, client.NowMs))
            client.Server.Send(kind, message);
        else
            client.Stats.ReportsDropped++;
    }

    private bool MayExchange(Neighbour neighbour) => client.IsDirect(neighbour.Peer) && IsAdmitted(neighbour);

    private bool IsAdmitted(Neighbour neighbour) =>
        neighbour.IsInSight
            ? !neighbour.Marks.HasFlag(AvatarMarks.ServerOnly)
            : !client.Server.IsLive || client.NowMs - _welcome.AtMs < ReturnMs;

    /// <summary>While the server is away, an offer goes to every link, and says where the player is.</summary>
    private void Offer()
    {
        _offeredMs = client.NowMs;
        var isLive = client.Server.IsLive;
        Span<LinkStats> links = stackalloc LinkStats[32];
        foreach (ref readonly var link in links[..client.Mesh.CopyLinks(links)])
        {
            var state = Find(link.Peer)?.State ?? ExchangeState.Offering;
            var isOffered = isLive
                ? state == ExchangeState.Offering
                    && client.Rules is not Still
                    && client.Nearby.Find(link.Peer) is { } neighbour
                    && MayExchange(neighbour)
                : state <= ExchangeState.Streaming;
            var payload = isLive ? [] : client.Player.Now;
            if (isOffered)
                client.Mesh.Send(link.Peer, Kind.Motion, (uint)client.Player.Tick, payload, Reliability.Unreliable);
        }
    }

    /// <summary>Signs the inputs that were sent since the last signature, for the peers that got them.</summary>
    private void Sign()
    {
        var first = Math.Max(_signedTick, _sentTick - ProtocolLimits.InputTicksMax) + 1;
        var peers = _all.FindAll(static exchange => exchange.IsOwedSignature);
        _signedTick = _sentTick;
        if (peers.Count == 0 || !Crypto.CanSign)
            return;
        peers.ForEach(static exchange => exchange.IsOwedSignature = false);
        var inputs = new SignedInputs
        {
            Crowd = _welcome.Crowd,
            WelcomeTick = _welcome.Tick,
            LastTick = _sentTick,
            Inputs = client.Player.WriteInputs(first, _sentTick, 0, _payload).ToArray(),
            PublicKey = client.PublicKey,
        };
        Crypto.Sign(InputProof.SigningBytes(inputs), signature =>
        {
            var message = (inputs with { Signature = signature }).ToArray();
            foreach (var exchange in peers)
                client.Mesh.Send(exchange.Peer, Kind.SignedInputs, 0, message, Reliability.Reliable);
        });
    }

    private void ExcuseStall()
    {
        if (client.NowMs - _updatedMs > StallMs)
            _all.ForEach(static exchange => exchange.Excuse());
    }

    private InputExchange Add(PeerId peer)
    {
        if (_all.Count == ExchangesMax)
            _all.Remove(_all.MinBy(static exchange => (exchange.State == ExchangeState.Streaming, exchange.Points))!);
        _all.Add(new InputExchange(client, peer));
        return _all[^1];
    }
}
