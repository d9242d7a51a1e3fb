using System.Buffers.Binary;
using System.Numerics;

namespace Egregore.WebRtc.Sctp;

[Flags]
internal enum OutChunkState : byte
{
    None = 0,

    /// <summary>Counts as in flight.</summary>
    InFlight = 1,

    /// <summary>Acknowledged in a gap block.</summary>
    Acked = 2,

    /// <summary>Taken for lost; is sent again when the window allows.</summary>
    Lost = 4,

    /// <summary>Its message was given up.</summary>
    Abandoned = 8,

    /// <summary>
    /// Was acknowledged in a gap block that no longer counts, and not sent since: its acknowledgement says nothing
    /// about the round trip or the order.
    /// </summary>
    Forgotten = 16,
}

/// <summary>A chunk with a TSN that the peer has not acknowledged cumulatively.</summary>
internal struct OutChunk
{
    public long Position;
    public long SentAt;
    public long ExpiresAt;
    public uint ProtocolId;
    public ushort Stream;
    public ushort Sequence;
    public ushort Length;
    public ushort RetransmitsMax;
    public ushort Transmissions;
    public byte Flags;
    public byte Misses;
    public OutChunkState State;
}

/// <summary>
/// The sending half: queues of the streams, the chunks in flight in a ring by TSN, what SACKs say about them, loss,
/// abandonment and FORWARD-TSN.
/// </summary>
/// <remarks>
/// Loss is seen in three ways: three SACKs that acknowledge later chunks (RFC 9260 section 7.2.4) for a chunk sent
/// once, as long as no reordering was seen; a chunk that was sent noticeably later and has arrived, or one sent just
/// later and some time has passed (the rule and the timer of RACK, RFC 8985), which also sees lost retransmissions; the
/// timer. What "noticeably" is grows when the peer reports duplicates, since those were retransmissions in vain. A TSN
/// in a gap block is remembered in <c>acked</c>, so a SACK costs as many steps as it has new TSNs and holes, not as
/// many as are in flight.
/// </remarks>
internal sealed partial class Outbound(SctpStatistics statistics, RttEstimator rtt, ISctpSink sink)
{
    public const ushort Unlimited = ushort.MaxValue;
    private const int RingKept = 64;
    private const int MissesMax = 3;
    private const long ReorderWindowMin = 1_000;
    private const long ReorderWindowAnyRtt = 10_000;
    private const int ReorderScaleMax = 16;

    private readonly TsnRanges _acked = new();
    private OutChunk[] _ring = [];
    private OutboundStream?[] _streams = [];
    private uint _roundEnd;
    private uint _lostFrom;
    private int _lostCount;
    private long _newestAckedSentAt;
    private uint _highestAcked;
    private bool _hasReordering;
    private int _reorderScale = 1;
    private bool _hasDuplicates;

    public StreamScheduler Scheduler { get; } = new();

    public uint NextTsn { get; private set; }

    public uint CumulativeAck { get; private set; }

    /// <summary>Up to where the peer may forget what is missing.</summary>
    public ForwardPoint Forward { get; } = new(rtt);

    public long InFlightBytes { get; private set; }

    /// <summary>The peer's window at its latest SACK.</summary>
    public long PeerWindow { get; set; }

    /// <summary>Bytes queued or unacknowledged.</summary>
    public long BufferedBytes { get; private set; }

    public int QueuedMessages { get; private set; }

    /// <summary>Bytes queued and not yet sent.</summary>
    public long QueuedBytes { get; private set; }

    public int StreamCount { get; set; }

    /// <summary>Streams that something is remembered of.</summary>
    public int StreamsHeld
    {
        get
        {
            var held = 0;
            foreach (var stream in _streams)
                held += stream is null ? 0 : 1;
            return held;
        }
    }

    public bool ForwardsTsn { get; set; }

    public bool AppLimited { get; set; }

    /// <summary>
    /// When <see cref="LoseLate"/> is due: the time by which a missing chunk should have been acknowledged with those
    /// sent after it.
    /// </summary>
    public long ReorderDeadline { get; private set; } = SctpAssociation.Never;

    public int OutstandingChunks => (int)(NextTsn - CumulativeAck - 1);

    public bool HasLost => _lostCount > 0;

    /// <summary>The peer has not acknowledged all that it may forget.</summary>
    public bool HasForward => Forward.Tsn != CumulativeAck;

    public bool HasQueued => QueuedMessages > 0;

