using Egregore.Protocol;

namespace Egregore.Content.Sharing.Node;

/// <summary>
/// Divides the network by kind of asset. A peer votes on, synchronizes and stores only the kinds that it has joined,
/// and merely forwards the others. A set of sub-networks is a bit mask.
/// </summary>
internal sealed class SubNetworks(ContentCatalog catalog)
{
    /// <summary>A game's eighth kind shares the bit of its first, and so on.</summary>
    private const int Count = 7;
    private const byte All = (1 << Count) - 1;

    /// <summary>The mask of <see cref="ContentOptions.Kinds"/>.</summary>
    public byte Joined { get; } =
        catalog.Options.Kinds.FirstOrDefault(name => catalog.Find(name) is null) is { } unknown
            ? throw new ArgumentException(
                $"ContentOptions.Kinds has '{unknown}', but the game's kinds are "
                    + $"{string.Join(", ", catalog.Kinds.Select(kind => kind.Kind))}."
            )
            : MaskOf(catalog, kind => catalog.Options.Kinds.Contains(kind.Kind));

    /// <summary>Reads an untrusted mask, in which 0 stands for all.</summary>
    public static byte Read(int mask) => (mask & All) == 0 ? All : (byte)(mask & All);

    public byte Of(Asset asset) => MaskOf(catalog, kind => kind.Holds(asset.Data));

    /// <summary>A malformed asset belongs to all sub-networks, so that any peer can refuse it.</summary>
    public byte Of(Proposal proposal) =>
        Asset.TryRead(proposal.Asset.Span, out var asset) == VerifyError.None ? Of(asset!) : All;

    /// <summary>Returns a function that gives the size of the smallest sub-network in a mask.</summary>
    /// <param name="peers">The masks of the other peers.</param>
    public Func<byte, int> Sizes(IEnumerable<byte> peers)
    {
        var bits = Enumerable.Range(0, Math.Min(catalog.Kinds.Count, Count)).Select(i => 1 << i);
        var sizes = bits.Select(bit => (Bit: bit, Size: 1 + peers.Count(mask => (mask & bit) != 0))).ToArray();
        return mask => sizes.Min(one => (mask & one.Bit) != 0 ? one.Size : int.MaxValue);
    }

    private static byte MaskOf(ContentCatalog catalog, Func<ContentKind, bool> matches) =>
        Read(
            catalog.Kinds.Index().Aggregate(0, (mask, one) => mask | (matches(one.Item) ? 1 << (one.Index % Count) : 0))
        );
}
