using static System.Buffers.Binary.BinaryPrimitives;

namespace Egregore.WebRtc.Sctp;

/// <summary>The sending half of an association: queues, fragmentation, loss detection and retransmission.</summary>
/// <remarks>
/// The two streams take turns, message by message. A message is cut into chunks with consecutive TSNs, which stay in
/// a list until the peer acknowledges them cumulatively. A chunk is lost when three acknowledgements report chunks that
/// were sent after it (RFC 9260 section 7.2.4), or when the retransmission timer expires. A lost reliable chunk is sent
/// again. A lost unreliable chunk abandons its message, and a FORWARD-TSN tells the peer not to wait for it (RFC 3758).
/// </remarks>
internal sealed class SctpSender(uint initialTsn, uint peerWindow)
{
    /// <summary>The bound on queued bytes, over both streams.</summary>
    public const int QueuedBytesMax = 16 << 20;

    private const int QueuedMessagesMax = 262_144;

    // No further message is begun while this many chunks are unacknowledged.
    private const int ChunksMax = 1_024;

    private const int MissesMax = 3;

    // Consecutive timeouts after which the peer is considered unreachable: about a minute.
    private const int TimeoutsMax = 10;

    private const long ForwardIntervalUsMin = 10_000;

    private readonly Queue<byte[]>[] _queues = [new(), new()];
    private readonly int[] _queuedBytes = new int[2];
    private readonly RttEstimator _rtt = new();
    private readonly CongestionWindow _window = new();

    // The chunk at index i has the TSN _firstTsn + i.
    private readonly List<Chunk> _chunks = [];
    private uint _firstTsn = initialTsn;

    // No chunk below this index is pending.
    private int _pendingFrom;
    private ushort _latestStream;
    private ushort _nextSequence;
    private long _peerWindow = peerWindow;
    private long _timeoutAtUs = long.MaxValue;
    private int _timeouts;

    // Transmissions are numbered. Losses up to _recoveryEnd have reduced the congestion window already.
    private long _transmissions;
    private long _recoveryEnd;

    // How many chunks at the start of the list the peer may skip, and the latest FORWARD-TSN that said so.
    private int _skipped;
    private (uint Tsn, long SentAtUs)? _forward;

    private enum ChunkState
    {
        /// <summary>Waits for its first transmission, or for a retransmission.</summary>
        Pending,
        InFlight,

        /// <summary>Acknowledged in a gap block, but not yet cumulatively.</summary>
        Acknowledged,
        Abandoned,
    }

    public int InFlightBytes { get; private set; }

    /// <summary>
    /// When <see cref="OnTimer"/> and <see cref="Write"/> are due; <see cref="long.MaxValue"/> if never.
    /// </summary>
    public long NextDeadlineUs => _timeouts == 0 ? Math.Min(_timeoutAtUs, ForwardAtUs) : _timeoutAtUs;

    public bool IsPeerUnreachable => _timeouts > TimeoutsMax;

    /// <summary>Whether every message is acknowledged or skipped.</summary>
    public bool IsIdle => _chunks.Count == 0 && _queuedBytes is [0, 0];

    public int QueuedBytes(ushort stream) => _queuedBytes[stream];

    /// <summary>Queues a copy of a message. Returns false if the queues are full.</summary>
    public bool TryEnqueue(ushort stream, ReadOnlySpan<byte> message)
    {
        if (
            _queuedBytes[0] + _queuedBytes[1] + message.Length > QueuedBytesMax
            || _queues[0].Count + _queues[1].Count >= QueuedMessagesMax
        )
        {
            return false;
        }

        _queues[stream].Enqueue(message.ToArray());
        _queuedBytes[stream] += message.Length;
        return true;
    }

    /// <summary>Whether <see cref="Write"/> would add data to an empty packet.</summary>
    public bool CanSend() => NextSendable() is not null;

    /// <summary>Adds a FORWARD-TSN if one is due, and as much data as the packet and both windows allow.</summary>
    public void Write(ref PacketWriter writer, long nowUs)
    {
        if (nowUs >= ForwardAtUs && writer.FreeBytes >= sizeof(uint))
        {
            _forward = (ForwardTsn, nowUs);
            WriteUInt32BigEndian(writer.Chunk(ChunkType.ForwardTsn, 0, sizeof(uint)), ForwardTsn);
        }

        while (NextSendable() is { } chunk && PacketWriter.DataFixedBytes + chunk.Payload.Length <= writer.FreeBytes)
        {
            writer.Data(chunk.Flags, _firstTsn + (uint)_pendingFrom, chunk.Stream, chunk.Sequence, chunk.Payload.Span);
            SetState(chunk, ChunkState.InFlight);
            chunk.IsRetransmitted = chunk.Transmission != 0;
            (chunk.Transmission, chunk.SentAtUs, chunk.Misses) = (++_transmissions, nowUs, 0);
            _peerWindow -= chunk.Payload.Length;
        }

        if (_chunks.Count > 0 && _timeoutAtUs == long.MaxValue)
            _timeoutAtUs = nowUs + _rtt.TimeoutUs;
    }

