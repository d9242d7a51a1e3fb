using System.ComponentModel.DataAnnotations;
using Egregore.Sandbox;
using Egregore.Tasks.Work;

namespace Egregore.Helpers;

/// <summary>
/// Helpers: idle machines that compute the server's tasks. The server computes a task if no helper is in time.
/// </summary>
public sealed record HelpersOptions
{
    /// <summary>Whether helpers may connect. If not, the server computes all tasks.</summary>
    public bool Enabled { get; init; } = true;

    /// <summary>Scheduling, verification and budgets of tasks.</summary>
    /// <remarks>At least two local runs, so that an urgent task does not wait behind an audit.</remarks>
    public WorkOptions Coordinator { get; init; } =
        new() { LocalRunsMax = Math.Clamp(Environment.ProcessorCount / 2, 2, 8) };

    /// <summary>The limits of kernels that run on the server.</summary>
    public SandboxOptions Sandbox { get; init; } = new();

    /// <summary>The rate limit for one helper's messages. Raise it for large workers with small tasks.</summary>
    [Range(1, 1_000_000)]
    public int MessagesPerSecond { get; init; } = 2_000;

    /// <summary>The limit of helpers' concurrent connections.</summary>
    [Range(1, ushort.MaxValue)]
    public int ConnectionsMax { get; init; } = 16_384;

    /// <summary>The limit of helpers' concurrent connections from one IP address.</summary>
    [Range(1, ushort.MaxValue)]
    public int ConnectionsPerAddressMax { get; init; } = 256;
}
