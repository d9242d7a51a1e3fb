using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Egregore.Content.Sharing;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Seams;
using Egregore.World;
using static Egregore.Content.ContentModule;

namespace Egregore.Content.Server;

/// <summary>Reads the module's shared tables for the marketplace, on any node.</summary>
internal sealed partial class AssetCatalog(Lazy<EgregoreWorlds> worlds, ContentCatalog catalog) : IAssetCatalog
{
    private const int CachedMax = 2_000;

    // Also the lock for the game's validators and previews, which are slow and need not be thread-safe.
    private readonly Dictionary<ulong, CatalogAsset?> _described = [];

    /// <summary>Null if the game has no content.</summary>
    public static AssetCatalog? Create(IServiceProvider services) =>
        services.GetRequiredService<WorldDefinition>().Modules.OfType<ContentModule>().FirstOrDefault() is { } module
            ? new(new(services.GetRequiredService<EgregoreWorlds>), module.Catalog)
            : null;

    public CatalogAsset? Find(string id)
    {
        if (!ContentId.TryParse(id, out var wanted) || RowOf(wanted) is not { } row)
            return null;
        var name = AuthorsApi.NameOf(worlds.Value, row.Author);
        lock (_described)
        {
            if (_described.Count >= CachedMax)
                _described.Clear();
            if (!_described.TryGetValue(row.Key, out var asset))
                _described[row.Key] = asset = Describe(row);
            return asset?.Id == id
                ? asset with
                {
                    Author = row.Author,
                    AuthorName = name,
                    Upload = row.Proposal,
                }
                : null;
        }
    }

    public IReadOnlyList<string> MadeBy(PeerId author)
    {
        var rows = worlds.Value.ReadShared(db => db.Table<ContentAsset, ulong>().Where("author", author).ToArray());
        return [.. rows.OrderByDescending(row => row.AtMs).Select(row => $"{ContentId.Of(row.ReadBytes().Span)}")];
    }

    public IReadOnlyList<string> TakenDown() =>
        [.. worlds.Value.ReadShared(db => db.Rows<ContentTakedown>()).Select(row => ModerationApi.ShortIdOf(row.Key))];

    public async Task RestoreAsync(ReadOnlyMemory<byte> upload)
    {
        try
        {
            await worlds.Value.CallAsync(Calls.RestoreSignedAsset(upload));
        }
        catch (ReducerRejectedException)
        {
            // The game rejects the asset now, so it could not be sold anyway.
        }
    }

    public IReadOnlyList<ContestResult> ContestsEndedBy(long timeMs)
    {
        var (roster, rows) = worlds.Value.ReadShared(db => (ReadRoster(db), db.Rows<ContentContest>()));
        lock (_described)
        {
            return
            [
                .. from contest in catalog.RankContests(roster, rows, timeMs)
                let own = contest.Entries.Where(entry => RowOf(entry.Asset)?.Author == entry.Author).ToArray()
                where own is [{ Wins: > 0 }, ..]
                select new ContestResult(contest.Key, contest.Theme, own.Length, own[0].Author),
            ];
        }
    }

    /// <summary>Draws an asset's first grid; empty if it has none.</summary>
    private static string DrawGrid(FieldForm record, FieldValue value)
    {
        if (record.Fields.FirstOrDefault(field => field.Kind == ValueKind.Grid) is not { } form)
            return "";
        var rows = (value.Items.FirstOrDefault(item => item.Name == form.Name)?.Text ?? "").Split('\n');
        var svg = new StringBuilder($"<svg viewBox='0 0 {rows[0].Length} {rows.Length}' shape-rendering='crispEdges'>");
        foreach (var tile in form.Options)
        {
            var cells = rows.SelectMany(
                (row, y) => row.Select((cell, x) => cell == tile[0] ? $"M{x} {y}h1v1h-1z" : "")
            );
            svg.Append("<path fill='").Append(WebUtility.HtmlEncode(Colour().Match(tile, 2).Value));
            svg.Append("' d='").AppendJoin("", cells).Append("'/>");
        }
        return svg.Append("</svg>").ToString();
    }

    [GeneratedRegex(@"\w+\(.*?\)|\S+")]
    private static partial Regex Colour();

    private ContentAsset? RowOf(ContentId id) =>
        worlds.Value.ReadShared(db => db.Table<ContentAsset, ulong>().Find(id.A));

    private CatalogAsset? Describe(ContentAsset row)
    {
        if (catalog.Describe(row.ReadBytes().Span) is not { } info)
            return null;
        var (id, kind) = (Convert.ToHexStringLower(info.Id.Span), catalog.Find(info.Kind)!);
        var custom =
            Asset.TryRead(info.Asset.Span, out var asset) == VerifyError.None ? asset!.Data.Value as Custom : null;
        var name = info.Texts.FirstOrDefault("");
        return new(id, row.Author, kind.Kind, name[..Math.Min(name.Length, ContentTexts.NameLengthMax)])
        {
            Original = Convert.ToHexStringLower(info.Original.Span),
            Tags = string.Join(' ', info.Tags),
            PlayUrl = kind.PlayUrl.Replace("{id}", id, StringComparison.Ordinal),
            Preview = info.Preview is "" && custom is not null ? DrawGrid(kind.Form, custom.Record) : info.Preview,
            Bytes = custom is null ? info.Asset : default,
        };
    }
}
