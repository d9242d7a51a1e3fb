using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content;

/// <summary>Makes characters, items, quests, maps and dialogs that <see cref="ContentValidator"/> accepts.</summary>
public static class ContentGenerator
{
    /// <summary>The themes that assets of the standard kinds can have; the first is the default.</summary>
    public static ImmutableArray<string> Themes { get; } = ["forest", "ruins", "sea", "desert", "mountains", "city"];

    /// <summary>Makes what a recipe asks for.</summary>
    /// <exception cref="NotSupportedException">The recipe's kind is unknown.</exception>
    public static Creation Make(Recipe recipe)
    {
        recipe = Completed(recipe);
        var kind = StandardContent.All.FirstOrDefault(kind => kind.Type == recipe.Kind && kind.CanGenerate)
            ?? throw new NotSupportedException($"Nothing makes a thing of kind {recipe.Kind}.");
        return Wrap(kind.Make(recipe), recipe);
    }

    private static Recipe Completed(Recipe recipe)
    {
        ArgumentNullException.ThrowIfNull(recipe);
        var theme = recipe.Theme.Length > 0 ? recipe.Theme : new Wishes(recipe.Wanted).First("theme") ?? "";
        return recipe with
        {
            Theme = Themes.Contains(theme) ? theme : Themes[0],
            Level = Math.Clamp(recipe.Level, 1, Recipe.LevelMax),
        };
    }

    private static Creation Wrap(Thing thing, Recipe recipe) =>
        new()
        {
            Thing = thing,
            Theme = recipe.Theme,
            Level = (byte)recipe.Level,
            Seed = recipe.Seed,
        };
}
