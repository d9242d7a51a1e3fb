namespace Egregore.Tools.Scenarios;

/// <summary>
/// Runs one scenario on the production server core and client cores, and compares its metrics with the targets.
/// </summary>
/// <remarks>
/// Single-threaded and deterministic: the settings are all that a run depends on. Several runs may execute in parallel,
/// each on its own thread.
/// </remarks>
public static class SimulationRunner
{
    /// <summary>The minimum share of expected deliveries that must happen.</summary>
    public const double DeliveredMin = 0.999;

    /// <summary>
    /// The limit on the 99th percentile of delivery time, in milliseconds, for up to 100 peers over lossless paths of
    /// at most 40 ms.
    /// </summary>
    public const double P99MaxMs = 250;

    /// <summary>
    /// The same limit with up to 2 % packet loss. A retransmission delays a link's later messages by 200 ms.
    /// </summary>
    public const double P99WithLossMaxMs = 350;

    /// <summary>The limit on the mean copies of a message per peer. Flooding delivers at most one per link.</summary>
    public const int CopiesMax = 12;

    /// <summary>The time limit from the end of a partition until all replicas are equal, in seconds.</summary>
    public const double HealMaxS = 5;

    /// <summary>The minimum ratio of latency through the server to direct latency, for nearby peers.</summary>
    public const double RatioMin = 1.8;

    /// <summary>Runs the scenario.</summary>
    /// <param name="settings">The settings, which fully determine the run.</param>
    /// <param name="cancel">Checked each simulated half second.</param>
    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    public static SimulationReport Run(SimulationSettings settings, CancellationToken cancel = default)
    {
        var problem = settings.Check();
        if (problem.Length > 0)
            throw new ArgumentException(problem, nameof(settings));
        var run = new ScenarioRun(settings, cancel);
        return settings.Scenario switch
        {
            Scenario.Gossip or Scenario.Churn => run.Gossip(),
            Scenario.Partition => run.Partition(),
            _ => run.Latency(),
        };
    }
}
