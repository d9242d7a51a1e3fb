using Egregore.Content.Sharing;

namespace Egregore.Content;

/// <summary>A game's kinds and options: the rules that its clients and its server apply alike.</summary>
internal sealed record ContentCatalog(IReadOnlyList<ContentKind> Kinds, ContentOptions Options)
{
    /// <summary>Whether peers see an asset only after the server has recorded its author.</summary>
    public bool IsServerFirst { get; init; }

    /// <summary>With its signatures, an asset of this size fits both a gossip message and a row.</summary>
    public const int SharedBytesMax = 14_500;

    public ContentKind? Find(string name) => Kinds.FirstOrDefault(kind => kind.Kind == name);

    public ContentKind KindOf(Creation valid) => Kinds.First(kind => kind.Holds(valid.Thing));

    public ContentCheck Check(ReadOnlySpan<byte> bytes, out Creation creation)
    {
        var check = ContentValidator.Check(bytes, Kinds, Options, out creation);
        check.Require(
            bytes.Length <= SharedBytesMax,
            $"It is {bytes.Length - SharedBytesMax} bytes too large to send to the others."
        );
        return check;
    }
}
