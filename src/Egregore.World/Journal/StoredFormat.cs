using System.ComponentModel;

namespace Egregore.World.Journal;

/// <summary>Refuses intact data in a format that this version does not read. It must never count as damage.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StoredFormat
{
    /// <summary>Compares a store's format with those that this version opens.</summary>
    /// <param name="what">Names the store in the message.</param>
    /// <param name="stored">The number of its format; 0 for a new store.</param>
    /// <param name="first">The number of the first format that was released.</param>
    /// <param name="current">This version's number.</param>
    /// <exception cref="JournalStoreException">It has another format.</exception>
    public static void Check(string what, long stored, int first, int current)
    {
        if (stored != 0 && (stored < first || stored > current))
            throw stored > current ? Newer(what) : Unreleased(what);
    }

    internal static JournalStoreException Newer(string what) =>
        Refusal(what, "a newer version of Egregore", "restore a backup from before the upgrade");

    internal static JournalStoreException Unreleased(string what) =>
        Refusal(what, "an unreleased version of Egregore, before 0.1.0", "begin with a new data folder or database");

    private static JournalStoreException Refusal(string what, string writer, string advice) =>
        new($"{what} was written by {writer}. It was not changed. Run that version, or {advice}.")
        {
            IsOtherFormat = true,
        };
}
