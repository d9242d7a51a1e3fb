using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Text;
using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Egregore.Server.Sockets;

/// <summary>
/// One WebSocket. It gets bytes from its poll loop, or from the transport's pipe with TLS and outside of Linux, and
/// hands whole messages to its host. One thread at a time reads. Frames are unmasked in place, without allocation.
/// </summary>
internal sealed partial class WebSocketConnection : Connection, IPollHandler
{
    private const int DrainMs = 2000;
    private const int HeldBytesMin = 1024;

    [ThreadStatic]
    private static byte[]? _t_scratch;

    private readonly PollConnection? _poll;
    private readonly IDuplexPipe _transport;
    private readonly IConnectionLifetimeFeature _lifetime;
    private readonly ILogger _log;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IConnectionTransport _host;
    private readonly AuthorityOptions _options;
    private readonly SendQueue _outbox;
    private readonly Lock _closeLock = new();
    private byte[]? _held;
    private int _heldBytes;
    private byte[]? _fragments;
    private int _fragmentBytes;
    private byte _fragmentOpcode;
    private volatile bool _closing;

    public WebSocketConnection(
        IDuplexPipe transport,
        PollConnection? poll,
        IConnectionLifetimeFeature lifetime,
        string address,
        IConnectionTransport host,
        ILogger log
    )
        : base(address, host.Limits, host.NowMs)
    {
        _transport = transport;
        _poll = poll;
        _lifetime = lifetime;
        _host = host;
        _options = host.Limits;
        _log = log;
        NetworkHash = AddressPrefix.SiteOf(address).GetHashCode();
        _outbox = new SendQueue(poll?.Socket, transport.Output, _options.SendQueueBytesMax);
    }

    public int NetworkHash { get; }

    public override bool IsClosing => _closing;

    public override long MessagesSent => _outbox.MessagesSent;

    public override long BytesSent => _outbox.BytesSent;

    public override long BytesQueued => _outbox.BytesQueued;

    public override int BytesWaiting => _outbox.BytesWaiting;

    /// <summary>Reads until the connection ends, from whichever side. Never throws for what a peer does.</summary>
    public async Task RunAsync()
    {
        try
        {
            if (_poll is not null)
                _poll.TakeOver(this, _host.NeedsImmediateReads);
            else
                _ = ReadPipeAsync(_transport.Input);
            await _ended.Task;
        }
        finally
        {
            _closing = true;
            Return(ref _held);
            Return(ref _fragments);
            _outbox.Close();
        }
    }

    /// <summary>Processes received bytes, and unmasks them in place.</summary>
    public void Received(Span<byte> data)
    {
        try
        {
            if (_closing)
            {
                // Closing a socket with unread bytes resets it, and the peer would never see the reason. So incoming
                // bytes are discarded until the peer closes too.
                if (data.Length is >= 6 and <= 131 && (data[0] & 0x0F) == WebSocketFrame.Close)
                    _ended.TrySetResult();
                return;
            }

            Feed(data);
            _host.OnReadCompleted(this);
            _outbox.Flush();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A server bug triggered by one peer's message ends only that connection.
            LogFault(_log, e);
            Close(RefusalCode.Malformed, "internal error", CloseStatus.InternalError);
        }
    }

    /// <summary>The stream has ended.</summary>
    public void Ended() => _ended.TrySetResult();

    protected override bool TryQueue(Kind kind, uint sequence, ReadOnlySpan<byte> payload) =>
        _outbox.TryAdd(kind, sequence, payload);

    protected override bool TryQueueRelayed(in EnvelopeView envelope, PeerId sender) =>
        _outbox.TryRelay(
            envelope.Header.Kind,
            envelope.Header.Sequence,
            envelope.Payload,
            envelope.Header.Ttl,
            sender,
            envelope.Target,
            envelope.Time,
            envelope.Signature
        );

    public override void Flush() => SendBatch.Flush(_outbox);

