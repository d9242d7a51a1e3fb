using Org.BouncyCastle.Tls;

namespace Egregore.WebRtc.Dtls;

internal enum DtlsState
{
    /// <summary>Waits for the peer, or for <see cref="DtlsSession.Start"/>.</summary>
    Handshaking,

    /// <summary>The keys are agreed, and the peer's certificate matches its fingerprint.</summary>
    Connected,

    /// <summary>One end has closed the session.</summary>
    Closed,

    /// <summary>See <see cref="DtlsSession.Error"/>.</summary>
    Failed,
}

/// <summary>The connection that a <see cref="DtlsSession"/> belongs to.</summary>
internal interface IDtlsOwner
{
    /// <summary>How long the handshake may wait for the peer in all.</summary>
    TimeSpan HandshakeTimeout { get; }

    /// <summary>A hash of the peer's network. Handshakes with equal hashes share a few threads.</summary>
    int NetworkHash => GetHashCode();

    /// <summary>Sends a datagram to the peer. The caller holds the owner's lock.</summary>
    void SendDatagram(ReadOnlySpan<byte> datagram);

    /// <summary>Runs an action of the handshake's thread under the owner's lock. It may change the state.</summary>
    void Invoke(Action action);
}

/// <summary>One DTLS 1.2 session (RFC 6347), which turns packets into encrypted datagrams and back.</summary>
/// <remarks>
/// The handshake runs on a <see cref="HandshakeThread"/>, and leaves its keys to a <see cref="RecordLayer"/>. Callers
/// hold the owner's lock. No call blocks, and a packet allocates nothing in either direction.
/// </remarks>
/// <param name="owner">The connection.</param>
/// <param name="certificate">Our certificate.</param>
/// <param name="peerFingerprint">The SHA-256 fingerprint that the peer's certificate must have.</param>
/// <param name="isServer">Our role in the handshake.</param>
internal sealed class DtlsSession(IDtlsOwner owner, RtcCertificate certificate, string peerFingerprint, bool isServer)
    : IDisposable
{
    /// <summary>The longest decrypted packet.</summary>
    public const int PacketBytesMax = 4096;

    private const int LastFlightRepeatsMax = 16;

    private HandshakeThread? _handshake;
    private RecordLayer? _records;
    private byte[] _lastFlight = [];
    private int _lastFlightRepeats;

    public DtlsState State { get; private set; }

    public string? Error { get; private set; }

    /// <summary>Whether a datagram begins with a packet, which can only be read after the handshake.</summary>
    public static bool IsPacket(ReadOnlySpan<byte> datagram) => datagram is [(byte)ContentType.application_data, ..];

    /// <summary>Begins the handshake, unless it has begun. The peer's first datagram begins it too.</summary>
    public void Start()
    {
        if (State != DtlsState.Handshaking || _handshake is not null)
            return;
        _handshake = new HandshakeThread(owner.HandshakeTimeout, flight => owner.Invoke(() => SendFlight(flight)));
        _ = _handshake.StartAsync(
            owner.NetworkHash,
            transport => new Handshake(certificate, peerFingerprint).Run(transport, isServer),
            result => owner.Invoke(() => Finish(result))
        );
    }

    /// <summary>
    /// Consumes a datagram up to its next packet, which it decrypts. Returns the packet's length; 0 if none is left.
    /// </summary>
    public int Read(ref ReadOnlySpan<byte> datagram, scoped Span<byte> packet)
    {
        Start();
        _handshake?.Enqueue(datagram);
        while (_records is not null && RecordLayer.Next(ref datagram) is { IsEmpty: false } record)
        {
            if (!RecordLayer.IsEncrypted(record))
                continue;
            var length = _records.Decrypt(record, packet);
            if (length > 0 && IsPacket(record))
                return length;
            if (length > 0)
                OnControlRecord(record[0], packet[..length]);
            // The owner limits the rate of packets. A datagram may cost only one decryption beyond those.
            break;
        }

        return 0;
    }

    /// <summary>Encrypts and sends a packet. It is dropped unless the session is connected.</summary>
    public void Send(ReadOnlySpan<byte> packet) => SendRecord(ContentType.application_data, packet);

    /// <summary>Ends the session, and tells the peer if it is connected.</summary>
    public void Dispose()
    {
        SendRecord(ContentType.alert, [(byte)AlertLevel.warning, (byte)AlertDescription.close_notify]);
        End(Error);
    }

    private void OnControlRecord(short type, ReadOnlySpan<byte> content)
    {
        switch (type)
        {
            // The client repeats its Finished if ours was lost (RFC 6347 section 4.2.4).
            case ContentType.handshake when isServer && _lastFlightRepeats < LastFlightRepeatsMax:
                _lastFlightRepeats++;
                owner.SendDatagram(_lastFlight);
                break;
            case ContentType.alert when content is [_, (byte)AlertDescription.close_notify]:
                End(error: null);
                break;
            case ContentType.alert when content is [(byte)AlertLevel.fatal, var description]:
                End($"the peer sent the alert {AlertDescription.GetText(description)}");
                break;
        }
    }

    private void SendRecord(short type, ReadOnlySpan<byte> content)
    {
        if (_records is null || content.Length > PacketBytesMax)
            return;
        Span<byte> record = stackalloc byte[content.Length + RecordLayer.OverheadBytes];
        _records.Encrypt((byte)type, content, record);
        owner.SendDatagram(record);
    }

    private void SendFlight(byte[] flight)
    {
        if (State == DtlsState.Handshaking && flight.Length > 0)
            owner.SendDatagram(flight);
    }

    private void Finish(HandshakeResult result)
    {
        if (State != DtlsState.Handshaking)
            return;
        SendFlight(result.LastFlight);
        if (result.KeyBlock is null)
        {
            End(result.Error);
            return;
        }

        _records = new RecordLayer(result.KeyBlock, isServer, result.LastRecordNumber);
        _lastFlight = result.LastFlight;
        _handshake = null;
        State = DtlsState.Connected;
    }

    private void End(string? error)
    {
        _handshake?.Close();
        _handshake = null;
        _records?.Dispose();
        _records = null;
        Error = error;
        State = error is null ? DtlsState.Closed : DtlsState.Failed;
    }
}
