using System.ComponentModel.DataAnnotations;
using Egregore.Sandbox;
using Egregore.Work;
using static Egregore.Authority.OptionBounds;

namespace Egregore.Helpers;

/// <summary>
/// Helpers: idle machines that compute the server's tasks. The server computes a task if no helper is in time.
/// </summary>
public sealed record HelpersOptions : IValidatableObject
{
    /// <summary>Whether helpers may connect. If not, the server computes all tasks.</summary>
    public bool Enabled { get; init; } = true;

    /// <summary>Scheduling and verification of tasks.</summary>
    /// <remarks>At least two local runs, so that an urgent task does not wait behind an audit.</remarks>
    public WorkOptions Coordinator { get; init; } =
        new() { LocalFuelPerUs = 2_000, LocalRunsMax = Math.Clamp(Environment.ProcessorCount / 2, 2, 8) };

    /// <summary>The limits of kernels that run on the server.</summary>
    public SandboxOptions Sandbox { get; init; } = new();

    /// <summary>The size limit of a helper's message, which holds one task's output, in bytes.</summary>
    [Range(1_024, 16_777_216)]
    public int MessageBytesMax { get; init; } = 1_048_576;

    /// <summary>The rate limit for one helper's messages. It allows bursts of two seconds' worth.</summary>
    [Range(1, 1_000_000)]
    public int MessagesPerSecond { get; init; } = 2_000;

    /// <summary>The rate limit for one helper's incoming bytes. It allows bursts of four seconds' worth.</summary>
    [Range(1_024, 1_000_000_000)]
    public int BytesPerSecond { get; init; } = 16_777_216;

    /// <summary>The limit of helpers' concurrent connections.</summary>
    [Range(1, ushort.MaxValue)]
    public int ConnectionsMax { get; init; } = 16_384;

    /// <summary>The limit of helpers' concurrent connections from one IP address.</summary>
    [Range(1, ushort.MaxValue)]
    public int ConnectionsPerAddressMax { get; init; } = 256;

    /// <summary>
    /// How many receipts for paid work are signed per second. The others are sent unsigned, but still count in the
    /// ledger.
    /// </summary>
    [Range(0, 100_000)]
    public int ReceiptsSignedPerSecond { get; init; } = 500;

    /// <summary>
    /// The interval at which helpers' reputations, bans and balances are stored, in seconds. A crash loses newer
    /// changes.
    /// </summary>
    [Range(1, 3_600)]
    public int KeepEverySeconds { get; init; } = 2;

    /// <summary>With payments: the interval at which earnings are stored and receipts sent, in milliseconds.</summary>
    [Range(10, 10_000)]
    public int EarningsBatchMs { get; init; } = 500;

    /// <summary>With payments: the limit of receipts that wait for their batch. More are paid, but not sent.</summary>
    [Range(0, 10_000_000)]
    public int ReceiptsWaitingMax { get; init; } = 65_536;

    /// <summary>How long a blast of the dashboard's demonstration lasts, in seconds.</summary>
    [Range(0, 50)]
    public int BlastSeconds { get; init; } = 25;

    /// <summary>
    /// The cost of one server core for an hour, in millionths of a credit. The dashboard compares the helpers' pay with
    /// it. At the default price, a core that runs 6,000 fuel per microsecond earns about 21,600 credits an hour.
    /// </summary>
    [Range(0, double.MaxValue)]
    public long CoreHourCost { get; init; } = 40_000_000_000;

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        // Each local run has a thread.
        if (Coordinator.LocalRunsMax > 64)
            yield return Invalid(Coordinator.LocalRunsMax, "0 to 64 on a server", "Coordinator:LocalRunsMax");
    }
}
