using System.Buffers.Binary;

namespace Egregore.WebRtc.Sctp;

/// <content>Packets out: control chunks, SACKs, data within the windows and the pace.</content>
internal sealed partial class SctpAssociation
{
    /// <summary>
    /// Less room than this at the end of a packet does not take a first part of a message that needs several packets
    /// anyway.
    /// </summary>
    private const int FragmentBytesMin = 128;

    private const long GatherFlightBytes = 32 << 10;
    private const long GatherBytesMax = 32 << 10;
    private const long GatherTime = 500;

    /// <summary>
    /// Bytes that may leave at once when the pace's timer was late, and never more than 10 ms of the rate.
    /// </summary>
    private const long LateBytesMax = 1 << 20;

    private long _paceCredit;
    private long _paceCreditAt;
    private bool _isPaceOpen = true;
    private bool _isHeldByPace;
    private long _paceDeadline = Never;
    private long _lastDataAt;
    private bool _asksForAck;

    /// <summary>
    /// Sends what may be sent: acknowledgements, control, data as far as the windows and the pace allow.
    /// </summary>
    /// <param name="now">The time, in microseconds.</param>
    public void Flush(long now)
    {
        EnterOnce();
        try
        {
            if (!IsOpen)
                return;
            Span<byte> buffer = stackalloc byte[_packetBytesLargest];
            _paceDeadline = Never;
            RequestResets(now);
            var gathers = Gathers(now);
            while (true)
            {
                var writer = new PacketWriter(buffer[..PacketLimit(now)]);
                WriteReconfig(ref writer, now);
                var sendsData = State != SctpState.ShutdownSent && !gathers && MayPace(now) && HasSendable(now);
                if (_ackAtOnce || (_packetsToAck > 0 && sendsData))
                    WriteSack(ref writer);
                WriteForward(ref writer, now);
                var before = writer.Length;
                if (sendsData)
                    WriteData(ref writer, now);
                if (writer.IsEmpty)
                    break;
                if (writer.Length > before)
                {
                    _paceCredit -= writer.Length;
                    _lastDataAt = now;
                    _hasSentSinceTimeout = true;
                    if (_retransmitDeadline == Never)
                        _retransmitDeadline = now + _rtt.Rto;
                    ArmProbe(now);
                }
                if (!IsOpen)
                    break;
                Emit(ref writer, _peerTag, checksum: !_sendsZeroChecksum);
            }
            RequestResets(now);
            AdvanceShutdown(now);
        }
        finally
        {
            Leave();
        }
    }

    private bool HasSendable(long now) => _outbound.TryNextLost(now, out _) || _outbound.NextStream(now) is not null;

    private void WriteSack(ref PacketWriter writer)
    {
        var room = (writer.Room - PacketWriter.ChunkHeaderBytes - SackFixedBytes) / 4;
        var gaps = Math.Min(_inbound.Ranges.Count, room);
        var repeats = Math.Min(_duplicateCount, room - gaps);
        var value = writer.Chunk(ChunkType.Sack, 0, SackFixedBytes + (4 * (gaps + repeats)));
        _advertisedWindow = _inbound.Window;
        BinaryPrimitives.WriteUInt32BigEndian(value, _inbound.CumulativeTsn);
        BinaryPrimitives.WriteUInt32BigEndian(value[4..], (uint)_advertisedWindow);
        BinaryPrimitives.WriteUInt16BigEndian(value[8..], (ushort)gaps);
        BinaryPrimitives.WriteUInt16BigEndian(value[10..], (ushort)repeats);
        value = value[SackFixedBytes..];
        for (var i = 0; i < gaps; i++, value = value[4..])
        {
            (var first, var last) = _inbound.Ranges[i];
            BinaryPrimitives.WriteUInt16BigEndian(value, (ushort)(first - _inbound.CumulativeTsn));
            BinaryPrimitives.WriteUInt16BigEndian(value[2..], (ushort)(last - _inbound.CumulativeTsn));
        }
        for (var i = 0; i < repeats; i++, value = value[4..])
            BinaryPrimitives.WriteUInt32BigEndian(value, _duplicates[i]);
        _duplicateCount = 0;
        _packetsToAck = 0;
        _bytesToAck = 0;
        _ackAtOnce = false;
        _ackDeadline = Never;
    }

