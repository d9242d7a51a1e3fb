namespace Egregore.Server.Core.Routing;

/// <summary>Receives the messages of the connections to one endpoint.</summary>
internal interface IConnectionTransport
{
    /// <summary>Connection limits: message and queue sizes, rates, and the number of connections.</summary>
    AuthorityOptions Limits { get; }

    /// <summary>The server's clock, in milliseconds since the Unix epoch.</summary>
    long NowMs { get; }

    /// <summary>The connection slots. Each endpoint has its own.</summary>
    AddressSlots Slots { get; }

    /// <summary>The message rate limit that all connections from one address share.</summary>
    AddressRate Messages { get; }

    /// <summary>
    /// Whether each message must be read as it arrives. Otherwise messages wait for a tick anyway, and reads may be
    /// batched for a millisecond.
    /// </summary>
    bool NeedsImmediateReads { get; }

    /// <summary>A connection has opened.</summary>
    void OnOpened(Connection connection);

    /// <summary>Handles one binary message, on the connection's reading thread.</summary>
    void Receive(Connection connection, ReadOnlySpan<byte> message, int frameBytes);

    /// <summary>All messages of one read have been handled, so their replies can be flushed.</summary>
    void OnReadCompleted(Connection connection);

    /// <summary>A connection has closed. This is the last call for it.</summary>
    void OnClosed(Connection connection);
}
