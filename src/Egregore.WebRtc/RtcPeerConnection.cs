using Egregore.WebRtc.Host;
using Egregore.WebRtc.Sctp;
using Egregore.WebRtc.Sdp;

namespace Egregore.WebRtc;

/// <summary>The states of an <see cref="RtcPeerConnection"/>. The last two are final, and free its resources.</summary>
public enum RtcPeerConnectionState
{
    Connecting,

    /// <summary>Both channels are open.</summary>
    Connected,

    /// <summary>See <see cref="RtcPeerConnection.FailureReason"/>.</summary>
    Failed,

    /// <summary>One end has closed the connection.</summary>
    Closed,
}

/// <summary>
/// A WebRTC connection to one peer, with two negotiated data channels. The caller carries one offer, one answer and
/// the candidates between the two ends. There is no renegotiation: replace a connection that has failed.
/// </summary>
/// <remarks>
/// Thread-safe. A connection's handlers run one at a time and without a lock, on the host's threads or on the thread
/// whose call caused the event. They must not block or throw. The host keeps a connection alive until it is closed.
/// </remarks>
public sealed class RtcPeerConnection : IDisposable
{
    private readonly RtcCertificate _certificate;
    private SessionDescription? _remote;
    private RtcSdpType? _localType;

    /// <param name="configuration">The servers and the certificate.</param>
    /// <param name="host">The host that owns the UDP port. Two ports can have only one connection between them.</param>
    /// <exception cref="RtcException">The host is full.</exception>
    public RtcPeerConnection(RtcConfiguration configuration, RtcEndpoint host)
    {
        _certificate = configuration.Certificate ?? RtcCertificate.Generate();
        Transport = new PeerTransport(this, host, configuration);
        Reliable = new RtcDataChannel(Transport, SctpStream.Reliable);
        Unreliable = new RtcDataChannel(Transport, SctpStream.Unreliable);
    }

    /// <summary>A local candidate was found, which the peer needs; null if there are no more.</summary>
    public event Action<RtcIceCandidate?>? IceCandidate;

    /// <summary>The state has changed. <see cref="RtcPeerConnectionState.Connected"/> precedes all messages.</summary>
    public event Action<RtcPeerConnectionState>? ConnectionStateChanged;

    /// <summary>Ordered and retransmitted. In a browser: <c>{ negotiated: true, id: 0 }</c>.</summary>
    public RtcDataChannel Reliable { get; }

    /// <summary>In a browser: <c>{ negotiated: true, id: 1, ordered: false, maxRetransmits: 0 }</c>.</summary>
    public RtcDataChannel Unreliable { get; }

    public RtcPeerConnectionState ConnectionState => Transport.State;

    /// <summary>Why the connection has failed; null unless it has.</summary>
    public string? FailureReason => Transport.FailureReason;

    /// <summary>Why a connection has not opened yet, for a caller that stops waiting.</summary>
    public string WaitReason => Transport.DescribeWait();

    public RtcIceGatheringState IceGatheringState =>
        _localType is null ? RtcIceGatheringState.New
        : Transport.Agent.Gatherer.IsComplete ? RtcIceGatheringState.Complete
        : RtcIceGatheringState.Gathering;

    /// <summary>The description that was set, with the candidates found since.</summary>
    public RtcSessionDescription? LocalDescription => _localType is { } type ? Describe(type) : null;

    internal PeerTransport Transport { get; }

    /// <summary>Creates an offer for <see cref="SetLocalDescription"/>.</summary>
    public RtcSessionDescription CreateOffer() => Describe(RtcSdpType.Offer);

    /// <summary>Creates the answer to the peer's offer, for <see cref="SetLocalDescription"/>.</summary>
    public RtcSessionDescription CreateAnswer() => Describe(RtcSdpType.Answer);

    /// <summary>Makes this end the offerer or the answerer, and begins to gather candidates.</summary>
    /// <exception cref="InvalidOperationException">It was called before, or the type does not fit.</exception>
    public void SetLocalDescription(RtcSessionDescription description)
    {
        using var scope = Transport.Enter();
        if (_localType is not null || (description.Type == RtcSdpType.Offer) != (_remote is null))
            throw new InvalidOperationException("A connection sets one offer, or one answer to the peer's offer.");
        _localType = description.Type;
        Transport.Gather();
    }

    /// <summary>Sets the peer's offer or answer. Returns false, with the reason, if it cannot be used.</summary>
    public bool TrySetRemoteDescription(RtcSessionDescription description, out string error)
    {
        using var scope = Transport.Enter();
        var isOffer = description.Type == RtcSdpType.Offer;
        if (_remote is not null || isOffer != (_localType is null) || Transport.HasEnded)
        {
            error = $"no {description.Type} is expected";
            return false;
        }

        _remote = SessionDescription.TryParse(description.Sdp, out error);
        if (_remote is null)
            return false;
        // If the offerer leaves the choice to us, we become the DTLS client, which saves half a round trip.
        var isDtlsServer = isOffer ? _remote.Setup == DtlsSetup.Active : _remote.Setup != DtlsSetup.Passive;
        Transport.Connect(_remote, _certificate, isControlling: !isOffer || _remote.IsIceLite, isDtlsServer);
        return true;
    }

    /// <summary>Adds a candidate of the peer, at any time. Returns false, with the reason, if it is unusable.</summary>
    public bool TryAddIceCandidate(RtcIceCandidate candidate, out string error)
    {
        var parsed = Ice.IceCandidate.TryParse(candidate.Candidate);
        error = parsed is null ? "it is not a UDP candidate with an IP address" : "";
        using var scope = Transport.Enter();
        if (parsed is not null)
            Transport.Agent.CheckList.AddRemote(parsed);
        return parsed is not null;
    }

    /// <summary>Closes the connection at once, and tells the peer. Messages that have not arrived are lost.</summary>
    public void Close()
    {
        using var scope = Transport.Enter();
        Transport.End(failure: null);
    }

    /// <inheritdoc cref="Close"/>
    public void Dispose() => Close();

    internal void OnLocalCandidate(Ice.IceCandidate? candidate) =>
        IceCandidate?.Invoke(
            candidate is null ? null : new RtcIceCandidate { Candidate = $"{candidate}", SdpMid = Mid }
        );

    internal void OnStateChanged(RtcPeerConnectionState state) => ConnectionStateChanged?.Invoke(state);

    private string Mid => _remote?.Mid ?? "0";

    private RtcSessionDescription Describe(RtcSdpType type)
    {
        using var scope = Transport.Enter();
        var agent = Transport.Agent;
        var setup =
            type == RtcSdpType.Offer ? DtlsSetup.ActPass
            : _remote?.Setup == DtlsSetup.Active ? DtlsSetup.Passive
            : DtlsSetup.Active;
        var local = new SessionDescription(
            agent.Credentials,
            _certificate.Fingerprint,
            setup,
            Mid,
            agent.Gatherer.Candidates
        )
        {
            HasAllCandidates = agent.Gatherer.IsComplete,
        };
        return new RtcSessionDescription(type, local.ToString());
    }
}
