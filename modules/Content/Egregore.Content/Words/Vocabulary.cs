using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content;

/// <summary>The word files from which the standard generators write. A game can replace or translate each.</summary>
/// <remarks>
/// A file has named lists. <c>foe: wolves, bandits</c> is a list of words. After <c>foe:</c> alone, each indented line
/// is an entry. In an entry, <c>{foe}</c> stands for an entry of that list.
/// </remarks>
public sealed class Vocabulary
{
    private readonly Func<string, string, string[]?> _find;

    private Vocabulary(Func<string, string, string[]?> find) => _find = find;

    /// <summary>The files' names: one for all kinds, one for each kind with texts, and one for each theme.</summary>
    public static ImmutableArray<string> Files { get; } =
    ["common", "characters", "items", "quests", "dialogs", .. Names.Themes];

    /// <summary>The words that come with the module.</summary>
    public static Vocabulary English { get; } = LoadLazily();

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
    public Vocabulary With(string file, string text)
    {
        var (replaced, lists) = (Known(file), Parse(text));
        return new((name, list) => (name == replaced ? lists.GetValueOrDefault(list) : null) ?? Find(name, list));
    }

    internal string[]? Find(string file, string list) => _find(file, list);

    private static Vocabulary LoadLazily()
    {
        var files = Files.ToDictionary(
            file => file,
            file => new Lazy<Dictionary<string, string[]>>(() => Parse(EnglishText(file)))
        );
        return new((file, list) => files.GetValueOrDefault(file)?.Value.GetValueOrDefault(list));
    }

    /// <summary>Lists with the same name are joined.</summary>
    private static Dictionary<string, string[]> Parse(string text)
    {
        var (name, entries) = ("", new List<(string List, string Entry)>());
        foreach (
            var line in text.Split('\n').Select(line => line.TrimEnd()).Where(line => line is not ("" or ['#', ..]))
        )
        {
            if (line[0] == ' ')
            {
                entries.Add((name, line.Trim()));
                continue;
            }
            if (line.Split(':', 2) is not [not "" and var list, var words])
                throw new ArgumentException($"In a word file, '{line}' must be indented, or start with 'name:'.");
            name = list;
            entries.AddRange(
                words.TrimStart().Split(", ", StringSplitOptions.RemoveEmptyEntries).Select(word => (list, word))
            );
        }
        return entries
            .GroupBy(one => one.List, one => one.Entry)
            .ToDictionary(list => list.Key, list => list.ToArray());
    }

    private static string Known(string file) =>
        Files.Contains(file)
            ? file
            : throw new ArgumentException($"There is no word file '{file}'; use one of {string.Join(", ", Files)}.");
}
