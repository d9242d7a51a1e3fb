using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>Opens and closes direct links, by WebRTC's offers and answers.</summary>
/// <remarks>
/// A well-linked client sends its signals through common neighbours. Other clients, and an offer without a quick
/// answer, use the server. Without either route, two people can exchange the signals by hand, as meeting codes. If two
/// offers cross, the lower id's stands (W3C WebRTC, perfect negotiation). People need minutes for a meeting, while the
/// mesh may be dialling the same peer. So a meeting replaces such a dial, and outlasts its timeouts and refusals.
/// </remarks>
internal sealed class Signalling(
    ClientContext context,
    ServerSession server,
    MeshNode mesh,
    LinkPermissions permissions,
    NeighbourTable neighbours,
    SignalSender sender,
    uint firstConnection
)
{
    /// <summary>In a bye: no link of any kind is wanted. Without it, the relay stays open.</summary>
    private const string NoCapacity = "no room";

    private const int SignalBytesMax = 16 * 1024;
    private const int MeetingCodeBytesMax = 8 * 1024;

    // Attempts that are not open yet. Peers may start only half, so that their offers cannot stop this client's dials.
    private const int AttemptsMax = 16;
    private const int IncomingAttemptsMax = 8;

    // An attempt ends after this long, whatever the platform reports. People who carry codes take longer.
    private const int AttemptTimeoutMs = 20_000;
    private const int MeetingTimeoutMs = 300_000;

    /// <summary>An offer through neighbours that has no answer by then is repeated through the server.</summary>
    private const int UnansweredMs = 1_500;

    /// <summary>A peer's next offer is ignored for this long, while its last one is not open yet.</summary>
    private const int OfferIntervalMs = 500;

    private readonly Dictionary<PeerId, Attempt> _attempts = [];
    private readonly List<PeerId> _refusedDials = [];

    // It starts at random, so that a restarted client does not repeat its connection numbers.
    private uint _connection = firstConnection;

    // The player whose meeting code was entered last.
    private PeerId _meets;

    public bool IsDirect(PeerId peer) => _attempts.TryGetValue(peer, out var attempt) && attempt.IsOpen;

    /// <summary>Whether the player is exchanging codes with that peer, and their link is not open yet.</summary>
    public bool IsMeeting(PeerId peer) => peer == _meets && _attempts.GetValueOrDefault(peer) is { IsByCode: true };

    /// <summary>Closes the links and attempts that are no longer allowed.</summary>
    public void ApplyPermissions()
    {
        foreach (var (peer, attempt) in _attempts)
        {
            if (permissions.CanConnect && (permissions.HasConsent || attempt.IsByCode))
                continue;
            HangUp(peer);
            if (attempt.IsOpen)
                mesh.LinkClosed(peer, LinkKind.Direct);
            else
                OnFailed(peer, attempt);
        }
    }

    /// <summary>Repeats and expires attempts that have no answer. Call it once a second.</summary>
    public void Sweep()
    {
        foreach (var (peer, attempt) in _attempts)
        {
            var ageMs = attempt.IsOpen ? 0 : context.NowMs - attempt.AtMs;
            if (ageMs >= (IsMeeting(peer) ? MeetingTimeoutMs : AttemptTimeoutMs))
            {
                context.Stats.AttemptsRefused++;
                HangUp(peer);
                OnFailed(peer, attempt);
            }
            else if (
                ageMs >= UnansweredMs
                && server.IsLive
                && attempt is { IsOffering: true, IsAnswered: false, ViaServer: false, Description: { } offer }
            )
            {
                attempt.ViaServer = true;
                sender.Send(peer, offer, viaServer: true);
            }
        }
    }

    public void Dial(PeerId peer, bool byCode = false)
    {
        // An attempt that the peer has started stands.
        if (_attempts.ContainsKey(peer))
            return;
        if (
            !MayLink(peer, byCode)
            || permissions.IsRefusedBy(peer)
            || neighbours.IsRemoved(peer)
            || CountPending(incomingOnly: false) >= AttemptsMax
        )
        {
            context.Stats.AttemptsRefused++;
            _refusedDials.Add(peer);
            return;
        }

        var attempt = _attempts[peer] = new Attempt(_connection++, isOffering: true, byCode, context.NowMs);
        attempt.ViaServer = !mesh.IsWellLinked && !byCode;
        context.Platform.Dial(peer, attempt.Connection);
    }

    /// <summary>The mesh must not be called from within its own call to <see cref="Dial"/>.</summary>
    public void FailRefusedDials()
    {
        foreach (var peer in _refusedDials)
            mesh.ConnectFailed(peer);
        _refusedDials.Clear();
    }

    public void HangUp(PeerId peer)
    {
        if (_attempts.Remove(peer))
            context.Platform.HangUp(peer);
    }

    /// <summary>Tells a peer that this client accepts no relay from it.</summary>
    public void RefuseRelay(PeerId peer) => SendBye(peer, 0, viaServer: true, NoCapacity);

    /// <summary>The server has introduced a peer. An earlier offer may have gone to its last connection.</summary>
    public void OnIntroduced(PeerId peer)
    {
        if (_attempts.GetValueOrDefault(peer) is { IsOffering: true, IsOpen: false })
            HangUp(peer);
        if (!_attempts.ContainsKey(peer))
            mesh.ResetBackoff(peer);
    }

    public void OnLocalSignal(PeerId peer, Signal signal)
    {
        if (Find(peer, signal.Connection) is not { } attempt)
            return;
        if (signal.Type is SignalType.Offer or SignalType.Answer)
            attempt.Description = signal;
        sender.Send(peer, signal, attempt.ViaServer, attempt.IsByCode ? attempt.AddToCode : null);
    }

    public void OnOpened(PeerId peer, uint connection)
    {
        if (Find(peer, connection) is { } attempt)
        {
            attempt.IsOpen = true;
            if (peer == _meets)
                _meets = default;
            if (mesh.LinkOpened(peer, LinkKind.Direct))
            {
                // A well-linked client needs no relay to fall back to: its other links bring the same gossip.
                if (mesh.IsWellLinked)
                    mesh.LinkClosed(peer, LinkKind.Relay);
                return;
            }
        }

        _attempts.Remove(peer);
        context.Platform.HangUp(peer);
    }

    public void OnClosed(PeerId peer, uint connection)
    {
        if (Find(peer, connection) is not { } attempt)
            return;
        _attempts.Remove(peer);
        if (attempt.IsOpen)
            mesh.LinkClosed(peer, LinkKind.Direct);
        else
            OnFailed(peer, attempt);
    }

    /// <summary>Handles a signal that has come through other peers.</summary>
    public void ReceiveSigned(PeerId from, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> signature) =>
        sender.Verify(from, payload, signature, signal => Receive(from, signal, SignalRoute.Mesh));

    /// <summary>Handles a signal whose sender is authenticated. Answers take the route by which it came.</summary>
    public void Receive(PeerId from, Signal signal, SignalRoute route)
    {
        if (from == context.Self || neighbours.IsRemoved(from) || signal.Data.Length > SignalBytesMax)
        {
            context.Stats.SignalsRefused++;
            return;
        }

        var attempt = Find(from, signal.Connection);
        switch (signal.Type)
        {
            case SignalType.Offer when !AcceptOffer(from, signal.Connection, route):
            case SignalType.Bye when IsMeeting(from):
                return;
            case SignalType.Offer:
                break;
            case SignalType.Bye when attempt is { IsOpen: false }:
                HangUp(from);
                if (attempt.IsOffering)
                    mesh.ConnectFailed(from, refused: signal.Data == NoCapacity);
                return;
            case SignalType.Bye when signal.Data == NoCapacity && !_attempts.ContainsKey(from):
                mesh.LinkClosed(from, LinkKind.Relay);
                return;
            case SignalType.Answer when attempt is { IsAnswered: true }:
                // It has come by a second route. WebRTC would fail on it.
                return;
            case SignalType.Answer or SignalType.Candidate or SignalType.Bye when attempt is not null:
                attempt.IsAnswered |= signal.Type == SignalType.Answer;
                break;
            default:
                context.Stats.SignalsRefused++;
                return;
        }

        context.Platform.RemoteSignal(from, signal.Connection, signal.Type, signal.Data, signal.Mid);
    }

    public byte[] MeetingCode()
    {
        Span<byte> id = stackalloc byte[PeerId.SizeBytes];
        context.Self.Write(id);
        return [.. id, .. _attempts.GetValueOrDefault(_meets)?.Code ?? []];
    }

    public bool Meet(ReadOnlySpan<byte> code)
    {
        var peer = code.Length is >= PeerId.SizeBytes and <= MeetingCodeBytesMax ? PeerId.Read(code) : context.Self;
        if (peer == context.Self || peer.IsNone || IsDirect(peer) || !permissions.CanConnect)
            return false;
        _meets = peer;
        permissions.Introduce(peer);
        if (code.Length == PeerId.SizeBytes)
        {
            HangUp(peer);
            Dial(peer, byCode: true);
        }

        var signals = new BatchReader(code[PeerId.SizeBytes..]);
        while (signals.TryNext(out var envelope))
        {
            if (EnvelopeCodec.TryRead(envelope, out var view) != VerifyError.None)
                return false;
            sender.Verify(peer, view.Payload, view.Signature, signal => Receive(peer, signal, SignalRoute.Code));
        }

        return signals.Error == VerifyError.None;
    }

    /// <summary>Starts an attempt for a peer's offer, and returns true, or refuses the offer.</summary>
    private bool AcceptOffer(PeerId from, uint connection, SignalRoute route)
    {
        var (viaServer, byCode) = (route == SignalRoute.Server, route == SignalRoute.Code);
        if (!MayLink(from, byCode))
        {
            // The server may introduce the two at different moments. A bye lets the other side try again soon.
            context.Stats.OffersForbidden++;
            SendBye(from, connection, viaServer);
            return false;
        }

        var attempt = _attempts.GetValueOrDefault(from);
        var isCrossing = attempt is { IsOffering: true, IsOpen: false } && (attempt.IsByCode || !byCode);
        if (isCrossing && MeshNode.OffersFirst(context.Self, from))
            return false;
        if (attempt?.Connection == connection)
        {
            // The offer is a repeat, so the answer was lost.
            if (viaServer && attempt is { IsOpen: false, ViaServer: false, Description: { } answer })
                sender.Send(from, answer, attempt.ViaServer = true);
            return false;
        }

        if (!mesh.AcceptsLink(from))
        {
            context.Stats.SignalsRefused++;
            SendBye(from, connection, viaServer, NoCapacity);
            return false;
        }

        if (attempt is { IsOpen: false, IsOffering: false } && context.NowMs - attempt.AtMs < OfferIntervalMs)
        {
            context.Stats.SignalsRefused++;
            return false;
        }

        var isFull = CountPending(false) >= AttemptsMax || CountPending(incomingOnly: true) >= IncomingAttemptsMax;
        if (isFull && attempt is not { IsOpen: false })
        {
            context.Stats.AttemptsRefused++;
            SendBye(from, connection, viaServer);
            return false;
        }

        HangUp(from);
        if (attempt is { IsOpen: true })
            mesh.LinkClosed(from, LinkKind.Direct);
        _attempts[from] = new Attempt(connection, isOffering: false, byCode, context.NowMs) { ViaServer = viaServer };
        return true;
    }

    /// <summary>An attempt has failed on this side, so the dialling side need not wait for its timeout.</summary>
    private void OnFailed(PeerId peer, Attempt attempt)
    {
        if (attempt.IsOffering)
            mesh.ConnectFailed(peer);
        else
            SendBye(peer, attempt.Connection, attempt.ViaServer);
    }

    private void SendBye(PeerId peer, uint connection, bool viaServer, string reason = "")
    {
        var bye = new Signal
        {
            Type = SignalType.Bye,
            Connection = connection,
            Data = reason,
        };
        sender.Send(peer, bye, viaServer);
    }

    private Attempt? Find(PeerId peer, uint connection) =>
        _attempts.TryGetValue(peer, out var attempt) && attempt.Connection == connection ? attempt : null;

    private bool MayLink(PeerId peer, bool byCode) =>
        permissions.CanConnect && permissions.Allows(peer) && (permissions.HasConsent || byCode);

    private int CountPending(bool incomingOnly)
    {
        var count = 0;
        foreach (var attempt in _attempts.Values)
            count += !attempt.IsOpen && !(incomingOnly && attempt.IsOffering) ? 1 : 0;
        return count;
    }

    private sealed class Attempt(uint connection, bool isOffering, bool isByCode, long atMs)
    {
        public uint Connection => connection;

        public bool IsOffering => isOffering;

        /// <summary>Whether the player has started it by entering a meeting code.</summary>
        public bool IsByCode => isByCode;

        public long AtMs => atMs;

        public bool IsOpen { get; set; }

        public bool IsAnswered { get; set; }

        public bool ViaServer { get; set; }

        /// <summary>This side's offer or answer.</summary>
        public Signal? Description { get; set; }

        /// <summary>This side's signed signals as a batch, for a meeting code.</summary>
        public byte[] Code { get; private set; } = [];

        public void AddToCode(byte[] envelope)
        {
            var batch = new BatchWriter(new byte[MeetingCodeBytesMax - PeerId.SizeBytes - Code.Length]);
            if (batch.TryAdd(envelope))
                Code = [.. Code, .. batch.Written];
        }
    }
}
