using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.WebSockets;
using Egregore.Client.Core;
using Egregore.Client.Environments;
using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Client;

/// <summary>
/// A client core's WebSocket to the server. It logs in, reconnects, and follows the player into other zones.
/// Use it from one thread; the socket's tasks only fill and drain queues. They never resume on that
/// thread's synchronization context, because <see cref="GameClient.Dispose"/> blocks it while it waits for them.
/// </summary>
/// <param name="room">The room's name; empty for the main world.</param>
/// <param name="login">This socket's own login, which tracks the node that runs the world.</param>
/// <param name="key">The player's key.</param>
internal sealed class ServerSocket(string room, ServerLogin login, PlayerKey key) : IAsyncDisposable
{
    private const int MessageBytesMax = ProtocolLimits.MessageBytesMax;
    private const int QueueMax = 4096;

    /// <summary>The longest batch of several messages. The server accepts 64 KiB.</summary>
    private const int BatchBytesMax = 8 * 1024;

    /// <summary>The length prefix of each message in a batch.</summary>
    private const int LengthBytes = 4;

    // After a live session ends, the world may continue on another node, so the first retry delay is short.
    private const int RetryFirstMs = 100;
    private const int RetryMaxMs = 2_000;

    /// <summary>Short enough for players to be back within a second of the server's return.</summary>
    private const int OutageRetryMs = 500;
    private const int ConnectMsMax = 3_000;
    private const int LoginMsMax = 5_000;
    private const int GoodbyeMsMax = 1_000;

    // A join is not retried, and two lost packets of a TCP handshake already take three seconds.
    private const int FirstConnectMsMax = 10_000;

    private readonly ClientEnvironment _environment = ClientEnvironment.Current;
    private readonly ConcurrentQueue<byte[]> _received = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly MemoryStream _outgoing = new();
    private WebSocket? _socket;
    private Task _receiving = Task.CompletedTask;
    private Task _sending = Task.CompletedTask;
    private byte[] _sendBuffer = new byte[4096];
    private readonly byte[] _batch = new byte[EnvelopeCodec.SizeMax(BatchBytesMax)];
    private volatile bool _closed;
    private bool _opened;
    private Task<(WebSocket Socket, string Ticket)>? _reconnecting;
    private long _retryAtMs;
    private int _retryMs = RetryMaxMs;
    private Handoff? _next;
    private SpareSocket? _spare;
    private string _path = room.Length == 0 ? "/ws" : $"/ws/{room}";

    public ClientCore ClientCore { get; set; } = null!;

    /// <summary>Whether the WebSocket to the server is open.</summary>
    public bool Connected => _opened && !_closed;

    private long _bytesIn;
    private long _bytesOut;
    private long _messagesIn;

    /// <summary>Returns the bytes received, bytes sent and messages received since the last call.</summary>
    public (long BytesIn, long BytesOut, long MessagesIn) TakeMetrics()
    {
        var metrics = (_bytesIn, _bytesOut, _messagesIn);
        _bytesIn = _bytesOut = _messagesIn = 0;
        return metrics;
    }

    /// <summary>Logs in and opens the socket.</summary>
    /// <exception cref="HttpRequestException">The server is unreachable or refused the login.</exception>
    public async Task ConnectAsync(long nowMs, CancellationToken cancel) =>
        OnSocketOpened(await ServerLogin.AwaitMoveAsync(() => OpenAsync(cancel), cancel), nowMs);

    /// <summary>Delivers received messages to the client core, and reconnects.</summary>
    public void Pump(long nowMs)
    {
        // Read it first: the server's last message may name the next zone, and must be delivered before the close.
        var isClosed = _closed;
        while (_received.TryDequeue(out var message))
        {
            _messagesIn++;
            _bytesIn += message.Length;
            ClientCore.ReceiveServer(message, nowMs);
        }

        if (Connected && ClientCore.IsServerSilent)
            _socket!.Abort();
        PrepareSpare(nowMs);
        if (_opened && isClosed)
        {
            _opened = false;
            _retryMs = ClientCore.IsLive ? RetryFirstMs : RetryMaxMs;
            ClientCore.ServerClosed(nowMs);
            _retryAtMs = ClientCore.ConnectionState == ConnectionState.Refused ? 0 : nowMs + _retryMs;
            if (ClientCore.MovedTo is { } next)
                (_next, _path, _retryAtMs) = (next, next.Path, nowMs);
        }

        Reconnect(nowMs);
    }

