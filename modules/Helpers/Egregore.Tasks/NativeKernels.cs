using System.Runtime.CompilerServices;
using Egregore.Sandbox;

namespace Egregore.Tasks;

/// <summary>The sandbox that all tests and local rooms of a process share, so that each kernel compiles once.</summary>
internal static class NativeKernels
{
#pragma warning disable RS0030 // Its clock only stops a kernel that hangs.
    private static readonly KernelSandbox Sandbox = new(null, TimeProvider.System);
#pragma warning restore RS0030

    // Inlining it would load Wasmtime, which a browser lacks.
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static KernelRun Run(Kernel kernel, ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input)
    {
        var manifest = kernel.Manifest;
        Sandbox.Load(manifest.Hash, kernel.Module.Span);
        return Sandbox.Run(manifest.Hash, shared, input, manifest.FuelMax, manifest.OutputBytesMax);
    }
}
