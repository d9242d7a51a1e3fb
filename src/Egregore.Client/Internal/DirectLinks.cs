using System.Buffers;
using System.Collections.Concurrent;
using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.WebRtc;

namespace Egregore.Client.Internal;

/// <summary>
/// The direct links of a native client: one WebRTC peer connection for each neighbour. Each has the same two negotiated
/// channels as in the browser (web/src/interop/rtc.ts): id 0, <c>reliable</c>, and id 1, <c>motion</c>, which is
/// unordered and never retransmitted. Everything runs on the client's thread, except the WebRTC handlers, which fill a
/// queue that <see cref="Pump"/> drains.
/// </summary>
/// <param name="host">The sockets, shared by all clients in the process.</param>
/// <param name="certificate">The certificate presented to every peer.</param>
/// <param name="onProblem">Told why a link cannot be opened, on the client's thread.</param>
public sealed class DirectLinks(RtcEndpoint host, RtcCertificate certificate, Action<string> onProblem) : IDisposable
{
    private const int LinksMax = 32;
    private const int MessageBytesMax = 64 * 1024;
    private const int EventsMax = 8192;
    private const int CandidatesWaitingMax = 64;

    // The timeout from the first signal until the channels are open.
    private const int ConnectTimeoutMs = 15_000;

    // A link that takes longer is reported. The client core abandons it after 10 s, and knows no reason.
    private const int SlowConnectMs = 8_000;

    // A motion state that would queue behind this many bytes is already outdated.
    private const int MotionBufferBytesMax = 64 * 1024;

    private readonly Dictionary<PeerId, Link> _links = [];
    private readonly ConcurrentQueue<LinkEvent> _events = new();
    private readonly Queue<(PeerId Peer, uint Connection)> _failed = new();
    private int _waiting;

    /// <summary>The ICE servers that the server announced. They apply to new links.</summary>
    public IReadOnlyList<RtcIceServer> IceServers { get; set; } = [];

    /// <summary>Whether peers see only a TURN server's address. It applies to new links.</summary>
    public bool HidesAddress { get; set; }

    /// <summary>Returns the messages and bytes received over links since the last call.</summary>
    public (long Messages, long Bytes) TakeMetrics()
    {
        var metrics = (_messagesIn, _bytesIn);
        _messagesIn = _bytesIn = 0;
        return metrics;
    }

    private long _messagesIn;
    private long _bytesIn;

    /// <summary>The number of open links to other players.</summary>
    public int OpenCount => _links.Values.Count(link => link.Open && !link.Peer.IsNone);

    /// <summary>Starts a connection to a peer, replacing any existing link to it.</summary>
    public void Offer(PeerId peer, uint connection)
    {
        if (CreateLink(peer, connection) is not { } link)
            return;
        Describe(link, SignalType.Offer, link.Connection.CreateOffer());
    }

    /// <summary>Handles a signalling message. An invalid one ends only that peer's connection attempt.</summary>
    public void Signal(PeerId peer, uint connection, SignalType type, string data, string mid)
    {
        if (type == SignalType.Offer)
        {
            if (CreateLink(peer, connection) is { } created)
                Answer(created, data);
            return;
        }

        if (!_links.TryGetValue(peer, out var link) || link.Number != connection)
            return;
        switch (type)
        {
            case SignalType.Answer
                when !link.Connection.TrySetRemoteDescription(
                    new RtcSessionDescription(RtcSdpType.Answer, data),
                    out var error
                ):
                Report(peer, error);
                End(link);
                break;
            case SignalType.Bye:
                End(link);
                break;
            case SignalType.Answer:
                RemoteKnown(link);
                break;
            case SignalType.Candidate when link.RemoteKnown:
                link.Connection.TryAddIceCandidate(new RtcIceCandidate { Candidate = data, SdpMid = mid }, out _);
                break;
            case SignalType.Candidate when link.Waiting.Count < CandidatesWaitingMax:
                link.Waiting.Add(new RtcIceCandidate { Candidate = data, SdpMid = mid });
                break;
        }
    }

