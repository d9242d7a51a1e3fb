using System.Buffers.Binary;
using Egregore.WebRtc.Sctp;

namespace Egregore.WebRtc.Tests.Sctp;

/// <summary>
/// Packets that no honest peer sends: counted and dropped, or the association aborts; never an exception, never growth
/// past a bound.
/// </summary>
[Collection(nameof(AloneCollection))]
public sealed class SctpHostileTests
{
    private readonly SctpNetwork _network;
    private readonly SctpEnd _a;
    private readonly SctpEnd _b;
    private uint _tagOfB;
    private uint _nextTsnOfA;

    public SctpHostileTests()
    {
        _network = new SctpNetwork(21);
        _network.Filter = (from, packet) =>
        {
            if (from != 0)
                return true;
            var tag = BinaryPrimitives.ReadUInt32BigEndian(packet.AsSpan(4));
            if (tag != 0)
                _tagOfB = tag;
            if (packet[12] == ChunkType.Init)
                _nextTsnOfA = BinaryPrimitives.ReadUInt32BigEndian(packet.AsSpan(28));
            return true;
        };
        _a = new SctpEnd(_network, 0);
        _b = new SctpEnd(_network, 1, new SctpOptions { ReceiveBufferBytesMax = 600_000, HeartbeatMs = 0 });
        _a.Association.Start(_network.Now);
        Assert.True(
            _network.Run(() =>
                _a.Association.State == SctpState.Established && _b.Association.State == SctpState.Established
            )
        );
        _network.RunFor(1_000_000);
    }

    private SctpStatistics Counters => _b.Association.Statistics;

