using System.Buffers.Binary;

namespace Egregore.WebRtc.Sctp;

/// <summary>What became of a DATA or FORWARD-TSN chunk.</summary>
internal enum InboundResult
{
    Taken,
    Duplicate,

    /// <summary>A bound was reached: dropped and not acknowledged, the peer will send it again.</summary>
    DroppedFull,

    /// <summary>The stream is above the negotiated count: acknowledged, not delivered.</summary>
    InvalidStream,

    /// <summary>
    /// Fragments that do not fit together, or a message past its bound: the association is to be aborted.
    /// </summary>
    Violation,
}

/// <summary>
/// The receiving half: which TSNs have arrived, what waits for others, what can be delivered.
/// </summary>
/// <remarks>
/// The fragments of a message have consecutive TSNs (RFC 9260 section 6.9), and within a stream sequence numbers rise
/// with TSNs. So at the cumulative TSN there is at most one message in the making, which <see cref="Reassembler"/>
/// holds; a chunk that arrives in order is delivered from the packet without a copy. Chunks beyond a gap are kept in a
/// ring by TSN. Each run of fragments knows its two ends, so completeness is seen without a walk. A complete message is
/// delivered at once if it is unordered or next in its stream (no waiting for other streams' losses), else it waits in
/// its stream's list. Memory is bounded by <see cref="SctpOptions.ReceiveBufferBytesMax"/> (twice, and a message, at
/// the very worst) and the ring's bound.
/// </remarks>
internal sealed class Inbound(SctpOptions options, SctpStatistics statistics, ISctpSink sink)
{
    private struct Slot
    {
        public byte[]? Block;
        public int Length;
        public uint ProtocolId;

        /// <summary>Of the first and last fragment of a run: the TSN of the other end.</summary>
        public uint OtherEnd;
        public uint NextWaiting;
        public uint PreviousWaiting;
        public ushort Stream;
        public ushort Sequence;
        public byte Flags;
        public SlotState State;
    }

    private enum SlotState : byte
    {
        /// <summary>Received, and nothing is left of it: delivered or not wanted.</summary>
        Done,
        Held,

        /// <summary>First fragment of a whole message in its stream's waiting list.</summary>
        Waiting,
    }

    private struct InStream
    {
        public ushort NextSequence;
        public bool HasWaiting;
        public uint FirstWaiting;
        public uint LastWaiting;
    }

    private const int RingKept = 256;

    private readonly TsnRanges _ranges = new();
    private readonly BlockPool _pool = new();
    private readonly Reassembler _current = new();
    private readonly Reassembler _gathered = new();
    private Slot[] _ring = [];
    private InStream[] _streams = [];
    private bool _isAssembling;
    private bool _skipsToBegin;
    private byte _currentFlags;
    private ushort _currentStream;
    private ushort _currentSequence;
    private uint _currentProtocolId;
    private int _blockBytes;

    /// <summary>All TSNs up to this one have arrived or were skipped.</summary>
    public uint CumulativeTsn { get; private set; }

    /// <summary>What arrived beyond <see cref="CumulativeTsn"/>.</summary>
    public TsnRanges Ranges => _ranges;

    /// <summary>Bytes that the host holds on to.</summary>
    public long HeldByHost { get; set; }

    public int StreamCount { get; set; }

    /// <summary>Bytes free in the receive buffer.</summary>
    public int Window => (int)Math.Max(0, options.ReceiveBufferBytesMax - _blockBytes - _current.Length - HeldByHost);

    public void Start(uint initialTsn)
    {
        Clear();
        CumulativeTsn = initialTsn - 1;
    }

    public void Clear()
    {
        for (var i = 0; i < _ranges.Count; i++)
        {
            for (var tsn = _ranges[i].First; Serial.LessOrEqual(tsn, _ranges[i].Last); tsn++)
                Free(ref SlotOf(tsn));
        }
        _ranges.Clear();
        ReleaseRing();
        _streams = [];
        _current.Reset();
        _isAssembling = false;
        _skipsToBegin = false;
        _pool.Trim();
    }