    /// <summary>
    /// Sends a refusal and a close frame. The connection ends once they are sent and the peer has responded, or after a
    /// short timeout.
    /// </summary>
    public override void Close(RefusalCode code, string text, CloseStatus status)
    {
        lock (_closeLock)
        {
            if (_closing)
                return;
            if (code != RefusalCode.None)
                _outbox.TryAdd(Kind.Refusal, 0, new Refusal { Code = code, Text = text }.ToArray());
            Span<byte> reason = stackalloc byte[WebSocketFrame.ControlBytesMax];
            BinaryPrimitives.WriteUInt16BigEndian(reason, (ushort)status);
            var written = Encoding.UTF8.GetBytes(text.AsSpan(0, Math.Min(text.Length, 40)), reason[2..]);
            _outbox.TryAddFrame(WebSocketFrame.Close, reason[..(2 + written)]);
            _closing = true;
        }

        _outbox.Flush();
        _ = EndSoonAsync();
    }

    private async Task EndSoonAsync()
    {
        await _ended
            .Task.WaitAsync(TimeSpan.FromMilliseconds(DrainMs))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ended.TrySetResult();
        if (_poll is null)
            _transport.Input.CancelPendingRead();
    }

    // Not through the request's context, which may serve another request by now.
    protected override void Abort() => _lifetime.Abort();

    private async Task ReadPipeAsync(PipeReader input)
    {
        try
        {
            while (!_ended.Task.IsCompleted)
            {
                var result = await input.ReadAsync();
                foreach (var segment in result.Buffer)
                    Copied(segment.Span);
                input.AdvanceTo(result.Buffer.End);
                if (result.IsCompleted)
                    break;
            }
        }
        catch (Exception e)
            when (e
                    is IOException
                        or OperationCanceledException
                        or ObjectDisposedException
                        or ConnectionAbortedException
            )
        {
            // A transport failure is treated like a disconnect.
        }

        Ended();
    }

    private void Copied(ReadOnlySpan<byte> segment)
    {
        var scratch = _t_scratch ??= new byte[4096];
        for (; !segment.IsEmpty; segment = segment[Math.Min(scratch.Length, segment.Length)..])
        {
            var length = Math.Min(scratch.Length, segment.Length);
            segment[..length].CopyTo(scratch);
            Received(scratch.AsSpan(0, length));
        }
    }

    /// <summary>
    /// Processes the complete frames. An incomplete one waits in a buffer that grows with the bytes received, not with
    /// the length that its header claims.
    /// </summary>
    private void Feed(Span<byte> data)
    {
        while (_heldBytes > 0 && !data.IsEmpty && !_closing)
        {
            var part = data[
                ..Math.Min(data.Length, _options.MessageBytesMax + WebSocketFrame.ClientHeaderBytesMax - _heldBytes)
            ];
            Hold(part);
            data = data[part.Length..];
            var used = Process(_held.AsSpan(0, _heldBytes));
            _held.AsSpan(used, _heldBytes - used).CopyTo(_held);
            _heldBytes -= used;
        }

        if (_heldBytes == 0)
        {
            Return(ref _held);
            if (!data.IsEmpty && !_closing)
                Hold(data[Process(data)..]);
        }
    }

