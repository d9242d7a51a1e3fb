using System.Buffers;
using System.IO.Pipelines;
using Egregore.Protocol;
using Egregore.Server.Transport;

namespace Egregore.Server.Sockets;

/// <summary>
/// One connection's send queue: WebSocket frames in a pooled buffer, which <see cref="Flush"/> sends in one system
/// call. More frames collect while a send is in progress. A frame that would exceed the bound is refused; the caller
/// then closes the connection if the message is the server's, and drops it if it is a peer's.
/// </summary>
/// <remarks>
/// Thread-safe. If the socket is on a poll loop, a flush writes to it directly. At 4,000 sends per second, that costs 5
/// us of CPU time per send, against 9 us through Kestrel's pipe. With TLS, and on systems other than Linux, the pipe is
/// used.
/// </remarks>
internal sealed class SendQueue
{
    private const int BufferBytesMin = 1024;

    // A tick fills all queues before it sends any, and the pool has only 32 buffers of a size for each core. So a
    // connection keeps a small buffer, which a crowd would otherwise allocate anew in each tick.
    private const int KeptBytesMax = 2048;

    private readonly Lock _lock = new();
    private readonly PollSocket? _socket;
    private readonly PipeWriter _output;
    private readonly int _bytesMax;
    private byte[] _buffer = [];
    private int _length;
    private bool _sending;
    private int _sendingBytes;
    private bool _closed;

    /// <param name="socket">
    /// The connection's socket, or null if a layer such as TLS lies above it. Nothing else may send on it.
    /// </param>
    /// <param name="output">The connection's pipe.</param>
    /// <param name="bytesMax">The maximum number of queued bytes.</param>
    public SendQueue(PollSocket? socket, PipeWriter output, int bytesMax)
    {
        _socket = socket;
        _output = output;
        _bytesMax = bytesMax;
    }

    /// <summary>Bytes handed to the transport since the connection opened, framing included.</summary>
    public long BytesSent { get; private set; }

    /// <summary>Messages queued since the connection opened.</summary>
    public long MessagesSent { get; private set; }

    /// <summary>
    /// The bytes of the server's own messages queued so far, with framing. Relayed messages do not count, or a peer
    /// could use up another player's budget.
    /// </summary>
    public long BytesQueued { get; private set; }

    /// <summary>Whether a flush would have nothing to send. Another thread may be adding something.</summary>
    public bool IsEmpty => Volatile.Read(ref _length) == 0;

    /// <summary>The number of queued bytes that the transport has not accepted yet.</summary>
    public int BytesWaiting
    {
        get
        {
            lock (_lock)
                return _length + (_sending ? _sendingBytes : 0);
        }
    }

    /// <summary>
    /// Queues one of the server's envelopes as a binary message. False if it does not fit, or the queue is closed.
    /// </summary>
    public bool TryAdd(Kind kind, uint sequence, ReadOnlySpan<byte> payload) =>
        TryAdd(kind, sequence, payload, 0, default, default, 0, [], _bytesMax);

    /// <summary>
    /// Queues a relayed envelope. Those may fill a quarter of the bound, so the server's messages always fit.
    /// </summary>
    public bool TryRelay(
        Kind kind,
        uint sequence,
        ReadOnlySpan<byte> payload,
        byte ttl,
        PeerId sender,
        PeerId target,
        ulong time,
        ReadOnlySpan<byte> signature
    ) => TryAdd(kind, sequence, payload, ttl, sender, target, time, signature, _bytesMax / 4);

