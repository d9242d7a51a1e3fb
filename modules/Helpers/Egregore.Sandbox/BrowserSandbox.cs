using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Sandbox;

/// <summary>Runs a game's kernels in a browser that hosts a room, through modules/Hosts/web/kernels.ts.</summary>
[SupportedOSPlatform("browser")]
public static partial class BrowserSandbox
{
    private static readonly Dictionary<KernelHash, JSObject> Compiled = [];

    /// <summary>Runs a metered module in a new instance, on this thread. Failures are returned, not thrown.</summary>
    /// <exception cref="KernelRefusedException">The module does not compile.</exception>
    public static KernelRun Run(KernelManifest kernel, ReadOnlySpan<byte> metered, byte[] input)
    {
        try
        {
            if (!Compiled.TryGetValue(kernel.Hash, out var module))
                Compiled[kernel.Hash] = module = Compile(metered.ToArray());
            using var run = Call(module, input, kernel.FuelMax, kernel.OutputBytesMax);
            return new(
                (WorkFault)run.GetPropertyAsInt32("fault"),
                run.GetPropertyAsByteArray("output")!,
                (ulong)run.GetPropertyAsDouble("fuel"),
                run.GetPropertyAsString("text")
            );
        }
        catch (JSException e)
        {
            throw new KernelRefusedException($"the kernel {kernel.Name} does not compile: {e.Message}", e);
        }
    }

    [JSImport("taskCompile", "kernels")]
    private static partial JSObject Compile(byte[] metered);

    [JSImport("taskRun", "kernels")]
    private static partial JSObject Call(JSObject module, byte[] input, double fuelMax, int outputBytesMax);
}
