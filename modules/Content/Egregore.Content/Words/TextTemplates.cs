using System.Text;

namespace Egregore.Content.Words;

/// <summary>
/// Expands the templates of one asset's texts, as Tracery does. A slot such as <c>{town}</c> is drawn once, and stays
/// the same in all of them. <c>{town2}</c> is another draw, and <c>{Town}</c> begins with a capital.
/// </summary>
/// <param name="recipe">Supplies the seed, the theme and the vocabulary.</param>
/// <param name="file">The word file of the asset's kind.</param>
internal sealed class TextTemplates(Recipe recipe, string file)
{
    private const int RedrawsMax = 6;
    private const int DepthMax = 16;

    private readonly Dictionary<string, string> _slots = [];
    private readonly List<string> _used = [];

    public DeterministicRandom Random { get; } = new(recipe.Seed);

    /// <summary>The value of a slot, which is drawn at its first use.</summary>
    public string this[string slot]
    {
        get => _slots.GetValueOrDefault(slot) ?? (_slots[slot] = DrawUnused(() => Draw(slot, 1), _slots.ContainsValue));
        set => _slots[slot] = value;
    }

    /// <summary>Expands a random template of a list, and rarely one that was used before.</summary>
    public string Expand(string list)
    {
        _used.Add(DrawUnused(() => Random.Pick(Find(list)), _used.Contains));
        return Fill(_used[^1], slot => this[slot]);
    }

    /// <summary>The entries of a list.</summary>
    public string[] Find(string list) =>
        recipe.Words.Find(file, list)
        ?? recipe.Words.Find(recipe.Theme, list)
        ?? recipe.Words.Find("common", list)
        ?? throw new KeyNotFoundException($"There is no list of words called {list}.");

    private static string DrawUnused(Func<string> draw, Func<string, bool> isUsed)
    {
        var drawn = draw();
        for (var i = 0; i < RedrawsMax && isUsed(drawn); i++)
            drawn = draw();
        return drawn;
    }

    private static string Fill(string template, Func<string, string> valueOf)
    {
        var parts = template.Split('{');
        var text = new StringBuilder(parts[0]);
        foreach (var part in parts.Skip(1))
        {
            if (part.Split('}', 2) is not [[var initial, ..] slot, var rest])
                throw new InvalidOperationException($"'{template}' has a {{ without a list's name and a }}.");
            var isCapital = char.IsAsciiLetterUpper(initial);
            var word = valueOf(isCapital ? char.ToLowerInvariant(initial) + slot[1..] : slot);
            if ("aeiouAEIOU".Contains(word[0]) && EndsWithArticle(text))
                text.Insert(text.Length - 1, 'n');
            text.Append(isCapital ? Names.Capitalize(word) : word).Append(rest);
        }
        return text.ToString();
    }

    private static bool EndsWithArticle(StringBuilder text) =>
        text is [.., 'a' or 'A', ' '] && (text.Length == 2 || !char.IsAsciiLetter(text[^3]));

    /// <summary>A new value for a slot. The slots within it are drawn anew too.</summary>
    private string Draw(string slot, int depth) =>
        depth > DepthMax
            ? throw new InvalidOperationException($"The list of words called {slot} refers to itself.")
            : Fill(Random.Pick(Find(slot.TrimEnd('2', '3', '4'))), inner => Draw(inner, depth + 1));
}
