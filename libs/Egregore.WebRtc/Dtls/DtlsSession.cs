using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.WebRtc.Dtls;

internal enum DtlsState
{
    /// <summary>Waits for the peer, or for <see cref="DtlsSession.Start"/>.</summary>
    Handshaking,

    /// <summary>The keys are agreed, and the peer's certificate matches its fingerprint.</summary>
    Connected,

    /// <summary>One end has sent close_notify.</summary>
    Closed,

    /// <summary>See <see cref="DtlsSession.Error"/>.</summary>
    Failed,
}

/// <summary>
/// One DTLS 1.2 session (RFC 6347) on OpenSSL. It turns packets into encrypted datagrams and back, without I/O.
/// </summary>
/// <remarks>
/// Memory BIOs do not record where a datagram ends. So one datagram is fed at a time, and what OpenSSL wrote is cut at
/// the record headers:
/// <code>type (1), version (2), epoch (2), sequence (6), length (2), then that many bytes</code>
/// Not thread-safe. No managed allocation for a packet in either direction.
/// </remarks>
internal sealed unsafe class DtlsSession : IDisposable
{
    private const int RecordHeaderBytes = 13;

    private const int NonceBytes = 8,
        TagBytes = 16;

    /// <summary>The bytes that encryption adds to a packet: header, explicit nonce and tag of AES-GCM.</summary>
    public const int OverheadBytes = RecordHeaderBytes + NonceBytes + TagBytes;

    /// <summary>The longest decrypted packet.</summary>
    public const int PacketBytesMax = 4096;

    /// <summary>A buffer of this size holds any datagram that we send.</summary>
    public const int DatagramBytesMax = 1280;

    // The longest datagram of the handshake: the 1,280 bytes of IPv6, less the headers of IP, UDP and TURN.
    private const int MtuBytes = 1200;

    // RFC 6347 section 4.2.4.1 starts at one second for unknown paths, but ICE has just checked this path.
    private const uint FirstTimeoutUs = 200_000,
        TimeoutUsMax = 5_000_000;

    // Only AES-GCM, which every WebRTC peer must support (RFC 8827 section 6.5).
    private const string Ciphers =
        "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:"
        + "ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384";

    // The order that browsers use. On systems that prefer P-384, that curve took a quarter of the CPU time for 200
    // players, and it adds no strength when used with P-256 certificates and AES-128.
    private static ReadOnlySpan<byte> Groups => "X25519:P-256:P-384\0"u8;

    private static readonly Lazy<nint> Context = new(CreateContext);

    private readonly nint _in;
    private readonly nint _out;
    private nint _ssl;
    private string? _peerFingerprint;
    private bool _mayRead;
    private bool _single;

    public DtlsSession(RtcCertificate certificate, bool server)
    {
        OpenSsl.Require();

        _ssl = OpenSsl.SSL_new(Context.Value);
        if (_ssl == 0)
            throw new RtcException(RtcErrorKind.System, "OpenSSL: " + OpenSsl.PopError());
        try
        {
            certificate.Loaded.Use(_ssl);
        }
        catch (RtcException)
        {
            OpenSsl.SSL_free(_ssl);
            _ssl = 0;
            throw;
        }

        _in = OpenSsl.BIO_new(OpenSsl.BIO_s_mem());
        _out = OpenSsl.BIO_new(OpenSsl.BIO_s_mem());
        // An empty BIO must mean "try again", not "end of file".
        OpenSsl.BIO_ctrl(_in, OpenSsl.BioMemEofReturn, -1, 0);
        OpenSsl.BIO_ctrl(_out, OpenSsl.BioMemEofReturn, -1, 0);
        OpenSsl.SSL_set_bio(_ssl, _in, _out);
        OpenSsl.SSL_ctrl(_ssl, OpenSsl.CtrlMtu, MtuBytes, 0);
        OpenSsl.DTLS_set_timer_cb(_ssl, &NextTimeout);
        if (server)
            OpenSsl.SSL_set_accept_state(_ssl);
        else
            OpenSsl.SSL_set_connect_state(_ssl);
    }

    public DtlsState State { get; private set; }

    public string? Error { get; private set; }

    /// <summary>Begins the handshake. The peer's certificate must have the given SHA-256 fingerprint.</summary>
    public void Start(string peerFingerprint)
    {
        _peerFingerprint = peerFingerprint;
        Handshake();
    }

    /// <summary>
    /// Handles one datagram. Then call <see cref="Read"/> and <see cref="DequeueRecord"/>, each until it returns 0.
    /// </summary>
    public void Receive(ReadOnlySpan<byte> datagram)
    {
        if (State is DtlsState.Closed or DtlsState.Failed || _peerFingerprint is null)
            return;
        if (!IsPlausible(ref datagram))
            return;
        fixed (byte* p = datagram)
            _ = OpenSsl.BIO_write(_in, p, datagram.Length);
        _mayRead = true;
        // Most datagrams have a single record. They need no second read to find that nothing is left.
        _single =
            datagram.Length > RecordHeaderBytes
            && BinaryPrimitives.ReadUInt16BigEndian(datagram[11..]) + RecordHeaderBytes == datagram.Length;
        if (State == DtlsState.Handshaking)
            Handshake();
    }

