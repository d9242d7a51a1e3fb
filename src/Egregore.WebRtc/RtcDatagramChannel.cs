using System.Net;
using System.Security.Cryptography;
using Egregore.WebRtc.Dtls;
using Egregore.WebRtc.Host;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Sctp;
using Egregore.WebRtc.Sdp;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc;

/// <summary>Handles one message, on the host's receiving thread. It must not block or throw.</summary>
/// <param name="message">Valid during the call only.</param>
public delegate void RtcDatagramHandler(ReadOnlySpan<byte> message);

/// <summary>
/// A server's end of one unreliable data channel. The client is an ordinary peer connection with a negotiated channel:
/// id 1, unordered, without retransmissions. Each message is one UDP datagram. Thread-safe.
/// </summary>
/// <remarks>
/// This is an ICE-lite agent (RFC 8445 section 2.5), so it never contacts an address that the client names. It keeps
/// the first address that knows the password; a client that moves must make a new offer. It has no queues and no
/// congestion control: the caller bounds what it sends, and disposes a channel whose client does not answer.
/// </remarks>
public sealed class RtcDatagramChannel : IHostClient, IDtlsOwner, IDisposable
{
    /// <summary>The longest message in either direction, in bytes. A longer one is dropped.</summary>
    public const int MessageBytesMax = DatagramAssociation.MessageBytesMax;

    // Limits the retransmissions that a client can direct at a victim by forging its source address.
    private const int HandshakeSecondsMax = 3;

    // A client that sends more is disconnected.
    private const int PacketsPerSecondMax = 1_000;

    // Timers fire on this grid, so that one wake-up serves many channels.
    private const long TimerGridUs = 20_000;

    [ThreadStatic]
    private static byte[]? _packet;

    private readonly Lock _lock = new();
    private readonly RtcEndpoint _host;
    private readonly RtcDatagramHandler _onMessage;
    private readonly IceCredentials _credentials = IceCredentials.Create(RandomNumberGenerator.Fill);
    private readonly DatagramAssociation _sctp;
    private readonly DtlsSession _dtls;
    private readonly HostTimer _timer;
    private HostSocket? _socket;
    private TransportAddress _client;
    private (long Second, int Packets) _received;
    private bool _isDisposed;

    /// <param name="host">The host that owns the UDP port.</param>
    /// <param name="certificate">The server's certificate.</param>
    /// <param name="offer">The client's session description. Its candidates are ignored.</param>
    /// <param name="addresses">The addresses at which the client can reach the host's port.</param>
    /// <param name="onMessage">Gets the client's messages, possibly reordered or repeated.</param>
    /// <exception cref="RtcException">The offer is invalid, or the host is full.</exception>
    public RtcDatagramChannel(
        RtcEndpoint host,
        RtcCertificate certificate,
        string offer,
        IEnumerable<IPAddress> addresses,
        RtcDatagramHandler onMessage
    )
    {
        var remote = SessionDescription.TryParse(offer, out var error)
            ?? throw new RtcException(RtcErrorKind.InvalidDescription, error);
        host.Register(this, _credentials, transactionTag: null);
        _dtls = new DtlsSession(this, certificate, remote.Fingerprint, isServer: true);
        (_host, _onMessage, _timer, _sctp) = (host, onMessage, new(OnTimer), new(_dtls.Send));
        var candidates = addresses.Select(
            (address, i) =>
                IceCandidate.Create(
                    IceCandidateType.Host,
                    TransportAddress.From(address, host.Port),
                    ushort.MaxValue - i
                )
        );
        Answer = new SessionDescription(
            _credentials,
            certificate.Fingerprint,
            DtlsSetup.Passive,
            remote.Mid,
            [.. candidates]
        )
        {
            MessageBytesMax = MessageBytesMax,
            IsIceLite = true,
            HasAllCandidates = true,
        }.ToString();
    }

    /// <summary>The session description for the client.</summary>
    public string Answer { get; }

    /// <summary>Gets the reason why the handshake has failed, on its thread. It must not block or throw.</summary>
    public Action<string>? HandshakeFailed { get; init; }