    public void Start(uint initialTsn)
    {
        NextTsn = initialTsn;
        CumulativeAck = _lostFrom = _highestAcked = initialTsn - 1;
        Forward.Start(CumulativeAck);
        _roundEnd = initialTsn;
    }

    public void Clear()
    {
        foreach (var stream in _streams)
            stream?.Clear();
        _streams = [];
        _acked.Clear();
        Scheduler.Clear();
        ReleaseRing();
        _lostCount = 0;
        InFlightBytes = 0;
        BufferedBytes = 0;
        QueuedMessages = 0;
        QueuedBytes = 0;
        _newestAckedSentAt = 0;
        ReorderDeadline = SctpAssociation.Never;
        _hasReordering = false;
        _reorderScale = 1;
        CumulativeAck = _lostFrom = NextTsn - 1;
        Forward.Start(CumulativeAck);
    }

    public OutboundStream StreamOf(ushort id)
    {
        if (id >= _streams.Length)
            Array.Resize(ref _streams, (int)BitOperations.RoundUpToPowerOf2(id + 1u));
        return _streams[id] ??= new OutboundStream(id);
    }

    public OutboundStream? FindStream(ushort id) => id < _streams.Length ? _streams[id] : null;

    /// <summary>Forgets what a stream was, after its reset.</summary>
    public void RemoveIdle(ushort id)
    {
        if (FindStream(id) is { ChunksOutstanding: 0, MessageCount: 0 })
            _streams[id] = null;
    }

    public void Enqueue(OutboundStream stream, in QueuedMessage message, ReadOnlySpan<byte> payload)
    {
        stream.Enqueue(message, payload);
        BufferedBytes += payload.Length;
        QueuedMessages++;
        QueuedBytes += payload.Length;
        Scheduler.Activate(stream);
    }

    /// <summary>
    /// The stream whose message is next, after messages past their time are dropped; null if nothing is queued.
    /// </summary>
    public OutboundStream? NextStream(long now)
    {
        while (Scheduler.Current is { } stream)
        {
            if (stream.First.ExpiresAt > now || !ForwardsTsn)
                return stream;
            if (stream.FirstMessageSent > 0)
            {
                Abandon(EndUnsent(stream));
            }
            else
            {
                BufferedCrossing crossing = new(stream);
                QueuedBytes -= stream.DropFirst();
                statistics.MessagesAbandoned++;
                QueuedMessages--;
                if (stream.ChunksOutstanding == 0)
                    BufferedBytes -= stream.Release(stream.SentPosition);
                Scheduler.MessageDone();
                crossing.Tell(sink);
            }
        }
        return null;
    }

    /// <summary>Takes the next bytes of a stream's first message into flight.</summary>
    public ref OutChunk Send(OutboundStream stream, int bytes, long now, out uint tsn)
    {
        tsn = NextTsn;
        ref var chunk = ref Append(stream);
        ref var message = ref stream.First;
        var begins = stream.FirstMessageSent == 0;
        var ends = stream.FirstMessageSent + bytes == message.Length;
        chunk.Position = stream.SentPosition;
        chunk.SentAt = now;
        chunk.ExpiresAt = message.ExpiresAt;
        chunk.ProtocolId = message.ProtocolId;
        chunk.Length = (ushort)bytes;
        chunk.RetransmitsMax = message.RetransmitsMax;
        chunk.Transmissions = 1;
        chunk.State = OutChunkState.InFlight;
        chunk.Sequence = message.Unordered ? (ushort)0 : stream.NextSequence;
        chunk.Flags = (byte)(
            (begins ? DataFlags.Begin : 0) | (ends ? DataFlags.End : 0) | (message.Unordered ? DataFlags.Unordered : 0)
        );
        InFlightBytes += bytes;
        if (ends && !message.Unordered)
            stream.NextSequence++;
        BufferedCrossing crossing = new(stream);
        QueuedBytes -= bytes;
        if (stream.MarkSent(bytes))
        {
            statistics.MessagesSent++;
            QueuedMessages--;
            Scheduler.MessageDone();
        }
        crossing.Tell(sink);
        return ref chunk;
    }

    /// <summary>
    /// The first chunk that waits for retransmission, after those that may not be sent again are given up.
    /// </summary>
    public bool TryNextLost(long now, out uint tsn)
    {
        while (_lostCount > 0)
        {
            while ((ChunkOf(_lostFrom).State & OutChunkState.Lost) == 0)
                _lostFrom++;
            tsn = _lostFrom;
            ref var chunk = ref ChunkOf(tsn);
            if (!MayGiveUp(chunk, now))
                return true;
            Abandon(tsn);
        }
        tsn = 0;
        return false;
    }

