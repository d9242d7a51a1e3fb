using Egregore.Modules;

namespace Egregore.Helpers.Lend;

/// <summary>How much of this machine its owner lends.</summary>
internal sealed record LendOptions
{
    /// <summary>The number of worker processes, 1 to 64.</summary>
    public int Cores { get; init; } = 1;

    /// <summary>The resident memory above which a worker is restarted.</summary>
    public long WorkerBytes { get; init; } = 1L << 30;

    /// <summary>The kernels of the game on this machine. They run in this process.</summary>
    public IReadOnlyList<IGameKernel> GameKernels { get; init; } = [];

    /// <summary>Each worker's duty cycle, 0.1 to 1.</summary>
    public double Share { get; init; } = 1;
}