    /// <summary>Decrypts the next packet, and returns its length; 0 if there is none.</summary>
    public int Read(Span<byte> to)
    {
        if (State != DtlsState.Connected || !_mayRead)
            return 0;
        OpenSsl.ERR_clear_error();
        int length;
        fixed (byte* p = to)
            length = OpenSsl.SSL_read(_ssl, p, to.Length);
        if (length > 0)
        {
            _mayRead = !_single;
            return length;
        }

        _mayRead = false;
        switch (OpenSsl.SSL_get_error(_ssl, length))
        {
            case OpenSsl.ErrorWantRead:
                break;
            case OpenSsl.ErrorZeroReturn:
                State = DtlsState.Closed;
                break;
            case OpenSsl.ErrorSyscall:
                // The BIO reports an incomplete record. The session continues.
                break;
            default:
                Fail(OpenSsl.PopError());
                break;
        }

        return 0;
    }

    /// <summary>Encrypts a packet. Returns the datagram's length; 0 if not connected, or if it does not fit.</summary>
    public int Write(ReadOnlySpan<byte> packet, Span<byte> datagram)
    {
        if (
            State != DtlsState.Connected
            || packet.Length > PacketBytesMax
            || datagram.Length < packet.Length + OverheadBytes
        )
        {
            return 0;
        }

        int length;
        fixed (byte* p = packet)
            length = OpenSsl.SSL_write(_ssl, p, packet.Length);
        if (length <= 0)
        {
            OpenSsl.ERR_clear_error();
            return 0;
        }

        fixed (byte* p = datagram)
            length = OpenSsl.BIO_read(_out, p, datagram.Length);
        return Math.Max(length, 0);
    }

    /// <summary>
    /// Takes the next record of the handshake or of an alert, to be sent as a datagram. Returns its length; 0 if there
    /// is none.
    /// </summary>
    public int DequeueRecord(Span<byte> to)
    {
        if (
            _ssl == 0
            || OpenSsl.BIO_ctrl(_out, OpenSsl.BioPending, 0, 0) < RecordHeaderBytes
            || to.Length < RecordHeaderBytes
        )
        {
            return 0;
        }

        fixed (byte* p = to)
        {
            _ = OpenSsl.BIO_read(_out, p, RecordHeaderBytes);
            var length = BinaryPrimitives.ReadUInt16BigEndian(to[11..]);
            if (length + RecordHeaderBytes > to.Length)
            {
                Fail("a record is longer than the buffer");
                return 0;
            }

            return RecordHeaderBytes + OpenSsl.BIO_read(_out, p + RecordHeaderBytes, length);
        }
    }

    /// <summary>Microseconds until <see cref="OnTimer"/> is due; -1 if no timer runs.</summary>
    public long TimeoutUs
    {
        get
        {
            if (State != DtlsState.Handshaking || _ssl == 0)
                return -1;
            var time = stackalloc long[2];
            if (OperatingSystem.IsWindows())
            {
                // struct timeval has two 32-bit fields on this platform.
                var narrow = (int*)time;
                return OpenSsl.SSL_ctrl(_ssl, OpenSsl.CtrlDtlsGetTimeout, 0, (nint)time) == 1
                    ? (narrow[0] * 1_000_000L) + narrow[1]
                    : -1;
            }

            if (OpenSsl.SSL_ctrl(_ssl, OpenSsl.CtrlDtlsGetTimeout, 0, (nint)time) != 1)
                return -1;
            // macOS keeps microseconds in 32 bits.
            return (time[0] * 1_000_000) + (int)time[1];
        }
    }

    /// <summary>Retransmits the last flight if its timer has expired.</summary>
    public void OnTimer()
    {
        if (State != DtlsState.Handshaking || _ssl == 0)
            return;
        OpenSsl.ERR_clear_error();
        if (OpenSsl.SSL_ctrl(_ssl, OpenSsl.CtrlDtlsHandleTimeout, 0, 0) < 0)
            Fail("the peer did not answer: " + OpenSsl.PopError());
    }

    /// <summary>Queues close_notify for <see cref="DequeueRecord"/>.</summary>
    public void Close()
    {
        if (State == DtlsState.Connected)
        {
            OpenSsl.ERR_clear_error();
            _ = OpenSsl.SSL_shutdown(_ssl);
        }

        if (State != DtlsState.Failed)
            State = DtlsState.Closed;
    }

    public void Dispose()
    {
        if (_ssl == 0)
            return;
        if (State is DtlsState.Handshaking or DtlsState.Connected)
            State = DtlsState.Closed;
        OpenSsl.SSL_free(_ssl);
        _ssl = 0;
    }

