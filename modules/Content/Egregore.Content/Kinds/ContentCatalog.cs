using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content;

/// <summary>A game's kinds and options: the rules that its clients and its server apply alike.</summary>
public sealed record ContentCatalog(IReadOnlyList<ContentKind> Kinds, ContentOptions Options)
{
    internal const string TakenDownMessage = "The operator has taken it down.";

    /// <summary>Whether peers see an asset only after the server has recorded its author.</summary>
    internal bool IsServerFirst { get; init; }

    /// <summary>The kind with a name, or null.</summary>
    public ContentKind? Find(string name) => Kinds.FirstOrDefault(kind => kind.Kind == name);

    /// <summary>Describes an untrusted asset as the studio lists it; null if it is invalid.</summary>
    public AssetInfo? Describe(ReadOnlySpan<byte> bytes) =>
        Check(bytes, out var asset).FirstMessage is null ? Describe(asset) : null;

    internal ContentKind KindOf(Asset valid) => Kinds.First(kind => kind.Holds(valid.Data));

    internal ContentCheck Check(ReadOnlySpan<byte> bytes, out Asset asset)
    {
        var check = AssetRules.Check(bytes, Kinds, Options, out asset);
        check.Require(
            bytes.Length <= AssetLimits.SharedBytesMax,
            $"It is {bytes.Length - AssetLimits.SharedBytesMax} bytes too large to share."
        );
        return check;
    }

    internal AssetInfo Describe(Asset valid)
    {
        var bytes = valid.ToArray();
        var kind = KindOf(valid);
        return new()
        {
            Id = ContentId.Of(bytes).ToArray(),
            Asset = bytes,
            Kind = kind.Kind,
            Tags = ContentTags.Of(valid),
            Texts = [.. ContentTexts.Of(valid).Select(one => one.Text)],
            Preview = kind.Draw(valid.Data),
            Original = valid.Original,
        };
    }
}
