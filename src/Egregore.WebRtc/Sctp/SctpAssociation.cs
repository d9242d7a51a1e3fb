using static System.Buffers.Binary.BinaryPrimitives;

namespace Egregore.WebRtc.Sctp;

/// <summary>The states of an association (RFC 9260 section 4).</summary>
internal enum SctpState
{
    New,

    /// <summary>INIT was sent.</summary>
    CookieWait,

    /// <summary>COOKIE ECHO was sent.</summary>
    CookieEchoed,
    Established,

    /// <summary>One end has closed the association.</summary>
    Closed,

    /// <summary>Aborted, because the peer sent fragments that do not fit together or a message too long.</summary>
    ProtocolViolation,

    /// <summary>Aborted, because the peer answered no retransmission.</summary>
    PeerUnreachable,
}

/// <summary>
/// An SCTP association over DTLS (RFC 9260, RFC 8261) with the two streams of <see cref="SctpStream"/>. This class has
/// the handshake and the dispatch of chunks; <see cref="SctpSender"/> and <see cref="SctpReceiver"/> carry the data.
/// </summary>
/// <remarks>
/// <para>
/// It does no I/O and is not thread-safe. Call <see cref="Flush"/> after every other method, and again at
/// <see cref="NextDeadlineUs"/>. Callbacks must not call the association.
/// </para>
/// <para>
/// DTLS authenticates every packet, and ICE detects a dead peer. So checksums are not verified, the cookie is not
/// signed, and no heartbeats are sent. There is no graceful shutdown, restart or stream reset: a peer that begins to
/// close the association or a channel ends it at once.
/// </para>
/// </remarks>
/// <param name="tag">Our verification tag, which must not be 0.</param>
/// <param name="initialTsn">The TSN of our first chunk.</param>
/// <param name="send">Sends a packet.</param>
/// <param name="deliver">Handles a received message.</param>
internal sealed class SctpAssociation(uint tag, uint initialTsn, RtcDatagramHandler send, SctpMessageHandler deliver)
{
    // The fixed fields of an INIT. They are all that we need of the peer, so they also serve as our cookie.
    private const int InitFixedBytes = 16;
    private const int HandshakeAttemptsMax = 9;

    private byte[] _peerInit = [];
    private byte[] _peerCookie = [];
    private int _handshakeAttempts;
    private long _handshakeAtUs = long.MaxValue;
    private SctpReceiver? _receiver;

    public SctpState State { get; private set; }

    public bool HasEnded => State >= SctpState.Closed;

    /// <summary>The sending half; null unless the association is established.</summary>
    public SctpSender? Sender { get; private set; }

    /// <summary>When <see cref="Flush"/> is due; <see cref="long.MaxValue"/> if no timer runs.</summary>
    public long NextDeadlineUs => Sender is null ? _handshakeAtUs : Math.Min(Sender.NextDeadlineUs, _receiver!.AckAtUs);

    private uint PeerTag => ReadUInt32BigEndian(_peerInit);

    /// <summary>Begins the handshake. Both ends may do so at the same time.</summary>
    public void Start(long nowUs)
    {
        if (State == SctpState.New)
            (State, _handshakeAtUs) = (SctpState.CookieWait, nowUs);
    }

    /// <summary>Handles one packet. Chunks that are malformed, unknown or out of place are ignored.</summary>
    public void Receive(ReadOnlySpan<byte> packet, long nowUs)
    {
        if (HasEnded || packet.Length <= PacketWriter.HeaderBytes)
            return;
        var chunks = new ChunkReader(packet[PacketWriter.HeaderBytes..]);
        var (hasData, hasReplied) = (false, false);
        while (!HasEnded && chunks.Next())
        {
            var value = chunks.Value;
            if (ReadUInt32BigEndian(packet[4..]) != (chunks.Type == ChunkType.Init ? 0 : tag))
                return;
            switch (chunks.Type)
            {
                case ChunkType.Data when _receiver is not null:
                    hasData = true;
                    if (!_receiver.OnData(chunks.Flags, value, nowUs))
                        Abort(SctpState.ProtocolViolation);
                    break;
                case ChunkType.ForwardTsn when _receiver is not null && value.Length >= sizeof(uint):
                    if (!_receiver.OnForwardTsn(ReadUInt32BigEndian(value), nowUs))
                        Abort(SctpState.ProtocolViolation);
                    break;
                case ChunkType.Sack:
                    Sender?.OnSack(value, nowUs);
                    break;
                case ChunkType.Init when State != SctpState.Established && value.Length >= InitFixedBytes:
                    SendInit(ReadUInt32BigEndian(value), cookie: value[..InitFixedBytes]);
                    return;
                case ChunkType.InitAck when State == SctpState.CookieWait && value.Length >= InitFixedBytes:
                    OnInitAck(value, nowUs);
                    return;
                case ChunkType.CookieEcho when !hasReplied && value.Length == InitFixedBytes:
                    hasReplied = true;
                    OnCookieEcho(value);
                    break;
                case ChunkType.CookieAck when State == SctpState.CookieEchoed:
                    Establish();
                    break;
                case ChunkType.Heartbeat
                    when !hasReplied && State == SctpState.Established && value.Length <= PacketWriter.PayloadBytesMax:
                    hasReplied = true;
                    SendChunk(ChunkType.HeartbeatAck, value);
                    break;
                case ChunkType.Abort:
                    End(SctpState.Closed);
                    break;
                case ChunkType.Shutdown:
                case ChunkType.ReConfig
                    when value.Length >= 2 && ReadUInt16BigEndian(value) == ParameterType.OutgoingReset:
                    Abort(SctpState.Closed);
                    break;
            }
        }

        if (hasData)
            _receiver?.OnDataPacket(packet.Length, nowUs);
    }

