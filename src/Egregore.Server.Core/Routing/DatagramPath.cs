using System.Buffers.Binary;
using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Routing;

/// <summary>
/// The unreliable channel that accompanies a connection. It carries inputs, snapshots, corrections and rows. A host
/// derives from it to supply the data channel. The connection works without it, so any failure just closes it, and the
/// client offers another one later.
/// </summary>
/// <remarks>Any thread may open and close it. Snapshots and rows belong to the world's loop.</remarks>
internal abstract class DatagramPath(Connection connection, IConnectionTransport host) : IRowChannel
{
    /// <summary>IPv4 20, UDP 8, DTLS 37, SCTP 12 and its DATA chunk 16.</summary>
    public const int HeaderBytes = 93;

    // The acknowledgement timeout, in addition to the round trip.
    private const int UnacknowledgedMsMax = 1_000;

    private volatile bool _isOpen;
    private bool _hasReplied;
    private uint _offer;

    // The world's loop and the receiving thread each count their own bytes.
    private long _loopBytes;
    private long _replyBytes;

    // Each SnapshotSet is one word, so that the loop reads it whole.
    private long _acked;
    private long _ackedRows;
    private volatile uint _ackedDelta;

    // A datagram must not overtake what it builds on, so snapshots use the WebSocket until this one is acknowledged.
    private uint _socketUntil;
    private (uint Number, long SentMs) _awaited;

    // A flush's last datagram with rows waits for the snapshot, since a packet's headers cost more than most snapshots.
    private byte[]? _held;
    private int _heldBytes;

    /// <summary>Whether a datagram has arrived since the last offer.</summary>
    public bool IsOpen => _isOpen;

    /// <summary>Counts IP bytes.</summary>
    public long BytesSent => _loopBytes + _replyBytes;

    /// <inheritdoc cref="BytesSent"/>
    public long BytesReceived { get; private set; }

    public (SnapshotSet Datagrams, uint Delta) AckedRows => (Load(ref _ackedRows), _ackedDelta);

    /// <summary>Handles an offer or a bye from the client. Both close the previous channel.</summary>
    public void OnSignal(Signal signal, AddressBudgets? budgets = null)
    {
        Close();
        if (signal.Type != SignalType.Offer)
            return;
        ServerMeter.DatagramOffers.Add(1);
        _offer = signal.Connection;
        string? answer = null;
        if (budgets?.TryTakeHandshake(connection.Address) != false)
            answer = Accept(signal.Data);
        else
            connection.Throttle("too many handshakes from its address");
        SendSignal(answer is null ? SignalType.Bye : SignalType.Answer, answer ?? "");
    }

    public void OnAck(SnapshotSet acked) => Raise(ref _acked, acked);

    public void OnRowsAck(SnapshotSet datagrams, uint delta)
    {
        Raise(ref _ackedRows, datagrams);
        _ackedDelta = Math.Max(_ackedDelta, delta);
    }

    public void SendRows(uint number, ReadOnlySpan<byte> payload)
    {
        Flush();
        _heldBytes = Compose(_held ??= new byte[ProtocolLimits.DatagramBytesMax], Kind.Delta, number, payload);
    }

    /// <summary>Sends the rows that no snapshot has taken along.</summary>
    public void Flush()
    {
        if (_heldBytes == 0)
            return;
        Send(_held.AsSpan(0, _heldBytes));
        (_loopBytes, _heldBytes) = (_loopBytes + HeaderBytes + _heldBytes, 0);
    }

    public void GiveUp()
    {
        Close();
        SendSignal(SignalType.Bye, "");
    }

    /// <summary>The snapshots from this number on need a message that has just been queued on the socket.</summary>
    public void FollowSocket(uint number) => _socketUntil = number;

    /// <summary>
    /// Call it before each snapshot is composed. Returns the snapshots that the client has acknowledged, or null if the
    /// path is closed.
    /// </summary>
    public SnapshotSet? BeginSnapshot(int rttMs, long nowMs)
    {
        var (isOpen, acked) = (_isOpen, Load(ref _acked));
        if (!isOpen || acked.Newest >= _awaited.Number)
            _awaited = default;
        if (_awaited.Number == 0 || nowMs - _awaited.SentMs < rttMs + UnacknowledgedMsMax)
            return isOpen ? acked : null;
        GiveUp();
        return null;
    }

