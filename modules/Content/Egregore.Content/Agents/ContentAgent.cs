using System.Collections.Immutable;
using Egregore.Content.Preferences;
using Egregore.Content.Sharing;
using Egregore.Content.Words;
using Egregore.Protocol;

namespace Egregore.Content.Agents;

/// <summary>Generates one asset for one player, and records how it was rated.</summary>
/// <remarks>
/// For each group of tags, such as the theme or the class, the agent requests a liked tag at most half of the time, and
/// otherwise leaves the choice to the generator. It never requests a tag that half of the recent drafts already have.
/// So the player's favourite reaches about half of the drafts, and the other half explores. Likewise, the agent
/// avoids the most disliked tag nine times out of ten, so that the player can still revise that opinion.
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
    private const int AttemptsMax = 4;
    private const int AvoidedPercentMax = 90;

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
        var plan = Plan(out var avoided);
        if (generate(plan) is not { } generated)
            return null;
        var seeds = new DeterministicRandom(plan.Seed);
        for (var i = 1; i < AttemptsMax && Flaws(generated) > 0; i++)
        {
            if (generate(plan with { Seed = seeds.NextUInt64() }) is { } other && IsBetter(other))
                generated = other;
        }
        memories.AddDraft(recipe.KindName, _generatedTags = ContentTags.Of(generated));
        return generated;

        // Avoiding one tag must not let another take over.
        bool IsBetter(Asset other) =>
            Flaws(other) < Flaws(generated) && ContentTags.Of(other).Except(ContentTags.Of(generated)).All(HasRoom);

        // The plan has settled the theme, so another attempt cannot change it.
        int Flaws(Asset draft) =>
            ContentTags.Of(draft).Count(tag => tag != $"theme:{draft.Theme}" && avoided.Contains(tag));
    }

    /// <summary>Draws the theme, the tags to request and those to avoid.</summary>
    internal Recipe Plan(out HashSet<string> avoided)
    {
        // The generator draws from the seed itself.
        var random = new DeterministicRandom(~recipe.Seed);
        var anyTheme = random.Pick(ContentGenerator.Themes);
        ImmutableArray<string> wanted = [];
        foreach (var group in Weights(sign: 1).GroupBy(one => one.Tag.Split(':')[0]))
        {
            var draw = random.Next(1_000) / (1_000 * ShareMax) * Math.Max(1, group.Sum(one => one.Weight));
            var tag = group.FirstOrDefault(one => (draw -= one.Weight) < 0).Tag;
            if (tag is not null && HasRoom(tag))
                wanted = wanted.Add(tag);
        }
        var disliked = Weights(sign: -1).Where(one => random.Next(100) < AvoidedPercentMax * one.Weight);
        avoided = [.. disliked.Select(one => one.Tag)];
        var themes = ContentGenerator.Themes.RemoveRange(new WantedTags([.. avoided]).Of("theme"));
        if (!themes.IsEmpty && !themes.Contains(anyTheme))
            anyTheme = random.Pick(themes);
        var theme = recipe.Theme is "" ? new WantedTags(wanted).Of("theme").FirstOrDefault(anyTheme) : recipe.Theme;
        return recipe with { Theme = recipe.Kind == AssetDataType.Custom ? "" : theme, Wanted = wanted };
    }

    private bool HasRoom(string tag) => memories.ShareOfDrafts(recipe.KindName, tag) < ShareMax;

    /// <summary>Tags with weights up to 1, the strongest first. Squaring weakens accidental ones.</summary>
    /// <param name="sign">1 for the liked tags, -1 for the disliked ones.</param>
    private IEnumerable<(string Tag, double Weight)> Weights(int sign)
    {
        var remembered = new TagWeights([
            .. _recalled.Select(one => (one.Tags, (double)one.Stars - MessageRules.NeutralStars, 1.0)),
        ]);
        var likes = preferences
            .Opinions(player)
            .Concat(remembered.Significant())
            .GroupBy(like => like.Tag, (tag, all) => (Tag: tag, Stars: sign * all.Sum(like => like.Stars)))
            .Where(like => like.Stars > 0)
            .OrderByDescending(like => like.Stars)
            .ToArray();
        var best = Math.Max(SignificantStars, likes.FirstOrDefault().Stars);
        return likes.Select(like => (like.Tag, like.Stars * like.Stars / (best * best)));
    }
}