    private void WriteForward(ref PacketWriter writer, long now)
    {
        if (!_outbound.HasForward || !_outbound.Forward.IsDue(now) || writer.Room < _outbound.Forward.Bytes)
            return;
        _outbound.Forward.Write(ref writer, now);
        _hasSentSinceTimeout = true;
        if (_retransmitDeadline == Never)
            _retransmitDeadline = now + _rtt.Rto;
        ArmProbe(now);
    }

    private void WriteData(ref PacketWriter writer, long now)
    {
        while (_outbound.TryNextLost(now, out var tsn))
        {
            int length = _outbound.ChunkOf(tsn).Length;
            if (DataHeaderBytes + length > writer.Room || !MaySend(length, tsn == _outbound.CumulativeAck + 1))
                return;
            WriteChunk(ref writer, ref _outbound.Resend(tsn, now), tsn);
        }
        while (_outbound.NextStream(now) is { } stream)
        {
            if (_outbound.OutstandingChunks >= _options.InFlightChunksMax)
                return;
            var rest = stream.First.Length - stream.FirstMessageSent;
            var room = writer.Room - DataHeaderBytes;
            var bytes = rest;
            if (rest > room)
            {
                // A message that fits into a packet of its own is not cut.
                if (!writer.IsEmpty && (rest <= PacketDataBytes || room < FragmentBytesMin))
                    return;
                bytes = room;
            }
            if (bytes <= 0 || !MaySend(bytes, isFirstMissing: false))
                return;
            if (_outbound.InFlightBytes == 0 && _lastDataAt != 0 && now - _lastDataAt > _rtt.Rto)
                _congestion.OnIdle(now);
            ref var chunk = ref _outbound.Send(stream, bytes, now, out var tsn);
            // The last of several packets asks for an answer at once (RFC 7053), so that the tail's loss is seen.
            _asksForAck = !_outbound.HasQueued && _outbound.InFlightBytes > PacketDataBytes;
            if (_asksForAck)
                chunk.Flags |= DataFlags.Immediate;
            WriteChunk(ref writer, ref chunk, tsn);
        }
        if (_outbound.InFlightBytes < _congestion.WindowBytes)
            _outbound.AppLimited = true;
    }

    private void WriteChunk(ref PacketWriter writer, ref OutChunk chunk, uint tsn)
    {
        var value = writer.Chunk(ChunkType.Data, chunk.Flags, DataFixedBytes + chunk.Length);
        BinaryPrimitives.WriteUInt32BigEndian(value, tsn);
        BinaryPrimitives.WriteUInt16BigEndian(value[4..], chunk.Stream);
        BinaryPrimitives.WriteUInt16BigEndian(value[6..], chunk.Sequence);
        BinaryPrimitives.WriteUInt32BigEndian(value[8..], chunk.ProtocolId);
        _outbound.StreamOf(chunk.Stream).Read(chunk.Position, value[DataFixedBytes..]);
        _outbound.PeerWindow = Math.Max(0, _outbound.PeerWindow - chunk.Length);
    }

    /// <summary>
    /// Within both windows; one chunk may always be in flight (RFC 9260 section 6.1 rule A), which also probes a closed
    /// window.
    /// </summary>
    private bool MaySend(int bytes, bool isFirstMissing) =>
        _outbound.InFlightBytes == 0
        || (_outbound.InFlightBytes < _congestion.WindowBytes && (isFirstMissing || bytes <= _outbound.PeerWindow));