    public ref OutChunk Resend(uint tsn, long now)
    {
        ref var chunk = ref ChunkOf(tsn);
        _lostCount--;
        chunk.State = OutChunkState.InFlight;
        chunk.SentAt = now;
        chunk.Transmissions = (ushort)Math.Min(chunk.Transmissions + 1, ushort.MaxValue - 1);
        InFlightBytes += chunk.Length;
        statistics.ChunksRetransmitted++;
        return ref chunk;
    }

    public ref OutChunk ChunkOf(uint tsn) => ref _ring[tsn & (uint)(_ring.Length - 1)];

    /// <summary>Takes a SACK.</summary>
    /// <param name="cumulative">Its cumulative TSN.</param>
    /// <param name="gaps">Gap blocks: start 2, end 2, offsets from the cumulative TSN.</param>
    /// <param name="now">The host's time.</param>
    /// <param name="sample">What it told.</param>
    /// <param name="advanced">The cumulative acknowledgement moved.</param>
    /// <returns>False if it acknowledges what was never sent; nothing has changed then.</returns>
    public bool TrySack(uint cumulative, ReadOnlySpan<byte> gaps, long now, out SctpAckSample sample, out bool advanced)
    {
        sample = default;
        advanced = false;
        if (Serial.Less(NextTsn - 1, cumulative))
            return false;
        for (var rest = gaps; rest.Length >= 4; rest = rest[4..])
        {
            var start = BinaryPrimitives.ReadUInt16BigEndian(rest);
            var end = BinaryPrimitives.ReadUInt16BigEndian(rest[2..]);
            if (start == 0 || end < start || Serial.Less(NextTsn - 1, cumulative + end))
                return false;
        }
        if (Serial.Less(cumulative, CumulativeAck))
            return true;

        var inFlightBefore = InFlightBytes;
        var progress = new AckProgress
        {
            NewestSentAt = -1,
            RttSentAt = -1,
            HighestNew = CumulativeAck,
        };
        advanced = cumulative != CumulativeAck;
        while (CumulativeAck != cumulative)
        {
            var tsn = CumulativeAck + 1;
            Acknowledge(tsn, now, ref progress);
            CumulativeAck = tsn;
            Remove(tsn);
        }
        if (Serial.LessOrEqual(_lostFrom, CumulativeAck))
            _lostFrom = CumulativeAck + 1;
        _acked.RemoveThrough(CumulativeAck);
        for (; gaps.Length >= 4; gaps = gaps[4..])
        {
            var first = cumulative + BinaryPrimitives.ReadUInt16BigEndian(gaps);
            var last = cumulative + BinaryPrimitives.ReadUInt16BigEndian(gaps[2..]);
            AcknowledgeRange(first, last, now, ref progress);
        }
        if (progress.NewestSentAt > _newestAckedSentAt)
            _newestAckedSentAt = progress.NewestSentAt;
        if (_acked.Count == 0)
            ReorderDeadline = SctpAssociation.Never;
        var lost = _acked.Count > 0 && progress.AckedBytes > 0 ? FindLost(progress.HighestNew, now) : 0;
        if (OutstandingChunks == 0)
            ReleaseRing();
        AdvanceForward(isNew: advanced);

        if (Serial.Less(_highestAcked, progress.HighestNew))
            _highestAcked = progress.HighestNew;
        var roundEnded = !Serial.Less(progress.HighestNew, _roundEnd);
        sample = new SctpAckSample
        {
            Now = now,
            AckedBytes = progress.AckedBytes,
            LostBytes = lost,
            InFlightBefore = inFlightBefore,
            InFlight = InFlightBytes,
            Rtt = progress.RttSentAt >= 0 ? Math.Max(1, now - progress.RttSentAt) : 0,
            RoundEnded = roundEnded,
            AppLimited = AppLimited,
        };
        if (roundEnded)
        {
            _roundEnd = NextTsn;
            AppLimited = false;
            if (!_hasDuplicates && _reorderScale > 1)
                _reorderScale--;
            _hasDuplicates = false;
        }
        return true;
    }

    private ref OutChunk Append(OutboundStream stream)
    {
        if (OutstandingChunks + 1 > _ring.Length)
            GrowRing();
        ref var chunk = ref ChunkOf(NextTsn++);
        chunk = new OutChunk { Stream = stream.Id };
        stream.ChunksOutstanding++;
        return ref chunk;
    }

