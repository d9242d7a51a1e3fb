using Egregore.Modules;
using Egregore.Server;
using Egregore.Tasks;

namespace Egregore.Photos.Server;

/// <summary>The server part of <see cref="PhotosModule"/>, configured by <see cref="PhotoOptions"/>.</summary>
public sealed class PhotosServer : ServerModule
{
    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services.AddModuleOptions<PhotoOptions>("Photos").AddSingleton<IPhotosService, Service>();

    private sealed class Service(PhotoOptions options, IWorkService work) : IPhotosService
    {
        public WorldModule Open(IPhotoSource source, IWorldModuleContext world) =>
            new PhotoWorldModule(options, source, work, world);
    }
}
