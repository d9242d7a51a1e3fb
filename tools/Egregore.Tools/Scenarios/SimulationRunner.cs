namespace Egregore.Scenarios;

/// <summary>
/// Runs one scenario on the production server core and client cores, and compares its metrics with the targets.
/// </summary>
/// <remarks>
/// Single-threaded and deterministic: the settings are all that a run depends on. Several runs may go on side by side,
/// each in its own thread.
/// </remarks>
public static class SimulationRunner
{
    /// <summary>Deliveries that must happen.</summary>
    public const double DeliveredMin = 0.999;

    /// <summary>
    /// 99th percentile from publishing to delivery, milliseconds, for up to 100 peers over paths of at most 40 ms
    /// without loss.
    /// </summary>
    public const double P99MaxMs = 250;

    /// <summary>
    /// The same where up to 2 % are lost. A retransmission delays a link's later messages by 200 ms.
    /// </summary>
    public const double P99WithLossMaxMs = 350;

    /// <summary>The mean copies of a message at a peer. Flooding brings at most one for each link.</summary>
    public const int CopiesMax = 12;

    /// <summary>From the end of a partition until all replicas are equal, seconds.</summary>
    public const double HealMaxS = 5;

    /// <summary>Latency through the server by latency from peer to peer, near peers.</summary>
    public const double RatioMin = 1.8;

    /// <summary>Runs it.</summary>
    /// <param name="settings">All that the run depends on.</param>
    /// <param name="cancel">Checked each simulated half second.</param>
    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    public static SimulationReport Run(SimulationSettings settings, CancellationToken cancel = default)
    {
        var wrong = settings.Check();
        if (wrong.Length > 0)
            throw new ArgumentException(wrong, nameof(settings));
        var run = new ScenarioRun(settings, cancel);
        return settings.Scenario switch
        {
            Scenario.Gossip or Scenario.Churn => run.Gossip(),
            Scenario.Partition => run.Partition(),
            _ => run.Latency(),
        };
    }
}
