namespace Egregore.Authority.Routing;

/// <summary>Receives the messages of the connections to one endpoint.</summary>
internal interface IConnectionHost
{
    /// <summary>Bounds of its connections: message and queue sizes, rates, connections.</summary>
    AuthorityOptions Limits { get; }

    /// <summary>Truth's clock, milliseconds since the Unix epoch.</summary>
    long NowMs { get; }

    /// <summary>The places of its connections, which no other host's can take.</summary>
    AddressSlots Places { get; }

    /// <summary>The limit of the messages of all connections from one address.</summary>
    AddressRate Messages { get; }

    /// <summary>
    /// Whether its messages are decided at once, so that each is read when it comes. Otherwise they wait for the next
    /// tick, and may wait a millisecond for others.
    /// </summary>
    bool IsPrompt { get; }

    /// <summary>A connection has begun.</summary>
    void Opened(Connection connection);

    /// <summary>Takes one binary message, on the connection's reading thread.</summary>
    void Receive(Connection connection, ReadOnlySpan<byte> message, int frameBytes);

    /// <summary>All messages that came together were taken: what they gave rise to may leave.</summary>
    void Taken(Connection connection);

    /// <summary>A connection has ended; the last call about it.</summary>
    void Closed(Connection connection);
}
