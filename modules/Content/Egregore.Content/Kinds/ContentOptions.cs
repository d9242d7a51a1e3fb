using System.Collections.Immutable;
using Egregore.Language;

namespace Egregore.Content;

/// <summary>The settings of a <see cref="ContentModule"/>.</summary>
public sealed record ContentOptions
{
    /// <summary>
    /// The maximum number of assets in a client's library. Default 2,000. Lower it for devices with little memory.
    /// </summary>
    public int LibraryMax { get; init; } = 2_000;

    /// <summary>
    /// The number of stored assets at which newcomers are held to their own quota of 5 each. That also happens when
    /// their assets are half as many. Established players can always store 100 each. Default 5,000.
    /// </summary>
    public int StoredMax { get; init; } = 5_000;

    /// <summary>
    /// How many shares of the hash table a client stores, 1 to 16, each of up to 1,000 assets and 4 MiB. Above 1, it is
    /// a super-peer. Default 1.
    /// </summary>
    public int Breadth { get; init; } = 1;

    /// <summary>
    /// The sub-networks that a client joins, by <see cref="ContentKind.Kind"/>. It votes on no other kinds, and stores
    /// assets of other kinds only if its player makes or searches for them. Default: empty, which joins all.
    /// </summary>
    public ImmutableArray<string> Kinds { get; init; } = [];

    /// <summary>
    /// The game's generators and validators in metered WebAssembly (docs/guides/content-kernels.md). Each array must
    /// stay the same object, so that a client compiles it once. Default none.
    /// </summary>
    public ImmutableArray<(ModRole Role, ReadOnlyMemory<byte> Code)> Kernels { get; init; } = [];

    /// <summary>
    /// Words that the game refuses in assets, besides those of <see cref="LanguageFilter.Default"/>. They decide votes,
    /// so all players need the same ones. Default none.
    /// </summary>
    public LanguageFilter? Language { get; init; }

    /// <summary>
    /// The game's commands and functions that shared dialogs may use, by their names in Yarn. The dialog's author
    /// chooses the arguments. Default none: only the functions of Yarn and of NPCs.
    /// </summary>
    public IReadOnlyDictionary<string, YarnSignature> DialogMethods { get; init; } =
        new Dictionary<string, YarnSignature>();

    /// <summary>The words of the standard generators. Default <see cref="Vocabulary.English"/>.</summary>
    public Vocabulary Words { get; init; } = Vocabulary.English;

    internal ContentOptions Validated() =>
        this is { LibraryMax: >= 1, StoredMax: >= 2, Breadth: >= 1 and <= Sharing.SuperPeers.BreadthMax }
            ? this
            : throw new ArgumentException(
                "In ContentOptions, LibraryMax must be at least 1, StoredMax at least 2, and Breadth 1 to 16."
            );
}
