using System.Collections.Immutable;

namespace Egregore.Content.Words;

/// <summary>The names in tags and word files: the themes, and the schema's enum members by value.</summary>
internal static class Names
{
    public static readonly string[] Kinds = ["", "character", "item", "quest", "map", "dialog"];

    public static readonly ImmutableArray<string> Themes = ["forest", "ruins", "sea", "desert", "mountains", "city"];

    public static readonly string[] Classes = Split("warrior ranger mage healer rogue bard smith scholar");

    public static readonly string[] Traits = Split(
        "brave timid patient hasty generous thrifty honest sly cheerful gloomy curious stubborn kind stern humble proud"
    );

    public static readonly string[] Items = Split("sword axe bow staff shield armour cloak amulet potion tool");

    public static readonly string[] Rarities = Split("common uncommon rare epic legendary");

    public static readonly string[] Stats = Split("attack defence magic healing");

    public static readonly string[] Affixes = Split(
        "flame frost storm light shadow swiftness warding life luck silence"
    );

    public static readonly string[] Goals = Split("recover rescue hunt heal repair reconcile deliver explore");

    public static readonly string[] Difficulties = Split("easy fair hard heroic");

    public static readonly string[] Topics = Split("rumour trade request warning directions riddle");

    private static readonly string[] SmallWords = Split("a an the of for to in at by and from on near as with");

    public static string Capitalize(string text) => char.ToUpperInvariant(text[0]) + text[1..];

    /// <summary>Converts to title case.</summary>
    public static string Title(string text) =>
        string.Join(
            ' ',
            text.Split(' ').Select((word, i) => i > 0 && SmallWords.Contains(word) ? word : Capitalize(word))
        );

    private static string[] Split(string names) => names.Split(' ');
}
