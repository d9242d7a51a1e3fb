using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;

namespace Egregore.Browser.Interop;

/// <summary>web/src/interop/kernel.ts: runs kernels in the tab's own thread.</summary>
[SupportedOSPlatform("browser")]
internal static partial class Kernels
{
    /// <summary>Compiles a metered module, and returns its number.</summary>
    [JSImport("kernelLoad", JsImports.Module)]
    public static partial int Load(byte[] kernel);

    /// <summary>Returns the kernel's output, or null if it has failed.</summary>
    [JSImport("kernelRun", JsImports.Module)]
    public static partial byte[]? Run(int kernel, byte[] input, int fuelMax, int outputBytesMax);

    /// <summary>See <see cref="Modules.ResidentKernels.OpenInBrowser"/>.</summary>
    public static Modules.ResidentKernel? OpenResident(string path) =>
        Open(path) is >= 0 and var kernel ? (input, output, fuel) => Call(kernel, input, output, fuel) : null;

    [JSImport("kernelOpen", JsImports.Module)]
    private static partial int Open(string path);

    [JSImport("kernelCall", JsImports.Module)]
    private static partial int Call(
        int kernel,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> input,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> output,
        int fuel
    );
}
