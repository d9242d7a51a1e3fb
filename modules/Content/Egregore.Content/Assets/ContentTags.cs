using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content;

/// <summary>Derives an asset's tags, for searches and preferences.</summary>
public static class ContentTags
{
    private const int ChoicesMax = 8;

    /// <summary>
    /// The tags of a valid asset, such as <c>kind:item</c>, <c>theme:forest</c>, <c>item:bow</c> and
    /// <c>rarity:rare</c>. A <see cref="Recipe"/> can request any of them except <c>kind</c>.
    /// </summary>
    public static ImmutableArray<string> Of(Asset asset)
    {
        ArgumentNullException.ThrowIfNull(asset);
        if (asset.Data.Value is Custom custom)
        {
            var choices =
                from field in custom.Record.Flatten()
                where field.Value.Kind == ValueKind.Choice
                select $"{field.Path.Split('.')[0]}:{field.Value.Text}".ToLowerInvariant();
            return ["kind:" + custom.Kind, .. choices.Distinct().Take(ChoicesMax)];
        }
        string[] own = asset.Data.Value switch
        {
            Character character =>
            [
                "class:" + Names.Classes[(int)character.Class],
                .. character.Traits.Select(trait => "trait:" + Names.Traits[(int)trait]),
            ],
            Item item =>
            [
                "item:" + Names.Items[(int)item.Kind],
                "rarity:" + Names.Rarities[(int)item.Rarity],
                .. item.Affixes.Select(affix => "affix:" + Names.Affixes[(int)affix.Kind]),
            ],
            Quest quest =>
            [
                "goal:" + Names.Goals[(int)quest.Goal],
                "difficulty:" + Names.Difficulties[(int)quest.Difficulty],
            ],
            Dialog dialog => ["topic:" + Names.Topics[(int)dialog.Topic]],
            _ => [],
        };
        return ["kind:" + Names.Kinds[(int)asset.Data.Type], "theme:" + asset.Theme, .. own];
    }
}
