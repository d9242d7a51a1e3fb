using System.Collections.Immutable;
using Egregore.Content.Taste;
using Egregore.Wire;

namespace Egregore.Content.Agents;

/// <summary>
/// What agents remember of their work. An agent lives for one task; its memories stay. Those come to mind that are
/// relevant, recent and important, as in Park et al., "Generative Agents" (2023). For one thread.
/// </summary>
/// <param name="capacity">How many are kept. Beyond it, the least important and longest forgotten one goes.</param>
public sealed class Memories(int capacity = Memories.DefaultCapacity)
{
    /// <summary>How many are kept if nothing else is said.</summary>
    public const int DefaultCapacity = 1_000;

    /// <summary>The highest importance.</summary>
    public const int ImportanceMax = 10;

    /// <summary>The longest book of memories.</summary>
    public const int BookBytesMax = 1 << 20;

    /// <summary>Relevance, recency and importance each give up to so many points.</summary>
    private const int Points = 1_000;

    /// <summary>After so long, half of the recency is left.</summary>
    private const long FadeMs = 6 * 24 * 3_600_000L;

    /// <summary>The drafts of each kind that count as recent.</summary>
    private const int DraftsMax = 24;

    private readonly List<Memory> _all = [];
    private readonly Dictionary<string, Queue<ImmutableArray<string>>> _drafts = [];

    /// <summary>How many there are.</summary>
    public int Count => _all.Count;

    /// <summary>Remembers something.</summary>
    /// <exception cref="ArgumentException">The memory is beyond its bounds.</exception>
    public void Add(Memory memory)
    {
        ArgumentNullException.ThrowIfNull(memory);
        if (!IsWellFormed(memory))
            throw new ArgumentException("A memory has stars, an importance and short tags.", nameof(memory));
        if (_all.Count >= capacity)
        {
            var least = 0;
            for (var i = 1; i < _all.Count; i++)
            {
                if (Strength(_all[i], memory.Recalled) < Strength(_all[least], memory.Recalled))
                    least = i;
            }
            _all.RemoveAt(least);
        }
        _all.Add(memory);
    }

    /// <summary>The memories that matter most for a task, the best first. They count as recent from now on.</summary>
    /// <param name="tags">What the task is about. A memory that shares none does not come to mind.</param>
    /// <param name="nowMs">The time.</param>
    /// <param name="count">How many at most.</param>
    public ImmutableArray<Memory> Recall(ImmutableArray<string> tags, long nowMs, int count)
    {
        var found = new List<(int Score, int Place)>();
        for (var i = 0; i < _all.Count; i++)
        {
            var shared = 0;
            foreach (var tag in _all[i].Tags)
                shared += tags.Contains(tag) ? 1 : 0;
            if (shared > 0)
                found.Add(((Points * shared / tags.Length) + Strength(_all[i], nowMs), i));
        }
        found.Sort((one, other) => other.CompareTo(one));
        var recalled = ImmutableArray.CreateBuilder<Memory>();
        foreach (var (_, place) in found.Take(count))
        {
            recalled.Add(_all[place]);
            _all[place] = _all[place] with { Recalled = nowMs };
        }
        return recalled.ToImmutable();
    }

    /// <summary>All memories as bytes, for <see cref="Import"/>.</summary>
    public byte[] Export() => new MemoryBook { Memories = [.. _all] }.ToArray();

    /// <summary>Adds the memories of a book that are not here yet. Takes any bytes, and never throws.</summary>
    /// <returns>Null if all went well, else one sentence; then nothing was added.</returns>
    public string? Import(ReadOnlySpan<byte> book)
    {
        if (book.Length > BookBytesMax)
            return $"The book has {book.Length} bytes; it may have {BookBytesMax}.";
        var error = MemoryBook.TryRead(book, VerifyLimits.OfSize(BookBytesMax), out var read);
        if (error != VerifyError.None || read is null)
            return $"The bytes are not a book of memories ({error}).";
        if (read.Memories.Length > capacity)
            return $"The book has {read.Memories.Length} memories; it may have {capacity}.";
        if (!read.Memories.All(IsWellFormed))
            return "A memory has no stars, no importance, or too long tags.";
        var known = _all.Select(KeyOf).ToHashSet();
        foreach (var memory in read.Memories.Where(memory => known.Count == 0 || !known.Contains(KeyOf(memory))))
            Add(memory);
        return null;
    }

    /// <summary>Forgets everything.</summary>
    public void Clear()
    {
        _all.Clear();
        _drafts.Clear();
    }

    /// <summary>Notes the tags of a generated draft. They are not exported.</summary>
    internal void AddDraft(string kind, ImmutableArray<string> tags)
    {
        if (!_drafts.TryGetValue(kind, out var recent))
            _drafts[kind] = recent = new();
        recent.Enqueue(tags);
        if (recent.Count > DraftsMax)
            recent.Dequeue();
    }

    /// <summary>The share of a kind's recent drafts that have a tag, 0 to 1.</summary>
    internal double ShareOfDrafts(string kind, string tag) =>
        _drafts.TryGetValue(kind, out var recent) ? recent.Count(tags => tags.Contains(tag)) / (double)recent.Count : 0;

    private static string KeyOf(Memory memory) => $"{memory.Stars} {memory.Importance} {string.Join(' ', memory.Tags)}";

    private static bool IsWellFormed(Memory memory) =>
        memory.Stars is >= 1 and <= 5
        && memory.Importance is >= 1 and <= ImportanceMax
        && memory.Tags.Length <= PreferenceModel.TagsMax
        && memory.Tags.All(tag => tag.Length <= PreferenceModel.TagLengthMax);

    // Recency and importance. A time that is ahead counts as now.
    private static int Strength(Memory memory, long nowMs)
    {
        var ageMs = nowMs > memory.Recalled ? (ulong)(nowMs - memory.Recalled) : 0;
        var recency = (int)(Points * FadeMs / (FadeMs + (long)Math.Min(ageMs, long.MaxValue / 2)));
        return recency + (Points * memory.Importance / ImportanceMax);
    }
}
