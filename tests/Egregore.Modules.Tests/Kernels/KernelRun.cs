using Egregore.Sandbox;
using Egregore.Sandbox.Wasm;
using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Kernels.Tests;

/// <summary>What a run ended with.</summary>
/// <param name="Code">0, or what a refusal says.</param>
/// <param name="Output">The answer; empty where there is none.</param>
/// <param name="Fuel">Fuel used.</param>
/// <param name="Trap">Why there is neither, or null.</param>
internal sealed record KernelRun(long Code, byte[] Output, long Fuel, WorkFault? Trap)
{
    private const long Plenty = 1L << 60;

    private static readonly KernelSandbox Sandbox = new(null, TimeProvider.System);

    /// <summary>Pages that a kernel's module lets its memory have.</summary>
    public static uint? MemoryPagesMax(string name) => new WasmModule(KernelModules.Get(name).Span).Memories[0].Maximum;

    /// <summary>Runs a standard kernel as a host does: a new instance, the task's bytes where <c>alloc</c>
    /// says.</summary>
    public static KernelRun Of(string name, ReadOnlySpan<byte> task, long fuel = Plenty) =>
        Of(KernelModules.HashOf(name), KernelModules.Get(name).Span, task, fuel);

    /// <summary>The same with any metered module.</summary>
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
