using Egregore.Kernels;
using Egregore.Modules;
using Egregore.Tasks;

namespace Egregore.Photos.Server;

/// <summary>One world's blocks, and their materials in the formats that the kernels expect.</summary>
internal sealed class SceneryBlocks(IPhotoSource source, IWorldModuleContext world)
{
    public const int ChunkSide = 16;

    private byte[] _buffer = [];

    public IPhotoSource Source => source;

    /// <summary>The materials of all 256 kinds.</summary>
    public PhotoLook[] Looks => field ??= [.. Enumerable.Range(0, 256).Select(source.Looks.ElementAtOrDefault)];

    public BlockLight[] Lights =>
        field ??= [.. Looks.Select(look => new BlockLight(look.Form == PhotoForm.Solid, look.Lamp, look.DimsSky))];

    /// <summary>The mesher's materials. The two enums have the same values.</summary>
    public MeshLook[] MeshLooks => field ??= [.. Looks.Select(look => (MeshLook)look.Form)];

    /// <summary>The kinds in a box, valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(in PhotoBounds bounds)
    {
        var size = bounds.Width * bounds.Height * bounds.Depth;
        if (_buffer.Length < size)
            _buffer = new byte[size];
        source.CopyPublic(world.Transactor.Db, bounds, _buffer.AsSpan(0, size));
        return _buffer.AsSpan(0, size);
    }
}
