using System.Collections.Immutable;
using Egregore.Language;

namespace Egregore.Content.Sharing;

/// <summary>Bounds of what players share, with units and defaults.</summary>
public sealed record ContentOptions
{
    /// <summary>Things that a player's machine keeps. Default 2,000.</summary>
    public int ThingsMax { get; init; } = 2_000;

    /// <summary>Bytes of them, with what proves that they were let in. Default 8 MiB.</summary>
    public long BytesMax { get; init; } = 8 << 20;

    /// <summary>
    /// Things that a player's machine keeps for others, beyond the library. Default 1,000. A machine that keeps many
    /// times more is asked first.
    /// </summary>
    public int KeptMax { get; init; } = 1_000;

    /// <summary>Bytes of them. Default 4 MiB.</summary>
    public long KeptBytesMax { get; init; } = 4 << 20;

    /// <summary>
    /// Kinds of things that the player cares for: this machine votes on no others and keeps no others, except what the
    /// player makes or looks for. Default none: all.
    /// </summary>
    public ImmutableArray<ThingType> Kinds { get; init; } = [];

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
