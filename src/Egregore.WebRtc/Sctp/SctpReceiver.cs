using System.Buffers;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Egregore.WebRtc.Sctp;

/// <summary>Handles a complete message, which is valid during the call only.</summary>
internal delegate void SctpMessageHandler(ushort stream, ReadOnlySpan<byte> message);

/// <summary>The receiving half of an association: ordering, reassembly and acknowledgements.</summary>
/// <remarks>
/// The fragments of a message have consecutive TSNs, and ordered messages have increasing TSNs (RFC 9260 section 6.9).
/// So chunks are processed in the order of their TSNs, and those beyond a gap are held until it closes. One exception
/// keeps a loss on one channel from delaying the other: an unfragmented message beyond a gap is delivered at once, if
/// it is unordered or the next of the reliable stream.
/// </remarks>
internal sealed class SctpReceiver(uint initialTsn, SctpMessageHandler deliver)
{
    /// <summary>The longest message. A longer one is a protocol violation.</summary>
    public const int MessageBytesMax = 262_144;

    /// <summary>The bound on the chunks that are held beyond a gap, and thus the receive window.</summary>
    public const int BufferBytesMax = 1 << 20;

    // What a held chunk costs beyond its bytes, so that tiny chunks are bounded too.
    private const int ChunkOverheadBytes = 64;

    // A SACK names TSNs by 16-bit offsets.
    private const int TsnsAheadMax = 32_768;
    private const int GapsMax = 1_024;

    // Longer than the 50 ms between a player's motion updates, so that the acknowledgement travels with the next one.
    private const long AckDelayUs = 90_000;

    // The TSNs received beyond the cumulative one: sorted ranges that do not touch.
    private readonly List<(uint First, uint Last)> _ranges = [];
    private readonly Dictionary<uint, (byte Flags, byte[] Value)> _held = [];
    private uint _cumulativeTsn = initialTsn - 1;
    private int _heldBytes;
    private ushort _nextSequence;
    private (ushort Stream, ArrayBufferWriter<byte> Bytes)? _partial;

    // After a FORWARD-TSN, the rest of a skipped message may still arrive.
    private bool _discardsFragments;
    private (int Packets, int Bytes) _unacknowledged;

    /// <summary>When an acknowledgement is due; <see cref="long.MaxValue"/> if none is pending.</summary>
    public long AckAtUs { get; private set; } = long.MaxValue;

    /// <summary>Handles a DATA chunk. Returns false if it violates the protocol.</summary>
    public bool OnData(byte flags, ReadOnlySpan<byte> value, long nowUs)
    {
        if (value.Length <= PacketWriter.DataFixedBytes)
            return false;
        var tsn = ReadUInt32BigEndian(value);
        var isNext = tsn == _cumulativeTsn + 1;
        if (!isNext || _ranges.Count > 0 || (flags & DataFlags.Immediate) != 0)
            AckAtUs = nowUs;
        if (isNext)
        {
            _cumulativeTsn = tsn;
            return Reassemble(flags, value) && Drain();
        }

        // A chunk beyond a bound is dropped unacknowledged, like a lost one.
        var cost = value.Length + ChunkOverheadBytes;
        if (tsn - _cumulativeTsn is 0 or > TsnsAheadMax || _heldBytes + cost > BufferBytesMax || !TryRecord(tsn))
            return true;
        if (
            (flags & DataFlags.Unfragmented) == DataFlags.Unfragmented
            && (!IsOrdered(flags, value) || IsNextInOrder(value))
        )
        {
            Deliver(flags, value, value[PacketWriter.DataFixedBytes..]);
        }
        else
        {
            _held.Add(tsn, (flags, value.ToArray()));
            _heldBytes += cost;
        }

        return true;
    }

    /// <summary>
    /// Handles a FORWARD-TSN: what is missing up to its TSN will never arrive (RFC 3758 section 3.6). Returns false if
    /// a held chunk violates the protocol.
    /// </summary>
    public bool OnForwardTsn(uint tsn, long nowUs)
    {
        AckAtUs = nowUs;
        while (Serial.Less(_cumulativeTsn, tsn))
        {
            var reachesRange = _ranges.Count > 0 && Serial.LessOrEqual(_ranges[0].First, tsn);
            (_cumulativeTsn, _partial, _discardsFragments) = (reachesRange ? _ranges[0].First - 1 : tsn, null, true);
            if (!Drain())
                return false;
        }

        return true;
    }

    /// <summary>
    /// Schedules the acknowledgement of a packet with data: at once for every second one, otherwise after a delay (RFC
    /// 9260 section 6.2). Small packets count as one until they would fill one, as in TCP (RFC 9293 section 3.8.6.3).
    /// </summary>
    public void OnDataPacket(int bytes, long nowUs)
    {
        _unacknowledged = (_unacknowledged.Packets + 1, _unacknowledged.Bytes + bytes);
        var isSecond = _unacknowledged is { Packets: >= 2, Bytes: > PacketWriter.PayloadBytesMax };
        AckAtUs = Math.Min(AckAtUs, isSecond ? nowUs : nowUs + AckDelayUs);
    }

