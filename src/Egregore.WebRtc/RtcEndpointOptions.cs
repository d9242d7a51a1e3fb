using System.Net;

namespace Egregore.WebRtc;

/// <summary>The addresses and bounds of an <see cref="RtcEndpoint"/>.</summary>
public sealed record RtcEndpointOptions
{
    /// <summary>The UDP port, which all connections of the host share; 0 lets the system choose.</summary>
    public int Port { get; init; }

    /// <summary>The addresses to bind; null for those of all active interfaces, except link-local ones.</summary>
    public IReadOnlyList<IPAddress>? Addresses { get; init; }

    /// <summary>
    /// Whether to bind loopback too, for peers on this machine. It is bound anyway if nothing else is.
    /// </summary>
    public bool IncludeLoopback { get; init; }

    /// <summary>The maximum number of concurrent connections.</summary>
    public int ConnectionsMax { get; init; } = 10_000;

    /// <summary>Whether the port is also a STUN server, which answers each address 50 times a second at most.</summary>
    public bool AnswersStun { get; init; }

    /// <summary>
    /// How long datagrams may wait on Linux, in milliseconds, so that a busy port reads them in batches. Default: 0.
    /// See <see cref="RtcEndpoint.Drain"/> and <see cref="RtcDatagramChannel.MessageAgeMs"/>.
    /// </summary>
    public int ReadDelayMsMax { get; init; }

    /// <summary>Called on the receiving thread for each datagram that no connection accepts.</summary>
    public Action? OnUnknownDatagram { get; init; }

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Makes Linux use the socket calls of other systems, so that they can be tested.</summary>
    internal bool Portable { get; init; }
}
