using System.Text;
using Egregore.World;

namespace Egregore.Content.Words;

/// <summary>
/// Tells the texts of one thing. What a slot such as <c>{town}</c> stands for is drawn once and stays the same in all
/// texts of the thing; <c>{town2}</c> is another one, and <c>{Town}</c> begins with a capital.
/// </summary>
/// <param name="recipe">Has the seed, the theme and the vocabulary.</param>
/// <param name="file">The word file of the asset's kind.</param>
internal sealed class TextTemplates(Recipe recipe, string file)
{
    private const int Draws = 6;
    private const int DepthMax = 16;
    private int _depth;
    private readonly Dictionary<string, string> _known = new(StringComparer.Ordinal);
    private readonly List<string> _told = [];

    /// <summary>The only source of chance.</summary>
    public DeterministicRandom Random { get; } = new(recipe.Seed);

    /// <summary>What a slot stands for; drawn at the first call.</summary>
    public string this[string slot]
    {
        get
        {
            if (_known.TryGetValue(slot, out var known))
                return known;
            var drawn = Draw(slot);
            for (var i = 0; i < Draws && _known.ContainsValue(drawn); i++)
                drawn = Draw(slot);
            return _known[slot] = drawn;
        }
        set => _known[slot] = value;
    }

    /// <summary>An entry of a list with its slots filled, and rarely one that was told before.</summary>
    public string Tell(string list)
    {
        var entries = Find(list);
        var entry = entries[Random.Next(entries.Length)];
        for (var i = 0; i < Draws && _told.Contains(entry); i++)
            entry = entries[Random.Next(entries.Length)];
        _told.Add(entry);
        return Fill(entry, isNew: false);
    }

    /// <summary>The first entry of a list, without a random draw.</summary>
    public string First(string list) => Find(list)[0];

    /// <summary>A new word for a slot, which nothing remembers.</summary>
    private string Draw(string slot)
    {
        var entries = Find(slot.TrimEnd('2', '3', '4'));
        if (++_depth > DepthMax)
            throw new InvalidOperationException($"The list of words called {slot} refers to itself.");
        var word = Fill(entries[Random.Next(entries.Length)], isNew: true);
        _depth--;
        return word;
    }

    private string[] Find(string list) =>
        recipe.Words.Find(file, list)
        ?? recipe.Words.Find(recipe.Theme, list)
        ?? recipe.Words.Find("common", list)
        ?? throw new KeyNotFoundException($"There is no list of words called {list}.");

    private string Fill(string text, bool isNew)
    {
        var open = text.IndexOf('{', StringComparison.Ordinal);
        if (open < 0)
            return text;
        var filled = new StringBuilder(text.Length * 2);
        var at = 0;
        for (; open >= 0; open = text.IndexOf('{', at))
        {
            filled.Append(text, at, open - at);
            at = text.IndexOf('}', open) + 1;
            if (at <= open + 2)
                throw new InvalidOperationException($"'{text}' has a {{ without a list's name and a }}.");
            var slot = text[(open + 1)..(at - 1)];
            var isCapital = char.IsAsciiLetterUpper(slot[0]);
            slot = isCapital ? char.ToLowerInvariant(slot[0]) + slot[1..] : slot;
            var word = isNew ? Draw(slot) : this[slot];
            if (IsVowel(word[0]) && EndsWithArticle(filled))
                filled.Insert(filled.Length - 1, 'n');
            filled.Append(isCapital ? char.ToUpperInvariant(word[0]) : word[0]).Append(word, 1, word.Length - 1);
        }
        return filled.Append(text, at, text.Length - at).ToString();
    }

    private static bool IsVowel(char letter) => "aeiouAEIOU".Contains(letter, StringComparison.Ordinal);

    private static bool EndsWithArticle(StringBuilder text) =>
        text.Length >= 2
        && text[^1] == ' '
        && text[^2] is 'a' or 'A'
        && (text.Length == 2 || !char.IsAsciiLetter(text[^3]));
}