    /// <summary>Lets go of what is kept for speed only.</summary>
    public void Trim()
    {
        if (_ranges.Count > 0)
            return;
        _pool.Trim();
        ReleaseRing();
    }

    public InboundResult Receive(
        uint tsn,
        byte flags,
        ushort stream,
        ushort sequence,
        uint protocolId,
        ReadOnlySpan<byte> payload
    )
    {
        var ahead = tsn - CumulativeTsn;
        if (ahead == 1)
        {
            if (HeldByHost >= options.ReceiveBufferBytesMax)
                return InboundResult.DroppedFull;
            if (stream >= StreamCount)
            {
                CumulativeTsn = tsn;
                return Drain() ? InboundResult.InvalidStream : InboundResult.Violation;
            }
            CumulativeTsn = tsn;
            if (!TakeInOrder(flags, stream, sequence, protocolId, payload))
                return InboundResult.Violation;
            return _ranges.Count == 0 || Drain() ? InboundResult.Taken : InboundResult.Violation;
        }
        if (Serial.LessOrEqual(tsn, CumulativeTsn) || _ranges.Contains(tsn))
            return InboundResult.Duplicate;
        if (ahead > (uint)options.OutOfOrderChunksMax || payload.Length > Window)
            return InboundResult.DroppedFull;
        if (!_ranges.TryAdd(tsn, options.GapsMax))
            return InboundResult.DroppedFull;
        EnsureRing(ahead);
        ref var slot = ref SlotOf(tsn);
        if (stream >= StreamCount)
        {
            slot = new Slot { State = SlotState.Done };
            return InboundResult.InvalidStream;
        }
        var block = _pool.Rent(payload.Length);
        payload.CopyTo(block);
        _blockBytes += block.Length;
        slot = new Slot
        {
            Block = block,
            Length = payload.Length,
            ProtocolId = protocolId,
            Stream = stream,
            Sequence = sequence,
            Flags = flags,
            State = SlotState.Held,
            OtherEnd = tsn,
        };
        return JoinRun(tsn) ? InboundResult.Taken : InboundResult.Violation;
    }

    /// <summary>Takes a FORWARD-TSN: what is missing up to the TSN will not come (RFC 3758 section 3.6).</summary>
    /// <param name="newCumulative">The TSN.</param>
    /// <param name="pairs">Stream 2, sequence 2, for each ordered stream that loses messages.</param>
    public InboundResult Forward(uint newCumulative, ReadOnlySpan<byte> pairs)
    {
        if (Serial.LessOrEqual(newCumulative, CumulativeTsn))
            return InboundResult.Duplicate;
        if (_isAssembling)
        {
            _isAssembling = false;
            _current.Reset();
            statistics.FragmentsDropped++;
        }
        for (; pairs.Length >= 4; pairs = pairs[4..])
        {
            var stream = BinaryPrimitives.ReadUInt16BigEndian(pairs);
            if (stream >= StreamCount)
                continue;
            SkipSequences(stream, BinaryPrimitives.ReadUInt16BigEndian(pairs[2..]));
        }
        for (var i = 0; i < _ranges.Count && Serial.LessOrEqual(_ranges[i].First, newCumulative); i++)
        {
            var last = Serial.Min(_ranges[i].Last, newCumulative);
            for (var tsn = _ranges[i].First; Serial.LessOrEqual(tsn, last); tsn++)
            {
                ref var slot = ref SlotOf(tsn);
                if (slot.State == SlotState.Waiting)
                {
                    var stream = slot.Stream;
                    DeliverWaiting(tsn);
                    DeliverNext(stream);
                }
                else if (slot.State == SlotState.Held)
                {
                    Free(ref slot);
                    statistics.FragmentsDropped++;
                }
            }
        }
        _skipsToBegin = true;
        CumulativeTsn = newCumulative;
        _ranges.RemoveThrough(newCumulative);
        return Drain() ? InboundResult.Taken : InboundResult.Violation;
    }

