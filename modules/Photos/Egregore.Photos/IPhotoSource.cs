namespace Egregore.Photos;

/// <summary>
/// A game's voxels, for photos and scenery. The server calls it on the world's thread. The blocks go to helpers and
/// players, so it may read only tables without hidden rows; otherwise the request fails, and the log says why.
/// </summary>
public interface IPhotoSource
{
    /// <summary>How each kind looks, by its number; at most 256. Rays pass through other kinds.</summary>
    IReadOnlyList<PhotoLook> Looks { get; }

    /// <summary>Sun and sky.</summary>
    PhotoLight Light { get; }

    /// <summary>
    /// The height of the world in blocks, from <see cref="LowestY"/> up. At most 128.
    /// </summary>
    int Layers { get; }

    /// <summary>The y of the lowest layer.</summary>
    int LowestY { get; }

    /// <summary>Copies the kinds of the blocks in a box.</summary>
    /// <param name="world">The tables.</param>
    /// <param name="bounds">The box, which may reach beyond the world.</param>
    /// <param name="kinds">One byte for each block, at <c>(y * depth + z) * width + x</c>.</param>
    void Copy(Database world, in PhotoBounds bounds, Span<byte> kinds);
}
