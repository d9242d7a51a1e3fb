using Egregore.Kernels.Physics;
using Egregore.Modules;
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

    public WorldModule Open(PhysicsModule module, IWorldHost world)
    {
        var definition = world.Transactor.Definition;
        var options = module.OptionsFor(definition.Motion!);
        var problem =
            module.Is3D
            && definition.Motion is { IsFlat: true }
            && (definition.Motion is not Still || definition.ZoneCells > 0)
                ? "Is3D is true, but the game's motion or its zones are 2D"
            : module.Map is not null && !options.IsFlat ? "a Map is 2D, but the bodies move in 3D; use IsSolid"
            : options.Gravity is not (>= 0 and <= 100)
                ? FormattableString.Invariant($"Gravity is {options.Gravity}; it must be 0 to 100")
            : CascadeBounds.Problem(options) is { } option ? $"Options.{option}"
            : !BodyWorld.HasBodies(world.Transactor) ? "no table has a RigidBody field; add one, or remove the module"
            : null;
        return problem is null
            ? new PhysicsHost(module, options, _work, world)
            : throw new EgregoreEnvironmentException($"PhysicsModule: {problem}");
    }
}
