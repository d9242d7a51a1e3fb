namespace Egregore.Content.Sharing;

/// <summary>
/// Kinds of things, one bit each. Players who care for some kinds only are a network of their own for these: they vote
/// on them, compare and keep them, and have nothing to do with the rest.
/// </summary>
internal static class Kinds
{
    public const byte All = (1 << Count) - 1;

    /// <summary>The most sub-networks. A game's eighth kind shares the bit of its first, and so on.</summary>
    public const int Count = 7;

    /// <summary>The bit of an asset's kind, or all bits if the game has no such kind.</summary>
    public static byte Of(ContentCatalog catalog, Thing thing) => Read(Bits(catalog, kind => kind.Holds(thing)));

    /// <summary>The bits of <see cref="ContentOptions.Kinds"/>.</summary>
    public static byte Followed(ContentCatalog catalog) =>
        catalog.Options.Kinds.FirstOrDefault(name => catalog.Find(name) is null) is { } unknown
            ? throw new ArgumentException(
                $"ContentOptions.Kinds has '{unknown}', but the game's kinds are "
                    + $"{string.Join(", ", catalog.Kinds.Select(kind => kind.Kind))}."
            )
            : Read(Bits(catalog, kind => catalog.Options.Kinds.Contains(kind.Kind)));

    /// <summary>As messages have them: 0 stands for all.</summary>
    public static byte Read(byte sent) => (sent & All) == 0 ? All : (byte)(sent & All);

    public static byte Write(byte kinds) => kinds == All ? (byte)0 : kinds;

    private static byte Bits(ContentCatalog catalog, Func<ContentKind, bool> matches) =>
        (byte)
            catalog
                .Kinds.Index()
                .Aggregate(0, (bits, one) => bits | (matches(one.Item) ? 1 << (one.Index % Count) : 0));
}
