using System.Numerics;
using Egregore.Kernels.Rays;

namespace Egregore.Photos.Server;

/// <summary>A chunk in cells of two by two by two blocks.</summary>
/// <param name="Cells">Kinds, at <c>(y * 8 + z) * 8 + x</c>.</param>
/// <param name="Low">The layers below this one are solid throughout.</param>
/// <param name="High">The layers from this one on are empty.</param>
/// <param name="ReadMs">When it was read, in world time.</param>
internal sealed record CoarseChunk(byte[] Cells, int Low, int High, long ReadMs);

/// <summary>
/// The world as panoramas see it: at half the resolution, which makes a scene an eighth of the bytes. All players of a
/// world share its cache, so a walking player's next panorama reads only the chunks that have come into view.
/// </summary>
internal sealed class CoarseTerrain(SceneryBlocks blocks)
{
    public const int CellBlocks = 2,
        ChunkCells = SceneryBlocks.ChunkSide / CellBlocks;

    /// <summary>
    /// A panorama has no bounced light, which would be noisy. Each kind glows with the ambient light instead. A
    /// material's glow counts in sixteenths, which is too coarse, so all light is traced this much brighter.
    /// </summary>
    public const float Exposure = 16;

    /// <summary>The share of the sky's light that reaches a surface, and of the light that water reflects.</summary>
    private const float AmbientShare = 0.5f,
        ClearShare = 0.55f;

    /// <summary>A cell is filled if this many of its eight blocks are.</summary>
    private const int FilledMin = 3;

    // A chunk takes 32 bytes for each layer. Panoramas show a change once its cache entry has expired.
    private const int CachedChunksMax = 4_096;
    private const int CacheMs = 30_000;

    private readonly Dictionary<(int X, int Z), CoarseChunk> _cache = [];
    private readonly Queue<(int X, int Z)> _order = new();

    public IPhotoSource Source => blocks.Source;

    /// <summary>The layers of cells.</summary>
    public int Layers => (Source.Layers + 1) / CellBlocks;

    /// <summary>The materials, indexed by kind. Every block is solid, and has no grain.</summary>
    public RayLook[] Looks => field ??= [.. blocks.Looks.Select(Flatten)];

    /// <summary>Null if the chunk is not cached and no work is left.</summary>
    public CoarseChunk? Find(int x, int z, ref int workLeft, long nowMs)
    {
        var isCached = _cache.TryGetValue((x, z), out var chunk);
        if (isCached && nowMs - chunk!.ReadMs < CacheMs)
            return chunk;
        if (workLeft <= 0)
            return null;
        workLeft--;
        if (!isCached && _order.Count == CachedChunksMax)
            _cache.Remove(_order.Dequeue());
        if (!isCached)
            _order.Enqueue((x, z));
        return _cache[(x, z)] = Read(x, z, nowMs);
    }

    private CoarseChunk Read(int x, int z, long nowMs)
    {
        const int side = SceneryBlocks.ChunkSide,
            layerCells = ChunkCells * ChunkCells,
            slabBlocks = side * side * CellBlocks;
        var kinds = blocks.Read(new PhotoBounds(x * side, Source.LowestY, z * side, side, Layers * CellBlocks, side));
        var cells = new byte[layerCells * Layers];
        var (low, high) = (Layers, 0);
        for (var y = 0; y < Layers; y++)
        {
            var slab = kinds.Slice(y * slabBlocks, slabBlocks);
            var layer = cells.AsSpan(y * layerCells, layerCells);
            if (slab.ContainsAnyExcept(slab[0]))
            {
                for (var i = 0; i < layerCells; i++)
                    layer[i] = Merge(slab[(CellBlocks * ((i / ChunkCells * side) + (i % ChunkCells)))..]);
            }
            else
            {
                layer.Fill(Merge(slab));
            }

            if (layer.Contains((byte)0))
                low = Math.Min(low, y);
            if (layer.ContainsAnyExcept((byte)0))
                high = y + 1;
        }

        return new CoarseChunk(cells, low, high, nowMs);
    }

    /// <summary>The kind of the cell whose first block begins the span: that of its highest block.</summary>
    private byte Merge(ReadOnlySpan<byte> kinds)
    {
        const int side = SceneryBlocks.ChunkSide;
        var (kind, filled) = ((byte)0, 0);
        for (var i = 0; i < 8; i++)
        {
            var block = kinds[(i & 1) + ((i >> 1 & 1) * side) + ((i >> 2) * side * side)];
            if (blocks.Looks[block].Form != PhotoForm.Open)
                (kind, filled) = (block, filled + 1);
        }

        return filled >= FilledMin ? kind : (byte)0;
    }

    private static (byte Red, byte Green, byte Blue) ToBytes(Vector3 colour)
    {
        colour = Vector3.Clamp(colour, Vector3.Zero, new Vector3(byte.MaxValue));
        return ((byte)colour.X, (byte)colour.Y, (byte)colour.Z);
    }

    private RayLook Flatten(PhotoLook look)
    {
        if (look.Form == PhotoForm.Open)
            return default;
        var light = Source.Light;
        // Half of the ambient light has bounced, and has lost the sky's colour.
        var sky = (light.Zenith + light.Horizon) / 2;
        var ambient = Vector3.Lerp(sky, new Vector3(Vector3.Sum(sky) / 3), 0.5f) * AmbientShare;
        var share = look.Form == PhotoForm.Clear ? ClearShare : 1 - (look.Grain / 512f);
        var (red, green, blue) = look.Top ?? (look.Red, look.Green, look.Blue);
        var (side, top) = (new Vector3(look.Red, look.Green, look.Blue) * share, new Vector3(red, green, blue) * share);
        // A block has one glow, which is that of its sides. The sunlight on its top makes up the difference.
        top += (top - side) * ambient / Vector3.Max(light.SunLight * light.Sun.Y, ambient + new Vector3(0.01f));
        var glow = ToBytes((side * ambient) + (new Vector3(look.Glow.Red, look.Glow.Green, look.Glow.Blue) * Exposure));
        (red, green, blue) = ToBytes(side);
        return new RayLook(red, green, blue, RayForm.Solid, glow.Red, glow.Green, glow.Blue) { Top = ToBytes(top) };
    }
}
