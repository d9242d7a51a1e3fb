namespace Egregore.Server.Transport;

/// <summary>Takes what a socket brings. Called on the poll loop's thread; must not block.</summary>
internal interface IPollHandler
{
    /// <summary>Bytes came; the span is the loop's scratch and may be written over.</summary>
    void Received(Span<byte> data);

    /// <summary>The peer has closed the socket, or it has failed. Called at most once.</summary>
    void Ended();
}
