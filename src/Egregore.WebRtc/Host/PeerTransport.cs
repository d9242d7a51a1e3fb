using System.Security.Cryptography;
using Egregore.WebRtc.Dtls;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Sctp;
using Egregore.WebRtc.Sdp;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Host;

/// <summary>Runs the ICE agent, the DTLS session and the SCTP association of one connection on a host.</summary>
/// <remarks>
/// Every call, datagram and timer takes the connection's only lock through <see cref="Enter"/>. When the outermost
/// scope ends, <see cref="Advance"/> starts each layer whose lower layer has become ready, sends what is queued and
/// sets the timer. Then the lock is released, and the handlers run.
/// </remarks>
internal sealed class PeerTransport : IHostClient, IIceOutput, IDtlsOwner
{
    // DTLS datagrams that are kept if they arrive before our side is ready: enough for the peer's first flight.
    private const int EarlyDatagramsMax = 8;
    private const int HandshakeSecondsMax = 30;

    private static uint _transactionTags;

    private readonly Lock _lock = new();
    private readonly RtcPeerConnection _connection;
    private readonly RtcIceTransportPolicy _policy;
    private readonly uint _transactionTag = Interlocked.Increment(ref _transactionTags);
    private readonly EventQueue _events = new();
    private readonly List<IceBase> _hostBases = [];
    private readonly HostTimer _timer;
    private readonly List<byte[]> _earlyDatagrams = [];
    private SessionDescription? _remote;
    private DtlsSession? _dtls;
    private int _depth;

    public PeerTransport(RtcPeerConnection connection, RtcEndpoint host, RtcConfiguration configuration)
    {
        _connection = connection;
        Host = host;
        _policy = configuration.IceTransportPolicy;
        _timer = new HostTimer(OnTimer);
        Agent = new IceAgent(this, _transactionTag, RandomNumberGenerator.Fill);
        Servers = new IceServers(this, configuration);
        Sctp = new SctpAssociation(RandomNumber(), RandomNumber(), SendPacket, OnMessage);
        host.Register(this, Agent.Credentials, _transactionTag);

        static uint RandomNumber() => (uint)RandomNumberGenerator.GetInt32(1, int.MaxValue);
    }

    public RtcEndpoint Host { get; }

    public IceAgent Agent { get; }

    public IceServers Servers { get; }

    public SctpAssociation Sctp { get; }

    public RtcPeerConnectionState State { get; private set; }

    public string? FailureReason { get; private set; }

    public bool HasEnded => State is RtcPeerConnectionState.Failed or RtcPeerConnectionState.Closed;

    TimeSpan IDtlsOwner.HandshakeTimeout => TimeSpan.FromSeconds(HandshakeSecondsMax);

    /// <summary>Takes the lock until the scope is disposed. Scopes may be nested.</summary>
    public Scope Enter()
    {
        _lock.Enter();
        _depth++;
        return new Scope(this);
    }

    /// <summary>Begins to gather candidates. The caller holds the lock.</summary>
    public void Gather()
    {
        if (HasEnded)
            return;
        Agent.Gatherer.BeginSource();
        foreach (var socket in _policy == RtcIceTransportPolicy.Relay ? [] : Host.Sockets)
        {
            // Loopback ranks last.
            var preference = ushort.MaxValue - _hostBases.Count - (socket.Local.IsLoopback ? 20_000 : 0);
            _hostBases.Add(new IceBase(IceCandidateType.Host, socket.Local, preference, socket));
            Agent.AddBase(_hostBases[^1]);
        }

        Servers.Start();
        Agent.Gatherer.EndSource();
    }

    /// <summary>Begins to connect to the peer. The caller holds the lock.</summary>
    public void Connect(SessionDescription remote, RtcCertificate certificate, bool isControlling, bool isDtlsServer)
    {
        (_remote, _dtls) = (remote, new DtlsSession(this, certificate, remote.Fingerprint, isDtlsServer));
        foreach (var candidate in remote.Candidates)
            Agent.CheckList.AddRemote(candidate);
        Agent.Start(remote.Credentials, isControlling, Host.NowUs);
    }

    /// <summary>Tells the peer that the connection ends, and frees everything. The caller holds the lock.</summary>
    public void End(string? failure)
    {
        if (HasEnded)
            return;
        FailureReason = failure;
        Sctp.Abort(SctpState.Closed);
        _dtls?.Dispose();
        Servers.Close();
        foreach (var local in _hostBases)
            Agent.CheckList.RemoveBase(local);
        Host.Timers.Cancel(_timer);
        Host.Unregister(Agent.Credentials, _transactionTag);
        SetState(failure is null ? RtcPeerConnectionState.Closed : RtcPeerConnectionState.Failed);
    }

    public string DescribeWait()
    {
        const string Unreachable = "no address answered; a firewall may block UDP, or a NAT may require a TURN server";
        lock (_lock)
        {
            return _remote is null ? "the offer was not answered"
                : Agent.Selected is null ? string.Join("; ", Servers.Errors.Prepend(Unreachable))
                : "the handshake did not end";
        }
    }

    public int QueuedBytes(ushort stream)
    {
        lock (_lock)
            return Sctp.Sender?.QueuedBytes(stream) ?? 0;
    }

