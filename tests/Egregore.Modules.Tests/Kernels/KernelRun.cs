using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Sandbox.Wasm;

namespace Egregore.Kernels.Tests;

/// <summary>The result of a kernel run.</summary>
/// <param name="Code">0, or the kernel's error code.</param>
/// <param name="Output">The output; empty if there is none.</param>
/// <param name="Fuel">Fuel used.</param>
/// <param name="Trap">The trap's message, or null if the run did not trap.</param>
internal sealed record KernelRun(long Code, byte[] Output, long Fuel, WorkFault? Trap)
{
    private const long Plenty = 1L << 60;

    private static readonly KernelSandbox Sandbox = new(null, TimeProvider.System);

    /// <summary>The maximum memory size that a kernel's module declares, in pages.</summary>
    public static uint? MemoryPagesMax(string name) => new WasmModule(KernelModules.Get(name).Span).Memories[0].Maximum;

    /// <summary>
    /// Runs a standard kernel as a host does: in a new instance, with the task at the address that <c>alloc</c>
    /// returns.
    /// </summary>
    public static KernelRun Of(string name, ReadOnlySpan<byte> task, long fuel = Plenty) =>
        Of(KernelModules.HashOf(name), KernelModules.Get(name).Span, task, fuel);

    /// <summary>Runs any metered module in the same way.</summary>
    public static KernelRun Of(
        KernelHash kernel,
        ReadOnlySpan<byte> metered,
        ReadOnlySpan<byte> task,
        long fuel = Plenty
    )
    {
        Sandbox.Load(kernel, metered);
        var run = Sandbox.Run(kernel, [], task, (ulong)fuel, int.MaxValue);
        return new KernelRun(
            run.RefusalCode,
            run.Output,
            (long)run.Fuel,
            run.Fault == WorkFault.None || run.RefusalCode != 0 ? null : run.Fault
        );
    }
}