    private bool TryAdd(
        Kind kind,
        uint sequence,
        ReadOnlySpan<byte> payload,
        byte ttl,
        PeerId sender,
        PeerId target,
        ulong time,
        ReadOnlySpan<byte> signature,
        int bytesMax
    )
    {
        lock (_lock)
        {
            var sizeMax = EnvelopeCodec.SizeMax(payload.Length);
            if (!TryReserve(WebSocketFrame.HeaderBytesMax + sizeMax, bytesMax))
                return false;
            var header = WebSocketFrame.HeaderBytes(sizeMax);
            var written = EnvelopeCodec.Write(
                _buffer.AsSpan(_length + header),
                kind,
                sequence,
                payload,
                ttl,
                sender,
                target,
                time,
                signature
            );
            var actual = WebSocketFrame.HeaderBytes(written);
            if (actual != header)
                _buffer.AsSpan(_length + header, written).CopyTo(_buffer.AsSpan(_length + actual));
            Commit(WebSocketFrame.Binary, actual, written);
            if (sender.IsNone)
                BytesQueued += actual + written;
            return true;
        }
    }

    /// <summary>Queues bytes as one message with the given opcode.</summary>
    public bool TryAddFrame(byte opcode, ReadOnlySpan<byte> payload)
    {
        lock (_lock)
        {
            if (!TryReserve(WebSocketFrame.HeaderBytesMax + payload.Length, _bytesMax))
                return false;
            var header = WebSocketFrame.HeaderBytes(payload.Length);
            payload.CopyTo(_buffer.AsSpan(_length + header));
            Commit(opcode, header, payload.Length);
            BytesQueued += header + payload.Length;
            return true;
        }
    }

    /// <summary>Sends the queued frames. If a send is in progress, they follow when it completes.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            if (_sending || _closed || _length == 0)
                return;
            BytesSent += _length;
            var bytes = _buffer.AsMemory(0, _length);
            var sending = _socket is null ? WriteAsync(bytes) : SendAsync(_socket, bytes);
            _length = 0;
            if (!sending.IsCompleted)
            {
                var buffer = _buffer;
                _buffer = [];
                _sending = true;
                _sendingBytes = bytes.Length;
                _ = FinishAsync(sending, buffer);
            }
            else if (!sending.Result)
            {
                Close();
            }
            else if (_buffer.Length > KeptBytesMax)
            {
                Release();
            }
        }
    }

    /// <summary>Closes the queue, and returns its buffer to the pool.</summary>
    public void Close()
    {
        lock (_lock)
        {
            if (_closed)
                return;
            _closed = true;
            Release();
        }
    }

    /// <summary>Returns false if the connection is gone. Its reader then sees the same, and ends the session.</summary>
    private async ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return await _output.WriteAsync(bytes) is { IsCompleted: false, IsCanceled: false };
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <inheritdoc cref="WriteAsync"/>
    private static async ValueTask<bool> SendAsync(PollSocket socket, ReadOnlyMemory<byte> bytes)
    {
        int sent;
        while ((sent = socket.Send(bytes.Span)) >= 0 && sent < bytes.Length)
        {
            bytes = bytes[sent..];
            await socket.WritableAsync();
        }

        return sent >= 0;
    }

    /// <summary>The slow path: the socket's buffer is full.</summary>
    private async Task FinishAsync(ValueTask<bool> sending, byte[] buffer)
    {
        var isOpen = await sending;
        ArrayPool<byte>.Shared.Return(buffer);
        lock (_lock)
        {
            _sending = false;
            if (!isOpen)
                Close();
            Flush();
        }
    }

    private void Release()
    {
        if (_buffer.Length > 0)
            ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
        _length = 0;
    }

    private void Commit(byte opcode, int header, int payloadBytes)
    {
        WebSocketFrame.WriteHeader(_buffer.AsSpan(_length), opcode, payloadBytes);
        _length += header + payloadBytes;
        MessagesSent++;
    }

    private bool TryReserve(int bytes, int bytesMax)
    {
        if (_closed || _length + bytes > bytesMax)
            return false;
        if (_length + bytes > _buffer.Length)
        {
            var length = _length;
            var larger = ArrayPool<byte>.Shared.Rent(
                Math.Max(BufferBytesMin, Math.Min(_bytesMax, Math.Max(length + bytes, 2 * _buffer.Length)))
            );
            _buffer.AsSpan(0, length).CopyTo(larger);
            Release();
            _buffer = larger;
            _length = length;
        }

        return true;
    }
}