    private void Hold(ReadOnlySpan<byte> data)
    {
        if (data.IsEmpty)
            return;
        var size = _heldBytes + data.Length;
        if (_held is null || _held.Length < size)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(HeldBytesMin, size));
            _held.AsSpan(0, _heldBytes).CopyTo(larger);
            Return(ref _held);
            _held = larger;
        }

        data.CopyTo(_held.AsSpan(_heldBytes));
        _heldBytes = size;
    }

    private static void Return(ref byte[]? buffer)
    {
        if (buffer is not null)
            ArrayPool<byte>.Shared.Return(buffer);
        buffer = null;
    }

    /// <returns>The number of bytes consumed by complete frames.</returns>
    private int Process(Span<byte> data)
    {
        var used = 0;
        while (!_closing && used < data.Length)
        {
            switch (
                WebSocketFrame.TryRead(
                    data[used..],
                    _options.MessageBytesMax,
                    out var opcode,
                    out var final,
                    out var payload,
                    out var frameBytes
                )
            )
            {
                case FrameStatus.Incomplete:
                    return used;
                case FrameStatus.TooLarge:
                    ServerMeter.Refused(RefusalCode.TooLarge);
                    Close(
                        RefusalCode.TooLarge,
                        $"the message limit is {_options.MessageBytesMax} bytes",
                        CloseStatus.TooLarge
                    );
                    return data.Length;
                case FrameStatus.ProtocolError:
                    ServerMeter.Refused(RefusalCode.Malformed);
                    Close(RefusalCode.Malformed, "not a WebSocket frame", CloseStatus.ProtocolError);
                    return data.Length;
            }

            used += frameBytes;
            BytesReceived += frameBytes;
            Dispatch(opcode, final, payload, frameBytes);
        }

        return used;
    }

    private void Dispatch(byte opcode, bool final, ReadOnlySpan<byte> payload, int frameBytes)
    {
        LastReceivedMs = _host.NowMs;
        // The host counts whole messages. Control frames and fragments must not be free either.
        var isMessageEnd = final && opcode is WebSocketFrame.Binary or WebSocketFrame.Continuation;
        var isWithinRate = isMessageEnd || TryTakeMessage(_host.Messages, bytes: 0);
        if (!isWithinRate && !Allowance.Offences.TryTake(1, LastReceivedMs))
        {
            ServerMeter.Refused(RefusalCode.RateLimited);
            Close(RefusalCode.RateLimited, "too many control frames or fragments", CloseStatus.Policy);
            return;
        }

        switch (opcode)
        {
            case WebSocketFrame.Binary when final && _fragments is null:
                MessagesReceived++;
                _host.Receive(this, payload, frameBytes);
                break;
            case WebSocketFrame.Binary when _fragments is null:
                _fragments = ArrayPool<byte>.Shared.Rent(_options.MessageBytesMax);
                _fragmentOpcode = opcode;
                _fragmentBytes = 0;
                Append(payload, final);
                break;
            case WebSocketFrame.Continuation when _fragments is not null:
                Append(payload, final);
                break;
            case WebSocketFrame.Ping:
                if (isWithinRate)
                    _outbox.TryAddFrame(WebSocketFrame.Pong, payload);
                break;
            case WebSocketFrame.Pong:
                break;
            case WebSocketFrame.Close:
                Close(RefusalCode.None, "", payload.Length >= 2 ? CloseStatus.Normal : CloseStatus.GoingAway);
                break;
            case WebSocketFrame.Text:
                Close(RefusalCode.Malformed, "messages must be binary", CloseStatus.Unsupported);
                break;
            default:
                Close(RefusalCode.Malformed, "fragments out of order", CloseStatus.ProtocolError);
                break;
        }
    }

    private void Append(ReadOnlySpan<byte> payload, bool final)
    {
        if (_fragmentBytes + payload.Length > _options.MessageBytesMax)
        {
            ServerMeter.Refused(RefusalCode.TooLarge);
            Close(RefusalCode.TooLarge, $"the message limit is {_options.MessageBytesMax} bytes", CloseStatus.TooLarge);
            return;
        }

        payload.CopyTo(_fragments.AsSpan(_fragmentBytes));
        _fragmentBytes += payload.Length;
        if (!final)
            return;
        var assembled = _fragments!;
        _fragments = null;
        if (_fragmentOpcode == WebSocketFrame.Binary)
        {
            MessagesReceived++;
            _host.Receive(this, assembled.AsSpan(0, _fragmentBytes), _fragmentBytes);
        }

        ArrayPool<byte>.Shared.Return(assembled);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "an exception occurred while handling a message")]
    private static partial void LogFault(ILogger log, Exception exception);
}
