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
        var definition = world.Transactor.Definition;
        var (motion, options) = (((IMotion)definition.Motion!).Terrain, module.Options);
        var isFlat = motion.IsFlat && !module.Is3D;
        var gravity = module.Gravity ?? (motion as ICollidingMotion)?.ObstacleGravity ?? (isFlat ? 0 : 20);
        var problem =
            module.Is3D && motion.IsFlat && (motion is not Still || definition.ZoneCells > 0)
                ? "Is3D is true, but the game's motion or its zones are 2D"
            : module.Map is not null && !isFlat ? "a Map is 2D, but the bodies move in 3D; use IsSolid"
            : gravity is not (>= 0 and <= 100)
                ? FormattableString.Invariant($"Gravity is {gravity}; it must be 0 to 100")
            : options is not { SpeedMax: >= 1 and <= 200, FallMax: >= 1 and <= 100_000, BodiesMax: >= 1 and <= 100_000 }
                ? "Options.SpeedMax must be 1 to 200, and Options.FallMax and Options.BodiesMax 1 to 100,000"
            : !BodyWorld.HasBodies(world.Transactor) && motion is not Character && module.Level is null
                ? "no table has a RigidBody field; add one, or remove the module"
            : null;
        if (problem is not null)
            throw new EgregoreEnvironmentException($"PhysicsModule: {problem}");
        if (definition.IsRollback || motion is Character)
            StandardResidents.Open(PhysicsTask.KernelName).Dispose();
        return definition.IsRollback || !BodyWorld.HasBodies(world.Transactor)
            ? null
            : new PhysicsHost(new CascadeTuning(isFlat, gravity, options.SpeedMax), _work, world);
    }
}
