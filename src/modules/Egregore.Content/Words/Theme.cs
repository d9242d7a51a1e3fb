namespace Egregore.Content.Words;

/// <summary>A kind of country, with the words for what is there.</summary>
internal sealed class Theme(string name, string words)
{
    private Lexicon? _lists;

    /// <summary>All themes; the first is the default.</summary>
    public static Theme[] All { get; } =
    [
        new("forest", ThemeWords.Forest),
        new("ruins", ThemeWords.Ruins),
        new("sea", ThemeWords.Sea),
        new("desert", ThemeWords.Desert),
        new("mountains", ThemeWords.Mountains),
        new("city", ThemeWords.City),
    ];

    /// <summary>The theme's name, as in <see cref="Recipe.Theme"/>.</summary>
    public string Name => name;

    /// <summary>The theme's words. Read when its first thing is made.</summary>
    public Lexicon Lists => _lists ??= new Lexicon(words);

    /// <summary>The theme of a name; the first if there is none.</summary>
    public static Theme Of(string name) => Array.Find(All, theme => theme.Name == name) ?? All[0];
}
