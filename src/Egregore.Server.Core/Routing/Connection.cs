using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Routing;

/// <summary>Why a connection ends. The numbers are those of RFC 6455, section 7.4.1, and the IANA registry.</summary>
internal enum CloseStatus : ushort
{
    Normal = 1000,
    GoingAway = 1001,
    ProtocolError = 1002,
    Unsupported = 1003,
    Policy = 1008,
    TooLarge = 1009,
    InternalError = 1011,
    TryAgainLater = 1013,
}

/// <summary>What a connection's host remembers between two of its messages. For the reading thread only.</summary>
internal sealed class ReadState
{
    /// <summary>When it was last told that a message was refused.</summary>
    public long RefusedMs;

    /// <summary>When it was last told that a message was dropped, and has to be sent again.</summary>
    public long DroppedMs;

    /// <summary>The time of the last trust snapshot that it was sent.</summary>
    public long TrustMs { get; set; }

    public bool IsInBatch { get; set; }

    public bool HasSentHello { get; set; }
}

/// <summary>
/// A reliable, ordered connection to one client, with its rate limits. A host derives from it to supply the transport.
/// </summary>
/// <remarks>
/// One thread at a time handles its messages, under <see cref="Reading"/>. Any thread may send and close.
/// </remarks>
internal abstract class Connection(string address, AuthorityOptions limits, long nowMs)
{
    /// <summary>When a report of its links last counted for the share of relayed traffic.</summary>
    public long LinksCountedMs = nowMs;

    /// <summary>Whether a datagram is being read.</summary>
    public bool IsInDatagram;

    /// <summary>The remote address; for limits only, never shown.</summary>
    public string Address { get; } = address;

    /// <summary>The client's device, if the host has verified it already. The hello then needs no ticket.</summary>
    public PeerId? VerifiedDevice { get; init; }

    /// <summary>The UDP port on which its host answers STUN for this client; 0: none.</summary>
    public ushort StunPort { get; set; }

    /// <summary>The connection's datagram path; null if the host has none for this client.</summary>
    public DatagramPath? Datagrams { get; set; }

    /// <summary>Held while one of its messages is handled, since datagrams arrive on another thread.</summary>
    public Lock Reading { get; } = new();

    /// <summary>
    /// The rate limits: the connection's own until the hello is accepted, and then those of the player's key.
    /// </summary>
    public Allowance Allowance { get; set; } = new(limits, nowMs);

    /// <summary>The flow control of its deltas. For the world's loop only.</summary>
    public SendWindow Window => field ??= new();

    /// <summary>Its key in its world's <see cref="SessionTable"/>.</summary>
    public long Number { get; set; }

    /// <summary>The traffic that its world's <see cref="WorldMeter"/> has counted.</summary>
    public Traffic Measured { get; set; }

    public long OpenedMs { get; } = nowMs;

    public long LastReceivedMs { get; set; } = nowMs;

    /// <summary>The player's session; null until the hello is accepted.</summary>
    public Session? Session { get; set; }

    /// <summary>Its further seats, by number. Only the world's loop writes them.</summary>
    public SeatConnection?[] Seats { get; } = new SeatConnection?[ProtocolLimits.SeatsMax];

    /// <summary>For an <see cref="IConnectionTransport"/> whose clients are not players.</summary>
    public object? HostState { get; set; }

    public ReadState ReadState { get; } = new();

    /// <summary>Its messages that were dropped because their receivers read too slowly.</summary>
    public RelayLosses Losses { get; } = new();

    /// <summary>The limit that it has exceeded last; null if it has kept all. Any thread.</summary>
    public string? ThrottledFor { get; private set; }

    /// <summary>Whether it has been throttled since the world's loop last looked.</summary>
    public bool IsNewlyThrottled { get; set; }

    public long MessagesReceived { get; protected set; }

    /// <summary>Includes framing, as all byte counts here do.</summary>
    public long BytesReceived { get; protected set; }

    public abstract long MessagesSent { get; }

    /// <summary>Bytes handed to the transport so far.</summary>
    public abstract long BytesSent { get; }

    /// <summary>Bytes of the server's own messages queued so far. Relayed messages do not count.</summary>
    public abstract long BytesQueued { get; }

    /// <summary>Bytes in the send queue now.</summary>
    public abstract int BytesWaiting { get; }

    public abstract bool IsClosing { get; }

    /// <summary>
    /// Counts a message against the client's rate and its address's, where each KiB counts as one more.
    /// </summary>
    public bool TryTakeMessage(AddressRate ofAddress, int bytes) =>
        Allowance.Messages.TryTake(1, LastReceivedMs) && ofAddress.TryTake(Address, 1 + (bytes / 1_024));

    /// <summary>Records that a message was dropped or postponed, for the log and the console.</summary>
    public void Throttle(string reason) => (ThrottledFor, IsNewlyThrottled) = (reason, true);

    /// <summary>Queues one of the server's messages. If the queue is full, closes the connection.</summary>
    public bool Send(Kind kind, uint sequence, ReadOnlySpan<byte> payload) =>
        !IsClosing && (TryQueue(kind, sequence, payload) || CloseSlow());

    /// <summary>Sends a message as a datagram, if the channel is open and the message fits.</summary>
    public virtual void SendDatagram(Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        if (Datagrams is { IsOpen: true } datagrams)
            datagrams.TrySend(kind, sequence, payload);
    }

    /// <summary>Queues another player's message, or drops it: no player can get another one disconnected.</summary>
    public RelayResult Relay(in EnvelopeView envelope, PeerId sender) =>
        IsClosing ? RelayResult.Gone
        : TryQueueRelayed(envelope, sender) ? RelayResult.Queued
        : RelayResult.Full;

    /// <summary>Disconnects a client that does not read.</summary>
    /// <returns>False.</returns>
    public bool CloseSlow()
    {
        if (!IsClosing)
        {
            ServerMeter.SlowConsumers.Add(1);
            Close(RefusalCode.Overloaded, "too slow: the send queue is full", CloseStatus.TryAgainLater);
            // Its buffers are full, so the close message may never be delivered.
            Abort();
        }

        return false;
    }

    /// <summary>Counts a refusal, and ends the connection with it.</summary>
    public void Refuse(RefusalCode code, string text, CloseStatus status = CloseStatus.Policy)
    {
        ServerMeter.Refused(code);
        Close(code, text, status);
    }

    /// <summary>Hands the queued messages to the transport.</summary>
    public abstract void Flush();

    /// <summary>Sends a refusal, unless the code is <see cref="RefusalCode.None"/>, and ends the connection.</summary>
    public abstract void Close(RefusalCode code, string text, CloseStatus status);

    /// <returns>False if the queue would exceed <see cref="AuthorityOptions.SendQueueBytesMax"/>.</returns>
    protected abstract bool TryQueue(Kind kind, uint sequence, ReadOnlySpan<byte> payload);

    /// <summary>Queues the envelope with this sender in place of the one that it names.</summary>
    /// <returns>False if the queue would exceed a quarter of its bound.</returns>
    protected abstract bool TryQueueRelayed(in EnvelopeView envelope, PeerId sender);

    /// <summary>Ends the connection at once, discarding the queue.</summary>
    protected abstract void Abort();
}
