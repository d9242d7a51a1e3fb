namespace Egregore.Authority.Routing;

/// <summary>Receives the messages of the connections to one endpoint.</summary>
internal interface IConnectionHost
{
    /// <summary>Bounds of its connections: message and queue sizes, rates, connections.</summary>
    AuthorityOptions Limits { get; }

    /// <summary>The server's clock, in milliseconds since the Unix epoch.</summary>
    long NowMs { get; }

    /// <summary>The slots for its connections. Each endpoint has its own.</summary>
    AddressSlots Places { get; }

    /// <summary>The limit of the messages of all connections from one address.</summary>
    AddressRate Messages { get; }

    /// <summary>
    /// Whether each message must be read as it arrives. Otherwise messages wait for a tick anyway, and reads may be
    /// batched for a millisecond.
    /// </summary>
    bool IsPrompt { get; }

    /// <summary>A connection has opened.</summary>
    void Opened(Connection connection);

    /// <summary>Handles one binary message, on the connection's reading thread.</summary>
    void Receive(Connection connection, ReadOnlySpan<byte> message, int frameBytes);

    /// <summary>All messages of one read have been handled, so their replies can be flushed.</summary>
    void Taken(Connection connection);

    /// <summary>A connection has closed. This is the last call for it.</summary>
    void Closed(Connection connection);
}
