namespace Egregore.Content.Words;

/// <summary>What the schema's enums are called in tags and sentences, by value.</summary>
internal static class Names
{
    public static readonly string[] Kinds = ["", "character", "item", "quest", "map", "dialog"];

    public static readonly string[] Classes = Split("warrior ranger mage healer rogue bard smith scholar");

    public static readonly string[] Traits = Split(
        "brave timid patient hasty generous thrifty honest sly cheerful gloomy curious stubborn kind stern humble proud"
    );

    public static readonly string[] Attributes = Split("strength agility endurance wits will charm");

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

    /// <summary>A name with "a" or "an" before it.</summary>
    public static string Article(string name) => (name[0] is 'a' or 'e' or 'i' or 'o' or 'u' ? "an " : "a ") + name;

    /// <summary>The same with a capital at its beginning.</summary>
    public static string Capital(string text) => char.ToUpperInvariant(text[0]) + text[1..];

    /// <summary>A heading: all words but the small ones begin with a capital.</summary>
    public static string Title(string text)
    {
        var words = text.Split(' ');
        for (var i = 0; i < words.Length; i++)
        {
            if (i == 0 || Array.IndexOf(SmallWords, words[i]) < 0)
                words[i] = Capital(words[i]);
        }
        return string.Join(' ', words);
    }

    private static string[] Split(string names) => names.Split(' ');
}