    /// <summary>
    /// Credit grows with time, up to a burst, and packets use it up. Once it is used up, sending begins again when
    /// there is credit for half a millisecond: at a high rate packets leave in trains, not one by one with each call,
    /// which costs several times as much; at a low rate nothing waits for another.
    /// </summary>
    private bool MayPace(long now)
    {
        var rate = _congestion.PacingBytesPerSecond;
        var burst = _congestion.BurstBytes;
        if (rate <= 0)
        {
            // Not paced, and nothing is owed for it when a pace is known.
            _paceCredit = burst;
            return true;
        }
        var elapsed = Math.Min(now - _paceCreditAt, 1_000_000);
        var earned = (long)((double)rate * elapsed / 1e6);
        if (earned > 0 || _paceCreditAt == 0)
        {
            // A sender that waited for pacing and is woken late keeps the credit earned meanwhile: otherwise the rate
            // would fall to one burst per wake-up of the host.
            var most = _isHeldByPace ? Math.Max(burst, Math.Min(LateBytesMax, rate / 100)) : burst;
            _paceCredit = Math.Min(most, _paceCredit + earned);
            _paceCreditAt = now;
        }
        var enough = _isPaceOpen ? 1 : Math.Min(burst / 2, Math.Max(1, rate / 2_000));
        _isPaceOpen = _paceCredit >= enough;
        _isHeldByPace = !_isPaceOpen && (_outbound.HasQueued || _outbound.HasLost);
        if (_isHeldByPace)
            _paceDeadline = now + 1 + (long)((((double)burst / 2) - _paceCredit) * 1e6 / rate);
        return _isPaceOpen;
    }

    /// <summary>
    /// In a bulk flow a few small messages, or room for a few packets, wait until there is a quarter of a millisecond's
    /// worth, for half a millisecond at most: packets are full then and leave in trains. With less in flight than
    /// <see cref="GatherFlightBytes"/> nothing ever waits, nor do retransmissions.
    /// </summary>
    private bool Gathers(long now)
    {
        if (_outbound.InFlightBytes < GatherFlightBytes || _outbound.HasLost || !_outbound.HasQueued)
            return false;
        var goal = Math.Min(GatherBytesMax, _congestion.PacingBytesPerSecond / 4_000);
        var room = _congestion.WindowBytes - _outbound.InFlightBytes;
        if (Math.Min(_outbound.QueuedBytes, room) >= Math.Min(goal, _congestion.WindowBytes / 4))
            return false;
        var until = _lastDataAt + GatherTime;
        if (now >= until)
            return false;
        _paceDeadline = until;
        return true;
    }

    private void SendControl(byte type, byte flags, ReadOnlySpan<byte> value)
    {
        Span<byte> buffer = stackalloc byte[_packetBytes];
        var writer = new PacketWriter(buffer);
        value.CopyTo(writer.Chunk(type, flags, value.Length));
        Emit(ref writer, _peerTag, checksum: !_sendsZeroChecksum);
    }

    private void SendError(ushort cause, ReadOnlySpan<byte> information, uint tag) =>
        SendCause(ChunkType.Error, cause, information, tag);

    private void SendAbort(ushort cause, ReadOnlySpan<byte> information) =>
        SendCause(ChunkType.Abort, cause, information, _peerTag);

    private void SendCause(byte type, ushort cause, ReadOnlySpan<byte> information, uint tag)
    {
        Span<byte> buffer = stackalloc byte[512];
        Span<byte> parameter = stackalloc byte[300];
        WriteParameter(parameter, cause, information);
        // The padding of a chunk's last parameter does not count in the chunk's length (RFC 9260 section 3.2).
        var length = 4 + information.Length;
        var writer = new PacketWriter(buffer);
        parameter[..length].CopyTo(writer.Chunk(type, 0, length));
        Emit(ref writer, tag, checksum: !_sendsZeroChecksum);
    }

    private void Emit(ref PacketWriter writer, uint tag, bool checksum)
    {
        Statistics.PacketsSent++;
        _sink.SendPacket(writer.Finish(_options.LocalPort, _options.RemotePort, tag, checksum));
    }
}
