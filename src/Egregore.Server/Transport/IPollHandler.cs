namespace Egregore.Server.Transport;

/// <summary>Receives a socket's data and events. Called on the poll loop's thread; must not block.</summary>
internal interface IPollHandler
{
    /// <summary>A hash of the peer's network. Sockets with equal hashes share their time in each round.</summary>
    int NetworkHash => 0;

    /// <summary>Called with received bytes. The span is the loop's scratch buffer, and may be overwritten.</summary>
    void Received(Span<byte> data);

    /// <summary>The peer has closed the socket, or it has failed. Called at most once.</summary>
    void Ended();
}
