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
    private readonly IWorkService _work;

    public PhysicsService(IServiceProvider services)
    {
        _work = (IWorkService)services.GetService(typeof(IWorkService))!;
        _work.Use(Kernel.Standard(PhysicsTask.KernelName), RapierIslands.Write(PhysicsWorldModule.Sample()));
    }

    public WorldModule? Open(PhysicsModule module, IWorldModuleContext world)
    {
        var tuning = CascadeTuning.Of(module, world.Transactor);
        var definition = world.Transactor.Definition;
        if (definition.IsRollback || ((IMotion)definition.Motion!).Terrain is Character)
            StandardResidents.Open(PhysicsTask.KernelName).Dispose();
        return tuning is null ? null : new PhysicsWorldModule(tuning, _work, world);
    }
}
