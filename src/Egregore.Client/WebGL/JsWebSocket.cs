using System.Net.WebSockets;

namespace Egregore.Client.WebGL;

/// <summary>A browser's WebSocket, as far as <see cref="ServerSocket"/> uses one.</summary>
/// <param name="library">Has the socket.</param>
/// <param name="frames">Waits for messages.</param>
/// <param name="number">Names the socket in calls.</param>
internal sealed class JsWebSocket(JsLibrary library, FrameLoop frames, int number) : WebSocket
{
    private WebSocketState _state = WebSocketState.Open;

    public override WebSocketState State => _state;

    public override WebSocketCloseStatus? CloseStatus => null;

    public override string? CloseStatusDescription => null;

    public override string? SubProtocol => null;

    /// <summary>Receives a whole message. One that does not fit ends without <c>EndOfMessage</c>.</summary>
    public override async Task<WebSocketReceiveResult> ReceiveAsync(
        ArraySegment<byte> buffer,
        CancellationToken cancellationToken
    )
    {
        object? next = null;
        await frames
            .UntilAsync(() => (next = library.Call("socketReceive", number)) is not null, cancellationToken)
            .ConfigureAwait(false);
        if (next is not byte[] message)
            return new(0, WebSocketMessageType.Close, endOfMessage: true);
        var length = Math.Min(message.Length, buffer.Count);
        message.AsSpan(0, length).CopyTo(buffer);
        return new(length, WebSocketMessageType.Binary, endOfMessage: length == message.Length);
    }

    public override Task SendAsync(
        ArraySegment<byte> buffer,
        WebSocketMessageType messageType,
        bool endOfMessage,
        CancellationToken cancellationToken
    )
    {
        library.Call("socketSend", number, buffer.ToArray());
        return Task.CompletedTask;
    }

    public override Task CloseAsync(
        WebSocketCloseStatus closeStatus,
        string? statusDescription,
        CancellationToken cancellationToken
    ) => CloseOutputAsync(closeStatus, statusDescription, cancellationToken);

    public override Task CloseOutputAsync(
        WebSocketCloseStatus closeStatus,
        string? statusDescription,
        CancellationToken cancellationToken
    )
    {
        Abort();
        return Task.CompletedTask;
    }

    public override void Abort()
    {
        _state = WebSocketState.Closed;
        library.Call("socketClose", number);
    }

    public override void Dispose() => Abort();
}
