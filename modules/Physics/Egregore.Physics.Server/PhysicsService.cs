using Egregore.Kernels.Physics;
using Egregore.Modules;
using Egregore.Sandbox;
using Egregore.Tasks;

namespace Egregore.Physics.Server;

/// <summary>
/// Opens the physics of each world. A <c>TestWorld</c> creates it too, so it uses nothing of ASP.NET Core.
/// </summary>
internal sealed class PhysicsService : IPhysicsService
{
    private readonly IWorkHost _work;

    public PhysicsService(IServiceProvider services)
    {
        _work = (IWorkHost)services.GetService(typeof(IWorkHost))!;
        _work.Use(Kernel.Standard(PhysicsTask.KernelName), RapierIslands.Write(PhysicsHost.Sample()));
    }

    public WorldModule? Open(PhysicsModule module, IWorldHost world)
    {
        var tuning = CascadeTuning.Of(module, world.Transactor);
        var definition = world.Transactor.Definition;
        if (definition.IsRollback || ((IMotion)definition.Motion!).Terrain is Character)
            StandardResidents.Open(PhysicsTask.KernelName).Dispose();
        return tuning is null ? null : new PhysicsHost(tuning, _work, world);
    }
}
