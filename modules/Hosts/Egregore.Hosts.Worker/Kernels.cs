using System.Runtime.InteropServices.JavaScript;
using Egregore.Modules;

namespace Egregore.Hosts.Worker;

/// <summary>modules/Hosts/web/kernels.ts: runs the simulation's kernels on the worker's thread.</summary>
internal static partial class Kernels
{
    private const string ImportModule = "kernels";

    public static void Install() =>
        ResidentKernels.OpenInBrowser = static path =>
            Open(path) is >= 0 and var kernel ? (input, output, fuel) => Call(kernel, input, output, fuel) : null;

    [JSImport("kernelOpen", ImportModule)]
    private static partial int Open(string path);

    [JSImport("kernelCall", ImportModule)]
    private static partial int Call(
        int kernel,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> input,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> output,
        int fuel
    );
}
