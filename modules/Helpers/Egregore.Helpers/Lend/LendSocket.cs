using System.Net.WebSockets;
using System.Threading.Channels;
using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Helpers.Lend;

/// <summary>One connection to <c>/work</c>. It is closed if the server is silent, or reads too slowly.</summary>
internal sealed class LendSocket : IAsyncDisposable
{
    private const int MessageBytesMax = 32 << 20;
    private const int OutboxMax = 1024;
    private const int SilenceMs = 20_000;
    private static readonly VerifyLimits Limits = VerifyLimits.OfSize(MessageBytesMax);

    private readonly ClientWebSocket _socket;
    private readonly Channel<byte[]> _outbox = Channel.CreateBounded<byte[]>(OutboxMax);
    private readonly CancellationTokenSource _abort = new();
    private readonly Task _sending;
    private byte[] _buffer = new byte[64 * 1024];
    private uint _sequence;

    private LendSocket(ClientWebSocket socket)
    {
        _socket = socket;
        _sending = SendAllAsync();
    }

    /// <summary>Logs in at the client's base address, connects, and sends the hello with the login's ticket.</summary>
    /// <exception cref="HttpRequestException">The login has failed.</exception>
    /// <exception cref="WebSocketException">The connection has failed.</exception>
    public static async Task<LendSocket> OpenAsync(
        HttpClient http,
        EcdsaP256 key,
        HelperHello hello,
        CancellationToken cancel
    )
    {
        var ticket = await new ServerLogin(http).TicketAsync(key, cancel);
        var address = new UriBuilder(http.BaseAddress!) { Scheme = http.BaseAddress!.Scheme == "https" ? "wss" : "ws" };
        address.Path = address.Path.TrimEnd('/') + "/work";
        var socket = new ClientWebSocket { Options = { KeepAliveInterval = TimeSpan.Zero } };
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(http.Timeout);
        // A failed attempt disposes of the socket.
        await socket.ConnectAsync(address.Uri, timeout.Token);
        var opened = new LendSocket(socket);
        opened.Send(Kind.HelperHello, hello with { Ticket = ticket, Protocol = 1 });
        return opened;
    }

    /// <exception cref="InvalidDataException">The payload is malformed.</exception>
    public static T Parse<T>(byte[] payload)
        where T : class, IFlatTable<T>
    {
        Require(T.TryRead(payload, Limits, out var value));
        return value!;
    }

    /// <summary>Queues a message. If the queue is full, it aborts the connection and returns false.</summary>
    public bool Send<T>(Kind kind, T message)
        where T : class, IFlatTable<T>
    {
        var payload = message.ToArray();
        var envelope = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        if (_outbox.Writer.TryWrite(envelope[..EnvelopeCodec.Write(envelope, kind, ++_sequence, payload)]))
            return true;
        _abort.Cancel();
        return false;
    }

    /// <summary>Returns the next message, or the messages of the next batch.</summary>
    /// <exception cref="IOException">The server has closed the connection, is silent, or is too slow.</exception>
    /// <exception cref="WebSocketException">The connection is lost.</exception>
    /// <exception cref="InvalidDataException">The message is malformed or too large.</exception>
    public async Task<List<(Kind Kind, byte[] Payload)>> ReceiveAsync()
    {
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(_abort.Token);
        silence.CancelAfter(SilenceMs);
        try
        {
            for (var length = 0; length < MessageBytesMax; )
            {
                if (length == _buffer.Length)
                    Array.Resize(ref _buffer, 2 * length);
                var part = await _socket.ReceiveAsync(_buffer.AsMemory(length), silence.Token);
                length += part.Count;
                if (part.MessageType == WebSocketMessageType.Close)
                {
                    throw new IOException(
                        $"the server has closed the connection. {_socket.CloseStatusDescription}".Trim()
                    );
                }
                if (part.EndOfMessage)
                    return Unpack(_buffer.AsSpan(0, length));
            }
        }
        catch (OperationCanceledException e)
        {
            throw new IOException(
                _abort.IsCancellationRequested ? "the connection is too slow" : "the server is silent",
                e
            );
        }

        throw new InvalidDataException($"a message has more than {MessageBytesMax >> 20} MiB");
    }

    /// <summary>Sends the queued messages, and then a close frame.</summary>
    public void Close() => _outbox.Writer.TryComplete();

    public async ValueTask DisposeAsync()
    {
        await _abort.CancelAsync();
        await _sending;
        _socket.Dispose();
        _abort.Dispose();
    }

    private static void Require(VerifyError error)
    {
        if (error != VerifyError.None)
            throw new InvalidDataException(error.ToString());
    }

    private static List<(Kind, byte[])> Unpack(ReadOnlySpan<byte> message)
    {
        Require(EnvelopeCodec.TryRead(message, Limits, out var envelope));
        if (envelope.Header.Kind != Kind.Batch)
            return [(envelope.Header.Kind, envelope.Payload.ToArray())];
        List<(Kind, byte[])> messages = [];
        var batch = new BatchReader(envelope.Payload);
        while (batch.TryNext(out var bytes))
        {
            Require(EnvelopeCodec.TryRead(bytes, Limits, out var inner));
            messages.Add((inner.Header.Kind, inner.Payload.ToArray()));
        }

        Require(batch.Error);
        return messages;
    }

    private async Task SendAllAsync()
    {
        try
        {
            await foreach (var message in _outbox.Reader.ReadAllAsync(_abort.Token))
                await _socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, _abort.Token);
            await _socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, _abort.Token);
        }
        catch (Exception e)
            when (e is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // ReceiveAsync reports the end of the connection.
        }
    }
}