    private void GrowRing()
    {
        var larger = SharedArrays<OutChunk>.Rent(Math.Max(16, _ring.Length * 2));
        for (var tsn = CumulativeAck + 1; tsn != NextTsn; tsn++)
            larger[tsn & (uint)(larger.Length - 1)] = ChunkOf(tsn);
        if (_ring.Length > 0)
            SharedArrays<OutChunk>.Return(_ring);
        _ring = larger;
    }

    private void ReleaseRing()
    {
        if (_ring.Length <= RingKept)
            return;
        SharedArrays<OutChunk>.Return(_ring);
        _ring = [];
    }

    private struct AckProgress
    {
        public long AckedBytes;
        public long NewestSentAt;
        public long RttSentAt;
        public uint HighestNew;
    }

    private void Acknowledge(uint tsn, long now, ref AckProgress progress)
    {
        ref var chunk = ref ChunkOf(tsn);
        if ((chunk.State & OutChunkState.Acked) != 0)
            return;
        if ((chunk.State & OutChunkState.InFlight) != 0)
            InFlightBytes -= chunk.Length;
        if ((chunk.State & OutChunkState.Lost) != 0)
            _lostCount--;
        var isSkipped = (chunk.State & OutChunkState.Abandoned) != 0;
        var isFirstAnswer = chunk.Transmissions == 1 && (chunk.State & OutChunkState.Forgotten) == 0;
        chunk.State = (chunk.State & OutChunkState.Abandoned) | OutChunkState.Acked;
        // The peer acknowledges what it was told to forget: that is no delivery and no round trip.
        if (isSkipped)
            return;
        progress.AckedBytes += chunk.Length;
        if (Serial.Less(progress.HighestNew, tsn))
            progress.HighestNew = tsn;
        // Nobody sent it again, and a later one was acknowledged before: the network (or the sender's threads) changed
        // the order.
        if (isFirstAnswer && Serial.Less(tsn, _highestAcked))
            _hasReordering = true;
        // Karn's rule for the round trip. For the order of sending it is loosened as in RACK: a chunk sent again counts
        // if this cannot be its first sending.
        if (isFirstAnswer)
            progress.RttSentAt = Math.Max(progress.RttSentAt, chunk.SentAt);
        var isUnambiguous = chunk.Transmissions == 1 || now - chunk.SentAt >= rtt.Least;
        if (isUnambiguous && chunk.Transmissions > 0 && chunk.SentAt > progress.NewestSentAt)
            progress.NewestSentAt = chunk.SentAt;
    }

    private void AcknowledgeRange(uint first, uint last, long now, ref AckProgress progress)
    {
        var tsn = Serial.Max(first, CumulativeAck + 1);
        if (Serial.Less(last, tsn))
            return;
        first = tsn;
        var at = _acked.FirstEndingAtOrAfter(tsn);
        var isNew = false;
        while (Serial.LessOrEqual(tsn, last))
        {
            var stop = last;
            if (at < _acked.Count)
            {
                if (Serial.LessOrEqual(_acked[at].First, tsn))
                {
                    tsn = _acked[at++].Last + 1;
                    continue;
                }
                stop = Serial.Min(stop, _acked[at].First - 1);
            }
            isNew = true;
            for (; Serial.LessOrEqual(tsn, stop); tsn++)
                Acknowledge(tsn, now, ref progress);
        }
        if (isNew)
            _acked.Add(first, last);
    }

    /// <summary>A chunk has left the ring at its low end.</summary>
    private void Remove(uint tsn)
    {
        ref var chunk = ref ChunkOf(tsn);
        var stream = FindStream(chunk.Stream);
        if (stream is null)
            return;
        stream.ChunksOutstanding--;
        BufferedBytes -= stream.Release(
            stream.ChunksOutstanding == 0 ? stream.SentPosition : chunk.Position + chunk.Length
        );
    }

    /// <summary>Tells when a stream's buffered amount falls to its threshold.</summary>
    private readonly struct BufferedCrossing(OutboundStream stream)
    {
        private readonly bool _wasAbove = stream.BufferedBytes > stream.BufferedLowThreshold;

        public void Tell(ISctpSink sink)
        {
            if (_wasAbove && stream.BufferedBytes <= stream.BufferedLowThreshold)
                sink.OnBufferedAmountLow(stream.Id);
        }
    }
}
