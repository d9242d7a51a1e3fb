using Egregore.Helpers;
using Egregore.Modules;
using Egregore.Server;

namespace Egregore.Physics.Server;

/// <summary>The server part of <see cref="PhysicsModule"/>. Each world reports a <see cref="PhysicsInfo"/>.</summary>
public sealed class PhysicsServer : ServerModule
{
    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services.AddSingleton<IPhysicsService, Service>();

    private sealed class Service : IPhysicsService
    {
        private readonly WorkHost _work;
        private readonly ILogger _log;

        public Service(WorkHost work, ILogger<PhysicsServer> log)
        {
            (_work, _log) = (work, log);
            var kernel = new RapierIslands();
            work.Library.Expect(kernel.Hash, kernel.Write(PhysicsHost.Sample()));
        }

        public WorldModule Open(IBodies bodies, CascadeOptions options, IWorldHost world)
        {
            if (world.Truth.Definition.ZoneCells != 0)
            {
                throw new EgregoreEnvironmentException(
                    "Physics does not work across the borders of zones. Set ZoneCells to 0, or remove PhysicsModule."
                );
            }

            return CascadeBounds.Problem(options) is { } problem
                ? throw new EgregoreEnvironmentException($"PhysicsModule: CascadeOptions.{problem}")
                : new PhysicsHost(bodies, options, new RapierIslands(), _work, world, _log);
        }
    }
}