    /// <summary>
    /// Handles a SACK. One that is outdated, malformed or names chunks that do not exist changes nothing.
    /// <code>
    /// cumulative TSN 4, window 4, gap blocks 2, duplicates 2,
    /// for each gap block: start 2, end 2 (offsets from the cumulative TSN)
    /// </code>
    /// </summary>
    public void OnSack(ReadOnlySpan<byte> value, long nowUs)
    {
        if (value.Length < 12 || 12 + (4 * ReadUInt16BigEndian(value[8..])) > value.Length)
            return;
        var count = (int)(ReadUInt32BigEndian(value) + 1 - _firstTsn);
        var gaps = value.Slice(12, 4 * ReadUInt16BigEndian(value[8..]));
        if (count < 0 || count > _chunks.Count || !AreAscending(gaps, _chunks.Count - count))
            return;

        var inFlightBefore = InFlightBytes;
        var newest = Acknowledge(0, count, null);
        for (; !gaps.IsEmpty; gaps = gaps[4..])
            newest = Acknowledge(count + ReadUInt16BigEndian(gaps) - 1, count + ReadUInt16BigEndian(gaps[2..]), newest);
        _chunks.RemoveRange(0, count);
        _firstTsn += (uint)count;
        _pendingFrom = Math.Max(0, _pendingFrom - count);

        if (newest is null || newest.Transmission > _recoveryEnd)
            _window.OnAcknowledged(inFlightBefore - InFlightBytes, inFlightBefore);
        if (newest is not null)
        {
            _rtt.Sample(nowUs - newest.SentAtUs);
            CountMisses(newest.Transmission);
        }

        UpdateSkipped();
        var window = ReadUInt32BigEndian(value[4..]);
        _peerWindow = window - InFlightBytes;
        // A peer whose window is closed is alive, however long its application takes (RFC 9260 section 6.1).
        if (count > 0 || window < PacketWriter.PayloadBytesMax)
            _timeouts = 0;
        if (count > 0)
            _timeoutAtUs = _chunks.Count == 0 ? long.MaxValue : nowUs + _rtt.TimeoutUs;
    }

    /// <summary>Declares everything in flight lost, if the retransmission timer has expired.</summary>
    public void OnTimer(long nowUs)
    {
        if (nowUs < _timeoutAtUs)
            return;
        _timeouts++;
        _rtt.BackOff();
        _window.OnTimeout();
        _recoveryEnd = _transmissions;
        for (var i = 0; i < _chunks.Count; i++)
        {
            // If the first chunk was in a gap block, the peer has discarded it since.
            if (i == 0 || _chunks[i].State == ChunkState.InFlight)
                MarkLost(i);
        }

        UpdateSkipped();
        _timeoutAtUs = nowUs + _rtt.TimeoutUs;
    }

    private uint ForwardTsn => _firstTsn + (uint)_skipped - 1;

    // An unanswered FORWARD-TSN is repeated after a round trip: browsers delay their answer to the first, but not to
    // a repetition. Sending one for each SACK instead would multiply both.
    private long ForwardAtUs =>
        _skipped == 0 ? long.MaxValue
        : _forward is not { } latest || latest.Tsn != ForwardTsn ? 0
        : latest.SentAtUs + Math.Max(ForwardIntervalUsMin, _rtt.SmoothedUs * 5 / 4);

    private static bool AreAscending(ReadOnlySpan<byte> gaps, int offsetMax)
    {
        for (var previous = 0; !gaps.IsEmpty; gaps = gaps[4..])
        {
            var (start, end) = (ReadUInt16BigEndian(gaps), ReadUInt16BigEndian(gaps[2..]));
            if (start <= previous || end < start || end > offsetMax)
                return false;
            previous = end;
        }

        return true;
    }

