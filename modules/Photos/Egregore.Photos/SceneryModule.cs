using Egregore.Modules;

namespace Egregore.Photos;

/// <summary>
/// Rendering help for weak devices: helpers light and mesh the chunks around a player, and trace the distant view as a
/// panorama. The player who asks pays for the work, within a budget.
/// </summary>
/// <remarks>Its configuration section is <c>Scenery</c>. A <c>TestWorld</c> computes no scenery.</remarks>
/// <param name="source">The blocks. Kind 0 must be air. Leave out whatever moves.</param>
[ServerModule("Egregore.Helpers.HelpersServer, Egregore.Helpers")]
[ServerModule("Egregore.Photos.Server.SceneryServer, Egregore.Photos.Server")]
public sealed class SceneryModule(IPhotoSource source) : Module
{
    /// <inheritdoc/>
    public override WorldModule? CreateWorld(IWorldModuleContext world) =>
        (world.Services.GetService(typeof(ISceneryService)) as ISceneryService)?.Open(source, world);
}

/// <summary>Implemented by the module's server part, which clients do not load.</summary>
[DeviceService("Egregore.Photos.Server.DevicePhotos, Egregore.Photos.Server")]
public interface ISceneryService
{
    /// <summary>Creates a world's part of the module.</summary>
    WorldModule Open(IPhotoSource source, IWorldModuleContext world);
}
