using System.Collections.Immutable;
using Egregore.Content.Taste;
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
}

/// <summary>
/// Makes one thing for one player, and is gone. It begins with the few memories that matter for its task, outlines
/// several things, makes the one that the player will probably like most, and writes down how it was liked.
/// </summary>
public sealed class ContentAgent
{
    /// <summary>Things that it outlines.</summary>
    public const int Candidates = 8;

    /// <summary>Memories that it begins with.</summary>
    public const int RecalledMax = 12;

    /// <summary>Stars that the memories can add or take away.</summary>
    private const double MemoryShare = 0.5;

    private readonly AgentTask _task;
    private readonly Memories _memories;
    private readonly PreferenceModel _taste;
    private ImmutableArray<string> _madeTags = [];
    private double _expected;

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
        var kind = "kind:" + Words.Names.Kinds.ElementAtOrDefault((int)task.Kind);
        Recalled = memories.Recall(task.Theme.Length > 0 ? [kind, "theme:" + task.Theme] : [kind], nowMs, RecalledMax);
    }

    /// <summary>What it remembers, the most important first.</summary>
    public ImmutableArray<Memory> Recalled { get; }

    /// <summary>Makes the thing. The same task, memories and tastes give the same one.</summary>
    public Creation Make()
    {
        ImmutableArray<string> wishes =
        [
            .. _taste
                .Wishes(_task.AskedBy)
                .Concat(Recalled.Where(memory => memory.Stars > 3).SelectMany(memory => memory.Tags))
                .Distinct(),
        ];
        Recipe? best = null;
        for (var i = 0; i < Candidates; i++)
        {
            // The first has all that is wished for, the last nothing: so players also see what they do not know yet.
            var recipe = new Recipe(_task.Kind, (_task.Seed * Candidates) + (ulong)i)
            {
                Theme = _task.Theme,
                Level = _task.Level,
                Words = _task.Words,
                Wanted = [.. wishes.Skip(wishes.Length * i / (Candidates - 1))],
            };
            var tags = ContentTags.Of(ContentGenerator.Outline(recipe));
            var stars = _taste.Predict(_task.AskedBy, creation: default, tags) + Remembered(tags);
            if (best is null || stars > _expected)
                (best, _madeTags, _expected) = (recipe, tags, stars);
        }
        return ContentGenerator.Make(best!);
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
        // Great and bad things are worth remembering, and surprises.
        var importance = 1 + (2 * Math.Abs(stars - 3)) + (int)(2 * Math.Abs(stars - _expected));
        _memories.Add(
            new Memory
            {
                Tags = _madeTags,
                Stars = (byte)stars,
                Importance = (byte)Math.Min(importance, Memories.ImportanceMax),
                Recalled = nowMs,
            }
        );
    }

    // How things with the same tags were liked.
    private double Remembered(ImmutableArray<string> tags)
    {
        var sum = 0.0;
        foreach (var memory in Recalled)
        {
            var shared = memory.Tags.Count(tag => tags.Contains(tag));
            sum += (memory.Stars - 3) * (double)shared / Math.Max(tags.Length, memory.Tags.Length);
        }
        return Recalled.IsEmpty ? 0 : MemoryShare * sum / (2 * Recalled.Length);
    }
}
