using System.Runtime.InteropServices;
using Egregore.Client.Core.Mesh;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Immunity;

namespace Egregore.Client.Core;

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
    private const int HeartbeatMs = 1_000;
    private const int OutageStateMs = 500;
    private const int SignedMs = 2_000;

    // A change is repeated once, in the next frame. If both copies are lost, the server's is about to arrive.
    private const int RepeatMs = 14;

    // A message covers at least this period, so a shorter burst of loss leaves no gap.
    private const int CoveredMs = 300;

    // After a welcome, the neighbours have this long to reconnect and come into sight again.
    private const int ReturnMs = 5_000;

    // Beyond this many, the oldest exchange is forgotten that is neither open nor distrusted.
    private const int ExchangesMax = 256;

    private readonly List<InputExchange> _all = [];
    private readonly byte[] _payload = new byte[InputRuns.SizeMax(context.Motion.InputSizeBytes)];
    private (uint ConnectionId, long AtMs) _welcome;
    private (long First, long Last) _sent;
    private long? _repeatAtMs;
    private long _stateSentMs;
    private long _startTick;
    private long _signedTick;

    /// <summary>Set when a peer's input or the state of an exchange changes.</summary>
    public bool HasNews { get; set; }

    /// <summary>A client that does not use its neighbours' inputs still sends its own.</summary>
    private bool UsesInputs => context.Budget.Level == PredictionLevel.Full;

    public InputExchange? Find(PeerId peer)
    {
        foreach (var exchange in CollectionsMarshal.AsSpan(_all))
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
        _welcome = (welcome.ConnectionId, context.NowMs);
    }

    /// <summary>Sends all linked neighbours a change of the player's input, its repeat, or a heartbeat.</summary>
    public void Send()
    {
        var (clock, last) = (context.Clock, prediction.FinalTick);
        // The player has just begun, or its clock has been set back.
        if (_sent.Last == 0 || last < _sent.Last)
            _startTick = _signedTick = _sent.First = _sent.Last = last;
        var hasChanged = prediction.ChangedTick > _sent.Last;
        if (hasChanged || last - _sent.Last >= clock.TickAt(HeartbeatMs))
        {
            var after = Math.Min(_sent.Last, last - clock.TickAt(CoveredMs));
            _sent = (Math.Max(after, Math.Max(_startTick, last - ProtocolLimits.InputTicksMax)) + 1, last);
            _repeatAtMs = hasChanged && server.PauseMs == 0 ? context.NowMs + RepeatMs : null;
            SendInputs();
        }
        else if (context.NowMs >= _repeatAtMs)
        {
            _repeatAtMs = null;
            SendInputs();
        }

        if (_signedTick < _sent.Last && prediction.Tick - _signedTick >= clock.TickAt(SignedMs))
            Sign();
        if (!server.IsLive && context.NowMs - _stateSentMs >= OutageStateMs)
            SendState();
    }

    /// <summary>
    /// Handles <see cref="Kind.Motion"/>, <see cref="Kind.Inputs"/> or signed inputs from a direct link.
    /// </summary>
    public void Receive(PeerId from, Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        if (!prediction.HasBegun || !UsesInputs)
            return;
        var exchange = Find(from) ?? Add(from);
        var tick = MotionClock.Expand(sequence, prediction.Tick);
        if (kind == Kind.SignedInputs)
        {
            exchange.ReceiveSignature(payload);
            return;
        }

        if (!exchange.CheckPace(tick))
            return;
        var neighbour = server.IsLive || exchange.IsDistrusted ? neighbours.Find(from) : neighbours.FindOrAdd(from);
        if (neighbour is null || !MayExchange(neighbour) || (exchange.IsDistrusted && !neighbour.IsInSight))
            return;
        neighbour.HeardAtMs = context.NowMs;
        // Without the server, a player's own report is the only source. It affects only what is drawn.
        if (kind == Kind.Motion && !neighbour.IsInSight && payload.Length == context.Motion.StateSizeBytes)
            neighbour.Track.SetBase(tick, payload, isTeleport: false);
        if (context.Motion is Still)
            return;
        exchange.SetOpen(true);
        // A peer who alone has lost the server needs a sign of life from a player at rest.
        if (kind == Kind.Motion && server.IsLive)
            _repeatAtMs ??= context.NowMs + (OutageStateMs / 2);
        var inputs = new InputReader(kind == Kind.Inputs ? payload : [], context.Motion.InputSizeBytes, tick);
        if (exchange.Receive(inputs) is { } changedTick && !exchange.IsDistrusted)
        {
            neighbour.Track.Resimulate(changedTick);
            HasNews = true;
        }

        exchange.CheckUnconfirmed(neighbour);
        Apply(exchange, neighbour);
    }

    /// <summary>Follows links that open and close, and submits evidence. Call it once per frame.</summary>
    public void Update()
    {
        for (var i = 0; i < network.Mesh.LinkCount; i++)
        {
            var link = network.Mesh.Links[i];
            if (link.IsDirect && Find(link.Peer) is null)
                Add(link.Peer);
        }

        for (var i = _all.Count - 1; i >= 0; i--)
        {
            var (exchange, neighbour) = (_all[i], neighbours.Find(_all[i].Peer));
            if (neighbour is not null)
                exchange.CheckUnconfirmed(neighbour);
            exchange.SetOpen(
                UsesInputs && neighbour is not null && context.Motion is not Still && MayExchange(neighbour)
            );
            if (exchange.IsForgettable && !network.IsDirect(exchange.Peer))
                _all.RemoveAt(i);
            if (neighbour is null)
                continue;
            Apply(exchange, neighbour);
            if (neighbour.IsInSight)
                Escalate(exchange);
        }
    }

    private void Apply(InputExchange exchange, Neighbour neighbour)
    {
        var (state, stream) = (exchange.State, exchange.Stream);
        HasNews |= neighbour.Exchange != state;
        (neighbour.Exchange, neighbour.Contradictions) = (state, exchange.Contradictions);
        neighbour.Track.Inputs = stream;
        // A replica has its own states, and this would run the neighbour's steps a second time.
        if (stream is not null && !context.IsRollback && !neighbour.Track.IsEmpty)
            context.Cache.States.Set(neighbour.Peer, neighbour.Track.Newest);
    }

    private void OnDetected(PeerId peer, Offence offence)
    {
        context.Stats.Votes++;
        neighbours.Find(peer)?.CheatedAtMs = context.NowMs;
        var vote = new Vote { Peer = peer, Offence = (byte)offence }.ToArray();
        Find(peer)?.Vote = vote;
        if (!server.IsLive)
            modules.OnViolation(vote);
    }

    private void Escalate(InputExchange exchange)
    {
        if (exchange.Vote is { } vote)
            Report(Kind.Vote, vote);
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
            ? (neighbour.Marks & AvatarMarks.ServerOnly) == 0
            : !server.IsLive || context.NowMs - _welcome.AtMs < ReturnMs;

    private void SendInputs()
    {
        if (context.Motion is Still)
            return;
        scoped ReadOnlySpan<byte> payload = [];
        foreach (var exchange in _all)
        {
            if (neighbours.Find(exchange.Peer) is not { IgnoresInputs: false } neighbour || !MayExchange(neighbour))
                continue;
            if (payload.IsEmpty)
                payload = prediction.WriteInputs(_sent.First, _sent.Last, 0, _payload);
            exchange.NeedsSignature = true;
            network.Mesh.Send(exchange.Peer, Kind.Inputs, (uint)_sent.Last, payload, Reliability.Unreliable);
        }
    }

    /// <summary>While the server is away, every link is told where the player is.</summary>
    private void SendState()
    {
        _stateSentMs = context.NowMs;
        foreach (var link in network.Mesh.Links)
        {
            if (Find(link.Peer) is { IsDistrusted: true })
                continue;
            network.Mesh.Send(link.Peer, Kind.Motion, (uint)prediction.Tick, prediction.Now, Reliability.Unreliable);
        }
    }

    /// <summary>Signs the inputs that were sent since the last signature, for the peers that got them.</summary>
    private void Sign()
    {
        var first = Math.Max(_signedTick, _sent.Last - ProtocolLimits.InputTicksMax) + 1;
        var peers = _all.FindAll(static exchange => exchange.NeedsSignature);
        _signedTick = _sent.Last;
        if (peers.Count == 0 || !crypto.CanSign)
            return;
        peers.ForEach(static exchange => exchange.NeedsSignature = false);
        var inputs = new SignedInputs
        {
            ConnectionId = _welcome.ConnectionId,
            LastTick = _sent.Last,
            Inputs = prediction.WriteInputs(first, _sent.Last, 0, _payload).ToArray(),
            PublicKey = context.PublicKey,
        };
        crypto.Sign(InputProof.SigningBytes(inputs), signature =>
        {
            var message = (inputs with { Signature = signature }).ToArray();
            foreach (var exchange in peers)
                network.Mesh.Send(exchange.Peer, Kind.SignedInputs, 0, message, Reliability.Reliable);
        });
    }

    private InputExchange Add(PeerId peer)
    {
        if (_all.Count == ExchangesMax)
            _all.Remove(_all.MinBy(static exchange => (exchange.State != ExchangeState.None, exchange.IsDistrusted))!);
        _all.Add(new InputExchange(context, server, crypto, peer) { Detected = offence => OnDetected(peer, offence) });
        return _all[^1];
    }
}
