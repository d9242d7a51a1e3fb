using Egregore.Modules;

namespace Egregore.Photos;

/// <summary>Images of a voxel world, which helpers ray trace for the players who ask.</summary>
/// <remarks>
/// Its configuration section is <c>Photos</c>. A <c>TestWorld</c> has no helpers, and takes no photos.
/// </remarks>
/// <param name="source">Supplies the blocks to trace.</param>
[ServerModule("Egregore.Helpers.HelpersServer, Egregore.Helpers")]
[ServerModule("Egregore.Photos.Server.PhotosServer, Egregore.Photos.Server")]
public sealed class PhotosModule(IPhotoSource source) : Module
{
    /// <inheritdoc/>
    public override WorldModule? CreateWorld(IWorldModuleContext world) =>
        (world.Services.GetService(typeof(IPhotosService)) as IPhotosService)?.Open(source, world);
}

/// <summary>Implemented by the module's server part, which clients do not load.</summary>
[DeviceService("Egregore.Photos.Server.DevicePhotos, Egregore.Photos.Server")]
public interface IPhotosService
{
    /// <summary>Creates a world's part of the module.</summary>
    WorldModule Open(IPhotoSource source, IWorldModuleContext world);
}
