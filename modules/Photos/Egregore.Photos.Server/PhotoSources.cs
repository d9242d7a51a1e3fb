namespace Egregore.Photos.Server;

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

    /// <summary>Whether all of these blocks have the form.</summary>
    public static bool AreAll(this IPhotoSource source, ReadOnlySpan<byte> kinds, PhotoForm form)
    {
        // Most layers are long runs of one kind.
        while (!kinds.IsEmpty && source.Looks.ElementAtOrDefault(kinds[0]).Form == form)
            kinds = kinds.IndexOfAnyExcept(kinds[0]) is var next and >= 0 ? kinds[next..] : [];
        return kinds.IsEmpty;
    }
}
