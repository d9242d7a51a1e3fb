using System.Collections.Immutable;

namespace Egregore.Language;

/// <summary>The offensive words and phrases of one language.</summary>
/// <param name="Language">Its English name, such as <c>Italian</c>.</param>
/// <param name="Text">
/// One entry on each line; <c>#</c> starts a comment. <c>word</c> matches a whole word, <c>word*</c> the start of one,
/// and <c>*word*</c> anywhere. <c>!word</c> is an allowed word: matches inside it are ignored.
/// </param>
public sealed record WordList(string Language, string Text);

/// <summary>
/// Finds offensive words, even if they are written with lookalike letters, digits, accents, invisible
/// characters, repeated letters or spaces. It looks inside compounds, but Scunthorpe and assassins pass.
/// </summary>
public sealed class LanguageFilter
{
    /// <summary>The longest text that is checked; a longer one is refused.</summary>
    public const int LengthMax = 65_536;

    /// <summary>The maximum number of entries across all lists.</summary>
    public const int EntriesMax = 20_000;

    private const int SpelledMin = 3;

    /// <summary>The right-to-left override, which displays the following text reversed.</summary>
    private const char RightToLeft = '\u202E';
    private static readonly string[] Languages = ["English", "German", "Spanish", "French"];

    private readonly WordTree _words = new();

    /// <summary>Creates a filter from word lists.</summary>
    /// <exception cref="ArgumentException">An entry is too long, or there are too many entries.</exception>
    public LanguageFilter(params IEnumerable<WordList> lists)
    {
        var entries = 0;
        foreach (var list in lists)
        {
            foreach (var line in list.Text.Split('\n'))
            {
                var entry = line.Split('#')[0].Trim();
                if (entry.Length > WordTree.LengthMax || (entry.Length > 0 && ++entries > EntriesMax))
                {
                    throw new ArgumentException(
                        $"The {list.Language} list has an entry of more than {WordTree.LengthMax} characters, or all "
                            + $"lists have more than {EntriesMax} entries.",
                        nameof(lists)
                    );
                }
                _words.Add(entry, list.Language);
            }
        }
    }

    /// <summary>The lists that come with the engine: English, German, Spanish and French.</summary>
    public static ImmutableArray<WordList> Lists { get; } = [.. Languages.Select(Read)];

    /// <summary>The filter of <see cref="Lists"/>, which the engine uses.</summary>
    public static LanguageFilter Default { get; } = new(Lists);

    /// <summary>Checks an untrusted text.</summary>
    /// <param name="text">Any characters.</param>
    /// <param name="subject">The beginning of the returned sentence.</param>
    /// <returns>Null if it is clean, or one sentence that names the language and does not repeat the word.</returns>
    public string? Check(string text, string subject = "The text")
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Length > LengthMax)
            return $"{subject} has {text.Length} characters; the limit is {LengthMax}.";
        var runs = Run.Of(text);
        var language = Find(runs);
        if (language is null && text.Contains(RightToLeft, StringComparison.Ordinal))
        {
            runs.Reverse();
            language = Find(runs);
        }
        return language is null ? null : $"{subject} has a word or phrase that is not allowed ({language}).";
    }

    private string? Find(List<Run> runs) => _words.Find(runs) ?? FindSpelled(runs);

    // Joins isolated letters: "f o o" is "foo".
    private string? FindSpelled(List<Run> runs)
    {
        var letters = new List<Run>();
        for (var i = 0; i <= runs.Count; i++)
        {
            if (i < runs.Count && runs[i].IsSpace)
                continue;
            var isAlone =
                i < runs.Count && (i == 0 || runs[i - 1].IsSpace) && (i + 1 == runs.Count || runs[i + 1].IsSpace);
            if (isAlone)
            {
                Run.Add(letters, runs[i]);
                continue;
            }
            if (letters.Count >= SpelledMin && _words.Find(letters, isSpelled: true) is { } language)
                return language;
            letters.Clear();
        }
        return null;
    }

    private static WordList Read(string language)
    {
        using var stream = typeof(LanguageFilter).Assembly.GetManifestResourceStream($"language/{language}.txt")!;
        using var reader = new StreamReader(stream);
        return new(language, reader.ReadToEnd());
    }
}
