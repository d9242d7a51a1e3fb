using System.Collections.Immutable;
using Egregore.Content.Characters;
using Egregore.Content.Dialogs;
using Egregore.Content.Items;
using Egregore.Content.Maps;
using Egregore.Content.Quests;
using Egregore.Content.Words;

namespace Egregore.Content;

/// <summary>Makes characters, items, quests, maps and dialogs that <see cref="ContentValidator"/> accepts.</summary>
public static class ContentGenerator
{
    /// <summary>The themes that things can have; the first is the default.</summary>
    public static ImmutableArray<string> Themes { get; } = [.. Theme.All.Select(theme => theme.Name)];

    /// <summary>Makes what a recipe asks for.</summary>
    /// <exception cref="NotSupportedException">The recipe's kind is unknown.</exception>
    public static Creation Make(Recipe recipe) => Generate(recipe, isOutline: false);

    /// <summary>Enough of the same thing for its <see cref="ContentTags"/>, without long texts and tiles.</summary>
    internal static Creation Outline(Recipe recipe) => Generate(recipe, isOutline: true);

    private static Creation Generate(Recipe recipe, bool isOutline)
    {
        ArgumentNullException.ThrowIfNull(recipe);
        var wishes = new Wishes(recipe.Wanted);
        var themeName = recipe.Theme.Length > 0 ? recipe.Theme : wishes.First("theme") ?? "";
        if (recipe.Kind == ThingType.Map && !isOutline)
            return MapGenerator.Make(recipe with { Theme = themeName });

        var theme = Theme.Of(themeName);
        var level = Math.Clamp(recipe.Level, 1, Recipe.LevelMax);
        return new Creation
        {
            Thing = recipe.Kind switch
            {
                ThingType.Map => Thing.Map(new Map()),
                ThingType.Character when isOutline => Thing.Character(
                    CharacterGenerator.Outline(With(CharacterWords.Lists), wishes)
                ),
                ThingType.Quest when isOutline => Thing.Quest(QuestGenerator.Outline(With(QuestWords.Lists), wishes)),
                ThingType.Dialog when isOutline => Thing.Dialog(
                    DialogGenerator.Outline(With(DialogWords.Lists), wishes)
                ),
                ThingType.Character => Thing.Character(
                    CharacterGenerator.Make(With(CharacterWords.Lists), wishes, level)
                ),
                ThingType.Item => Thing.Item(ItemGenerator.Make(With(ItemWords.Lists), wishes, level)),
                ThingType.Quest => Thing.Quest(QuestGenerator.Make(With(QuestWords.Lists), wishes, level)),
                ThingType.Dialog => Thing.Dialog(DialogGenerator.Make(With(DialogWords.Lists), wishes)),
                _ => throw new NotSupportedException($"Nothing makes a thing of kind {recipe.Kind}."),
            },
            Theme = theme.Name,
            Level = (byte)level,
            Seed = recipe.Seed,
        };

        TextTemplates With(Lexicon words) => new(theme, words, recipe.Seed);
    }
}
