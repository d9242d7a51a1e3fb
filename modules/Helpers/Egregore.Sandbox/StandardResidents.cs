using Egregore.Kernels;

namespace Egregore.Sandbox;

/// <summary>
/// Runs standard kernels for the simulation of a server or a native client. A module's client part finds this class by
/// its name, so that browsers do not download it.
/// </summary>
public static class StandardResidents
{
    private static readonly KernelSandbox Sandbox = new(null, TimeProvider.System);

    /// <summary>Creates an instance. The first call compiles the kernel, which takes seconds unless cached.</summary>
    /// <param name="name">The kernel's name, such as <c>physics</c>.</param>
    /// <exception cref="KernelRefusedException">Wasmtime's native library is missing.</exception>
    public static ResidentInstance Open(string name)
    {
        var hash = KernelModules.HashOf(name);
        Sandbox.Load(hash, KernelModules.Get(name).Span);
        return Sandbox.Open(hash);
    }
}
