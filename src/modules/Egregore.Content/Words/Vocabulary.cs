using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content;

/// <summary>The word files from which the standard generators write. A game can replace or translate each.</summary>
public sealed class Vocabulary
{
    private readonly Vocabulary? _fallback;
    private readonly Dictionary<string, Lazy<Lexicon>> _files = new(StringComparer.Ordinal);

    private Vocabulary()
    {
        foreach (var file in Files)
            _files.Add(file, new(() => new Lexicon(EnglishText(file))));
    }

    private Vocabulary(Vocabulary fallback) => _fallback = fallback;

    /// <summary>The files' names: one for all kinds, one for each kind with texts, and one for each theme.</summary>
    public static ImmutableArray<string> Files { get; } =
    ["common", "characters", "items", "quests", "dialogs", .. ContentGenerator.Themes];

    /// <summary>The words that come with the module.</summary>
    public static Vocabulary English { get; } = new();

    /// <summary>Returns the text of one of <see cref="Files"/>, to start a translation from.</summary>
    /// <exception cref="ArgumentException">There is no such file.</exception>
    public static string EnglishText(string file)
    {
        using var reader = new StreamReader(
            typeof(Vocabulary).Assembly.GetManifestResourceStream($"words/{Known(file)}")!
        );
        return reader.ReadToEnd();
    }

    /// <summary>Returns a copy in which the lists of a text replace those with the same names in a file.</summary>
    /// <exception cref="ArgumentException">There is no such file, or a line is malformed.</exception>
    public Vocabulary With(string file, string text) =>
        new(this) { _files = { [Known(file)] = new(new Lexicon(text)) } };

    internal string[]? Find(string file, string list) =>
        _files.GetValueOrDefault(file)?.Value.Find(list) ?? _fallback?.Find(file, list);

    private static string Known(string file) =>
        Files.Contains(file)
            ? file
            : throw new ArgumentException($"There is no word file '{file}'; use one of {string.Join(", ", Files)}.");
}
