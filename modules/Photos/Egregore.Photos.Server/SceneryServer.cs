using System.ComponentModel.DataAnnotations;
using Egregore.Modules;
using Egregore.Server;

namespace Egregore.Photos.Server;

/// <summary>Scenery: chunks and panoramas that helpers compute for weak devices.</summary>
public sealed record SceneryOptions
{
    /// <summary>Whether players may request scenery. If not, their devices draw everything themselves.</summary>
    public bool Enabled { get; init; } = true;

    /// <summary>
    /// The units of work that a world does in one tick, for all requests together. A unit is the reading of one chunk.
    /// </summary>
    [Range(1, 4_096)]
    public int WorkPerTick { get; init; } = 24;
}

/// <summary>The server part of <see cref="SceneryModule"/>, configured by <see cref="SceneryOptions"/>.</summary>
public sealed class SceneryServer : ServerModule
{
    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services.AddModuleOptions<SceneryOptions>("Scenery").AddSingleton<ISceneryService, SceneryService>();
}

internal sealed class SceneryService(SceneryOptions options) : ISceneryService
{
    public WorldModule Open(IPhotoSource source, IWorldModuleContext world) =>
        new SceneryWorldModule(options, source, world);
}
