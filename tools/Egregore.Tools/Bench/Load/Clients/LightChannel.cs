using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Egregore.Tools.Bench.Net;
using Egregore.WebRtc;
using Egregore.WebRtc.Dtls;
using Egregore.WebRtc.Host;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Sctp;
using Egregore.WebRtc.Sdp;
using Egregore.WebRtc.Stun;

namespace Egregore.Tools.Bench.Load;

/// <summary>
/// A browser's end of the data channel to the server: ICE checks, DTLS, and a whole SCTP association with its
/// acknowledgements. Unlike an <see cref="RtcPeerConnection"/>, it is polled and has no timers.
/// </summary>
internal sealed class LightChannel : IDtlsOwner, IDisposable
{
    // As Chromium checks a stable connection.
    private const int CheckIntervalMs = 2_500;
    private const int FirstCheckIntervalMs = 200;

    private static readonly RtcCertificate Certificate = RtcCertificate.Generate();

    // Only the thread of the handshake competes for it.
    private readonly Lock _lock = new();
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly IceCredentials _credentials = IceCredentials.Create(RandomNumberGenerator.Fill);
    private readonly SctpAssociation _sctp;
    private readonly RtcDatagramHandler _onMessage;
    private readonly List<byte> _inbox = [];
    private readonly List<int> _inboxEnds = [];
    private SessionDescription? _server;
    private DtlsSession? _dtls;
    private long _checksAtMs;

    /// <param name="index">Selects the player's address.</param>
    /// <param name="onMessage">Gets the server's messages. It may send.</param>
    public LightChannel(int index, RtcDatagramHandler onMessage)
    {
        _onMessage = onMessage;
        _sctp = new SctpAssociation(tag: 1, initialTsn: 1, packet => _dtls!.Send(packet), (_, bytes) => Keep(bytes));
        _socket.Bind(new IPEndPoint(new IPAddress([127, (byte)(1 + (index / 256)), (byte)index, 1]), 0));
        _socket.Blocking = false;
    }

    public SafeSocketHandle Handle => _socket.SafeHandle;

    public string Offer =>
        new SessionDescription(_credentials, Certificate.Fingerprint, DtlsSetup.ActPass, Mid: "0", []).ToString();

    public bool IsOpen => _sctp.State == SctpState.Established;

    public Packets Received { get; private set; }

    public Packets Sent { get; private set; }

    TimeSpan IDtlsOwner.HandshakeTimeout => TimeSpan.FromSeconds(30);

    public void Connect(string answer)
    {
        _server = SessionDescription.TryParse(answer, out var error) ?? throw new BenchException(error);
        _socket.Connect(_server.Candidates[0].Address.ToEndPoint());
        _dtls = new DtlsSession(this, Certificate, _server.Fingerprint, isServer: false);
    }

    /// <summary>Handles one datagram that has arrived.</summary>
    public void Read()
    {
        Span<byte> buffer = stackalloc byte[HostSocket.DatagramBytesMax];
        ReadOnlySpan<byte> datagram = buffer[.._socket.Receive(buffer, SocketFlags.None, out _)];
        if (datagram.IsEmpty)
            return;
        Received = Received.With(datagram.Length);
        lock (_lock)
        {
            if (StunMessage.LooksLikeStun(datagram))
                _dtls!.Start();
            else
                Decrypt(datagram);
        }

        // The association's callbacks must not call it.
        var start = 0;
        foreach (var end in _inboxEnds)
        {
            _onMessage(CollectionsMarshal.AsSpan(_inbox)[start..end]);
            start = end;
        }

        _inbox.Clear();
        _inboxEnds.Clear();
    }

    /// <summary>Sends the checks and acknowledgements that are due.</summary>
    public void Frame(long nowMs)
    {
        if (_dtls is null)
            return;
        lock (_lock)
        {
            if (nowMs >= _checksAtMs)
                SendCheck(nowMs);
            var nowUs = Libc.NowUs;
            if (_dtls.State == DtlsState.Connected)
                _sctp.Start(nowUs);
            if (nowUs >= _sctp.NextDeadlineUs)
                _sctp.Flush(nowUs);
        }
    }

    public void Send(ReadOnlySpan<byte> message)
    {
        _sctp.Sender?.TryEnqueue(SctpStream.Unreliable, message);
        _sctp.Flush(Libc.NowUs);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _dtls?.Dispose();
            _socket.Dispose();
        }
    }

    void IDtlsOwner.SendDatagram(ReadOnlySpan<byte> datagram) => SendDatagram(datagram);

    void IDtlsOwner.Invoke(Action action)
    {
        lock (_lock)
            action();
    }

    private void Decrypt(ReadOnlySpan<byte> datagram)
    {
        Span<byte> packet = stackalloc byte[HostSocket.DatagramBytesMax];
        var nowUs = Libc.NowUs;
        for (int length; (length = _dtls!.Read(ref datagram, packet)) > 0; )
            _sctp.Receive(packet[..length], nowUs);
        _sctp.Flush(nowUs);
    }

    private void Keep(ReadOnlySpan<byte> message)
    {
        _inbox.AddRange(message);
        _inboxEnds.Add(_inbox.Count);
    }

    private void SendCheck(long nowMs)
    {
        _checksAtMs = nowMs + (Received.Count == 0 ? FirstCheckIntervalMs : CheckIntervalMs);
        Span<byte> check = stackalloc byte[128];
        var writer = new StunWriter(check, StunClass.Request, StunMethod.Binding, new TransactionId((ulong)nowMs, 1));
        writer.Add(
            StunAttribute.Username,
            Encoding.UTF8.GetBytes($"{_server!.Credentials.Ufrag}:{_credentials.Ufrag}")
        );
        writer.AddUInt32(StunAttribute.Priority, 1);
        writer.AddUInt64(StunAttribute.IceControlling, 1);
        writer.Add(StunAttribute.UseCandidate, []);
        writer.AddIntegrity(_server.Credentials.Key);
        writer.AddFingerprint();
        SendDatagram(check[..writer.Length]);
    }

    private void SendDatagram(ReadOnlySpan<byte> datagram)
    {
        Sent = Sent.With(datagram.Length);
        _socket.Send(datagram, SocketFlags.None, out _);
    }
}
