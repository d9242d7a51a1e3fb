using Egregore.WebRtc.Host;

namespace Egregore.WebRtc;

/// <summary>Handles a received message.</summary>
/// <param name="channel">The channel on which it arrived.</param>
/// <param name="message">Valid during the call only.</param>
public delegate void RtcMessageHandler(RtcDataChannel channel, ReadOnlySpan<byte> message);

/// <summary>The result of <see cref="RtcDataChannel.TrySend"/>.</summary>
public enum RtcSendResult
{
    /// <summary>The message is sent as soon as the network allows.</summary>
    Queued,

    /// <summary>The connection has queued 16 MiB or 262,144 messages already.</summary>
    BufferFull,

    /// <summary>The message is empty, or longer than the peer accepts.</summary>
    InvalidSize,

    /// <summary>The connection is not in the state <see cref="RtcPeerConnectionState.Connected"/>.</summary>
    NotOpen,
}

/// <summary>One of the two data channels of an <see cref="RtcPeerConnection"/>. Thread-safe.</summary>
public sealed class RtcDataChannel
{
    private readonly PeerTransport _transport;
    private readonly ushort _stream;

    internal RtcDataChannel(PeerTransport transport, ushort stream) => (_transport, _stream) = (transport, stream);

    /// <summary>A binary message of at most 262,144 bytes has arrived. Text messages are dropped.</summary>
    public event RtcMessageHandler? Message;

    /// <summary>The bytes of the messages that wait for their first transmission.</summary>
    public long BufferedAmount => _transport.QueuedBytes(_stream);

    /// <summary>Sends a copy of a binary message.</summary>
    public RtcSendResult TrySend(ReadOnlySpan<byte> message) => _transport.Send(_stream, message);

    internal void OnMessage(ReadOnlySpan<byte> message) => Message?.Invoke(this, message);
}
