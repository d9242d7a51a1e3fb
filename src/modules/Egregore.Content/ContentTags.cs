using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content;

/// <summary>Says in short words what a creation is, for search and taste.</summary>
public static class ContentTags
{
    private const int ChoicesMax = 8;

    /// <summary>
    /// The creation's tags, such as <c>kind:item</c>, <c>theme:forest</c>, <c>item:bow</c>, <c>rarity:rare</c>. A
    /// <see cref="Recipe"/> can want each of them but the first.
    /// </summary>
    /// <param name="creation">One that <see cref="ContentValidator"/> accepts.</param>
    public static ImmutableArray<string> Of(Creation creation)
    {
        ArgumentNullException.ThrowIfNull(creation);
        if (creation.Thing.Value is Custom custom)
            return ["kind:" + custom.Kind, .. OfChoices(custom.Record).Distinct().Take(ChoicesMax)];
        return
        [
            "kind:" + Names.Kinds[(int)creation.Thing.Type],
            "theme:" + creation.Theme,
            .. creation.Thing.Value switch
            {
                Character character => OfCharacter(character),
                Item item => OfItem(item),
                Quest quest =>
                [
                    "goal:" + Names.Goals[(int)quest.Goal],
                    "difficulty:" + Names.Difficulties[(int)quest.Difficulty],
                ],
                Dialog dialog => ["topic:" + Names.Topics[(int)dialog.Topic]],
                _ => Enumerable.Empty<string>(),
            },
        ];
    }

    private static IEnumerable<string> OfChoices(FieldValue record) =>
        record
            .Flatten()
            .Where(field => field.Value.Kind == ValueKind.Choice)
            .Select(field => $"{field.Path.Split('.')[0]}:{field.Value.Text}".ToLowerInvariant());

    private static IEnumerable<string> OfCharacter(Character character) =>
        [
            "class:" + Names.Classes[(int)character.Class],
            .. character.Traits.Select(trait => "trait:" + Names.Traits[(int)trait]),
        ];

    private static IEnumerable<string> OfItem(Item item) =>
        [
            "item:" + Names.Items[(int)item.Kind],
            "rarity:" + Names.Rarities[(int)item.Rarity],
            .. item.Affixes.Select(affix => "affix:" + Names.Affixes[(int)affix.Kind]),
        ];
}