    private void PrepareSpare(long nowMs)
    {
        var ahead = ClientCore.TakeNextZone();
        if (ahead is null && _spare?.IsExpired(nowMs) != true)
            return;
        _ = _spare?.CloseAsync();
        _spare = ahead is null ? null : new SpareSocket(ahead, DialAsync(ahead), nowMs);
    }

    private void Reconnect(long nowMs)
    {
        if (_opened || _retryAtMs == 0)
            return;
        if (nowMs >= _retryAtMs)
            _reconnecting ??= OpenAsync(_stop.Token);
        if (_reconnecting is not { IsCompleted: true })
            return;
        if (_reconnecting.IsCompletedSuccessfully)
        {
            OnSocketOpened(_reconnecting.Result, nowMs);
        }
        else
        {
            ClientCore.ServerUnreachable(FinalRefusal(_reconnecting.Exception?.InnerException));
            var isLimited =
                _reconnecting.Exception?.InnerException is HttpRequestException
                {
                    StatusCode: HttpStatusCode.TooManyRequests
                };
            _retryMs = Math.Min(2 * _retryMs, isLimited ? RetryMaxMs : OutageRetryMs);
            _retryAtMs = ClientCore.ConnectionState == ConnectionState.Refused ? 0 : nowMs + _retryMs;
        }

        _reconnecting = null;
    }

    /// <summary>Returns a refusal that a retry would also get, such as for a deleted room; otherwise null.</summary>
    private static Refusal? FinalRefusal(Exception? failure) =>
        failure is not HttpRequestException { HttpRequestError: not HttpRequestError.InvalidResponse } answer
            ? null
            : answer.StatusCode switch
            {
                HttpStatusCode.Forbidden => new Refusal { Code = RefusalCode.Forbidden, Text = answer.Message },
                HttpStatusCode.NotFound => new Refusal { Code = RefusalCode.Rejected, Text = answer.Message },
                _ => null,
            };

    private async Task<(WebSocket Socket, string Ticket)> OpenAsync(CancellationToken cancel)
    {
        // Without a ticket, the client finds the zone as it does on joining.
        var next = _next is { Ticket.Length: > 0 } ? _next : null;
        _next = null;
        var socketUri = next is null ? await login.FindAsync(_path, cancel) : login.Turn(next.Node, _path);
        // The node may hang, so a reconnect needs a timeout. The first login uses its caller's timeout.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        _environment.CancelAfter(limit, LoginMsMax);
        var ticket = next?.Ticket ?? await login.LogInAsync(key, _socket is null ? cancel : limit.Token);
        if (next is null || _spare?.TryClaim(next) is not { } spare)
            return (await DialOrExplainAsync(socketUri, cancel), ticket);
        _spare = null;
        return (await spare, ticket);
    }

    private async Task<WebSocket> DialOrExplainAsync(Uri socketUri, CancellationToken cancel)
    {
        try
        {
            return await DialAsync(socketUri, cancel);
        }
        // A reconnect asks for the reason only if the server has answered: a hung server would delay the next attempt.
        // A browser does not say whether it has.
        catch (Exception e)
            when (!cancel.IsCancellationRequested
                && (
                    e is WebSocketException { WebSocketErrorCode: WebSocketError.NotAWebSocket }
                    || (e is WebSocketException && _environment.IsBrowser)
                    || (_socket is null && e is WebSocketException or OperationCanceledException)
                )
            )
        {
            throw await login.DiagnoseHandshakeAsync(socketUri, cancel);
        }
    }

    private async Task<WebSocket> DialAsync(Handoff next) =>
        await DialAsync(login.SocketAt(next.Node, next.Path), _stop.Token).ConfigureAwait(false);

    private async Task<WebSocket> DialAsync(Uri socketUri, CancellationToken cancel)
    {
        // A server that hangs still accepts connections.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        _environment.CancelAfter(limit, _socket is null ? FirstConnectMsMax : ConnectMsMax);
        return await _environment.DialAsync(socketUri, limit.Token).ConfigureAwait(false);
    }

