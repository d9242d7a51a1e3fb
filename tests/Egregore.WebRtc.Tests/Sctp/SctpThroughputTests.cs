using Egregore.WebRtc.Sctp;
using Xunit.Abstractions;

namespace Egregore.WebRtc.Tests.Sctp;

/// <summary>
/// Throughput in virtual time: it depends on the congestion control and the loss recovery only, not on the machine.
/// </summary>
public sealed class SctpThroughputTests(ITestOutputHelper output)
{
    private const long Second = 1_000_000;

    /// <returns>Bytes a second over ten seconds, after two to get going.</returns>
    private double Measure(int seed, LinkConditions conditions, Func<ICongestionControl> congestion)
    {
        (var network, var a, var b) = SctpHandshakeTests.Connect(seed, conditions, congestion: congestion);
        var message = new byte[16_384];
        b.KeepsMessages = false;
        bool Fill()
        {
            while (a.Association.BufferedAmount(0) < 12 << 20 && a.Send(0, message) == SctpSendResult.Queued) { }
            a.Flush();
            return false;
        }
        for (var i = 0; i < 40; i++)
        {
            Fill();
            network.RunFor(Second / 20);
        }
        var before = b.BytesReceived;
        var lostBefore = network.LostOnLink;
        var sentBefore = network.Sent;
        for (var i = 0; i < 200; i++)
        {
            Fill();
            network.RunFor(Second / 20);
        }
        var rate = (b.BytesReceived - before) / 10.0;
        var statistics = a.Association.Statistics;
        output.WriteLine(
            $"{conditions.Delay / 1000.0} ms one way, {conditions.Bandwidth / 1e6} MB/s, queue "
                + $"{conditions.QueueBytes / 1000} KB, loss {conditions.Loss:P0}: {rate / 1e6:F2} MB/s, "
                + $"lost {(double)(network.LostOnLink - lostBefore) / (network.Sent - sentBefore):P2}, again "
                + $"{statistics.ChunksRetransmitted}, timeouts {statistics.Timeouts}, "
                + $"window {a.Association.CongestionWindowBytes / 1000} KB, srtt "
                + $"{a.Association.RoundTripMicroseconds / 1000.0:F1} ms"
        );
        return rate;
    }

    [Theory]
    [InlineData(0.01, 8)]
    [InlineData(0.03, 8)]
    public void Random_loss_at_50_ms_does_not_slow_it_as_it_slows_Reno(double loss, double ratioMin)
    {
        var conditions = new LinkConditions
        {
            Delay = 25_000,
            Loss = loss,
            Bandwidth = 12_500_000,
            QueueBytes = 625_000,
        };
        var reno = Measure(1, conditions, () => new RenoCongestionControl());
        var ours = Measure(1, conditions, () => new BbrCongestionControl());
        Assert.True(ours > ratioMin * reno, $"{ours / reno:F1} times");
    }

    [Fact]
    public void Jitter_with_random_loss_is_not_taken_for_a_queue()
    {
        var conditions = new LinkConditions
        {
            Delay = 10_000,
            Jitter = 20_000,
            Loss = 0.02,
            Bandwidth = 5_000_000,
            QueueBytes = 100_000,
        };
        var rate = Measure(2, conditions, () => new BbrCongestionControl());
        Assert.True(rate > 0.8 * conditions.Bandwidth, $"{rate / conditions.Bandwidth:P0} of the link");
    }

    /// <param name="conditions">The path.</param>
    /// <param name="later">Steps of 50 ms by which the second flow begins later, 100 at most.</param>
    /// <param name="first">Controls the first flow.</param>
    /// <param name="second">Controls the second flow.</param>
    /// <returns>
    /// The first flow's share of what two flows over one bottleneck bring over twenty seconds after eight.
    /// </returns>
    private double Share(
        LinkConditions conditions,
        int later,
        Func<ICongestionControl> first,
        Func<ICongestionControl> second
    )
    {
        var network = new SctpNetwork(3, conditions);
        SctpEnd[] ends =
        [
            .. Enumerable
                .Range(0, 4)
                .Select(i => new SctpEnd(network, i, congestion: i < 2 ? first() : second()) { KeepsMessages = false }),
        ];
        foreach (var end in ends)
            end.Association.Start(network.Now);
        var before = new long[2];
        var message = new byte[16_384];
        for (var i = 0; i < 560; i++)
        {
            if (i == 160)
                before = [ends[1].BytesReceived, ends[3].BytesReceived];
            foreach (var end in i < later ? new[] { ends[0] } : [ends[0], ends[2]])
            {
                while (end.Association.BufferedAmount(0) < 4 << 20 && end.Send(0, message) == SctpSendResult.Queued) { }
                end.Flush();
            }
            network.RunFor(Second / 20);
        }
        double[] rates = [(ends[1].BytesReceived - before[0]) / 20.0, (ends[3].BytesReceived - before[1]) / 20.0];
        var share = rates[0] / (rates[0] + rates[1]);
        output.WriteLine(
            $"queue {conditions.QueueBytes / 1000} KB, {first().GetType().Name} and {later * 50} ms later "
                + $"{second().GetType().Name}: "
                + $"{rates[0] / 1e6:F2} and {rates[1] / 1e6:F2} MB/s, {share:P0}, lost "
                + $"{(double)network.LostOnLink / network.Sent:P2}"
        );
        return share;
    }