    /// <summary>The peer starts a stream's sequence anew.</summary>
    public void ResetStream(ushort stream)
    {
        if (stream < _streams.Length)
            _streams[stream].NextSequence = 0;
    }

    private ref Slot SlotOf(uint tsn) => ref _ring[tsn & (uint)(_ring.Length - 1)];

    private void EnsureRing(uint ahead)
    {
        if (ahead < (uint)_ring.Length)
            return;
        // A rented array holds what others left in it, but no blocks; a slot is written whole before its TSN is in the
        // ranges, and not read before.
        var larger = SharedArrays<Slot>.Rent(
            Math.Max(64, (int)System.Numerics.BitOperations.RoundUpToPowerOf2(ahead + 1))
        );
        if (_ring.Length > 0)
        {
            for (var tsn = CumulativeTsn + 1; tsn != CumulativeTsn + (uint)_ring.Length; tsn++)
                larger[tsn & (uint)(larger.Length - 1)] = SlotOf(tsn);
        }
        // Its blocks have moved.
        Array.Clear(_ring);
        ReleaseRing();
        _ring = larger;
    }

    private void ReleaseRing()
    {
        if (_ring.Length > 0)
            SharedArrays<Slot>.Return(_ring);
        _ring = [];
    }

    private ref InStream StreamOf(ushort stream)
    {
        if (stream >= _streams.Length)
        {
            Array.Resize(
                ref _streams,
                Math.Min(StreamCount, (int)System.Numerics.BitOperations.RoundUpToPowerOf2(stream + 1u))
            );
        }

        return ref _streams[stream];
    }

    private void Free(ref Slot slot)
    {
        if (slot.Block is { } block)
        {
            _blockBytes -= block.Length;
            _pool.Return(block);
            slot.Block = null;
        }
        slot.State = SlotState.Done;
    }

    /// <summary>Moves over what had arrived beyond a gap that has just closed.</summary>
    private bool Drain()
    {
        while (_ranges.Count > 0 && _ranges[0].First == CumulativeTsn + 1)
        {
            var last = _ranges[0].Last;
            while (CumulativeTsn != last)
            {
                var tsn = ++CumulativeTsn;
                ref var slot = ref SlotOf(tsn);
                if (slot.State == SlotState.Done)
                    continue;
                if (slot.State == SlotState.Waiting)
                    Unlink(tsn);
                var taken = slot;
                slot.Block = null;
                slot.State = SlotState.Done;
                _blockBytes -= taken.Block!.Length;
                var fits = TakeInOrder(
                    taken.Flags,
                    taken.Stream,
                    taken.Sequence,
                    taken.ProtocolId,
                    taken.Block.AsSpan(0, taken.Length)
                );
                _pool.Return(taken.Block);
                if (!fits)
                {
                    _ranges.RemoveThrough(CumulativeTsn);
                    return false;
                }
            }
            _ranges.RemoveThrough(CumulativeTsn);
        }
        if (_ranges.Count == 0 && _ring.Length > RingKept)
            ReleaseRing();
        return true;
    }

    private bool TakeInOrder(byte flags, ushort stream, ushort sequence, uint protocolId, ReadOnlySpan<byte> payload)
    {
        if ((flags & DataFlags.Begin) != 0)
        {
            if (_isAssembling)
                return false;
            _skipsToBegin = false;
            if ((flags & DataFlags.End) != 0)
            {
                if (payload.Length > options.MessageReceiveBytesMax)
                    return false;
                Deliver(flags, stream, sequence, protocolId, payload);
                return true;
            }
            _isAssembling = true;
            _currentFlags = flags;
            _currentStream = stream;
            _currentSequence = sequence;
            _currentProtocolId = protocolId;
        }
        else if (!_isAssembling)
        {
            statistics.FragmentsDropped++;
            return _skipsToBegin;
        }
        else if (
            stream != _currentStream
            || sequence != _currentSequence
            || ((flags ^ _currentFlags) & DataFlags.Unordered) != 0
        )
        {
            return false;
        }
        if (_current.Length + payload.Length > options.MessageReceiveBytesMax)
            return false;
        _current.Append(payload);
        if ((flags & DataFlags.End) == 0)
            return true;
        _isAssembling = false;
        Deliver(flags, stream, sequence, _currentProtocolId, _current.Message);
        _current.Reset();
        return true;
    }

