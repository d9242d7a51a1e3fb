namespace Egregore.WebRtc;

/// <summary>Which local addresses a connection uses.</summary>
public enum RtcIceTransportPolicy
{
    /// <summary>All of them.</summary>
    All,

    /// <summary>Only those of TURN servers, so that the peer does not learn this machine's address.</summary>
    Relay,
}

/// <summary>A STUN or TURN server.</summary>
public sealed record RtcIceServer
{
    /// <summary>
    /// Each is <c>stun:HOST[:PORT]</c>, <c>turn:HOST[:PORT][?transport=udp|tcp]</c> or <c>turns:HOST[:PORT]</c>. The
    /// default port is 3478, or 5349 for <c>turns</c>.
    /// </summary>
    public required IReadOnlyList<string> Urls { get; init; }

    /// <summary>The user name for a TURN server.</summary>
    public string? Username { get; init; }

    /// <summary>The password for a TURN server.</summary>
    public string? Credential { get; init; }
}

/// <summary>How a connection reaches its peer, as in the browser's RTCConfiguration.</summary>
public sealed record RtcConfiguration
{
    /// <summary>The STUN and TURN servers. The first 8 URLs are used.</summary>
    public IReadOnlyList<RtcIceServer> IceServers { get; init; } = [];

    /// <summary>Which local addresses are used.</summary>
    public RtcIceTransportPolicy IceTransportPolicy { get; init; }

    /// <summary>The certificate to present; null creates one for this connection.</summary>
    public RtcCertificate? Certificate { get; init; }

    /// <summary>
    /// Replaces the system's validation of a <c>turns:</c> server, for tests that create their own certificate.
    /// </summary>
    internal System.Net.Security.RemoteCertificateValidationCallback? ValidateTurnServer { get; init; }
}