    /// <param name="bandwidth">Of the bottleneck, in bytes a second.</param>
    /// <param name="delay">One way, in microseconds.</param>
    /// <param name="queue">The bottleneck's, in bytes.</param>
    /// <param name="renoMin">
    /// What Reno gets at least. It halves its window at each loss, so a queue far below a round trip's worth leaves the
    /// link free for others.
    /// </param>
    [Theory]
    [InlineData(12_500_000, 25_000, 100_000, 0.03)]
    [InlineData(12_500_000, 25_000, 500_000, 0.2)]
    [InlineData(12_500_000, 25_000, 1_000_000, 0.2)]
    [InlineData(1_250_000, 50_000, 125_000, 0.2)]
    [InlineData(2_500_000, 10_000, 50_000, 0.2)]
    [InlineData(6_000_000, 5_000, 60_000, 0.2)]
    [Trait("Suite", "Full")]
    public void Two_flows_share_a_bottleneck_and_Reno_is_not_starved(
        long bandwidth,
        long delay,
        long queue,
        double renoMin
    )
    {
        var conditions = new LinkConditions
        {
            Delay = delay,
            Bandwidth = bandwidth,
            QueueBytes = queue,
        };
        foreach (var later in new[] { 0, 11, 37 })
        {
            Assert.InRange(
                Share(conditions, later, () => new BbrCongestionControl(), () => new BbrCongestionControl()),
                0.3,
                0.7
            );
            Assert.InRange(
                Share(conditions, later, () => new BbrCongestionControl(), () => new RenoCongestionControl()),
                0.1,
                1 - renoMin
            );
            Assert.InRange(
                Share(conditions, later, () => new RenoCongestionControl(), () => new BbrCongestionControl()),
                renoMin,
                0.9
            );
        }
    }

    [Theory]
    [InlineData(12_500_000, 25_000, 625_000)]
    [InlineData(12_500_000, 25_000, 100_000)]
    [InlineData(1_250_000, 50_000, 60_000)]
    [InlineData(125_000, 10_000, 30_000)]
    [InlineData(125_000_000, 1_000, 250_000)]
    [Trait("Suite", "Full")]
    public void A_link_is_filled_without_overflowing_its_queue_much(long bandwidth, long delay, long queue)
    {
        var conditions = new LinkConditions
        {
            Delay = delay,
            Bandwidth = bandwidth,
            QueueBytes = queue,
        };
        var rate = Measure(2, conditions, () => new BbrCongestionControl());
        Assert.True(rate > 0.8 * bandwidth, $"{rate / bandwidth:P0} of the link");
    }

    /// <summary>A few bytes, a pause, then more: the first rounds say nothing about the path.</summary>
    [Theory]
    [InlineData(100)]
    [InlineData(50_000)]
    public void A_small_beginning_does_not_hold_up_what_follows(long delay)
    {
        (var network, var a, var b) = SctpHandshakeTests.Connect(1, new LinkConditions { Delay = delay });
        a.Send(0, new byte[20]);
        a.Flush();
        network.RunFor(300_000);
        a.Send(1, new byte[30]);
        a.Flush();
        network.RunFor(90_000);
        a.Send(1, new byte[20_000]);
        a.Send(0, new byte[10]);
        a.Flush();
        var start = network.Now;
        Assert.True(network.Run(() => b.Messages.Count == 4, 60_000_000), $"{b.Messages.Count} of 4");
        Assert.InRange(network.Now - start, 0, (8 * delay) + 20_000);
    }
}