    public RtcSendResult Send(ushort stream, ReadOnlySpan<byte> message)
    {
        using var scope = Enter();
        if (Sctp.Sender is not { } sender)
            return RtcSendResult.NotOpen;
        if (message.IsEmpty || message.Length > Math.Min(_remote!.MessageBytesMax, SctpReceiver.MessageBytesMax))
            return RtcSendResult.InvalidSize;
        return sender.TryEnqueue(stream, message) ? RtcSendResult.Queued : RtcSendResult.BufferFull;
    }

    /// <summary>Encrypts an SCTP packet, and sends it on the selected pair. The caller holds the lock.</summary>
    public void SendPacket(ReadOnlySpan<byte> packet) => _dtls!.Send(packet);

    public bool OnDatagram(HostSocket socket, in TransportAddress remote, ReadOnlySpan<byte> datagram)
    {
        using var scope = Enter();
        return _hostBases.Find(local => local.Link == socket) is { } found && Receive(found, remote, datagram);
    }

    /// <summary>Handles a datagram from a socket or a relay. The caller holds the lock.</summary>
    public bool Receive(IceBase local, in TransportAddress remote, ReadOnlySpan<byte> datagram)
    {
        if (HasEnded)
            return false;
        if (StunMessage.LooksLikeStun(datagram))
            return Agent.Receive(local, remote, datagram, Host.NowUs);
        if (!Agent.AcceptsData(local, remote) || _events.IsFull)
            return false;
        if (!TryReceiveDtls(datagram) && _earlyDatagrams.Count < EarlyDatagramsMax)
            _earlyDatagrams.Add(datagram.ToArray());
        return true;
    }

    public void OnTimer()
    {
        using var scope = Enter();
        if (HasEnded)
            return;
        Agent.OnTimer(Host.NowUs);
        Servers.OnTimer();
    }

    void IDtlsOwner.SendDatagram(ReadOnlySpan<byte> datagram) => Agent.Selected?.Send(datagram);

    void IDtlsOwner.Invoke(Action action)
    {
        using var scope = Enter();
        action();
    }

    void IIceOutput.OnAuthenticated(CandidatePair pair, bool hasAnswered)
    {
        if (pair.Local.Link is HostSocket socket)
            Host.TryClaim(socket, pair.Remote.Address, this, replace: hasAnswered);
    }

    void IIceOutput.OnRemoved(CandidatePair pair)
    {
        if (pair.Local.Link is HostSocket socket)
            Host.Release(socket, pair.Remote.Address, this);
    }

    void IIceOutput.OnLocalCandidate(IceCandidate? candidate) =>
        _events.Post(() => _connection.OnLocalCandidate(candidate));

    private void Exit()
    {
        var isOutermost = _depth == 1;
        if (isOutermost && !HasEnded)
            Advance(Host.NowUs);
        _depth--;
        _lock.Exit();
        if (isOutermost)
            _events.Run();
    }

    private void Advance(long nowUs)
    {
        if (Agent.Selected is not null)
            _dtls!.Start();
        if (_earlyDatagrams.Count > 0)
            _earlyDatagrams.RemoveAll(datagram => TryReceiveDtls(datagram));
        if (_dtls?.State == DtlsState.Connected)
            Sctp.Start(nowUs);
        Sctp.Flush(nowUs);
        if (Sctp.State == SctpState.Established)
            SetState(RtcPeerConnectionState.Connected);

        var failure = FindFailure();
        if (failure is not null || Sctp.HasEnded || _dtls?.State == DtlsState.Closed)
        {
            End(failure);
            return;
        }

        var dueUs = Math.Min(Math.Min(Agent.NextDeadlineUs, Servers.NextDeadlineUs), Sctp.NextDeadlineUs);
        Host.Timers.Arm(_timer, dueUs);
    }

    private string? FindFailure() =>
        (Agent.State, _dtls?.State, Sctp.State) switch
        {
            (IceState.Unreachable, _, _) => DescribeWait(),
            (IceState.ConsentLost, _, _) => "the peer has stopped answering",
            (_, DtlsState.Failed, _) => $"DTLS failed: {_dtls!.Error}",
            (_, _, SctpState.ProtocolViolation) => "the peer violated the SCTP protocol",
            (_, _, SctpState.PeerUnreachable) => "the peer has stopped acknowledging data",
            _ => null,
        };

    /// <summary>Returns false if the datagram has to wait for ICE, or for the end of the handshake.</summary>
    private bool TryReceiveDtls(ReadOnlySpan<byte> datagram)
    {
        if (Agent.Selected is null || (_dtls!.State == DtlsState.Handshaking && DtlsSession.IsPacket(datagram)))
            return false;
        Span<byte> packet = stackalloc byte[DtlsSession.PacketBytesMax];
        for (int length; (length = _dtls.Read(ref datagram, packet)) > 0; )
            Sctp.Receive(packet[..length], Host.NowUs);
        return true;
    }

    private void OnMessage(ushort stream, ReadOnlySpan<byte> message)
    {
        // The packet that completes the handshake may carry data too.
        SetState(RtcPeerConnectionState.Connected);
        var (channel, copy) = (
            stream == SctpStream.Reliable ? _connection.Reliable : _connection.Unreliable,
            message.ToArray()
        );
        _events.Post(() => channel.OnMessage(copy), copy.Length);
    }

    private void SetState(RtcPeerConnectionState state)
    {
        if (State == state)
            return;
        State = state;
        _events.Post(() => _connection.OnStateChanged(state));
    }

    internal readonly ref struct Scope(PeerTransport transport)
    {
        public void Dispose() => transport.Exit();
    }
}
