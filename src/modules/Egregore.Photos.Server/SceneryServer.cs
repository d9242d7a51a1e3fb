using Egregore.Modules;
using Egregore.Server;

namespace Egregore.Photos.Server;

/// <summary>The server part of <see cref="SceneryModule"/>, configured by <see cref="SceneryOptions"/>.</summary>
public sealed class SceneryServer : ServerModule
{
    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services.AddModuleOptions<SceneryOptions>("Scenery").AddSingleton<ISceneryService, SceneryService>();
}

internal sealed class SceneryService(SceneryOptions options) : ISceneryService
{
    public WorldModule Open(IPhotoSource source, IWorldHost world) => new SceneryHost(options, source, world);
}
