using Egregore.Server.Core.Loop;

namespace Egregore.Testing;

/// <summary>One direction of a connection or of a direct link.</summary>
internal sealed class VirtualChannel(VirtualClock clock, SeededRandom random, bool isToServer = false)
{
    // TCP's and SCTP's minimum retransmission timeout, as Linux and browsers set it.
    private const double RetransmitMsMin = 200;

    private long _lastUs;
    private long _busyUntilUs;
    private long _drainedUs;

    /// <summary>Delivers in order and without loss. Returns the number of transmissions.</summary>
    public int SendReliable(TestNetwork network, Action arrive, long bytes = 0)
    {
        var (delayMs, transmissions) = (DelayMs(network, bytes), 1);
        for (; IsLost(network); transmissions++)
            delayMs += Math.Max(RetransmitMsMin, 2 * network.LatencyMs);
        _lastUs = Math.Max(_lastUs, clock.NowUs + (long)(delayMs * 1_000));
        clock.At(_lastUs, arrive);
        return transmissions;
    }

    /// <summary>Delivers in any order, or not at all.</summary>
    public void SendUnreliable(TestNetwork network, Action arrive, long bytes = 0)
    {
        if (!IsLost(network))
            clock.After(DelayMs(network, bytes), arrive);
    }

    /// <param name="network">The player's.</param>
    /// <param name="bytes">The IP bytes of a packet from or to the server; 0 for any other.</param>
    private double DelayMs(TestNetwork network, long bytes)
    {
        var kilobits =
            bytes == 0 ? 0
            : isToServer ? network.UpKilobitsPerSecond
            : network.DownKilobitsPerSecond;
        _busyUntilUs = kilobits == 0 ? 0 : Math.Max(_busyUntilUs, clock.NowUs) + (long)(bytes * 8_000 / kilobits);
        var queuedMs = Math.Max(0, _busyUntilUs - clock.NowUs) / 1_000.0;
        return queuedMs + LastMilesMs(network) + network.LatencyMs + (network.JitterMs * random.NextDouble());
    }

    /// <summary>The wait in the queues of <see cref="TestLines"/>, in which no packet overtakes another.</summary>
    private double LastMilesMs(TestNetwork network)
    {
        if (network.Line is not { } line)
            return 0;
        var queueMs = line.QueueMs(clock.NowUs) + (network.OtherLine?.QueueMs(clock.NowUs) ?? 0);
        _drainedUs = Math.Max(_drainedUs + 1, clock.NowUs + (long)(queueMs * 1_000));
        return (_drainedUs - clock.NowUs) / 1_000.0;
    }

    private bool IsLost(TestNetwork network) => network.Loss > 0 && random.NextDouble() < network.Loss;
}
