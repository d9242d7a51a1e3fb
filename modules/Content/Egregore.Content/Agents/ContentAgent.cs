using System.Collections.Immutable;
using Egregore.Content.Preferences;
using Egregore.Content.Sharing;
using Egregore.Content.Words;
using Egregore.Wire;

namespace Egregore.Content.Agents;

/// <summary>Generates one asset for one player, and records how it was rated.</summary>
/// <remarks>
/// For each group of tags, such as the theme or the class, the agent requests a liked tag at most half of the time, and
/// otherwise leaves the choice to the generator. It never requests a tag that half of the recent drafts already have.
/// So the player's favourite reaches about half of the drafts, and the other half explores.
/// </remarks>
/// <param name="recipe">What to make. The agent chooses the wanted tags, and the theme if it is empty.</param>
/// <param name="player">The player whose preferences apply.</param>
/// <param name="memories">What earlier agents have learned.</param>
/// <param name="preferences">The players' ratings.</param>
/// <param name="nowMs">The current time.</param>
public sealed class ContentAgent(
    Recipe recipe,
    PeerId player,
    Memories memories,
    PreferenceModel preferences,
    long nowMs
)
{
    private const int RecalledMax = 12;

    // The highest probability that a group's tag is requested, and the share at which requests stop.
    private const double ShareMax = 0.5;

    // A favourite tag that adds fewer stars than this is requested less often.
    private const double SignificantStars = 0.25;

    private readonly ImmutableArray<Memory> _recalled = memories.Recall(
        recipe.Theme is "" ? [$"kind:{recipe.KindName}"] : [$"kind:{recipe.KindName}", $"theme:{recipe.Theme}"],
        nowMs,
        RecalledMax
    );
    private ImmutableArray<string> _generatedTags = [];

    /// <summary>Generates the asset. The same recipe, memories and preferences give the same one.</summary>
    public Asset Make() => Make(ContentGenerator.Make)!;

    /// <summary>Records the asset's rating, 1 to 5 stars, for later agents.</summary>
    /// <exception cref="InvalidOperationException">It has made nothing yet.</exception>
    public void Learn(int stars, long timeMs)
    {
        if (_generatedTags.IsEmpty)
            throw new InvalidOperationException("Call Make before Learn.");
        stars = Math.Clamp(stars, 1, 5);
        // Agents request what was liked, so high ratings matter most.
        var importance = (byte)(stars * Memories.ImportanceMax / 5);
        memories.Add(
            new()
            {
                Tags = _generatedTags,
                Stars = (byte)stars,
                Importance = importance,
                Recalled = timeMs,
            }
        );
    }

    /// <summary>The same as <see cref="Make()"/>, with a generator that may fail.</summary>
    internal Asset? Make(Func<Recipe, Asset?> generate)
    {
        if (generate(Plan()) is not { } generated)
            return null;
        memories.AddDraft(recipe.KindName, _generatedTags = ContentTags.Of(generated));
        return generated;
    }

    /// <summary>Draws the theme and the tags to request.</summary>
    internal Recipe Plan()
    {
        // The generator draws from the seed itself.
        var random = new DeterministicRandom(~recipe.Seed);
        var anyTheme = random.Pick(ContentGenerator.Themes);
        ImmutableArray<string> wanted = [];
        foreach (var group in Weights().GroupBy(one => one.Tag.Split(':')[0]))
        {
            var draw = random.Next(1_000) / (1_000 * ShareMax) * Math.Max(1, group.Sum(one => one.Weight));
            var tag = group.FirstOrDefault(one => (draw -= one.Weight) < 0).Tag;
            if (tag is not null && memories.ShareOfDrafts(recipe.KindName, tag) < ShareMax)
                wanted = wanted.Add(tag);
        }
        var theme = recipe.Theme is "" ? new WantedTags(wanted).Of("theme").FirstOrDefault(anyTheme) : recipe.Theme;
        return recipe with { Theme = recipe.Kind == AssetDataType.Custom ? "" : theme, Wanted = wanted };
    }

    /// <summary>The liked tags, the favourite first, with weights up to 1. Squaring weakens accidental ones.</summary>
    private IEnumerable<(string Tag, double Weight)> Weights()
    {
        var remembered = new TagWeights([
            .. _recalled.Select(one => (one.Tags, (double)one.Stars - Entry.NeutralStars, 1.0)),
        ]);
        var likes = preferences
            .Likes(player)
            .Concat(remembered.Liked())
            .GroupBy(like => like.Tag, (tag, all) => (Tag: tag, Stars: all.Sum(like => like.Stars)))
            .OrderByDescending(like => like.Stars)
            .ToArray();
        var best = Math.Max(SignificantStars, likes.FirstOrDefault().Stars);
        return likes.Select(like => (like.Tag, like.Stars * like.Stars / (best * best)));
    }
}