    internal static byte[] Packet(uint tag, params byte[][] chunks)
    {
        var packet = new byte[12 + chunks.Sum(chunk => chunk.Length)];
        BinaryPrimitives.WriteUInt16BigEndian(packet, 5000);
        BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(2), 5000);
        BinaryPrimitives.WriteUInt32BigEndian(packet.AsSpan(4), tag);
        var at = 12;
        foreach (var chunk in chunks)
        {
            chunk.CopyTo(packet, at);
            at += chunk.Length;
        }
        BinaryPrimitives.WriteUInt32LittleEndian(packet.AsSpan(8), Crc32c.ComputePacket(packet));
        return packet;
    }

    internal static byte[] Chunk(byte type, byte flags, params byte[] value)
    {
        var chunk = new byte[4 + ((value.Length + 3) & ~3)];
        chunk[0] = type;
        chunk[1] = flags;
        BinaryPrimitives.WriteUInt16BigEndian(chunk.AsSpan(2), (ushort)(4 + value.Length));
        value.CopyTo(chunk, 4);
        return chunk;
    }

    private static byte[] Words(params uint[] words)
    {
        var bytes = new byte[words.Length * 4];
        for (var i = 0; i < words.Length; i++)
            BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(i * 4), words[i]);
        return bytes;
    }

    private static byte[] Data(uint tsn, byte flags, ushort stream, ushort sequence, params byte[] payload) =>
        Chunk(ChunkType.Data, flags, [.. Words(tsn, ((uint)stream << 16) | sequence, 53), .. payload]);

    private void ToB(params byte[][] chunks)
    {
        _b.Receive(Packet(_tagOfB, chunks));
        _b.Flush();
    }

    private void AssertAlive()
    {
        Assert.Equal(SctpState.Established, _b.Association.State);
        var before = _b.Messages.Count;
        _a.Send(9, [42]);
        _a.Flush();
        Assert.True(_network.Run(() => _b.Messages.Count > before, 5_000_000));
    }

    [Fact]
    public void Broken_headers_are_counted_and_dropped()
    {
        var good = Packet(_tagOfB, Chunk(ChunkType.CookieAck, 0));
        for (var length = 0; length < good.Length; length++)
            _b.Receive(good.AsSpan(0, length));
        Assert.Equal(good.Length, Counters.PacketsMalformed);
        byte[] ports = [.. good];
        ports[0] ^= 1;
        _b.Receive(ports);
        Assert.Equal(good.Length + 1, Counters.PacketsMalformed);
        byte[] damaged = [.. good];
        damaged[9] ^= 1;
        _b.Receive(damaged);
        Assert.Equal(1, Counters.PacketsBadChecksum);
        _b.Receive(Packet(_tagOfB + 1, Chunk(ChunkType.Abort, 0)));
        _b.Receive(Packet(_tagOfB, Chunk(ChunkType.Abort, 1)));
        _b.Receive(Packet(0, Chunk(ChunkType.Data, 3, new byte[13])));
        Assert.Equal(3, Counters.PacketsBadTag);
        _b.Receive(Packet(_tagOfB, [0, 3, 0, 3]));
        _b.Receive(Packet(_tagOfB, [0, 3, 255, 255]));
        AssertAlive();
    }

    [Fact]
    public void Acknowledgements_of_what_was_never_sent_change_nothing()
    {
        uint next = 0;
        _network.Filter = (from, packet) =>
        {
            if (from == 1 && packet[12] == ChunkType.Data)
                next = BinaryPrimitives.ReadUInt32BigEndian(packet.AsSpan(16));
            return from == 0;
        };
        _b.Send(1, new byte[100]);
        _b.Flush();
        var inFlight = _b.Association.InFlightBytes;
        Assert.Equal(100, inFlight);
        ToB(Chunk(ChunkType.Sack, 0, Words(next + 1, 100_000, 0)));
        ToB(Chunk(ChunkType.Sack, 0, Words(next + 1_000_000, 100_000, 0)));
        ToB(Chunk(ChunkType.Sack, 0, Words(next - 1, 100_000, 1 << 16, (2 << 16) | 2)));
        ToB(Chunk(ChunkType.Sack, 0, Words(next - 1, 100_000, 1 << 16, (1 << 16) | 65_535)));
        ToB(Chunk(ChunkType.Sack, 0, Words(next - 1, 100_000, 1 << 16, 2 << 16)));
        Assert.Equal(5, Counters.SacksBogus);
        ToB(Chunk(ChunkType.Sack, 0, Words(next - 1, 100_000, 9 << 16)));
        ToB(Chunk(ChunkType.Sack, 0, [1, 2, 3]));
        Assert.Equal(2, Counters.ChunksInvalid);
        Assert.Equal(inFlight, _b.Association.InFlightBytes);
        _network.Filter = null;
        Assert.True(_network.Run(() => _a.Messages.Count == 1));
        AssertAlive();
    }

    [Fact]
    public void Data_without_user_data_aborts_as_RFC_9260_says()
    {
        byte[] last = [];
        _network.Filter = (from, packet) =>
        {
            if (from == 1)
                last = packet;
            return true;
        };
        ToB(Chunk(ChunkType.Data, 3, Words(_nextTsnOfA, 0, 53)));
        Assert.Equal(SctpState.Closed, _b.Association.State);
        Assert.Equal(SctpCloseReason.ProtocolViolation, _b.Association.CloseReason);
        Assert.Equal(ChunkType.Abort, last[12]);
        Assert.Equal(ErrorCause.NoUserData, BinaryPrimitives.ReadUInt16BigEndian(last.AsSpan(16)));
        Assert.True(_network.Run(() => _a.Association.CloseReason == SctpCloseReason.PeerAbort));
    }

    [Fact]
    public void Fragments_that_do_not_belong_together_abort()
    {
        ToB(Data(_nextTsnOfA, DataFlags.Begin, 1, 0, 1), Data(_nextTsnOfA + 1, DataFlags.End, 2, 0, 2));
        Assert.Equal(SctpCloseReason.ProtocolViolation, _b.Association.CloseReason);
    }

    [Fact]
    public void A_fragment_without_a_beginning_aborts()
    {
        ToB(Data(_nextTsnOfA, DataFlags.End, 1, 0, 1));
        Assert.Equal(SctpCloseReason.ProtocolViolation, _b.Association.CloseReason);
    }

    [Fact]
    public void An_endless_message_aborts_at_the_bound()
    {
        var payload = new byte[1_100];
        var tsn = _nextTsnOfA;
        ToB(Data(tsn++, DataFlags.Begin, 1, 0, payload));
        var taken = 1;
        while (_b.Association.State == SctpState.Established && taken < 1_000)
        {
            ToB(Data(tsn++, 0, 1, 0, payload));
            taken++;
        }
        Assert.Equal((262_144 / 1_100) + 1, taken);
        Assert.Empty(_b.Messages);
    }

    [Fact]
    public void Floods_beyond_a_gap_stay_inside_the_receive_buffer()
    {
        var payload = new byte[1_000];
        var before = LiveHeap.Bytes();
        for (uint i = 1; i < 20_000; i++)
            _b.Receive(Packet(_tagOfB, Data(_nextTsnOfA + i, DataFlags.Whole, 1, (ushort)(i + 5), payload)));
        for (uint i = 1; i < 60_000; i += 7)
            _b.Receive(Packet(_tagOfB, Data(_nextTsnOfA + 30_000 + i, DataFlags.Begin, 2, 1, 1)));
        _b.Flush();
        Assert.True(Counters.ChunksDroppedFull > 20_000, $"{Counters.ChunksDroppedFull}");
        Assert.True(LiveHeap.Bytes() - before < 6_000_000);
        Assert.Empty(_b.Messages);
        Assert.Equal(SctpState.Established, _b.Association.State);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Tiny_fragments_and_every_second_tsn_are_bounded_in_gaps_and_in_work()
    {
        var started = System.Diagnostics.Stopwatch.GetTimestamp();
        for (uint i = 2; i < 60_000; i += 2)
            _b.Receive(Packet(_tagOfB, Data(_nextTsnOfA + i, 0, 1, 0, 1)));
        for (uint i = 60_000; i > 2; i--)
            _b.Receive(Packet(_tagOfB, Data(_nextTsnOfA + i, 0, 1, 0, 1)));
        _b.Flush();
        Assert.True(System.Diagnostics.Stopwatch.GetElapsedTime(started).TotalSeconds < 20);
        Assert.True(Counters.ChunksDroppedFull > 0);
        Assert.Equal(SctpState.Established, _b.Association.State);
    }

    [Fact]
    public void Duplicates_are_acknowledged_and_delivered_once()
    {
        var packet = Packet(_tagOfB, Data(_nextTsnOfA, DataFlags.Whole, 1, 0, 1));
        for (var i = 0; i < 10_000; i++)
        {
            _b.Receive(packet);
            _b.Flush();
        }
        Assert.Single(_b.Messages);
        Assert.Equal(9_999, Counters.DuplicateChunks);
    }

    [Fact]
    public void Forward_tsn_far_ahead_skips_without_work_or_memory()
    {
        ToB(Chunk(ChunkType.ForwardTsn, 0, Words(_nextTsnOfA + 1_000_000_000, (1 << 16) | 5)));
        ToB(Chunk(ChunkType.ForwardTsn, 0, Words(_nextTsnOfA)));
        ToB(Chunk(ChunkType.ForwardTsn, 0, [1, 2]));
        ToB(Data(_nextTsnOfA + 1_000_000_001, DataFlags.Whole, 1, 6, 77));
        Assert.Equal(SctpState.Established, _b.Association.State);
        Assert.Equal(77, Assert.Single(_b.Messages).Bytes[0]);
        Assert.Equal(0, Counters.SequenceErrors);
    }

    [Fact]
    public void Init_and_cookie_floods_leave_nothing_behind()
    {
        var fresh = new SctpEnd(new SctpNetwork(22), 0);
        var init = Packet(0, Chunk(ChunkType.Init, 0, Words(77, 100_000, (10 << 16) | 10, 5)));
        var cookie = Packet(1, Chunk(ChunkType.CookieEcho, 0, new byte[StateCookie.Bytes]));
        fresh.Receive(init);
        fresh.Receive(cookie);
        var before = LiveHeap.Bytes();
        for (var i = 0; i < 5_000; i++)
        {
            fresh.Association.Receive(init, i);
            fresh.Association.Receive(cookie, i);
            _b.Receive(init);
        }
        Assert.Equal(SctpState.Closed, fresh.Association.State);
        Assert.Equal(5_001, fresh.Association.Statistics.CookiesRefused);
        Assert.Equal(SctpAssociation.Never, fresh.NextDeadline);
        _network.RunFor(10);
        Assert.True(LiveHeap.Bytes() - before < 12_000_000);
        AssertAlive();
    }

    [Fact]
    public void Invalid_streams_are_acknowledged_and_reported_and_unknown_chunks_follow_their_bits()
    {
        List<byte> answers = [];
        _network.Filter = (from, packet) =>
        {
            if (from == 1)
                answers.Add(packet[12]);
            return from == 0;
        };
        ToB(Data(_nextTsnOfA, DataFlags.Whole, 5_000, 0, 1));
        Assert.Equal([ChunkType.Error], answers);
        ToB(Chunk(0x3F, 0, 1), Data(_nextTsnOfA + 1, DataFlags.Whole, 1, 0, 1));
        Assert.Empty(_b.Messages);
        ToB(Chunk(0x7F, 0, 1), Data(_nextTsnOfA + 1, DataFlags.Whole, 1, 0, 1));
        Assert.Equal(ChunkType.Error, answers[^1]);
        Assert.Empty(_b.Messages);
        ToB(Chunk(0xBF, 0, 1), Data(_nextTsnOfA + 1, DataFlags.Whole, 1, 0, 1));
        Assert.Single(_b.Messages);
        var count = answers.Count;
        ToB(Chunk(0xFF, 0, 1), Chunk(0xFE, 0, 1), Data(_nextTsnOfA + 2, DataFlags.Whole, 1, 1, 1));
        Assert.Equal(2, _b.Messages.Count);
        Assert.Equal(1, answers.Skip(count).Count(type => type == ChunkType.Error));
        // I-DATA (0x40) was not offered: it is reported and the packet ends there.
        ToB(Chunk(0x40, 3, new byte[20]));
        Assert.Equal(ChunkType.Error, answers[^1]);
    }

    [Fact]
    public void Broken_reset_requests_are_refused_and_repeated_ones_get_the_same_answer()
    {
        List<byte[]> answers = [];
        _network.Filter = (from, packet) =>
        {
            if (from == 1 && packet[12] == ChunkType.ReConfig)
                answers.Add(packet[12..]);
            return from == 0;
        };
        byte[] Request(uint number, uint lastTsn, ushort stream) =>
            Chunk(
                ChunkType.ReConfig,
                0,
                [.. Words((13u << 16) | 18, number, 0, lastTsn), (byte)(stream >> 8), (byte)stream]
            );
        uint Result() => BinaryPrimitives.ReadUInt32BigEndian(answers[^1].AsSpan(12));
        var number = _nextTsnOfA;
        ToB(Request(number + 5, _nextTsnOfA - 1, 1));
        Assert.Equal(ReconfigResult.BadSequenceNumber, Result());
        ToB(Request(number, _nextTsnOfA, 1));
        Assert.Equal(ReconfigResult.InProgress, Result());
        ToB(Request(number, _nextTsnOfA - 1, 1));
        Assert.Equal(ReconfigResult.Performed, Result());
        ToB(Request(number, _nextTsnOfA - 1, 1));
        Assert.Equal(ReconfigResult.Performed, Result());
        Assert.Single(_b.IncomingResets);
        ToB(Request(number + 1, _nextTsnOfA - 1, 60_000));
        Assert.Equal(ReconfigResult.WrongSsn, Result());
        ToB(Chunk(ChunkType.ReConfig, 0, Words((17u << 16) | 12, number + 2, 5 << 16)));
        Assert.Equal(ReconfigResult.Denied, Result());
        ToB(
            Chunk(ChunkType.ReConfig, 0, [0, 13, 0, 200]),
            Chunk(ChunkType.ReConfig, 0, [0, 13, 0, 4]),
            Chunk(ChunkType.ReConfig, 0, [])
        );
        Assert.Single(_b.IncomingResets);
        AssertStillTakesData();
    }

    private void AssertStillTakesData()
    {
        ToB(Data(_nextTsnOfA, DataFlags.Whole, 1, 0, 5));
        Assert.Equal(5, _b.Messages[^1].Bytes[0]);
    }
}
