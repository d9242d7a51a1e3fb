using System.Buffers.Binary;
using Egregore.WebRtc.Sctp;
using static Egregore.WebRtc.Tests.Sctp.SctpNetwork;

namespace Egregore.WebRtc.Tests.Sctp;

/// <summary>Packets that no honest peer sends are ignored, or abort the association. They exceed no bound.</summary>
[Collection(nameof(Alone))]
public sealed class SctpHostileTests
{
    private readonly SctpNetwork _network = new SctpNetwork().Connect();

    private End B => _network.B;

    [Fact]
    public void Short_packets_wrong_tags_broken_lengths_and_unknown_chunks_are_ignored()
    {
        var abort = Packet(TagOfB, Chunk(ChunkType.Abort, 0));
        for (var length = 0; length < abort.Length; length++)
            B.Receive(abort.AsSpan(0, length));
        B.Receive(Packet(TagOfB + 1, Chunk(ChunkType.Abort, 0)));
        B.Receive(Packet(0, Data(0, DataFlags.Unfragmented, 0, 0, 1)));
        ToB(new byte[] { 0, 3, 0, 3 });
        ToB(new byte[] { 0, 3, 255, 255 });
        ToB(Chunk(0x3F, 0, 1), Chunk(0x40, 3, new byte[20]), Chunk(0xFF, 0), Chunk(ChunkType.ReConfig, 0));

        AssertAlive();
    }

    [Fact]
    public void Acknowledgements_of_chunks_that_were_never_sent_change_nothing()
    {
        B.Send(SctpStream.Reliable, new byte[100]);

        ToB(Chunk(ChunkType.Sack, 0, Words(TsnOfB + 1, 100_000, 0)));
        ToB(Chunk(ChunkType.Sack, 0, Words(TsnOfB + 1_000_000, 100_000, 0)));
        foreach (var gap in (uint[])[(2 << 16) | 2, (1 << 16) | 65_535, 2 << 16, 1])
            ToB(Chunk(ChunkType.Sack, 0, Words(TsnOfB - 1, 100_000, 1 << 16, gap)));
        ToB(Chunk(ChunkType.Sack, 0, Words(TsnOfB - 1, 100_000, 9 << 16)));
        ToB(Chunk(ChunkType.Sack, 0, [1, 2, 3]));

        Assert.Equal(100, B.Sender.InFlightBytes);
        AssertAlive();
    }

    [Fact]
    public void A_chunk_that_the_peer_acknowledges_in_a_gap_and_then_discards_is_sent_again()
    {
        _network.Filter = (_, _) => false;
        B.Send(SctpStream.Reliable, [1]);
        B.Send(SctpStream.Reliable, [2]);
        ToB(Chunk(ChunkType.Sack, 0, Words(TsnOfB - 1, 100_000, 1 << 16, (2 << 16) | 2)));
        _network.Filter = null;

        Assert.True(_network.Run(() => _network.A.Reliable.Count == 2, 10_000_000));
    }

    [Theory]
    [InlineData("no payload")]
    [InlineData("two streams")]
    [InlineData("no beginning")]
    [InlineData("no end")]
    public void Data_that_forms_no_message_aborts(string defect)
    {
        ToB(
            defect switch
            {
                "no payload" => [Data(0, DataFlags.Unfragmented, 0, 0)],
                "two streams" => [Data(0, DataFlags.Begin, 0, 0, 1), Data(1, DataFlags.End, 1, 0, 2)],
                "no beginning" => [Data(0, DataFlags.End, 0, 0, 1)],
                _ => (byte[][])[Data(0, DataFlags.Begin, 0, 0, 1), Data(1, DataFlags.Begin, 0, 1, 2)],
            }
        );

        Assert.Equal(SctpState.ProtocolViolation, B.State);
        Assert.True(_network.Run(() => _network.A.State == SctpState.Closed));
    }

    [Fact]
    public void An_endless_message_aborts_at_the_bound()
    {
        uint fragments = 0;
        for (; B.State == SctpState.Established && fragments < 1_000; fragments++)
            ToB(Data(fragments, fragments == 0 ? DataFlags.Begin : (byte)0, 0, 0, new byte[1_100]));

        Assert.Equal((262_144u / 1_100) + 1, fragments);
        Assert.Empty(B.Reliable);
    }

    [Theory]
    [InlineData(1_000, 1)]
    [InlineData(1, 1)]
    [InlineData(1, 2)]
    public void Floods_beyond_a_gap_stay_inside_the_receive_buffer(int size, uint step)
    {
        var before = LiveHeap.Bytes();

        for (var i = 60_000u; i > step; i -= step)
            B.Association.Receive(Packet(TagOfB, Data(i, DataFlags.Unfragmented, 0, 5, new byte[size])), _network.Now);
        B.Association.Flush(_network.Now);

        Assert.InRange(LiveHeap.Bytes() - before, long.MinValue, 3_000_000);
        Assert.Empty(B.Reliable);
        AssertAlive();
    }

