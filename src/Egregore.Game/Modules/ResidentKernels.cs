using Egregore.World;

namespace Egregore.Modules;

/// <summary>
/// Calls a WebAssembly kernel whose instance is kept between calls, on the caller's thread. After a failure, open
/// another instance.
/// </summary>
/// <param name="input">The kernel's input.</param>
/// <param name="output">Receives its output.</param>
/// <param name="fuel">The limit of its work, in about one unit for each instruction.</param>
/// <returns>The output's length; -1 if the kernel has refused the input, trapped or returned too much.</returns>
public delegate int ResidentKernel(Span<byte> input, Span<byte> output, int fuel);

/// <summary>Lets a module's simulated code use a kernel in browsers.</summary>
public static class ResidentKernels
{
    /// <summary>
    /// Opens a new instance of a kernel, by the path that was given to <see cref="WorldBuilder.LoadInClients"/>. It
    /// returns null for any other path. Null outside of browsers.
    /// </summary>
    public static Func<string, ResidentKernel?>? OpenInBrowser { get; internal set; }
}