    private void Deliver(byte flags, ushort stream, ushort sequence, uint protocolId, ReadOnlySpan<byte> message)
    {
        if ((flags & DataFlags.Unordered) != 0)
        {
            Hand(stream, protocolId, message);
            return;
        }
        ref var state = ref StreamOf(stream);
        if (sequence != state.NextSequence)
            statistics.SequenceErrors++;
        state.NextSequence = (ushort)(sequence + 1);
        Hand(stream, protocolId, message);
        DeliverNext(stream);
    }

    private void Hand(ushort stream, uint protocolId, ReadOnlySpan<byte> message)
    {
        statistics.MessagesReceived++;
        statistics.BytesReceived += message.Length;
        sink.OnMessage(stream, protocolId, message);
    }

    /// <summary>Joins a new fragment with its neighbours, and delivers the message if it is whole now.</summary>
    private bool JoinRun(uint tsn)
    {
        ref var slot = ref SlotOf(tsn);
        var first = tsn;
        var last = tsn;
        if ((slot.Flags & DataFlags.Begin) == 0 && tsn - 1 != CumulativeTsn && IsHeld(tsn - 1))
        {
            ref var before = ref SlotOf(tsn - 1);
            if (!AreOfOneMessage(before, slot))
                return false;
            first = before.OtherEnd;
        }
        if ((slot.Flags & DataFlags.End) == 0 && IsHeld(tsn + 1))
        {
            ref var after = ref SlotOf(tsn + 1);
            if (!AreOfOneMessage(slot, after))
                return false;
            last = after.OtherEnd;
        }
        SlotOf(first).OtherEnd = last;
        SlotOf(last).OtherEnd = first;
        if (
            Serial.LessOrEqual(first, CumulativeTsn)
            || (SlotOf(first).Flags & DataFlags.Begin) == 0
            || (SlotOf(last).Flags & DataFlags.End) == 0
        )
        {
            return true;
        }

        if ((slot.Flags & DataFlags.Unordered) != 0)
            return DeliverRun(first);
        if (slot.Sequence != StreamOf(slot.Stream).NextSequence)
        {
            Link(first);
            return true;
        }
        if (!DeliverRun(first))
            return false;
        DeliverNext(slot.Stream);
        return true;
    }

    private bool IsHeld(uint tsn) => _ranges.Contains(tsn) && SlotOf(tsn).State == SlotState.Held;

    /// <summary>
    /// Whether two chunks with consecutive TSNs can be fragments of one message; the first must not end one, the second
    /// not begin one.
    /// </summary>
    private static bool AreOfOneMessage(in Slot first, in Slot second) =>
        (first.Flags & DataFlags.End) == 0
        && (second.Flags & DataFlags.Begin) == 0
        && first.Stream == second.Stream
        && first.Sequence == second.Sequence
        && ((first.Flags ^ second.Flags) & DataFlags.Unordered) == 0;