    /// <summary>Returns the pending chunk with the lowest TSN, if the windows allow sending it.</summary>
    private Chunk? NextSendable()
    {
        while (_pendingFrom < _chunks.Count && _chunks[_pendingFrom].State != ChunkState.Pending)
            _pendingFrom++;
        if (_pendingFrom == _chunks.Count && !TryBeginMessage())
            return null;
        // The first chunk may always be sent: it probes a closed window, and the peer cannot advance without it.
        var chunk = _chunks[_pendingFrom];
        return _pendingFrom == 0 || (InFlightBytes < _window.Bytes && chunk.Payload.Length <= _peerWindow)
            ? chunk
            : null;
    }

    private bool TryBeginMessage()
    {
        var other = (ushort)(1 - _latestStream);
        var stream = _queues[other].Count > 0 ? other : _latestStream;
        if (_chunks.Count >= ChunksMax || !_queues[stream].TryDequeue(out var message))
            return false;
        _latestStream = stream;
        _queuedBytes[stream] -= message.Length;
        var sequence = stream == SctpStream.Reliable ? _nextSequence++ : (ushort)0;
        for (var at = 0; at < message.Length; at += PacketWriter.PayloadBytesMax)
        {
            var length = Math.Min(PacketWriter.PayloadBytesMax, message.Length - at);
            var flags =
                (at == 0 ? DataFlags.Begin : 0)
                | (at + length == message.Length ? DataFlags.End : 0)
                | (stream == SctpStream.Reliable ? 0 : DataFlags.Unordered);
            _chunks.Add(new Chunk(stream, sequence, (byte)flags, message.AsMemory(at, length)));
        }

        return true;
    }

    /// <summary>
    /// Acknowledges a range of the list, and returns the newly acknowledged chunk that was sent last. Retransmitted
    /// chunks do not count, because it is unknown which transmission arrived (Karn's algorithm).
    /// </summary>
    private Chunk? Acknowledge(int from, int to, Chunk? newest)
    {
        for (var i = from; i < to; i++)
        {
            var chunk = _chunks[i];
            var isSample = chunk is { State: ChunkState.InFlight, IsRetransmitted: false };
            if (isSample && chunk.Transmission > (newest?.Transmission ?? 0))
                newest = chunk;
            if (chunk.State != ChunkState.Abandoned)
                SetState(chunk, ChunkState.Acknowledged);
        }

        return newest;
    }

    private void CountMisses(long acknowledgedTransmission)
    {
        for (var i = 0; i < _chunks.Count; i++)
        {
            var chunk = _chunks[i];
            var isOvertaken = chunk.State == ChunkState.InFlight && chunk.Transmission < acknowledgedTransmission;
            if (!isOvertaken || ++chunk.Misses < MissesMax)
                continue;
            if (chunk.Transmission > _recoveryEnd)
            {
                _window.OnLoss();
                _recoveryEnd = _transmissions;
            }

            MarkLost(i);
        }
    }

    private void MarkLost(int index)
    {
        if (_chunks[index].Stream == SctpStream.Reliable)
        {
            SetState(_chunks[index], ChunkState.Pending);
            _pendingFrom = Math.Min(_pendingFrom, index);
            return;
        }

        while (index > 0 && (_chunks[index].Flags & DataFlags.Begin) == 0)
            index--;
        do SetState(_chunks[index], ChunkState.Abandoned);
        while ((_chunks[index++].Flags & DataFlags.End) == 0);
    }

    /// <summary>
    /// Finds the last abandoned chunk that only abandoned and acknowledged unreliable chunks precede (RFC 3758 section
    /// 3.5). Passing the acknowledged ones lets one FORWARD-TSN skip several losses.
    /// </summary>
    private void UpdateSkipped()
    {
        _skipped = 0;
        for (var i = 0; i < _chunks.Count; i++)
        {
            if (_chunks[i].State == ChunkState.Abandoned)
                _skipped = i + 1;
            else if (_chunks[i] is not { State: ChunkState.Acknowledged, Stream: SctpStream.Unreliable })
                return;
        }
    }

    private void SetState(Chunk chunk, ChunkState state)
    {
        if (chunk.State == ChunkState.InFlight)
            InFlightBytes -= chunk.Payload.Length;
        if (state == ChunkState.InFlight)
            InFlightBytes += chunk.Payload.Length;
        chunk.State = state;
    }

    private sealed record Chunk(ushort Stream, ushort Sequence, byte Flags, ReadOnlyMemory<byte> Payload)
    {
        public ChunkState State { get; set; }

        /// <summary>The number of its latest transmission; 0 before the first.</summary>
        public long Transmission { get; set; }

        public bool IsRetransmitted { get; set; }

        public long SentAtUs { get; set; }

        /// <summary>The acknowledgements that reported a later transmission, but not this one.</summary>
        public int Misses { get; set; }
    }
}
