using System.Collections.Immutable;
using Egregore.Content.Dialogs;
using Egregore.Content.Sharing;
using Egregore.Content.Words;
using Egregore.Protocol;

namespace Egregore.Content.Studio;

/// <summary>Converts between assets and the fields that the studio's editor shows, and validates each change.</summary>
internal static class DraftEditor
{
    public static ImmutableArray<KindInfo> ListKinds(this ContentCatalog catalog) =>
        [
            .. catalog.Kinds.Select(kind => new KindInfo
            {
                Name = kind.Kind,
                Form = kind.Form.ToArray(),
                CanGenerate = kind.CanGenerate,
                Themes = kind.Type == AssetDataType.Custom ? [] : Names.Themes,
                PlayUrl = kind.PlayUrl,
            }),
        ];

    public static StudioResponse Open(this ContentCatalog catalog, ReadOnlySpan<byte> bytes)
    {
        var response = ResponseOf(catalog.Check(bytes, out var asset));
        if (!response.Problems.IsEmpty)
            return response;
        var fields = catalog.KindOf(asset).ToFields(asset.Data);
        return response with { Assets = [catalog.Describe(asset)], Fields = fields.ToArray() };
    }

    public static StudioResponse Edit(this ContentCatalog catalog, Edit edit)
    {
        if (catalog.Find(edit.Kind) is not { } kind)
            return new() { Text = "This game has no such kind." };
        if (FieldValue.TryRead(edit.Fields.Span, out var fields) != VerifyError.None)
            return new() { Text = "The draft is too large." };
        var check = new ContentCheck(catalog.Options);
        FieldRules.Check(fields, kind.Form, check);
        if (check.Problems.Count > 0)
            return ResponseOf(check);
        var data = kind.FromFields(fields!);
        if (data.Value is Dialog dialog && SharedYarn.Parse(dialog.Yarn, out var file) is null)
        {
            // Before it is normalized, so that a problem's line number is that of the draft.
            if (!check.Report(DialogRules.Play(file, catalog.Options), nameof(Dialog.Yarn)))
                return ResponseOf(check);
            data = AssetData.Dialog(dialog with { Yarn = file.Write() });
        }
        var theme = kind.Type == AssetDataType.Custom ? "" : edit.Theme;
        var asset = new Asset
        {
            Data = data,
            Theme = theme,
            Level = theme is "" ? (byte)1 : edit.Level,
            Seed = edit.Seed,
            Original = edit.Original,
        };
        return catalog.Open(asset.ToArray());
    }

    private static StudioResponse ResponseOf(ContentCheck check) =>
        new()
        {
            Text = check.FirstMessage ?? "",
            Problems = [.. check.Problems],
            Budgets = [.. check.Budgets],
        };
}