    /// <summary>
    /// Sends a message if the channel is open. A message that does not fit is dropped; on the reliable channel, that
    /// closes the link.
    /// </summary>
    public void Send(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message)
    {
        if (!_links.TryGetValue(peer, out var link) || !link.Open)
            return;
        if (channel == LinkChannel.Motion)
        {
            if (link.Motion.BufferedAmount <= MotionBufferBytesMax)
                link.Motion.TrySend(message);
        }
        else if (link.Reliable.TrySend(message) != RtcSendResult.Queued)
        {
            End(link);
        }
    }

    /// <summary>Closes a link without notifying the client core.</summary>
    public void HangUp(PeerId peer)
    {
        if (_links.Remove(peer, out var link))
            link.Connection.Close();
    }

    /// <summary>Delivers everything received since the last call to the client core.</summary>
    public void Pump(ClientCore core, long nowMs)
    {
        while (_failed.TryDequeue(out var failed))
            core.LinkClosed(failed.Peer, failed.Connection, nowMs);
        while (_events.TryDequeue(out var one))
        {
            Interlocked.Decrement(ref _waiting);
            if (_links.GetValueOrDefault(one.Link.Peer) == one.Link)
                Deliver(core, one, nowMs);
            if (one.Message is not null)
                ArrayPool<byte>.Shared.Return(one.Message);
        }

        foreach (var link in _links.Values)
        {
            var waitedMs = link.Open ? 0 : nowMs - (link.StartMs ??= nowMs);
            if (waitedMs > SlowConnectMs && !link.IsReported)
            {
                link.IsReported = true;
                Report(link.Peer, link.Connection.WaitReason);
            }

            if (waitedMs > ConnectTimeoutMs)
                Push(new LinkEvent(EventType.Closed, link));
        }
    }

    public void Dispose()
    {
        foreach (var link in _links.Values)
            link.Connection.Close();
        _links.Clear();
    }

    private void Deliver(ClientCore core, in LinkEvent one, long nowMs)
    {
        var link = one.Link;
        switch (one.Type)
        {
            case EventType.Signal:
                core.LocalSignal(link.Peer, link.Number, one.Signal, one.Data, one.Mid, nowMs);
                break;
            case EventType.Opened:
                link.Open = true;
                core.LinkOpened(link.Peer, link.Number, nowMs);
                break;
            case EventType.Message:
                _messagesIn++;
                _bytesIn += one.Length;
                core.ReceiveLink(link.Peer, one.Message.AsSpan(0, one.Length), nowMs);
                break;
            case EventType.Closed:
                if (!link.Open && link.Connection.FailureReason is { } reason)
                    Report(link.Peer, reason);
                _links.Remove(link.Peer);
                link.Connection.Close();
                core.LinkClosed(link.Peer, link.Number, nowMs);
                break;
        }
    }

    private Link? CreateLink(PeerId peer, uint connection)
    {
        HangUp(peer);
        if (_links.Count >= LinksMax)
        {
            _failed.Enqueue((peer, connection));
            return null;
        }

        RtcPeerConnection created;
        try
        {
            created = new RtcPeerConnection(
                new RtcConfiguration
                {
                    Certificate = certificate,
                    // The server has a public address, and already knows this client's address.
                    IceServers = peer.IsNone ? [] : IceServers,
                    IceTransportPolicy =
                        HidesAddress && !peer.IsNone ? RtcIceTransportPolicy.Relay : RtcIceTransportPolicy.All,
                },
                host
            );
        }
        catch (RtcException e)
        {
            Report(peer, e.Message);
            _failed.Enqueue((peer, connection));
            return null;
        }

        var link = new Link(peer, connection, created, created.Reliable, created.Unreliable);
        created.ConnectionStateChanged += state =>
            Push(new LinkEvent(state == RtcPeerConnectionState.Connected ? EventType.Opened : EventType.Closed, link));
        created.Reliable.Message += (from, message) => OnMessage(link, from, message);
        created.Unreliable.Message += (from, message) => OnMessage(link, from, message);
        _links[peer] = link;
        return link;
    }