    private void OnSocketOpened((WebSocket Socket, string Ticket) opened, long nowMs)
    {
        _socket?.Dispose();
        _socket = opened.Socket;
        _closed = false;
        _opened = true;
        _outgoing.SetLength(0);
        ClientCore.ServerOpened(opened.Ticket, nowMs);
        // The hello must not wait for other clients that join at the same time: the server allows it five seconds.
        Flush();
        _receiving = ReceiveAsync(opened.Socket);
    }

    /// <summary>
    /// Sends the messages queued since the last flush, unless the previous send is still in progress.
    /// </summary>
    public void Flush()
    {
        if (_outgoing.Length == 0 || !_sending.IsCompleted || !Connected)
            return;
        var length = (int)_outgoing.Length;
        if (_sendBuffer.Length < length)
            _sendBuffer = new byte[length * 2];
        _outgoing.GetBuffer().AsSpan(0, length).CopyTo(_sendBuffer);
        _outgoing.SetLength(0);
        _bytesOut += length;
        _sending = SendAsync(_socket!, length);
    }

    public void Send(ReadOnlySpan<byte> message)
    {
        Span<byte> size = stackalloc byte[LengthBytes];
        BinaryPrimitives.WriteInt32LittleEndian(size, message.Length);
        if (_outgoing.Length + message.Length > 4 * MessageBytesMax)
            return;
        _outgoing.Write(size);
        _outgoing.Write(message);
    }

    /// <summary>
    /// Notifies the server and neighbours that the player leaves, and waits at most a second for the server to close
    /// the socket. Afterwards, only <c>DisposeAsync</c> may be called.
    /// </summary>
    public async Task LeaveAsync(long nowMs)
    {
        _environment.CancelAfter(_stop, GoodbyeMsMax);
        await _sending;
        ClientCore.Leave(nowMs);
        Flush();
        await _sending;
        await _receiving;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await (_spare?.CloseAsync() ?? Task.CompletedTask);
        await _receiving;
        await _sending;
        _socket?.Dispose();
        _stop.Dispose();
        await _outgoing.DisposeAsync();
    }

    /// <summary>Sends the queued messages in as few batches as possible.</summary>
    private async Task SendAsync(WebSocket socket, int length)
    {
        try
        {
            for (var at = 0; at < length; )
            {
                var end = at + LengthBytes + SizeAt(at);
                var next = end;
                while (next < length && next + LengthBytes + SizeAt(next) - at <= BatchBytesMax)
                    next += LengthBytes + SizeAt(next);
                ReadOnlyMemory<byte> message = _sendBuffer.AsMemory(at + LengthBytes, end - at - LengthBytes);
                if (next > end)
                {
                    message = _batch.AsMemory(
                        0,
                        EnvelopeCodec.Write(_batch, Kind.Batch, 0, _sendBuffer.AsSpan(at..next))
                    );
                }

                await socket.SendAsync(message, WebSocketMessageType.Binary, true, _stop.Token).ConfigureAwait(false);
                at = next;
            }
        }
        catch (Exception e)
            when (e is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // The socket is disposed of if the next one has replaced it between two messages.
            OnSocketEnded(socket);
        }
    }

    private int SizeAt(int at) => BinaryPrimitives.ReadInt32LittleEndian(_sendBuffer.AsSpan(at));

    private async Task ReceiveAsync(WebSocket socket)
    {
        var buffer = new byte[MessageBytesMax];
        try
        {
            while (true)
            {
                var length = 0;
                ValueWebSocketReceiveResult result;
                do
                {
                    result = await socket.ReceiveAsync(buffer.AsMemory(length), _stop.Token).ConfigureAwait(false);
                    length += result.Count;
                } while (!result.EndOfMessage && length < buffer.Length);

                if (
                    result.MessageType == WebSocketMessageType.Close
                    || !result.EndOfMessage
                    || _received.Count >= QueueMax
                )
                {
                    break;
                }

                _received.Enqueue(buffer.AsSpan(0, length).ToArray());
            }
        }
        catch (Exception e)
            when (e is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // The next pump sees it and connects again.
        }

        OnSocketEnded(socket);
    }

    /// <summary>Ignores a socket that was replaced, because its end does not affect the current one.</summary>
    private void OnSocketEnded(WebSocket socket)
    {
        if (socket == _socket)
            _closed = true;
    }
}
