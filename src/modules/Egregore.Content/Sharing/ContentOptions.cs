using System.Collections.Immutable;
using Egregore.Language;

namespace Egregore.Content.Sharing;

/// <summary>Bounds of what players share, with units and defaults.</summary>
public sealed record ContentOptions
{
    internal const int BreadthMax = 16;

    private const int DefaultKeptMax = 1_000;

    private readonly long? _keptBytesMax;

    /// <summary>Things that a player's machine keeps. Default 2,000.</summary>
    public int ThingsMax { get; init; } = 2_000;

    /// <summary>Bytes of them, with what proves that they were let in. Default 8 MiB.</summary>
    public long BytesMax { get; init; } = 8 << 20;

    /// <summary>
    /// Assets that a machine keeps for others, beyond the library. Default 1,000. With 2,000 or more, the machine
    /// is a super-peer: it covers that many times more keys of the hash table, up to 16 times, and is queried first.
    /// </summary>
    public int KeptMax { get; init; } = DefaultKeptMax;

    /// <summary>Bytes of them. Default 4 MiB for every 1,000 of <see cref="KeptMax"/>.</summary>
    public long KeptBytesMax
    {
        get => _keptBytesMax ?? (4L << 20) * Breadth;
        init => _keptBytesMax = value;
    }

    /// <summary>How long a super-peer is online before it announces itself. Default 600,000 ms.</summary>
    public int SuperPeerAfterMs { get; init; } = 600_000;

    /// <summary>
    /// The sub-networks that this machine joins, by <see cref="ContentKind.Kind"/>. It votes on no other kinds and
    /// keeps no others, except what the player makes or looks for. Default none: all.
    /// </summary>
    public ImmutableArray<string> Kinds { get; init; } = [];

    /// <summary>Things that are voted on at one time, and as many objections. Default 64.</summary>
    public int RoundsMax { get; init; } = 64;

    /// <summary>How long a vote may take. Default 10,000 ms.</summary>
    public int VoteMs { get; init; } = 10_000;

    /// <summary>How long players may think about an objection. Default 600,000 ms.</summary>
    public int AppealMs { get; init; } = 600_000;

    /// <summary>
    /// Things that one player may propose, a minute, averaged. Default 20; a refused one counts four times.
    /// </summary>
    public int ProposalsPerMinute { get; init; } = 20;

    /// <summary>How often a player compares the library with another one's. Default 1,000 ms.</summary>
    public int CompareMs { get; init; } = 1_000;

    /// <summary>
    /// Metered kernels that make things, beside the engine's own (docs/guides/content-kernels.md). Default none. Each
    /// array has to stay the same object, since a machine compiles it once.
    /// </summary>
    public ImmutableArray<ReadOnlyMemory<byte>> Generators { get; init; } = [];

    /// <summary>
    /// Metered kernels that judge things, after the engine's own rules. They count in votes. Default none.
    /// </summary>
    public ImmutableArray<ReadOnlyMemory<byte>> Validators { get; init; } = [];

    /// <summary>
    /// Words that the game refuses in things, besides those of <see cref="LanguageFilter.Default"/>. They count in
    /// votes, so all players need the same ones. Default none.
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

    /// <summary>
    /// The established players, besides the author, who must be present for a vote: 1 to 24. With fewer, the server
    /// certifies. Default 3.
    /// </summary>
    public int VotersMin { get; init; } = 3;

    /// <summary>
    /// The assets that the server stores, at least 2. Newcomers can fill half of that. Default 5,000.
    /// </summary>
    public int StoredMax { get; init; } = 5_000;

    /// <summary>The assets of one author that the server stores, at least 1. Default 100.</summary>
    public int StoredPerAuthorMax { get; init; } = 100;

    /// <summary>The contests that are kept, 2 to 12. One host can have half of them. Default 8.</summary>
    public int ContestsMax { get; init; } = 8;

    /// <summary>How many times more keys than an ordinary peer this machine covers.</summary>
    internal byte Breadth => (byte)Math.Clamp(KeptMax / DefaultKeptMax, 1, BreadthMax);

    internal ContentOptions Validated() =>
        this
            is {
                VotersMin: >= 1 and <= Electorate.Max,
                StoredMax: >= 2,
                StoredPerAuthorMax: >= 1,
                ContestsMax: >= 2 and <= 12
            }
            ? this
            : throw new ArgumentException(
                "In ContentOptions, VotersMin must be 1 to 24, ContestsMax 2 to 12, StoredMax at least 2, and "
                    + "StoredPerAuthorMax at least 1."
            );
}
