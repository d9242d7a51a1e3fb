using Egregore.Server.Core.Loop;
using Egregore.Testing;

namespace Egregore.Tools.Scenarios.Tests;

/// <summary>The model behind <see cref="TestLines"/>.</summary>
public sealed class TestLinesTests
{
    [Theory]
    [InlineData(TestLines.Good, 14, 24, 0.002)]
    [InlineData(TestLines.Rough, 19.5, 34, 0.015)]
    [InlineData(TestLines.Overseas, 69, 29, 0.015)]
    public void Lines_have_the_documented_means(TestLines kind, double serverMs, double directMs, double loss)
    {
        var lines = Enumerable.Range(0, 2_000).Select(seed => new VirtualLine(kind, (ulong)seed)).ToArray();
        var paths = lines.Zip(lines[1..], (one, other) => one.To(other)).OfType<TestNetwork>().ToArray();

        Assert.Equal(serverMs, lines.Average(line => line.ToServer.LatencyMs), tolerance: 1);
        Assert.Equal(directMs, paths.Average(path => path.LatencyMs), tolerance: 1.5);
        Assert.Equal(2 * loss, paths.Average(path => path.Loss), tolerance: loss / 10);
        Assert.Equal(0.85, (double)paths.Length / lines.Length, tolerance: 0.03);
        Assert.All(lines, line => Assert.Equal(line.To(lines[0])?.LatencyMs, lines[0].To(line)?.LatencyMs));
    }

    [Fact]
    public void Jitter_does_not_depend_on_the_traffic()
    {
        var (busy, quiet) = (new VirtualLine(TestLines.Rough, 1), new VirtualLine(TestLines.Rough, 1));
        for (var ms = 0L; ms < 600_000; ms += 3)
        {
            var queueMs = busy.QueueMs(ms * 1_000);
            if (ms % 333 == 0)
                Assert.Equal(queueMs, quiet.QueueMs(ms * 1_000));
        }
    }

    [Fact]
    public void A_link_stalls_with_either_line_and_keeps_the_order()
    {
        var clock = new VirtualClock();
        var channel = new VirtualChannel(clock, new SeededRandom(1));
        var path = new VirtualLine(TestLines.Rough, 1).To(new VirtualLine(TestLines.Rough, 2))!;
        var arrived = new List<(long SentMs, long AtMs)>();
        while (clock.NowUs < 600_000_000)
        {
            var sentMs = clock.NowMs;
            channel.SendUnreliable(path, () => arrived.Add((sentMs, clock.NowMs)));
            clock.Run(clock.NowUs + 5_000);
        }

        Assert.Equal(arrived.Order(), arrived);
        // Each of the two lines has a spike every 30 seconds.
        Assert.InRange(arrived.Zip(arrived.Skip(1)).Count(two => two.Second.AtMs - two.First.AtMs > 60), 25, 55);
    }

    [Fact]
    public void The_seed_and_the_order_of_joining_choose_each_line()
    {
        Assert.Equal(Latencies(seed: 1, links: true), Latencies(seed: 1, links: false));
        Assert.NotEqual(Latencies(seed: 1, links: true), Latencies(seed: 2, links: true));

        static double[] Latencies(ulong seed, bool links)
        {
            var options = new TestWorldOptions
            {
                Lines = TestLines.Overseas,
                Server = new() { DirectLinks = links },
            };
            var world = new TestWorld<CoinRush>(seed, options);
            var ada = world.Join("Ada");
            Assert.InRange(ada.ClientCore.ServerRttMs, 120, 1_000);
            Assert.Equal(ada.Network, ada.Reload().Network);
            return [.. Enumerable.Range(0, 3).Select(i => world.Join($"Bob{i}").Network.LatencyMs)];
        }
    }
}