    /// <summary>Returns false if the snapshot has to use the WebSocket.</summary>
    /// <param name="tick">Its tick.</param>
    /// <param name="number">Its number.</param>
    /// <param name="payload">Its header and records.</param>
    /// <param name="acked">The result of <see cref="BeginSnapshot"/>.</param>
    public bool TrySendSnapshot(uint tick, uint number, ReadOnlySpan<byte> payload, SnapshotSet? acked)
    {
        // Records are repeated until they are acknowledged; a header alone is not.
        if (_awaited.Number == 0 && payload.Length > SnapshotHeader.SizeBytes)
            _awaited = (number, host.NowMs);
        if (acked is null)
            FollowSocket(number);
        return acked?.Newest >= _socketUntil && TrySend(Kind.Snapshot, tick, payload);
    }

    /// <summary>Returns false if the message is too long for a datagram.</summary>
    public bool TrySend(Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        if (ProtocolLimits.DatagramHeadBytes + payload.Length > ProtocolLimits.DatagramBytesMax)
            return false;
        var batchBytes = (2 * ProtocolLimits.DatagramHeadBytes) + _heldBytes + payload.Length;
        if (_heldBytes > 0 && batchBytes <= ProtocolLimits.DatagramBytesMax)
        {
            payload = _held.AsSpan(0, _heldBytes + Compose(_held.AsSpan(_heldBytes), kind, sequence, payload));
            (kind, sequence, _heldBytes) = (Kind.Batch, (uint)_heldBytes, 0);
        }

        _loopBytes += Write(kind, sequence, payload);
        return true;
    }

    /// <summary>Answers the datagram that is being received, at most once, on the receiving thread.</summary>
    public void Reply(Kind kind, ReadOnlySpan<byte> payload)
    {
        if (!_hasReplied)
            _replyBytes += Write(kind, 0, payload);
        _hasReplied = true;
    }

    public void Close()
    {
        _isOpen = false;
        CloseChannel();
    }

    /// <summary>Handles a datagram like a message of the socket, within the same rate limits.</summary>
    /// <param name="datagram">The datagram.</param>
    /// <param name="ageMs">How long it has waited in the socket. See <see cref="WaitingDatagrams"/>.</param>
    protected void Receive(ReadOnlySpan<byte> datagram, long ageMs)
    {
        if (!_isOpen)
            ServerMeter.DatagramChannels.Add(1);
        _isOpen = true;
        _hasReplied = false;
        BytesReceived += HeaderBytes + datagram.Length;
        lock (connection.Reading)
        {
            connection.LastReceivedMs = host.NowMs - ageMs;
            connection.IsInDatagram = true;
            host.Receive(connection, datagram, datagram.Length);
            connection.IsInDatagram = false;
        }

        connection.Flush();
    }

    /// <summary>Creates the channel, and returns its session description; null if that fails.</summary>
    protected abstract string? Accept(string offer);

    protected abstract void Send(ReadOnlySpan<byte> datagram);

    protected abstract void CloseChannel();

    private static SnapshotSet Load(ref long set) =>
        Volatile.Read(ref set) is var word ? new((uint)(word >> 32), (uint)word) : default;

    private static void Raise(ref long set, SnapshotSet acked) =>
        Volatile.Write(ref set, Math.Max(set, ((long)acked.Newest << 32) | acked.Bits));

    private static int Compose(Span<byte> datagram, Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        datagram[0] = (byte)kind;
        BinaryPrimitives.WriteUInt32LittleEndian(datagram[1..], sequence);
        payload.CopyTo(datagram[ProtocolLimits.DatagramHeadBytes..]);
        return ProtocolLimits.DatagramHeadBytes + payload.Length;
    }

    /// <summary>Sends a datagram, and returns its IP bytes.</summary>
    private int Write(Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        Span<byte> datagram = stackalloc byte[ProtocolLimits.DatagramHeadBytes + payload.Length];
        Compose(datagram, kind, sequence, payload);
        Send(datagram);
        return HeaderBytes + datagram.Length;
    }

    private void SendSignal(SignalType type, string data) =>
        connection.Send(
            Kind.Signal,
            0,
            new Signal
            {
                Type = type,
                Connection = _offer,
                Data = data,
            }.ToArray()
        );
}
