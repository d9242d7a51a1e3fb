using System.Globalization;
using System.Net;

namespace Egregore.WebRtc.Ice;

/// <summary>The types of candidates. Their values are the type preferences of RFC 8445 section 5.1.2.2.</summary>
internal enum IceCandidateType
{
    Relayed = 0,
    ServerReflexive = 100,
    PeerReflexive = 110,
    Host = 126,
}

/// <summary>An address at which an agent may be reachable (RFC 8445 section 5.1).</summary>
internal sealed record IceCandidate(IceCandidateType Type, TransportAddress Address, uint Priority)
{
    // Chromium's lines have up to 200 characters.
    private const int TextLengthMax = 512;

    /// <summary>Creates a candidate with the priority of RFC 8445 section 5.1.2.1.</summary>
    public static IceCandidate Create(IceCandidateType type, TransportAddress address, int localPreference) =>
        new(type, address, ((uint)type << 24) | ((uint)(ushort)localPreference << 8) | 255);

    /// <summary>
    /// Parses a line of RFC 8839 section 5.1. Returns null if it is malformed, or has no UDP address. That includes the
    /// mDNS names of browsers, whose own checks reveal their addresses.
    /// </summary>
    public static IceCandidate? TryParse(string line)
    {
        if (
            line.Length > TextLengthMax
            || line.Trim().Split(' ')
                is not [var name, "1", "udp" or "UDP", var priorityText, var host, var portText, "typ", var kind, ..]
            || !name.Contains("candidate:", StringComparison.Ordinal)
            || !uint.TryParse(priorityText, CultureInfo.InvariantCulture, out var priority)
            || !ushort.TryParse(portText, CultureInfo.InvariantCulture, out var port)
            || !IPAddress.TryParse(host, out var ip)
        )
        {
            return null;
        }

        var type = kind switch
        {
            "host" => IceCandidateType.Host,
            "relay" => IceCandidateType.Relayed,
            "srflx" => IceCandidateType.ServerReflexive,
            _ => IceCandidateType.PeerReflexive,
        };
        var address = TransportAddress.From(ip, port);
        return address.IsUnicast ? new IceCandidate(type, address, priority) : null;
    }

    /// <summary>Returns the candidate's line without <c>a=</c>. Its priority serves as foundation.</summary>
    public override string ToString()
    {
        // The grammar requires a related address. The real one would reveal what a relay is meant to hide.
        var related = Address.IsIPv6 ? "raddr :: rport 0" : "raddr 0.0.0.0 rport 0";
        var type = Type switch
        {
            IceCandidateType.Host => "host",
            IceCandidateType.Relayed => $"relay {related}",
            _ => $"srflx {related}",
        };
        return $"candidate:{Priority} 1 udp {Priority} {Address.ToIPAddress()} {Address.Port} typ {type}";
    }
}

/// <summary>A local address from which datagrams are sent: that of a socket, or of a TURN allocation.</summary>
/// <param name="type">Host or relayed.</param>
/// <param name="address">The address.</param>
/// <param name="preference">Ranks it among the others of its type, from 0 to 65,535.</param>
/// <param name="link">Carries its datagrams.</param>
internal sealed class IceBase(IceCandidateType type, TransportAddress address, int preference, IIceLink link)
{
    public IceCandidate Candidate { get; } = IceCandidate.Create(type, address, preference);

    public int Preference => preference;

    public IIceLink Link => link;

    public bool IsRelay => type == IceCandidateType.Relayed;
}

/// <summary>A socket or a TURN allocation.</summary>
internal interface IIceLink
{
    /// <summary>Sends a datagram, which may be lost.</summary>
    void Send(in TransportAddress to, ReadOnlySpan<byte> datagram);
}
