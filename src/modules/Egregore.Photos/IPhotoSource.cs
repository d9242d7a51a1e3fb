using Egregore.World;

namespace Egregore.Photos;

/// <summary>
/// A game's voxels, for photos and scenery. The server calls it on the world's thread. The blocks go to helpers and
/// players, so it may read only tables without hidden rows; otherwise the request fails, and the log says why.
/// </summary>
public interface IPhotoSource
{
    /// <summary>How each kind looks, by its number; at most 256. Kinds beyond are passed by rays.</summary>
    IReadOnlyList<PhotoLook> Looks { get; }

    /// <summary>Sun and sky.</summary>
    PhotoLight Light { get; }

    /// <summary>
    /// Layers that can hold anything, from the first one on: y is <see cref="LowestY"/> to <see cref="LowestY"/> +
    /// <see cref="Layers"/> - 1. At most 128.
    /// </summary>
    int Layers { get; }

    /// <summary>The lowest of them, in blocks.</summary>
    int LowestY { get; }

    /// <summary>Copies kinds of blocks.</summary>
    /// <param name="world">The tables.</param>
    /// <param name="bounds">Which blocks; they may lie outside of the world.</param>
    /// <param name="kinds">One byte for each block, at <c>(y * depth + z) * width + x</c>.</param>
    void Copy(Database world, in PhotoBounds bounds, Span<byte> kinds);
}

internal static class PhotoSources
{
    /// <summary>Copies blocks that are about to leave the server.</summary>
    /// <exception cref="InvalidOperationException">The source has read a table with hidden rows.</exception>
    public static void CopyPublic(this IPhotoSource source, Database world, in PhotoBounds bounds, Span<byte> kinds)
    {
        world.HasOpenedHiddenRows = false;
        source.Copy(world, bounds, kinds);
        if (world.HasOpenedHiddenRows)
        {
            throw new InvalidOperationException(
                $"{source.GetType().Name}.Copy reads a table with hidden rows, but helpers receive its blocks. Keep "
                    + "what photos and scenery show in tables without Private, [Owner] and [Visibility]."
            );
        }
    }
}
