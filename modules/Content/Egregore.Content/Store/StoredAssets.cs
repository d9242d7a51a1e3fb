using Egregore.Content.Sharing;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Store;

/// <summary>Keeps a version of the game from starting if it would lose sight of stored assets.</summary>
/// <remarks>What <c>Validate</c> and the language filter refuse is the game's own choice, and is not checked.</remarks>
internal sealed class StoredAssets(ContentCatalog catalog) : ISharedRowsCheck
{
    public string Table => "content_assets";

    public string Rules =>
        string.Join(
            ';',
            from kind in catalog.Kinds
            from one in kind.Type == AssetDataType.Custom ? kind.Forms : [(kind.Version, null)]
            select $"{kind.Kind} {one.Version} {(one.Form is null ? default : ContentId.Of(one.Form.ToArray()))}"
        );

    public IEnumerable<string> FindProblems(Database db, IReadOnlyList<string> removed) =>
        from assets in db.Table<ContentModule.ContentAsset, ulong>().Rows.GroupBy(asset => asset.Kind)
        let problem = catalog.Find(assets.Key) is { } kind ? FindMisfits(kind, assets)
        : removed.Contains(assets.Key.Replace('-', '_')) ? null
        : $"the game no longer has the kind {assets.Key}, of which {assets.Count()} are stored. If its record was "
            + $"renamed, write Kind = \"{assets.Key}\" in its Content<T>. To remove it, write "
            + $"[RemovedTable(\"{assets.Key.Replace('-', '_')}\")] on the game's class"
        where problem is not null
        select problem;

    private static string? FindMisfits(ContentKind kind, IEnumerable<ContentModule.ContentAsset> assets)
    {
        var misfits = assets
            .Select(row => TrustedBytes.Read<Asset>(row.ReadBytes()).Data.Value)
            .OfType<Custom>()
            .Select(asset => (asset.Version, Problem: kind.FindMisfit(asset)))
            .Where(asset => asset.Problem is not null)
            .ToList();
        return misfits is [var first, ..]
            ? $"{kind.Record.Name} no longer reads {misfits.Count} of the stored assets of the kind {kind.Kind}. "
                + $"{first.Problem} Declare a rename with [RenamedFrom], or give a new field a default. Otherwise add "
                + $"AssetMigration.From({first.Version}, (Old{kind.Record.Name} old) => ...) to the kind's Migrations, "
                + $"or AssetMigration.Retire<{kind.Record.Name}>({first.Version})"
            : null;
    }
}
