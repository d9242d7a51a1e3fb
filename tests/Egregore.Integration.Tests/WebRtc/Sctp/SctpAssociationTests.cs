using Egregore.WebRtc.Sctp;
using Xunit.Abstractions;
using static Egregore.WebRtc.Sctp.SctpStream;

namespace Egregore.WebRtc.Tests.Sctp;

/// <summary>The guarantees of the two streams, on networks that lose, duplicate, delay and reorder packets.</summary>
public sealed class SctpAssociationTests(ITestOutputHelper output)
{
    private static readonly LinkConditions[] Networks =
    [
        new(),
        new(Delay: 25_000, Loss: 0.01, Jitter: 3_000),
        new(Delay: 25_000, Loss: 0.03, Jitter: 20_000, Duplication: 0.02),
        new(Delay: 1_000, Loss: 0.2),
        new(Delay: 5_000) { Bandwidth = 500_000, QueueBytes = 20_000 },
    ];

    [Fact]
    public void Handshakes_that_cross_and_lose_packets_become_one_association()
    {
        for (var seed = 1; seed <= 200; seed++)
        {
            var network = new SctpNetwork(seed, new(Delay: 5_000, Loss: 0.2, Jitter: 20_000, Duplication: 0.2));
            network.Connect(bothStart: seed % 3 != 0);
            network.A.Send(Reliable, [1]);
            network.B.Send(Reliable, [2]);

            Assert.True(network.Run(() => network.A.Reliable.Count + network.B.Reliable.Count == 2), $"seed {seed}");
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Reliable_messages_all_arrive_in_order_and_unreliable_ones_at_most_once_and_intact(int conditions)
    {
        for (var seed = 1; seed <= 6; seed++)
        {
            var (network, random) = (new SctpNetwork(seed, Networks[conditions]).Connect(), new Random(seed));
            SctpNetwork.End[] ends = [network.A, network.B];
            List<(int From, ushort Stream, byte[] Bytes)> sent = [];
            for (var i = 0; i < 300; i++)
            {
                var (from, stream) = (random.Next(2), (ushort)random.Next(2));
                var size = i == 100 ? 262_140 : random.Next(random.Next(10) == 0 ? 30_000 : 1_500);
                sent.Add((from, stream, [.. BitConverter.GetBytes(i), .. Peers.RandomBytes(size)]));
                ends[from].Send(stream, sent[i].Bytes);
                network.RunFor(random.Next(10_000));
            }

            Assert.True(network.Run(() => ends.All(end => end.Sender.IsIdle)), $"seed {seed}");
            network.RunFor(3_000_000);

            for (var from = 0; from < 2; from++)
            {
                var (to, own) = (ends[1 - from], sent.Index().Where(one => one.Item.From == from).ToList());
                var numbers = to.Unreliable.ConvertAll(bytes => BitConverter.ToInt32(bytes));
                Assert.Equal(
                    own.Where(one => one.Item.Stream == Reliable).Select(one => one.Index),
                    to.Reliable.Select(bytes => BitConverter.ToInt32(bytes))
                );
                Assert.Equal(numbers.Distinct(), numbers);
                Assert.All(to.Reliable.Concat(to.Unreliable), bytes =>
                    Assert.True(bytes.SequenceEqual(sent[BitConverter.ToInt32(bytes)].Bytes))
                );
                Assert.True(conditions != 0 || own.Count == to.Reliable.Count + numbers.Count);
                Assert.Equal(0, ends[from].Sender.InFlightBytes);
            }
        }
    }

    [Theory]
    [InlineData(50, 0)]
    [InlineData(10_000, 0)]
    [InlineData(50_000, 0)]
    [InlineData(10_000, 5_000)]
    [InlineData(50_000, 50_000)]
    public void Only_the_unreliable_messages_that_the_network_lost_are_missing_and_none_is_repeated(
        long delay,
        long interval
    )
    {
        var network = new SctpNetwork(1, new(delay, Loss: 0.03)).Connect();
        for (var i = 0; i < 1_000; i++)
        {
            network.A.Send(Unreliable, new byte[700]);
            network.RunFor(interval);
        }

        Assert.True(network.Run(() => network.A.Sender.IsIdle, 20_000_000));

        Assert.InRange(network.B.Unreliable.Count, 920, 1_000);
        Assert.Equal(1_000, network.A.Packets.Count(packet => packet.Length > 700));
        Assert.InRange(network.A.Packets.Count, 1_000, 1_100);
    }

    [Theory]
    [InlineData(Reliable, Unreliable)]
    [InlineData(Unreliable, Reliable)]
    public void A_small_message_does_not_wait_for_a_lost_one_of_the_other_stream(ushort lost, ushort next)
    {
        var network = new SctpNetwork().Connect();
        network.Filter = (_, _) => false;
        network.A.Send(lost, [1]);
        network.Filter = null;

        network.A.Send(next, [2]);
        network.RunFor(11_000);

        Assert.Equal([2], Assert.Single(next == Reliable ? network.B.Reliable : network.B.Unreliable));
    }

    [Fact]
    public void An_unreliable_message_overtakes_a_backlog_of_reliable_ones()
    {
        var network = new SctpNetwork().Connect();
        for (var i = 0; i < 1_000; i++)
            network.A.Send(Reliable, new byte[1_000]);

        network.A.Send(Unreliable, [1]);

        Assert.True(network.Run(() => network.B.Unreliable.Count == 1, 40_000));
    }

    [Fact]
    public void Acknowledgements_travel_with_steady_small_messages()
    {
        var network = new SctpNetwork().Connect();
        network.RunFor(100_000);
        network.A.Packets.Clear();
        for (var i = 0; i < 100; i++)
        {
            network.A.Send(Unreliable, new byte[100]);
            network.B.Send(Unreliable, new byte[100]);
            network.RunFor(50_000);
        }

        Assert.Equal(100, network.A.Packets.Count);
    }

    [Fact]
    public void Sequence_numbers_wrap_around_and_an_outage_of_ten_seconds_loses_nothing()
    {
        const int Messages = 70_000;
        var network = new SctpNetwork(9, new(Delay: 2_000, Loss: 0.01, Jitter: 500)).Connect();
        for (var i = 0; i < Messages; i++)
            network.A.Send(Reliable, BitConverter.GetBytes(i));
        network.RunFor(30_000);
        network.Filter = (_, _) => false;
        network.RunFor(10_000_000);
        network.Filter = null;

        Assert.True(network.Run(() => network.B.Reliable.Count == Messages, 30_000_000));

        Assert.Equal(Enumerable.Range(0, Messages), network.B.Reliable.Select(bytes => BitConverter.ToInt32(bytes)));
    }

    [Theory]
    [InlineData(1_250_000, 0, 1_000_000)]
    [InlineData(125_000, 0, 100_000)]
    [InlineData(1_250_000, 0.01, 150_000)]
    public void A_link_of_50_ms_is_filled_as_far_as_its_loss_allows(long bandwidth, double loss, int bytesPerSecondMin)
    {
        var conditions = new LinkConditions(25_000, loss) { Bandwidth = bandwidth, QueueBytes = bandwidth / 20 };
        var network = new SctpNetwork(1, conditions).Connect();
        for (var i = 0; i < 1_000; i++)
            network.A.Send(Reliable, new byte[16_000]);

        network.RunFor(10_000_000);

        var rate = network.B.Reliable.Count * 1_600;
        output.WriteLine($"{rate} bytes per second");
        Assert.InRange(rate, bytesPerSecondMin, bandwidth);
    }

    [Fact]
    public void No_more_is_in_flight_than_a_browsers_socket_buffer_holds()
    {
        var (network, inFlightMax) = (new SctpNetwork().Connect(), 0);
        for (var i = 0; i < 10; i++)
            network.A.Send(Reliable, new byte[200_000]);

        network.Run(() =>
        {
            inFlightMax = Math.Max(inFlightMax, network.A.Sender.InFlightBytes);
            return network.A.Sender.IsIdle;
        });

        Assert.InRange(inFlightMax, 60 * 1_160, 65 * 1_160);
    }

    [Fact]
    public void A_lost_forward_tsn_is_repeated_before_the_next_timeout()
    {
        var (network, forwards) = (new SctpNetwork().Connect(), 0);
        network.Filter = (_, packet) => packet.Length < 1_000 && (packet[12] != ChunkType.ForwardTsn || forwards++ > 0);
        foreach (var size in new[] { 1_000, 1, 1, 1 })
            network.A.Send(Unreliable, new byte[size]);

        Assert.True(network.Run(() => network.A.Sender.IsIdle, 100_000));
    }

    [Fact]
    public void The_send_queue_is_bounded()
    {
        var network = new SctpNetwork().Connect();

        Assert.True(network.A.Sender.TryEnqueue(Reliable, new byte[SctpSender.QueuedBytesMax]));
        Assert.False(network.A.Sender.TryEnqueue(Unreliable, [1]));
        Assert.Equal(262_144, Enumerable.Range(0, 300_000).Count(_ => network.B.Sender.TryEnqueue(Reliable, [1])));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_silent_peer_times_out(bool wasConnected)
    {
        var network = new SctpNetwork();
        if (wasConnected)
            network.Connect().A.Send(Reliable, [1]);
        network.Filter = (_, _) => false;
        network.A.Association.Start(network.Now);

        network.RunFor(120_000_000);

        Assert.Equal(
            (SctpState.PeerUnreachable, long.MaxValue),
            (network.A.State, network.A.Association.NextDeadlineUs)
        );
    }

    [Fact]
    public void A_peer_that_acknowledges_everything_but_one_chunk_times_out()
    {
        var network = new SctpNetwork().Connect();
        network.Filter = (_, packet) => packet.Length < 1_000;
        network.A.Send(Reliable, new byte[1_000]);

        for (var i = 0; i < 120 && !network.A.Association.HasEnded; i++, network.RunFor(1_000_000))
            network.A.Send(Unreliable, [1]);

        Assert.Equal(SctpState.PeerUnreachable, network.A.State);
    }
}
