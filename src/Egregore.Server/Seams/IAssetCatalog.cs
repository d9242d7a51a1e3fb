namespace Egregore.Server.Seams;

/// <summary>The content module's assets, for a marketplace. Neither module needs the other. Thread-safe.</summary>
public interface IAssetCatalog
{
    /// <summary>The digits of an id that a takedown names.</summary>
    const int ShortIdLength = 16;

    /// <summary>A certified asset by its untrusted id; null if it is unknown, invalid or taken down.</summary>
    CatalogAsset? Find(string id);

    /// <summary>The ids of an author's assets, the newest first.</summary>
    IReadOnlyList<string> MadeBy(PeerId author);

    /// <summary>The short ids of all assets that were taken down.</summary>
    IReadOnlyList<string> TakenDown();

    /// <summary>
    /// Stores a <see cref="CatalogAsset.Upload"/> again, in place of any other author's. It skips an asset that has
    /// been taken down or has become invalid.
    /// </summary>
    Task RestoreAsync(ReadOnlyMemory<byte> upload);

    /// <summary>Only entries that their entrants have shared as their own count.</summary>
    IReadOnlyList<ContestResult> ContestsEndedBy(long timeMs);
}

/// <summary>A certified asset. Ids are in lower case, and missing texts are empty.</summary>
public sealed record CatalogAsset(string Id, PeerId Author, string Kind, string Name)
{
    /// <summary>The name under which its author has last shared an asset. Untrusted, and not unique.</summary>
    public string AuthorName { get; init; } = "";

    /// <summary>The id of the asset that it remixes.</summary>
    public string Original { get; init; } = "";

    /// <summary>The asset with its author's signature, as the server has stored it.</summary>
    public ReadOnlyMemory<byte> Upload { get; init; }

    /// <summary>Words by which a search finds it.</summary>
    public string Tags { get; init; } = "";

    /// <summary>The relative address of the page that plays it.</summary>
    public string PlayUrl { get; init; } = "";

    /// <summary>The content of an SVG image of 64 by 64 units.</summary>
    public string Preview { get; init; } = "";

    /// <summary>Without a preview: the asset itself, which the content module's script can draw.</summary>
    public ReadOnlyMemory<byte> Bytes { get; init; }
}

/// <summary>A contest that has ended, with the number of its valid entries.</summary>
public sealed record ContestResult(ulong Contest, string Theme, int Entries, PeerId Winner);