    /// <summary>
    /// Filters a datagram before OpenSSL sees it. Otherwise, a forged source address would suffice to end the session:
    /// with an unencrypted record after the handshake, or with an encrypted one that is too short for its nonce and
    /// tag, which OpenSSL answers with a fatal alert.
    /// </summary>
    private bool IsPlausible(ref ReadOnlySpan<byte> datagram)
    {
        while (State == DtlsState.Connected && datagram.Length >= RecordHeaderBytes && EpochOf(datagram) == 0)
        {
            datagram = datagram[
                Math.Min(datagram.Length, RecordHeaderBytes + BinaryPrimitives.ReadUInt16BigEndian(datagram[11..]))..
            ];
        }

        if (datagram.Length < RecordHeaderBytes)
            return false;

        for (var rest = datagram; !rest.IsEmpty; )
        {
            if (rest.Length < RecordHeaderBytes || rest[0] is < 20 or > 23 || rest[1] != 254)
                return false;
            int length = BinaryPrimitives.ReadUInt16BigEndian(rest[11..]);
            if (length > rest.Length - RecordHeaderBytes || (EpochOf(rest) != 0 && length < NonceBytes + TagBytes))
                return false;
            rest = rest[(RecordHeaderBytes + length)..];
        }

        return true;

        static int EpochOf(ReadOnlySpan<byte> record) => BinaryPrimitives.ReadUInt16BigEndian(record[3..]);
    }

    private void Handshake()
    {
        OpenSsl.ERR_clear_error();
        var result = OpenSsl.SSL_do_handshake(_ssl);
        if (result == 1)
        {
            Finish();
            return;
        }

        switch (OpenSsl.SSL_get_error(_ssl, result))
        {
            case OpenSsl.ErrorWantRead:
                break;
            case OpenSsl.ErrorZeroReturn:
                State = DtlsState.Closed;
                break;
            default:
                Fail("the handshake failed: " + OpenSsl.PopError());
                break;
        }
    }

    private void Finish()
    {
        var x509 = OpenSsl.SSL_get1_peer_certificate(_ssl);
        if (x509 == 0)
        {
            Fail("the peer presented no certificate");
            return;
        }

        var size = OpenSsl.i2d_X509(x509, null);
        var der = new byte[Math.Max(size, 0)];
        fixed (byte* p = der)
        {
            var at = p;
            _ = OpenSsl.i2d_X509(x509, &at);
        }

        OpenSsl.X509_free(x509);
        if (RtcCertificate.FingerprintOf(der).Equals(_peerFingerprint, StringComparison.OrdinalIgnoreCase))
        {
            State = DtlsState.Connected;
            return;
        }

        _ = OpenSsl.SSL_shutdown(_ssl);
        Fail("the peer's certificate does not match the fingerprint in its description");
    }

    private void Fail(string error)
    {
        Error ??= error;
        State = DtlsState.Failed;
    }

    private static nint CreateContext()
    {
        OpenSsl.Require();
        var context = OpenSsl.SSL_CTX_new(OpenSsl.DTLS_method());
        if (context == 0)
            throw new RtcException(RtcErrorKind.System, "OpenSSL: " + OpenSsl.PopError());
        OpenSsl.SSL_CTX_ctrl(context, OpenSsl.CtrlMinVersion, OpenSsl.Dtls12, 0);
        OpenSsl.SSL_CTX_ctrl(context, OpenSsl.CtrlSessionCache, 0, 0);
        // Sizes the write buffer of each connection: 4 KB instead of 17.
        OpenSsl.SSL_CTX_ctrl(context, OpenSsl.CtrlMaxSendFragment, PacketBytesMax, 0);
        OpenSsl.SSL_CTX_set_options(
            context,
            OpenSsl.OptionNoQueryMtu | OpenSsl.OptionNoTicket | OpenSsl.OptionNoRenegotiation
        );
        if (OpenSsl.SSL_CTX_set_cipher_list(context, Ciphers) != 1)
            throw new RtcException(RtcErrorKind.System, "OpenSSL supports none of the ciphers: " + OpenSsl.PopError());
        fixed (byte* groups = Groups)
        {
            // A system without X25519, such as one in FIPS mode, keeps its own list.
            if (OpenSsl.SSL_CTX_ctrl(context, OpenSsl.CtrlGroups, 0, (nint)groups) != 1)
                OpenSsl.ERR_clear_error();
        }

        // No media flows here, but pion refuses a handshake without the extension. 0 is success.
        if (OpenSsl.SSL_CTX_set_tlsext_use_srtp(context, "SRTP_AEAD_AES_128_GCM:SRTP_AES128_CM_SHA1_80") != 0)
            throw new RtcException(RtcErrorKind.System, "OpenSSL has no use_srtp: " + OpenSsl.PopError());
        OpenSsl.SSL_CTX_set_verify(context, OpenSsl.VerifyPeer | OpenSsl.VerifyFailIfNone, &AcceptCertificate);
        return context;
    }

    /// <summary>Certificates are self-signed: the fingerprint decides, in <see cref="Finish"/>.</summary>
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int AcceptCertificate(int ok, nint store) => 1;

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static uint NextTimeout(nint ssl, uint timeoutUs) =>
        timeoutUs == 0 ? FirstTimeoutUs : Math.Min(timeoutUs * 2, TimeoutUsMax);
}