    /// <summary>How many milliseconds ago the current message reached the socket. Read it in the handler.</summary>
    public long MessageAgeMs => _socket is { } socket ? Math.Max(0, HostSocket.SystemMs - socket.ArrivalMs) : 0;

    // An IPv6 site has a prefix of 48 bits.
    int IDtlsOwner.NetworkHash => HashCode.Combine(_client.IsIPv6 ? _client.High >> 16 : _client.Low);

    TimeSpan IDtlsOwner.HandshakeTimeout => TimeSpan.FromSeconds(HandshakeSecondsMax);

    /// <summary>Sends a message. It is dropped if the channel is not open.</summary>
    public void Send(ReadOnlySpan<byte> message)
    {
        lock (_lock)
            _sctp.Send(message);
    }

    /// <summary>Closes the channel, and tells the client.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
            _dtls.Dispose();
            if (_socket is not null)
                _host.Release(_socket, _client, this);
            _host.Timers.Cancel(_timer);
            _host.Unregister(_credentials, transactionTag: null);
        }
    }

    bool IHostClient.OnDatagram(HostSocket socket, in TransportAddress remote, ReadOnlySpan<byte> datagram)
    {
        if (StunMessage.LooksLikeStun(datagram))
        {
            // Only the client knows this channel's name. Its bad checks count against it, and not against the host.
            lock (_lock)
            {
                if (CountPacket())
                    AnswerCheck(socket, remote, datagram);
                return true;
            }
        }

        // The handler runs without the lock, so that it may take locks under which others send.
        var buffer = _packet ??= new byte[DtlsSession.PacketBytesMax];
        for (int length; (length = ReadPacket(ref datagram, buffer)) > 0; )
            DatagramAssociation.Deliver(buffer.AsSpan(0, length), _onMessage);
        return true;
    }

    void IDtlsOwner.SendDatagram(ReadOnlySpan<byte> datagram) => _socket?.Send(_client, datagram);

    void IDtlsOwner.Invoke(Action action)
    {
        lock (_lock)
        {
            action();
            if (_isDisposed || _dtls.Error is not { } error)
                return;
            Dispose();
            HandshakeFailed?.Invoke(error);
        }
    }

    private void OnTimer()
    {
        lock (_lock)
        {
            if (_sctp.AckDueUs <= _host.NowUs)
                _sctp.Send([]);
            else
                Arm(_sctp.AckDueUs);
        }
    }

    private void AnswerCheck(HostSocket socket, in TransportAddress remote, ReadOnlySpan<byte> datagram)
    {
        if (
            !StunMessage.TryParse(datagram, out var check)
            || check.Class != StunClass.Request
            || !check.CheckIntegrity(_credentials.Key)
        )
        {
            return;
        }

        if (_socket is null && _host.TryClaim(socket, remote, this, replace: false))
            (_socket, _client) = (socket, remote);
        if (socket == _socket && remote == _client)
            IceAgent.Respond(socket, remote, check, _credentials.Key);
    }

    /// <summary>Decrypts the next packet of a datagram, and returns its length; 0 if there is none.</summary>
    private int ReadPacket(ref ReadOnlySpan<byte> datagram, Span<byte> buffer)
    {
        lock (_lock)
        {
            var length = _dtls.Read(ref datagram, buffer);
            if (length == 0 || !CountPacket())
                return 0;
            _sctp.Receive(buffer[..length], _host.NowUs);
            Arm(_sctp.AckDueUs);
            return length;
        }
    }

    /// <summary>Counts a packet from the client. Returns false if it exceeds the rate limit.</summary>
    private bool CountPacket()
    {
        var second = _host.NowUs / 1_000_000;
        _received = (second, second == _received.Second ? _received.Packets + 1 : 1);
        if (_received.Packets > PacketsPerSecondMax)
            Dispose();
        return !_isDisposed;
    }

    private void Arm(long dueUs)
    {
        if (!_isDisposed && dueUs != long.MaxValue)
            _host.Timers.Arm(_timer, ((dueUs / TimerGridUs) + 1) * TimerGridUs);
    }
}
