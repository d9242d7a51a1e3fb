using System.Buffers.Binary;
using System.Security.Cryptography;
using Egregore.Protocol;

namespace Egregore.Client.Core.Mesh;

/// <summary>Spreads signed messages to all members, by flooding.</summary>
/// <remarks>
/// <para>
/// The origin signs <c>"egregore/gossip/1" | origin | time | topic | body</c>, and sends the message over all its
/// links. Each node verifies it, delivers it once, and forwards it over the links that have not brought it. So a
/// forgery dies at the first honest node, and a lost copy needs no repair.
/// </para>
/// <para>
/// Neighbours get a message at about the same time, so most links would carry it in both directions. In a dense mesh,
/// one end of each link therefore defers its copy, and drops it if the other end's arrives first. The two ends
/// take turns by the message's counter.
/// </para>
/// <para>
/// A cache of ids and an age limit end the flood. There is no hop count: it could not be signed, so a forwarder could
/// lower it to censor a message.
/// </para>
/// </remarks>
/// <param name="self">This peer.</param>
/// <param name="platform">Signs and verifies.</param>
/// <param name="links">The open links.</param>
/// <param name="deliver">Gets each verified message with the link that brought it. Returns whether to forward.</param>
/// <param name="onForged">Gets the link that has brought a false signature.</param>
internal sealed class GossipFlood(
    PeerId self,
    IMeshPlatform platform,
    LinkTable links,
    Func<Gossip, PeerLink, bool> deliver,
    Action<PeerLink> onForged
)
{
    public const int BodyBytesMax = 16 * 1024;

    public const int SeenMax = 4_096;

    /// <summary>How far a peer's estimate of the server's clock may be ahead of this node's.</summary>
    private const int ClockSkewMsMax = 60_000;

    private const int AgeMsMax = ClockSkewMsMax + 30_000;

    // The messages that may wait for the platform: this node's own, and those of each link. They expire.
    private const int WaitingMax = 64;
    private const int WaitingMsMax = 10_000;

    // A new link gets this node's own recent messages, since a client may publish before its first link opens.
    private const int BacklogMax = 32;
    private const int BacklogMs = 4_000;

    // A node with more links than this defers half of its copies, by about a round trip.
    private const int SparseLinksMax = 4;
    private const int DeferredMs = 60;

    /// <summary>A forwarded message counts as at least this long, which also limits their number.</summary>
    private const int ChargedBytesMin = 512;

    /// <summary>An envelope's time is in milliseconds, above these bits of a counter that makes ids unique.</summary>
    private const int CounterBits = 16;

    private readonly HashSet<ulong> _seen = [];
    private readonly Queue<ulong> _seenOldestFirst = new();
    private readonly List<Message> _unsigned = [];
    private readonly List<Message> _unverified = [];
    private readonly List<Message> _backlog = [];
    private readonly Queue<(Message Message, long DueMs)> _deferred = new();
    private ushort _counter;
    private byte _firstLink;

    // Copies forwarded through the server, which accepts 200 messages a second. Inputs and signals must still fit.
    private TokenBucket _relayed = new(60, 120, 0);

    public int SeenCount => _seen.Count;

    private static ReadOnlySpan<byte> SigningDomain => "egregore/gossip/1"u8;

    /// <summary>Returns false if the body is too long, or too many messages wait for their signature.</summary>
    public bool Publish(GossipTopic topic, ReadOnlySpan<byte> body)
    {
        if (body.Length > BodyBytesMax || _unsigned.Count >= WaitingMax)
            return false;
        var time = ((ulong)platform.ServerTimeMs << CounterBits) | _counter++;
        var signed = SigningBytes(self, time, (byte)topic, body);
        var gossip = new Gossip
        {
            Id = IdOf(signed),
            Origin = self,
            Topic = (byte)topic,
            Body = body.ToArray(),
            PublicKey = platform.PublicKey,
        };
        var message = new Message(gossip, time, platform.NowMs);
        _unsigned.Add(message);
        platform.Sign(signed, signature => OnSigned(message, signature));
        return true;
    }

    public ReceiveResult Receive(PeerLink link, in EnvelopeView envelope)
    {
        if (GossipView.TryRead(envelope.Payload, out var view) != VerifyError.None)
            return ReceiveResult.Malformed;
        if (view.Body.Length > BodyBytesMax)
            return ReceiveResult.TooLarge;
        var ageMs = platform.ServerTimeMs - (long)(envelope.Time >> CounterBits);
        foreach (var (deferred, _) in _deferred)
        {
            if (deferred.Gossip.Id == view.Id && !deferred.Holders.Contains(link))
                deferred.Holders.Add(link);
        }

        if (view.Origin == self || _seen.Contains(view.Id) || ageMs > AgeMsMax)
            return ReceiveResult.Ignored;
        if (ageMs < -ClockSkewMsMax)
            return ReceiveResult.BadTime;

        var waiting = 0;
        foreach (var other in _unverified)
        {
            waiting += other.Holders[0] == link ? 1 : 0;
            // A copy with another key or signature is verified too, so a forgery cannot keep the true message out.
            if (
                other.Gossip.Id == view.Id
                && envelope.Signature.SequenceEqual(other.Signature.Span)
                && view.PublicKey.SequenceEqual(other.Gossip.PublicKey.Span)
            )
            {
                if (!other.Holders.Contains(link))
                    other.Holders.Add(link);
                return ReceiveResult.Ignored;
            }
        }

        return waiting < WaitingMax ? Verify(link, envelope, view) : ReceiveResult.RateLimited;
    }

    /// <summary>Call it once per frame.</summary>
    public void SendDeferred()
    {
        while (_deferred.TryPeek(out var next) && next.DueMs <= platform.NowMs)
            Forward(_deferred.Dequeue().Message, mayDefer: false);
    }

    /// <summary>Call it once a second.</summary>
    public void Expire()
    {
        var nowMs = platform.NowMs;
        _unsigned.RemoveAll(message => nowMs - message.AtMs >= WaitingMsMax);
        _unverified.RemoveAll(message => nowMs - message.AtMs >= WaitingMsMax);
        _backlog.RemoveAll(message => nowMs - message.AtMs >= BacklogMs);
    }

    public void SendBacklog(PeerLink link)
    {
        foreach (var message in _backlog)
            links.Send(link, Encode(message));
    }

    private void OnSigned(Message message, ReadOnlyMemory<byte> signature)
    {
        if (!_unsigned.Remove(message) || signature.Length != EnvelopeCodec.SignatureBytes)
            return;
        message.Signature = signature;
        if (_backlog.Count == BacklogMax)
            _backlog.RemoveAt(0);
        _backlog.Add(message);
        var envelope = Encode(message);
        foreach (var link in links.All)
            links.Send(link, envelope);
    }

    private ReceiveResult Verify(PeerLink link, in EnvelopeView envelope, in GossipView view)
    {
        var signed = SigningBytes(view.Origin, envelope.Time, view.Topic, view.Body);
        if (
            IdOf(signed) != view.Id
            || envelope.Signature.Length != EnvelopeCodec.SignatureBytes
            || !PlayerKeys.IsWellFormed(view.PublicKey)
            || PeerId.FromPublicKey(view.PublicKey) != view.Origin
        )
        {
            return ReceiveResult.Forged;
        }

        Gossip.TryRead(envelope.Payload, out var gossip);
        var message = new Message(gossip!, envelope.Time, platform.NowMs) { Signature = envelope.Signature.ToArray() };
        message.Holders.Add(link);
        _unverified.Add(message);
        platform.Verify(view.PublicKey, envelope.Signature, signed, isValid => OnVerified(message, isValid));
        return ReceiveResult.Accepted;
    }

    private void OnVerified(Message message, bool isValid)
    {
        var (gossip, from) = (message.Gossip, message.Holders[0]);
        if (!_unverified.Remove(message))
            return;
        if (!isValid)
        {
            // An honest forwarder would have verified it.
            onForged(from);
            return;
        }

        if (!_seen.Add(gossip.Id))
            return;
        _seenOldestFirst.Enqueue(gossip.Id);
        if (_seen.Count > SeenMax)
            _seen.Remove(_seenOldestFirst.Dequeue());
        if (!deliver(gossip, from))
            return;
        var isDense = links.Count > SparseLinksMax;
        Forward(message, mayDefer: isDense);
        if (isDense)
            _deferred.Enqueue((message, platform.NowMs + DeferredMs));
    }

    private void Forward(Message message, bool mayDefer)
    {
        var envelope = Encode(message);
        // The first link rotates, so that the limit on relays does not always leave out the same peers.
        var first = _firstLink++;
        for (var i = 0; i < links.Count; i++)
        {
            var link = links.All[(first + i) % links.Count];
            if (link.Peer == message.Gossip.Origin || message.Holders.Contains(link))
                continue;
            var isOdd = ((message.Time ^ self.Low ^ link.Peer.Low) & 1) == 1;
            if (mayDefer && isOdd == (self < link.Peer))
                continue;
            message.Holders.Add(link);
            var mayUse = link.IsDirect || _relayed.TryTake(1, platform.NowMs);
            if (mayUse && link.ForwardedBytes.TryTake(Math.Max(envelope.Length, ChargedBytesMin), platform.NowMs))
                links.Send(link, envelope);
        }
    }

    /// <summary>Encodes it anew, so that a forwarder cannot pad what this node sends.</summary>
    private ReadOnlySpan<byte> Encode(Message message)
    {
        var (buffer, payload) = (links.Buffer, message.Gossip.ToArray());
        var length = EnvelopeCodec.Write(
            buffer,
            Kind.Gossip,
            0,
            payload,
            time: message.Time,
            signature: message.Signature.Span
        );
        return buffer.AsSpan(0, length);
    }

    private static byte[] SigningBytes(PeerId origin, ulong time, byte topic, ReadOnlySpan<byte> body)
    {
        Span<byte> head = stackalloc byte[PeerId.SizeBytes + sizeof(ulong)];
        origin.Write(head);
        BinaryPrimitives.WriteUInt64LittleEndian(head[PeerId.SizeBytes..], time);
        return [.. SigningDomain, .. head, topic, .. body];
    }

    /// <summary>The first 8 bytes of SHA-256.</summary>
    private static ulong IdOf(ReadOnlySpan<byte> bytes)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(bytes, hash);
        return BinaryPrimitives.ReadUInt64BigEndian(hash);
    }

    private sealed class Message(Gossip gossip, ulong time, long atMs)
    {
        public Gossip Gossip => gossip;

        public ulong Time => time;

        public long AtMs => atMs;

        public ReadOnlyMemory<byte> Signature { get; set; }

        /// <summary>The links that need no further copy. The first one has brought the message.</summary>
        public List<PeerLink> Holders { get; } = [];
    }
}
