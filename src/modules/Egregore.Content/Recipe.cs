using System.Collections.Immutable;

namespace Egregore.Content;

/// <summary>What a generator is asked for. The same recipe gives the same bytes on every host.</summary>
/// <param name="Kind">What to make.</param>
/// <param name="Seed">The only source of chance.</param>
public sealed record Recipe(ThingType Kind, ulong Seed)
{
    /// <summary>The highest level of a character, item, quest or map.</summary>
    public const int LevelMax = 20;

    /// <summary>The name of a theme, such as <c>forest</c>; an unknown one counts as the first.</summary>
    public string Theme { get; init; } = "";

    /// <summary>1 to <see cref="LevelMax"/>.</summary>
    public int Level { get; init; } = 1;

    /// <summary>
    /// Tags that the creation should have, the most wanted first, such as <c>class:ranger</c>. A generator follows them
    /// where the rules allow.
    /// </summary>
    public ImmutableArray<string> Wanted { get; init; } = [];

    /// <summary>The words to write with. Default <see cref="Vocabulary.English"/>.</summary>
    public Vocabulary Words { get; init; } = Vocabulary.English;

    /// <summary>For a dialog: the valid character whose class, trait and story it is about. Default: anybody.</summary>
    public Character? Speaker { get; init; }
}
