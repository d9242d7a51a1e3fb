using System.Collections.Immutable;
using Egregore.Content.Taste;
using Egregore.Content.Words;
using Egregore.Wire;

namespace Egregore.Content.Agents;

/// <summary>What an agent is asked for.</summary>
/// <param name="Kind">What to make.</param>
/// <param name="AskedBy">The player it should please.</param>
/// <param name="Seed">The only source of randomness.</param>
public sealed record AgentTask(ThingType Kind, PeerId AskedBy, ulong Seed)
{
    /// <summary>As in <see cref="Recipe.Theme"/>; empty: the agent chooses.</summary>
    public string Theme { get; init; } = "";

    /// <summary>As in <see cref="Recipe.Level"/>.</summary>
    public int Level { get; init; } = 1;

    /// <summary>As in <see cref="Recipe.Words"/>.</summary>
    public Vocabulary Words { get; init; } = Vocabulary.English;

    /// <summary>The kind's name, which <see cref="Kind"/> does not give for a game's own kinds.</summary>
    internal string KindName { get; init; } = Names.Kinds.ElementAtOrDefault((int)Kind) ?? "";
}

/// <summary>
/// Generates one asset for one player, and records how it was rated.
/// </summary>
/// <remarks>
/// For each group of tags, such as the theme or the class, the agent requests a liked tag at most half of the time, and
/// otherwise leaves the choice to the generator. It never requests a tag that half of the recent drafts already have.
/// So the player's favourite reaches about half of the drafts, and the other half explores.
/// </remarks>
public sealed class ContentAgent
{
    /// <summary>Memories that it begins with.</summary>
    public const int RecalledMax = 12;

    /// <summary>The highest chance that a group's tag is requested, and the share at which requests stop.</summary>
    private const double ShareMax = 0.5;

    /// <summary>A favourite tag that adds fewer stars than this is requested less often.</summary>
    private const double ClearStars = 0.25;

    private readonly AgentTask _task;
    private readonly Memories _memories;
    private readonly PreferenceModel _taste;
    private ImmutableArray<string> _madeTags = [];

    /// <summary>Starts an agent.</summary>
    /// <param name="task">What to make, and for which player.</param>
    /// <param name="memories">What earlier agents learned.</param>
    /// <param name="taste">What players like.</param>
    /// <param name="nowMs">The time.</param>
    public ContentAgent(AgentTask task, Memories memories, PreferenceModel taste, long nowMs)
    {
        ArgumentNullException.ThrowIfNull(task);
        ArgumentNullException.ThrowIfNull(memories);
        (_task, _memories, _taste) = (task, memories, taste);
        var kind = "kind:" + task.KindName;
        Recalled = memories.Recall(task.Theme.Length > 0 ? [kind, "theme:" + task.Theme] : [kind], nowMs, RecalledMax);
    }

    /// <summary>What it remembers, the most important first.</summary>
    public ImmutableArray<Memory> Recalled { get; }

    /// <summary>Makes the thing. The same task, memories and tastes give the same one.</summary>
    public Creation Make() => Make(ContentGenerator.Make)!;

    /// <summary>The same, with a generator that may fail.</summary>
    internal Creation? Make(Func<Recipe, Creation?> generate)
    {
        if (generate(Plan()) is not { } made)
            return null;
        _madeTags = ContentTags.Of(made);
        _memories.AddDraft(_task.KindName, _madeTags);
        return made;
    }

    /// <summary>Draws the theme and the tags to request.</summary>
    internal Recipe Plan()
    {
        // The generator draws from the seed itself.
        var random = new DeterministicRandom(~_task.Seed);
        var anyTheme = random.Pick(ContentGenerator.Themes);
        var wanted = ImmutableArray.CreateBuilder<string>();
        foreach (var group in Weights().GroupBy(one => one.Tag.Split(':')[0]))
        {
            var draw = random.Next(1_000) / (1_000 * ShareMax) * Math.Max(1, group.Sum(one => one.Weight));
            var tag = group.FirstOrDefault(one => (draw -= one.Weight) < 0).Tag;
            if (tag is not null && _memories.ShareOfDrafts(_task.KindName, tag) < ShareMax)
                wanted.Add(tag);
        }
        var tags = wanted.ToImmutable();
        return new Recipe(_task.Kind, _task.Seed)
        {
            Theme =
                _task.Kind == ThingType.Custom ? ""
                : _task.Theme.Length > 0 ? _task.Theme
                : new Wishes(tags).First("theme") ?? anyTheme,
            Level = _task.Level,
            Words = _task.Words,
            Wanted = tags,
        };
    }

    /// <summary>Writes down how the thing was liked, for the agents to come.</summary>
    /// <param name="stars">1 to 5. A vote that let it in is worth 4, one that refused it 1.</param>
    /// <param name="nowMs">The time.</param>
    /// <exception cref="InvalidOperationException">It has made nothing yet.</exception>
    public void Learn(int stars, long nowMs)
    {
        if (_madeTags.IsEmpty)
            throw new InvalidOperationException("An agent learns from what it made.");
        stars = Math.Clamp(stars, 1, 5);
        _memories.Add(
            new Memory
            {
                Tags = _madeTags,
                Stars = (byte)stars,
                // Agents request what was liked, so high ratings matter most.
                Importance = (byte)(stars * Memories.ImportanceMax / 5),
                Recalled = nowMs,
            }
        );
    }

    /// <summary>
    /// The liked tags, the favourite first, with weights up to 1. Squaring weakens tags that came along by chance.
    /// </summary>
    private IEnumerable<(string Tag, double Weight)> Weights()
    {
        var remembered = new TagLiking([
            .. Recalled.Select(one => (one.Tags, one.Stars - TagLiking.NeutralStars, 1.0)),
        ]);
        var likes = _taste
            .Likes(_task.AskedBy)
            .Concat(remembered.Liked())
            .GroupBy(like => like.Tag, (tag, all) => (Tag: tag, Stars: all.Sum(like => like.Stars)))
            .OrderByDescending(like => like.Stars)
            .ToArray();
        var best = Math.Max(ClearStars, likes.FirstOrDefault().Stars);
        return likes.Select(like => (like.Tag, like.Stars * like.Stars / (best * best)));
    }
}
