using System.Buffers.Binary;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Egregore.Content.Contests;
using Egregore.Content.Sharing;
using Egregore.Content.Store;
using Egregore.Server;
using Egregore.Server.Hosting;
using Egregore.Server.Seams;
using static Egregore.Content.ContentModule;

namespace Egregore.Content.Server;

/// <summary>Reads the module's shared tables for the marketplace, on any node.</summary>
internal sealed partial class AssetCatalog(SharedHost shared, ContentCatalog catalog, Func<ReducerCall, Task> call)
    : IAssetCatalog
{
    private const int CachedMax = 2_000;

    // Also the lock for the game's validators and previews, which are slow and need not be thread-safe.
    private readonly Dictionary<ulong, CatalogAsset?> _described = [];

    /// <summary>Null if the game has no content.</summary>
    public static AssetCatalog? Create(IServiceProvider services) =>
        services.GetRequiredService<Game>().ActiveModules.OfType<ContentModule>().FirstOrDefault() is { } module
            ? new(services.GetRequiredService<SharedHost>(), module.Catalog, call =>
                services.GetRequiredService<EgregoreWorlds>().CallAsync(call)
            )
            : null;

    public CatalogAsset? Find(string id)
    {
        if (!ContentId.TryParse(id, out var wanted) || shared.Read(db => Assets(db).Find(wanted.A)) is not { } row)
            return null;
        lock (_described)
        {
            if (_described.Count >= CachedMax)
                _described.Clear();
            if (!_described.TryGetValue(row.Key, out var asset))
                _described[row.Key] = asset = Describe(row);
            return asset?.Id == id ? asset with { Author = row.Author, Upload = row.Proposal } : null;
        }
    }

    public IReadOnlyList<string> MadeBy(PeerId author) =>
        [
            .. shared
                .Read(db => Assets(db).Where("author", author).ToArray())
                .OrderByDescending(row => row.AtMs)
                .Select(row => $"{ContentId.Of(BytesOf(row).Span)}"),
        ];

    public IReadOnlyList<string> TakenDown() =>
        [
            .. shared
                .Read(db => db.Rows<ContentTakedown>())
                .Select(row => $"{BinaryPrimitives.ReverseEndianness(row.Key):x16}"),
        ];

    public async Task RestoreAsync(ReadOnlyMemory<byte> upload)
    {
        try
        {
            await call(Calls.RestoreSignedAsset(upload));
        }
        catch (ReducerRejectedException)
        {
            // It would not be for sale either if the game had kept it.
        }
    }

    public IReadOnlyList<ContestResult> ContestsEndedBy(long timeMs)
    {
        var (roster, records) = shared.Read(db => (AssetStore.RosterOf(db), db.Rows<ContentContest>()));
        var book = new ContestBook(catalog) { Voters = new(roster) };
        lock (_described)
        {
            foreach (var row in records.OrderByDescending(row => row.IsAnnouncement))
                book.Add(ContentRules.Read<ContestRecord>(row.Record));
        }
        return
        [
            .. from contest in book.Contests
            where contest.PhaseAt(timeMs) == ContestPhase.Ended
            from best in contest.Rank(book.Voters).Where(one => IsOwn(one.Entry)).Take(1)
            where best.Wins > 0
            select new ContestResult(
                contest.Announced.Key,
                contest.Rules.Theme,
                contest.Entries.Count(IsOwn),
                best.Entry.Author
            ),
        ];
    }

    private static Table<ContentAsset, ulong> Assets(Database db) => db.Table<ContentAsset, ulong>();

    private static ReadOnlyMemory<byte> BytesOf(ContentAsset row) => ContentRules.Read<Proposal>(row.Proposal).Creation;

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

    private bool IsOwn(Filed entry) =>
        entry.Record.Part.Value is Submission { Creation: var bytes }
        && shared.Read(db => Assets(db).Find(ContentId.Of(bytes.Span).A))?.Author == entry.Author;

    private CatalogAsset? Describe(ContentAsset row)
    {
        var bytes = BytesOf(row);
        if (catalog.Check(bytes.Span, out var creation).Problems is not [])
            return null;
        var (id, kind) = ($"{ContentId.Of(bytes.Span)}", catalog.KindOf(creation));
        var preview = kind.Draw(creation.Thing);
        return new(id, row.Author, kind.Kind, ContentTexts.NameOf(creation))
        {
            Original = Convert.ToHexStringLower(creation.Original.Span),
            Tags = string.Join(' ', ContentTags.Of(creation)),
            PlayUrl = kind.PlayUrl.Replace("{id}", id, StringComparison.Ordinal),
            Preview = preview is "" && creation.Thing.Value is Custom own ? DrawGrid(kind.Form, own.Record) : preview,
            Bytes = kind.Type == ThingType.Custom ? default : bytes,
        };
    }
}
