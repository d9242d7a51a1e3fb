using System.Runtime.InteropServices.JavaScript;

namespace Egregore.Tab.Interop;

/// <summary>web/src/edge/kernel.ts: runs kernels in the tab's own thread.</summary>
internal static partial class Kernels
{
    /// <summary>Compiles a metered module, and returns its number.</summary>
    [JSImport("kernelLoad", Program.ImportModule)]
    public static partial int Load(byte[] kernel);

    /// <summary>Returns the kernel's output, or null if it has failed.</summary>
    [JSImport("kernelRun", Program.ImportModule)]
    public static partial byte[]? Run(int kernel, byte[] input, int fuelMax, int outputBytesMax);
}
