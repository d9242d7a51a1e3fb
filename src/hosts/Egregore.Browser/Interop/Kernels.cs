using System.Runtime.InteropServices.JavaScript;

namespace Egregore.Browser.Interop;

/// <summary>web/src/edge/kernel.ts: runs kernels in the tab's own thread.</summary>
public static partial class Kernels
{
    /// <summary>Compiles a metered module; its number.</summary>
    [JSImport("kernelLoad", Edge.Module)]
    public static partial int Load(byte[] kernel);

    /// <summary>Its answer; null: it failed.</summary>
    [JSImport("kernelRun", Edge.Module)]
    public static partial byte[]? Run(int kernel, byte[] input, int fuelMax, int outputBytesMax);
}
