using System.Collections.Immutable;
using Egregore.Content.Characters;
using Egregore.Content.Dialogs;
using Egregore.Content.Items;
using Egregore.Content.Maps;
using Egregore.Content.Quests;
using Egregore.Content.Words;

namespace Egregore.Content;

/// <summary>Generates valid characters, items, quests, maps and dialogs.</summary>
public static class ContentGenerator
{
    /// <summary>The themes that assets of the standard kinds can have; the first is the default.</summary>
    public static ImmutableArray<string> Themes => Names.Themes;

    /// <summary>Generates the asset of a recipe.</summary>
    /// <exception cref="NotSupportedException">The recipe's kind has no standard generator.</exception>
    public static Asset Make(Recipe recipe)
    {
        ArgumentNullException.ThrowIfNull(recipe);
        return Make(recipe, Generate);
    }

    /// <summary>Gives a generator a recipe with a valid theme and level, and wraps its result.</summary>
    internal static Asset Make(Recipe recipe, Func<Recipe, AssetData> generate)
    {
        var theme = recipe.Theme is "" ? new WantedTags(recipe.Wanted).Of("theme").FirstOrDefault("") : recipe.Theme;
        recipe = recipe with
        {
            Theme = Themes.Contains(theme) ? theme : Themes[0],
            Level = Math.Clamp(recipe.Level, 1, Recipe.LevelMax),
        };
        return new()
        {
            Data = generate(recipe),
            Theme = recipe.Theme,
            Level = (byte)recipe.Level,
            Seed = recipe.Seed,
        };
    }

    private static AssetData Generate(Recipe recipe) =>
        recipe.Kind switch
        {
            AssetDataType.Character => AssetData.Character(CharacterGenerator.Generate(recipe)),
            AssetDataType.Item => AssetData.Item(ItemGenerator.Generate(recipe)),
            AssetDataType.Quest => AssetData.Quest(QuestGenerator.Generate(recipe)),
            AssetDataType.Map => AssetData.Map(MapGenerator.Generate(recipe)),
            AssetDataType.Dialog => AssetData.Dialog(DialogGenerator.Generate(recipe)),
            _ => throw new NotSupportedException($"There is no generator for the kind {recipe.Kind}."),
        };
}