    /// <summary>Runs the timers that are due, then sends acknowledgements and as much data as is allowed.</summary>
    public void Flush(long nowUs)
    {
        if (nowUs >= _handshakeAtUs)
            SendHandshake(nowUs);
        Sender?.OnTimer(nowUs);
        if (Sender is { IsPeerUnreachable: true })
            Abort(SctpState.PeerUnreachable);
        if (Sender is null || _receiver is null)
            return;

        Span<byte> buffer = stackalloc byte[PacketWriter.PacketBytesMax];
        while (true)
        {
            var writer = new PacketWriter(buffer);
            // An acknowledgement that is not due yet travels with data.
            if (nowUs >= _receiver.AckAtUs || (_receiver.AckAtUs != long.MaxValue && Sender.CanSend()))
                _receiver.WriteSack(ref writer);
            Sender.Write(ref writer, nowUs);
            if (writer.IsEmpty)
                return;
            send(writer.Finish(PeerTag));
        }
    }

    /// <summary>Ends the association in the given state, and tells the peer. Queued messages are discarded.</summary>
    public void Abort(SctpState state)
    {
        if (HasEnded)
            return;
        if (_peerInit.Length > 0)
            SendChunk(ChunkType.Abort, []);
        End(state);
    }

    private void SendHandshake(long nowUs)
    {
        if (_handshakeAttempts == HandshakeAttemptsMax)
        {
            Abort(SctpState.PeerUnreachable);
            return;
        }

        var timeoutUs = RttEstimator.InitialTimeoutUs << _handshakeAttempts++;
        _handshakeAtUs = nowUs + Math.Min(timeoutUs, RttEstimator.TimeoutUsMax);
        if (State == SctpState.CookieWait)
            SendInit(peerTag: 0, cookie: []);
        else
            SendChunk(ChunkType.CookieEcho, _peerCookie);
    }

    private void OnInitAck(ReadOnlySpan<byte> value, long nowUs)
    {
        for (var parameters = new ChunkReader(value[InitFixedBytes..]); parameters.Next(); )
        {
            var cookie = parameters.Value;
            if (parameters.ParameterType != ParameterType.StateCookie || cookie.Length > PacketWriter.PayloadBytesMax)
                continue;
            (_peerInit, _peerCookie) = (value[..InitFixedBytes].ToArray(), cookie.ToArray());
            State = SctpState.CookieEchoed;
            _handshakeAttempts = 0;
            _handshakeAtUs = nowUs;
        }
    }

    private void OnCookieEcho(ReadOnlySpan<byte> cookie)
    {
        if (State != SctpState.Established)
        {
            _peerInit = cookie.ToArray();
            Establish();
        }

        // The peer repeats its cookie if our answer was lost.
        if (ReadUInt32BigEndian(cookie) == PeerTag)
            SendChunk(ChunkType.CookieAck, []);
    }

    private void Establish()
    {
        State = SctpState.Established;
        _handshakeAtUs = long.MaxValue;
        _peerCookie = [];
        Sender = new SctpSender(initialTsn, peerWindow: ReadUInt32BigEndian(_peerInit.AsSpan(4)));
        _receiver = new SctpReceiver(ReadUInt32BigEndian(_peerInit.AsSpan(12)), deliver);
    }

    private void End(SctpState state) =>
        (State, _handshakeAtUs, Sender, _receiver) = (state, long.MaxValue, null, null);

    private void SendInit(uint peerTag, ReadOnlySpan<byte> cookie)
    {
        var writer = new PacketWriter(stackalloc byte[PacketWriter.PacketBytesMax]);
        writer.Init(tag, initialTsn, cookie);
        send(writer.Finish(peerTag));
    }

    private void SendChunk(byte type, ReadOnlySpan<byte> value)
    {
        var writer = new PacketWriter(stackalloc byte[PacketWriter.PacketBytesMax]);
        value.CopyTo(writer.Chunk(type, 0, value.Length));
        send(writer.Finish(PeerTag));
    }
}