    [Fact]
    public void Duplicates_are_delivered_once_and_other_streams_never()
    {
        for (var i = 0; i < 100; i++)
        {
            ToB(
                Data(0, DataFlags.Unfragmented, 1, 0, 1),
                Data(5, DataFlags.Unfragmented, 1, 0, 2),
                Data(1, DataFlags.Unfragmented, 5_000, 0, 3)
            );
        }

        Assert.Equal((0, 2), (B.Reliable.Count, B.Unreliable.Count));
    }

    [Fact]
    public void A_forward_tsn_far_ahead_costs_no_work()
    {
        ToB(Chunk(ChunkType.ForwardTsn, 0, Words(unchecked(TsnOfA + 1_000_000_000))));
        ToB(Chunk(ChunkType.ForwardTsn, 0, Words(TsnOfA)));
        ToB(Chunk(ChunkType.ForwardTsn, 0, [1, 2]));
        ToB(Data(1_000_000_001, DataFlags.Unfragmented, 0, 6, 77));

        Assert.Equal([77], Assert.Single(B.Reliable));
    }

    [Fact]
    public void An_init_keeps_no_state_and_a_packet_gets_one_reply()
    {
        var (fresh, init) = (new SctpNetwork().B, Chunk(ChunkType.Init, 0, Words(77, 100_000, (10 << 16) | 10, 5)));
        fresh.Receive(Packet(0, init, init));
        Assert.Equal(
            (SctpState.New, long.MaxValue, 1),
            (fresh.State, fresh.Association.NextDeadlineUs, fresh.Packets.Count)
        );

        B.Packets.Clear();
        B.Receive(Packet(0, init));
        ToB(Chunk(ChunkType.CookieEcho, 0, Words(77, 100_000, 0, 5)));
        ToB(Chunk(ChunkType.Heartbeat, 0, 1), Chunk(ChunkType.Heartbeat, 0, 2));
        Assert.Single(B.Packets);
        AssertAlive();
    }

    [Theory]
    [InlineData(ChunkType.Shutdown)]
    [InlineData(ChunkType.ReConfig)]
    public void A_peer_that_begins_to_close_ends_the_association(byte type)
    {
        ToB(Chunk(type, 0, Words((13 << 16) | 16, 0, 0, 0)));

        Assert.True(_network.Run(() => B.State == SctpState.Closed && _network.A.State == SctpState.Closed));
    }

    [Fact]
    public void Damaged_packets_never_throw_and_never_stall_a_sender()
    {
        var random = new Random(77);
        for (var run = 0; run < FuzzTests.Rounds / 50; run++)
        {
            var network = new SctpNetwork(run, new(Delay: 1_000, Loss: 0.02));
            SctpNetwork.End[] ends = [network.A, network.B];
            network.A.Association.Start(network.Now);
            for (var i = 0; i < 150; i++)
            {
                var from = random.Next(2);
                if (ends[from].State == SctpState.Established)
                    ends[from].Send((ushort)random.Next(2), new byte[random.Next(1, i % 2 == 0 ? 40 : 4_000)]);
                network.RunFor(random.Next(1_000));
                if (ends[from].Packets.TakeLast(5).ToList() is [_, ..] recent)
                    ends[1 - from].Receive(FuzzTests.Mutate(random, [.. recent[random.Next(recent.Count)]]));
            }

            Assert.True(network.Run(() => ends.All(end => end.Association.Sender?.IsIdle != false)), $"run {run}");
        }
    }

    private static byte[] Packet(uint tag, params byte[][] chunks) =>
        [.. Words((5_000 << 16) | 5_000, tag, 0), .. chunks.SelectMany(chunk => chunk)];

    private static byte[] Chunk(byte type, byte flags, params byte[] value) =>
        [
            type,
            flags,
            (byte)((4 + value.Length) >> 8),
            (byte)(4 + value.Length),
            .. value,
            .. new byte[-value.Length & 3],
        ];

    private static byte[] Words(params uint[] words) =>
        [.. words.SelectMany(word => BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(word)))];

    private static byte[] Data(uint offset, byte flags, ushort stream, ushort sequence, params byte[] payload) =>
        Chunk(ChunkType.Data, flags, [.. Words(TsnOfA + offset, ((uint)stream << 16) | sequence, 53), .. payload]);

    private void ToB(params byte[][] chunks) => B.Receive(Packet(TagOfB, chunks));

    private void AssertAlive()
    {
        _network.A.Send(SctpStream.Reliable, [42]);
        Assert.True(_network.Run(() => B.Reliable is [[42], ..], 5_000_000));
    }
}
