namespace Egregore.Tools.Scenarios.Work;

/// <summary>
/// Runs the production work coordinator with virtual helpers that are slow, distant, offline or dishonest. The settings
/// fully determine the run.
/// </summary>
/// <remarks>Single-threaded and deterministic. Several runs may execute in parallel, each on its own thread.</remarks>
public static class WorkSimulation
{
    /// <summary>The limit of extra runs per task in the steady phase.</summary>
    public const double RedundantMax = 0.15;

    /// <summary>The least share of frames that are complete by their deadline in the steady phase.</summary>
    public const double FramesInTimeMin = 0.99;

    /// <summary>The limit of a helper's load in a cascade, divided by its fair share.</summary>
    public const double SpikeShareMax = 1.5;

    /// <summary>The longest time from a wrong provisional result to its rollback.</summary>
    public const double RollbackMaxMs = 1_000;

    /// <summary>Runs the simulation.</summary>
    /// <param name="settings">The settings of the run.</param>
    /// <param name="cancel">Checked each simulated second.</param>
    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    public static WorkReport Run(WorkSettings settings, CancellationToken cancel = default)
    {
        var problem = settings.Check();
        if (problem.Length > 0)
            throw new ArgumentException(problem, nameof(settings));
        return new WorkRun(settings, cancel).Run();
    }

    /// <summary>
    /// Repeatedly simulates one frame of a cascade with a given number of helpers, using measured kernel times.
    /// </summary>
    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    public static CascadeReport Cascade(CascadeSettings settings)
    {
        var problem = settings.Check();
        if (problem.Length > 0)
            throw new ArgumentException(problem, nameof(settings));
        return new CascadeRun(settings).Run();
    }
}
