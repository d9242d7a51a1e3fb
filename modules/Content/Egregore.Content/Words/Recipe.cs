using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content;

/// <summary>The input of a generator. The same recipe gives the same bytes on every host.</summary>
/// <param name="Kind">What to generate.</param>
/// <param name="Seed">The only source of randomness.</param>
public sealed record Recipe(AssetDataType Kind, ulong Seed)
{
    /// <summary>The highest level of a character, item, quest or map.</summary>
    public const int LevelMax = 20;

    /// <summary>The name of a theme, such as <c>forest</c>; an unknown one counts as the first.</summary>
    public string Theme { get; init; } = "";

    /// <summary>1 to <see cref="LevelMax"/>.</summary>
    public int Level { get; init; } = 1;

    /// <summary>
    /// The tags that the asset should have, the most wanted first, such as <c>class:ranger</c>. A generator follows
    /// them where the rules allow.
    /// </summary>
    public ImmutableArray<string> Wanted { get; init; } = [];

    /// <summary>The words to write with. Default <see cref="Vocabulary.English"/>.</summary>
    public Vocabulary Words { get; init; } = Vocabulary.English;

    /// <summary>For a dialog: the valid character that it is about. Default: a random one.</summary>
    public Character? Speaker { get; init; }

    /// <summary>The kind's name, which <see cref="Kind"/> does not give for a game's own kinds.</summary>
    internal string KindName { get; init; } = Names.Kinds.ElementAtOrDefault((int)Kind) ?? "";
}