    /// <summary>Delivers the whole message that begins at a TSN beyond the cumulative one.</summary>
    private bool DeliverRun(uint first)
    {
        ref var head = ref SlotOf(first);
        (var stream, var protocolId, var last) = (head.Stream, head.ProtocolId, head.OtherEnd);
        if ((head.Flags & DataFlags.Unordered) == 0)
            StreamOf(stream).NextSequence = (ushort)(head.Sequence + 1);
        if (first == last)
        {
            var block = head.Block!;
            var length = head.Length;
            head.Block = null;
            head.State = SlotState.Done;
            _blockBytes -= block.Length;
            var fits = length <= options.MessageReceiveBytesMax;
            if (fits)
                Hand(stream, protocolId, block.AsSpan(0, length));
            _pool.Return(block);
            return fits;
        }
        var isWithinBound = true;
        for (var tsn = first; tsn != last + 1; tsn++)
        {
            ref var slot = ref SlotOf(tsn);
            isWithinBound &= _gathered.Length + slot.Length <= options.MessageReceiveBytesMax;
            if (isWithinBound)
                _gathered.Append(slot.Block.AsSpan(0, slot.Length));
            Free(ref slot);
        }
        if (isWithinBound)
            Hand(stream, protocolId, _gathered.Message);
        _gathered.Reset();
        return isWithinBound;
    }

    private void DeliverNext(ushort stream)
    {
        while (
            StreamOf(stream) is { HasWaiting: true } state && SlotOf(state.FirstWaiting).Sequence == state.NextSequence
        )
        {
            DeliverWaiting(state.FirstWaiting);
        }
    }

    private void DeliverWaiting(uint first)
    {
        Unlink(first);
        DeliverRun(first);
    }

    private void SkipSequences(ushort stream, ushort sequence)
    {
        while (
            StreamOf(stream) is { HasWaiting: true } state
            && Serial.LessOrEqual(SlotOf(state.FirstWaiting).Sequence, sequence)
        )
        {
            DeliverWaiting(state.FirstWaiting);
        }

        ref var after = ref StreamOf(stream);
        if (!Serial.Less(sequence, after.NextSequence))
            after.NextSequence = (ushort)(sequence + 1);
        DeliverNext(stream);
    }

    /// <summary>
    /// Puts a whole message into its stream's list, sorted by sequence number; nearly always at the end.
    /// </summary>
    private void Link(uint first)
    {
        ref var slot = ref SlotOf(first);
        ref var state = ref StreamOf(slot.Stream);
        slot.State = SlotState.Waiting;
        if (!state.HasWaiting)
        {
            state.HasWaiting = true;
            state.FirstWaiting = state.LastWaiting = first;
            slot.NextWaiting = slot.PreviousWaiting = first;
            return;
        }
        var after = state.LastWaiting;
        while (Serial.Less(slot.Sequence, SlotOf(after).Sequence))
        {
            if (after == state.FirstWaiting)
            {
                slot.NextWaiting = after;
                slot.PreviousWaiting = first;
                SlotOf(after).PreviousWaiting = first;
                state.FirstWaiting = first;
                return;
            }
            after = SlotOf(after).PreviousWaiting;
        }
        ref var before = ref SlotOf(after);
        slot.PreviousWaiting = after;
        if (after == state.LastWaiting)
        {
            slot.NextWaiting = first;
            state.LastWaiting = first;
        }
        else
        {
            slot.NextWaiting = before.NextWaiting;
            SlotOf(before.NextWaiting).PreviousWaiting = first;
        }
        before.NextWaiting = first;
    }

    private void Unlink(uint first)
    {
        ref var slot = ref SlotOf(first);
        ref var state = ref StreamOf(slot.Stream);
        slot.State = SlotState.Held;
        var isFirst = state.FirstWaiting == first;
        var isLast = state.LastWaiting == first;
        if (isFirst && isLast)
        {
            state.HasWaiting = false;
        }
        else if (isFirst)
        {
            state.FirstWaiting = slot.NextWaiting;
        }
        else if (isLast)
        {
            state.LastWaiting = slot.PreviousWaiting;
        }
        else
        {
            SlotOf(slot.PreviousWaiting).NextWaiting = slot.NextWaiting;
            SlotOf(slot.NextWaiting).PreviousWaiting = slot.PreviousWaiting;
        }
    }
}
