using Egregore;
using Egregore.Photos;

namespace VoxelArena;

/// <summary>The blocks of photos without the crates: a device that gets help draws those itself.</summary>
internal sealed class ArenaScenery(IPhotoSource photos) : IPhotoSource
{
    public IReadOnlyList<PhotoLook> Looks => photos.Looks;

    public PhotoLight Light => photos.Light;

    public int Layers => photos.Layers;

    public int LowestY => photos.LowestY;

    public void Copy(Database world, in PhotoBounds bounds, Span<byte> kinds)
    {
        photos.Copy(world, bounds, kinds);
        kinds.Replace(ArenaPhotos.CrateKind, (byte)BlockKind.Air);
    }
}
