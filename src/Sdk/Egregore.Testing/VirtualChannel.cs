namespace Egregore.Testing;

/// <summary>One direction of a connection or of a direct link.</summary>
internal sealed class VirtualChannel(VirtualClock clock, SeededRandom random)
{
    // TCP's and SCTP's minimum retransmission timeout, as Linux and browsers set it.
    private const double RetransmitMsMin = 200;

    private long _lastUs;

    /// <summary>Delivers in order and without loss. Returns the number of transmissions.</summary>
    public int SendReliable(TestNetwork network, Action arrive)
    {
        var (delayMs, transmissions) = (DelayMs(network), 1);
        for (; IsLost(network); transmissions++)
            delayMs += Math.Max(RetransmitMsMin, 2 * network.LatencyMs);
        _lastUs = Math.Max(_lastUs, clock.NowUs + (long)(delayMs * 1_000));
        clock.At(_lastUs, arrive);
        return transmissions;
    }

    /// <summary>Delivers in any order, or not at all.</summary>
    public void SendUnreliable(TestNetwork network, Action arrive)
    {
        if (!IsLost(network))
            clock.After(DelayMs(network), arrive);
    }

    private double DelayMs(TestNetwork network) => network.LatencyMs + (network.JitterMs * random.NextDouble());

    private bool IsLost(TestNetwork network) => network.Loss > 0 && random.NextDouble() < network.Loss;
}