    /// <summary>Adds a SACK to an empty packet. <see cref="SctpSender.OnSack"/> shows the layout.</summary>
    public void WriteSack(ref PacketWriter writer)
    {
        var gaps = Math.Min(_ranges.Count, (writer.FreeBytes - 12) / 4);
        var value = writer.Chunk(ChunkType.Sack, 0, 12 + (4 * gaps));
        WriteUInt32BigEndian(value, _cumulativeTsn);
        WriteUInt32BigEndian(value[4..], (uint)(BufferBytesMax - _heldBytes));
        WriteUInt32BigEndian(value[8..], (uint)gaps << 16);
        for (var i = 0; i < gaps; i++)
        {
            WriteUInt16BigEndian(value[(12 + (4 * i))..], (ushort)(_ranges[i].First - _cumulativeTsn));
            WriteUInt16BigEndian(value[(14 + (4 * i))..], (ushort)(_ranges[i].Last - _cumulativeTsn));
        }

        _unacknowledged = default;
        AckAtUs = long.MaxValue;
    }

    private static ushort StreamOf(ReadOnlySpan<byte> value) => ReadUInt16BigEndian(value[4..]);

    private static bool IsOrdered(byte flags, ReadOnlySpan<byte> value) =>
        (flags & DataFlags.Unordered) == 0 && StreamOf(value) == SctpStream.Reliable;

    private bool IsNextInOrder(ReadOnlySpan<byte> value) => ReadUInt16BigEndian(value[6..]) == _nextSequence;

    /// <summary>Adds a TSN to the ranges. Returns false for a duplicate, or if there are too many gaps.</summary>
    private bool TryRecord(uint tsn)
    {
        var next = _ranges.Count;
        while (next > 0 && Serial.Less(tsn, _ranges[next - 1].First))
            next--;
        if (next > 0 && Serial.LessOrEqual(tsn, _ranges[next - 1].Last))
            return false;
        var joinsPrevious = next > 0 && _ranges[next - 1].Last + 1 == tsn;
        var joinsNext = next < _ranges.Count && _ranges[next].First - 1 == tsn;
        if (!joinsPrevious && !joinsNext && _ranges.Count >= GapsMax)
            return false;

        var last = joinsNext ? _ranges[next].Last : tsn;
        if (joinsNext)
            _ranges.RemoveAt(next);
        if (joinsPrevious)
            _ranges[next - 1] = (_ranges[next - 1].First, last);
        else
            _ranges.Insert(next, (tsn, last));
        return true;
    }

    /// <summary>Processes the first range if the gap before it has closed.</summary>
    private bool Drain()
    {
        if (_ranges.Count == 0 || _ranges[0].First != _cumulativeTsn + 1)
            return true;
        var last = _ranges[0].Last;
        _ranges.RemoveAt(0);
        while (_cumulativeTsn != last)
        {
            if (!_held.Remove(++_cumulativeTsn, out var chunk))
                continue;
            _heldBytes -= chunk.Value.Length + ChunkOverheadBytes;
            if (!Reassemble(chunk.Flags, chunk.Value))
                return false;
        }

        return true;
    }

    /// <summary>Processes the chunk at the cumulative TSN.</summary>
    private bool Reassemble(byte flags, ReadOnlySpan<byte> value)
    {
        var payload = value[PacketWriter.DataFixedBytes..];
        if ((flags & DataFlags.Begin) != 0)
        {
            if (_partial is not null)
                return false;
            _discardsFragments = false;
            if ((flags & DataFlags.End) != 0)
            {
                Deliver(flags, value, payload);
                return true;
            }

            _partial = (StreamOf(value), new ArrayBufferWriter<byte>());
        }

        if (_partial is not var (stream, bytes))
            return _discardsFragments;
        if (stream != StreamOf(value) || bytes.WrittenCount + payload.Length > MessageBytesMax)
            return false;
        bytes.Write(payload);
        if ((flags & DataFlags.End) != 0)
        {
            _partial = null;
            Deliver(flags, value, bytes.WrittenSpan);
        }

        return true;
    }

    /// <summary>Delivers a binary message of one of the two channels, and drops any other.</summary>
    private void Deliver(byte flags, ReadOnlySpan<byte> value, ReadOnlySpan<byte> message)
    {
        if (IsOrdered(flags, value))
            _nextSequence = (ushort)(ReadUInt16BigEndian(value[6..]) + 1);
        if (StreamOf(value) <= SctpStream.Unreliable && ReadUInt32BigEndian(value[8..]) == PacketWriter.BinaryMessage)
            deliver(StreamOf(value), message);
    }
}
