using Egregore.Protocol;

namespace Egregore.Server.Core.Routing;

/// <summary>A connection whose transport takes whole messages, for a host with a single thread.</summary>
internal abstract class MemoryConnection(IConnectionTransport host, string address)
    : Connection(address, host.Limits, host.NowMs)
{
    protected const int MaskBytes = 4;

    private List<byte[]> _queue = [];
    private long _messagesSent;
    private long _bytesSent;
    private long _bytesQueued;
    private int _bytesWaiting;
    private bool _isClosing;

    public override long MessagesSent => _messagesSent;

    public override long BytesSent => _bytesSent;

    public override long BytesQueued => _bytesQueued;

    public override int BytesWaiting => _bytesWaiting;

    public override bool IsClosing => _isClosing;

    /// <summary>The status with which the server has closed it; null if it has not.</summary>
    public CloseStatus? Status { get; private set; }

    protected IConnectionTransport Host { get; } = host;

    /// <summary>Breaks the connection. The send queue is lost, and both ends are notified.</summary>
    public void Break()
    {
        _queue.Clear();
        Abort();
    }

    public override void Flush()
    {
        if (_queue.Count == 0)
            return;
        (var messages, _queue) = (_queue, []);
        _bytesSent += _bytesWaiting;
        Transmit(messages, _bytesWaiting);
        _bytesWaiting = 0;
    }

    public override void Close(RefusalCode code, string text, CloseStatus status)
    {
        if (_isClosing)
            return;
        Status = status;
        if (code != RefusalCode.None)
            TryQueue(Kind.Refusal, 0, new Refusal { Code = code, Text = text }.ToArray());
        Flush();
        Abort();
    }

    protected override bool TryQueue(Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        var bytes = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        var message = bytes[..EnvelopeCodec.Write(bytes, kind, sequence, payload)];
        if (!TryQueue(message, Host.Limits.SendQueueBytesMax))
            return false;
        _bytesQueued += FrameBytes(message.Length);
        return true;
    }

    protected override bool TryQueueRelayed(in EnvelopeView envelope, PeerId sender)
    {
        var (header, bytes) = (envelope.Header, new byte[EnvelopeCodec.SizeMax(envelope.Payload.Length)]);
        var length = EnvelopeCodec.Write(
            bytes,
            header.Kind,
            header.Sequence,
            envelope.Payload,
            header.Ttl,
            sender,
            envelope.Target,
            envelope.Time,
            envelope.Signature
        );
        return TryQueue(bytes[..length], Host.Limits.SendQueueBytesMax / 4);
    }

    protected override void Abort()
    {
        if (_isClosing)
            return;
        _isClosing = true;
        Host.OnClosed(this);
        OnClosed();
    }

    // Includes the header of a WebSocket frame, so that byte counts match a real server's.
    protected static int FrameBytes(int length) => length + (length < 126 ? 2 : 4);

    private bool TryQueue(byte[] message, int bytesMax)
    {
        if (_bytesWaiting + FrameBytes(message.Length) > bytesMax)
            return false;
        _queue.Add(message);
        _bytesWaiting += FrameBytes(message.Length);
        _messagesSent++;
        return true;
    }

    /// <summary>Handles one message from the client.</summary>
    protected void Receive(byte[] message)
    {
        if (_isClosing)
            return;
        if (message.Length > Host.Limits.MessageBytesMax)
        {
            Close(
                RefusalCode.TooLarge,
                $"the message limit is {Host.Limits.MessageBytesMax} bytes",
                CloseStatus.TooLarge
            );
            return;
        }

        var frameBytes = FrameBytes(message.Length) + MaskBytes;
        LastReceivedMs = Host.NowMs;
        MessagesReceived++;
        BytesReceived += frameBytes;
        Host.Receive(this, message, frameBytes);
        Host.OnReadCompleted(this);
        Flush();
    }

    protected void ReceiveDatagram(byte[] message, long ageMs = 0) =>
        ((MemoryDatagrams)Datagrams!).Arrive(message, ageMs);

    /// <summary>Call it once, when the transport is ready.</summary>
    protected void Open()
    {
        Datagrams = new MemoryDatagrams(this);
        Host.OnOpened(this);
    }

    /// <summary>Hands messages to the transport, which may keep the list.</summary>
    protected abstract void Transmit(List<byte[]> messages, int frameBytes);

    protected abstract void TransmitDatagram(ReadOnlySpan<byte> datagram);

    /// <summary>Tells the client, once.</summary>
    protected abstract void OnClosed();

    // The transport has both channels already, so an offer needs no negotiation.
    private sealed class MemoryDatagrams(MemoryConnection connection) : DatagramPath(connection, connection.Host)
    {
        private readonly MemoryConnection _connection = connection;
        private bool _isAccepted;

        public void Arrive(byte[] message, long ageMs)
        {
            if (_isAccepted)
                Receive(message, ageMs);
        }

        protected override string? Accept(string offer)
        {
            _isAccepted = true;
            return nameof(SignalType.Answer);
        }

        protected override void Send(ReadOnlySpan<byte> datagram)
        {
            if (_isAccepted)
                _connection.TransmitDatagram(datagram);
        }

        protected override void CloseChannel() => _isAccepted = false;
    }
}
