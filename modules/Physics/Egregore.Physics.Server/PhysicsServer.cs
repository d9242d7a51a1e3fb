using Egregore.Server;

namespace Egregore.Physics.Server;

/// <summary>The server part of <see cref="PhysicsModule"/>. Each world reports a <see cref="PhysicsInfo"/>.</summary>
public sealed class PhysicsServer : ServerModule
{
    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services.AddSingleton<IPhysicsService, PhysicsService>();
}
