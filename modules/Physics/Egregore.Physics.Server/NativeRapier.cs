using Egregore.Kernels;
using Egregore.Kernels.Physics;
using Egregore.Modules;
using Egregore.Sandbox;

namespace Egregore.Physics.Server;

/// <summary>
/// Runs the physics kernel in Wasmtime, for the simulation of a server or a native client. The module finds it by its
/// name, so that browsers do not download it.
/// </summary>
internal static class NativeRapier
{
    private static readonly KernelSandbox Sandbox = new(null, TimeProvider.System);

    /// <summary>Compiles the kernel, which takes seconds unless it is cached.</summary>
    public static void Load() => Sandbox.Load(RapierIslands.Hash, KernelModules.Get(PhysicsTask.KernelName).Span);

    public static ResidentKernel Open()
    {
        Load();
        return Sandbox.Open(RapierIslands.Hash).Call;
    }
}
