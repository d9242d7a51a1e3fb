using Egregore.Protocol;

namespace Egregore.Sandbox;

/// <summary>The result of one run of a kernel.</summary>
/// <param name="Fault">Why the run failed, or <see cref="WorkFault.None"/>.</param>
/// <param name="Output">The output; empty after a fault.</param>
/// <param name="Fuel">The fuel used, at most the limit.</param>
/// <param name="Text">A one-line description of the fault, or null.</param>
public readonly record struct KernelRun(WorkFault Fault, byte[] Output, ulong Fuel, string? Text)
{
    /// <summary>The code with which the kernel refused its input, or 0.</summary>
    public long RefusalCode { get; init; }

    /// <summary>A run that has succeeded.</summary>
    public static KernelRun Of((byte[] Output, ulong Fuel) run) => new(WorkFault.None, run.Output, run.Fuel, null);
}
