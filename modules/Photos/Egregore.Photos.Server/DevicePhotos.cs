using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Photos.Server;

/// <summary>Refuses photos and scenery in a room that a player hosts, where there are no helpers.</summary>
internal sealed class DevicePhotos : IPhotosService, ISceneryService
{
    private const string Problem = "this needs a server and its helpers, but a player hosts the room";

    WorldModule IPhotosService.Open(IPhotoSource source, IWorldModuleContext world) => new NoPhotos(world);

    WorldModule ISceneryService.Open(IPhotoSource source, IWorldModuleContext world) => new NoScenery(world);

    private sealed class NoPhotos(IWorldModuleContext world) : WorldModule
    {
        public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
        {
            if (PhotoRequest.TryRead(message, out var request) != VerifyError.None || request!.Cancel)
                return;
            var refusal = new PhotoState
            {
                Photo = request.Photo,
                End = PhotoEnd.Refused,
                Text = Problem,
            };
            Photo.Send(world, player, refusal);
        }
    }

    private sealed class NoScenery(IWorldModuleContext world) : WorldModule
    {
        public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
        {
            if (SceneryRequest.TryRead(message, out var request) == VerifyError.None)
                world.Send(player, new SceneryPart { Request = request!.Request, Problem = Problem }.ToArray());
        }
    }
}