    private void Answer(Link link, string offer)
    {
        if (!link.Connection.TrySetRemoteDescription(new RtcSessionDescription(RtcSdpType.Offer, offer), out var error))
        {
            Report(link.Peer, error);
            End(link);
            return;
        }

        RemoteKnown(link);
        Describe(link, SignalType.Answer, link.Connection.CreateAnswer());
    }

    /// <summary>
    /// Sends the description with the candidates that are known now; without ICE servers, those are all. Later
    /// candidates must follow the description, since a peer cannot use them without it.
    /// </summary>
    private void Describe(Link link, SignalType type, RtcSessionDescription description)
    {
        var connection = link.Connection;
        connection.SetLocalDescription(description);
        lock (link)
        {
            var isGathered = connection.IceGatheringState == RtcIceGatheringState.Complete;
            if (!isGathered)
                connection.IceCandidate += candidate => Trickle(link, candidate);
            Push(new LinkEvent(EventType.Signal, link, type, connection.LocalDescription!.Sdp));
        }
    }

    private void Trickle(Link link, RtcIceCandidate? candidate)
    {
        lock (link)
        {
            Push(
                new LinkEvent(
                    EventType.Signal,
                    link,
                    SignalType.Candidate,
                    candidate?.Candidate ?? "",
                    candidate?.SdpMid ?? ""
                )
            );
        }
    }

    private static void RemoteKnown(Link link)
    {
        link.RemoteKnown = true;
        foreach (var candidate in link.Waiting)
            link.Connection.TryAddIceCandidate(candidate, out _);
        link.Waiting.Clear();
    }

    private void Report(PeerId peer, string reason) =>
        onProblem(
            peer.IsNone
                ? $"No UDP to the server, so inputs take the WebSocket: {reason}."
                : $"No direct link to a player, so the server relays: {reason}."
        );

    private void End(Link link)
    {
        HangUp(link.Peer);
        _failed.Enqueue((link.Peer, link.Number));
    }

    /// <summary>Runs on the host's thread.</summary>
    private void OnMessage(Link link, RtcDataChannel channel, ReadOnlySpan<byte> message)
    {
        if (message.Length <= MessageBytesMax && Volatile.Read(ref _waiting) < EventsMax)
        {
            var copy = ArrayPool<byte>.Shared.Rent(message.Length);
            message.CopyTo(copy);
            Push(new LinkEvent(EventType.Message, link) { Message = copy, Length = message.Length });
        }
        else if (channel == link.Reliable)
        {
            // A lost input is normal; a gap in the reliable channel is not.
            Push(new LinkEvent(EventType.Closed, link));
        }
    }

    private void Push(in LinkEvent one)
    {
        Interlocked.Increment(ref _waiting);
        _events.Enqueue(one);
    }

    private enum EventType : byte
    {
        Signal,
        Opened,
        Message,
        Closed,
    }

    private sealed record Link(
        PeerId Peer,
        uint Number,
        RtcPeerConnection Connection,
        RtcDataChannel Reliable,
        RtcDataChannel Motion
    )
    {
        public List<RtcIceCandidate> Waiting { get; } = [];

        public bool RemoteKnown { get; set; }

        public bool Open { get; set; }

        public long? StartMs { get; set; }

        public bool IsReported { get; set; }
    }

    private readonly record struct LinkEvent(
        EventType Type,
        Link Link,
        SignalType Signal = default,
        string Data = "",
        string Mid = ""
    )
    {
        public byte[]? Message { get; init; }

        public int Length { get; init; }
    }
}
