using Egregore.Authority.Routing;
using Egregore.Wire;

namespace Egregore.Testing;

/// <summary>The client's end of a <see cref="VirtualConnection"/>.</summary>
internal interface IVirtualClient
{
    TestNetwork Network { get; }

    void Received(VirtualConnection connection, byte[] message);

    void ReceivedDatagram(VirtualConnection connection, byte[] message) =>
        Array.ForEach(Envelopes.OfDatagram(message), one => Received(connection, one));

    /// <summary>Called when the connection has closed. No other call follows.</summary>
    void Closed(VirtualConnection connection);
}

/// <summary>Simulates a WebSocket between a client and a world.</summary>
internal sealed class VirtualConnection : Connection
{
    private const int MaskBytes = 4;

    private readonly IConnectionHost _host;
    private readonly IVirtualClient _client;
    private readonly VirtualChannel _up;
    private readonly VirtualChannel _down;
    private List<byte[]> _queue = [];
    private long _messagesSent;
    private long _bytesSent;
    private long _bytesQueued;
    private int _bytesWaiting;
    private bool _isClosing;

    public VirtualConnection(
        IConnectionHost host,
        IVirtualClient client,
        string address,
        VirtualClock clock,
        SeededRandom random
    )
        : base(address, host.Limits, host.NowMs)
    {
        (_host, _client) = (host, client);
        (_up, _down) = (new VirtualChannel(clock, random, isToServer: true), new VirtualChannel(clock, random));
        Datagrams = new VirtualDatagrams(this);
        host.OnOpened(this);
    }

    public override long MessagesSent => _messagesSent;

    public override long BytesSent => _bytesSent;

    public override long BytesQueued => _bytesQueued;

    public override int BytesWaiting => _bytesWaiting;

    public override bool IsClosing => _isClosing;

    /// <summary>Whether the client has stopped reading, so that the send queue fills up.</summary>
    public bool IsStalled { get; set; }

    /// <summary>The status with which the server has closed it; null if it has not.</summary>
    public CloseStatus? Status { get; private set; }

    /// <summary>The counters for its bytes.</summary>
    public TestTraffic Traffic { get; init; } = new();

    /// <summary>Sends one message from the client.</summary>
    public void SendToServer(byte[] message)
    {
        var bytes = TestTraffic.OverTls(FrameBytes(message.Length) + MaskBytes);
        Traffic.ToServerBytes += bytes * _up.SendReliable(_client.Network, () => Receive(message), bytes);
    }

    /// <summary>Sends one datagram from the client.</summary>
    public void SendDatagram(byte[] message)
    {
        var bytes = TestTraffic.OverDataChannel(message.Length);
        Traffic.ToServerBytes += bytes;
        if (_client.Network.Datagrams)
            _up.SendUnreliable(_client.Network, () => ((VirtualDatagrams)Datagrams!).Arrive(message), bytes);
    }

    /// <summary>Closes the client's end, after the messages that it has sent.</summary>
    public void CloseFromClient() => _up.SendReliable(_client.Network, Abort);

    /// <summary>Breaks the connection. The send queue is lost, and both ends are notified.</summary>
    public void Break()
    {
        _queue.Clear();
        Abort();
    }

    public override void Flush()
    {
        if (_queue.Count == 0 || IsStalled)
            return;
        (var messages, _queue) = (_queue, []);
        _bytesSent += _bytesWaiting;
        var bytes = TestTraffic.OverTls(_bytesWaiting);
        Traffic.FromServerBytes +=
            bytes
            * _down.SendReliable(_client.Network, () => messages.ForEach(one => _client.Received(this, one)), bytes);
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
        var message = Envelopes.Write(kind, sequence, payload);
        if (!TryQueue(message, _host.Limits.SendQueueBytesMax))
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
        return TryQueue(bytes[..length], _host.Limits.SendQueueBytesMax / 4);
    }

    protected override void Abort()
    {
        if (_isClosing)
            return;
        _isClosing = true;
        _host.OnClosed(this);
        _down.SendReliable(_client.Network, () => _client.Closed(this));
    }

    // Includes the header of a WebSocket frame, so that byte counts match a real server's.
    private static int FrameBytes(int length) => length + (length < 126 ? 2 : 4);

    private bool TryQueue(byte[] message, int bytesMax)
    {
        if (_bytesWaiting + FrameBytes(message.Length) > bytesMax)
            return false;
        _queue.Add(message);
        _bytesWaiting += FrameBytes(message.Length);
        _messagesSent++;
        return true;
    }

    private void Receive(byte[] message)
    {
        if (_isClosing)
            return;
        if (message.Length > _host.Limits.MessageBytesMax)
        {
            Close(
                RefusalCode.TooLarge,
                $"the message limit is {_host.Limits.MessageBytesMax} bytes",
                CloseStatus.TooLarge
            );
            return;
        }

        var frameBytes = FrameBytes(message.Length) + MaskBytes;
        LastReceivedMs = _host.NowMs;
        MessagesReceived++;
        BytesReceived += frameBytes;
        _host.Receive(this, message, frameBytes);
        _host.OnReadCompleted(this);
        Flush();
    }

    private sealed class VirtualDatagrams(VirtualConnection connection) : DatagramPath(connection, connection._host)
    {
        // SCTP's acknowledgement, which most of the server's packets carry.
        private const int SackBytes = 16;

        private readonly VirtualConnection _socket = connection;
        private bool _isAccepted;

        public void Arrive(byte[] message)
        {
            if (_isAccepted)
                Receive(message);
        }

        protected override string? Accept(string offer)
        {
            _isAccepted = true;
            return nameof(SignalType.Answer);
        }

        protected override void Send(ReadOnlySpan<byte> datagram)
        {
            var (message, client) = (datagram.ToArray(), _socket._client);
            var bytes = SackBytes + TestTraffic.OverDataChannel(message.Length);
            _socket.Traffic.FromServerBytes += bytes;
            if (_isAccepted && client.Network.Datagrams)
                _socket._down.SendUnreliable(client.Network, () => client.ReceivedDatagram(_socket, message), bytes);
        }

        protected override void CloseChannel() => _isAccepted = false;
    }
}

/// <summary>Writes envelopes into arrays.</summary>
internal static class Envelopes
{
    /// <summary>Wraps the messages of a datagram from the server, so that tests read them like any other.</summary>
    public static byte[][] OfDatagram(ReadOnlySpan<byte> datagram)
    {
        var (kind, sequence) = ((Kind)datagram[0], BitConverter.ToInt32(datagram[1..]));
        var payload = datagram[ProtocolLimits.DatagramHeadBytes..];
        return kind == Kind.Batch
            ? [.. OfDatagram(payload[..sequence]), .. OfDatagram(payload[sequence..])]
            : [Write(kind, (uint)sequence, payload)];
    }

    public static byte[] Write(Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        var bytes = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        return bytes[..EnvelopeCodec.Write(bytes, kind, sequence, payload)];
    }
}
